/* Finds a command in the table of e164ctl, and reads its options and the configuration. */
#include "e164d/commands/commands.h"

#include "e164ctl/command.h"

#include <stdlib.h>
#include <string.h>

static const struct command commands[] = {
#define COMMAND(name, function, stability, group, way, synopsis, summary, details, examples)       \
	{ .verb = (name),                                                                          \
		.run = WAY_##way == WAY_SERVER ? (function) : NULL,                                \
		.arguments = (synopsis) },
#include "e164ctl/commands.def"
#undef COMMAND
};

static int
run(const struct command *command, int argc, char **argv)
{
	static struct conf conf;
	struct tool tool = {
		.conf = &conf, .verb = command->verb, .arguments = command->arguments
	};
	struct conf_source source;
	int code = EXIT_REFUSED;

	if (!tool_parse(&tool, argc, argv) || !tool_find_conf(&tool, &source, false))
		code = EXIT_USAGE;
	else if (conf_load(&conf, &source, stderr) == OK && tool_expect_registrar(&tool))
		code = tool_run(&tool, command->run);
	free((void *)tool.args);
	free(tool.options);
	return code;
}

int
commands_run(const char *verb, int argc, char **argv)
{
	for (size_t i = 0; i < sizeof commands / sizeof commands[0]; i++) {
		if (commands[i].run != NULL && strcmp(commands[i].verb, verb) == 0)
			return run(&commands[i], argc, argv);
	}
	fprintf(stderr,
	    "e164d: cannot run '%.40s': install the same release of e164d and e164ctl\n", verb);
	return EXIT_USAGE;
}

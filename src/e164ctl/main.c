/*
 * e164ctl: finds the command, reads its options and the configuration, and runs
 * it.
 */
#include "e164ctl/command.h"

#include "base/sys/file.h"
#include "base/xalloc.h"
#include "e164ctl/client/ledger.h"
#include "e164ctl/client/rest.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

static int
run(struct tool *tool, const struct command *command)
{
	struct ledger ledger = { .sum = LEDGER_NOTHING };

	tool->ledger = &ledger;
	tool->rest = rest_create();
	const int code = ledger_close(tool, tool_run(tool, command->run));
	rest_destroy(tool->rest);
	tool->ledger = NULL;
	return code;
}

/* Replace this process by e164d, which runs the command. Signals, the terminal and the exit code
 * therefore need no forwarding. The PATH of an ordinary user lacks sbin, so look there too.
 * @param words the command line without the command's name, followed by NULL.
 * @return only if e164d cannot be executed. */
static int
run_in_server(const struct tool *tool, char **words)
{
	char path[PATH_MAX];
	const char *const places[] = { file_find_program(path, "e164d"), "/usr/local/sbin/e164d",
		"/usr/sbin/e164d" };
	const char *const head[] = { "e164d", TOOL_SERVER_OPTION, tool->verb };
	const size_t n_places = places[0] == path ? 1 : sizeof places / sizeof places[0];
	size_t n = 0;

	while (words[n] != NULL)
		n++;
	char **argv = xcalloc(1, sizeof head + (n + 1) * sizeof *words);
	memcpy(argv, head, sizeof head);
	memcpy(argv + sizeof head / sizeof head[0], words, n * sizeof *words);
	for (size_t i = 0; i < n_places; i++)
		execvp(places[i], argv);
	fprintf(stderr,
	    "e164ctl: '%s' needs the server, but %s cannot be executed: %s\n"
	    "install the package e164d, or add the directory of that program to PATH\n",
	    tool->verb, places[0], strerror(errno));
	free(argv);
	return EXIT_REFUSED;
}

/* Whether a command would mistake a secondary's state for a registrar's. Commands that use the API
 * need no such check, because the secondary refuses them itself. */
static bool
needs_registrar(const struct command *command)
{
	return command->way == WAY_CONFIG && command->run != run_reload && command->run != run_stop;
}

static bool
names_local_registrar(const struct tool *tool)
{
	return tool_flag(tool, "config") || tool_flag(tool, "state") || tool_flag(tool, "set");
}

/*
 * Whether a command can still run although the configuration file has errors. `reload` must reach
 * the registrar, so that the registrar learns of the failed reload and warns of it. The monitoring
 * commands must keep working afterwards.
 * @param conf out: only conf->control, the path of the control socket, is usable.
 */
static bool
can_run_despite_errors(
    struct conf *conf, const struct conf_source *source, const struct command *command)
{
	const bool needs_only_socket = command->run == run_reload || command->run == run_check ||
	    command->run == run_metrics || command->run == run_status || command->run == run_wait;

	if (!needs_only_socket || source->path == NULL || source->state != NULL ||
	    source->n_settings > 0)
		return false;
	/* If the file does not reveal the socket, use the default socket only with the default
	 * file. With any other file, that socket could be another registrar's. */
	return (conf_find_socket(conf, source->path) ||
		   strcmp(source->path, CONF_DEFAULT_PATH) == 0) &&
	    access(conf->control, W_OK) == 0;
}

/* Run a command for the registrar on this machine. */
static int
run_local(struct tool *tool, const struct command *command)
{
	struct conf_source source;

	if (!tool_find_conf(tool, &source, command->way == WAY_API))
		return EXIT_USAGE;
	struct conf *conf = xcalloc(1, sizeof *conf);
	int code = EXIT_REFUSED;
	tool->conf = conf;
	tool->has_conf_errors = conf_load(conf, &source, stderr) != OK;
	if (!tool->has_conf_errors) {
		if (!needs_registrar(command) || tool_expect_registrar(tool))
			code = run(tool, command);
	} else if (can_run_despite_errors(conf, &source, command)) {
		code = run(tool, command);
	} else if (command->run == run_reload) {
		fputs("nothing changed: the registrar keeps its configuration\n", stderr);
	}
	free(conf);
	return code;
}

static int
dispatch(struct tool *tool, const struct command *command, char **words)
{
	const bool has_config = names_local_registrar(tool);

	if (command->way == WAY_NOTHING)
		return run(tool, command);
	if (command->way == WAY_API && !has_config && !tool_add_defaults(tool))
		return EXIT_USAGE;
	if (command->way != WAY_API && (tool_flag(tool, "server") || tool_flag(tool, "key")))
		return tool_usage(tool,
		    "works only on the registrar's machine, and needs no key: use --config FILE "
		    "instead of --server and --key");
	if (command->way == WAY_SERVER)
		return run_in_server(tool, words);
	if (!tool_flag(tool, "server")) {
		if (tool_flag(tool, "key"))
			return tool_usage(tool, "--key needs --server URL");
		return run_local(tool, command);
	}
	if (has_config)
		return tool_usage(tool, "expected %s or --server, not both",
		    tool_flag(tool, "config") ? "--config" : "--state/--set");
	return run(tool, command);
}

/* Find the command's name: the first word that is neither an option nor the value of a common
 * option such as --config.
 * @return its index, or argc if there is none. */
static int
find_verb(int argc, char **argv)
{
	int at = 0;

	while (at < argc && argv[at][0] == '-')
		at += 1 + tool_is_common_option(argv[at]);
	return at < argc ? at : argc;
}

/* Refuse an option before the command. The next word is not printed, because an option's value may
 * be a secret. */
static int
refuse_option(const char *option)
{
	fprintf(stderr,
	    "e164ctl: '%s' cannot come before the command. --server URL, --key FILE and\n"
	    "--config FILE can; a command's own options, such as --json, follow it\n"
	    "try 'e164ctl --help'\n",
	    option);
	return EXIT_USAGE;
}

static int
run_line(const char *program, int argc, char **argv)
{
	int at = find_verb(argc, argv);
	bool wants_help = at < argc && strcmp(argv[at], "help") == 0;
	bool wants_version = at < argc && strcmp(argv[at], "version") == 0;
	int words = 0;

	at += wants_help;
	for (int i = 0; i < argc && strcmp(argv[i], "--") != 0; i++) {
		wants_help |= strcmp(argv[i], "-h") == 0 || strcmp(argv[i], "--help") == 0;
		wants_version |= strcmp(argv[i], "--version") == 0;
	}
	if (wants_version)
		return puts(PACKAGE_STRING) < 0 ? EXIT_REFUSED : EXIT_DONE;
	if (at == argc) {
		command_list(wants_help ? stdout : stderr);
		return wants_help ? EXIT_DONE : EXIT_USAGE;
	}
	const struct command *command = command_find(argc - at, argv + at, &words);
	if (command == NULL && !wants_help && at > 0 && argv[at - 1][0] == '-' &&
	    strchr(argv[at - 1], '=') == NULL)
		return refuse_option(argv[at - 1]);
	if (command == NULL)
		return command_unknown(argv[at], wants_help);
	if (wants_help) {
		command_explain(command);
		return EXIT_DONE;
	}
	struct tool tool = {
		.program = program, .verb = command->verb, .arguments = command->arguments
	};
	memmove(argv + at, argv + at + words, (size_t)(argc - at - words + 1) * sizeof *argv);
	const int code =
	    tool_parse(&tool, argc - words, argv) ? dispatch(&tool, command, argv) : EXIT_USAGE;
	free(tool.args);
	free(tool.options);
	return code;
}

int
main(int argc, char **argv)
{
	bool is_check = false;

	if (!file_open_standard())
		return EXIT_REFUSED;
	/* Find out whether the command is `check`, even if the value of an unknown option hides the
	 * command's name. Otherwise monitoring would take EXIT_USAGE, which is 2, for a critical
	 * state. */
	const int at = 1 + find_verb(argc - 1, argv + 1);
	int words = 0;
	const struct command *command = command_find(argc - at, argv + at, &words);
	for (int i = at; i < argc && (i == at || command == NULL); i++)
		is_check |= strcmp(argv[i], "check") == 0;
	const int code = run_line(argv[0], argc - 1, argv + 1);
	return is_check ? check_exit_code(code) : code;
}

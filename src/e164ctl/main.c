/*
 * e164ctl: reads the options before the command, loads the settings, runs the
 * command.
 */
#include "e164ctl/command.h"

#include "base/hash.h"
#include "base/sys/file.h"
#include "base/xalloc.h"
#include "crypto/crypto.h"
#include "crypto/tls.h"
#include "e164ctl/rest.h"
#include "net/net.h"

#include <getopt.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define CONF_DEFAULT_PATH "/etc/e164d/e164d.yaml" /* as in the units */

/* Options before the command. */
struct globals {
	const char *config;
	const char *server;
	const char *key;
	const char *tls;
	const struct tool *parsed;
};

/* @return the command's exit code; EXIT_REFUSED if its output could not be
 * written. */
static int
run_with(const struct tool *where, const struct command *command, int words,
    int argc, char **argv)
{
	struct tool tool = *where;

	tool.argc = argc - words + 1;
	tool.argv = argv + words - 1;

	if (sec_init() != OK) {
		fputs("e164ctl: libsodium cannot be initialised\n", stderr);
		return EXIT_REFUSED;
	}
	optind = 0; /* start again with the command's own options */
	tool.rest = rest_create();
	int code = command->run(&tool);
	rest_destroy(tool.rest);
	if (fflush(stdout) == 0 && ferror(stdout) == 0)
		return code;
	fputs("e164ctl: the output could not be written\n", stderr);
	return EXIT_REFUSED;
}

/* Run a command that talks to a registrar by DNS. */
static int
run_remote(const struct globals *globals, const struct command *command,
    int words, int argc, char **argv)
{
	struct net_address server;
	struct hash server_key;
	struct reason reason = { "" };
	struct tool where = *globals->parsed;

	where.server = &server;
	where.key = globals->key;
	where.tls = globals->tls != NULL ? &server_key : NULL;

	if (command->way == WAY_CONFIG || command->way == WAY_NOTHING) {
		fprintf(stderr,
		    "e164ctl: '%s' works only on the registrar's machine: use "
		    "--config FILE instead of --server\n",
		    command->verb);
		return EXIT_USAGE;
	}
	if (globals->server == NULL && globals->key == NULL &&
	    command->way == WAY_KEY) {
		fprintf(stderr,
		    "e164ctl: '%s' needs --server ADDRESS@PORT and --key "
		    "FILE, not --config\n"
		    "the authority's key is authority.key in the state "
		    "directory\n",
		    command->verb);

		return EXIT_USAGE;
	}
	if (command->way == WAY_SERVER &&
	    (globals->server == NULL || globals->key != NULL)) {
		fprintf(stderr,
		    "e164ctl: '%s' needs --server ADDRESS@PORT, and no key\n",
		    command->verb);
		return EXIT_USAGE;
	}
	bool needs_key = command->way == WAY_KEY || command->way == WAY_EITHER;
	if (globals->server == NULL || (needs_key && globals->key == NULL)) {
		fputs("e164ctl: expected both --server ADDRESS@PORT and --key "
		      "FILE before the command\n",
		    stderr);
		return EXIT_USAGE;
	}
	if (net_address_parse(&server, globals->server, &reason) != OK) {
		fprintf(stderr, "e164ctl: --server: %s\n", reason.text);
		return EXIT_USAGE;
	}
	if (globals->tls != NULL &&
	    tls_pin_parse(&server_key, globals->tls) != OK) {
		fputs("e164ctl: --tls: expected the hash of the registrar's "
		      "key, 44 characters; 'e164ctl status' prints it as "
		      "tls_pin\n",
		    stderr);
		return EXIT_USAGE;
	}
	return run_with(&where, command, words, argc, argv);
}

static int
run_command(const struct globals *globals, const struct command *command,
    int words, int argc, char **argv)
{
	const char *config = globals->config;
	struct tool where = *globals->parsed;

	if (command->way == WAY_API && globals->server != NULL)
		return run_with(&where, command, words, argc, argv);
	if (command->way == WAY_API && globals->key != NULL)
		return tool_usage(&where, "--key needs --server URL");
	if (command->way == WAY_KEY || command->way == WAY_SERVER ||
	    globals->server != NULL || globals->key != NULL ||
	    globals->tls != NULL)
		return run_remote(globals, command, words, argc, argv);
	if (command->way == WAY_NOTHING)
		return run_with(&where, command, words, argc, argv);
	if (config == NULL && !file_is_missing(CONF_DEFAULT_PATH))
		config = CONF_DEFAULT_PATH;
	if (config == NULL) {
		fputs("e164ctl: --config FILE is missing; it goes before the "
		      "command\n"
		      "the default, " CONF_DEFAULT_PATH ", does not exist\n"
		      "try 'e164ctl --help'\n",
		    stderr);
		return EXIT_USAGE;
	}
	struct conf *conf = xcalloc(1, sizeof *conf);
	if (conf_load(conf, config, stderr) != OK) {
		if (command->run == run_reload)
			fputs("nothing changed: the registrar keeps its "
			      "settings\n",
			    stderr);
		free(conf);
		return EXIT_REFUSED;
	}
	where.conf = conf;
	where.config = config;
	int code = run_with(&where, command, words, argc, argv);
	free(conf);
	return code;
}

/* Whether a command line that cannot be read is meant to run `check`. */
static bool
names_check(int argc, char **argv)
{
	for (int i = 1; i < argc; i++) {
		if (strcmp(argv[i], "check") == 0)
			return true;
	}
	return false;
}

int
main(int argc, char **argv)
{
	struct tool tool = { .conf = NULL };
	int words = 0;
	int n = 0;

	if (!file_open_standard())
		return EXIT_REFUSED;
	/* `own` has the words without the common options */
	char **own = xcalloc(2 * (size_t)argc, sizeof *own);
	char **others = own + argc;
	int n_others = 0;
	for (int i = 1; i < argc; i++) {
		if (tool_is_common_option(argv[i]) && i + 1 < argc) {
			others[n_others++] = argv[i++];
			others[n_others++] = argv[i];
		} else {
			own[n++] = argv[i];
		}
	}
	const struct command *command = command_find(n, own, &words);
	int code = EXIT_DONE;
	if (n == 0 || strcmp(own[0], "--help") == 0) {
		command_list(n == 0 ? stderr : stdout);
		code = n == 0 ? EXIT_USAGE : EXIT_DONE;
	} else if (strcmp(own[0], "--version") == 0) {
		puts(PACKAGE_STRING);
	} else if (command == NULL) {
		code = command_unknown(n, own);
	} else if (command_asks_help(n, own)) {
		command_explain(command);
	} else {
		tool.verb = command->verb;
		tool.arguments = command->arguments;
		for (int i = words; i < n; i++)
			others[n_others++] = own[i];
		const bool is_read = tool_parse(&tool, n_others, others);
		const struct globals globals = { tool_value(&tool, "config"),
			tool_value(&tool, "server"), tool_value(&tool, "key"),
			tool_value(&tool, "tls"), &tool };
		code = is_read ? run_command(&globals, command, words, n, own) :
				 EXIT_USAGE;
	}
	free(tool.args);
	free(tool.options);
	free(own);
	return names_check(argc, argv) &&
		(command == NULL || command->run == run_check) &&
		(code != EXIT_DONE) ?
	    check_exit_code(code) :
	    code;
}

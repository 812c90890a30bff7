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
};

/*
 * Run a command.
 *
 * @param where settings, or server and keys; the other members are set here.
 * @return the command's exit code; EXIT_REFUSED if its output could not be
 * written.
 */
static int
run_with(const struct tool *where, const struct command *command, int words,
    int argc, char **argv)
{
	struct tool tool = *where;

	tool.verb = command->verb;
	tool.arguments = command->arguments;
	tool.argc = argc - words + 1;
	tool.argv = argv + words - 1;

	if (sec_init() != OK) {
		fputs("e164ctl: libsodium cannot be initialised\n", stderr);
		return EXIT_REFUSED;
	}
	optind = 0; /* start again with the command's own options */
	int code = command->run(&tool);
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
	const struct tool where = { .server = &server,
		.key = globals->key,
		.tls = globals->tls != NULL ? &server_key : NULL };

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
		if (command->run == run_reinstate)
			fputs("to restore a backup, use 'backup restore'\n",
			    stderr);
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
run_command(const struct globals *globals, int argc, char **argv)
{
	const char *config = globals->config;
	struct tool where = { .conf = NULL };
	int words = 0;
	const struct command *command = command_find(argc, argv, &words);

	if (command == NULL)
		return command_unknown(argc, argv);
	if (command_asks_help(argc, argv)) {
		command_explain(command);
		return EXIT_DONE;
	}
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
	enum { OPT_HELP = 256, OPT_VERSION };
	static const struct option long_options[] = {
		{ "config", required_argument, NULL, 'c' },
		{ "server", required_argument, NULL, 's' },
		{ "key", required_argument, NULL, 'k' },
		{ "tls", required_argument, NULL, 't' },
		{ "help", no_argument, NULL, OPT_HELP },
		{ "version", no_argument, NULL, OPT_VERSION },
		{ NULL, 0, NULL, 0 },
	};
	struct globals globals = { NULL };
	int opt;

	if (!file_open_standard())
		return EXIT_REFUSED;
	/* '+': stop at the command; what follows are its own options */
	while ((opt = getopt_long(argc, argv, "+c:s:k:t:", long_options,
		    NULL)) != -1) {
		switch (opt) {
		case 'c':
			globals.config = optarg;
			break;
		case 's':
			globals.server = optarg;
			break;
		case 'k':
			globals.key = optarg;
			break;
		case 't':
			globals.tls = optarg;
			break;
		case OPT_HELP:
			command_list(stdout);
			return EXIT_DONE;
		case OPT_VERSION:
			puts(PACKAGE_STRING);
			return EXIT_DONE;
		default:
			fputs("try 'e164ctl --help'\n", stderr);
			return names_check(argc, argv) ?
			    check_exit_code(EXIT_USAGE) :
			    EXIT_USAGE;
		}
	}
	if (optind == argc) {
		command_list(stderr);
		return EXIT_USAGE;
	}
	bool is_check = strcmp(argv[optind], "check") == 0;
	int code = run_command(&globals, argc - optind, argv + optind);
	return is_check ? check_exit_code(code) : code;
}

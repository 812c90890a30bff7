/*
 * The commands of e164ctl, as listed in commands.def: how to find one, and
 * help.
 */
#ifndef E164CTL_COMMAND_H
#define E164CTL_COMMAND_H

#include "e164ctl/tool.h"

#include <stdbool.h>
#include <stdio.h>

/* Options that a command needs before its name. */
enum command_way {
	WAY_API,    /* calls the API, by --config or by --server */
	WAY_CONFIG, /* --config: runs on the registrar's machine */
	WAY_KEY,    /* --server and --key: by DNS, from anywhere */
	WAY_EITHER,
	WAY_PUBLIC,  /* as WAY_EITHER, but --server needs no key */
	WAY_SERVER,  /* --server and no key */
	WAY_NOTHING, /* neither, so it works with a broken settings file, too */
};

struct command {
	const char *verb; /* "show", "key add" */
	int (*run)(const struct tool *tool);
	enum command_way way;
	const char *arguments;
	const char *summary;
	const char *details;
	const char *examples;
};

/* Find the command that argv begins with. @param words out: how many arguments
 * its verb takes, 1 or 2. @return NULL if there is none. */
const struct command *command_find(int argc, char **argv, int *words);

/* Answer an unknown command: print help if argv has the first word of a verb
 * and --help, otherwise an error with the most similar command. @return the
 * exit code. */
int command_unknown(int argc, char **argv);

/* Whether --help is among the arguments. */
bool command_asks_help(int argc, char **argv);

/* Print help for one command. */
void command_explain(const struct command *command);

/* Print help for e164ctl: a line for each command. */
void command_list(FILE *out);

#endif

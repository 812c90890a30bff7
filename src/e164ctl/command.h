/*
 * The commands of e164ctl, as listed in commands.def: how to find one, and
 * help.
 */
#ifndef E164CTL_COMMAND_H
#define E164CTL_COMMAND_H

#include "e164ctl/tool.h"

#include <stdbool.h>
#include <stdio.h>

enum command_group {
	GROUP_NUMBERS,
	GROUP_PORTING,
	GROUP_HISTORY,
	GROUP_ACCESS,
	GROUP_PLAN,
	GROUP_CLUSTER,
	GROUP_REGISTRAR,
};

/* Where a command works. */
enum command_way {
	WAY_API,     /* by --config or by --server */
	WAY_CONFIG,  /* only on the registrar's machine */
	WAY_NOTHING, /* anywhere, even with a broken configuration */
};

struct command {
	const char *verb; /* "show", "key add" */
	int (*run)(const struct tool *tool);
	enum command_group group;
	enum command_way way;
	const char *arguments;
	const char *summary;
	const char *details;
	const char *examples;
};

/* Find the command that argv begins with. @param words out: how many arguments
 * its verb takes, 1 or 2. @return NULL if there is none. */
const struct command *command_find(int argc, char **argv, int *words);

/* Handle a word that is not a command. Print help if help is wanted and some commands begin with
 * the word. Otherwise print an error that suggests what was probably meant.
 * @return the exit code. */
int command_unknown(const char *word, bool wants_help);

/* Print help for one command. */
void command_explain(const struct command *command);

/* Print help for e164ctl: the common commands, and the names of all. */
void command_list(FILE *out);

#endif

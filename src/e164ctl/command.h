/*
 * Finds the commands of e164ctl, which commands.def lists, and prints their help.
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

/* How a command reaches the registrar. */
enum command_way {
	WAY_API,     /* locally (--config) or remotely (--server) */
	WAY_CONFIG,  /* only on the registrar's machine */
	WAY_SERVER,  /* the same, but e164d runs it (e164d/commands/commands.h) */
	WAY_NOTHING, /* not at all; it works even with a broken configuration */
};

struct command {
	const char *verb;                    /* the command's name, such as "show" or "key add" */
	int (*run)(const struct tool *tool); /* NULL with WAY_SERVER */
	enum command_group group;
	enum command_way way;
	const char *arguments;
	const char *summary;
	const char *details;
	const char *examples;
};

/* Find the command that argv begins with.
 * @param words out: how many words of argv the command's name has, 1 or 2.
 * @return NULL if there is none. */
const struct command *command_find(int argc, char **argv, int *words);

/*
 * Handle a word that is not a command. If the user has asked for help, and the word begins some
 * commands as "key" begins "key add", list those commands. Otherwise print an error that suggests
 * what was probably meant.
 * @return the exit code.
 */
int command_unknown(const char *word, bool wants_help);

/* Print help for one command. */
void command_explain(const struct command *command);

/* Print help for e164ctl: the common commands, and the names of all. */
void command_list(FILE *out);

#endif

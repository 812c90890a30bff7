/* `show --list`: looks up the lines of a file, and prints a row of CSV for each. */
#ifndef E164CTL_COMMANDS_SHOW_LIST_H
#define E164CTL_COMMANDS_SHOW_LIST_H

#include "e164ctl/tool.h"

/*
 * Look up all lines that are not blank.
 * @param path "-" is standard input.
 * @return the exit code, after printing any error. If a line is not a valid number, all rows are
 * still printed, but the code is EXIT_REFUSED.
 */
int show_list(const struct tool *tool, const char *path);

#endif

/*
 * The part of history.c that the command `show` uses.
 */
#ifndef E164CTL_COMMANDS_HISTORY_H
#define E164CTL_COMMANDS_HISTORY_H

#include "e164ctl/tool.h"

/* Run `show NUMBER --at TIME`, which prints who held a number at that time. The caller has checked
 * that there is exactly one argument.
 * @return the exit code. */
int history_show_at(const struct tool *tool);

#endif

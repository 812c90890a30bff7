/*
 * The view of the history that `show` offers.
 */
#ifndef E164CTL_HISTORY_H
#define E164CTL_HISTORY_H

#include "e164ctl/tool.h"

/* Run `show NUMBER --at TIME`; the tool has one argument. @return the exit
 * code. */
int history_show_at(const struct tool *tool);

#endif

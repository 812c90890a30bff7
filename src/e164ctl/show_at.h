/*
 * `show` with --at: the past holder of a number.
 */
#ifndef E164CTL_SHOW_AT_H
#define E164CTL_SHOW_AT_H

#include "e164ctl/tool.h"

#include <stdbool.h>

/* Whether the command line has --at. */
bool show_at_is_asked(const struct tool *tool);

/* Run it. @return the exit code. */
int run_show_at(const struct tool *tool);

#endif

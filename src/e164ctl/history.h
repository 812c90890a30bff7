/*
 * The views of the history that other commands show.
 */
#ifndef E164CTL_HISTORY_H
#define E164CTL_HISTORY_H

#include "e164ctl/tool.h"

#include <jansson.h>

/* Print an object of the schema Event: one line, and one for each change. */
void history_print_event(json_t *event);

/* Run `show NUMBER --at TIME`; the tool has one argument. @return the exit
 * code. */
int history_show_at(const struct tool *tool);

#endif

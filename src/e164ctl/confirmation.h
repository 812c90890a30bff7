/*
 * The registrar decides whether the plan of a sheet, sync or restore needs a confirmation, and
 * stores nothing in the meantime. The client confirms by repeating the call with the plan's id:
 * after a question at a terminal, or by the command that a refusal prints.
 */
#ifndef E164CTL_CONFIRMATION_H
#define E164CTL_CONFIRMATION_H

#include "e164ctl/tool.h"

enum { PLAN_ID_CAP = 65 }; /* bytes; the id is opaque */

/* Whether a person at a terminal can be asked. */
bool confirmation_may_ask(const struct tool *tool);

/* Ask whether to apply the plan that has just been printed.
 * @param is_again the user has agreed to an earlier plan. @return true after a yes. */
bool confirmation_ask(bool is_again);

/* Print the user's command with a plan's id to standard error. Scripts take the id from that line,
 * so no other line may name the option.
 * @param is_pipe the command needs the same standard input again. */
void confirmation_print(const struct tool *tool, const char *plan_id, bool is_pipe);

/* Print the command that undoes an action to standard error. */
void confirmation_print_undo(const struct tool *tool, const char *action);

#endif

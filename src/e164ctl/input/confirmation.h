/*
 * Some commands first produce a plan, which is a list of the changes that they would make: `import
 * --sheet`, `import --sync`, and the undo of a stolen key's changes. The registrar decides whether
 * the user must confirm the plan, and stores nothing in the meantime. To confirm, the client
 * repeats the call with the plan's id. It either asks the user at a terminal, or prints a command
 * that the user can run.
 */
#ifndef E164CTL_INPUT_CONFIRMATION_H
#define E164CTL_INPUT_CONFIRMATION_H

#include "e164ctl/tool.h"

enum { PLAN_ID_CAP = 65 }; /* bytes; the id is opaque */

/* Whether the command may ask the user a question. That needs a terminal, and neither --dry-run nor
 * --json. */
bool confirmation_may_ask(const struct tool *tool);

/* Ask a question whose default answer is no. @return true after a yes. */
bool confirmation_ask_question(const char *question);

/* Ask whether to apply the plan that has just been printed.
 * @param is_again true if the user has already agreed to a plan, which has changed since.
 * @return true after a yes. */
bool confirmation_ask(bool is_again);

/* Print the user's command line to standard error, with "--confirm PLAN_ID" added. Scripts find the
 * id by searching for that option, so no other line of output may mention it.
 * @param is_pipe true if the input came from a pipe, and the user must supply it again. */
void confirmation_print(const struct tool *tool, const char *plan_id, bool is_pipe);

/* Begin a line on standard error with "PURPOSE: e164ctl" and the options that reach the same
 * registrar. The caller adds the command and the newline. */
void confirmation_print_command(const struct tool *tool, const char *purpose);

/* Print to standard error the command that undoes an action, such as a whole import. */
void confirmation_print_undo(const struct tool *tool, const char *action);

#endif

/*
 * Keeps track of what the calls of a command have changed, and has the last word on its exit code.
 * The client (rest.h) enters every call. So no command can report a change that may have been made
 * as a refusal, whatever it does with the result of a call.
 */
#ifndef E164CTL_CLIENT_LEDGER_H
#define E164CTL_CLIENT_LEDGER_H

#include "e164ctl/tool.h"

/* What a call has done to the registry. A later value outweighs an earlier one. */
enum ledger_entry {
	LEDGER_NOTHING, /* The call only read, was refused, or never reached a registrar. */
	LEDGER_MADE,
	LEDGER_UNKNOWN,
	/* Long work has broken off, and the user has been told what is known of it. */
	LEDGER_UNFINISHED,
};

/* A zeroed ledger is empty. */
struct ledger {
	enum ledger_entry sum; /* the weightiest entry */
	const char *check;     /* the command that shows whether that change was made, or NULL */
};

/* Enter a call into tool->ledger. @param path the call's path. */
void ledger_enter(const struct tool *tool, enum ledger_entry entry, const char *path);

/* Whether the outcome of a change is unknown. */
bool ledger_has_doubt(const struct tool *tool);

/*
 * Call this when the command has returned. If it was interrupted, or an outcome is unknown or could
 * not be printed, say so. A deferred signal (interrupt.h) then ends the process, except that
 * EXIT_NO_QUORUM takes precedence over any signal but a typed Ctrl-C.
 * @param code the command's exit code.
 * @return the exit code of the process.
 */
int ledger_close(const struct tool *tool, int code);

#endif

/*
 * Lets a command that changes something outlive SIGINT, SIGTERM and SIGHUP, so that it can still
 * say what it has done. A signal that the process ignores stays ignored. The third SIGINT ends the
 * process at once, even if it is blocked.
 */
#ifndef E164CTL_INPUT_INTERRUPT_H
#define E164CTL_INPUT_INTERRUPT_H

/* Call this before a long preparation of a change. Until interrupt_defer, a signal still ends the
 * process at once, but first says that nothing was changed. */
void interrupt_expect_change(void);

/* From now on, only take note of the signals and of a closed standard output. */
void interrupt_defer(void);

/* Whether a signal has arrived. */
bool interrupt_has_signal(void);

/* Whether a signal has arrived, or standard output cannot be written. */
bool interrupt_is_pending(void);

/* Whether SIGINT has arrived twice, so that the user does not want to wait for anything. */
bool interrupt_is_urgent(void);

/* Whether the user has typed Ctrl-C. The shell has then got the signal too, but it stops its script
 * or loop only if this process dies of the signal. */
bool interrupt_is_typed(void);

/* Read a line of standard input, as fgets does. @return false at its end, or after a signal. */
bool interrupt_read_line(char *out, int cap);

/* If a signal has arrived, let it end the process now. */
void interrupt_resume(void);

#endif

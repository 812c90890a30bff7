/*
 * Lets a command that makes many calls stop between two of them, so that it can still say what it
 * has done. A second SIGINT ends the process at once.
 */
#ifndef E164CTL_INPUT_INTERRUPT_H
#define E164CTL_INPUT_INTERRUPT_H

/* From now on, only take note of SIGINT, SIGTERM and a closed standard output. A signal that the
 * process ignores stays ignored. */
void interrupt_defer(void);

/* Whether such a signal has arrived, or standard output cannot be written. */
bool interrupt_is_pending(void);

/* Let the signals act as before. If one has arrived, it now ends the process, so that a shell
 * script stops too.
 * @return whether they were deferred. */
bool interrupt_allow(void);

#endif

/*
 * Threads: creation, scheduling priority and wakeups. Every thread has a name,
 * which `top -H` and `ps -L` show. doc/internals/source.md lists them.
 */
#ifndef BASE_SYS_THREAD_H
#define BASE_SYS_THREAD_H

#include "base/status.h"

#include <pthread.h>

/*
 * Call run(arg) on a new thread. The caller joins or detaches it.
 * @param name a literal of at most 15 characters.
 * @return 0, or the error number of pthread_create.
 */
MUST_CHECK int thread_spawn(pthread_t *out, const char *name, void *(*run)(void *arg), void *arg);

/* Lower the calling thread's priority, for background work. It then gets about
 * a tenth of a contended CPU. */
void priority_lower(void);

/*
 * Wakeups: a descriptor through which one thread wakes another from poll or an
 * event loop. Thread-safe.
 */

/* Create a wakeup.
 * @return a descriptor that the caller closes, or -1 with errno set. */
int wakeup_open(void);

/* Make the descriptor readable. Pending signals coalesce. */
void wakeup_signal(int fd);

/* Consume the pending signals. Call this before checking for work, not afterward: otherwise a
 * signal that arrives right after the check would be lost. */
void wakeup_clear(int fd);

#endif

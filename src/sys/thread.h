/*
 * Starts threads. Each has a name, which `top -H` and `ps -L` show.
 * doc/architecture.md lists them.
 */
#ifndef SYS_THREAD_H
#define SYS_THREAD_H

#include "base/status.h"

#include <pthread.h>

/*
 * Call run(arg) on a new thread. The caller joins or detaches it.
 * @param name a literal of at most 15 characters.
 * @return 0, or the error number of pthread_create.
 */
MUST_CHECK int thread_spawn(pthread_t *out, const char *name,
    void *(*run)(void *arg), void *arg);

#endif

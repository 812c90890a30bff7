/*
 * Converts durations to the forms that sockets, event loops and condition
 * variables need. Thread-safe.
 */
#ifndef BASE_SYS_DURATION_H
#define BASE_SYS_DURATION_H

#include <pthread.h>
#include <stdint.h>
#include <sys/time.h>
#include <time.h>

/* Convert milliseconds to the form that setsockopt and libevent take. */
struct timeval duration_timeval(uint64_t ms);

/*
 * Initialize a condition variable for deadlines from duration_deadline. It uses
 * the monotonic clock, so that setting the system clock back does not stall
 * waiters.
 */
void duration_cond_init(pthread_cond_t *cond);

/* The deadline for pthread_cond_timedwait, `ms` from now. */
struct timespec duration_deadline(uint64_t ms);

/* Sleep. A signal may cut the sleep short. */
void duration_sleep(unsigned ms);

#endif

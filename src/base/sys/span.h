/*
 * Converts durations to the forms that sockets, event loops and condition
 * variables need. Thread-safe.
 */
#ifndef BASE_SYS_SPAN_H
#define BASE_SYS_SPAN_H

#include <pthread.h>
#include <stdint.h>
#include <sys/time.h>
#include <time.h>

/* For setsockopt and libevent. */
struct timeval span_timeval(uint64_t ms);

/*
 * Initialize a condition variable for deadlines from span_end. It uses the
 * monotonic clock, so that setting the system clock back does not stall
 * waiters.
 */
void span_cond_init(pthread_cond_t *cond);

/* The deadline for pthread_cond_timedwait, `ms` from now. */
struct timespec span_end(uint64_t ms);

/* Sleep. A signal may cut the sleep short. */
void span_sleep(unsigned ms);

#endif

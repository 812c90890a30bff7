/*
 * Spans of time in the forms that the system wants: for sockets and event
 * loops, and for threads that wait on a condition. Any thread may call these
 * functions.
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
 * Initialise a condition for waiting with a deadline from span_end. It uses the
 * monotonic clock, so that threads go on when somebody sets the clock back.
 */
void span_cond_init(pthread_cond_t *cond);

/* The deadline for pthread_cond_timedwait, `ms` from now. */
struct timespec span_end(uint64_t ms);

/* Pause this thread. A signal may end the pause early. */
void span_sleep(unsigned ms);

#endif

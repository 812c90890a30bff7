/*
 * Starts threads. Each has a name, which `top -H` and `ps -L` show.
 * doc/architecture.md lists them.
 */
#ifndef BASE_SYS_THREAD_H
#define BASE_SYS_THREAD_H

#include "base/status.h"

#include <pthread.h>
#include <stdbool.h>
#include <stdint.h>

/*
 * Call run(arg) on a new thread. The caller joins or detaches it.
 * @param name a literal of at most 15 characters.
 * @return 0, or the error number of pthread_create.
 */
MUST_CHECK int thread_spawn(pthread_t *out, const char *name,
    void *(*run)(void *arg), void *arg);

/*
 * How a thread shares its processor with the others. On Linux these calls
 * concern the calling thread alone.
 */

enum {
	REALTIME_LOOK_MS = 100, /* between two looks at the thread's load */
	/* Without realtime after a high load, for each thread that shares the
	 * processor: each may have kept it from one look to the next. */
	REALTIME_PAUSE_MS = 1000,
};

/* The calling thread does work that can wait: it gets about a tenth of a
 * processor that another thread wants, too. */
void priority_lower(void);

/*
 * An realtime thread interrupts all ordinary ones at once (SCHED_FIFO,
 * sched(7)). In a flood of work it would starve them. So it is ordinary while
 * it takes more than two thirds of its share of a processor. The thread owns
 * this struct.
 */
struct realtime {
	bool is_allowed;
	bool is_on;
	unsigned n_sharing;    /* realtime threads for each processor */
	uint64_t look_ms;      /* of the last look; monotonic */
	uint64_t cpu_ms;       /* the thread's CPU time then */
	uint64_t pause_end_ms; /* it is ordinary until then */
};

/* Make the calling thread realtime. @param realtime zeroed.
 * @param n_threads that do the same, on n_cores processors.
 * @return false: the system refuses it, for lack of RLIMIT_RTPRIO or
 * CAP_SYS_NICE. The thread stays as it is. */
bool realtime_start(struct realtime *realtime, unsigned n_threads,
    unsigned n_cores);

/* Make the calling thread realtime or ordinary, as its load says. It calls this
 * before each short piece of work. It does nothing without realtime_start. */
void realtime_update(struct realtime *realtime);

/* The rule of realtime_update: note a look at both clocks.
 * @return whether the thread may be realtime until the next look. */
bool realtime_decide(struct realtime *realtime, uint64_t now_ms,
    uint64_t cpu_ms);

/*
 * A descriptor with which one thread wakes another that waits in poll or in an
 * event loop. Any thread may call these functions.
 */

/* @return a descriptor that the caller closes; -1 with errno. */
int wakeup_open(void);

/* Make the descriptor readable. Signals that nobody has cleared yet count as
 * one. */
void wakeup_signal(int fd);

/* Call this first when the descriptor is readable, then look for work: a signal
 * that comes meanwhile makes it readable again. */
void wakeup_clear(int fd);

#endif

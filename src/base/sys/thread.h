/*
 * Threads: creation, scheduling priority and wakeups. Every thread has a name,
 * which `top -H` and `ps -L` show. doc/architecture.md lists them.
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
MUST_CHECK int thread_spawn(pthread_t *out, const char *name, void *(*run)(void *arg), void *arg);

/* Scheduling priority. On Linux these calls affect only the calling thread. */

enum {
	REALTIME_SAMPLE_MS = 100, /* interval between samples of the CPU load */
	/* Time at normal priority after a high load, per thread that shares the
	 * CPU: each of them may have hogged it for one sample interval. */
	REALTIME_PAUSE_MS = 1000,
};

/* Lower the calling thread's priority, for background work. It then gets about
 * a tenth of a contended CPU. */
void priority_lower(void);

/*
 * A realtime thread preempts all normal threads (SCHED_FIFO, sched(7)), and
 * would starve them under a flood. It therefore drops to normal priority while
 * it uses more than two thirds of its share of a CPU. The thread owns this
 * struct.
 */
struct realtime {
	bool is_allowed;
	bool is_on;
	unsigned n_sharing;    /* realtime threads per CPU */
	uint64_t sample_ms;    /* time of last sample; monotonic */
	uint64_t cpu_ms;       /* the thread's CPU time then */
	uint64_t pause_end_ms; /* normal priority until then */
};

/*
 * Give the calling thread realtime priority.
 * @param realtime zeroed.
 * @param n_threads realtime threads in all, which share n_cores CPUs.
 * @return false: not permitted, for lack of RLIMIT_RTPRIO or CAP_SYS_NICE. The
 * priority is unchanged.
 */
bool realtime_start(struct realtime *realtime, unsigned n_threads, unsigned n_cores);

/*
 * Switch the calling thread between realtime and normal priority according to
 * its load. Call before each short unit of work. Does nothing unless
 * realtime_start succeeded.
 */
void realtime_update(struct realtime *realtime);

/* The policy behind realtime_update: record a sample of both clocks.
 * @return whether the thread may be realtime until the next sample. */
bool realtime_decide(struct realtime *realtime, uint64_t now_ms, uint64_t cpu_ms);

/*
 * Wakeups: a descriptor through which one thread wakes another from poll or an
 * event loop. Thread-safe.
 */

/* @return a descriptor that the caller closes; -1 with errno. */
int wakeup_open(void);

/* Make the descriptor readable. Pending signals coalesce. */
void wakeup_signal(int fd);

/* Clear the descriptor before checking for work, so that a signal that arrives
 * in between is not lost. */
void wakeup_clear(int fd);

#endif

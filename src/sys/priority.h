/*
 * How a thread shares its processor with the others. On Linux these calls
 * concern the calling thread alone.
 */
#ifndef SYS_PRIORITY_H
#define SYS_PRIORITY_H

#include <stdbool.h>
#include <stdint.h>

enum {
	URGENCY_LOOK_MS = 100, /* between two looks at the thread's load */
	/* Without urgency after a high load, for each thread that shares the
	 * processor: each may have kept it from one look to the next. */
	URGENCY_PAUSE_MS = 1000,
};

/* The calling thread does work that can wait: it gets about a tenth of a
 * processor that another thread wants, too. */
void priority_lower(void);

/*
 * An urgent thread interrupts all ordinary ones at once (SCHED_FIFO, sched(7)).
 * In a flood of work it would starve them. So it is ordinary while it takes
 * more than two thirds of its share of a processor. The thread owns this
 * struct.
 */
struct urgency {
	bool is_allowed;
	bool is_on;
	unsigned n_sharing;    /* urgent threads for each processor */
	uint64_t look_ms;      /* of the last look; monotonic */
	uint64_t cpu_ms;       /* the thread's CPU time then */
	uint64_t pause_end_ms; /* it is ordinary until then */
};

/* Make the calling thread urgent. @param urgency zeroed.
 * @param n_threads that do the same, on n_cores processors.
 * @return false: the system refuses it, for lack of RLIMIT_RTPRIO or
 * CAP_SYS_NICE. The thread stays as it is. */
bool urgency_start(struct urgency *urgency, unsigned n_threads,
    unsigned n_cores);

/* Make the calling thread urgent or ordinary, as its load says. It calls this
 * before each short piece of work. It does nothing without urgency_start. */
void urgency_update(struct urgency *urgency);

/* The rule of urgency_update: note a look at both clocks.
 * @return whether the thread may be urgent until the next look. */
bool urgency_judge(struct urgency *urgency, uint64_t now_ms, uint64_t cpu_ms);

#endif

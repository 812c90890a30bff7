/*
 * Logs that no clients can be accepted, because file descriptors or memory are
 * used up. Accepting is tried again all the time, so the log gets one line when
 * the shortage begins and one when it is over. A client that leaves makes space
 * for one other: the shortage is over only when no attempt has failed for a
 * second. One thread for each struct fd_exhaustion.
 */
#ifndef BASE_SYS_FD_EXHAUSTION_H
#define BASE_SYS_FD_EXHAUSTION_H

#include <stdbool.h>
#include <stdint.h>

enum { EXHAUSTION_CALM_MS = 1000 };

struct fd_exhaustion {
	const char *listener; /* what the log calls the place, "DNS over TCP" */
	uint64_t n;       /* failed attempts since it began; 0: no shortage */
	uint64_t last_ms; /* time of the last of them, monotonic clock */
};

/* Count a failed attempt. @return whether a shortage begins with it. */
static inline bool
fd_exhaustion_count(struct fd_exhaustion *exhaustion, uint64_t now_ms)
{
	exhaustion->last_ms = now_ms;
	return exhaustion->n++ == 0;
}

/* After a successful attempt. @return the number of failed ones if the shortage
 * is over with it; otherwise 0. */
static inline uint64_t
fd_exhaustion_end(struct fd_exhaustion *exhaustion, uint64_t now_ms)
{
	uint64_t n = exhaustion->n;

	if (n == 0 || now_ms - exhaustion->last_ms < EXHAUSTION_CALM_MS)
		return 0;
	exhaustion->n = 0;
	return n;
}

/* Call one of these after each attempt. @param error errno. */
void fd_exhaustion_failed(struct fd_exhaustion *exhaustion, int error);
void fd_exhaustion_passed(struct fd_exhaustion *exhaustion);

#endif

/*
 * Logs that no clients can be accepted, because file descriptors or memory are
 * used up. Accepting is tried again all the time, so the log gets one line when
 * the shortage begins and one when it is over. A client that leaves makes space
 * for one other: the shortage is over only when no attempt has failed for a
 * second. One thread for each struct fd_shortage.
 */
#ifndef SYS_FD_SHORTAGE_H
#define SYS_FD_SHORTAGE_H

#include <stdbool.h>
#include <stdint.h>

enum { SHORTAGE_CALM_MS = 1000 };

struct fd_shortage {
	const char *listener; /* what the log calls the place, "DNS over TCP" */
	uint64_t n;       /* failed attempts since it began; 0: no shortage */
	uint64_t last_ms; /* time of the last of them, monotonic clock */
};

/* Count a failed attempt. @return whether a shortage begins with it. */
static inline bool
fd_shortage_count(struct fd_shortage *shortage, uint64_t now_ms)
{
	shortage->last_ms = now_ms;
	return shortage->n++ == 0;
}

/* After a successful attempt. @return the number of failed ones if the shortage
 * is over with it; otherwise 0. */
static inline uint64_t
fd_shortage_end(struct fd_shortage *shortage, uint64_t now_ms)
{
	uint64_t n = shortage->n;

	if (n == 0 || now_ms - shortage->last_ms < SHORTAGE_CALM_MS)
		return 0;
	shortage->n = 0;
	return n;
}

/* Call one of these after each attempt. @param error errno. */
void fd_shortage_failed(struct fd_shortage *shortage, int error);
void fd_shortage_passed(struct fd_shortage *shortage);

#endif

/*
 * Logs that accept() fails because the process is out of file descriptors or
 * memory. A listener retries constantly, so only the start and the end of a
 * series of failures (an episode) are logged.
 *
 * One successful accept() does not end an episode, because any closed
 * connection frees a descriptor for a moment. It ends after a second without
 * failures. Each struct fd_exhaustion belongs to one thread.
 */
#ifndef BASE_SYS_FD_EXHAUSTION_H
#define BASE_SYS_FD_EXHAUSTION_H

#include <stdbool.h>
#include <stdint.h>

enum { EXHAUSTION_CALM_MS = 1000 };

struct fd_exhaustion {
	const char *listener; /* its name in the log, e.g. "DNS over TCP" */
	uint64_t n;           /* failures in this episode, or 0 between episodes */
	uint64_t last_ms;     /* time of the last failure; monotonic */
};

/* Count a failed attempt. @return whether it starts an episode. */
static inline bool
fd_exhaustion_count(struct fd_exhaustion *exhaustion, uint64_t now_ms)
{
	exhaustion->last_ms = now_ms;
	return exhaustion->n++ == 0;
}

/* Note a successful attempt. @return the number of failures if this ends the
 * episode; otherwise 0. */
static inline uint64_t
fd_exhaustion_end(struct fd_exhaustion *exhaustion, uint64_t now_ms)
{
	uint64_t n = exhaustion->n;

	if (n == 0 || now_ms - exhaustion->last_ms < EXHAUSTION_CALM_MS)
		return 0;
	exhaustion->n = 0;
	return n;
}

/* Call the first function when accept() fails for lack of resources, and the second whenever
 * accept() succeeds. They log the start and the end of an episode.
 * @param error the errno of accept(). */
void fd_exhaustion_failed(struct fd_exhaustion *exhaustion, int error);
void fd_exhaustion_succeeded(struct fd_exhaustion *exhaustion);

#endif

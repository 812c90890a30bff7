/*
 * Rate limit for one log event: a fixed number of lines per window of
 * LOG_WINDOW_S seconds. Further lines are only counted. The caller provides
 * locking.
 */
#ifndef BASE_SYS_LOG_LIMIT_H
#define BASE_SYS_LOG_LIMIT_H

#include "base/sys/log.h"

#include <stdbool.h>
#include <stdint.h>

/* Initialize with zeroes. */
struct log_limit {
	uint64_t began_ms;     /* start of the window; monotonic */
	unsigned n;            /* lines written in the window */
	uint64_t n_suppressed; /* lines suppressed in the window */
};

/* Apply the limit to one line.
 * @param max lines per window.
 * @return whether to write this line; if not, it is counted as suppressed. */
static inline bool
log_limit_admit(struct log_limit *limit, unsigned max, uint64_t now_ms)
{
	if (limit->n < max) {
		if (limit->n++ == 0)
			limit->began_ms = now_ms;
		return true;
	}
	limit->n_suppressed++;
	return false;
}

/* End the window if it has expired. @return the number of lines suppressed in
 * it, or 0 if it continues. */
static inline uint64_t
log_limit_end(struct log_limit *limit, uint64_t now_ms)
{
	uint64_t n_suppressed = limit->n_suppressed;

	if (limit->n == 0 || now_ms - limit->began_ms < UINT64_C(1000) * LOG_WINDOW_S)
		return 0;
	*limit = (struct log_limit){ 0 };
	return n_suppressed;
}

#endif

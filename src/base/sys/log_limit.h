/*
 * Limits how often one event is logged: a number of lines in LOG_SPAN_S
 * seconds; further ones are counted. The caller holds a lock.
 */
#ifndef BASE_SYS_LOG_LIMIT_H
#define BASE_SYS_LOG_LIMIT_H

#include "base/sys/log.h"

#include <stdbool.h>
#include <stdint.h>

/* Zeroes: nothing has been logged. */
struct log_limit {
	uint64_t began_ms; /* start of the span, monotonic clock */
	unsigned n;        /* lines written in the span */
	uint64_t n_more;   /* lines left out in the span */
};

/* @param most lines in a span. @return whether to write one more; if not, it is
 * counted. */
static inline bool
log_limit_admit(struct log_limit *limit, unsigned max, uint64_t now_ms)
{
	if (limit->n < max) {
		if (limit->n++ == 0)
			limit->began_ms = now_ms;
		return true;
	}
	limit->n_more++;
	return false;
}

/* End the span if its time is over. @return lines left out in a span that has
 * ended; otherwise 0. */
static inline uint64_t
log_limit_end(struct log_limit *limit, uint64_t now_ms)
{
	uint64_t n_more = limit->n_more;

	if (limit->n == 0 ||
	    now_ms - limit->began_ms < UINT64_C(1000) * LOG_SPAN_S)
		return 0;
	*limit = (struct log_limit){ 0 };
	return n_more;
}

#endif

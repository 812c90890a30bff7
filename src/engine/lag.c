/*
 * A bounded history of slots and times. Old marks are thinned out, so an age
 * of seconds is exact, and one of days is right to within a fifth.
 */
#include "engine/lag.h"

#include <string.h>

/* Remove the mark whose neighbors are closest together for their age. */
static void
thin_out(struct lag *lag, uint64_t now_ms)
{
	struct lag_mark *marks = lag->marks;
	unsigned best = 1;
	uint64_t best_ratio = 0;

	for (unsigned i = 1; i + 1 < lag->n; i++) {
		uint64_t ratio = (now_ms - marks[i + 1].at_ms) /
		    (marks[i + 1].at_ms - marks[i - 1].at_ms + 1);
		if (ratio > best_ratio) {
			best = i;
			best_ratio = ratio;
		}
	}
	lag->n--;
	memmove(&marks[best], &marks[best + 1],
	    (lag->n - best) * sizeof *marks);
}

void
lag_note(struct lag *lag, uint64_t slot, uint64_t now_ms)
{
	uint64_t at_ms = now_ms;

	while (lag->n > 0 && lag->marks[lag->n - 1].slot >= slot)
		at_ms = lag->marks[--lag->n].at_ms;
	if (lag->n == LAG_MARKS_MAX)
		thin_out(lag, now_ms);
	lag->marks[lag->n++] = (struct lag_mark){ slot, at_ms };
}

uint64_t
lag_age_ms(const struct lag *lag, uint64_t applied_slot, uint64_t now_ms)
{
	uint64_t at_ms = now_ms;

	for (unsigned i = lag->n;
	     i > 0 && lag->marks[i - 1].slot > applied_slot; i--)
		at_ms = lag->marks[i - 1].at_ms;
	return now_ms - at_ms;
}

/*
 * Finds the slots whose events are dated in a period.
 *
 * Times rise with the slots, except where a wrong clock was corrected. The history index lists the
 * slots at which time went back (TOPIC_REWIND). Between two such rewinds a binary search works, but
 * a period can consist of several runs of slots. This reads the disk; any thread may call it.
 */
#ifndef STORAGE_TIME_SEARCH_H
#define STORAGE_TIME_SEARCH_H

#include "storage/store/store.h"

struct time_search {
	uint64_t since_ms;
	uint64_t until_ms; /* exclusive; 0 if the period has no end */
	uint64_t low;      /* the slots that are left to search, inclusive; at least 1 */
	uint64_t high;
	bool wants_last; /* the newest run first */
	size_t n_reads;  /* reads of the history or its index so far */
};

/* Consecutive slots all of whose events are in the period. */
struct time_run {
	uint64_t low; /* inclusive; the slots before `first` have no events */
	uint64_t high;
	uint64_t first; /* the first slot that has events; 0 if no run is left */
	uint64_t first_ms;
};

/*
 * Find the next run, and remove it from the search. If a forward search finds
 * none, out->low is the slot after the last event.
 * @return OK; ERR_IO, ERR_CORRUPT: the store cannot be read.
 */
MUST_CHECK enum status time_search_next(
    struct time_run *out, struct time_search *search, struct store *store);

#endif

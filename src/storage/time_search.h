/*
 * Finds the slots whose events are dated in a given period. A slot is a changeset's position in the
 * cluster's log, and its events are its entries in the registry's history.
 *
 * Times rise with the slots, except where a wrong clock was corrected. The history index lists the
 * slots at which time went back, called rewinds (TOPIC_REWIND). A binary search works only between
 * two rewinds. The same time can occur both before and after a rewind, so one period can match
 * several separate runs of slots. This reads the disk; any thread may call it.
 */
#ifndef STORAGE_TIME_SEARCH_H
#define STORAGE_TIME_SEARCH_H

#include "storage/store/store.h"

struct time_search {
	uint64_t since_ms;
	uint64_t until_ms; /* exclusive; 0 if the period has no end */
	/* The slots from `low` to `high`, inclusive, are still to be searched. `low` must be at
	 * least 1. */
	uint64_t low;
	uint64_t high;
	bool wants_last; /* search backward, returning the newest run first */
	size_t n_reads;  /* reads of the history or its index so far */
};

/* Consecutive slots all of whose events are in the period. */
struct time_run {
	/* The run has the slots from `low` to `high`, inclusive. */
	uint64_t low;
	uint64_t high;
	/* The first slot in the run that has events, or 0 if the search has found no further
	 * run. */
	uint64_t first;
	uint64_t first_ms;
};

/*
 * Find the next run, and narrow `search` so that the next call continues beyond it. If a forward
 * search finds no run, out->low is the slot after the last event.
 * @return OK; ERR_IO, ERR_CORRUPT: the store cannot be read.
 */
enum status time_search_next(struct time_run *out, struct time_search *search, struct store *store);

#endif

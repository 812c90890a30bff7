/*
 * Finds the past states of a number. It rebuilds the *facts*, which are the allocations and
 * assignments around the number, from their events, because events are kept forever and changesets
 * are not. number_state.h then derives the state from these facts, so the same rules apply to the
 * past as to the present.
 *
 * This reads the disk, so it runs on a worker.
 */
#ifndef API_HISTORY_PAST_FACTS_H
#define API_HISTORY_PAST_FACTS_H

#include "base/text.h"
#include "replica/service/service.h"
#include "rules/numbering/number_state.h"

/* The limit on the events that are replayed. A carrier can change a number any number of times, and
 * each change takes about 200 bytes of memory here. */
enum { PAST_FACTS_MAX = 500000 };

/* A period in which a number or block had one state. It ends when the next span begins. */
struct past_span {
	uint64_t since_ms;
	/* This is never NUMBER_AVAILABLE, because the replay knows nothing of pools. */
	enum number_status status;
	char holder[OCN_TEXT]; /* empty if there is no holder */
	struct subject by;     /* the holder's assignment or block */
	char aging[DATE_TEXT]; /* the day on which aging ends, or empty if not aging */
};

struct past_spans {
	struct past_span *all; /* oldest first */
	size_t n;
};

/*
 * Find all states that a number or block has had.
 * @param out its array is allocated in `arena`.
 * @return OK; ERR_TOO_LONG: more than PAST_FACTS_MAX events would have to be replayed; ERR_IO,
 * ERR_CORRUPT: the store cannot be read.
 */
enum status past_facts_read(
    struct past_spans *out, struct arena *arena, struct service *service, struct subject subject);

#endif

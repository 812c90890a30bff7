/*
 * Rebuilds the allocations and assignments around one number from their events,
 * which unlike changesets are kept forever. What follows from these facts is
 * left to number_state.h, so the past is read as the present is.
 *
 * This reads the disk, so it runs on a worker.
 */
#ifndef API_HISTORY_PAST_FACTS_H
#define API_HISTORY_PAST_FACTS_H

#include "base/text.h"
#include "replica/service/service.h"
#include "rules/numbering/number_state.h"

/* A carrier can change a number endlessly, and each change takes about 200 bytes of memory. */
enum { PAST_FACTS_MAX = 500000 };

/* A time in which a number or block had one state. It ends with the next. */
struct past_span {
	uint64_t since_ms;
	/* Pools have no history, so it is never NUMBER_AVAILABLE. */
	enum number_status status;
	char holder[OCN_TEXT]; /* "": nobody */
	struct subject by;     /* the holder's assignment or block */
	char aging[DATE_TEXT]; /* the day on which it ends; "": none */
};

struct past_spans {
	struct past_span *all; /* oldest first */
	size_t n;
};

/*
 * Find all states that a number or block has had.
 * @param out in arena.
 * @return OK; ERR_TOO_LONG: it has more than PAST_FACTS_MAX events that matter;
 *	ERR_IO, ERR_CORRUPT: the store cannot be read.
 */
MUST_CHECK enum status past_facts_read(
    struct past_spans *out, struct arena *arena, struct service *service, struct subject subject);

#endif

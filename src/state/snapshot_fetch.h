/*
 * Fetches the whole state of another registrar into the state directory, as
 * snapshot.fetched, which the next start takes over. If the connection breaks
 * or the process ends, what has come is kept, and the next attempt fetches the
 * rest, from any registrar. One thread.
 */
#ifndef STATE_SNAPSHOT_FETCH_H
#define STATE_SNAPSHOT_FETCH_H

#include "base/reason.h"
#include "base/status.h"
#include "cluster/stream.h"

#include <stdint.h>

struct snapshot_fetch {
	const char *state; /* directory */
	/* Send a request, the body of a PULL. @param out: gets the answer. */
	enum status (*ask)(void *arg, struct blob request, struct stream **out,
	    struct reason *reason);
	/* So many of about `of` names have come; also called at the
	 * beginning. */
	void (*progress)(void *arg, uint64_t n, uint64_t of);
	void *arg;         /* of both */
	unsigned n_frames; /* out: that this attempt has brought */
};

/*
 * Make one attempt.
 * @return OK: snapshot.fetched is complete and durable. ERR_CLOSED,
 * ERR_TIMED_OUT, ERR_BUSY, and what `ask` returns: what has come is kept, try
 * again. All others: it is removed; after ERR_NOT_FOUND try again: nobody keeps
 * the changesets any more that it needed. With reason.
 */
MUST_CHECK enum status snapshot_fetch(struct snapshot_fetch *fetch,
    struct reason *reason);

/* Remove what unfinished attempts have left. */
void snapshot_fetch_forget(const char *state);

#endif

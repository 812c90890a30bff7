/*
 * A sweep deletes expired records. At an interval, the leader makes a pass over a subtree of the
 * store, and asks to delete what it finds. Its requests are validated and decided like any other,
 * so the rules have the last word. sweep_kinds.h lists what is swept.
 *
 * A pass goes in parts, with one pending request at a time. The result decides what follows:
 *
 *	result of the request       next part
 *	it has changed something    the same names, because a deletion may take several requests
 *	it has changed nothing      the following names
 *	refused, several deletions  the same names, but only half as many deletions
 *	refused, one deletion       the following names, so that this one blocks no others
 *	not decided                 the same names
 *
 * Until the next full hour, later passes begin after a refused name. Otherwise a frequent sweep
 * would fill the cluster's log with refusals.
 *
 * A new leader needs no state to continue. Runs on the engine thread.
 */
#ifndef REPLICA_SWEEP_H
#define REPLICA_SWEEP_H

#include "replica/submission.h"
#include "storage/state_machine.h"

/* All requests wait while the engine thread reads, so one part has at most this many names. */
constexpr unsigned SWEEP_NAMES_MAX = 500;

/* A name that a sweep has read. */
struct sweep_name {
	struct blob owner;
	struct blob rrsets;
	uint64_t now_ms; /* since 1970 */
	const struct state_machine *machine;
	struct arena *arena; /* lives as long as the request */
};

/* The TXT record to delete. It need not be at the name that was read. */
struct sweep_deletion {
	struct owner owner;
	struct blob rdata; /* may point into the name's rrsets, or into its arena */
};

enum sweep_verdict {
	SWEEP_KEEP,
	SWEEP_DELETE,
	SWEEP_END, /* neither this name nor a later one has expired */
};

struct sweep_kind {
	struct owner (*subtree)(void);
	uint64_t interval_ms;   /* a pass begins at each multiple of this since 1970 */
	unsigned deletions_max; /* in one request */
	/* Decide about a name, and fill in *out for SWEEP_DELETE. */
	enum sweep_verdict (*examine)(struct sweep_deletion *out, const struct sweep_name *name);
};

/* The state of one sweep. A zeroed one begins a pass at once. */
struct sweep {
	uint64_t began_ms;      /* when the last pass began; since 1970 */
	bool is_running;        /* that pass has not reached its end */
	bool is_pending;        /* our last request has not been answered yet */
	unsigned deletions_max; /* in the next request; halved after a refusal */
	struct owner cursor;    /* the next part begins after this name; empty at the start */
	struct owner last;      /* the last name that was read for the pending request */
	struct owner refused;   /* the end of the last part that was skipped, or empty */
};

/*
 * Do the next part of a pass, if one is due. Call this about once a second on the leader, while
 * data may expire by its clock (clock_guard.h).
 * @param sweep must stay in place until its request is answered.
 * @param now_ms since 1970.
 * @param out receives the request to submit, if there is one.
 * @return OK, or an error of store_walk if the store cannot be read.
 */
enum status sweep_next(struct sweep *sweep, const struct sweep_kind *kind,
    const struct state_machine *machine, uint64_t now_ms, struct queue *out);

#endif

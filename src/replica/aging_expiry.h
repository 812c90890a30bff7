/*
 * A released number is held back for an aging period (model/aging.h). The
 * leader ends expired periods with requests that are validated and decided like
 * any other. The aging index has one entry for each period and is sorted by
 * date, so a scan reads only the expired entries and one more. A new leader
 * needs no state to continue, even after months of downtime.
 *
 * If the rules refuse a request, the next one is half as large, until the
 * offending entry is isolated. The leader skips that entry so that it blocks no
 * others, and retries it every hour. Runs on the engine thread.
 */
#ifndef REPLICA_AGING_EXPIRY_H
#define REPLICA_AGING_EXPIRY_H

#include "replica/submission.h"
#include "storage/state_machine.h"

#include <stdbool.h>
#include <stdint.h>

struct aging_expiry {
	uint64_t next_ms; /* next scan; monotonic */
	unsigned n_max;   /* the most entries in the next request; 0 means the maximum */
	bool is_pending;  /* our last request has not been answered yet */
	/* These are names in the aging index: the first entry of the pending request, and the last
	 * entry that the rules refused. The next request starts after the refused one. */
	struct owner first;
	struct owner refused; /* if empty, the next request starts with the oldest entry */
	uint64_t retry_ms;    /* when to clear `refused`; monotonic */
};

/*
 * Build the next request to submit. Call this about once a second on the leader.
 * @param out receives the request, or NULL if nothing is due.
 * @return OK, or an error of store_walk if the store cannot be read.
 */
enum status aging_expiry_next(
    struct aging_expiry *expiry, const struct state_machine *machine, struct submission **out);

#endif

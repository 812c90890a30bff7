/*
 * The leader ends rests whose day has come (model/aging.h), by requests that
 * are judged and decided like all others. The names of rests sort by their day,
 * so it reads only those that are over, and one more. A new leader, or one that
 * was away for months, finds the same names.
 *
 * If the judge refuses a request, the next one has half as many rests, until
 * the one to blame is alone. The leader passes over it, so that it holds up no
 * others, and tries it again every hour. The engine thread.
 */
#ifndef REPLICA_AGING_EXPIRY_H
#define REPLICA_AGING_EXPIRY_H

#include "replica/submission.h"
#include "storage/identity.h"
#include "storage/replica.h"

#include <stdbool.h>
#include <stdint.h>

struct aging_expiry {
	uint64_t next_ms;  /* look again then; monotonic */
	unsigned n_max;    /* rests in the next request; 0: the most */
	bool is_under_way; /* a request of ours waits */
	/* Names of rests: the first one in the request, and the last one that
	 * was refused; the next request begins behind it. */
	struct owner first;
	struct owner refused; /* len 0: begin with the oldest */
	uint64_t retry_ms;    /* forget `refused` then; monotonic */
};

/*
 * The next request to submit. Call it about once a second while this registrar
 * leads.
 * @param out NULL: nothing is to be done now.
 * @return OK; as store_walk: the store cannot be read.
 */
MUST_CHECK enum status aging_expiry_next(struct aging_expiry *ending,
    const struct replica *replica, const struct identity *self,
    struct submission **out);

#endif

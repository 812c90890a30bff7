/*
 * A pool that is running out of numbers gets a mark: one TXT record at <prefix>._low._registry,
 * with the count of numbers that were still available then. A new mark generates the event
 * pool-low. The mark is replicated, so that the next leader does not report the pool again. Any
 * thread may call these functions.
 */
#ifndef MODEL_LOW_POOL_H
#define MODEL_LOW_POOL_H

#include "dns/name.h"
#include "dns/tn.h"

/* The name of a pool's mark. */
struct owner low_pool_owner(struct tn prefix);

/*
 * Read a mark.
 * @param n_available out: the count as decimal text; points into rrsets.
 * @return false if the owner and its records are not the mark of a pool.
 */
bool low_pool_read(
    struct tn *prefix, struct blob *n_available, struct blob owner, struct blob rrsets);

#endif

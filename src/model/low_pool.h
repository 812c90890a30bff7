/*
 * Marks a pool that has run low: one TXT record at <prefix>._low._registry,
 * with the count of available numbers at that time. A new mark generates the
 * event pool-low. The mark is replicated, so that the next leader does not
 * report the pool again. Any thread may call these functions.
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
 * @return false: this name has no mark.
 */
bool low_pool_read(
    struct tn *prefix, struct blob *n_available, struct blob owner, struct blob rrsets);

#endif

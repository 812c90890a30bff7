/*
 * Requests that a registrar makes by itself, one at a time. The leader puts new
 * registrars in force when they have caught up, and each registrar corrects its
 * own record when its address or key has changed. These requests are judged and
 * decided like all others. The engine thread.
 */
#ifndef REPLICA_RECONFIGURE_H
#define REPLICA_RECONFIGURE_H

#include "replica/consensus.h"
#include "storage/identity.h"
#include "storage/replica.h"

#include <stdbool.h>
#include <stdint.h>

struct submission;

struct reconfigure {
	struct registrar_address address; /* of our peer port; len 0: none */
	struct hash key;                  /* of our certificate */
	bool is_under_way;                /* a request of ours waits */
};

/*
 * The next request to submit.
 * @param caught_up_slot a registrar that has applied it counts as caught up:
 * the slot applied about a second ago; 0: not known.
 * @param out NULL: there is nothing to change. @return OK; as store_get.
 */
MUST_CHECK enum status reconfigure_next(struct reconfigure *reconfigure,
    const struct replica *replica, const struct consensus *consensus,
    const struct identity *self, uint64_t caught_up_slot,
    struct submission **out);

#endif

/*
 * The last resort when a majority of a cluster is lost for good: one registrar
 * goes on alone, as a new cluster with the state that it has. `e164ctl
 * recover`. Offline, one thread.
 */
#ifndef REPLICA_SETUP_RECOVER_H
#define REPLICA_SETUP_RECOVER_H

#include "base/reason.h"
#include "base/status.h"
#include "dns/name.h"
#include "replica/setup/advance.h"

#include <stdint.h>

struct recovery {
	unsigned n_removed;  /* other registrars of the old cluster */
	uint64_t first_slot; /* the oldest whose changes are retained */
	/* Damage has cost the changes up to this slot; 0: none. It is also set
	 * if a later step fails. */
	uint64_t dropped_slot;
};

/*
 * Make the registrar of settings->state the only member of a new cluster. What
 * it had not received from the others is lost. If this ends halfway, run it
 * again.
 * @param zone that the operator has named; it has to be the registrar's.
 * @return OK: durable; ERR_REFUSED: another zone, or the registrar was removed
 * from the cluster; ERR_LOCKED: it is running; as state_dir_open and
 * engine_open; with reason.
 */
MUST_CHECK enum status recover_alone(const struct conf *conf,
    const struct dname *zone, const struct known_serials *known,
    struct recovery *out, struct reason *reason);

struct engine;

/*
 * The last step of that: raise the serial, and remove all other registrars.
 * @param engine opened with votes_alone, in a cluster with a new id.
 * @param distance from advance_store.
 * @return as offline_decide.
 */
MUST_CHECK enum status recover_stay_alone(struct engine *engine,
    uint32_t distance, unsigned *n_removed, struct reason *reason);

#endif

/*
 * Automatic membership changes, made one at a time. The leader promotes new
 * registrars once they have caught up, and each registrar updates its own
 * record when its address or key changes. These requests are validated and
 * decided like any other. Runs on the engine thread.
 */
#ifndef REPLICA_RECONFIGURE_H
#define REPLICA_RECONFIGURE_H

#include "replica/consensus.h"
#include "storage/identity.h"
#include "storage/state_machine.h"

#include <stdbool.h>
#include <stdint.h>

struct submission;

struct reconfigure {
	struct endpoint address; /* the address of our peer port, if there is one */
	struct hash key;         /* identifies the key of our certificate */
	bool is_pending;         /* our last request has not been answered yet */
};

/*
 * Build the next request to submit.
 * @param caught_up_slot the slot that was applied about a second ago, or 0 if unknown. A registrar
 * that has applied it counts as caught up.
 * @param out receives the request, or NULL if there is nothing to change.
 * @return OK, or an error of store_get.
 */
enum status reconfigure_next(struct reconfigure *reconfigure, const struct state_machine *machine,
    const struct consensus *consensus, const struct identity *self, uint64_t caught_up_slot,
    struct submission **out);

#endif

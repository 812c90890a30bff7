/*
 * The leader asks for the steps of a sweep (registry/sweep.h), one at a time.
 * The engine thread calls this.
 */
#ifndef ENGINE_SWEEPER_H
#define ENGINE_SWEEPER_H

#include "engine/access.h"
#include "state/identity.h"
#include "store/store.h"

#include <stdbool.h>
#include <stdint.h>

struct sweeper {
	uint64_t next_ms; /* look again then; monotonic */
	bool is_pausing;  /* a step is done, and the next is due at next_ms */
};

/*
 * The next request to submit. Call it about once a second while this registrar
 * leads, and when a pause ends.
 * @param out NULL: nothing is to be done now.
 * @return OK; as store_get: the store cannot be read.
 */
MUST_CHECK enum status sweeper_next(struct sweeper *sweeper,
    struct store *store, const struct identity *self, struct submission **out);

/* When the pause after a step ends; monotonic. UINT64_MAX: there is none. */
uint64_t sweeper_due_ms(const struct sweeper *sweeper);

/* Whether a pause has ended. It says so once. */
bool sweeper_wakes(struct sweeper *sweeper);

#endif

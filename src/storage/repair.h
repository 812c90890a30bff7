/*
 * Repairs a state directory that cannot be opened, because its journal is
 * damaged, or its store together with what would rebuild it. The registrar
 * fetches a snapshot from a peer and begins a new journal after it. It keeps
 * its vote unless the damage may hide a promise or an accepted value (J8). One
 * thread, while the engine is closed.
 */
#ifndef STORAGE_REPAIR_H
#define STORAGE_REPAIR_H

#include "base/reason.h"
#include "base/status.h"
#include "storage/state_dir.h"

#include <stdbool.h>
#include <stddef.h>

struct repair {
	const char *state;     /* directory */
	const char *registrar; /* name in the configuration */
	size_t segment_len;    /* of the journal; 0: its default */
	bool is_rolled_back;   /* the store is ahead of journal and mark */
	int stop; /* a descriptor: give up when it is readable; -1: none */
};

/*
 * Ask each peer a few times.
 * @param reason in: what is damaged. out: that, and what to do if it fails.
 * @return OK: open the engine; others: journal and store are as they were.
 */
MUST_CHECK enum status repair_from_peers(const struct repair *repair,
    struct reason *reason);

/*
 * The same without a peer, for `e164ctl recover`: take the state from the
 * store. That must be intact and have every slot that the mark names.
 * @param fatal as in struct store_config. @param reason in and out, as above.
 * @return as repair_from_peers.
 */
MUST_CHECK enum status repair_from_store(const struct state_dir *dir,
    size_t segment_len, void (*fatal)(void *arg, const char *why),
    struct reason *reason);

/* Ask the next start for a repair of damage that it would not see itself.
 * @return whether the request was saved. */
bool repair_request(const char *state, const struct reason *corruption);

/* Remove that request. @return whether there was one, with `damage`. */
bool repair_take_request(const char *state, struct reason *corruption);

#endif

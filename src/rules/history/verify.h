/*
 * The checks that a registrar makes before it accepts or learns another registrar's changeset. A
 * registrar cannot repeat the leader's validation, because a changeset lacks the requests'
 * signatures and PINs. But it can verify that the changes fit its own records, and that the history
 * events report all of them. The engine thread calls this.
 */
#ifndef RULES_HISTORY_VERIFY_H
#define RULES_HISTORY_VERIFY_H

#include "base/arena.h"
#include "model/changeset.h"
#include "model/registrar.h"
#include "model/view.h"
#include "rules/write_set.h"

/* The state of the registry against which a changeset is checked. */
struct verify_env {
	/* The registry's records. Only view->get is called. */
	const struct view *view;
	/* The members of the cluster, or NULL to skip the check of membership changes. */
	const struct registrar_table *registrars;
	/* The changeset's position in the cluster's log. */
	uint64_t slot;
};

/*
 * Check decoded transactions, each against the state that its predecessors
 * leave.
 * @return NULL if they are valid; otherwise what is wrong with them.
 */
const char *verify_transactions(struct arena *arena, const struct verify_env *env,
    const struct transaction *transactions, size_t n_transactions);

/*
 * Find a change that no event reports:
 *
 * 1. Each changed number, block, key and setting, and each new PIN and port code, needs an event
 *    that names it. The record with the DNSSEC state is exempt, because routine signing changes it
 *    without an event.
 * 2. If the name stores an ocn=, or is a carrier's record, that carrier must be the event's `to`.
 * 3. If the name's ocn= changes, the event must be of a kind that can report that
 *    (history_event_is_move). If the name had an OCN before, that OCN must be the event's `from`.
 * 4. A changed routing table entry needs the event `changed` for its prefix, with its carrier as
 *    `to`.
 *
 * Nothing else about the events or their recipients is checked. A patch release can therefore
 * correct how they are derived, and older registrars still accept its changesets.
 * @param changed the names of the write set whose encoded records differ.
 * @return a changed name that lacks its event, or NULL if all are reported.
 */
const struct write_set_name *verify_find_unreported(struct write_set *write_set,
    struct write_set_name *const *changed, size_t n_changed, struct blob events);

#endif

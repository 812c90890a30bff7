/*
 * The checks that a registrar makes before it accepts or learns another
 * registrar's changeset. It cannot repeat the leader's validation, because a
 * changeset has no signatures or PINs. But it can verify that the changes apply
 * and that the events report all of them. The engine thread calls this.
 */
#ifndef RULES_HISTORY_VERIFY_H
#define RULES_HISTORY_VERIFY_H

#include "base/arena.h"
#include "model/changeset.h"
#include "model/registrar.h"
#include "model/view.h"
#include "rules/write_set.h"

/* The state that a changeset is made for. */
struct verify_env {
	const struct view *view; /* only get is used */
	/* NULL: changes of membership are not checked. */
	const struct registrar_table *registrars;
	uint64_t slot; /* of the changeset */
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
 *    that names it. The DNSSEC record is exempt, because routine signing has none.
 * 2. If the name stores an ocn=, or is a carrier's record, that carrier must be the event's `to`.
 * 3. If the name's ocn= changes, the event must be a move, with the old OCN, if any, as `from`.
 * 4. A changed entry needs the event `changed` for its prefix, with its carrier as `to`.
 *
 * All else in events and recipients is the leader's choice, so that a patch release can correct it.
 * @param changed the names of the write set whose encoded records differ.
 * @return a changed name that lacks its event, or NULL if all are reported.
 */
const struct write_set_name *verify_find_unreported(struct write_set *write_set,
    struct write_set_name *const *changed, size_t n_changed, struct blob events);

#endif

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

/* The state that a changeset is made for. */
struct verify_env {
	const struct view *view; /* get, next_below and wildcards are used */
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

#endif

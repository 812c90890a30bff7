/*
 * What a registrar checks before it accepts or learns the changeset of another
 * one. It cannot repeat the leader's decisions, because signatures and PINs are
 * not in a changeset. But it can make sure that the changes apply, and that the
 * events tell all of them. The engine thread calls this.
 */
#ifndef RULES_VERIFY_H
#define RULES_VERIFY_H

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
 * Check decoded parts, each against the state that those before it leave.
 * @return NULL if they are good; otherwise what is wrong with them.
 */
const char *verify_transactions(struct arena *arena,
    const struct verify_env *env, const struct transaction *transactions,
    size_t n_transactions);

#endif

/*
 * The registrars of the group, as the applied state has them: a table that is
 * loaded from the store at the start and then kept up to date with each slot.
 * It tells Paxos who votes, and the server whom to connect to. The engine
 * thread.
 */
#ifndef STATE_MEMBERS_H
#define STATE_MEMBERS_H

#include "base/reason.h"
#include "base/status.h"
#include "paxos/paxos.h"
#include "record/changeset.h"
#include "registry/registrar.h"
#include "state/overlay.h"
#include "store/store.h"

#include <stdbool.h>
#include <stddef.h>

/* Load the table from the store, waiting until it has `slot`.
 * @return OK; ERR_IO, ERR_DAMAGED; with reason. */
MUST_CHECK enum status members_load(struct registrar_table *table,
    struct store *store, uint64_t slot, struct reason *reason);

/* Take over what a slot changes. @param overlay has the private names as the
 * slot leaves them. @return whether the registrars have changed. */
bool members_follow(struct registrar_table *table, const struct part *parts,
    size_t n_parts, const struct overlay *overlay);

/* The membership in the form that Paxos wants. */
void members_to_paxos(struct paxos_membership *out,
    const struct registrar_table *table);

#endif

/*
 * The registrars of the cluster, as the applied state has them: a table that is
 * loaded from the store at the start and then kept up to date with each slot.
 * It tells Paxos who votes, and the server whom to connect to. The engine
 * thread.
 */
#ifndef STORAGE_MEMBERS_H
#define STORAGE_MEMBERS_H

#include "base/reason.h"
#include "base/status.h"
#include "model/changeset.h"
#include "model/registrar.h"
#include "net/net.h"
#include "paxos/paxos.h"
#include "storage/overlay.h"
#include "storage/store/store.h"

#include <stdbool.h>
#include <stddef.h>

/* Load the table from the store, waiting until it has `slot`.
 * @return OK; ERR_IO, ERR_CORRUPT; with reason. */
MUST_CHECK enum status members_load(struct registrar_table *table,
    struct store *store, uint64_t slot, struct reason *reason);

/* Take over what a slot changes. @param overlay has the private names as the
 * slot leaves them. @return whether the registrars have changed. */
bool members_follow(struct registrar_table *table,
    const struct transaction *transactions, size_t n_transactions,
    const struct overlay *overlay);

/* The membership in the form that Paxos wants. */
void members_to_paxos(struct paxos_membership *out,
    const struct registrar_table *table);

/*
 * Converts the address of a registrar between its two forms: that of sockets
 * and settings, and that of the state. Any thread may call these functions.
 */

/* Convert to the form of the state.
 * @return OK; ERR_BAD_VALUE: neither IPv4 nor IPv6. */
MUST_CHECK enum status registrar_address_pack(struct registrar_address *out,
    const struct net_address *in);

/* Convert back. @param in has a length. */
void registrar_address_unpack(struct net_address *out,
    const struct registrar_address *in);

/* Whether others can connect to it: not to the unspecified addresses 0.0.0.0
 * and ::, which only say where to listen. */
bool registrar_address_is_specified(const struct net_address *address);

#endif

/*
 * The cluster's membership as of the last applied slot (position in the cluster's log). The table
 * is loaded from the store, the on-disk database, at startup, and updated with each slot. It tells
 * Paxos who votes, and the server whom to connect to. Runs on the engine thread.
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

/* Wait until the store has written `slot`, then load the table from it.
 * @return OK; ERR_IO, ERR_CORRUPT; with reason. */
enum status members_load(
    struct registrar_table *table, struct store *store, uint64_t slot, struct reason *reason);

/* Apply a slot's changes to the table.
 * @param overlay provides the new records of the registrars that the slot has changed.
 * @return whether the membership changed. */
bool members_follow(struct registrar_table *table, const struct transaction *transactions,
    size_t n_transactions, const struct overlay *overlay);

/* Convert the membership for Paxos. */
void members_to_paxos(struct paxos_membership *out, const struct registrar_table *table);

/* --- addresses: socket form and stored form; any thread */

/* Convert a socket address to the stored form.
 * @return OK; ERR_BAD_VALUE if the address is neither IPv4 nor IPv6. */
enum status registrar_address_pack(struct registrar_address *out, const struct net_address *in);

/* Whether peers can connect to an address. They cannot connect to the wildcards "0.0.0.0" and
 * "::". */
bool registrar_address_is_specified(const struct net_address *address);

#endif

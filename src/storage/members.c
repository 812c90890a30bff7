/*
 * Builds the membership table from registrar records, on the engine thread. Also converts socket
 * addresses to the form in which those records store them.
 */
#include "storage/members.h"

#include "base/check.h"
#include "dns/name.h"

#include <netinet/in.h>
#include <string.h>

_Static_assert((int)REGISTRARS_MAX <= PAXOS_PEERS_MAX - PAXOS_VOTERS_MAX &&
	(int)REGISTRAR_VOTERS_MAX <= (int)PAXOS_VOTERS_MAX,
    "members_to_paxos has space for all");

struct load {
	struct registrar_table *table;
	struct reason *reason;
};

static enum status
load_node(void *arg, struct blob owner, const struct node *node)
{
	const struct load *load = arg;

	enum status status = registrar_table_apply(load->table, owner, node->rrsets);
	if (status != OK)
		reason_set(load->reason, "a record of a registrar cannot be read: %s",
		    status_text(status));
	return status == ERR_MALFORMED ? ERR_CORRUPT : status;
}

enum status
members_load(
    struct registrar_table *table, struct store *store, uint64_t slot, struct reason *reason)
{
	struct load load = { .table = table, .reason = reason };

	*table = (struct registrar_table){ .n = 0 };
	store_wait(store, slot);
	return store_walk(store, registrar_subtree(), load_node, &load, reason);
}

bool
members_follow(struct registrar_table *table, const struct transaction *transactions,
    size_t n_transactions, const struct overlay *overlay)
{
	struct node node;
	bool is_changed = false;

	for (size_t i = 0; i < n_transactions; i++) {
		for (size_t k = 0; k < transactions[i].n_changes; k++) {
			struct blob owner = transactions[i].changes[k].owner;
			if (!owner_is_at_or_below(owner, registrar_subtree()))
				continue;
			is_changed = true;
			ensure(overlay_get(overlay, owner, &node));
			/* This cannot fail, because the rules have validated the record. */
			ensure(registrar_table_apply(table, owner, node.rrsets) == OK);
		}
	}
	return is_changed;
}

void
members_to_paxos(struct paxos_membership *out, const struct registrar_table *table)
{
	*out = (struct paxos_membership){ .slot = table->slot };
	for (unsigned i = 0; i < table->n; i++) {
		const struct registrar_record *record = &table->rows[i].record;
		switch (record->state) {
		case REGISTRAR_VOTER:
			out->voters[out->n_voters++] = record->id;
			break;
		case REGISTRAR_LEARNER:
		case REGISTRAR_JOINING:
		case REGISTRAR_SYNCING:
			out->learners[out->n_learners++] = record->id;
			break;
		case REGISTRAR_INVITED:
		case REGISTRAR_REMOVED:
			break;
		}
	}
}

/* --- addresses; any thread */

enum status
registrar_address_pack(struct registrar_address *out, const struct net_address *in)
{
	const void *storage = &in->storage;

	*out = (struct registrar_address){ .len = 0 };
	if (in->storage.ss_family == AF_INET) {
		const struct sockaddr_in *in4 = storage;
		out->len = sizeof in4->sin_addr;
		out->port = ntohs(in4->sin_port);
		memcpy(out->bytes, &in4->sin_addr, sizeof in4->sin_addr);
		return OK;
	}
	if (in->storage.ss_family == AF_INET6) {
		const struct sockaddr_in6 *in6 = storage;
		out->len = sizeof in6->sin6_addr;
		out->port = ntohs(in6->sin6_port);
		memcpy(out->bytes, &in6->sin6_addr, sizeof in6->sin6_addr);
		return OK;
	}
	return ERR_BAD_VALUE;
}

bool
registrar_address_is_specified(const struct net_address *address)
{
	static const uint8_t zero[16];
	struct registrar_address packed;

	return registrar_address_pack(&packed, address) == OK &&
	    memcmp(packed.bytes, zero, packed.len) != 0;
}

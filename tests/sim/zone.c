/*
 * See zone.h.
 */
#include "zone.h"

#include "base/check.h"
#include "model/registrar.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

void
zone_init(struct zone *zone)
{
	memset(&zone->at, 0, sizeof zone->at);
	fake_view_init(&zone->fake);
	zone->at.serial = zone->fake.view.serial;
}

void
zone_fini(struct zone *zone)
{
	fake_view_fini(&zone->fake);
}

static void
copy_names(struct fake_name **names, size_t *cap, const struct fake_name *from, size_t n)
{
	if (*cap < n) {
		*cap = n + 16;
		*names = realloc(*names, *cap * sizeof **names);
		require(*names != NULL);
	}
	if (n > 0)
		memcpy(*names, from, n * sizeof **names);
}

void
zone_save(struct saved_zone *saved, const struct zone *zone)
{
	saved->at = zone->at;
	copy_names(&saved->names, &saved->cap, zone->fake.names, zone->fake.n);
	saved->n = zone->fake.n;
	saved->n_asterisks = zone->fake.n_asterisks;
}

void
zone_restore(struct zone *zone, const struct saved_zone *saved)
{
	zone->at = saved->at;
	copy_names(&zone->fake.names, &zone->fake.cap, saved->names, saved->n);
	fake_view_drop_image(&zone->fake);
	zone->fake.n = saved->n;
	zone->fake.n_asterisks = saved->n_asterisks;
	zone->fake.view.serial = saved->at.serial;
}

void
saved_zone_fini(struct saved_zone *saved)
{
	free(saved->names);
	memset(saved, 0, sizeof *saved);
}

void
zone_found(struct zone *zone, uint32_t registrar)
{
	const struct registrar_record record = { .state = REGISTRAR_VOTER, .id = registrar };
	uint8_t rdata[REGISTRAR_RDATA_MAX];
	struct node node = { 0 };
	struct owner owner;
	char name[16];

	const struct record rr = { .type = TYPE_REGISTRAR_RECORD,
		.rdata = { rdata, registrar_encode(rdata, &record) } };
	snprintf(name, sizeof name, "r%u", (unsigned)registrar);
	require(registrar_owner(&owner, name) == OK);
	require(rrsets_build(&zone->fake.arena, &node.rrsets, &rr, 1) == OK);
	fake_view_put(&zone->fake, owner_blob(&owner), &node);
}

void
zone_registrars(const struct zone *zone, struct registrar_table *out)
{
	*out = (struct registrar_table){ .n = 0 };
	for (size_t i = 0; i < zone->fake.n; i++) {
		const struct fake_name *name = &zone->fake.names[i];
		if (owner_is_at_or_below(name->owner, registrar_subtree()))
			require(registrar_table_apply(out, name->owner, name->node.rrsets) == OK);
	}
}

/* Read the membership from the registrars' records. */
static void
look_at_members(struct zone *zone)
{
	struct paxos_membership *members = &zone->at.membership;
	struct registrar_table table;

	zone_registrars(zone, &table);
	*members = (struct paxos_membership){ .slot = zone->at.slot };
	for (unsigned i = 0; i < table.n; i++) {
		const struct registrar_record *record = &table.rows[i].record;
		if (record->state == REGISTRAR_VOTER)
			members->voters[members->n_voters++] = record->id;
		else if (record->state == REGISTRAR_JOINING)
			members->learners[members->n_learners++] = record->id;
	}
}

void
zone_look(struct zone *zone)
{
	zone->at.digest = (struct digest){ { 0 } };
	for (size_t i = 0; i < zone->fake.n; i++)
		digest_node(&zone->at.digest, &sim_hash_ops, zone->fake.names[i].owner,
		    &zone->fake.names[i].node);
	look_at_members(zone);
}

enum status
zone_apply(struct zone *zone, const struct value *value)
{
	const struct changeset_header *header = &value->header;
	bool is_membership = false;

	if (header->slot != zone->at.slot + 1 ||
	    memcmp(&header->previous, &zone->at.hash, HASH_LEN) != 0)
		return ERR_BAD_VALUE;
	if (!digest_equal(&header->before, &zone->at.digest))
		return ERR_DIVERGED;
	for (size_t i = 0; i < value->n_transactions; i++) {
		const struct transaction *transaction = &value->transactions[i];
		fake_view_apply(&zone->fake, transaction);
		for (size_t j = 0; j < transaction->n_changes; j++) {
			digest_change(&zone->at.digest, &sim_hash_ops, &transaction->changes[j]);
			is_membership = is_membership ||
			    owner_is_at_or_below(
				transaction->changes[j].owner, registrar_subtree());
		}
	}
	zone->at.slot = header->slot;
	zone->at.time_ms = header->time_ms;
	zone->at.serial = header->serial;
	zone->at.hash = value->hash;
	zone->fake.view.serial = header->serial;
	if (is_membership)
		look_at_members(zone);
	return OK;
}

struct paxos_state
zone_compared(const struct zone *zone)
{
	return (struct paxos_state){ .slot = zone->at.slot,
		.hash = zone->at.hash,
		.time_ms = zone->at.time_ms,
		.digest = digest_hash(&zone->at.digest) };
}

#include "unit/nameserver/xfr/world.h"

#include "dns/rdata.h"
#include "model/scope.h"
#include "model/version.h"
#include "unit/blob.h"

#include <stdlib.h>

enum { REGION = 64 << 20 };

static const uint8_t soa_rdata[] = "\6update\4e164\7example\0\12hostmaster\4e164\7example\0"
				   "\0\0\0\0\0\0\34\40\0\0\3\204\0\15\57\0\0\0\0\74";
static const uint8_t ns_rdata[] = "\3ns1\4e164\7example";

static void *region;

void
world_init(struct world *world, uint32_t serial)
{
	const struct record records[] = {
		{ TYPE_SOA, 3600, { soa_rdata, sizeof soa_rdata - 1 } },
		{ TYPE_NS, 3600, { ns_rdata, sizeof ns_rdata } },
	};

	memset(world, 0, sizeof *world);
	arena_init(&world->arena);
	assert_int_equal(dname_parse(&world->apex, "e164.example.", 13, NULL), OK);
	region = aligned_alloc(4096, REGION);
	assert_non_null(region);
	memset(region, 0, REGION);
	assert_int_equal(image_create(&world->image, region, REGION), OK);
	world_begin(world);
	world_set(world, BLOB(""), records, 2);
	world_end_at(world, serial);
}

void
world_fini(struct world *world)
{
	diffs_fini(&world->diffs);
	image_destroy(world->image);
	arena_fini(&world->arena);
	free(region);
}

void
world_begin(struct world *world)
{
	image_begin(world->image);
	world->n_transactions = 0;
	world->is_public = false;
}

void
world_set(struct world *world, struct blob owner, const struct record *records, size_t n)
{
	struct arena *arena = &world->arena;
	struct name_change *change = arena_alloc(arena, sizeof *change);
	struct node before = { 0 };
	struct blob after = { NULL, 0 };

	owner.data = arena_copy(arena, owner.data, owner.len);
	if (owner_scope(owner) == SCOPE_PUBLIC)
		image_get(image_candidate(world->image), owner, arena, &before);
	if (n > 0)
		assert_int_equal(rrsets_build(arena, &after, records, n), OK);
	change->owner = owner;
	rrsets_diff(arena, before.rrsets, after, &change->removed, &change->added);
	if (change->removed.len == 0 && change->added.len == 0)
		return;
	if (owner_scope(owner) == SCOPE_PUBLIC) {
		assert_int_equal(image_apply(world->image, change), OK);
		world->is_public = true;
	}
	assert_true(world->n_transactions < WORLD_TRANSACTIONS);
	world->transactions[world->n_transactions++] = (struct transaction){
		.channel = CHANNEL_CONTROL,
		.actor = { .role = ROLE_AUTHORITY, .registrar = "r1" },
		.changes = change,
		.n_changes = 1,
	};
}

void
world_end_at(struct world *world, uint32_t serial)
{
	struct changeset_header header = {
		.version = VERSION_FIRST, .slot = ++world->slot, .serial = serial
	};

	assert_true(world->slot < WORLD_SLOTS);
	assert_int_equal(changeset_encode(&world->arena, &world->values[world->slot], &header,
			     world->transactions, world->n_transactions),
	    OK);
	world->serial = serial;
	world->serials[world->slot] = serial;
	(void)image_commit(world->image, world->slot, serial);
}

void
world_end(struct world *world)
{
	uint32_t serial = world->serial;

	if (world->is_public)
		serial = serial + 1 == 0 ? 1 : serial + 1;
	world_end_at(world, serial);
}

static bool
slot_of(void *arg, uint32_t serial, uint64_t *slot)
{
	const struct world *world = arg;

	for (uint64_t s = 1; s <= world->slot; s++) {
		if (world->serials[s] == serial) {
			*slot = s;
			return true;
		}
	}
	return false;
}

static enum status
changeset(void *arg, uint64_t slot, struct arena *arena, struct blob *value)
{
	struct world *world = arg;

	if (world->busy_reads > 0) {
		world->busy_reads--;
		return ERR_BUSY;
	}
	if (world->values[slot].len == 0)
		return ERR_NOT_FOUND;
	value->len = world->values[slot].len;
	world->bytes_read += value->len;
	value->data = arena_copy(arena, world->values[slot].data, value->len);
	return OK;
}

struct xfr_source
world_source(struct world *world)
{
	return (struct xfr_source){ .arg = world, .slot_of = slot_of, .changeset = changeset };
}

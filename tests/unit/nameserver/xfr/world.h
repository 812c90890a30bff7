/*
 * A small registrar for the tests of src/nameserver/xfr: an image and the
 * changesets that made each of its versions.
 */
#ifndef UNIT_NAMESERVER_XFR_WORLD_H
#define UNIT_NAMESERVER_XFR_WORLD_H

#include "unit/unit.h"

#include "base/arena.h"
#include "zone/image.h"
#include "model/changeset.h"
#include "nameserver/xfr/xfr.h"

enum { WORLD_SLOTS = 4096, WORLD_TRANSACTIONS = 8 };

struct world {
	struct dname apex;
	struct image *image;
	struct arena arena;              /* for all that lives as long as the world */
	struct blob values[WORLD_SLOTS]; /* by slot; len 0: trimmed */
	uint32_t serials[WORLD_SLOTS];
	uint64_t slot;
	uint32_t serial;
	struct diffs diffs;
	unsigned busy_reads; /* so many reads fail for a lack of descriptors */
	size_t bytes_read;   /* of changesets */
	/* the current slot */
	struct transaction transactions[WORLD_TRANSACTIONS];
	size_t n_transactions;
	bool is_public;
};

/* Begin with serial and a SOA and an NS at the apex, slot 1. */
void world_init(struct world *world, uint32_t serial);
void world_fini(struct world *world);

/* Begin a slot, add transactions, then end it. */
void world_begin(struct world *world);

/* Add a transaction: `owner` (owner form) gets these records. NULL, 0: none. */
void world_set(struct world *world, struct blob owner, const struct record *records, size_t n);

/* The slot is chosen. Its serial is one higher if the zone has changed. */
void world_end(struct world *world);

/* The same with a serial of the authority's choice. */
void world_end_at(struct world *world, uint32_t serial);

/* Where transfers read. */
struct xfr_source world_source(struct world *world);

#endif

/*
 * The state of a simulated registrar: records, slot and membership, held in
 * memory as a view for the rules. A copy of it stands in for the store on disk.
 * Changesets are applied as the engine does, and rejected if they are out of
 * sequence.
 */
#ifndef SIM_ZONE_H
#define SIM_ZONE_H

#include "paxos/paxos.h"
#include "model/registrar.h"
#include "unit/rules/fake_view.h"

#include "value.h"

/* The state without its records. */
struct position {
	uint64_t slot;
	uint64_t time_ms;
	uint32_t serial;
	struct hash hash; /* of the slot's value */
	struct digest digest;
	struct paxos_membership membership; /* after the slot */
};

struct zone {
	struct position at;
	struct fake_view fake;
};

/* A copy. Only the table of names is copied: records never change. */
struct saved_zone {
	struct position at;
	struct fake_name *names;
	size_t n;
	size_t cap;
	size_t n_asterisks; /* number of blocks */
};

/* Make an empty state at slot 0. */
void zone_init(struct zone *zone);
void zone_fini(struct zone *zone);

/* Save a copy, and go back to it. The copy lives as long as the records of
 * zone. */
void zone_save(struct saved_zone *saved, const struct zone *zone);
void zone_restore(struct zone *zone, const struct saved_zone *saved);
void saved_zone_fini(struct saved_zone *saved);

/* Add a founding member. */
void zone_found(struct zone *zone, uint32_t registrar);

/* Compute digest and membership, after the last zone_found. */
void zone_look(struct zone *zone);

/* Apply the value of the next slot.
 * @return OK; with nothing changed: ERR_DIVERGED if it is for another state,
 * ERR_BAD_VALUE if it does not follow the slot before. */
enum status zone_apply(struct zone *zone, const struct value *value);

/* List the registrars, ordered by id. */
void zone_registrars(const struct zone *zone, struct registrar_table *out);

/* The state for paxos_step. */
struct paxos_state zone_compared(const struct zone *zone);

#endif

/*
 * Faults. Each has a number, and its random numbers depend only on the seed and
 * that number. So one fault can be left out without changing the others.
 */
#ifndef SIM_FAULT_H
#define SIM_FAULT_H

#include "plan.h"

#include <stdbool.h>
#include <stdint.h>

enum fault_kind {
	FAULT_CRASH,      /* of a registrar, often the leader */
	FAULT_CRASH_SOON, /* between two of its next actions */
	FAULT_CRASH_ALL,
	FAULT_PARTITION,   /* into two parts */
	FAULT_ONE_WAY,     /* one registrar only sends, or only receives */
	FAULT_FLAPPING,    /* a partition that changes all the time */
	FAULT_BAD_NETWORK, /* loses, repeats and delays messages */
	FAULT_SLOW_DISK,
	FAULT_FULL_DISK,
	FAULT_FAILED_SYNC,
	FAULT_PAUSE,       /* as after SIGSTOP */
	FAULT_CLOCK_JUMP,  /* up to 30 years either way */
	FAULT_CLOCK_DRIFT, /* up to 10 % */
	FAULT_ROLLBACK,    /* the journal is older than its mark */
	FAULT_FLIP,        /* a bit of the journal is flipped */
	FAULT_SILENT,      /* journal and mark are old */
	FAULT_SPOIL,       /* the state in memory is wrong */
	FAULT_HIDE,        /* as leader, it omits events */
	FAULT_LIES,        /* a registrar says what is not true */
	FAULT_KINDS
};

/* Name for --without. */
const char *fault_name(enum fault_kind kind);

struct faults {
	uint32_t parting; /* number of the last partition; it ends older ones */
	uint64_t flaps_until_us;
	uint64_t jumped;   /* mask of registrars with wrong clocks */
	uint64_t healed;   /* mask of the healed quorum; 0: not healed yet */
	unsigned n_proofs; /* allocations by it */
	uint64_t proof_us; /* when the last one was requested */
	struct op *proof;
	uint64_t due_slot; /* the healed registrars must apply this slot */
	uint64_t due_us;   /* before this time */
	bool is_together;  /* they did */
	bool is_over;
};

struct random;
struct world;

/* Plan the first faults. */
void faults_begin(struct world *world);

/* Cause a fault. */
void fault_fire(struct world *world, uint32_t number);

/* The registrar that lies now and then. */
uint32_t liar_id(const struct world *world);

/* Let the registrar that lies say something to others (liar.c). */
void liar_speak(struct world *world, struct random *luck);

/* End the effect of a fault. */
void fault_repair(struct world *world, uint32_t what, uint32_t turn);

/* Heal a quorum, and leave the rest dead or half cut off. New allocations must
 * commit from then on. @return false if no quorum is left. */
bool faults_heal(struct world *world);

/* Check that, after each event. @return true when the run is complete. */
bool faults_proved(struct world *world);

#endif

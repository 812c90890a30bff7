/*
 * The checker. It sees all registrars and disks: every durable write, every
 * message and every applied slot. If a rule is broken, the run fails. It
 * decides by itself which values are chosen: those that a quorum of the slot's
 * voters has durably accepted in one ballot.
 *
 *	T1  a registrar's promise never falls
 *	T2  a promise is durable before PROMISE, and before our own PREPARE
 *	T3  a value is durable before ACCEPTED, and before our own ACCEPT
 *	T4  a proposal has promises from a quorum of its slot's voters
 *	T5  a ballot has one value for each slot
 *	T6  a slot has one chosen value, and no higher ballot proposes another
 *	T7  only chosen values are applied, in order
 *	T8  the same slot has the same digest, and the same serial the same
 *	    public zone
 *	T9  an answer agrees with the decision, and its slot is applied where
 *	    the client was answered
 *	T10 a request is decided once
 *	T11 a request is decided after all that were answered before it was
 *	    sent. With holding.h, the history of each number is linearizable
 *	T12 slot times never fall, and one wrong clock does not move them
 *	T13 the signing clock never falls, is never ahead of its slot, and
 *	    moves only together with the serial
 */
#ifndef SIM_TRUTH_H
#define SIM_TRUTH_H

#include "paxos/paxos.h"

#include "op.h"
#include "value.h"
#include "zone.h"

enum { SLOTS_MAX = 8192, BALLOT_BUCKETS = 256 };

/* A ballot, and the registrars that promised it. */
struct promised {
	struct promised *next;
	struct ballot ballot;
	uint64_t by; /* mask */
};

/* A proposal, and the registrars that accepted it. */
struct vote {
	struct vote *next; /* of the same slot */
	struct ballot ballot;
	const struct value *value;
	uint64_t by;
};

struct decided {
	struct vote *votes;
	const struct value *chosen;
	struct ballot ballot; /* in which it was chosen first */
	bool is_applied;      /* by any registrar */
	struct digest digest; /* of the state after it */
	uint64_t voters;      /* mask of its voters; 0: not known yet */
};

struct truth {
	struct decided *slots; /* SLOTS_MAX */
	struct promised *ballots[BALLOT_BUCKETS];
	struct paxos_membership membership; /* after the last applied slot */
	uint64_t applied;                   /* last slot that any registrar applied */
	uint64_t acknowledged;              /* last slot with an answer to a client */
	uint32_t serial;
	uint64_t time_ms;      /* of the last slot */
	uint32_t clock;        /* for signing, after it; 0: not known yet */
	struct digest public;  /* at the last slot */
	struct ballot leading; /* of the last proposal */
};

struct world;
struct result;
struct site;
struct step;

/* Begin with the founding members. */
void truth_begin(struct world *world, const struct position *begin);

/* Check an event of a registrar. */
void truth_written(struct world *world, struct site *site, const struct step *step);
void truth_sent(
    struct world *world, struct site *site, uint32_t to, const struct paxos_message *message);
void truth_received(struct world *world, struct site *site, const struct paxos_message *message);
void truth_stepped(struct world *world, struct site *site);

/* @return whether it is the first to apply that slot. */
bool truth_applied(struct world *world, struct site *site, const struct value *value);
void truth_answered(
    struct world *world, const struct site *site, const struct op *op, const struct result *result);

/* The chosen value of a slot, or NULL. */
const struct value *truth_value(const struct world *world, uint64_t slot);

/* Number of registrars in a mask. */
static inline unsigned
mask_count(uint64_t mask)
{
	return (unsigned)__builtin_popcountll(mask);
}

/* Mask of the voters. */
uint64_t voters_mask(const struct paxos_membership *members);

/* Does `by` have a majority of the voters? */
static inline bool
is_quorum(uint64_t voters, uint64_t by)
{
	return 2 * mask_count(voters & by) > mask_count(voters);
}

#endif

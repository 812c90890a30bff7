/*
 * Operations that clients request: on a few numbers, on two blocks around most
 * of them, on the signing clock of DNSSEC, and on the membership. Each is one
 * request, as a handler makes it.
 *
 *	block 0 has the numbers 0 to 3, block 1 the numbers 4 to 7; 8 and 9 are
 *	in no block; number 10 is for the test of a healed quorum
 */
#ifndef SIM_OP_H
#define SIM_OP_H

#include "model/request.h"

#include "zone.h"

enum {
	NUMBERS = 11,
	BLOCKS = 2,
	BLOCK_NUMBERS = 4, /* in each */
	LAST_NUMBER = NUMBERS - 1,
	CARRIERS = 4, /* 1..4; 0 is the registry itself */
	PINS = 3,     /* 1..3, so that guesses are often right */
	OPS_MAX = 8192,
};

enum op_kind {
	OP_ALLOCATE, /* allocate a number */
	OP_ALLOCATE_BLOCK,
	OP_RELEASE,
	OP_RELEASE_BLOCK, /* by the authority, if the carrier holds it */
	OP_SET,           /* an attribute */
	OP_SET_PIN,
	OP_PORT,   /* with a PIN, maybe a wrong one */
	OP_TICK,   /* of the signing clock */
	OP_INVITE, /* a new registrar */
	OP_JOIN,   /* it becomes a learner */
	OP_VOTER,  /* it becomes a voter */
	OP_REMOVE,
};

struct op {
	enum op_kind kind;
	unsigned index;   /* in the run, from 1 */
	unsigned carrier; /* that requests it */
	unsigned what;    /* number, block, or registrar */
	unsigned pin;     /* OP_SET_PIN, OP_PORT */
	uint64_t signed_s;
	struct request request; /* without the PIN result */
	/* for the checker */
	uint64_t floor; /* last slot acknowledged before the request */
	uint64_t slot;  /* that decided it; 0: none yet */
	bool is_done;   /* decided, and not refused */
	/* its cached reply, the same at every registrar that applied the
	 * slot */
	uint64_t cached_reply_slot; /* 0: none */
	struct cached_reply cached_reply;
};

/* Result of checking the PIN of an OP_PORT at a handler. */
struct sim_pin_result {
	uint64_t verifier;
	bool is_right;
};

/* A zone with carriers, their keys and an open pool, without registrars. It is
 * signed, and its signing clock is a few ticks behind. */
void op_zone(struct zone *out);

/* Make the request of an operation. @param op has kind, index, carrier, what,
 * pin and time. @param arena of the run. */
void op_make(struct op *op, struct arena *arena);

/* Check the PIN as a handler does, with this registrar's state. */
struct sim_pin_result op_check_pin(const struct op *op, const struct zone *zone);

/* The request with a handler's PIN result. @param space for the PIN result. */
struct request op_request(
    const struct op *op, const struct sim_pin_result *pin_result, struct pin_result *space);

/* Apex of the zone. */
const struct dname *op_apex(void);

/* Index of the operation with this cached reply; 0: none. */
unsigned op_of_cached_reply(const struct cached_reply *cached_reply);

/* Does it change the membership? */
static inline bool
op_is_membership(const struct op *op)
{
	return op->kind >= OP_INVITE;
}

/* Format for the trace. @return out. */
char *op_text(char *out, size_t cap, const struct op *op);

#endif

/*
 * See holding.h.
 */
#include "holding.h"

#include "world.h"

#include "model/error_code.h"

/* The block around a number; BLOCKS: none. */
static unsigned
block_of(unsigned number)
{
	unsigned block = number / BLOCK_NUMBERS;

	return block < BLOCKS ? block : BLOCKS;
}

static unsigned
block_holder(const struct holding *holding, unsigned number)
{
	unsigned block = block_of(number);

	return block == BLOCKS ? 0 : holding->blocks[block];
}

/* The holder of a number, through its block or by itself. */
static unsigned
holder(const struct holding *holding, unsigned number)
{
	unsigned own = holding->numbers[number];

	return own != 0 ? own : block_holder(holding, number);
}

static bool
may_allocate_block(const struct holding *holding, const struct op *op)
{
	if (holding->blocks[op->what] != 0)
		return false;
	for (unsigned i = 0; i < NUMBERS; i++) {
		if (block_of(i) == op->what && holding->numbers[i] != 0 &&
		    holding->numbers[i] != op->carrier)
			return false;
	}
	return true;
}

enum allowed { REFUSE, ALLOW, EITHER };

/* Validate a request. EITHER: the registry may refuse it for reasons that this
 * model omits, such as too many wrong PINs. */
static enum allowed
validate(const struct holding *holding, const struct op *op)
{
	unsigned what = op->what;

	switch (op->kind) {
	case OP_ALLOCATE:
		return holding->numbers[what] == 0 &&
			(block_holder(holding, what) == 0 ||
			    block_holder(holding, what) == op->carrier) ?
		    ALLOW :
		    REFUSE;
	case OP_ALLOCATE_BLOCK:
		return may_allocate_block(holding, op) ? ALLOW : REFUSE;
	case OP_RELEASE:
	case OP_SET:
	case OP_SET_PIN:
		return holder(holding, what) == op->carrier ? ALLOW : REFUSE;
	case OP_RELEASE_BLOCK:
		return holding->blocks[what] == op->carrier ? ALLOW : REFUSE;
	case OP_PORT:
		return holding->pins[what] != 0 && holding->pins[what] == op->pin ? EITHER : REFUSE;
	case OP_TICK:
		return ALLOW;
	case OP_INVITE:
	case OP_JOIN:
	case OP_VOTER:
	case OP_REMOVE:
		return EITHER; /* the next step, or too late */
	}
	return REFUSE;
}

static void
carry_out(struct holding *holding, const struct op *op)
{
	unsigned what = op->what;

	switch (op->kind) {
	case OP_ALLOCATE:
	case OP_SET:
		holding->numbers[what] = op->carrier;
		return;
	case OP_ALLOCATE_BLOCK:
		holding->blocks[what] = op->carrier;
		return;
	case OP_RELEASE:
		holding->numbers[what] = 0;
		holding->pins[what] = 0;
		return;
	case OP_RELEASE_BLOCK:
		holding->blocks[what] = 0;
		return;
	case OP_SET_PIN:
		holding->pins[what] = op->pin;
		holding->numbers[what] = op->carrier;
		return;
	case OP_PORT:
		if (holder(holding, what) != op->carrier)
			holding->pins[what] = 0;
		holding->numbers[what] = op->carrier;
		return;
	case OP_TICK:
	case OP_INVITE:
	case OP_JOIN:
	case OP_VOTER:
	case OP_REMOVE:
		return;
	}
}

static void
count_result(struct world *world, const struct op *op, const struct cached_reply *cached_reply)
{
	bool is_done = cached_reply->rcode == 0;

	if (op->kind == OP_PORT && is_done)
		count(world, COUNT_PORTS);
	if (op->kind == OP_ALLOCATE_BLOCK && is_done)
		count(world, COUNT_BLOCKS);
	if (op->kind == OP_VOTER && is_done)
		count(world, COUNT_VOTERS_ADDED);
	if (op->kind == OP_REMOVE && is_done)
		count(world, COUNT_VOTERS_REMOVED);
	if (cached_reply->error_code == ERROR_CODE_PIN_WRONG)
		count(world, COUNT_WRONG_PINS);
	if (cached_reply->error_code == ERROR_CODE_OVERLAP)
		count(world, COUNT_OVERLAPS);
}

void
holding_decide(struct world *world, const struct op *op, const struct cached_reply *cached_reply)
{
	enum allowed allowed = validate(&world->holding, op);
	bool is_done = cached_reply->rcode == 0;
	char text[128];

	if ((allowed == ALLOW && !is_done) || (allowed == REFUSE && is_done))
		world_fail(world, "the registry %s (%s), by the rules it is %s: %s",
		    is_done ? "does" : "refuses",
		    error_code_text((enum error_code)cached_reply->error_code),
		    is_done ? "refused" : "done", op_text(text, sizeof text, op));
	count_result(world, op, cached_reply);
	if (is_done)
		carry_out(&world->holding, op);
}

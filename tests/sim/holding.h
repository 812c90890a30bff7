/*
 * An independent, simple model of which carrier holds which number and block.
 * It validates every request again, in slot order, and compares the results.
 * The run fails if a number or an overlapping block has two holders.
 */
#ifndef SIM_HOLDING_H
#define SIM_HOLDING_H

#include "op.h"

struct holding {
	unsigned numbers[NUMBERS]; /* carrier; 0: unassigned */
	unsigned pins[NUMBERS];    /* 0: none */
	unsigned blocks[BLOCKS];
};

struct world;

/* Validate a request, and compare with the registry's cached reply. */
void holding_decide(
    struct world *world, const struct op *op, const struct cached_reply *cached_reply);

#endif

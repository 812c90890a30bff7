/*
 * A second, simple model of which carrier holds which number and block. It
 * judges every request again, in the order of the slots, and compares the
 * results. The run fails if a number or an overlapping block has two holders.
 */
#ifndef SIM_HOLDING_H
#define SIM_HOLDING_H

#include "op.h"

struct holding {
	unsigned numbers[NUMBERS]; /* carrier; 0: free */
	unsigned pins[NUMBERS];    /* 0: none */
	unsigned blocks[BLOCKS];
};

struct world;

/* Judge a request, and compare with the registry's receipt. */
void holding_decide(struct world *world, const struct op *op,
    const struct cached_reply *cached_reply);

#endif

/*
 * Injected bugs. tests/sim/mistakes compiles its own copy of src/paxos with
 * this header, so that it can make those of src/paxos/injected_bug.def, too.
 */
#ifndef SIM_INJECTED_BUG_H
#define SIM_INJECTED_BUG_H

#include <stdbool.h>

enum injected_bug {
	INJECTED_NOTHING,
#define INJECTED_BUG(name, text) INJECTED_##name,
#include "../../src/paxos/injected_bug.def"
#include "injected_bug.def"
#undef INJECTED_BUG
	INJECTED_MISTAKES
};

extern enum injected_bug injected_bug;

#define INJECTED(name) (injected_bug == INJECTED_##name)

#endif

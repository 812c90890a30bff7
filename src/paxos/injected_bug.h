/*
 * Mutation testing. The simulator compiles its own copy of this folder, with a
 * definition of INJECTED that enables the bugs in injected_bug.def on request.
 * In production builds it is always false.
 */
#ifndef PAXOS_INJECTED_BUG_H
#define PAXOS_INJECTED_BUG_H

#ifndef INJECTED
#define INJECTED(name) false
#endif

#endif

/*
 * Mutation testing. The simulator compiles its own copy of this folder, with a
 * definition of PLANTED that enables the bugs in planted.def on request. In
 * production builds it is always false.
 */
#ifndef PAXOS_PLANTED_H
#define PAXOS_PLANTED_H

#ifndef PLANTED
#define PLANTED(name) false
#endif

#endif

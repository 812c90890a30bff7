/*
 * Checks the values that other registrars send before Paxos sees them, because
 * Paxos treats a value as opaque bytes. Runs on the engine thread.
 */
#ifndef REPLICA_PROPOSAL_H
#define REPLICA_PROPOSAL_H

#include "paxos/paxos.h"
#include "storage/state_machine.h"

/* Call state_machine_check_value and log any error. @param from the sender. */
enum status proposal_check_value(struct state_machine *machine, uint32_t from, uint64_t slot,
    struct blob value, struct changeset_header *out);

/*
 * Check the values in a message, and fill in the message's fields that are
 * derived from them, such as the digest and the time. Call this again if a slot
 * is applied before Paxos has handled the message.
 * @return OK; ERR_DIVERGED or ERR_NEWER if the message must be ignored;
 * ERR_BAD_VALUE if it violates the protocol.
 */
enum status proposal_check(
    struct state_machine *machine, const struct paxos *px, struct paxos_message *m);

#endif

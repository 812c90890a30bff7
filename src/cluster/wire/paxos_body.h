/*
 * Messages of Paxos in frames of type PEER_PAXOS. All kinds have the same layout; fields that a
 * kind does not use are 0. The connection identifies the sender. The columns give each field's
 * offset and length. A proof is a MAC that only the registrar that made it can check (struct
 * paxos_proof).
 *
 *	  0  1  kind, enum paxos_message_kind
 *	  1  1  1 if a PROMISE has a value, else 0
 *	  2 40  the sender's run (below); its nonce is never 0
 *	 42  8  its last applied slot,  50 32  hash of that slot's value
 *	 82  8  slot of its newest membership
 *	 90  8  its wall clock, ms since 1970
 *	 98  8  ballot: round,    106  4  registrar
 *	110  8  slot
 *	118 32  hash; 0 in an ACCEPT, whose receiver computes it
 *	150 16  proof of ballot and slot
 *	166  8  nonce
 *	174 40  in a REMEMBER, the requester's newest run
 *	214  8  accepted: slot,   222  8  round,   230  4  registrar
 *	234     the value of an ACCEPT, or the accepted value of a PROMISE
 *
 * A run identifies one execution of a registrar's process (struct paxos_run):
 *
 *	  0  8  incarnation
 *	  8  8  nonce
 *	 16  8  incarnation of another process with the same identity, or 0
 *	 24 16  proof
 */
#ifndef CLUSTER_WIRE_PAXOS_BODY_H
#define CLUSTER_WIRE_PAXOS_BODY_H

#include "base/bytes.h"
#include "base/hash.h"
#include "base/status.h"
#include "paxos/paxos.h"

#include <stddef.h>
#include <stdint.h>

enum { CONSENSUS_HEAD = 234 }; /* bytes before the value */

/* Number of bytes that consensus_write appends. */
size_t consensus_len(const struct paxos_message *message);

/* Append a message. */
void consensus_write(struct writer *w, const struct paxos_message *message);

/*
 * Decode a message, and compute the hash of its value.
 * @param out receives the message, whose value points into body.
 * @param from the id of the sender.
 * @return OK; ERR_MALFORMED, in which case the caller should close the connection.
 */
enum status consensus_read(
    struct paxos_message *out, uint32_t from, struct blob body, const struct hash_ops *hash);

/*
 * Whether a body begins like a HEARTBEAT. Unlike consensus_read, this hashes no value.
 * @param applied_slot receives the last slot that the sender has applied.
 */
bool consensus_peek_heartbeat(uint64_t *applied_slot, struct blob body);

#endif

/*
 * A registrar authenticates each of its runs (process starts) and votes with a
 * MAC, called a proof, whose secret only it has. After a restart its peers
 * return the newest ones (P11 in doc/internals/invariants.md), so no peer can falsely
 * convince it that it has lost state.
 */
#include "paxos/internal.h"

#include "base/check.h"

/* The MAC is a truncated BLAKE2b over the secret and a fixed-length text.
 * BLAKE2 needs no HMAC (RFC 7693 1). */
enum proof_kind { PROOF_OF_RUN = 1, PROOF_OF_VOTE = 2 };

enum { TEXT_LEN = HASH_LEN + 1 + 4 + 3 * 8 };

static struct paxos_proof
prove(const struct paxos *px, enum proof_kind kind, uint64_t a, uint64_t b, uint64_t c)
{
	uint8_t text[TEXT_LEN];
	struct writer w = writer_make(text, sizeof text);
	struct paxos_proof proof;
	struct hash hash;

	write_bytes(&w, &px->secret, sizeof px->secret);
	write_u8(&w, (uint8_t)kind);
	write_u32(&w, px->registrar);
	write_u64(&w, a);
	write_u64(&w, b);
	write_u64(&w, c);
	ensure(!w.bad && writer_len(&w) == sizeof text);
	px->hash->blake2b(&hash, text, sizeof text);
	memcpy(&proof, &hash, sizeof proof);
	return proof;
}

struct paxos_proof
proof_of_run(const struct paxos *px, const struct paxos_run *run)
{
	return prove(px, PROOF_OF_RUN, run->incarnation, run->nonce, run->other);
}

struct paxos_proof
proof_of_vote(const struct paxos *px, struct ballot ballot, uint64_t slot)
{
	return prove(px, PROOF_OF_VOTE, ballot.round, ballot.registrar, slot);
}

bool
proof_equal(const struct paxos_proof *a, const struct paxos_proof *b)
{
	uint8_t difference = 0;

	for (size_t i = 0; i < sizeof a->bytes; i++)
		difference |= a->bytes[i] ^ b->bytes[i];
	return difference == 0;
}

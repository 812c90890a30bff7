/*
 * Encodes and decodes Paxos messages. The encoding is canonical: each message
 * has exactly one, and anything else is rejected.
 */
#include "cluster/wire/paxos_body.h"

#include "base/check.h"
#include "cluster/wire/frame.h"
#include "model/changeset.h"

enum { FLAG_ACCEPTED = 1 };

static const struct hash no_hash;

_Static_assert(CONSENSUS_HEAD + CHANGESET_MAX <= PEER_BODY_MAX,
    "a message with the longest value fits a frame");

/* Return the value that a message carries. A PROMISE has it in accepted.value and an ACCEPT in
 * `value`, and no message has both. */
static struct blob
value_of(const struct paxos_message *m)
{
	return m->accepted.is_set ? m->accepted.value : m->value;
}

size_t
consensus_len(const struct paxos_message *m)
{
	return CONSENSUS_HEAD + value_of(m).len;
}

static void
write_run(struct writer *w, const struct paxos_run *run)
{
	write_u64(w, run->incarnation);
	write_u64(w, run->nonce);
	write_u64(w, run->other);
	write_bytes(w, &run->proof, sizeof run->proof);
}

static void
read_run(struct reader *r, struct paxos_run *out)
{
	out->incarnation = read_u64(r);
	out->nonce = read_u64(r);
	out->other = read_u64(r);
	read_bytes(r, &out->proof, sizeof out->proof);
}

void
consensus_write(struct writer *w, const struct paxos_message *m)
{
	const struct accepted *accepted = &m->accepted;
	struct blob value = value_of(m);

	require(!accepted->is_set || m->value.len == 0);
	write_u8(w, (uint8_t)m->kind);
	write_u8(w, accepted->is_set ? FLAG_ACCEPTED : 0);
	write_run(w, &m->run);
	write_u64(w, m->applied_slot);
	write_bytes(w, &m->applied_hash, sizeof m->applied_hash);
	write_u64(w, m->membership_slot);
	write_u64(w, m->wall_ms);
	write_ballot(w, m->ballot);
	write_u64(w, m->slot);
	write_bytes(w, m->kind == PAXOS_ACCEPT ? &no_hash : &m->hash, HASH_LEN);
	write_bytes(w, &m->proof, sizeof m->proof);
	write_u64(w, m->nonce);
	write_run(w, &m->remembered);
	write_u64(w, accepted->is_set ? accepted->slot : 0);
	write_ballot(w, accepted->is_set ? accepted->ballot : (struct ballot){ 0 });
	write_bytes(w, value.data, value.len);
	ensure(!w->bad);
}

/* Whether the flags and the value are valid for this kind of message. */
static bool
is_consistent(const struct paxos_message *m, uint8_t flags, struct blob value)
{
	static const struct accepted nothing = { .slot = 0 };

	if (m->kind < PAXOS_HELLO || m->kind > PAXOS_STEPPED_DOWN)
		return false;
	if (value.len > CHANGESET_MAX)
		return false;
	if (m->kind == PAXOS_ACCEPT)
		return flags == 0 && value.len > 0 &&
		    memcmp(&m->hash, &no_hash, sizeof no_hash) == 0 && m->accepted.slot == 0 &&
		    ballot_compare(m->accepted.ballot, nothing.ballot) == 0;
	if (flags == FLAG_ACCEPTED)
		return m->kind == PAXOS_PROMISE && value.len > 0;
	return flags == 0 && value.len == 0 && m->accepted.slot == 0 &&
	    ballot_compare(m->accepted.ballot, nothing.ballot) == 0;
}

/* Read the first fields of a message, up to and including applied_slot. @return the flags. */
static uint8_t
read_head(struct reader *r, struct paxos_message *m)
{
	m->kind = (enum paxos_message_kind)read_u8(r);
	const uint8_t flags = read_u8(r);
	read_run(r, &m->run);
	m->applied_slot = read_u64(r);
	return flags;
}

enum status
consensus_read(
    struct paxos_message *out, uint32_t from, struct blob body, const struct hash_ops *hash)
{
	struct reader r = reader_make(body.data, body.len);
	struct paxos_message m = { .from = from };

	const uint8_t flags = read_head(&r, &m);
	read_bytes(&r, &m.applied_hash, sizeof m.applied_hash);
	m.membership_slot = read_u64(&r);
	m.wall_ms = read_u64(&r);
	m.ballot = read_ballot(&r);
	m.slot = read_u64(&r);
	read_bytes(&r, &m.hash, sizeof m.hash);
	read_bytes(&r, &m.proof, sizeof m.proof);
	m.nonce = read_u64(&r);
	read_run(&r, &m.remembered);
	m.accepted.slot = read_u64(&r);
	m.accepted.ballot = read_ballot(&r);
	struct blob value = read_blob(&r, reader_left(&r));
	if (r.bad || m.run.nonce == 0 || !is_consistent(&m, flags, value))
		return ERR_MALFORMED;
	m.accepted.is_set = (flags & FLAG_ACCEPTED) != 0;
	if (m.accepted.is_set) {
		m.accepted.value = value;
		hash->blake2b(&m.accepted.hash, value.data, value.len);
	} else if (m.kind == PAXOS_ACCEPT) {
		m.value = value;
		hash->blake2b(&m.hash, value.data, value.len);
	}
	*out = m;
	return OK;
}

bool
consensus_peek_heartbeat(uint64_t *applied_slot, struct blob body)
{
	struct reader r = reader_make(body.data, body.len);
	struct paxos_message m;

	(void)read_head(&r, &m);
	*applied_slot = m.applied_slot;
	return !r.bad && m.kind == PAXOS_HEARTBEAT;
}

/*
 * cluster/wire/paxos_body: messages of Paxos on the wire, doc/internals/peer-protocol.md.
 */
#include "unit/unit.h"

#include "cluster/wire/paxos_body.h"
#include "unit/blob.h"

static uint8_t space[1024];

/* The first byte, so that a test sees of what a hash was made. */
static void
first_byte(struct hash *out, const void *data, size_t len)
{
	memset(out, len > 0 ? *(const uint8_t *)data : 0, sizeof *out);
}

static const struct hash_ops ops = { first_byte };

static struct paxos_message
full(enum paxos_message_kind kind)
{
	return (struct paxos_message){ .kind = kind,
		.from = 3,
		.run = { 1, 18, 19, { { 20 } } },
		.applied_slot = 2,
		.applied_hash = { { 3 } },
		.membership_slot = 4,
		.wall_ms = 5,
		.ballot = { 6, 7 },
		.slot = 8,
		.hash = { { 9 } },
		.nonce = 13,
		.proof = { { 21 } } };
}

static struct blob
written(const struct paxos_message *message)
{
	struct writer w = writer_make(space, sizeof space);

	consensus_write(&w, message);
	assert_int_equal(writer_len(&w), consensus_len(message));
	return (struct blob){ space, writer_len(&w) };
}

static void
assert_same(const struct paxos_message *a, const struct paxos_message *b)
{
	ASSERT_SAME(a, b, kind);
	ASSERT_SAME(a, b, from);
	ASSERT_SAME(a, b, run);
	ASSERT_SAME(a, b, applied_slot);
	ASSERT_SAME(a, b, applied_hash);
	ASSERT_SAME(a, b, membership_slot);
	ASSERT_SAME(a, b, wall_ms);
	assert_int_equal(ballot_compare(a->ballot, b->ballot), 0);
	ASSERT_SAME(a, b, slot);
	ASSERT_SAME(a, b, hash);
	ASSERT_SAME(a, b, previous);
	ASSERT_SAME(a, b, digest);
	ASSERT_SAME(a, b, nonce);
	ASSERT_SAME(a, b, proof);
	ASSERT_SAME(a, b, remembered);
	ASSERT_SAME(a, b, accepted.is_set);
	ASSERT_SAME(a, b, accepted.slot);
	assert_int_equal(ballot_compare(a->accepted.ballot, b->accepted.ballot), 0);
	ASSERT_SAME(a, b, accepted.hash);
	ASSERT_SAME(a, b, accepted.digest);
	assert_true(blob_equal(a->accepted.value, b->accepted.value));
	assert_true(blob_equal(a->value, b->value));
}

/* Rule: every field of every kind arrives, and the sender is who the channel
 * says that it is. */
TEST(consensus_read__each_kind__same)
{
	for (int kind = PAXOS_HELLO; kind <= PAXOS_STEPPED_DOWN; kind++) {
		struct paxos_message in = full((enum paxos_message_kind)kind);
		struct paxos_message out;
		if (kind == PAXOS_REMEMBER) {
			in.remembered = (struct paxos_run){ 14, 15, 16, { { 17 } } };
		}
		if (kind == PAXOS_ACCEPT) {
			in.value = BLOB("value");
			memset(&in.hash, 'v', sizeof in.hash);
		}
		if (kind == PAXOS_PROMISE) {
			in.accepted = (struct accepted){ .is_set = true,
				.slot = 15,
				.ballot = { 16, 17 },
				.value = BLOB("accepted") };
			memset(&in.accepted.hash, 'a', HASH_LEN);
		}
		struct blob body = written(&in);
		assert_int_equal(consensus_read(&out, 3, body, &ops), OK);
		assert_same(&in, &out);
	}
}

/* Rule: exact size; a value belongs to ACCEPT and PROMISE alone. */
TEST(consensus_read__foreign__refused)
{
	struct paxos_message in = full(PAXOS_HEARTBEAT);
	struct paxos_message out;

	struct blob body = written(&in);
	assert_int_equal(body.len, CONSENSUS_HEAD);
	for (size_t cut = 0; cut < body.len; cut++)
		assert_int_equal(
		    consensus_read(&out, 3, (struct blob){ space, cut }, &ops), ERR_MALFORMED);
	body.len++; /* a value */
	assert_int_equal(consensus_read(&out, 3, body, &ops), ERR_MALFORMED);
	body.len--;
	space[0] = PAXOS_ACCEPT; /* without one */
	assert_int_equal(consensus_read(&out, 3, body, &ops), ERR_MALFORMED);
	space[0] = PAXOS_STEPPED_DOWN + 1;
	assert_int_equal(consensus_read(&out, 3, body, &ops), ERR_MALFORMED);
	space[0] = 0;
	assert_int_equal(consensus_read(&out, 3, body, &ops), ERR_MALFORMED);
	space[0] = PAXOS_HEARTBEAT;
	space[1] = 1; /* accepted */
	assert_int_equal(consensus_read(&out, 3, body, &ops), ERR_MALFORMED);
	space[1] = 0;
	assert_int_equal(consensus_read(&out, 3, body, &ops), OK);
	in.run.nonce = 0; /* every start draws one */
	assert_int_equal(consensus_read(&out, 3, written(&in), &ops), ERR_MALFORMED);
}

TEST_MAIN(NULL, NULL)

/*
 * model/changeset: encoding of slots.
 */
#include "model/version.h"
#include "unit/unit.h"

#include "dns/rdata.h"
#include "model/error_code.h"
#include "model/changeset.h"
#include "model/event.h"
#include "unit/blob.h"
#include "unit/model/broken.h"

#define TXT_A BYTES("\0\20\0\0\0\74\0\1\0\2\1a")
#define TXT_B BYTES("\0\20\0\0\0\74\0\1\0\2\1b")
#define OWNER_1                                                                                    \
	BYTES("\1"                                                                                 \
	      "1")
#define OWNER_12                                                                                   \
	BYTES("\1"                                                                                 \
	      "1\1"                                                                                \
	      "2")
#define OWNER_PRIVATE BYTES("\11_registry\3pin")

/* Where things are in the sample's encoding. */
enum {
	TRANSACTION_AT = CHANGESET_HEADER_LEN,
	TRANSACTION_CHANNEL_AT = TRANSACTION_AT + 4,
};

static const struct changeset_header sample_header = {
	.version = VERSION_FIRST,
	.slot = UINT64_C(0x0102030405060708),
	.time_ms = UINT64_C(0x1112131415161718),
	.serial = 0x21222324,
	.previous = { { 0x31, 0x32 } },
	.before = { { 1, 2, 3, UINT64_MAX } },
};

static const struct name_change sample_changes[] = {
	{ { NULL, 0 }, TXT_A, TXT_B },
	{ OWNER_1, BYTES(""), TXT_A },
	{ OWNER_12, TXT_A, BYTES("") },
	{ OWNER_PRIVATE, BYTES(""), TXT_B },
};

static const struct transaction sample_transactions[] = {
	{
	    .channel = CHANNEL_UPDATE,
	    .actor = { .role = ROLE_CARRIER,
		.ocn = "1510",
		.key = { .len = 5, .bytes = "\3key" },
		.key_version = 7 },
	    .cached_reply = { .id = { { 0x41 } },
		.time_signed_s = 99,
		.rcode = 5,
		.error_code = ERROR_CODE_NOT_AUTHORIZED },
	    .changes = sample_changes,
	    .n_changes = 4,
	},
	{
	    .channel = CHANNEL_CONTROL,
	    .actor = { .role = ROLE_AUTHORITY, .registrar = "r1", .uid = 1000 },
	},
};

static int
set_up(void **state)
{
	struct arena *arena = test_calloc(1, sizeof *arena);

	arena_init(arena);
	*state = arena;
	return 0;
}

static int
tear_down(void **state)
{
	arena_fini(*state);
	test_free(*state);
	return 0;
}

#define FIXTURE set_up, tear_down, struct arena *arena

static struct blob
encode(struct arena *arena, const struct transaction *transactions, size_t n_transactions)
{
	struct blob out = { 0 };

	changeset_check_invariants(&sample_header, transactions, n_transactions);
	assert_int_equal(
	    changeset_encode(arena, &out, &sample_header, transactions, n_transactions), OK);
	return out;
}

static enum status
decode(struct arena *arena, struct blob data)
{
	struct changeset_header header;
	const struct transaction *transactions = NULL;
	size_t n_transactions = 0;

	return changeset_decode(arena, &header, &transactions, &n_transactions, data);
}

static void
assert_blob(struct blob got, struct blob expected)
{
	assert_int_equal(got.len, expected.len);
	if (got.len > 0)
		assert_memory_equal(got.data, expected.data, got.len);
}

static void
assert_same_transaction(const struct transaction *got, const struct transaction *expected)
{
	assert_int_equal(got->channel, expected->channel);
	assert_int_equal(got->actor.role, expected->actor.role);
	assert_string_equal(got->actor.ocn, expected->actor.ocn);
	assert_int_equal(got->actor.key.len, expected->actor.key.len);
	assert_memory_equal(got->actor.key.bytes, expected->actor.key.bytes, DNAME_MAX);
	assert_int_equal(got->actor.key_version, expected->actor.key_version);
	assert_string_equal(got->actor.registrar, expected->actor.registrar);
	assert_int_equal(got->actor.uid, expected->actor.uid);
	assert_memory_equal(got->cached_reply.id.bytes, expected->cached_reply.id.bytes, HASH_LEN);
	assert_int_equal(got->cached_reply.time_signed_s, expected->cached_reply.time_signed_s);
	assert_int_equal(got->cached_reply.rcode, expected->cached_reply.rcode);
	assert_int_equal(got->cached_reply.error_code, expected->cached_reply.error_code);
	assert_int_equal(got->n_changes, expected->n_changes);
	for (size_t i = 0; i < got->n_changes; i++) {
		const struct name_change *a = &got->changes[i];
		const struct name_change *b = &expected->changes[i];
		assert_blob(a->owner, b->owner);
		assert_blob(a->removed, b->removed);
		assert_blob(a->added, b->added);
	}
}

/* Rule: decoding gives the fields that were encoded. */
TEST(changeset_decode__encoded__same_fields, FIXTURE)
{
	struct blob data = encode(arena, sample_transactions, 2);
	struct changeset_header header;
	const struct transaction *transactions = NULL;
	size_t n_transactions = 0;

	assert_int_equal(
	    changeset_decode(arena, &header, &transactions, &n_transactions, data), OK);
	assert_int_equal(header.slot, sample_header.slot);
	assert_int_equal(header.time_ms, sample_header.time_ms);
	assert_int_equal(header.serial, sample_header.serial);
	assert_memory_equal(&header.previous, &sample_header.previous, sizeof header.previous);
	assert_true(digest_equal(&header.before, &sample_header.before));
	assert_int_equal(n_transactions, 2);
	assert_same_transaction(&transactions[0], &sample_transactions[0]);
	assert_same_transaction(&transactions[1], &sample_transactions[1]);
}

/* Rule: the header is as doc/internals/disk-format.md draws it. */
TEST(changeset_encode__header__as_drawn, FIXTURE)
{
	struct blob data = encode(arena, NULL, 0);

	assert_blob(data,
	    BLOB("\0\1"
		 "\0\0"
		 "\x21\x22\x23\x24"
		 "\1\2\3\4\5\6\7\10"
		 "\x11\x12\x13\x14\x15\x16\x17\x18"
		 "\x31\x32\0\0\0\0\0\0\0\0\0\0\0\0\0\0"
		 "\0\0\0\0\0\0\0\0\0\0\0\0\0\0\0\0"
		 "\0\0\0\0\0\0\0\1"
		 "\0\0\0\0\0\0\0\2"
		 "\0\0\0\0\0\0\0\3"
		 "\377\377\377\377\377\377\377\377"
		 "\0"));
	assert_int_equal(decode(arena, data), OK);
}

/* Rule: a transaction is encoded as doc/internals/disk-format.md draws it. */
TEST(changeset_encode__transaction__as_drawn, FIXTURE)
{
	static const struct name_change change = { OWNER_12, TXT_A, BYTES("") };
	struct transaction transaction = sample_transactions[0];

	transaction.changes = &change;
	transaction.n_changes = 1;
	strcpy(transaction.actor.registrar, "r2");
	transaction.actor.uid = 258;
	struct blob data = encode(arena, &transaction, 1);
	assert_int_equal(data.len, TRANSACTION_AT + transaction_len(&transaction));
	data.data += TRANSACTION_AT;
	data.len -= TRANSACTION_AT;
	assert_blob(data,
	    BLOB("\0\0\0\x61"
		 "\2"
		 /* actor */
		 "\2"
		 "\4"
		 "1510"
		 "\5\3key\0"
		 "\0\0\0\7"
		 "\2r2"
		 "\0\0\1\2"
		 /* cached reply */
		 "\x41\0\0\0\0\0\0\0\0\0\0\0\0\0\0\0\0\0\0\0\0\0\0\0\0\0\0\0\0"
		 "\0\0\0"
		 "\0\0\0\0\0\0\0\x63"
		 "\0\5"
		 "\0\2"
		 /* changes */
		 "\0\0\0\1"
		 "\4\1"
		 "1\1"
		 "2"
		 "\0\0\0\14"
		 "\0\20\0\0\0\74\0\1\0\2\1a"
		 "\0\0\0\0"));
}

/* A transaction with three events, two of which differ only in their
 * numbers. */
static struct transaction
eventful_transaction(struct arena *arena)
{
	const struct history_event events[] = {
		{ .kind = EVENT_ALLOCATED, .number = tn_of_nibbles(0x12015, 5), .to = "1510" },
		{ .kind = EVENT_ALLOCATED, .number = tn_of_nibbles(0x12016, 5), .to = "1510" },
		{ .kind = EVENT_PORTED,
		    .number = tn_of_nibbles(0x1201, 4),
		    .is_block = true,
		    .from = "1510",
		    .to = "5678",
		    .detail = BYTES("pin") },
	};
	struct transaction transaction = sample_transactions[0];

	transaction.events = events_encode(arena, events, 3);
	return transaction;
}

/* Rule: events come last in a transaction, as doc/internals/disk-format.md draws them,
 * and their numbers are prefix-compressed. */
TEST(changeset_encode__events__as_drawn, FIXTURE)
{
	const struct transaction transaction = eventful_transaction(arena);
	const struct transaction plain = sample_transactions[0];
	struct blob data = encode(arena, &transaction, 1);
	size_t plain_len = encode(arena, &plain, 1).len;
	struct changeset_header header;
	const struct transaction *transactions = NULL;
	size_t n_transactions = 0;

	assert_int_equal(data.data[1], 1); /* version */
	assert_int_equal(data.len, TRANSACTION_AT + transaction_len(&transaction));
	assert_int_equal(
	    changeset_decode(arena, &header, &transactions, &n_transactions, data), OK);
	assert_same_transaction(&transactions[0], &transaction);
	assert_blob(transactions[0].events, transaction.events);
	data.data += plain_len;
	data.len -= plain_len;
	assert_blob(data,
	    BLOB("\0\2"
		 "\0041510"
		 "\0"
		 "\0\2"
		 "\5\x12\x01\x50"
		 "\x41\x60"
		 "\1\7"
		 "\0041510"
		 "\0045678"
		 "\3pin"
		 "\0\1"
		 "\4\x12\x01"));
}

/* Rule: transaction_len and name_change_len are exact. */
TEST(transaction_len__any_transaction__exact, FIXTURE)
{
	struct blob one = encode(arena, sample_transactions, 1);
	struct blob both = encode(arena, sample_transactions, 2);
	struct transaction transaction = sample_transactions[0];

	assert_int_equal(one.len, TRANSACTION_AT + transaction_len(&sample_transactions[0]));
	assert_int_equal(both.len, one.len + transaction_len(&sample_transactions[1]));
	transaction.n_changes--;
	assert_int_equal(transaction_len(&sample_transactions[0]),
	    transaction_len(&transaction) + name_change_len(&sample_changes[3]));
}

/* Rule: no truncation and no byte behind is accepted. */
TEST(changeset_decode__each_truncation__malformed, FIXTURE)
{
	struct blob data = encode(arena, sample_transactions, 2);
	uint8_t *longer = arena_alloc(arena, data.len + 1);

	for (size_t len = 0; len < data.len; len++) {
		/* exact space, so that the sanitizer sees a byte too far */
		uint8_t *cut = test_malloc(len + 1);
		memcpy(cut, data.data, len);
		assert_int_equal(decode(arena, (struct blob){ cut, len }), ERR_MALFORMED);
		test_free(cut);
	}
	memcpy(longer, data.data, data.len);
	assert_int_equal(decode(arena, (struct blob){ longer, data.len + 1 }), ERR_MALFORMED);
}

/* Flip each bit of a changeset. */
static void
flip_bits(struct arena *arena, const struct transaction *sample, size_t n)
{
	struct blob data = encode(arena, sample, n);
	uint8_t *bytes = arena_copy(arena, data.data, data.len);
	struct blob flipped = { bytes, data.len };
	size_t accepted = 0;

	for (size_t bit = 0; bit < 8 * data.len; bit++) {
		struct changeset_header header;
		const struct transaction *transactions = NULL;
		struct blob again = { 0 };
		size_t n_transactions = 0;
		bytes[bit / 8] ^= (uint8_t)(1u << bit % 8);
		if (changeset_decode(arena, &header, &transactions, &n_transactions, flipped) ==
		    OK) {
			accepted++;
			assert_int_equal(
			    changeset_encode(arena, &again, &header, transactions, n_transactions),
			    OK);
			assert_blob(again, flipped);
		}
		bytes[bit / 8] ^= (uint8_t)(1u << bit % 8);
	}
	assert_true(accepted > 0);
}

/* M4: there is one encoding for each changeset: after a flipped bit the bytes
 * are refused, or decode to another changeset whose encoding they are. */
TEST(changeset_decode__each_bit_flipped__refused_or_canonical, FIXTURE)
{
	const struct transaction eventful = eventful_transaction(arena);

	flip_bits(arena, sample_transactions, 2);
	flip_bits(arena, &eventful, 1);
}

/* Rule: a newer version is not reported as corruption. */
TEST(changeset_decode__other_version__refused, FIXTURE)
{
	struct blob data = encode(arena, sample_transactions, 2);
	uint8_t *bytes = arena_copy(arena, data.data, data.len);

	bytes[1] = VERSION_MAX + 1;
	assert_int_equal(decode(arena, (struct blob){ bytes, data.len }), ERR_NEWER);
	assert_int_equal(decode(arena, (struct blob){ bytes, data.len - 1 }), ERR_NEWER);
	bytes[1] = 0;
	assert_int_equal(decode(arena, (struct blob){ bytes, data.len }), ERR_MALFORMED);
}

struct patch {
	size_t at;
	const char *bytes;
	size_t len;
};

#define PATCH(at, text) { at, text, sizeof text - 1 }

/* Rule: values that validation never produces are refused. The offsets are
 * those of a changeset with one transaction, which changes 1 and 1.2. */
TEST(changeset_decode__bad_values__malformed, FIXTURE)
{
	static const struct name_change changes[] = {
		{ OWNER_1, BYTES(""), TXT_A },
		{ OWNER_12, TXT_A, BYTES("") },
	};
	enum {
		ACTOR = TRANSACTION_CHANNEL_AT + 1,
		CACHED_REPLY = ACTOR + 1 + 5 + 6 + 4 + 1 + 4,
		COUNT = CACHED_REPLY + HASH_LEN + 8 + 4,
		FIRST = COUNT + 4,
		SECOND = FIRST + 1 + 2 + 4 + 4 + 12,
	};
	static const struct patch patches[] = {
		PATCH(TRANSACTION_CHANNEL_AT, "\5"), /* no such channel */
		PATCH(ACTOR, "\5"),                  /* no such role */
		PATCH(ACTOR, "\1"),                  /* an OCN, but no carrier */
		PATCH(ACTOR + 2, "a"),               /* lower case */
		PATCH(ACTOR + 5, "\0"),
		PATCH(ACTOR + 7, "\4"),                      /* no name */
		PATCH(ACTOR + 7, "\2ab\0"),                  /* ends early */
		PATCH(CACHED_REPLY + HASH_LEN + 8, "\20\0"), /* RCODE of 13 bits */
		PATCH(COUNT, "\0\0\0\1"),
		PATCH(COUNT, "\0\0\0\3"),
		PATCH(COUNT, "\377\377\377\377"),
		PATCH(FIRST + 2, "A"), /* owner in upper case */
		PATCH(FIRST + 2, "2"), /* behind the second */
		PATCH(FIRST + 3, "\0\0\0\1"),
		PATCH(FIRST + 3, "\377\377\377\377"),
		PATCH(FIRST + 11, "\0\0"), /* a record of type 0 */
		PATCH(FIRST + 13, "\200"), /* a TTL of 32 bits */
		PATCH(SECOND + 9, "\0\0"), /* type 0, removed */
		/* no effect: the owner takes the place of the 12 bytes */
		PATCH(SECOND, "\20\17xxxxxxxxxxxxxxx\0\0\0\0"),
	};
	struct transaction transaction = sample_transactions[0];
	transaction.changes = changes;
	transaction.n_changes = 2;
	struct blob data = encode(arena, &transaction, 1);

	assert_int_equal(decode(arena, data), OK);
	for (size_t i = 0; i < sizeof patches / sizeof patches[0]; i++) {
		uint8_t *bytes = arena_copy(arena, data.data, data.len);
		print_message("patch %zu\n", i);
		memcpy(bytes + patches[i].at, patches[i].bytes, patches[i].len);
		assert_int_equal(decode(arena, (struct blob){ bytes, data.len }), ERR_MALFORMED);
	}
}

/* The bytes of a changeset with one more transaction appended. */
static struct blob
with_one_more_transaction(struct arena *arena, struct blob data)
{
	struct blob one = encode(arena, &sample_transactions[1], 1);
	size_t transaction = one.len - TRANSACTION_AT;
	uint8_t *bytes = arena_alloc(arena, data.len + transaction);

	memcpy(bytes, data.data, data.len);
	memcpy(bytes + data.len, one.data + TRANSACTION_AT, transaction);
	put_u16(bytes + 2, (uint16_t)((bytes[2] << 8 | bytes[3]) + 1));
	return (struct blob){ bytes, data.len + transaction };
}

/* A changeset whose one owner is replaced by bytes of the same length. */
static enum status
decode_with_owner(struct arena *arena, const char *owner, uint8_t len)
{
	enum { BEHIND_OWNER = 4 + 4 + 12 };
	uint8_t *harmless = arena_alloc(arena, len);
	struct name_change change = { .owner = { harmless, len }, .added = TXT_A };
	struct transaction transaction = sample_transactions[1];

	harmless[0] = (uint8_t)(len - 1);
	memset(harmless + 1, 'z', (size_t)len - 1);
	transaction.changes = &change;
	transaction.n_changes = 1;
	struct blob data = encode(arena, &transaction, 1);
	uint8_t *bytes = arena_copy(arena, data.data, data.len);
	memcpy(bytes + data.len - BEHIND_OWNER - len, owner, len);
	return decode(arena, (struct blob){ bytes, data.len });
}

/* M5: names that have a meaning only in an UPDATE are never in a slot. */
TEST(changeset_decode__pseudo_name__malformed, FIXTURE)
{
	assert_int_equal(decode_with_owner(arena,
			     "\1"
			     "1\1"
			     "2",
			     4),
	    OK);
	assert_int_equal(decode_with_owner(arena,
			     "\1"
			     "1\4_has",
			     7),
	    ERR_MALFORMED);
	assert_int_equal(decode_with_owner(arena, "\4_pin", 5), ERR_MALFORMED);
	assert_int_equal(decode_with_owner(arena, "\4_pix", 5), OK);
}

/* Rule: 4 MiB and 4,096 transactions. */
TEST(changeset_encode__limits__too_long_above, FIXTURE)
{
	struct transaction *transactions =
	    arena_alloc(arena, (CHANGESET_TRANSACTIONS_MAX + 1) * sizeof *transactions);
	struct blob out = { NULL, 77 };

	for (size_t i = 0; i <= CHANGESET_TRANSACTIONS_MAX; i++)
		transactions[i] = sample_transactions[1];
	assert_int_equal(changeset_encode(arena, &out, &sample_header, transactions,
			     CHANGESET_TRANSACTIONS_MAX + 1),
	    ERR_TOO_LONG);
	assert_int_equal(out.len, 77);
	out = encode(arena, transactions, CHANGESET_TRANSACTIONS_MAX);
	assert_int_equal(decode(arena, out), OK);
	assert_int_equal(decode(arena, with_one_more_transaction(arena, out)), ERR_MALFORMED);
	out = encode(arena, transactions, CHANGESET_TRANSACTIONS_MAX - 1);
	assert_int_equal(decode(arena, with_one_more_transaction(arena, out)), OK);
}

/* Rule: exactly CHANGESET_MAX bytes fit. */
TEST(changeset_encode__4_mib__ok_one_more_too_long, FIXTURE)
{
	enum { FULL = 8 + 2 + RDATA_MAX, N = 63 };
	struct name_change *changes = arena_alloc(arena, (N + 1) * sizeof *changes);
	struct transaction transaction = sample_transactions[1];
	struct blob out = { NULL, 77 };

	for (size_t i = 0; i <= N; i++) {
		uint8_t *owner = arena_alloc(arena, 3);
		uint8_t *rrsets = arena_alloc(arena, FULL);
		owner[0] = 2;
		owner[1] = 'a';
		owner[2] = (uint8_t)('[' + i);
		memcpy(rrsets, "\377\0\0\0\0\1\0\1\377\377", 10);
		changes[i].owner = (struct blob){ owner, 3 };
		changes[i].added = (struct blob){ rrsets, FULL };
	}
	transaction.changes = changes;
	transaction.n_changes = N + 1;
	size_t over = TRANSACTION_AT + transaction_len(&transaction) - CHANGESET_MAX;
	uint8_t *last = arena_copy(arena, changes[N].added.data, FULL);
	for (size_t more = 0; more < 2; more++) {
		size_t len = RDATA_MAX - over + more;
		put_u16(last + 8, (uint16_t)len);
		changes[N].added = (struct blob){ last, 10 + len };
		assert_int_equal(changeset_encode(arena, &out, &sample_header, &transaction, 1),
		    more == 0 ? OK : ERR_TOO_LONG);
	}
	assert_int_equal(out.len, CHANGESET_MAX);
	assert_int_equal(decode(arena, out), OK);
	assert_int_equal(decode(arena, with_one_more_transaction(arena, out)), ERR_MALFORMED);
}

static void
assert_transaction_broken(struct transaction transaction)
{
	ASSERT_BROKEN(changeset_check_invariants(&sample_header, &transaction, 1));
}

/* Rule: the invariants in changeset.h are asserted. */
TEST(changeset_check_invariants__each_broken__fails, FIXTURE)
{
	static const struct name_change changes[][2] = {
		{ { OWNER_12, TXT_A, TXT_B }, { OWNER_1, TXT_A, TXT_B } },
		{ { BYTES("\4_pin"), TXT_A, TXT_B }, { BYTES("\4_pix"), TXT_A, TXT_B } },
		{ { OWNER_1, TXT_A, TXT_B }, { OWNER_12, BYTES(""), BYTES("") } },
		{ { OWNER_1, TXT_A, TXT_B }, { OWNER_12, TXT_A, BYTES("x") } },
	};
	static const struct changeset_header header = { .version = VERSION_FIRST,
		.proposer = BYTES("r 1") };

	for (size_t i = 0; i < sizeof changes / sizeof changes[0]; i++)
		assert_transaction_broken(
		    (struct transaction){ .changes = changes[i], .n_changes = 2 });
	assert_transaction_broken((struct transaction){ .actor.role = ROLE_CARRIER });
	assert_transaction_broken((struct transaction){ .cached_reply.rcode = 4096 });
	assert_transaction_broken((struct transaction){ .events = BYTES("x") });
	ASSERT_BROKEN(changeset_check_invariants(&header, NULL, 0));
}

TEST_MAIN(NULL, NULL)

/*
 * model/changeset: one number that stands for a whole state.
 */
#include "unit/unit.h"

#include "base/quick_hash.h"
#include "dns/rdata.h"
#include "model/changeset.h"
#include "unit/blob.h"

#define TXT_A BYTES("\0\20\0\0\0\74\0\1\0\2\1a")
#define TXT_B BYTES("\0\20\0\0\0\74\0\1\0\2\1b")
#define TXT_AB BYTES("\0\20\0\0\0\74\0\2\0\2\1a\0\2\1b")
#define TXT_A_TTL_1 BYTES("\0\20\0\0\0\1\0\1\0\2\1a")
#define SPF_A BYTES("\0\143\0\0\0\74\0\1\0\2\1a")
#define OWNER_1                                                                                    \
	BYTES("\1"                                                                                 \
	      "1")
#define OWNER_12                                                                                   \
	BYTES("\1"                                                                                 \
	      "1\1"                                                                                \
	      "2")

static size_t longest; /* bytes hashed in one call */

/* FNV-1a, four times with different starts: enough to tell inputs apart. */
static void
fake_blake2b(struct hash *out, const void *data, size_t len)
{
	const struct blob bytes = { data, len };

	if (len > longest)
		longest = len;
	for (unsigned lane = 0; lane < 4; lane++) {
		uint64_t h = fnv_add(FNV_START + lane, bytes);
		h ^= h >> 29;
		memcpy(out->bytes + 8 * lane, &h, 8);
	}
}

static const struct hash_ops ops = { fake_blake2b };

static struct digest
change_of(struct digest from, const struct name_change *change)
{
	digest_change(&from, &ops, change);
	return from;
}

static void
assert_digest(struct digest got, struct digest expected)
{
	assert_true(digest_equal(&got, &expected));
}

static const struct digest zero;

/* Rule: removing a record that was added gives the old digest. */
TEST(digest_change__in_and_out__as_before)
{
	static const struct name_change in = { OWNER_1, BYTES(""), TXT_AB };
	static const struct name_change out = { OWNER_1, TXT_AB, BYTES("") };
	struct digest there = change_of(zero, &in);

	assert_false(digest_equal(&there, &zero));
	assert_digest(change_of(there, &out), zero);
	assert_digest(change_of(change_of(zero, &out), &in), zero);
}

/* M6: the order of changes does not matter, nor in how many they come. */
TEST(digest_change__other_order__same)
{
	static const struct name_change a = { OWNER_1, BYTES(""), TXT_A };
	static const struct name_change b = { OWNER_1, BYTES(""), TXT_B };
	static const struct name_change ab = { OWNER_1, BYTES(""), TXT_AB };
	static const struct name_change a_to_b = { OWNER_1, TXT_A, TXT_B };
	struct digest both = change_of(change_of(zero, &a), &b);

	assert_digest(change_of(change_of(zero, &b), &a), both);
	assert_digest(change_of(zero, &ab), both);
	assert_digest(change_of(change_of(zero, &a), &a_to_b), change_of(zero, &b));
}

/* M6: the digest of a node is the sum of its changes. What it inherits does not
 * count. */
TEST(digest_node__same_records__as_the_changes)
{
	static const struct name_change first = { OWNER_1, BYTES(""), TXT_A };
	static const struct name_change second = { OWNER_1, BYTES(""), TXT_B };
	static const struct node node = { .rrsets = TXT_AB, .inherited = SPF_A };
	struct digest scratch = zero;

	digest_node(&scratch, &ops, first.owner, &node);
	assert_digest(change_of(change_of(zero, &first), &second), scratch);
}

/* Rule: owner, type, TTL and data all count. */
TEST(digest_change__one_thing_differs__other_digest)
{
	static const struct name_change changes[] = {
		{ OWNER_1, BYTES(""), TXT_A },
		{ OWNER_12, BYTES(""), TXT_A },
		{ { NULL, 0 }, BYTES(""), TXT_A },
		{ OWNER_1, BYTES(""), TXT_B },
		{ OWNER_1, BYTES(""), TXT_A_TTL_1 },
		{ OWNER_1, BYTES(""), SPF_A },
		{ OWNER_1, BYTES(""), TXT_AB },
	};
	enum { N = sizeof changes / sizeof changes[0] };

	for (size_t i = 0; i < N; i++) {
		struct digest a = change_of(zero, &changes[i]);
		assert_false(digest_equal(&a, &zero));
		for (size_t k = i + 1; k < N; k++) {
			struct digest b = change_of(zero, &changes[k]);
			assert_false(digest_equal(&a, &b));
		}
	}
}

/* RRset of one record of an unknown type with len bytes of data. */
static struct blob
big_rrset(uint8_t *out, size_t len, uint8_t last)
{
	memset(out, 0, 10 + len);
	out[0] = 0xff;
	out[7] = 1;
	put_u16(out + 8, (uint16_t)len);
	if (len > 0)
		out[10 + len - 1] = last;
	return (struct blob){ out, 10 + len };
}

/* Rule: every byte of long data counts. */
TEST(digest_change__long_rdata__every_byte_counts)
{
	static const size_t lens[] = { 1, 1023, 1024, 1025, RDATA_MAX };
	static uint8_t a[10 + RDATA_MAX];
	static uint8_t b[10 + RDATA_MAX];
	struct digest last = zero;

	for (size_t i = 0; i < sizeof lens / sizeof lens[0]; i++) {
		struct name_change x = { .owner = OWNER_1, .added = big_rrset(a, lens[i], 1) };
		struct name_change y = { .owner = OWNER_1, .added = big_rrset(b, lens[i], 2) };
		struct digest dx = change_of(zero, &x);
		struct digest dy = change_of(zero, &y);
		assert_false(digest_equal(&dx, &dy));
		assert_false(digest_equal(&dx, &last));
		last = dx;
	}
	assert_int_equal(longest, RDATA_MAX);
}

/* Rule: the lanes are the hash in network order, on every machine. */
TEST(digest_change__one_record__lanes_of_its_hash)
{
	static const struct name_change change = { OWNER_1, BYTES(""), TXT_A };
	struct digest digest = change_of(zero, &change);
	struct blob input = BLOB("\2\1"
				 "1"
				 "\0\20"
				 "\0\0\0\74"
				 "\0\2"
				 "\1a");
	struct hash hash;

	fake_blake2b(&hash, input.data, input.len);
	for (size_t lane = 0; lane < 4; lane++) {
		struct reader r = reader_make(hash.bytes + 8 * lane, 8);
		assert_int_equal(digest.lane[lane], read_u64(&r));
	}
}

TEST_MAIN(NULL, NULL)

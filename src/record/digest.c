/*
 * Digest of a state: the sum of one hash for each record. Input of each hash:
 *
 * 	0  1  length of owner
 * 	1  n  owner
 * 	   2  type
 * 	   4  TTL
 * 	   2  length of rdata
 * 	   n  rdata, or its BLAKE2b if it is longer than RDATA_INLINE_MAX
 */
#include "record/changeset.h"

#include "base/bytes.h"
#include "base/check.h"
#include "dns/name.h"

#include <assert.h>
#include <string.h>

enum {
	RDATA_INLINE_MAX = 1024, /* bytes hashed in the same call */
	RECORD_HEAD_LEN = 2 + 4 + 2,
	INPUT_MAX = 1 + OWNER_MAX + RECORD_HEAD_LEN + RDATA_INLINE_MAX,
};

_Static_assert(RDATA_INLINE_MAX >= (int)HASH_LEN, "a hash fits instead");

/* Input of a hash. The owner is written once for all records of a name. */
struct input {
	const struct hash_ops *ops;
	size_t owner_len; /* with its length byte */
	uint8_t bytes[INPUT_MAX];
};

enum sign { SIGN_IN, SIGN_OUT };

static void
input_open(struct input *input, const struct hash_ops *ops, struct blob owner)
{
	require(owner.len <= OWNER_MAX);
	input->ops = ops;
	input->bytes[0] = (uint8_t)owner.len;
	if (owner.len > 0)
		memcpy(input->bytes + 1, owner.data, owner.len);
	input->owner_len = 1 + owner.len;
}

static void
take_record(struct digest *digest, struct input *input, enum sign sign,
    const struct record *record)
{
	uint8_t *p = input->bytes + input->owner_len;
	struct blob tail = record->rdata;
	struct hash hash;

	require(tail.len <= UINT16_MAX); /* or two records had one hash */
	put_u16(p, record->type);
	put_u32(p + 2, record->ttl);
	put_u16(p + 6, (uint16_t)record->rdata.len);
	p += RECORD_HEAD_LEN;
	if (tail.len > RDATA_INLINE_MAX) {
		input->ops->blake2b(&hash, tail.data, tail.len);
		tail = (struct blob){ hash.bytes, HASH_LEN };
	}
	if (tail.len > 0)
		memcpy(p, tail.data, tail.len);
	p += tail.len;
	input->ops->blake2b(&hash, input->bytes, (size_t)(p - input->bytes));
	struct reader lanes = reader_make(hash.bytes, HASH_LEN);
	for (size_t i = 0; i < 4; i++) {
		uint64_t lane = read_u64(&lanes);
		digest->lane[i] += sign == SIGN_IN ? lane : -lane;
	}
}

static void
take_rrsets(struct digest *digest, struct input *input, enum sign sign,
    struct blob rrsets)
{
	struct rrset rrset;

	while (rrset_next(&rrsets, &rrset)) {
		struct record record = { .type = rrset.type, .ttl = rrset.ttl };
		while (rrset_next_rdata(&rrset.rdatas, &record.rdata))
			take_record(digest, input, sign, &record);
	}
}

void
digest_change(struct digest *digest, const struct hash_ops *hash,
    const struct name_change *change)
{
	struct input input;

	input_open(&input, hash, change->owner);
	take_rrsets(digest, &input, SIGN_OUT, change->removed);
	take_rrsets(digest, &input, SIGN_IN, change->added);
}

void
digest_node(struct digest *digest, const struct hash_ops *hash,
    struct blob owner, const struct node *node)
{
	struct input input;

	input_open(&input, hash, owner);
	take_rrsets(digest, &input, SIGN_IN, node->rrsets);
}

bool
digest_equal(const struct digest *a, const struct digest *b)
{
	return memcmp(a->lane, b->lane, sizeof a->lane) == 0;
}

struct hash
digest_hash(const struct digest *digest)
{
	struct hash out;
	struct writer w = writer_make(out.bytes, sizeof out.bytes);

	static_assert(sizeof digest->lane == sizeof out.bytes,
	    "a digest is as long as a hash");
	for (size_t i = 0; i < sizeof digest->lane / sizeof *digest->lane; i++)
		write_u64(&w, digest->lane[i]);
	return out;
}

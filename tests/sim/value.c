/*
 * See value.h.
 */
#include "value.h"

#include "base/check.h"

#include <string.h>

static inline uint64_t
mix(uint64_t a, uint64_t b)
{
	__extension__ typedef unsigned __int128 wide;
	wide product =
	    (wide)(a ^ UINT64_C(0x9e3779b97f4a7c15)) * (b ^ UINT64_C(0xe7037ed1a0b428db));

	return (uint64_t)product ^ (uint64_t)(product >> 64);
}

static void
quick_hash(struct hash *out, const void *data, size_t len)
{
	const uint8_t *at = data;
	uint64_t lanes[4] = { len, len + 1, len + 2, len + 3 };
	size_t left = len;

	while (left > 0) {
		uint64_t words[2] = { 0, 0 };
		size_t n = left < sizeof words ? left : sizeof words;
		memcpy(words, at, n);
		lanes[0] = mix(lanes[0] ^ words[0], words[1]);
		lanes[1] = mix(lanes[1] + words[1], words[0] ^ lanes[0]);
		at += n;
		left -= n;
	}
	lanes[2] = mix(lanes[0], lanes[1] ^ lanes[2]);
	lanes[3] = mix(lanes[1], lanes[0] ^ lanes[3]);
	memcpy(out->bytes, lanes, sizeof lanes);
}

const struct hash_ops sim_hash_ops = { quick_hash };

static unsigned
bucket(const struct hash *hash)
{
	return (hash->bytes[0] | (unsigned)hash->bytes[1] << 8) % VALUE_BUCKETS;
}

struct value *
value_find(const struct values *values, const struct hash *hash)
{
	struct value *value = values->buckets[bucket(hash)];

	while (value != NULL && memcmp(&value->hash, hash, HASH_LEN) != 0)
		value = value->next;
	return value;
}

struct value *
value_add(struct values *values, struct blob bytes, const unsigned *ops)
{
	struct hash hash;

	quick_hash(&hash, bytes.data, bytes.len);
	struct value *value = value_find(values, &hash);
	if (value != NULL)
		return value;
	value = arena_alloc(values->arena, sizeof *value);
	value->hash = hash;
	value->bytes = (struct blob){ arena_copy(values->arena, bytes.data, bytes.len), bytes.len };
	require(changeset_decode(values->arena, &value->header, &value->transactions,
		    &value->n_transactions, value->bytes) == OK);
	require(value->n_transactions <= VALUE_TRANSACTIONS_MAX);
	memcpy(value->ops, ops, value->n_transactions * sizeof *ops);
	struct value **head = &values->buckets[bucket(&hash)];
	value->next = *head;
	*head = value;
	return value;
}

/*
 * A fast word-at-a-time hash: multiply by 2^64 / phi, then fold the high half
 * into the low half.
 */
#include "base/quick_hash.h"

#include <string.h>

enum { WORD = 8 /* bytes */ };

static uint64_t
mix(uint64_t sum, uint64_t word)
{
	sum = (sum ^ word) * UINT64_C(0x9e3779b97f4a7c15);
	return sum ^ sum >> 32;
}

static uint64_t
get_little_endian(const uint8_t *bytes)
{
	uint64_t word;

	memcpy(&word, bytes, WORD);
#if __BYTE_ORDER__ == __ORDER_BIG_ENDIAN__
	word = __builtin_bswap64(word);
#endif
	return word;
}

uint64_t
mix_bytes(uint64_t sum, struct blob blob)
{
	size_t at = 0;

	for (; blob.len - at >= WORD; at += WORD)
		sum = mix(sum, get_little_endian(blob.data + at));
	uint64_t word = blob.len;
	if (blob.len - at >= 4) {
		word = word << 32 | get_u32(blob.data + at);
		at += 4;
	}
	for (; at < blob.len; at++)
		word = word << 8 | blob.data[at];
	return mix(sum, word);
}

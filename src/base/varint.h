/*
 * Numbers that take few bytes if they are small: seven bits a byte, the lowest
 * first; the highest bit says that another byte follows (LEB128).
 */
#ifndef BASE_VARINT_H
#define BASE_VARINT_H

#include "base/bytes.h"

enum { VARINT_MAX = 10 }; /* bytes */

/* Append a number. */
static inline void
write_varint(struct writer *w, uint64_t v)
{
	for (; v > 0x7f; v >>= 7)
		write_u8(w, (uint8_t)(v | 0x80));
	write_u8(w, (uint8_t)v);
}

/* Read a number. One that is too long sets the reader's error. */
static inline uint64_t
read_varint(struct reader *r)
{
	uint64_t v = 0;

	for (unsigned shift = 0; shift < 64; shift += 7) {
		uint8_t byte = read_u8(r);
		v |= (uint64_t)(byte & 0x7f) << shift;
		if (byte <= 0x7f)
			return v;
	}
	r->bad = true;
	return 0;
}

#endif

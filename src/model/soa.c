/*
 * Arithmetic of serials (RFC 1982 3), and the serial in SOA rdata (RFC 1035
 * 3.3.13).
 */
#include "model/soa.h"

#include "base/check.h"
#include "dns/rdata.h"

uint32_t
serial_next(uint32_t serial)
{
	serial++;
	return serial == 0 ? 1 : serial;
}

bool
serial_newer(uint32_t a, uint32_t b)
{
	uint32_t ahead = a - b;

	return ahead != 0 && ahead < 0x80000000u;
}

/* The serial follows the two names. */
static size_t
serial_offset(struct blob rdata)
{
	require(rdata.len > SOA_TAIL_LEN);
	return rdata.len - SOA_TAIL_LEN;
}

uint32_t
soa_serial(struct blob rdata)
{
	size_t at = serial_offset(rdata);
	struct reader r = reader_make(rdata.data + at, 4);

	return read_u32(&r);
}

uint32_t
soa_expire(struct blob rdata)
{
	enum { EXPIRE_BACK = 8 }; /* EXPIRE and MINIMUM are the last fields */

	require(rdata.len > SOA_TAIL_LEN);
	struct reader r = reader_make(rdata.data + rdata.len - EXPIRE_BACK, 4);
	return read_u32(&r);
}

struct blob
soa_with_serial(struct arena *arena, struct blob rdata, uint32_t serial)
{
	uint8_t *copy = arena_copy(arena, rdata.data, rdata.len);

	put_u32(copy + serial_offset(rdata), serial);
	return (struct blob){ .data = copy, .len = rdata.len };
}

struct blob
soa_without_serial(struct arena *arena, struct blob rdata)
{
	return soa_with_serial(arena, rdata, 0);
}

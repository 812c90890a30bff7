/*
 * Arithmetic of serials (RFC 1982 3), and the serial in SOA rdata (RFC 1035
 * 3.3.13).
 */
#include "model/soa.h"

#include "base/check.h"
#include "dns/name.h"
#include "dns/rdata.h"

#include <inttypes.h>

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

/* Return the offset of the serial, which follows the two names MNAME and RNAME. */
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

/* Return the contact (RNAME), which is the second name in the rdata. */
static struct dname
contact_of(struct blob rdata)
{
	size_t offset = dname_check(rdata.data, rdata.len);
	struct dname contact;

	const enum status status = dname_read(&contact, rdata.data, rdata.len, &offset);
	require(status == OK);
	return contact;
}

bool
soa_describe_differences(struct reason *out, struct blob rdata, struct blob other)
{
	static const char *const timers[] = { "refresh", "retry", "expire", "negative TTL" };
	const struct dname contacts[] = { contact_of(rdata), contact_of(other) };
	char names[2][NAME_TEXT_MAX];

	out->text[0] = '\0';
	if (!dname_equal(&contacts[0], &contacts[1]))
		reason_set(out, "contact %.60s instead of %.60s",
		    dname_format(names[0], NAME_TEXT_MAX, &contacts[0]),
		    dname_format(names[1], NAME_TEXT_MAX, &contacts[1]));
	for (size_t i = 0; i < sizeof timers / sizeof timers[0]; i++) {
		const size_t after_serial = 4 * (i + 1);
		const uint32_t value = get_u32(rdata.data + serial_offset(rdata) + after_serial);
		const uint32_t other_value =
		    get_u32(other.data + serial_offset(other) + after_serial);
		const struct reason before = *out;
		if (value != other_value)
			reason_set(out, "%s%s%s %" PRIu32 " instead of %" PRIu32, before.text,
			    before.text[0] != '\0' ? ", " : "", timers[i], value, other_value);
	}
	return out->text[0] != '\0';
}

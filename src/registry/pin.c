/*
 * Encoding of PIN verifiers and port codes, and their owners.
 */
#include "registry/pin.h"

#include "base/check.h"
#include "record/attribute.h"
#include "record/rrset.h"

#include <string.h>

enum {
	PIN_LAYOUT = 1,
	CODE_LAYOUT = 1,
};
_Static_assert(PIN_RDATA_LEN == 1 + 4 + 4 + PIN_SALT_LEN + PIN_HASH_LEN,
    "as drawn");
_Static_assert(CODE_RDATA_LEN == 1 + 8 + 8, "as drawn");

static const uint8_t long_mark[4] = { 'l', 'o', 'n', 'g' };
static const uint8_t pin_top[] = "\11_registry\4_pin";

bool
pin_is_valid(struct blob pin)
{
	if (pin.len < PIN_MIN || pin.len > PIN_MAX)
		return false;
	for (size_t i = 0; i < pin.len; i++) {
		if (pin.data[i] < 0x21 || pin.data[i] > 0x7e)
			return false;
	}
	return true;
}

/* Whether pin repeats its first n characters to the end. */
static bool
repeats(struct blob pin, size_t n)
{
	for (size_t i = n; i < pin.len; i++)
		if (pin.data[i] != pin.data[i - n])
			return false;
	return true;
}

/* Whether each character follows the one before it; 0 follows 9. */
static bool
is_sequence(struct blob pin, int step)
{
	for (size_t i = 1; i < pin.len; i++) {
		int from = pin.data[i - 1];
		int to = pin.data[i];
		if (to != from + step &&
		    !(step == 1 && from == '9' && to == '0') &&
		    !(step == -1 && from == '0' && to == '9'))
			return false;
	}
	return true;
}

bool
pin_is_popular(struct blob pin)
{
	/* from lists of passwords that were stolen and published */
	static const char *const popular[] = { "112233", "123321", "123654",
		"142536", "147258", "147852", "159357", "159753", "789456",
		"123456a", "a123456", "abc123", "password", "passw0rd",
		"qwerty", "qwertz", "azerty", "1q2w3e", "1qaz2wsx",
		"iloveyou" };

	require(pin_is_valid(pin));
	for (size_t n = 1; n <= 3; n++)
		if (repeats(pin, n))
			return true;
	for (size_t i = 0; i < sizeof popular / sizeof popular[0]; i++)
		if (strlen(popular[i]) == pin.len &&
		    dns_equal(popular[i], pin.data, pin.len))
			return true;
	return is_sequence(pin, 1) || is_sequence(pin, -1);
}

bool
code_parse(char ocn[OCN_TEXT], struct blob *text)
{
	const struct blob front = { text->data, OCN_LEN };
	const size_t skipped = OCN_LEN + 1;

	if (text->len < skipped + CODE_MIN || !ocn_is_valid(front) ||
	    text->data[OCN_LEN] != ':')
		return false;
	const struct blob code = { text->data + skipped, text->len - skipped };
	if (!pin_is_valid(code))
		return false;
	memcpy(ocn, front.data, OCN_LEN);
	ocn[OCN_LEN] = '\0';
	*text = code;
	return true;
}

void
pin_owner(struct owner *out, struct blob number)
{
	enum { TOP_LEN = sizeof pin_top - 1 };

	require(number.len <= 2 * (TN_DIGITS_MAX + 1));
	memcpy(out->bytes, pin_top, TOP_LEN);
	memcpy(out->bytes + TOP_LEN, number.data, number.len);
	out->len = (uint8_t)(TOP_LEN + number.len);
}

void
pin_encode(uint8_t *out, const struct pin_record *pin)
{
	require(pin_id(pin) != 0);
	out[0] = PIN_LAYOUT;
	put_u32(out + 1, pin->memory_kib);
	put_u32(out + 5, pin->passes);
	memcpy(out + 9, pin->salt, PIN_SALT_LEN);
	memcpy(out + 9 + PIN_SALT_LEN, pin->hash, PIN_HASH_LEN);
}

enum status
pin_decode(struct pin_record *out, struct blob rdata)
{
	struct reader r = reader_make(rdata.data, rdata.len);
	struct pin_record pin = { .memory_kib = 0 };

	unsigned layout = read_u8(&r);
	if (!r.bad && layout != PIN_LAYOUT)
		return layout > PIN_LAYOUT ? ERR_NEWER : ERR_MALFORMED;
	pin.memory_kib = read_u32(&r);
	pin.passes = read_u32(&r);
	read_bytes(&r, pin.salt, PIN_SALT_LEN);
	read_bytes(&r, pin.hash, PIN_HASH_LEN);
	if (!reader_done(&r) || pin.memory_kib == 0 || pin.passes == 0 ||
	    pin_id(&pin) == 0)
		return ERR_MALFORMED;
	*out = pin;
	return OK;
}

enum status
pin_read(struct pin_record *out, struct blob rrsets)
{
	struct blob rdata;

	enum status status = rrset_only(rrsets, TYPE_PIN_RECORD, &rdata);
	return status == OK ? pin_decode(out, rdata) : status;
}

uint64_t
pin_id(const struct pin_record *pin)
{
	struct reader r = reader_make(pin->salt, PIN_SALT_LEN);

	return read_u64(&r);
}

void
pin_mark_long(struct pin_record *pin)
{
	memcpy(pin->salt + PIN_SALT_LEN - sizeof long_mark, long_mark,
	    sizeof long_mark);
}

bool
pin_is_long(const struct pin_record *pin)
{
	return memcmp(pin->salt + PIN_SALT_LEN - sizeof long_mark, long_mark,
		   sizeof long_mark) == 0;
}

void
code_encode(uint8_t *out, const struct code_record *code)
{
	out[0] = CODE_LAYOUT;
	put_u64(out + 1, code->until_ms);
	put_u64(out + 9, code->id);
}

enum status
code_decode(struct code_record *out, struct blob rdata)
{
	struct reader r = reader_make(rdata.data, rdata.len);
	struct code_record code;

	unsigned layout = read_u8(&r);
	if (!r.bad && layout != CODE_LAYOUT)
		return layout > CODE_LAYOUT ? ERR_NEWER : ERR_MALFORMED;
	code.until_ms = read_u64(&r);
	code.id = read_u64(&r);
	if (!reader_done(&r))
		return ERR_MALFORMED;
	*out = code;
	return OK;
}

enum status
code_read(struct code_record *out, struct blob rrsets)
{
	struct blob rdata;

	enum status status = rrset_only(rrsets, TYPE_CODE_RECORD, &rdata);
	return status == OK ? code_decode(out, rdata) : status;
}

/*
 * Parses, formats and compares telephone numbers, and converts them to and from
 * owner names.
 */
#include "dns/tn.h"

#include "base/bytes.h"
#include "base/check.h"
#include "base/reason.h"

#include <string.h>

enum {
	COUNT_SHIFT = 60, /* the number of digits is above this bit */
	DIGIT_BITS = 4,
};

_Static_assert(TN_DIGITS_MAX *DIGIT_BITS == COUNT_SHIFT, "the digits and their count fill 64 bits");
_Static_assert(TN_TEXT_MAX == 1 + TN_DIGITS_MAX + 1, "plus, digits, NUL");

/* The digits alone, the first in the highest bits. */
static uint64_t
digits_of(struct tn tn)
{
	return tn.packed << DIGIT_BITS;
}

enum status
tn_parse(struct tn *out, const char *text, size_t len, struct reason *reason)
{
	struct tn tn = { 0 };

	for (size_t i = len > 0 && text[0] == '+'; i < len; i++) {
		const char c = text[i];
		if (c < '0' || c > '9') {
			if (tn_count(tn) > 0 && i + 1 < len && c != '\0' &&
			    strchr(" -./()", c) != NULL && (c != '(' || text[i + 1] != '0'))
				continue;
			reason_set(
			    reason, "character %zu of the number, '%c', is not a digit", i + 1, c);
			return ERR_MALFORMED;
		}
		if (!tn_push(&tn, (unsigned)(c - '0'))) {
			reason_set(reason, "a number has at most %d digits", TN_DIGITS_MAX);
			return ERR_TOO_LONG;
		}
	}
	if (tn_count(tn) == 0 || tn_digit(tn, 0) == 0) {
		reason_set(reason, "a number must begin with its country code");
		return ERR_MALFORMED;
	}
	*out = tn;
	return OK;
}

char *
tn_format(char *out, struct tn tn)
{
	out[0] = '+';
	(void)tn_digits(out + 1, tn);
	return out;
}

size_t
tn_digits(char out[TN_DIGITS_MAX + 1], struct tn tn)
{
	unsigned count = tn_count(tn);

	for (unsigned i = 0; i < count; i++)
		out[i] = (char)('0' + tn_digit(tn, i));
	out[count] = '\0';
	return count;
}

bool
tn_push(struct tn *tn, unsigned digit)
{
	unsigned count = tn_count(*tn);

	require(digit <= 9);
	if (count == TN_DIGITS_MAX)
		return false;
	tn->packed += (uint64_t)1 << COUNT_SHIFT;
	tn->packed |= (uint64_t)digit << (56 - DIGIT_BITS * count);
	return true;
}

struct tn
tn_pad(struct tn tn, unsigned digit, unsigned n_digits)
{
	while (tn_count(tn) < n_digits && tn_push(&tn, digit))
		continue;
	return tn;
}

uint64_t
tn_to_integer(struct tn tn)
{
	uint64_t value = 0;

	for (unsigned i = 0; i < tn_count(tn); i++)
		value = 10 * value + tn_digit(tn, i);
	return value;
}

bool
tn_is_prefix(struct tn prefix, struct tn tn)
{
	unsigned count = tn_count(prefix);

	if (count == 0)
		return true;
	if (count > tn_count(tn))
		return false;
	uint64_t differ = digits_of(prefix) ^ digits_of(tn);
	return differ >> (64 - DIGIT_BITS * count) == 0;
}

struct tn
tn_prefix(struct tn tn, unsigned n)
{
	require(n <= tn_count(tn));
	if (n == 0)
		return (struct tn){ 0 };
	uint64_t mask = ~(uint64_t)0 << (COUNT_SHIFT - DIGIT_BITS * n);
	uint64_t digits = tn.packed & mask & ~(UINT64_C(15) << COUNT_SHIFT);
	return (struct tn){ (uint64_t)n << COUNT_SHIFT | digits };
}

int
tn_compare(struct tn a, struct tn b)
{
	uint64_t x = digits_of(a);
	uint64_t y = digits_of(b);

	if (x != y)
		return x < y ? -1 : 1;
	/* The bits can also be equal for numbers such as +1 and +10, because unused digits are 0.
	 * The shorter number comes first. */
	unsigned m = tn_count(a);
	unsigned n = tn_count(b);
	return (m > n) - (m < n);
}

/* --- owner names (RFC 6116 3.2) */

enum { LABEL_LEN = 2 }; /* bytes of a digit's label with its length byte */

_Static_assert(E164_NAME_MAX == LABEL_LEN * TN_DIGITS_MAX, "the longest number fits");

/* Read four single-digit labels at once, and append their digits to `digits`.
 * @return false, with nothing changed, if these 8 bytes are anything else. */
static bool
read_four_labels(uint64_t *digits, const uint8_t *labels)
{
	const uint64_t lane_ones = UINT64_C(0x0001000100010001);
	uint64_t four =
	    ((uint64_t)get_u32(labels) << 32 | get_u32(labels + 4)) ^ lane_ones * (1 << 8 | '0');

	/* Each 16-bit lane must now be 0 to 9. Adding 6 makes a larger value overflow its
	 * nibble. */
	if (((four | (four + lane_ones * 6)) & ~(lane_ones * 15)) != 0)
		return false;
	four |= four >> 12;
	*digits = *digits << 16 | (four >> 24 & 0xff00) | (four & 0xff);
	return true;
}

size_t
e164_name_read(struct tn *out, const uint8_t *owner, size_t len)
{
	uint64_t digits = 0;
	size_t used = 0;

	if (len > E164_NAME_MAX)
		len = E164_NAME_MAX;
	while (len - used >= 4 * LABEL_LEN && read_four_labels(&digits, owner + used))
		used += 4 * LABEL_LEN;
	while (len - used >= LABEL_LEN && owner[used] == 1) {
		uint8_t c = owner[used + 1];
		if (c < '0' || c > '9')
			break;
		digits = digits << 4 | (unsigned)(c - '0');
		used += LABEL_LEN;
	}
	*out = tn_of_nibbles(digits, (unsigned)used / LABEL_LEN);
	return used;
}

size_t
e164_name_write(uint8_t *out, struct tn tn)
{
	unsigned count = tn_count(tn);

	for (unsigned i = 0; i < count; i++) {
		out[LABEL_LEN * i] = 1;
		out[LABEL_LEN * i + 1] = (uint8_t)('0' + tn_digit(tn, i));
	}
	return (size_t)LABEL_LEN * count;
}

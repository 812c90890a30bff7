/*
 * Parses, formats and compares telephone numbers, and converts them to and from
 * owner names.
 */
#include "dns/tn.h"

#include "base/check.h"
#include "base/reason.h"

#include <string.h>

enum {
	COUNT_SHIFT = 60, /* the number of digits is above this bit */
	DIGIT_BITS = 4,
	WRITTEN_MAX = TN_DIGITS_MAX + 4, /* digits, with "011" and "(0)" */
};

#define AMERICA UINT64_C(0x1100000000000000) /* country code 1 */

_Static_assert(TN_DIGITS_MAX *DIGIT_BITS == COUNT_SHIFT,
    "the digits and their count fill 64 bits");
_Static_assert(TN_TEXT_MAX == 1 + TN_DIGITS_MAX + 1, "plus, digits, NUL");

/* The digits alone, the first in the highest bits. */
static uint64_t
digits_of(struct tn tn)
{
	return tn.packed << DIGIT_BITS;
}

/* The digits of a number as written. */
struct written {
	uint8_t digits[WRITTEN_MAX];
	unsigned n;
	/* index of the 0 of "(0)"; WRITTEN_MAX: there is none */
	unsigned trunk;
	uint32_t gaps; /* bit i: a separator precedes digit i */
	bool has_plus;
};

static enum status
refuse(struct reason *reason, const char *text)
{
	reason_set(reason, "%s", text);
	return ERR_MALFORMED;
}

static enum status
read_written(struct written *out, const char *text, size_t len,
    struct reason *reason)
{
	*out = (struct written){ .trunk = WRITTEN_MAX };
	for (size_t i = 0; i < len; i++) {
		char c = text[i];
		bool is_inside = out->n > 0 && i + 1 < len;
		if (c == '+' && out->n == 0 && !out->has_plus) {
			out->has_plus = true;
		} else if (c >= '0' && c <= '9') {
			if (out->n == WRITTEN_MAX) {
				reason_set(reason,
				    "a number has at most %d digits",
				    TN_DIGITS_MAX);
				return ERR_TOO_LONG;
			}
			if (c == '0' && i > 0 && text[i - 1] == '(' &&
			    i + 1 < len && text[i + 1] == ')')
				out->trunk = out->n;
			out->digits[out->n++] = (uint8_t)(c - '0');
		} else if (c != ' ' && c != '(' && c != ')' &&
		    !(is_inside && (c == '-' || c == '.' || c == '/'))) {
			reason_set(reason,
			    "character %zu of the number, '%c', is not a digit",
			    i + 1, c);
			return ERR_MALFORMED;
		} else {
			out->gaps |= UINT32_C(1) << out->n;
		}
	}
	return out->n > 0 ? OK :
			    refuse(reason, "a number has at least one digit");
}

/* Digits of the country code that a number begins with (ITU-T E.164, list of
 * assigned codes): 1 and 7, two digits from this table, otherwise three. */
static unsigned
country_code_len(const uint8_t *digits, unsigned n)
{
	static const char *const two[10] = { [2] = "07",
		[3] = "0123469",
		[4] = "013456789",
		[5] = "12345678",
		[6] = "0123456",
		[8] = "1246",
		[9] = "0123458" };

	if (digits[0] == 1 || digits[0] == 7)
		return 1;
	return n > 1 && two[digits[0]] != NULL &&
		strchr(two[digits[0]], '0' + digits[1]) != NULL ?
	    2 :
	    3;
}

/* Whether national numbers keep their leading 0 after the country code: in
 * Italy, San Marino, Ivory Coast, Burkina Faso, Benin, Gabon, Congo, Tajikistan
 * and satellite networks. */
static bool
keeps_zero(struct tn country)
{
	static const char *const codes[] = { "39", "378", "225", "226", "229",
		"241", "242", "881", "992" };
	char digits[TN_DIGITS_MAX + 1];

	(void)tn_digits(digits, country);
	for (size_t i = 0; i < sizeof codes / sizeof codes[0]; i++) {
		if (strcmp(digits, codes[i]) == 0)
			return true;
	}
	return false;
}

static bool
begins_with(const uint8_t *digits, unsigned n, struct tn prefix)
{
	unsigned count = tn_count(prefix);

	for (unsigned i = 0; i < count; i++) {
		if (i == n || digits[i] != tn_digit(prefix, i))
			return false;
	}
	return true;
}

/* Length of the international call prefix: 00 (ITU-T E.123), or 011 in North
 * America. */
static unsigned
exit_code_len(const struct written *written, struct tn country)
{
	const uint8_t *digits = written->digits;

	if (written->has_plus || written->n < 3 || digits[0] != 0)
		return 0;
	if (digits[1] == 0)
		return 2;
	bool is_011 = written->n > 3 && digits[1] == 1 && digits[2] == 1;
	return is_011 && country.packed == AMERICA ? 3 : 0;
}

/* Check a 0 that may be the trunk prefix, which only national callers dial.
 * @param at index of the first digit that counts. */
static enum status
check_zero(const struct written *written, unsigned at, bool has_code,
    struct reason *reason)
{
	const unsigned end = at +
	    country_code_len(written->digits + at, written->n - at);
	struct tn country = { 0 };

	for (unsigned i = at; i < end && i < written->n; i++)
		(void)tn_push(&country, written->digits[i]);
	const bool has_trunk = has_code && !keeps_zero(country);
	if (written->trunk < WRITTEN_MAX && written->trunk > at &&
	    (!has_trunk || written->trunk != end))
		return refuse(reason,
		    "it is not clear whether the 0 in parentheses belongs to "
		    "the number: write it without them, or leave it out");
	if (has_trunk && end < written->n && end != written->trunk &&
	    written->digits[end] == 0 && (written->gaps >> end & 1) != 0)
		return refuse(reason,
		    "only callers in the country dial the 0 after the country "
		    "code: leave it out");
	return OK;
}

enum status
tn_parse_national(struct tn *out, const char *text, size_t len,
    struct tn country, struct reason *reason)
{
	struct written written;
	struct tn tn = { 0 };

	enum status status = read_written(&written, text, len, reason);
	if (status != OK)
		return status;
	const uint8_t *digits = written.digits;
	const unsigned n = written.n;
	unsigned at = exit_code_len(&written, country);
	const bool is_american = country.packed == AMERICA;
	const bool has_code = written.has_plus || at > 0 ||
	    tn_count(country) == 0;
	if ((has_code || is_american) && digits[at] == 0)
		return refuse(reason,
		    "it begins with 0, which no country code does: write the "
		    "number with its country code");
	if (!has_code) {
		/* North American numbers have a trunk prefix 1, and no area
		 * code begins with it */
		if (digits[0] == (is_american ? 1 : 0) && !keeps_zero(country))
			at = 1;
		else if (begins_with(digits, n, country) && digits[0] != 0)
			return refuse(reason,
			    "this may be a national number or one with country "
			    "code: write + before the country code");
		tn = country;
	}
	status = at < n ? check_zero(&written, at, has_code, reason) : OK;
	if (status != OK)
		return status;
	for (; at < n; at++) {
		if (at == written.trunk && has_code)
			continue;
		if (!tn_push(&tn, digits[at])) {
			reason_set(reason, "a number has at most %d digits",
			    TN_DIGITS_MAX);
			return ERR_TOO_LONG;
		}
	}
	if (tn_count(tn) == 0)
		return refuse(reason, "a number has at least one digit");
	*out = tn;
	return OK;
}

enum status
tn_parse(struct tn *out, const char *text, size_t len, struct reason *reason)
{
	return tn_parse_national(out, text, len, (struct tn){ 0 }, reason);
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
	/* "1" and "10" differ only in their length */
	unsigned m = tn_count(a);
	unsigned n = tn_count(b);
	return m == n ? 0 : m < n ? -1 : 1;
}

/* --- owner names (RFC 6116 3.2) */

enum { LABEL_LEN = 2 }; /* bytes of a digit's label with its length byte */

_Static_assert(E164_NAME_MAX == LABEL_LEN * TN_DIGITS_MAX,
    "the longest number fits");

size_t
e164_name_read(struct tn *out, const uint8_t *owner, size_t len)
{
	uint64_t digits = 0;
	size_t used = 0;

	while (used < E164_NAME_MAX && len - used >= LABEL_LEN &&
	    owner[used] == 1) {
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

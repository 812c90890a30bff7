/*
 * Reads the spellings of numbers, blocks and ranges. All that depends on the
 * country comes from phone.h. What could mean two things is refused.
 */
#include "api/phone/spelling.h"

#include <stdio.h>
#include <string.h>

enum { WRITTEN_MAX = 24 }; /* digits, with exit code and trunk prefix */

struct written {
	char digits[WRITTEN_MAX + 1];
	uint32_t gaps;  /* bit i: a separator precedes digit i */
	uint32_t zeros; /* bit i: digit i is written "(0)" */
	bool has_plus;
	bool has_punctuation; /* separators other than spaces */
};

static bool
refuse(struct reason *reason, const char *text)
{
	reason_set(reason, "%s", text);
	return false;
}

static bool
begins_with(const char *text, const char *prefix)
{
	return prefix[0] != '\0' && strncmp(text, prefix, strlen(prefix)) == 0;
}

static bool
read_written(struct written *out, struct blob text, struct reason *reason)
{
	unsigned n = 0;

	*out = (struct written){ 0 };
	for (size_t i = 0; i < text.len; i++) {
		const char c = (char)text.data[i];
		const bool is_inside = n > 0 && i + 1 < text.len;
		if (c == '+' && n == 0 && !out->has_plus) {
			out->has_plus = true;
		} else if (c >= '0' && c <= '9') {
			if (n == WRITTEN_MAX)
				return refuse(reason,
				    "a number has at most 15 digits");
			if (is_inside &&
			    memcmp(text.data + i - 1, "(0)", 3) == 0)
				out->zeros |= 1u << n;
			out->digits[n++] = c;
		} else if (c == ' ' || c == '(' || c == ')' ||
		    (is_inside && (c == '-' || c == '/')) ||
		    (is_inside && c == '.' && text.data[i + 1] != '.')) {
			out->gaps |= 1u << n;
			out->has_punctuation |= c != ' ';
		} else {
			reason_set(reason,
			    "character %zu of the number, '%c', is not a digit",
			    i + 1, c);
			return false;
		}
	}
	return n > 0 ||
	    refuse(reason,
		text.len == 0 ? "the number is missing" :
				"a number has at least one digit");
}

/* --- lengths */

bool
phone_lengths(struct digits_range *out, struct tn prefix)
{
	char digits[TN_DIGITS_MAX + 1];
	struct country country;

	*out = (struct digits_range){ 0, 0 };
	(void)tn_digits(digits, prefix);
	if (!phone_country_of(&country, digits))
		return false;
	const uint32_t lengths = phone_length_mask(&country, false);
	for (unsigned n = tn_count(prefix) + 1; n <= TN_DIGITS_MAX; n++) {
		if ((lengths >> n & 1) == 0)
			continue;
		if (out->min == 0)
			out->min = n;
		out->max = n;
	}
	return out->max != 0;
}

/* The lengths that the pools allow, as in phone_length_mask; 0: they name
 * none. */
static uint32_t
pool_lengths(const struct dial_plan *plan, const char *digits)
{
	struct tn tn;

	if (plan->pool_digits == NULL ||
	    tn_parse(&tn, digits, strlen(digits), NULL) != OK)
		return 0;
	const struct digits_range pool = plan->pool_digits(plan->arg, tn);
	return pool.max == 0 ? 0 : (2u << pool.max) - (1u << pool.min);
}

static bool
check_length(const struct dial_plan *plan, const char *digits,
    struct reason *reason)
{
	const uint32_t pool = pool_lengths(plan, digits);
	const size_t n = strlen(digits);
	struct country country;

	if (pool == 0 && !phone_country_of(&country, digits))
		return true;
	const uint32_t lengths = pool != 0 ? pool :
					     phone_length_mask(&country, false);
	if ((lengths >> n & 1) != 0)
		return true;
	reason_set(reason, "+%s has too %s digits for its %s", digits,
	    lengths >> n != 0 ? "few" : "many",
	    pool != 0 ? "pool" : "country, and no pool allows this length");
	return false;
}

/*
 * With a digit missing at both ends, a plan's range would give its blocks the
 * wrong length. Without a pool, a range may be longer than the library expects,
 * as those for machines often are.
 */
static bool
check_range_end(const struct dial_plan *plan, struct tn end,
    struct reason *reason)
{
	char digits[TN_DIGITS_MAX + 1];
	char longer[PHONE_TEXT];
	struct country country;
	const size_t n = tn_digits(digits, end);

	if (pool_lengths(plan, digits) != 0)
		return check_length(plan, digits, reason);
	if (!phone_country_of(&country, digits) ||
	    phone_length_mask(&country, true) >> n <= 1)
		return true;
	snprintf(longer, sizeof longer, "%s0", digits);
	if (phone_is_valid(digits) || !phone_is_valid(longer))
		return check_length(plan, digits, reason);
	reason_set(reason,
	    "+%s has too few digits for its area, and no pool allows this "
	    "length",
	    digits);
	return false;
}

/* --- one number or prefix */

/* @param at index of the country code. */
static bool
read_international(char out[PHONE_TEXT], const struct written *written,
    size_t at, struct reason *reason)
{
	struct country country = { 0 };
	uint32_t zeros = written->zeros;

	if (written->digits[at] == '0')
		return refuse(reason,
		    "it begins with 0, which no country code does: write the "
		    "number with its country code, or name the country");
	if (written->gaps != 0)
		(void)phone_country_of(&country, written->digits + at);
	at += strlen(country.code);
	if ((written->gaps >> at & 1) != 0 && country.trunk[0] == '0' &&
	    begins_with(written->digits + at, country.trunk)) {
		zeros &= ~(1u << at);
		at += strlen(country.trunk);
		if (written->digits[at] == '\0')
			return refuse(reason, "the area code is missing");
	}
	snprintf(out, PHONE_TEXT, "%s%s", country.code, written->digits + at);
	return zeros == 0 ||
	    refuse(reason,
		"it is not clear whether the 0 in parentheses belongs to the "
		"number: write it without them, or leave it out");
}

/* Whether a country uses numbers that begin with these national digits. */
static bool
is_in_use(const struct country *country, const char *national)
{
	char digits[PHONE_TEXT] = "";

	snprintf(digits, sizeof digits, "%s%.24s", country->code, national);
	for (size_t n = strlen(digits); n < TN_DIGITS_MAX; n++) {
		digits[n] = '2';
		if (phone_is_valid(digits))
			return true;
	}
	return false;
}

/* Read what the library does not: a national prefix, or a number of a length
 * that it does not know. @return false: it is ambiguous. */
static bool
read_national_prefix(char out[PHONE_TEXT], const struct country *country,
    const char *digits)
{
	const char *national = digits;

	if (begins_with(digits, country->trunk)) {
		national += strlen(country->trunk);
		/* in Russia, area codes too begin with the trunk prefix 8 */
		if (digits[0] != '0' && is_in_use(country, digits)) {
			if (is_in_use(country, national))
				return false;
			national = digits;
		}
	} else if (begins_with(digits, country->code)) {
		return false;
	}
	snprintf(out, PHONE_TEXT, "%s%.24s", country->code, national);
	return national[0] != '\0';
}

/* Whether a number has a right length both as it is and as a national one. */
static bool
is_ambiguous(const struct dial_plan *plan, const char *digits)
{
	char national[PHONE_TEXT];

	snprintf(national, sizeof national, "%s%.24s", plan->country.code,
	    digits);
	return begins_with(digits, plan->country.code) &&
	    check_length(plan, digits, NULL) &&
	    check_length(plan, national, NULL);
}

/* Read what is dialled in the plan's country. */
static bool
read_dialled(char out[PHONE_TEXT], const struct written *written,
    bool is_prefix, const struct dial_plan *plan, struct reason *reason)
{
	const struct country *country = &plan->country;
	const char *digits = written->digits;
	bool is_clear;

	if (!is_prefix && !begins_with(digits, "00") &&
	    phone_read_national(out, country, digits) &&
	    (country->trunk[0] != '0' || out[strlen(country->code)] != '0')) {
		is_clear = !is_ambiguous(plan, digits);
	} else {
		const size_t n = phone_exit_code_len(country, digits);
		if (n > 0 || begins_with(digits, "00"))
			return read_international(out, written, n > 0 ? n : 2,
			    reason);
		is_clear = read_national_prefix(out, country, digits);
	}
	/* where there is a trunk prefix, no area code begins with 0 */
	if (is_clear && written->zeros == 0 &&
	    (country->trunk[0] == '\0' || out[strlen(country->code)] != '0'))
		return true;
	return refuse(reason,
	    "it is not clear where the national number begins: write + before "
	    "the country code");
}

static bool
read_digits(struct tn *out, struct blob text, bool is_prefix,
    const struct dial_plan *plan, struct reason *reason)
{
	struct written written;
	char digits[PHONE_TEXT];

	if (!read_written(&written, text, reason))
		return false;
	const bool is_dialled = !written.has_plus &&
	    plan->country.code[0] != '\0';
	const bool has_00 = !written.has_plus &&
	    begins_with(written.digits, "00");
	if (is_dialled ?
		!read_dialled(digits, &written, is_prefix, plan, reason) :
		!read_international(digits, &written, has_00 ? 2 : 0, reason))
		return false;
	return tn_parse(out, digits, strlen(digits), reason) == OK &&
	    (is_prefix || !(is_dialled || written.has_punctuation) ||
		check_length(plan, digits, reason));
}

enum status
spelling_parse_prefix(struct tn *out, struct blob text,
    const struct dial_plan *plan, struct reason *reason)
{
	text.len -= text.len > 1 && text.data[text.len - 1] == '*';
	return read_digits(out, text, true, plan, reason) ? OK : ERR_MALFORMED;
}

/* --- ranges */

static bool
check_range(struct range range, const struct dial_plan *plan,
    struct reason *reason)
{
	char first[TN_DIGITS_MAX + 1];
	char last[TN_DIGITS_MAX + 1];
	struct country country;
	struct subject part;

	if (tn_digits(first, range.first) != tn_digits(last, range.last))
		return refuse(reason,
		    "the ends of the range differ in length: write both in "
		    "full");
	if (strcmp(first, last) > 0)
		return refuse(reason, "the range ends before it begins");
	if (first[0] != last[0] ||
	    (strncmp(first, last, 3) != 0 &&
		phone_country_of(&country, first) &&
		!begins_with(last, country.code)))
		return refuse(reason,
		    "the ends of the range have different country codes");
	for (struct range rest = range; range_next(&rest, &part);) {
		if (part.is_block)
			return check_range_end(plan, range.first, reason) &&
			    check_range_end(plan, range.last, reason);
	}
	return true;
}

enum status
spelling_parse(struct range *out, struct blob text,
    const struct dial_plan *plan, struct reason *reason)
{
	const uint8_t *dots = text.len == 0 ?
	    NULL :
	    memmem(text.data, text.len, "..", 2);
	bool is_read;

	*out = (struct range){ 0 };
	if (dots == NULL) {
		out->is_block = text.len > 1 && text.data[text.len - 1] == '*';
		text.len -= out->is_block;
		is_read = read_digits(&out->first, text, out->is_block, plan,
		    reason);
		out->last = out->first;
	} else {
		const struct blob first = { text.data,
			(size_t)(dots - text.data) };
		const struct blob last = { dots + 2, text.len - first.len - 2 };
		is_read = read_digits(&out->first, first, false, plan,
			      reason) &&
		    read_digits(&out->last, last, false, plan, reason) &&
		    check_range(*out, plan, reason);
	}
	return is_read ? OK : ERR_MALFORMED;
}

char *
spelling_format(char out[PHONE_TEXT], struct subject subject)
{
	char digits[TN_DIGITS_MAX + 1];

	(void)tn_digits(digits, subject.tn);
	phone_format(out, digits, subject.is_block);
	if (subject.is_block)
		memcpy(out + strlen(out), "*", 2);
	return out;
}

/*
 * Reads the spellings of numbers, blocks and ranges. All that depends on the
 * country comes from phone.h. What could mean two things is refused.
 */
#include "api/phone/spelling.h"

#include <stdio.h>
#include <string.h>

enum {
	WRITTEN_MAX = 24,        /* digits, with exit code and trunk prefix */
	PLAIN_MAX = 128,         /* bytes of a spelling in ASCII */
	SHORT_END_MAX = 4,       /* digits of an abbreviated end of a range */
	UNKNOWN_COUNTRY_MIN = 7, /* digits */
	DASH = '~',              /* stands for an en or em dash */
};

_Static_assert((int)WRITTEN_MAX < (int)PHONE_TEXT, "the digits fit");

struct written {
	char digits[WRITTEN_MAX + 1];
	uint32_t zeros; /* bit i: digit i is written "(0)" */
	bool has_plus;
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

/* --- characters */

/* What word processors and browsers put into numbers: runs of UTF-8 sequences
 * that differ in their last byte, and their meaning; 0: none. */
static const struct {
	const char *first;
	uint8_t n;
	char ascii;
} typography[] = {
	{ "\t", 1, ' ' }, { "\xc2\xa0", 1, ' ' },              /* no-break space */
	{ "\xc2\xad", 1, 0 },                                  /* soft hyphen */
	{ "\xe2\x80\x80", 11, ' ' },                           /* spaces of all widths */
	{ "\xe2\x80\x8b", 5, 0 },                              /* joiners, and marks of direction */
	{ "\xe2\x80\x90", 3, '-' },                            /* hyphens, figure dash */
	{ "\xe2\x80\x93", 2, DASH }, { "\xe2\x80\xaa", 4, 0 }, /* embeddings */
	{ "\xe2\x80\xaf", 1, ' ' },                            /* narrow no-break space */
	{ "\xe2\x81\xa0", 10, 0 },                             /* word joiner, isolates */
	{ "\xe2\x88\x92", 1, '-' },                            /* minus */
	{ "\xef\xbb\xbf", 1, 0 },                              /* byte order mark */
};

/* @return the length of the first character, if it is in the table; or 0. */
static size_t
read_typography(char *ascii, const uint8_t *text, size_t left)
{
	if (text[0] >= ' ' && text[0] < 0x80)
		return 0;
	for (size_t i = 0; i < sizeof typography / sizeof typography[0]; i++) {
		const char *first = typography[i].first;
		const size_t at = strlen(first) - 1;
		if (at < left && memcmp(text, first, at) == 0 &&
		    (uint8_t)(text[at] - (uint8_t)first[at]) < typography[i].n) {
			*ascii = typography[i].ascii;
			return at + 1;
		}
	}
	return 0;
}

/* Convert a spelling to ASCII, without what surrounds the number: blanks, a
 * spreadsheet's apostrophe, the rest of a URI. @return in buffer, or NULL. */
static char *
make_plain(char buffer[PLAIN_MAX], struct blob text, struct reason *reason)
{
	size_t len = 0;

	for (size_t i = 0; i < text.len;) {
		char c = (char)text.data[i];
		const size_t n = read_typography(&c, text.data + i, text.len - i);
		if (n == 0 && (text.data[i] < ' ' || text.data[i] > '~'))
			c = '?';
		i += n > 0 ? n : 1;
		if (c != 0)
			buffer[len++] = c;
		if (len == PLAIN_MAX) {
			reason_set(reason, "it is too long for a number");
			return NULL;
		}
	}
	while (len > 0 && buffer[len - 1] == ' ')
		len--;
	buffer[len] = '\0';
	char *plain = buffer + strspn(buffer, " '");
	if (begins_with(plain, "sip:"))
		plain[strcspn(plain, "@")] = '\0';
	else if (!begins_with(plain, "tel:"))
		return plain;
	return plain + strlen("tel:");
}

/* Whether a program has written a number as 12015550123.0 or 1.20156E+10. */
static bool
is_float(struct blob text)
{
	size_t i = text.len > 0 && text.data[0] == '+';

	if (memmem(text.data, text.len, "E+", 2) != NULL)
		return true;
	while (i < text.len && text.data[i] >= '0' && text.data[i] <= '9')
		i++;
	if (i + 1 >= text.len || text.data[i++] != '.')
		return false;
	while (i < text.len && text.data[i] == '0')
		i++;
	return i == text.len;
}

static bool
read_written(struct written *out, struct blob text, struct reason *reason)
{
	unsigned n = 0;

	*out = (struct written){ 0 };
	if (is_float(text))
		return refuse(
		    reason, "it is written as a floating-point value: format the column as text");
	for (size_t i = 0; i < text.len; i++) {
		const char c = (char)text.data[i];
		const bool is_inside = n > 0 && i + 1 < text.len;
		if (c == '+' && n == 0 && !out->has_plus) {
			out->has_plus = true;
		} else if (c >= '0' && c <= '9') {
			if (n == WRITTEN_MAX)
				return refuse(reason, "a number has at most 15 digits");
			if (is_inside && memcmp(text.data + i - 1, "(0)", 3) == 0)
				out->zeros |= 1u << n;
			out->digits[n++] = c;
		} else if (strchr(is_inside ? " ()-~/." : " ()", c) == NULL ||
		    (c == '.' && text.data[i + 1] == '.')) {
			reason_set(
			    reason, "character %zu of the number, '%c', is not a digit", i + 1, c);
			return false;
		}
	}
	return n > 0 ||
	    refuse(reason,
		text.len == 0 ? "the number is missing" : "a number has at least one digit");
}

/* Fast path for the rows of a list.
 * @return false: the text has more than digits and a leading '+'. */
static bool
read_bare(struct written *out, struct blob text)
{
	size_t n = 0;

	*out = (struct written){ .has_plus = text.len > 0 && text.data[0] == '+' };
	for (size_t i = out->has_plus; i < text.len; i++) {
		if (n == WRITTEN_MAX || text.data[i] < '0' || text.data[i] > '9')
			return false;
		out->digits[n++] = (char)text.data[i];
	}
	return n > 0;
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

static struct plan_entry
find_entry(const struct dial_plan *plan, const char *digits)
{
	struct tn tn;

	if (plan->find == NULL || tn_parse(&tn, digits, strlen(digits), NULL) != OK)
		return (struct plan_entry){ .depth = 0 };
	return plan->find(plan->arg, tn);
}

/* The lengths that the registry allows, as in phone_length_mask; 0: it names
 * none. */
static uint32_t
pool_lengths(const struct dial_plan *plan, const char *digits)
{
	const struct digits_range pool = find_entry(plan, digits).digits;

	return pool.max == 0 ? 0 : (2u << pool.max) - (1u << pool.min);
}

static uint32_t
country_lengths(const char *digits)
{
	struct country country;

	if (phone_country_of(&country, digits))
		return phone_length_mask(&country, false);
	return (2u << TN_DIGITS_MAX) - (1u << UNKNOWN_COUNTRY_MIN);
}

bool
spelling_fits(struct range range, const struct dial_plan *plan)
{
	char digits[TN_DIGITS_MAX + 1];
	const size_t n = tn_digits(digits, range.first);
	const uint32_t pool = pool_lengths(plan, digits);
	const uint32_t from_here = (pool != 0 ? pool : country_lengths(digits)) >> n;

	return range.is_block ? from_here != 0 : (from_here & 1) != 0;
}

static bool
check_length(const struct dial_plan *plan, const char *digits, struct reason *reason)
{
	const uint32_t pool = pool_lengths(plan, digits);
	const size_t n = strlen(digits);
	const uint32_t lengths = pool != 0 ? pool : country_lengths(digits);

	if ((lengths >> n & 1) != 0)
		return true;
	reason_set(reason, "+%s has too %s digits for its %s", digits,
	    lengths >> n != 0 ? "few" : "many",
	    pool != 0 ? "pool" :
			"country, and no pool allows this length: check its country code, or name "
			"the country");
	return false;
}

bool
spelling_lacks_digit(struct tn number, const struct dial_plan *plan)
{
	char digits[TN_DIGITS_MAX + 1];
	char longer[PHONE_TEXT];
	struct country country;
	const size_t n = tn_digits(digits, number);

	if (!phone_country_of(&country, digits) || phone_length_mask(&country, true) >> n <= 1 ||
	    pool_lengths(plan, digits) != 0)
		return false;
	snprintf(longer, sizeof longer, "%s0", digits);
	return !phone_is_valid(digits) && phone_is_valid(longer);
}

/*
 * With a digit missing at both ends, a plan's range would give its blocks the
 * wrong length. Without a pool, a range may be longer than the library expects,
 * as those for machines often are.
 */
static bool
check_range_end(const struct dial_plan *plan, struct tn end, struct reason *reason)
{
	char digits[TN_DIGITS_MAX + 1];
	struct country country;
	const size_t n = tn_digits(digits, end);

	if (pool_lengths(plan, digits) != 0)
		return check_length(plan, digits, reason);
	if (!phone_country_of(&country, digits) || phone_length_mask(&country, true) >> n <= 1)
		return true;
	if (!spelling_lacks_digit(end, plan))
		return check_length(plan, digits, reason);
	reason_set(
	    reason, "+%s has too few digits for its area, and no pool allows this length", digits);
	return false;
}

/* --- one number or prefix */

/* @param at index of the country code. */
static bool
read_international(char out[PHONE_TEXT], const struct written *written, size_t at,
    const struct dial_plan *plan, struct reason *reason)
{
	struct country country = { 0 };
	uint32_t zeros = written->zeros;

	if (written->digits[at] == '0')
		return refuse(reason,
		    "it begins with 0, which no country code does: write the number with its "
		    "country code, or name the country");
	const char *whole = written->digits + at;
	(void)phone_country_of(&country, whole);
	at += strlen(country.code);
	/* drop a trunk prefix, unless the registry has such numbers */
	if (country.trunk[0] == '0' && begins_with(written->digits + at, country.trunk) &&
	    find_entry(plan, whole).depth <= strlen(country.code)) {
		zeros &= ~(1u << at);
		at += strlen(country.trunk);
		if (written->digits[at] == '\0' || written->digits[at] == '0')
			return refuse(reason, "the area code is missing");
	}
	(void)stpcpy(stpcpy(out, country.code), written->digits + at);
	return zeros == 0 ||
	    refuse(reason,
		"it is not clear whether the 0 in parentheses belongs to the number: write it "
		"without them, or leave it out");
}

/* Whether a country uses numbers that begin with these national digits. */
static bool
is_in_use(const struct country *country, const char *national)
{
	const uint32_t lengths = phone_length_mask(country, false);
	char digits[PHONE_TEXT] = "";

	snprintf(digits, sizeof digits, "%s%.24s", country->code, national);
	for (size_t n = strlen(digits); n < TN_DIGITS_MAX; n++) {
		digits[n] = '2';
		/* the library is slow, even for an impossible length */
		if ((lengths >> (n + 1) & 1) != 0 && phone_is_valid(digits))
			return true;
	}
	return false;
}

/* Read what the library does not: a national prefix, or a number of a length
 * that it does not know. @return false: it is ambiguous. */
static bool
read_national_prefix(char out[PHONE_TEXT], const struct country *country, const char *digits)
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

	snprintf(national, sizeof national, "%s%.24s", plan->country.code, digits);
	return begins_with(digits, plan->country.code) && check_length(plan, digits, NULL) &&
	    check_length(plan, national, NULL);
}

/* Read what is dialled in the plan's country. */
static bool
read_dialled(char out[PHONE_TEXT], const struct written *written, bool is_prefix,
    const struct dial_plan *plan, struct reason *reason)
{
	const struct country *country = &plan->country;
	const char *digits = written->digits;
	bool is_clear;

	if (!is_prefix && !begins_with(digits, "00") && phone_read_national(out, country, digits) &&
	    (country->trunk[0] != '0' || out[strlen(country->code)] != '0')) {
		is_clear = !is_ambiguous(plan, digits);
	} else {
		const size_t n = phone_exit_code_len(country, digits);
		if (n > 0 || begins_with(digits, "00"))
			return read_international(out, written, n > 0 ? n : 2, plan, reason);
		is_clear = read_national_prefix(out, country, digits);
	}
	/* where there is a trunk prefix, no area code begins with 0 */
	if (is_clear && written->zeros == 0 &&
	    (country->trunk[0] == '\0' || out[strlen(country->code)] != '0'))
		return true;
	return refuse(reason,
	    "it is not clear where the national number begins: write + before the country code");
}

/* --- without '+': national, or E.164? */

enum reading { INTERNATIONAL, NATIONAL, AMBIGUOUS };

/* How much speaks for a reading. */
enum evidence { WRONG_LENGTH, RIGHT_LENGTH, IN_USE, IN_REGISTRY };

static enum evidence
weigh_number(const struct dial_plan *plan, const char *digits)
{
	if (!check_length(plan, digits, NULL))
		return WRONG_LENGTH;
	if (pool_lengths(plan, digits) != 0)
		return IN_REGISTRY;
	return phone_is_valid(digits) ? IN_USE : RIGHT_LENGTH;
}

/* @param home has the registry's country, as in the next function. */
static enum reading
choose_for_number(const struct written *written, const struct dial_plan *home)
{
	const struct country *country = &home->country;
	const char *digits = written->digits;
	const bool has_code = begins_with(digits, country->code);
	const uint32_t lengths = phone_length_mask(country, true) >> strlen(digits);
	char national[PHONE_TEXT];

	/* nearly all rows of an import end here, at no cost */
	if (has_code && (lengths & 1) != 0 &&
	    (country->trunk[0] != '\0' || (lengths >> strlen(country->code) & 1) == 0))
		return INTERNATIONAL;
	if (has_code) {
		snprintf(national, sizeof national, "%s%s", country->code, digits);
		if (!phone_is_valid(national))
			return INTERNATIONAL;
	} else if (!read_dialled(national, written, false, home, NULL)) {
		return INTERNATIONAL;
	}
	const enum evidence here = weigh_number(home, national);
	const enum evidence abroad = weigh_number(home, digits);
	/* a typing error, a new area code, or an Italian 0 that was lost */
	if (here == RIGHT_LENGTH && abroad < IN_USE && country->trunk[0] != '0')
		return AMBIGUOUS;
	if (here == WRONG_LENGTH || here < abroad)
		return INTERNATIONAL;
	/* where people write a trunk prefix, its absence speaks against it */
	if (has_code || country->trunk[0] == '0')
		return here > abroad && abroad < IN_USE ? NATIONAL : AMBIGUOUS;
	return abroad == IN_REGISTRY ? AMBIGUOUS : NATIONAL;
}

/* No length helps here, so only the registry can make a prefix national. */
static enum reading
choose_for_prefix(const struct written *written, const struct dial_plan *home)
{
	const struct country *country = &home->country;
	const char *digits = written->digits;
	char national[PHONE_TEXT];
	struct country other;

	const bool is_known = phone_country_of(&other, digits);
	/* 212 is the code of Morocco, and an area code of New York */
	const bool is_country =
	    strcmp(digits, other.code) == 0 && (strlen(digits) < 3 || country->trunk[0] == '0');
	if (begins_with(digits, country->code) || is_country || pool_lengths(home, digits) != 0 ||
	    !read_national_prefix(national, country, digits) ||
	    !is_in_use(country, national + strlen(country->code)))
		return INTERNATIONAL;
	if (pool_lengths(home, national) != 0)
		return country->trunk[0] == '0' ? AMBIGUOUS : NATIONAL;
	if (country->trunk[0] == '0' && is_known && is_in_use(&other, digits + strlen(other.code)))
		return INTERNATIONAL;
	return AMBIGUOUS;
}

/* @param plan gets the registry's country if it has none. */
static enum reading
choose_reading(const struct written *written, bool is_prefix, struct dial_plan *plan)
{
	if (written->has_plus)
		return INTERNATIONAL;
	if (plan->country.code[0] != '\0')
		return NATIONAL;
	if (plan->home != NULL)
		plan->country = plan->home(plan->arg);
	if (plan->country.code[0] == '\0')
		return INTERNATIONAL;
	if (written->digits[0] == '0')
		return NATIONAL;
	return is_prefix ? choose_for_prefix(written, plan) : choose_for_number(written, plan);
}

/* Find the number or prefix that some digits stand for. */
static bool
interpret(struct tn *out, const struct written *written, bool is_prefix,
    const struct dial_plan *given, struct reason *reason)
{
	struct dial_plan plan = *given;
	char digits[PHONE_TEXT];
	bool is_read = false;

	const enum reading reading = choose_reading(written, is_prefix, &plan);
	const bool has_00 = !written->has_plus && begins_with(written->digits, "00");
	if (reading == NATIONAL)
		is_read = read_dialled(digits, written, is_prefix, &plan, reason);
	else if (reading == INTERNATIONAL)
		is_read = read_international(digits, written, has_00 ? 2 : 0, &plan, reason);
	else
		reason_set(reason,
		    "it could be +%s, or national in +%s: write + and the country code, or name "
		    "the country",
		    written->digits, plan.country.code);
	if (!is_read || tn_parse(out, digits, strlen(digits), reason) != OK)
		return false;
	if (is_prefix)
		return true;
	/* a national number of a wrong length may be none at all */
	const uint32_t lengths = plan.lengths | country_lengths(digits);
	if (reading == INTERNATIONAL &&
	    ((lengths >> tn_count(*out) & 1) != 0 || pool_lengths(&plan, digits) != 0))
		return true;
	return check_length(&plan, digits, reason);
}

static bool
read_digits(struct tn *out, struct blob text, bool is_prefix, const struct dial_plan *plan,
    struct reason *reason)
{
	struct written written;

	return read_written(&written, text, reason) &&
	    interpret(out, &written, is_prefix, plan, reason);
}

enum status
spelling_parse_prefix(
    struct tn *out, struct blob text, const struct dial_plan *plan, struct reason *reason)
{
	char buffer[PLAIN_MAX];
	const char *plain = make_plain(buffer, text, reason);

	if (plain == NULL)
		return ERR_MALFORMED;
	text = blob_of_text(plain);
	text.len -= text.len > 1 && text.data[text.len - 1] == '*';
	return read_digits(out, text, true, plan, reason) ? OK : ERR_MALFORMED;
}

/* --- ranges */

static bool
check_range(struct range range, const struct dial_plan *plan, struct reason *reason)
{
	char first[TN_DIGITS_MAX + 1];
	char last[TN_DIGITS_MAX + 1];
	struct country country;
	struct subject part;

	if (tn_digits(first, range.first) != tn_digits(last, range.last))
		return refuse(reason, "the ends of the range differ in length: write both in full");
	if (strcmp(first, last) > 0)
		return refuse(reason, "the range ends before it begins");
	if (first[0] != last[0] ||
	    (strncmp(first, last, 3) != 0 && phone_country_of(&country, first) &&
		!begins_with(last, country.code)))
		return refuse(reason, "the ends of the range have different country codes");
	for (struct range rest = range; range_next(&rest, &part);) {
		if (part.is_block)
			return check_range_end(plan, range.first, reason) &&
			    check_range_end(plan, range.last, reason);
	}
	return true;
}

/* @param at, len the separator in the text. */
static bool
read_range(struct range *out, const char *text, const char *at, size_t len,
    const struct dial_plan *plan, struct reason *reason)
{
	const char *last = at + len + strspn(at + len, " ");
	const size_t n = strlen(last);
	char full[TN_TEXT_MAX];

	out->is_block = false;
	if (!read_digits(&out->first, (struct blob){ (const uint8_t *)text, (size_t)(at - text) },
		false, plan, reason))
		return false;
	if (at[0] != '.' && at[-1] == ' ' && n > 0 && n <= SHORT_END_MAX &&
	    n < tn_count(out->first) && strspn(last, "0123456789") == n) {
		tn_format(full, out->first);
		memcpy(full + strlen(full) - n, last, n);
		last = full;
	}
	if (at[0] == '.' && n <= SHORT_END_MAX && n < tn_count(out->first))
		return refuse(reason, "write both ends of the range in full");
	return read_digits(&out->last, blob_of_text(last), false, plan, reason) &&
	    check_range(*out, plan, reason);
}

/* Whether a text ends as "4500 - 99" does, and would be a range of numbers. */
static bool
is_round_range(const char *text, const struct dial_plan *plan)
{
	const char *at = strstr(text, "0 - 9");
	struct subject block;
	struct range range;

	return at != NULL && read_range(&range, text, at + 2, 1, plan, NULL) &&
	    spelling_fits(range, plan) && range_next(&range, &block) && range_size(range) == 0;
}

/* A hyphen is punctuation if that gives a number, and else separates a range.
 * For a dash between blanks, as the console writes it, it is the reverse. */
static bool
read_plain(struct range *out, const char *text, const struct dial_plan *plan, struct reason *reason)
{
	struct blob whole = blob_of_text(text);
	struct range range = { 0 };
	const char *at;

	if ((at = strstr(text, "..")) != NULL || (at = strstr(text, "to ")) != NULL)
		return read_range(out, text, at, 2, plan, reason);
	if ((at = strstr(text, " ~ ")) != NULL) {
		const bool is_range = read_range(out, text, at + 1, 1, plan, reason);
		if (is_range || spelling_fits(*out, plan))
			return is_range;
	}
	out->is_block = whole.len > 1 && text[whole.len - 1] == '*';
	whole.len -= out->is_block;
	const bool is_read = read_digits(&out->first, whole, out->is_block, plan, reason);
	out->last = out->first;
	at = strpbrk(text, "-~");
	if (at == NULL)
		return is_read;
	if (is_read && spelling_fits(*out, plan))
		return !is_round_range(text, plan) ||
		    refuse(reason,
			"it could be an extension or a range: remove the hyphen, or write 'to' in "
			"its place");
	for (; at != NULL; at = strpbrk(at + 1, "-~")) {
		if (read_range(&range, text, at, 1, plan, NULL) && spelling_fits(range, plan)) {
			*out = range;
			return true;
		}
	}
	return is_read;
}

enum status
spelling_parse(
    struct range *out, struct blob text, const struct dial_plan *plan, struct reason *reason)
{
	char buffer[PLAIN_MAX];
	struct written written;

	*out = (struct range){ 0 };
	if (read_bare(&written, text)) {
		const bool is_read = interpret(&out->first, &written, false, plan, reason);
		out->last = out->first;
		return is_read ? OK : ERR_MALFORMED;
	}
	const char *plain = make_plain(buffer, text, reason);
	return plain != NULL && read_plain(out, plain, plan, reason) ? OK : ERR_MALFORMED;
}

char *
spelling_format(char out[PHONE_TEXT], struct subject subject)
{
	char digits[TN_DIGITS_MAX + 1];

	const size_t n = tn_digits(digits, subject.tn);
	/* such as the prefix of a pool */
	const bool is_short = (country_lengths(digits) >> n & 1) == 0;
	phone_format(out, digits, subject.is_block || is_short);
	if (subject.is_block)
		memcpy(out + strlen(out), "*", 2);
	return out;
}

/*
 * Reads numbers, blocks and ranges as people write them (their "spellings"). Everything that
 * depends on the country comes from phone.h. A text that could mean two things is refused.
 *
 * A trunk prefix is what callers dial before a national number, usually 0. An exit code is what
 * they dial before a country code, such as 00.
 */
#include "phone/spelling.h"

#include "base/text.h"
#include "model/numbering.h"
#include "phone/shared_plan.h"

#include <stdio.h>
#include <string.h>

enum {
	WRITTEN_MAX = 24, /* digits, with exit code and trunk prefix */
	PLAIN_MAX = 128,  /* bytes of a spelling in ASCII */
	/* If no country is known, a number without '+' needs at least this many digits to be read
	 * as E.164. Most national numbers have fewer. */
	BARE_DIGITS_MIN = 11,
	/* The least number of digits in a number whose country code is unknown. */
	UNKNOWN_COUNTRY_MIN = 7,
};

_Static_assert((int)WRITTEN_MAX < (int)PHONE_TEXT, "the digits fit");

struct written {
	char digits[WRITTEN_MAX + 1];
	uint32_t zeros; /* bit i is set if digit i is written as "(0)" */
	bool has_plus;
	bool has_marks; /* the text has blanks or punctuation */
};

static bool
refuse(struct reason *reason, const char *text)
{
	reason_set(reason, "%s", text);
	return false;
}

/* --- characters */

/* Characters that word processors and browsers put into numbers. A row covers `n` consecutive
 * characters from `first`, whose UTF-8 sequences differ only in the last byte. Each is replaced
 * with `ascii`, or dropped if that is 0. */
static const struct {
	const char *first;
	uint8_t n;
	char ascii;
} typography[] = {
	{ "\t", 1, ' ' }, { "\xc2\xa0", 1, ' ' }, /* no-break space */
	{ "\xc2\xad", 1, 0 },                     /* soft hyphen */
	{ "\xe2\x80\x80", 11, ' ' },              /* spaces of all widths */
	{ "\xe2\x80\x8b", 5, 0 },                 /* joiners, and marks of direction */
	{ "\xe2\x80\x90", 5, '-' },               /* hyphens and dashes */
	{ "\xe2\x80\xaa", 4, 0 },                 /* embeddings */
	{ "\xe2\x80\xaf", 1, ' ' },               /* narrow no-break space */
	{ "\xe2\x81\xa0", 10, 0 },                /* word joiner, isolates */
	{ "\xe2\x88\x92", 1, '-' },               /* minus */
	{ "\xef\xbb\xbf", 1, 0 },                 /* byte order mark */
};

/* If the text begins with a character of the table `typography`, set *ascii to its replacement and
 * return its length in bytes. Otherwise return 0. */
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

/* Convert a spelling to ASCII, and strip what surrounds the number: blanks, a spreadsheet's leading
 * apostrophe, the scheme sip: or tel:, and the @host of a SIP URI.
 * @return a pointer into buffer, or NULL if the text is too long. */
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
	if (text_begins_with(plain, "sip:"))
		plain[strcspn(plain, "@")] = '\0';
	else if (!text_begins_with(plain, "tel:"))
		return plain;
	return plain + strlen("tel:");
}

static bool
read_written(struct written *out, struct blob text, struct reason *reason)
{
	unsigned n = 0;

	*out = (struct written){ 0 };
	if (text_is_float(text))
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
		} else if (strchr(is_inside ? " ()-/." : " ()", c) == NULL ||
		    (c == '.' && text.data[i + 1] == '.')) {
			reason_set(
			    reason, "character %zu of the number, '%c', is not a digit", i + 1, c);
			return false;
		} else {
			out->has_marks = true;
		}
	}
	return n > 0 ||
	    refuse(reason,
		text.len == 0 ? "the number is missing" : "a number has at least one digit");
}

/* Read a text that has only digits, perhaps after a '+'. This is the fast path for the rows of a
 * large file.
 * @return false if the text has any other form. */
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

/* Return the lengths that the registry's pool or block allows at these digits, or 0 if it defines
 * none. Bit n stands for n digits. */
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

static bool
is_possible(const char *digits)
{
	return (country_lengths(digits) >> strlen(digits) & 1) != 0;
}

unsigned
phone_only_length(struct tn prefix)
{
	char digits[TN_DIGITS_MAX + 1];

	(void)tn_digits(digits, prefix);
	const uint32_t lengths = country_lengths(digits);
	for (unsigned n = 1; n <= TN_DIGITS_MAX; n++) {
		if (lengths == 1u << n)
			return n;
	}
	return 0;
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

/* The allowed length that is nearest to n; 0 if there is none. */
static size_t
nearest_length(uint32_t lengths, size_t n)
{
	size_t below = 0;

	for (size_t i = 1; i <= TN_DIGITS_MAX; i++) {
		if ((lengths >> i & 1) == 0)
			continue;
		if (i > n)
			return below == 0 || i - n <= n - below ? i : below;
		below = i;
	}
	return below;
}

void
spelling_note_default_length(struct reason *reason, struct tn number, const struct dial_plan *plan)
{
	char digits[TN_DIGITS_MAX + 1];

	if (reason == NULL || plan->is_unchecked || tn_count(number) == 0)
		return;
	const size_t n = tn_digits(digits, number);
	const unsigned length = phone_only_length(number);
	/* The registry does not store where a length came from, so compare the two. */
	if (length == 0 || length == n || pool_lengths(plan, digits) != 1u << length)
		return;
	const struct reason refusal = *reason;
	reason_set(reason,
	    "%s (libphonenumber's length for this country; if it is outdated, the authority can "
	    "set digits= at the block or pool)",
	    refusal.text);
}

static bool
check_length(const struct dial_plan *plan, const char *digits, struct reason *reason)
{
	const uint32_t pool = pool_lengths(plan, digits);
	const size_t n = strlen(digits);
	const uint32_t lengths = pool != 0 ? pool : country_lengths(digits);
	struct country country;
	struct tn number;

	if ((lengths >> n & 1) != 0)
		return true;
	/* Report the difference in length, which is the same whether or not the reader counts
	 * the country code. */
	const size_t nearest = nearest_length(lengths, n);
	const size_t gap = nearest > n ? nearest - n : n - nearest;
	if (nearest == 0) {
		reason_set(reason, "+%s belongs to no known country or pool", digits);
		return false;
	}
	const char *place = "its block or pool";
	if (pool == 0 && phone_country_of(&country, digits))
		place = "its country, according to libphonenumber; if that is outdated, the "
			"authority can set digits= at a pool";
	else if (pool == 0)
		place = "a telephone number";
	reason_set(reason, "+%s is %zu digit%s too %s for %s", digits, gap, gap == 1 ? "" : "s",
	    nearest > n ? "short" : "long", place);
	if (tn_parse(&number, digits, n, NULL) == OK)
		spelling_note_default_length(reason, number, plan);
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
 * Check the length of one end of a range. A range in a regulator's file sets the length of the
 * numbers in its blocks, so that length would be wrong if both ends lacked a digit. Where no pool
 * sets the length, the numbers may be longer than libphonenumber expects, as machine-to-machine
 * numbers often are.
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
	reason_set(reason,
	    "+%s has too few digits for its area, according to libphonenumber, and no pool allows "
	    "this length",
	    digits);
	return false;
}

/* --- Step 1: reading. These functions never consult the registry. */

/* Read a number in international form, and drop a trunk prefix that is written as "(0)".
 * @param at the index of the country code in written->digits. */
static bool
read_international(
    char out[PHONE_TEXT], const struct written *written, size_t at, struct reason *reason)
{
	struct country country;
	uint32_t zeros = written->zeros;

	if (written->digits[at] == '0')
		return refuse(
		    reason, "no country code begins with 0: write + and the country code");
	if (zeros == 0) {
		strcpy(out, written->digits + at);
		return true;
	}
	(void)phone_country_of(&country, written->digits + at);
	at += strlen(country.code);
	if (strcmp(country.trunk, "0") == 0 && (zeros >> at & 1) != 0) {
		zeros &= ~(1u << at++);
		if (written->digits[at] == '\0')
			return refuse(reason, "the area code is missing");
	}
	(void)stpcpy(stpcpy(out, country.code), written->digits + at);
	return zeros == 0 ||
	    refuse(reason,
		"it is not clear whether the 0 in parentheses belongs to the number: remove "
		"the parentheses if it does, or the (0) if not");
}

/* Read digits without '+' that begin with the country's own code. They may still be a national
 * number: in Italy (+39), 393 123 4567 is a mobile number. */
static bool
read_with_code(char out[PHONE_TEXT], const struct written *written, const struct country *country,
    struct reason *reason)
{
	snprintf(out, PHONE_TEXT, "%s%s", country->code, written->digits);
	if (written->zeros != 0 || !is_possible(out))
		return read_international(out, written, 0, reason);
	const bool is_national = phone_is_valid(out);
	if (is_national != phone_is_valid(written->digits))
		return is_national || read_international(out, written, 0, reason);
	reason_set(reason, "it may or may not include the country code: write +%s or +%s",
	    written->digits, out);
	return false;
}

static bool
read_dialed(char out[PHONE_TEXT], const struct written *written, const struct country *country,
    struct reason *reason)
{
	const char *digits = written->digits;

	if (written->zeros == 0 && phone_read_national(out, country, digits)) {
		char *national = out + strlen(country->code);
		/* libphonenumber keeps the trunk prefix 0 if it finds the number too short, so
		 * remove it here. */
		if (strcmp(country->trunk, "0") == 0 && digits[0] == '0' &&
		    strcmp(national, digits) == 0)
			strcpy(national, digits + 1);
		/* Accept a 0 after the country code only in a country without a trunk prefix, such
		 * as Italy, and only if the text begins with a single 0. A leading 00 may be
		 * another country's exit code. */
		if (national[0] != '0' ||
		    (digits[0] == '0' && digits[1] != '0' && country->trunk[0] == '\0'))
			return true;
	} else {
		const size_t n = phone_exit_code_len(country, digits);
		if (n > 0)
			return read_international(out, written, n, reason);
	}
	reason_set(reason, "no number is dialed like this in %s: write + and the country code",
	    country->region);
	return false;
}

/* Convert written digits to E.164 by the five rules in doc/reference/api-conventions.md, "Accept
 * numbers as people dial them". The first rule that fits applies. */
static bool
apply_rules(char out[PHONE_TEXT], const struct written *written, struct spelling *spelling,
    const struct country *country, struct reason *reason)
{
	const char *digits = written->digits;
	const bool is_prefix = spelling->range.is_block;

	if (written->has_plus || (country->code[0] == '1' && digits[0] == '1'))
		return read_international(out, written, 0, reason);
	if (country->code[0] == '\0' && !written->has_marks && digits[0] != '0' &&
	    (is_prefix || strlen(digits) >= BARE_DIGITS_MIN))
		return read_international(out, written, 0, reason);
	if (is_prefix)
		return refuse(reason,
		    "a block or prefix begins with + and the country code; a PBX is a range, "
		    "FIRST..LAST");
	if (country->code[0] == '\0') {
		spelling->advice = ADVICE_COUNTRY;
		return refuse(reason, "the registry has no country: write + and the country code");
	}
	if (text_begins_with(digits, country->code))
		return read_with_code(out, written, country, reason);
	return read_dialed(out, written, country, reason);
}

/* Convert the written digits of a number, a prefix or one end of a range, and note in `spelling`
 * whether they were written as they are dialed. */
static bool
interpret(struct tn *out, struct spelling *spelling, const struct written *written,
    const struct country *country, struct reason *reason)
{
	char digits[PHONE_TEXT];

	if (!apply_rules(digits, written, spelling, country, reason))
		return false;
	spelling->is_dialed |= !written->has_plus && strcmp(digits, written->digits) != 0;
	return tn_parse(out, digits, strlen(digits), reason) == OK;
}

static bool
read_end(struct tn *out, struct spelling *spelling, struct blob text, const struct country *country,
    struct reason *reason)
{
	struct written written;

	return read_written(&written, text_trim(text), reason) &&
	    interpret(out, spelling, &written, country, reason);
}

/* Read a range FIRST..LAST. @param dots points to the ".." in the text. */
static bool
read_range(struct spelling *out, const char *text, const char *dots, const struct country *country,
    struct reason *reason)
{
	const struct blob head = { (const uint8_t *)text, (size_t)(dots - text) };
	struct range *range = &out->range;
	char first[TN_DIGITS_MAX + 1];
	char last[TN_DIGITS_MAX + 1];
	struct country shared;
	struct reason why;

	if (!read_end(&range->first, out, head, country, reason))
		return false;
	if (!read_end(&range->last, out, blob_of_text(dots + 2), country, &why)) {
		reason_set(reason, "write both ends of the range in full; %.300s", why.text);
		return false;
	}
	if (tn_digits(first, range->first) != tn_digits(last, range->last))
		return refuse(reason, "the ends of the range differ in length: write both in full");
	if (strcmp(first, last) > 0)
		return refuse(reason, "the range ends before it begins");
	if (first[0] != last[0] ||
	    (phone_country_of(&shared, first) && !text_begins_with(last, shared.code)))
		return refuse(reason, "the ends of the range have different country codes");
	return true;
}

/* Read a number, or a prefix with or without '*'. */
static bool
read_single(
    struct spelling *out, struct blob text, const struct country *country, struct reason *reason)
{
	if (text.len > 1 && text.data[text.len - 1] == '*') {
		out->range.is_block = true;
		text.len--;
	}
	const bool is_read = read_end(&out->range.first, out, text, country, reason);
	out->range.last = out->range.first;
	return is_read;
}

/* Count the digits after the last '-' or '/'. Return 0 if the text has neither. */
static unsigned
count_suffix(const char *plain)
{
	unsigned n = 0;

	for (size_t i = strlen(plain); i-- > 0;) {
		if (plain[i] == '-' || plain[i] == '/')
			return n;
		n += plain[i] >= '0' && plain[i] <= '9';
	}
	return 0;
}

enum status
spelling_read(
    struct spelling *out, struct blob text, const struct country *country, struct reason *reason)
{
	char buffer[PLAIN_MAX];
	struct written written;

	*out = (struct spelling){ 0 };
	if (read_bare(&written, text)) {
		const bool is_read = interpret(&out->range.first, out, &written, country, reason);
		out->range.last = out->range.first;
		return is_read ? OK : ERR_MALFORMED;
	}
	const char *plain = make_plain(buffer, text, reason);
	if (plain == NULL)
		return ERR_MALFORMED;
	const char *dots = strstr(plain, "..");
	if (dots != NULL)
		return read_range(out, plain, dots, country, reason) ? OK : ERR_MALFORMED;
	if (!read_single(out, blob_of_text(plain), country, reason))
		return ERR_MALFORMED;
	if (!out->range.is_block)
		out->n_suffix = count_suffix(plain);
	return OK;
}

/* --- Step 2: checking. These functions accept or refuse a number, but never change its digits. */

/* Refuse a trunk zero after the country code, as in +49 030..., unless libphonenumber or the
 * registry knows such numbers. A pool for the whole country is no evidence that they exist. */
static bool
check_trunk_zero(const struct dial_plan *plan, const char *digits, struct reason *reason)
{
	struct country country;

	(void)phone_country_of(&country, digits);
	if (country.trunk[0] != '0')
		return true;
	const size_t at = strlen(country.code);
	if (!text_begins_with(digits + at, country.trunk) || find_entry(plan, digits).depth > at ||
	    phone_is_valid(digits))
		return true;
	reason_set(reason, "the trunk prefix %s must not follow a country code: write +%s%s",
	    country.trunk, country.code, digits + at + strlen(country.trunk));
	return false;
}

/* Check a number that was written as it is dialed. A lost zero or area code can turn it into
 * another number of a possible length. So libphonenumber or the registry must know the number,
 * unless the country has only one length. */
static bool
check_dialed(struct spelling *spelling, struct tn number, const struct dial_plan *plan,
    struct reason *reason)
{
	char digits[TN_DIGITS_MAX + 1];
	const size_t n = tn_digits(digits, number);
	const bool is_single = spelling->range.first.packed == spelling->range.last.packed;

	/* The numbers of a PBX need not have the lengths of their block. So accept a valid
	 * single number, and let the rules decide. */
	if (pool_lengths(plan, digits) != 0)
		return check_length(plan, digits, reason) || (is_single && phone_is_valid(digits));
	if (phone_is_valid(digits))
		return true;
	if (phone_only_length(number) == n) {
		spelling->is_unknown = true;
		return true;
	}
	if (is_possible(digits) || (plan->lengths >> n & 1) != 0)
		reason_set(reason,
		    "no such number is known in %s: check its length and area code, or write +%s "
		    "if that is right",
		    plan->country.region, digits);
	else
		reason_set(reason,
		    "it has too %s digits for a number dialed in %s, according to libphonenumber: "
		    "correct it, or write + and the country code",
		    nearest_length(country_lengths(digits), n) > n ? "few" : "many",
		    plan->country.region);
	return false;
}

static bool
check_end(
    struct spelling *spelling, struct tn end, const struct dial_plan *plan, struct reason *reason)
{
	char digits[TN_DIGITS_MAX + 1];
	const size_t n = tn_digits(digits, end);

	if (!check_trunk_zero(plan, digits, reason))
		return false;
	if (spelling->is_dialed)
		return check_dialed(spelling, end, plan, reason);
	return spelling->range.is_block || (plan->lengths >> n & 1) != 0 || is_possible(digits) ||
	    pool_lengths(plan, digits) != 0 || check_length(plan, digits, reason);
}

/* Improve the reason for a refused range in an open numbering plan, by suggesting the range of the
 * length that the pool or block allows. For example, if the client wrote ...000 to ...299 where
 * numbers are one digit shorter, suggest ...00 to ...29. */
static void
advise_regular_length(struct reason *reason, struct range range, const struct dial_plan *plan)
{
	char digits[TN_DIGITS_MAX + 1];
	char text[RANGE_TEXT];
	const unsigned n = (unsigned)tn_digits(digits, range.first);

	if (!plan_is_open(range.first) || range_size(range) == 1)
		return;
	const unsigned regular = (unsigned)nearest_length(pool_lengths(plan, digits), n);
	if (regular == 0 || regular == n)
		return;
	const unsigned kept = n < regular ? n : regular;
	range.first = range_of_block(tn_prefix(range.first, kept), regular).first;
	range.last = range_of_block(tn_prefix(range.last, kept), regular).last;
	reason_set(reason, "numbers there have %u digits: check the range, or write it as %s",
	    regular, range_format(text, range));
}

static bool
check_ends(struct spelling *spelling, const struct dial_plan *plan, struct reason *reason)
{
	const struct range range = spelling->range;
	struct subject part;

	if (!check_end(spelling, range.first, plan, reason))
		return false;
	if (range.first.packed == range.last.packed)
		return true;
	if (!check_end(spelling, range.last, plan, reason))
		return false;
	for (struct range rest = range; range_next(&rest, &part);) {
		if (part.is_block)
			return check_range_end(plan, range.first, reason) &&
			    check_range_end(plan, range.last, reason);
	}
	return true;
}

/* Refuse a number that is dialed like a national one, but has another country code. A number that
 * is written with '+' is not checked, because the registry may have stored it under the wrong
 * country code, and clients must be able to name it. */
static bool
check_shared_plan(const struct spelling *spelling, struct reason *reason)
{
	const struct range range = spelling->range;
	char digits[TN_DIGITS_MAX + 1];
	char first[PHONE_TEXT];
	char last[PHONE_TEXT];

	if (!spelling->is_dialed)
		return true;
	(void)tn_digits(digits, range.first);
	const bool is_first_foreign = shared_plan_correct(first, digits);
	if (!is_first_foreign && range.first.packed == range.last.packed)
		return true;
	(void)tn_digits(digits, range.last);
	const bool is_last_foreign = shared_plan_correct(last, digits);
	if (is_first_foreign != is_last_foreign)
		return refuse(reason, "the ends of the range have different country codes");
	if (!is_first_foreign)
		return true;
	const bool is_range = range.first.packed != range.last.packed;
	reason_set(reason,
	    "it is dialed like a national number, but has another country code: write +%s%s%s",
	    first, is_range ? "..+" : "", is_range ? last : "");
	return false;
}

static enum status
spelling_check(struct spelling *spelling, const struct dial_plan *plan, struct reason *reason)
{
	if (!check_shared_plan(spelling, reason))
		return ERR_MALFORMED;
	if (plan->is_unchecked || check_ends(spelling, plan, reason))
		return OK;
	advise_regular_length(reason, spelling->range, plan);
	return ERR_MALFORMED;
}

bool
spelling_is_ambiguous(const struct spelling *spelling, struct reason *reason)
{
	const unsigned n_suffix = spelling->n_suffix;
	char digits[TN_DIGITS_MAX + 1];
	char head[TN_DIGITS_MAX + 1];

	if (n_suffix == 0 || n_suffix >= tn_count(spelling->range.first))
		return false;
	const size_t n_head = tn_digits(digits, spelling->range.first) - n_suffix;
	const char *suffix = digits + n_head;
	(void)tn_digits(head, tn_prefix(spelling->range.first, (unsigned)n_head));
	if (!is_possible(head))
		return false;
	if (strcmp(suffix, "0") == 0) {
		reason_set(reason,
		    "this may be a whole PBX or only its switchboard: write the range of its "
		    "extensions, such as +%s00..+%s29, or +%s if it has none",
		    head, head, digits);
		return true;
	}
	if (!phone_is_valid(head))
		return false;
	/* If the text is a range, its end is the number with its last digits replaced by the
	 * suffix. */
	char last[TN_DIGITS_MAX + 2] = "LAST";
	if (n_suffix < n_head && strcmp(suffix, head + n_head - n_suffix) > 0)
		snprintf(last, sizeof last, "+%.*s%s", (int)(n_head - n_suffix), head, suffix);
	reason_set(reason,
	    "this may be one number or a range: write +%s for the number, or +%s..%s for the range",
	    digits, head, last);
	return true;
}

bool
spelling_is_letterhead(const struct spelling *spelling, struct reason *reason)
{
	const struct tn number = spelling->range.first;

	return spelling->n_suffix == 1 && plan_is_open(number) &&
	    tn_digit(number, tn_count(number) - 1) == 0 && spelling_is_ambiguous(spelling, reason);
}

/* --- both steps */

/* Read a text like 0113 496 0xxx, in which each x stands for any digit.
 * @param n_digits out: the length of the numbers that it stands for.
 * @return false if the text has another form. */
static bool
read_masked(struct tn *prefix, unsigned *n_digits, struct blob text, const struct country *country)
{
	char buffer[PLAIN_MAX];
	char *plain = make_plain(buffer, text, NULL);
	struct spelling first = { 0 };
	unsigned n_masked = 0;

	if (plain == NULL)
		return false;
	for (size_t i = strlen(plain); i-- > 0 && strchr("xX -.", plain[i]) != NULL;) {
		if (plain[i] == 'x' || plain[i] == 'X') {
			plain[i] = '0';
			n_masked++;
		}
	}
	if (n_masked == 0 || !read_single(&first, blob_of_text(plain), country, NULL) ||
	    tn_count(first.range.first) <= n_masked)
		return false;
	*n_digits = tn_count(first.range.first);
	*prefix = tn_prefix(first.range.first, *n_digits - n_masked);
	return true;
}

/* If the text has a form like 0113 496 0xxx, which could mean a block or a PBX's range, set the
 * reason to say how each is written.
 * @return false if the text has another form. */
static bool
advise_block(struct spelling *spelling, struct reason *reason, struct blob text,
    const struct country *country)
{
	char block[TN_TEXT_MAX];
	char range[RANGE_TEXT];
	struct tn prefix;

	if (!read_masked(&prefix, &spelling->block_digits, text, country))
		return false;
	reason_set(reason,
	    "x is not a digit: write %s for one subscriber's numbers, or %s* for a block",
	    range_format(range, range_of_block(prefix, spelling->block_digits)),
	    tn_format(block, prefix));
	return true;
}

/* If a refused text may have been meant as a range, append to the reason how a range is written. */
static void
advise_range(struct reason *reason, struct blob text)
{
	char buffer[PLAIN_MAX];
	const char *plain = make_plain(buffer, text, NULL);
	struct written written;

	if (reason == NULL || plain == NULL || strstr(plain, "..") != NULL)
		return;
	(void)read_written(&written, blob_of_text(plain), NULL);
	if (strstr(plain, " to ") != NULL || strstr(plain, " - ") != NULL ||
	    (strchr(plain, '-') != NULL && strlen(written.digits) >= BARE_DIGITS_MIN)) {
		const struct reason why = *reason;
		reason_set(reason, "%.400s; a range is written FIRST..LAST", why.text);
	}
}

enum status
spelling_parse(
    struct spelling *out, struct blob text, const struct dial_plan *plan, struct reason *reason)
{
	enum status status = spelling_read(out, text, &plan->country, reason);

	if (status == OK)
		status = spelling_check(out, plan, reason);
	if (status == OK)
		return OK;
	if (!advise_block(out, reason, text, &plan->country))
		advise_range(reason, text);
	return status;
}

/*
 * Find the national part of a prefix that is written without '+'. If the country's trunk prefix
 * begins with 0, it must be written, as in "020 7946". In other countries, the digits must not
 * begin like the country code or the trunk prefix: the Italian 393 may or may not include +39.
 * @return the digits that follow the country code, or NULL if they are not clear.
 */
static const char *
find_national_part(const char *digits, const struct country *country)
{
	enum { NANP_AREA_DIGITS = 3 };
	const char *national = digits;

	if (country->code[0] == '\0' || text_begins_with(digits, "00") ||
	    phone_exit_code_len(country, digits) > 0)
		return NULL;
	if (country->trunk[0] == '0') {
		if (!text_begins_with(digits, country->trunk))
			return NULL;
		national += strlen(country->trunk);
	} else if (text_begins_with(digits, country->code) ||
	    (country->trunk[0] != '\0' && text_begins_with(digits, country->trunk))) {
		return NULL;
	}
	/* In +1, digits that are too few for an area code are more probably a country code. */
	if (strlen(national) < (country->code[0] == '1' ? NANP_AREA_DIGITS : 1))
		return NULL;
	return national[0] == '0' && country->trunk[0] != '\0' ? NULL : national;
}

/* Read a prefix in national form. @return false if the text has another form. */
static bool
read_national_prefix(
    struct tn *out, struct written *written, const char *plain, const struct country *country)
{
	const struct blob text = { (const uint8_t *)plain, strcspn(plain, "*") };
	char digits[PHONE_TEXT];

	if (strlen(plain) > text.len + 1 || !read_written(written, text, NULL) || written->has_plus)
		return false;
	const char *national = find_national_part(written->digits, country);
	if (national == NULL)
		return false;
	snprintf(digits, sizeof digits, "%s%s", country->code, national);
	return tn_parse(out, digits, strlen(digits), NULL) == OK;
}

/* Whether a number that is dialed with these digits first can lie outside `prefix`. That is so
 * where callers dial more than the trunk prefix: the Argentine mobile 011 15 2345-6789 is
 * +54 9 11 2345-6789. libphonenumber does this only to whole numbers, so try each length. */
static bool
leads_elsewhere(struct tn prefix, const struct written *written, const struct country *country)
{
	char expected[TN_DIGITS_MAX + 1];
	char dialed[WRITTEN_MAX + 1] = "";
	char number[PHONE_TEXT];

	(void)tn_digits(expected, prefix);
	for (size_t n = (size_t)(stpcpy(dialed, written->digits) - dialed); n <= TN_DIGITS_MAX;
	    n++) {
		dialed[n] = '2';
		/* libphonenumber keeps the trunk prefix of a number that it finds too short. */
		if (phone_read_national(number, country, dialed) &&
		    strcmp(number + strlen(country->code), dialed) != 0 && is_possible(number) &&
		    !text_begins_with(number, expected))
			return true;
	}
	return false;
}

/* Refuse a national prefix that would not contain the numbers which are dialed like it. Also refuse
 * one whose written digits also begin foreign numbers of the registry, as
 * "4420" does in a registry of the US that has London's numbers too. */
static bool
check_national_prefix(struct tn prefix, const struct written *written, const struct dial_plan *plan,
    struct reason *reason)
{
	const struct spelling dialed = { .range = { prefix, prefix, true }, .is_dialed = true };
	char national[TN_TEXT_MAX];

	if (leads_elsewhere(prefix, written, &plan->country))
		return refuse(reason,
		    "it may include digits that are only dialed, such as a mobile or carrier "
		    "prefix: "
		    "write + and the country code");
	if (plan->is_unchecked || written->digits[0] == '0' ||
	    find_entry(plan, written->digits).depth == 0)
		return check_shared_plan(&dialed, reason);
	reason_set(reason, "it may or may not include a country code: write +%s or %s",
	    written->digits, tn_format(national, prefix));
	return false;
}

enum status
spelling_parse_prefix(
    struct tn *out, struct blob text, const struct dial_plan *plan, struct reason *reason)
{
	struct spelling prefix = { .range.is_block = true };
	struct written written;
	char buffer[PLAIN_MAX];
	const char *plain = make_plain(buffer, text, reason);

	if (plain != NULL && read_national_prefix(out, &written, plain, &plan->country))
		return check_national_prefix(*out, &written, plan, reason) ? OK : ERR_MALFORMED;
	if (plain == NULL || !read_single(&prefix, blob_of_text(plain), &plan->country, reason))
		return ERR_MALFORMED;
	*out = prefix.range.first;
	return spelling_check(&prefix, plan, reason);
}

/* --- abbreviated ranges */

/* Read the end of a range that begins with `first`. It is either a whole number, or the digits that
 * replace the last ones of `first`. */
static bool
read_abbreviated_end(
    struct tn *out, struct tn first, const char *text, const struct dial_plan *plan)
{
	char digits[TN_DIGITS_MAX + 1];
	const size_t n = tn_digits(digits, first);
	struct spelling whole;
	struct written written;

	if (spelling_read(&whole, blob_of_text(text), &plan->country, NULL) == OK &&
	    tn_count(whole.range.first) == n) {
		*out = whole.range.first;
		return true;
	}
	if (!read_written(&written, text_trim(blob_of_text(text)), NULL) || written.has_plus ||
	    strlen(written.digits) >= n)
		return false;
	strcpy(digits + n - strlen(written.digits), written.digits);
	return tn_parse(out, digits, n, NULL) == OK;
}

/* Try to read `head` and `tail` as the two ends of a range. */
static bool
read_abbreviated(
    struct range *out, struct blob head, const char *tail, const struct dial_plan *plan)
{
	char text[RANGE_TEXT];
	struct spelling spelling;
	struct reason unused;

	if (spelling_parse(&spelling, head, plan, &unused) != OK || spelling.range.is_block ||
	    range_size(spelling.range) != 1)
		return false;
	*out = spelling.range;
	return read_abbreviated_end(&out->last, out->first, tail, plan) &&
	    tn_compare(out->first, out->last) < 0 &&
	    spelling_parse(&spelling, blob_of_text(range_format(text, *out)), plan, &unused) == OK;
}

/* Dashes, slashes, dots and words such as "to" or "bis" can stand between the ends of a range. */
static bool
is_range_mark(char c)
{
	return strchr("0123456789 ()+*", c) == NULL;
}

/* A dash or other mark may be part of a number, or may separate the ends of the range. So try
 * several runs of marks as the separator. Start from the right, which gives the shortest second
 * end. */
bool
spelling_suggest_range(struct range *out, struct blob text, const struct dial_plan *plan)
{
	enum { SEPARATORS_TRIED = 3 };
	char buffer[PLAIN_MAX];
	const char *plain = make_plain(buffer, text, NULL);
	size_t at = plain != NULL ? strlen(plain) : 0;
	unsigned n_digits;
	struct tn prefix;

	if (read_masked(&prefix, &n_digits, text, &plan->country)) {
		*out = range_of_block(prefix, n_digits);
		return true;
	}
	for (unsigned i = 0; i < SEPARATORS_TRIED && at > 0; i++) {
		while (at > 0 && !is_range_mark(plain[at - 1]))
			at--;
		const char *tail = plain + at;
		while (at > 0 && (is_range_mark(plain[at - 1]) || plain[at - 1] == ' '))
			at--;
		if (read_abbreviated(out, (struct blob){ (const uint8_t *)plain, at }, tail, plan))
			return true;
	}
	return false;
}

/* Read a text like "020 7946 0000-0999", whose ends are those of one block, and which cannot be one
 * number of its country. Any other short range remains a guess, because the digits after the dash
 * could be an extension or a PIN. */
static bool
read_round_range(struct range *out, const char *plain, const struct country *country)
{
	enum { ROUND_NUMBERS_MIN = 100 };
	const struct dial_plan no_registry = { .country = *country };
	const struct blob text = blob_of_text(plain);
	struct spelling whole;
	struct subject block;

	if (plain[strspn(plain, "0123456789 ()+-./")] != '\0' || strchr(plain, '-') == NULL ||
	    (spelling_read(&whole, text, country, NULL) == OK &&
		spelling_fits(whole.range, &no_registry)) ||
	    !spelling_suggest_range(out, text, &no_registry))
		return false;
	struct range rest = *out;
	return range_size(rest) >= ROUND_NUMBERS_MIN && range_next(&rest, &block) &&
	    !range_next(&rest, &block);
}

enum status
spelling_parse_typed(
    struct spelling *out, struct blob text, const struct dial_plan *plan, struct reason *reason)
{
	char buffer[PLAIN_MAX];
	char in_full[RANGE_TEXT];
	const char *plain = make_plain(buffer, text, NULL);
	struct range range;

	if (plain != NULL && read_round_range(&range, plain, &plan->country))
		text = blob_of_text(range_format(in_full, range));
	const enum status status = spelling_parse(out, text, plan, reason);
	if (status == OK || !out->range.is_block ||
	    spelling_parse_prefix(&range.first, text, plan, reason) != OK)
		return status;
	*out = (struct spelling){ .range = { range.first, range.first, true } };
	return OK;
}

/* --- writing */

void
spelling_describe_unknown(struct reason *out, struct range range)
{
	char text[RANGE_TEXT];

	reason_set(out,
	    "%s: no such number is known in its country: check the area code, and write it with + "
	    "if it is right",
	    range_format(text, range));
}

char *
spelling_format(char out[PHONE_TEXT], struct subject subject)
{
	char digits[TN_DIGITS_MAX + 1];

	(void)tn_digits(digits, subject.tn);
	/* Digits that are too few for a number, such as a pool's prefix, are grouped as a
	 * prefix. */
	const bool is_short = !is_possible(digits);
	phone_format(out, digits, subject.is_block || is_short);
	if (subject.is_block)
		memcpy(out + strlen(out), "*", 2);
	return out;
}

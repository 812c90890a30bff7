/*
 * Numbers, blocks and ranges as people write them: digits with spaces, '-',
 * '.', '/' and parentheses between them.
 *
 *	+44 20 7946 0123, +44 (0)20 7946 0123
 *	020 7946 0123                    in the country GB
 *	+44 20 7946*                     a block
 *	+442079460100..+442079460149     a range; each end is spelled in full
 *
 * The meaning of a text depends only on that text and one stated country. The
 * registry's contents can get a number refused, but never make it another one.
 * So there are two steps, and only the second sees the registry: spelling_read
 * finds the digits, and spelling_parse also decides whether to accept them.
 *
 * Any thread may call these functions.
 */
#ifndef PHONE_SPELLING_H
#define PHONE_SPELLING_H

#include "model/advice.h"
#include "model/attribute.h"
#include "model/range.h"
#include "phone/phone.h"

/* What the registry has at or around a number or prefix. */
struct plan_entry {
	struct digits_range digits; /* of its numbers; max 0: unknown */
	unsigned depth;             /* digits of the innermost name or pool; 0: none */
};

/* What a spelling is read and checked against. All zero: an empty registry. */
struct dial_plan {
	struct country country; /* of numbers without '+' */
	uint32_t lengths;       /* lengths that the caller vouches for: bit n for n digits */
	bool is_unchecked;      /* accept whatever has been read */
	struct plan_entry (*find)(void *arg, struct tn number);
	void *arg;
};

struct spelling {
	struct range range;
	bool is_dialed; /* an end was national, or had an exit code */
	/* Of a single number: the digits after its last '-' or '/'; 0: it has neither. */
	unsigned n_suffix;
	/* spelling_parse sets this if a dialed number is accepted only because it has the right
	 * length for its country. Warn before storing such a number (spelling_describe_unknown). */
	bool is_unknown;
	enum advice advice; /* after an error, the advice that goes with its reason */
	/* After an error of spelling_parse: the length that a text like 0113 496 0xxx implies. */
	unsigned block_digits;
};

/*
 * Find the number, block or range that a text stands for, by the five rules of doc/guides/api.md.
 * @param country may be empty.
 * @return OK; ERR_MALFORMED with reason, which says how to write it.
 */
MUST_CHECK enum status spelling_read(
    struct spelling *out, struct blob text, const struct country *country, struct reason *reason);

/*
 * Read a text, and refuse what is probably a typing error. Where the registry defines lengths,
 * checking the length of a number in E.164 form is left to the registry's rules. Elsewhere the
 * length must be one of the country's.
 * @return as spelling_read.
 */
MUST_CHECK enum status spelling_parse(
    struct spelling *out, struct blob text, const struct dial_plan *plan, struct reason *reason);

/*
 * Whether a valid number is followed by '-' or '/' and more digits. People write both an extension
 * and a range like that: 0720 880020-29. The suffix 0 stands for a switchboard, or for the whole
 * PBX.
 * @param reason if so, says how to write either meaning.
 */
bool spelling_is_ambiguous(const struct spelling *spelling, struct reason *reason);

/* Like spelling_is_ambiguous, but only for the suffix 0 in an open plan, as in 030 231251-0.
 * Such a number can be looked up, but a change must refuse it, because it would leave the
 * extensions behind. */
bool spelling_is_letterhead(const struct spelling *spelling, struct reason *reason);

/*
 * Find the range that a text probably abbreviates, such as "020 7946 0100-0129",
 * "(11) 3333-0100 a 0129" or "020 7946 01xx". This is a guess, so show it to a person and never
 * store it unasked.
 * @return false: the text has none of these forms, or its end is not above its beginning.
 */
bool spelling_suggest_range(struct range *out, struct blob text, const struct dial_plan *plan);

/* Write the warning for a spelling with is_unknown. */
void spelling_describe_unknown(struct reason *out, struct range range);

/* Whether a number or range has an allowed length. The registry's lengths apply if it has any
 * there, and otherwise the country's. A block fits if its prefix is no longer than the greatest
 * allowed length. */
bool spelling_fits(struct range range, const struct dial_plan *plan);

/* Whether a number is one digit too short for its area, and no pool defines its length. */
bool spelling_lacks_digit(struct tn number, const struct dial_plan *plan);

/* Parse the first digits of numbers, with or without '*'.
 * @return as spelling_parse. */
MUST_CHECK enum status spelling_parse_prefix(
    struct tn *out, struct blob text, const struct dial_plan *plan, struct reason *reason);

/* Find the least and greatest length of the numbers with a prefix, by its
 * country alone. The prefix itself is not one of them.
 * @return false: the country is unknown, or has no longer numbers. */
bool phone_lengths(struct digits_range *out, struct tn prefix);

/* The length of all numbers of a prefix's country. @return 0: it has several, or is unknown. */
unsigned phone_only_length(struct tn prefix);

/* Write "+44 20 7946 0123" or "+44 20 7946*". @return out. */
char *spelling_format(char out[PHONE_TEXT], struct subject subject);

#endif

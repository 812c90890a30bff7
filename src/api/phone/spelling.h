/*
 * Numbers, blocks and ranges as people write them: digits with spaces, '-',
 * '.', '/' and parentheses between them.
 *
 *	+44 20 7946 0123, 0044 20 7946 0123, +44 (0)20 7946 0123
 *	442079460123                     unless the caller names a country
 *	020 7946 0123                    in the country GB
 *	+44 20 7946*, 020 7946*          a block
 *	+442079460100..+442079460149     a range; each end is spelled in full
 *	+44 20 7946 0100 - 0149          after a dash, the last digits suffice
 *	+49 30 23125 - 200               one number, since it has a right length
 *
 * Any thread may call these functions.
 */
#ifndef API_PHONE_SPELLING_H
#define API_PHONE_SPELLING_H

#include "api/phone/phone.h"
#include "model/attribute.h"
#include "model/range.h"

/* What the registry has at or around a number or prefix. */
struct plan_entry {
	struct digits_range digits; /* of its numbers; max 0: unknown */
	unsigned depth;             /* digits of the innermost name or pool; 0: none */
};

/* What a spelling is read against. All zero: an empty registry. */
struct dial_plan {
	struct country country; /* as the caller names it */
	uint32_t lengths;       /* that the caller vouches for: bit n for n digits */
	struct plan_entry (*find)(void *arg, struct tn number);
	struct country (*home)(void *arg); /* the registry's, or empty */
	void *arg;
};

/*
 * Parse a number, block or range. Where the registry has lengths, its rules
 * check them. Elsewhere the length must be one of the country's.
 * @return OK; ERR_MALFORMED with reason.
 */
MUST_CHECK enum status spelling_parse(
    struct range *out, struct blob text, const struct dial_plan *plan, struct reason *reason);

/* Whether a number or range has a right length, by the registry or else by its
 * country; and whether a block is no longer than that. */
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

/* Write "+44 20 7946 0123" or "+44 20 7946*". @return out. */
char *spelling_format(char out[PHONE_TEXT], struct subject subject);

#endif

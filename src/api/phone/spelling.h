/*
 * Numbers, blocks and ranges as people write them: digits with spaces, '-',
 * '.', '/' and parentheses between them.
 *
 *	+44 20 7946 0123, 0044 20 7946 0123, +44 (0)20 7946 0123
 *	442079460123                     if no country is given
 *	020 7946 0123                    in the country GB
 *	+44 20 7946*, 020 7946*          a block
 *	+442079460100..+442079460149     a range; each end is spelled in full
 *
 * Any thread may call these functions.
 */
#ifndef API_PHONE_SPELLING_H
#define API_PHONE_SPELLING_H

#include "api/phone/phone.h"
#include "model/attribute.h"
#include "model/range.h"

/* What a spelling is read against. All zero: no country and no pools. */
struct dial_plan {
	struct country country; /* of numbers without '+' */
	/* The length that the pools give a number; max 0: none. May be NULL. */
	struct digits_range (*pool_digits)(void *arg, struct tn number);
	void *arg;
};

/*
 * Parse a number, block or range.
 *
 * Where a typing error could pass for other numbers, the length must fit the
 * pool, or else the country: in ranges, national numbers and numbers with
 * punctuation. Plain E.164 is left to the rules, and costs no library call.
 *
 * @return OK; ERR_MALFORMED with reason.
 */
MUST_CHECK enum status spelling_parse(struct range *out, struct blob text,
    const struct dial_plan *plan, struct reason *reason);

/* Parse the first digits of numbers, with or without '*'.
 * @return as spelling_parse. */
MUST_CHECK enum status spelling_parse_prefix(struct tn *out, struct blob text,
    const struct dial_plan *plan, struct reason *reason);

/* Find the least and greatest length of the numbers with a prefix, by its
 * country alone. The prefix itself is not one of them.
 * @return false: the country is unknown, or has no longer numbers. */
bool phone_lengths(struct digits_range *out, struct tn prefix);

/* Write "+44 20 7946 0123" or "+44 20 7946*". @return out. */
char *spelling_format(char out[PHONE_TEXT], struct subject subject);

#endif

/*
 * A spelling is a number, block or range as people write it: digits with spaces, '-', '.', '/' and
 * parentheses between them.
 *
 *	+44 20 7946 0123, +44 (0)20 7946 0123
 *	020 7946 0123                    in the country GB
 *	+44 20 7946*                     a block
 *	+442079460100..+442079460149     a range; each end is spelled in full
 *
 * The meaning of a text depends only on that text and one stated country. The registry's contents
 * can cause a text to be refused, but never change which number it stands for. So there are two
 * steps, and only the second sees the registry: spelling_read finds the digits, and spelling_parse
 * also decides whether to accept them.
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
	/* The lengths of the numbers there. `max` is 0 if the registry does not define them. */
	struct digits_range digits;
	/* The number of digits of the longest stored number, block or pool that is at or around the
	 * number, or 0 if there is none. */
	unsigned depth;
};

/* The context in which a spelling is read and checked. A zeroed struct stands for an empty registry
 * without a country. */
struct dial_plan {
	struct country country; /* the country of numbers that are written without '+' */
	/* Lengths that the caller knows to be right, even if the country has no such numbers. Bit n
	 * stands for n digits. */
	uint32_t lengths;
	bool is_unchecked; /* skip the checks of lengths and trunk prefixes */
	struct plan_entry (*find)(void *arg, struct tn number);
	void *arg;
};

struct spelling {
	struct range range;
	/* The number, or an end of the range, was written as it is dialed: in national form, or
	 * with an exit code such as 00. */
	bool is_dialed;
	/* For a single number, this is the count of digits after its last '-' or '/'. It is 0 if
	 * the text has neither character, or is a block or range. */
	unsigned n_suffix;
	/* spelling_parse sets this if a dialed number is accepted only because it has the right
	 * length for its country. Warn before storing such a number (spelling_describe_unknown). */
	bool is_unknown;
	enum advice advice; /* after an error, the advice that goes with its reason */
	/* If spelling_parse has refused a text such as 0113 496 0xxx, this is the length of the
	 * numbers that the text stands for. */
	unsigned block_digits;
};

/*
 * Find the number, block or range that a text stands for, by the rules in
 * doc/reference/api-conventions.md, "Accept numbers as people dial them".
 * @param country may be empty.
 * @return OK; ERR_MALFORMED with reason, which says how to write it.
 */
enum status spelling_read(
    struct spelling *out, struct blob text, const struct country *country, struct reason *reason);

/*
 * Read a text, and refuse what is probably a typing error. A number must have one of its country's
 * lengths, unless a pool or block defines the lengths there. In that case a single number that is
 * written in E.164 form may have any length, because the registry's rules check it later.
 * @return as spelling_read.
 */
enum status spelling_parse(
    struct spelling *out, struct blob text, const struct dial_plan *plan, struct reason *reason);

/*
 * Like spelling_parse, for a text that a person has typed, and whose reading that person will see.
 * Such a text may also be a block in national form, such as "020 7946*", or a short range that
 * covers exactly one block, such as "020 7946 0000-0999".
 * @return as spelling_read.
 */
enum status spelling_parse_typed(
    struct spelling *out, struct blob text, const struct dial_plan *plan, struct reason *reason);

/*
 * Whether a valid number is followed by '-' or '/' and more digits. This is ambiguous. For example,
 * 0720 880020-29 may be the extension 29, or the range from ...20 to ...29. The suffix 0 is
 * ambiguous too, since it stands either for a switchboard or for the whole PBX.
 * @param reason if true is returned, this says how to write either meaning.
 */
bool spelling_is_ambiguous(const struct spelling *spelling, struct reason *reason);

/*
 * Whether a number has the ambiguous suffix 0, as companies print it on letterheads (030 231251-0),
 * and is in an open numbering plan, where callers can append digits. Such a number can be looked
 * up. But a change must refuse it, because it would affect only the switchboard and not the
 * extensions.
 * @param reason as in spelling_is_ambiguous.
 */
bool spelling_is_letterhead(const struct spelling *spelling, struct reason *reason);

/*
 * Find the range that a text probably abbreviates, such as "020 7946 0100-0129",
 * "(11) 3333-0100 a 0129" or "020 7946 01xx". This is a guess, so show it to a person and never
 * store it unasked.
 * @return false if the text has none of these forms, or if the range would not end above its
 * beginning.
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

/* Parse a prefix of numbers, such as "+44 20" or "+44 20*". It may be in national form where that
 * is clear: "020" in GB, or "201 555" in the US.
 * @return the same as spelling_parse. */
enum status spelling_parse_prefix(
    struct tn *out, struct blob text, const struct dial_plan *plan, struct reason *reason);

/* Find the least and greatest length of the numbers with a prefix, according to libphonenumber and
 * regardless of the registry. Only numbers that are longer than the prefix count.
 * @return false if the country is unknown, or has no longer numbers. */
bool phone_lengths(struct digits_range *out, struct tn prefix);

/* If all numbers in the country of a prefix have the same length, return that length. Return 0 if
 * the country has several lengths, or is unknown. */
unsigned phone_only_length(struct tn prefix);

/* Add a note to the refusal of a number's length, if its block or pool has the one length that
 * libphonenumber gives for the country. Blocks and pools get that length by default, and the
 * library may be older than the country's numbering plan. In any other case `reason` is unchanged.
 * Any thread that may call plan->find may call this function. */
void spelling_note_default_length(
    struct reason *reason, struct tn number, const struct dial_plan *plan);

/* Write "+44 20 7946 0123" or "+44 20 7946*". @return out. */
char *spelling_format(char out[PHONE_TEXT], struct subject subject);

#endif

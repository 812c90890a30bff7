/*
 * A telephone number (TN, RFC 8396 2) or a number prefix: 1 to 15 digits
 * including the country code (ITU-T E.164 6.1), packed into 64 bits. Any such
 * digit string is valid here; pools and rules/ determine which numbers exist.
 * This file also converts numbers to and from owner names.
 *
 *	bits 63..60  number of digits, 1 to 15; 0: the empty number
 *	bits 59..56  first digit, 55..52 second, ...; unused ones are 0
 */
#ifndef DNS_TN_H
#define DNS_TN_H

#include "base/status.h"

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

enum {
	TN_DIGITS_MAX = 15,
	TN_TEXT_MAX = 17, /* '+', 15 digits, NUL */
};

struct tn {
	uint64_t packed;
};

struct reason;

/*
 * Read a number or prefix that begins with its country code, with or without '+'. Spaces and
 * punctuation between digits are ignored, but "(0" is refused, as in "+44 (0)20". phone/spelling.h
 * reads national spellings.
 *
 * @return OK; ERR_MALFORMED with reason, ERR_TOO_LONG with reason above 15 digits. Then *out is
 * unchanged.
 */
MUST_CHECK enum status tn_parse(
    struct tn *out, const char *text, size_t len, struct reason *reason);

/* Format as in "+12015550123". @param out TN_TEXT_MAX bytes. @return out. */
char *tn_format(char *out, struct tn tn);

/* Format without the '+'. @return number of digits. */
size_t tn_digits(char out[TN_DIGITS_MAX + 1], struct tn tn);

/* Number of digits; 0 for the empty number. */
static inline unsigned
tn_count(struct tn tn)
{
	return (unsigned)(tn.packed >> 60);
}

/* Digit i, counted from 0 in dialing order. */
static inline unsigned
tn_digit(struct tn tn, unsigned i)
{
	return (unsigned)(tn.packed >> (56 - 4 * i)) & 15u;
}

/* Make a number of its digits.
 * @param digits four bits each, the last digit lowest. @param count 0 to 15. */
static inline struct tn
tn_of_nibbles(uint64_t digits, unsigned count)
{
	return (struct tn){ (uint64_t)count << 60 | digits << 4 * (TN_DIGITS_MAX - count) };
}

/* The first n digits, in the form that tn_of_nibbles expects. */
static inline uint64_t
tn_nibbles(struct tn tn, unsigned n)
{
	return (tn.packed & UINT64_MAX >> 4) >> 4 * (TN_DIGITS_MAX - n);
}

/* Append a digit. @return false if there are 15 already. */
bool tn_push(struct tn *tn, unsigned digit);

/* Append the same digit until tn has n_digits, or is full. */
struct tn tn_pad(struct tn tn, unsigned digit, unsigned n_digits);

/* The digits as a decimal number. */
uint64_t tn_to_integer(struct tn tn);

/* Does tn begin with the digits of prefix? Each number begins with itself and
 * with the empty number. */
bool tn_is_prefix(struct tn prefix, struct tn tn);

/* The first n digits of tn, which has at least n. */
struct tn tn_prefix(struct tn tn, unsigned n);

/* Compare in dialing order, a prefix first. @return -1, 0 or 1. */
int tn_compare(struct tn a, struct tn b);

/*
 * Conversion between numbers and owner names. RFC 6116 3.2 reverses the digits
 * and makes each a label. Owners (dns/name.h) reverse the labels again, so they
 * have the digits in dialing order: the owner of +12 is 01 '1' 01 '2'.
 */

enum { E164_NAME_MAX = 2 * TN_DIGITS_MAX }; /* bytes */

/*
 * Read a number from the start of an owner, up to the first label that is not a
 * single digit, and at most 15 digits.
 * @param out the empty number if the first label is not a digit.
 * @return number of bytes read, 2 for each digit.
 */
size_t e164_name_read(struct tn *out, const uint8_t *owner, size_t len);

/* Write the owner of a number.
 * @param out E164_NAME_MAX bytes. @return number of bytes, 2 for each digit. */
size_t e164_name_write(uint8_t *out, struct tn tn);

#endif

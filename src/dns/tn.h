/*
 * A telephone number (TN, RFC 8396 2) or a number prefix: 1 to 15 digits including the country code
 * (ITU-T E.164 6.1), packed into 64 bits. Any such digit string is valid here; the registry's rules
 * (rules/) determine which numbers exist. This file also converts numbers to and from owner names.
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
 * punctuation between digits are ignored, except that "(0" is refused: the 0 in "+44 (0)20" is not
 * part of the international number. To read a number in a national format, use phone/spelling.h.
 *
 * @return OK; ERR_MALFORMED; ERR_TOO_LONG if there are more than 15 digits. An error sets the
 * reason, and leaves *out unchanged.
 */
enum status tn_parse(struct tn *out, const char *text, size_t len, struct reason *reason);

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

/* Build a number from digits of four bits each, with the last digit in the lowest bits. For
 * example, 0x1201 with a count of 4 is +1201.
 * @param count 0 to 15. */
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

/* Append `digit` repeatedly until the number has n_digits digits, or the maximum of 15. */
struct tn tn_pad(struct tn tn, unsigned digit, unsigned n_digits);

/* The digits as a decimal number. */
uint64_t tn_to_integer(struct tn tn);

/* Does tn begin with the digits of prefix? Each number begins with itself and
 * with the empty number. */
bool tn_is_prefix(struct tn prefix, struct tn tn);

/* The first n digits of tn, which has at least n. */
struct tn tn_prefix(struct tn tn, unsigned n);

/* Compare digit by digit, with a prefix before its longer numbers: +1 < +10 < +2.
 * @return -1, 0 or 1. */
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

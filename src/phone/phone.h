/*
 * What libphonenumber knows about the countries' numbering plans. Registrars may have different
 * versions of it, so neither the validation of changes nor the zone's contents may depend on it.
 *
 * Numbers are strings of digits that begin with the country code, unless they
 * are called national. Any thread may call these functions. Most take tens of
 * microseconds.
 */
#ifndef PHONE_PHONE_H
#define PHONE_PHONE_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

enum { PHONE_TEXT = 40 }; /* bytes of any result, including the NUL */

struct country {
	char region[4]; /* ISO 3166: "GB"; "001" for global services */
	char code[4];   /* such as "44", or "" if there is no country */
	char trunk[8];  /* what national callers dial first: "0", or "" */
};

/* Find a country by a name such as "GB", "gb", "44" or "+44".
 * @return false if the name is unknown, or is the code of a global service such as +800. */
bool phone_country_named(struct country *out, const char *name);

/* Find the country whose code a number or prefix begins with. If several countries share the code,
 * this is the main one, such as the US for +1.
 * @return false, with *out empty, if there is none. */
bool phone_country_of(struct country *out, const char *digits);

/* Return the possible lengths of a country's numbers, including the country code. Bit n is set if a
 * number can have n digits.
 * @param only_subscribers count only fixed-line and mobile numbers. */
uint32_t phone_length_mask(const struct country *country, bool only_subscribers);

/* Whether a number is in a part of its country's plan that is in use. */
bool phone_is_valid(const char *digits);

/* Return the length of the exit code (the international call prefix, such as 00 or 011) at the
 * start of what is dialed in a country, or 0 if there is none. */
size_t phone_exit_code_len(const struct country *country, const char *dialed);

/* Convert a complete number, as it is dialed within a country, to digits that begin with the
 * country code.
 * @return false if the call is international, or if libphonenumber cannot read the number. */
bool phone_read_national(char out[PHONE_TEXT], const struct country *country, const char *dialed);

/* Group the digits of a number or prefix: "+44 20 7946 0123" (ITU-T E.123). */
void phone_format(char out[PHONE_TEXT], const char *digits, bool is_prefix);

#endif

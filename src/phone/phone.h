/*
 * What libphonenumber knows about the countries' numbering plans. Registrars
 * may have different versions of it, so the rules and the zone never ask it.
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
	char code[4];   /* "44"; "": there is no country */
	char trunk[8];  /* what national callers dial first: "0", or "" */
};

/* Find a country by "GB", "gb", "44" or "+44". @return false: unknown, or a global service. */
bool phone_country_named(struct country *out, const char *name);

/* Find the main country of the code that a number or prefix begins with.
 * @return false: there is none, and *out is empty. */
bool phone_country_of(struct country *out, const char *digits);

/* The lengths of a country's numbers, with its code: bit n for n digits.
 * @param only_subscribers count only fixed-line and mobile numbers. */
uint32_t phone_length_mask(const struct country *country, bool only_subscribers);

/* Whether a number is in a part of its country's plan that is in use. */
bool phone_is_valid(const char *digits);

/* The length of the international call prefix, such as 00 or 011, at the start
 * of what is dialed in a country; 0: there is none. */
size_t phone_exit_code_len(const struct country *country, const char *dialed);

/* Convert a complete number as it is dialed in a country.
 * @return false: the call is international, or the library cannot read it. */
bool phone_read_national(char out[PHONE_TEXT], const struct country *country, const char *dialed);

/* Group the digits of a number or prefix: "+44 20 7946 0123" (ITU-T E.123). */
void phone_format(char out[PHONE_TEXT], const char *digits, bool is_prefix);

#endif

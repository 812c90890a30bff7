/*
 * The registry's country determines how numbers without '+' are read. It is stored as one TXT
 * record at _country, with an ISO 3166 code such as "US". Only the API interprets it. Any thread
 * may call these functions.
 */
#ifndef MODEL_COUNTRY_H
#define MODEL_COUNTRY_H

#include <stdbool.h>

struct arena;
struct blob;
struct request_rr;

#define COUNTRY_EXPECTED "expected a country such as US, GB or DE"

enum { COUNTRY_LEN = 2, COUNTRY_TEXT = COUNTRY_LEN + 1 }; /* COUNTRY_TEXT includes the NUL */

extern const struct blob country_owner;

/* Parse a country code in upper or lower case. "UK" is taken for "GB".
 * @return false if no country with a numbering plan has this code. */
bool country_parse(char out[COUNTRY_TEXT], const char *text);

#ifndef __cplusplus /* C++ would need the definition of struct request_rr */
/* Make the change that adds the record, in arena. @param code COUNTRY_LEN capital letters. */
struct request_rr country_change(struct arena *arena, const char *code);
#endif

/* Find the country code in the records at country_owner.
 * @return false unless there is exactly one TXT record, and its code is valid. */
bool country_read(char out[COUNTRY_TEXT], struct blob rrsets);

#endif

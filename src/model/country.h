/*
 * The registry's country, in which numbers without '+' are read: one TXT record at _country, with
 * a code of ISO 3166 such as "US". Only the API interprets it. Any thread may call these functions.
 */
#ifndef MODEL_COUNTRY_H
#define MODEL_COUNTRY_H

#include <stdbool.h>

struct arena;
struct blob;
struct request_rr;

#define COUNTRY_EXPECTED "expected a country such as US, GB or DE"

enum { COUNTRY_LEN = 2, COUNTRY_TEXT = COUNTRY_LEN + 1 }; /* letters; bytes with NUL */

extern const struct blob country_owner;

/* Read a code in either case. @return false: no country with a numbering plan has it. */
bool country_parse(char out[COUNTRY_TEXT], const char *text);

#ifndef __cplusplus /* which would need the definition of the result */
/* Make the change that adds the record, in arena. @param code COUNTRY_LEN capital letters. */
struct request_rr country_change(struct arena *arena, const char *code);
#endif

/* Find the code in the records at country_owner. @return false: there is not exactly one. */
bool country_read(char out[COUNTRY_TEXT], struct blob rrsets);

#endif

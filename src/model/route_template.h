/*
 * A route template is a SIP URI in which {number}, {digits} and {lastN} stand for the dialed
 * number, as in sip:{number}@sbc.example.com. {number} includes the plus sign, {digits} omits it,
 * and {lastN} is only the last N digits. A template lets a client route calls without knowing NAPTR
 * records or regular expressions. Any thread may call these functions.
 */
#ifndef MODEL_ROUTE_TEMPLATE_H
#define MODEL_ROUTE_TEMPLATE_H

#include "base/bytes.h"

#include <stdbool.h>

enum {
	/* A template's NAPTR record has order 100 (the high 16 bits) and preference 10. */
	ROUTE_RANK = 100 << 16 | 10,
	ROUTE_RDATA_MAX = 16 + 255,   /* bytes */
	ROUTE_TEXT_MAX = 4 * 255 + 1, /* bytes, with NUL */
};

/*
 * Write the rdata of the NAPTR record for a template. The URI itself is checked later, in
 * src/rules.
 * @param text a template, in which \1 is short for {number}; or a whole regular
 * expression, which begins with '!'. A template may be in angle brackets, and its scheme in
 * upper case.
 * @param out has space for ROUTE_RDATA_MAX bytes.
 * @return NULL on success, or else what is wrong with the template.
 */
const char *route_template_encode(struct writer *out, struct blob text);

/* Whether text is a template, and not a regular expression, that gives a valid
 * URI for numbers of any length and with any digits. */
bool route_template_fits_all(struct blob text);

/* Get the template that a NAPTR record stands for. @return false if no template expresses it. */
bool route_template_decode(char out[ROUTE_TEXT_MAX], struct blob rdata);

/*
 * If a NAPTR record has the pattern of {lastN}, return N, and otherwise 0. For a number with fewer
 * than N digits, such a record gives either no route, or a route that includes the number's plus
 * sign.
 */
unsigned route_template_digits_needed(struct blob rdata);

/* As route_template_decode, but succeed only if encoding the template gives exactly this record
 * again. The API shows such a record as `route`, and all others as `naptr`. */
bool route_template_exact(char out[ROUTE_TEXT_MAX], struct blob rdata);

#endif

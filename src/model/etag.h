/*
 * The entity tag of a number or block (RFC 9110 8.8.3): a hash of what a reader
 * sees there. A look-up returns it, and the rules test it as a prerequisite
 * (rules/update/prereq.h), so every registrar must compute the same one. TTLs, the PIN
 * itself and failed attempts do not affect it.
 *
 *	 0 16  hash of the public values, in hexadecimal
 *	16 16  hash of the private values, only for a reader who may see them
 *
 * The API appends a hyphen and a hash of its whole answer to the tag. A conditional change
 * (If-Match) ignores that suffix.
 *
 * Any thread may call this.
 */
#ifndef MODEL_ETAG_H
#define MODEL_ETAG_H

#include "model/rrset.h"

enum {
	ETAG_PUBLIC_LEN = 16,                /* characters */
	ETAG_TEXT = 2 * ETAG_PUBLIC_LEN + 1, /* bytes, with NUL */
};

/* The encoded records at a number's own private names. */
struct etag_private {
	struct blob whois; /* at the whois name: the number's reversed digits, then the label w */
	struct blob pin;   /* at pin_owner (model/pin.h) */
};

/*
 * Write the tag, without the quotation marks of HTTP.
 * @param answer the records that answer a query, as from image_get_answer.
 * @param skips_table whether the name has inherit=defaults, and so ignores its carrier's routing
 * table. That cannot be seen in `answer`.
 * @param private NULL if the reader sees only public values.
 * @return out.
 */
char *etag_format(char out[ETAG_TEXT], const struct node *answer, bool skips_table,
    const struct etag_private *private);

/* Whether a list of tags, separated by commas, has the tag `current` or its public part.
 * @param current from etag_format. */
bool etag_is_listed(struct blob list, const char *current);

#endif

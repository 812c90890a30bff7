/*
 * A signed zone as it was at an earlier serial. An IXFR has to remove exactly
 * the old RRSIG and NSEC records, which are stored nowhere. So it makes them
 * again, from the version that is served and its difference to that serial.
 * Names that the difference does not list have the same records and NSEC in
 * both zones. One thread at a time.
 */
#ifndef XFR_EARLIER_H
#define XFR_EARLIER_H

#include "dnssec/signed_name.h"
#include "image/image.h"
#include "xfr/difference.h"

#include <stdbool.h>
#include <stddef.h>

struct earlier {
	const struct image_version *version;
	const struct difference *difference; /* complete; NULL: an AXFR */
	struct signed_zone zone;             /* at the earlier serial */
};

/* Whether a name is listed. */
bool earlier_has(const struct earlier *earlier, struct blob owner);

/* Describe listed name number i as it was. @param next room for out->next. */
void earlier_describe(const struct earlier *earlier, size_t i,
    struct signed_name *out, struct owner *next);

#endif

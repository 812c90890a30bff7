/*
 * The default routes and default routing numbers of all carriers, as part of each version of the
 * image (image.h). The table repeats these values from the records at each carrier's name
 * (OCN._ocn), already validated and encoded, so that a query needs one look-up and parses nothing.
 *
 *	version -- carriers -> trie, keyed by OCN -> struct carrier_defaults
 *
 * A carrier without defaults has no entry.
 */
#ifndef ZONE_CARRIER_TABLE_H
#define ZONE_CARRIER_TABLE_H

#include "model/carrier_defaults.h"
#include "zone/image.h"

/* Find the defaults of a carrier, or NULL. Any thread may call this. */
const struct carrier_defaults *carrier_table_find(
    const struct image_version *version, const char *ocn);

/*
 * Update a carrier's defaults in the candidate, the unpublished next version. Engine thread only.
 * @param rrsets the new records at OCN._ocn; may be empty.
 * @return OK, or ERR_FULL if the region has no space.
 */
enum status carrier_table_put(struct image *image, const char *ocn, struct blob rrsets);

#endif

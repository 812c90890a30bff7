/*
 * The NSEC chain: the names of a version of the image (image.h) in the canonical order of RFC 4034
 * 6.1. That differs from owner order, the image's own order (dns/name.h), in which a shorter label
 * comes first. For example, the labels "w", "ns1" and "_ocn" sort in that sequence in owner order,
 * but in the reverse one in canonical order. The chain contains every name with records that is not
 * occluded by a zone cut. Any thread may call these functions; they allocate nothing.
 */
#ifndef ZONE_CHAIN_H
#define ZONE_CHAIN_H

#include "dns/name.h"
#include "zone/image.h"

#include <stdbool.h>

/* Compare two owners of a zone in canonical order. @return negative, 0 or positive. */
int chain_compare(const struct dname *apex, struct blob a, struct blob b);

/*
 * Find the first name with records after a name, which need not exist.
 * @param skips_below whether to skip the names below `owner`, as the chain does at a zone cut.
 * @param out the name that was found, or the apex if no name follows.
 */
void chain_next(const struct image_version *version, const struct dname *apex, struct blob owner,
    bool skips_below, struct owner *out);

/* Find the last name of the chain before a name, which need not exist.
 * @param owner must be neither the apex nor below a zone cut. */
void chain_previous(const struct image_version *version, const struct dname *apex,
    struct blob owner, struct owner *out);

/* Whether NS records at this name would occlude the names below it. */
bool chain_may_occlude(struct blob owner);

/* Whether the name has NS records that occlude the names below it. */
bool chain_is_cut(const struct image_version *version, struct blob owner);

/* Whether the name is below a zone cut (chain_is_cut), and so is not in the chain. */
bool chain_is_occluded(const struct image_version *version, struct blob owner);

#endif

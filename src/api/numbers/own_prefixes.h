/*
 * The prefixes at which a carrier has something: a block, an entry of its routing table, or a row
 * of its private table. Its free numbers differ in their values only at these prefixes, so one
 * look-up serves for all the numbers between them. The functions run on the thread of their call.
 */
#ifndef API_NUMBERS_OWN_PREFIXES_H
#define API_NUMBERS_OWN_PREFIXES_H

#include "api/numbers/private_table.h"

struct own_prefixes {
	struct tn *at; /* in dialing order, each once */
	size_t n;
};

/* Collect a carrier's prefixes at and below `prefix`, which may be empty.
 * @return an array in `arena`. */
struct own_prefixes own_prefixes_find(struct arena *arena, const struct image_version *version,
    const struct private_table *table, const char *ocn, struct tn prefix);

/* Return the index of the first prefix that comes after `tn`, or prefixes->n. Those that begin with
 * `tn` follow from there without a gap. */
size_t own_prefixes_after(const struct own_prefixes *prefixes, struct tn tn);

#endif

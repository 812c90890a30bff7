/*
 * A number that keeps its carrier keeps its route (doc/concepts/blocks.md). Transfers,
 * withdrawals, splits, joins, renamings and their undo all change what the
 * names inside a block inherit. This step compares what each of them inherited
 * before the request with what it would inherit now, and writes the old values
 * to the name where they differ. A withdrawn block whose numbers stay with its
 * carrier becomes a sub-block for that purpose. Sub-blocks end when their
 * numbers go to another carrier, and follow a renaming.
 *
 * One request keeps at most KEPT_BYTES_MAX, and is otherwise refused with
 * ERROR_CODE_KEEP_ROUTES. With the prerequisite _force "keep-routes", it writes
 * that much and nothing else. That changes no answer, so a client can repeat
 * it until the request itself passes, or stop half way.
 *
 * The authority's walk through a block is exempt from the work budget, or a
 * carrier could prevent a transfer by assigning numbers.
 */
#ifndef RULES_NUMBERING_KEPT_ROUTES_H
#define RULES_NUMBERING_KEPT_ROUTES_H

#include "rules/validation.h"

enum { KEPT_BYTES_MAX = CHANGESET_MAX / 4 };

/* Whether a record is of a kind that is kept. Any thread may call it. */
bool kept_routes_is_value(uint16_t type, struct blob rdata);

/* Run the step, after the request is authorized. The engine thread calls this.
 * @return see validation.h. */
MUST_CHECK enum status kept_routes_apply(struct validation *validation);

#endif

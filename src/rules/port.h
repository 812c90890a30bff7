/*
 * The effects of a change of holder on a number or block and on the names
 * inside it.
 *
 * The old holder's NAPTR, CERT and URI records, lrn=, otc= and route= are
 * deleted, because they route calls to it. So are the PIN and the port code.
 * Records that the request adds remain, as does all other text. A name that is
 * left without a route gets its new holder's port-route= and port-lrn=.
 *
 * The old holder's numbers, smaller blocks, extensions and aging names inside
 * are ported in the same way; otherwise they would lose their route. Other
 * carriers' names stay, with everything inside them.
 *
 * There are two exceptions:
 * - A successor that writes its own OCN without a PIN or code changes only
 *   ocn=.
 * - An import does not port an inner name that has an explicit ocn=, but warns.
 *   Its result must not depend on the order of the rows.
 *
 * carrier_rule.h and authority_rule.h define who may port. The engine thread
 * calls this.
 */
#ifndef RULES_PORT_H
#define RULES_PORT_H

#include "rules/validation.h"

/* The most inner names in one port. The port rewrites each of them, and the
 * cluster decides nothing else meanwhile. */
enum { PORT_INSIDE_MAX = 25000 };

/*
 * Apply the side effects of each change of holder. All changes of the request
 * are applied by now, so their net effect counts.
 * @return see validation.h.
 */
MUST_CHECK enum status port_apply(struct validation *validation);

#endif

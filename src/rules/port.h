/*
 * The effects of a new holder on a number or block, and on the names inside it.
 *
 * NAPTR, CERT and URI records, lrn=, otc= and route= of the old holder go,
 * because they lead to it. So do the PIN and the port code. Records that the
 * request adds stay, and so does all other text.
 *
 * The old holder's numbers, smaller blocks, extensions and rests inside go
 * along in the same way: they would lose their route otherwise. Names of other
 * carriers stay, with all that is inside them.
 *
 * There are two exceptions:
 * - A successor that writes its own OCN without PIN or code changes only ocn=.
 * - An import takes no name along that has an ocn= of its own, but warns. Its
 *   result must not depend on the order of the rows.
 *
 * carrier_rule.h and authority_rule.h say who may port. The engine thread calls
 * this.
 */
#ifndef RULES_PORT_H
#define RULES_PORT_H

#include "rules/validation.h"

/* A port rewrites each name that it takes along, and the cluster decides
 * nothing else meanwhile. So it takes at most this many. */
enum { PORT_INSIDE_MAX = 25000 };

/*
 * Follow each change of a holder. All changes of the request are applied by
 * then, so their net effect counts.
 * @return see validation.h.
 */
MUST_CHECK enum status port_apply(struct validation *validation);

#endif

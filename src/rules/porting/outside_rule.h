/*
 * Ports to and from carriers outside the registry, for which OCN_OTHER stands. Nobody there can
 * consent, so such a port is only recorded: by the authority, or by the order of a carrier that has
 * outside-ports=yes. With a key of the scope `port`, that carrier may
 *
 *	port out     a number that it holds
 *	port in      a number that overlaps no holder, aging, reservation or pool
 *	take back    a ported-out number from its own blocks and numbers, or from nobody's
 *	redirect     such a number, by a new lrn=
 *
 * These rules also bind the authority: OCN_OTHER cannot hold a block, and its numbers get no route
 * and no subscriber data, unless the authority forces those. A port-in is refused if the number or
 * an extension has records without a holder.
 *
 * doc/guides/outside-ports.md explains this to carriers. The engine thread calls this.
 */
#ifndef RULES_PORTING_OUTSIDE_RULE_H
#define RULES_PORTING_OUTSIDE_RULE_H

#include "rules/numbering/holder.h"

/* Return the carrier that an order takes a number from. That is OCN_OTHER if the number is neither
 * held, aging nor reserved in this registry. */
struct blob outside_rule_loser(const struct holder *holder);

/* Whether a carrier's change of a number is authorized here, and not by carrier_check. */
bool outside_rule_decides(const struct validation *validation, const struct write_set_name *name);

/*
 * Authorize a carrier's undo if it would port a number in or out again. The rules are those for a
 * new port.
 * @param holder the name's holder before the undo.
 * @param earlier the records that the undo restores.
 * @return see validation.h.
 */
MUST_CHECK enum status outside_rule_permit_undo(struct validation *validation,
    struct write_set_name *name, const struct holder *holder, struct blob earlier);

/* After the changes are applied, check each name that the request ports in, or that is ported out
 * now. @return see validation.h. */
MUST_CHECK enum status outside_rule_check(struct validation *validation);

#endif

/*
 * Rules for ports to and from carriers outside the registry. The carrier code OCN_OTHER stands for
 * all of those carriers. They cannot give their consent here, so such a port is agreed elsewhere
 * and only recorded. The authority may record one, and so may a carrier that has outside-ports=yes,
 * by an order. With a key of the scope `port`, that carrier may
 *
 *	port out     a number that it holds
 *	port in      a number that overlaps nothing that is held, aging, reserved or in a pool
 *	take back    a ported-out number that came from its own blocks and numbers, or from nobody's
 *	redirect     a number that it could take back, by giving it a new lrn=
 *
 * Three rules bind the authority too:
 *
 * - OCN_OTHER cannot hold a block.
 * - Its numbers get no route and no subscriber data, unless the authority forces those.
 * - A port-in is refused if the number or an extension has records without a holder.
 *
 * doc/guides/outside-ports.md explains this to carriers. The engine thread calls this.
 */
#ifndef RULES_PORTING_OUTSIDE_RULE_H
#define RULES_PORTING_OUTSIDE_RULE_H

#include "rules/numbering/holder.h"

/* Return the carrier that an order takes a number from. That is OCN_OTHER if the number is neither
 * held, aging nor reserved in this registry. */
struct blob outside_rule_loser(const struct holder *holder);

/* Whether it is up to outside_rule_check, instead of carrier_check, to authorize a carrier's change
 * of a number. That is so for a recorded port, and for a number that is and stays ported out. */
bool outside_rule_decides(const struct validation *validation, const struct write_set_name *name);

/*
 * Authorize a carrier's undo if it would port a number in or out again. The rules are those for a
 * new port.
 * @param holder the name's holder before the undo.
 * @param earlier the records that the undo puts back.
 * @return see validation.h.
 */
enum status outside_rule_permit_undo(struct validation *validation, struct write_set_name *name,
    const struct holder *holder, struct blob earlier);

/* After the changes are applied, check each name that the request ports in, or that is ported out
 * now. @return see validation.h. */
enum status outside_rule_check(struct validation *validation);

#endif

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
 * Whoever asks, OCN_OTHER gets no block, and its numbers get no route or subscriber. A port-in
 * is refused over records without a holder.
 *
 * doc/guides/outside-ports.md explains this to carriers. The engine thread calls this.
 */
#ifndef RULES_PORTING_OUTSIDE_RULE_H
#define RULES_PORTING_OUTSIDE_RULE_H

#include "rules/numbering/holder.h"

/* The carrier that an order takes a number from: OCN_OTHER if the registry knows nothing of it. */
struct blob outside_rule_loser(const struct holder *holder);

/* Whether a carrier's change of a number is authorized here, and not by carrier_check. */
bool outside_rule_decides(const struct validation *validation, const struct write_set_name *name);

/* A carrier's undo can port a number in or out again. Check that like a new port.
 * @param holder before the undo. @param earlier the records that it restores.
 * @return see validation.h. */
MUST_CHECK enum status outside_rule_permit_undo(struct validation *validation,
    struct write_set_name *name, const struct holder *holder, struct blob earlier);

/* After the changes are applied, check each name that comes from outside, or is there now.
 * @return see validation.h. */
MUST_CHECK enum status outside_rule_check(struct validation *validation);

#endif

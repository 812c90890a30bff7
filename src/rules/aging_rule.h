/*
 * A released number or block rests (model/aging.h): for some days it answers
 * nothing, and nobody else gets it. What was there is kept, so that its last
 * holder can take it back, and its user can take it to another carrier.
 *
 * Names with other labels below a number (_sip._tcp.N) stay where they are
 * until the rest is over. The engine thread calls this.
 */
#ifndef RULES_AGING_RULE_H
#define RULES_AGING_RULE_H

#include "rules/holder.h"
#include "rules/validation.h"

/*
 * Let a name rest: move its records to the private name of the rest.
 * @param name of kind NAME_NUMBER or NAME_BLOCK, which does not rest.
 * @param ocn its holder, also if only a block said so; empty: not known.
 * @param date the day on which the rest is over.
 * @return see validation.h.
 */
MUST_CHECK enum status aging_begin(struct validation *validation,
    struct write_set_name *name, struct blob ocn, struct blob date);

/*
 * Put the records back to a name that rests. Rules see them from then on as if
 * they had been there before the request.
 * @return see validation.h.
 */
MUST_CHECK enum status aging_cancel(struct validation *validation,
    struct write_set_name *name);

/*
 * Find who held a name last.
 * @param holder in: the name's holder. If the name itself rests, this becomes
 * its last holder.
 * @return see validation.h.
 */
MUST_CHECK enum status aging_find_last(struct holder *holder,
    struct validation *validation, struct write_set_name *name);

/*
 * Before a change of records at a number or block: check that the name does not
 * rest. A carrier that shows the PIN or port code, and the authority if it
 * insists, write ocn= there all the same, which lifts the rest.
 * @param is_ocn the change adds an ocn=.
 * @return see validation.h.
 */
MUST_CHECK enum status aging_permit(struct validation *validation,
    struct write_set_name *name, bool is_ocn);

/*
 * Get the private name that has the records of a name while it rests.
 * @param date value of its aging-until=.
 * @return see validation.h.
 */
MUST_CHECK enum status aging_records(struct write_set_name **out,
    struct validation *validation, const struct write_set_name *name,
    struct blob date);

/* Remove what is kept of a name that rests, and the mark. @return see
 * validation.h. */
MUST_CHECK enum status aging_drop(struct validation *validation,
    struct write_set_name *name);

/* Refuse a change because the name, or a block around it, rests. */
MUST_CHECK enum status aging_refuse(struct validation *validation, size_t at,
    struct blob owner);

#endif

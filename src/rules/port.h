/*
 * The effects of a change of carrier:
 *
 *	port       An assignment moves, with its extensions. Its NAPTR, CERT and
 *	           URI records, lrn=, otc= and route= are deleted, because they
 *	           lead to the losing carrier. So are its PIN and port code.
 *	transfer   An allocation moves, and loses all the old carrier's values.
 *	           The assignments in it stay (kept_routes.h).
 *	renaming   Either goes to its carrier's successor, and nothing else
 *	           changes.
 *
 * Records that the request adds remain. carrier_rule.h and authority_rule.h
 * define who may do what. The engine thread calls this.
 */
#ifndef RULES_PORT_H
#define RULES_PORT_H

#include "rules/validation.h"

/*
 * Apply the effects of each change of carrier that numbering_rule_apply has
 * found.
 * @return see validation.h.
 */
MUST_CHECK enum status port_apply(struct validation *validation);

/* Give an extension to the carrier that its number has now.
 * @return see validation.h. */
MUST_CHECK enum status port_move_extension(struct validation *validation,
    struct write_set_name *name, struct write_set_name *number);

#endif

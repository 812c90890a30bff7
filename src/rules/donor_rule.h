/*
 * A ported number belongs to its block again when its holder gives it up. If
 * no carrier holds a block around it, TXT donor= takes the block's place: it
 * names the carrier that had the number or block before its first port. The
 * engine thread calls this.
 */
#ifndef RULES_DONOR_RULE_H
#define RULES_DONOR_RULE_H

#include "rules/validation.h"

/* Check a donor= that the request adds. Only the authority changes it.
 * @return see validation.h. */
MUST_CHECK enum status donor_rule_add(struct validation *validation,
    struct write_set_name *name, struct blob ocn);

/* Find the donor of a name, also while it ages.
 * @param out empty if it has none. @return see validation.h. */
MUST_CHECK enum status donor_rule_find(struct blob *out,
    struct validation *validation, struct write_set_name *name);

/*
 * Record the donor of each ported name, drop a donor that is the holder, and
 * give released names back to their donors. This follows carrier_check, which
 * lets no carrier write another's OCN.
 * @return see validation.h.
 */
MUST_CHECK enum status donor_rule_apply(struct validation *validation);

#endif

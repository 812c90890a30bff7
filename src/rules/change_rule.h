/*
 * Rules for one record that is added at a name of the registry: which types are
 * kept there, what attributes mean, and what a NAPTR may say. A carrier that
 * breaks one is refused, the authority is warned. The engine thread calls this.
 */
#ifndef RULES_CHANGE_RULE_H
#define RULES_CHANGE_RULE_H

#include "rules/validation.h"

/*
 * Check the record's type for this kind of name, and a NAPTR for itself
 * (model/naptr.h).
 * @param at index of the change.
 * @return see validation.h.
 */
MUST_CHECK enum status change_rule_type(struct validation *validation,
    struct write_set_name *name, size_t at);

/*
 * Check the attribute in a TXT record: that it exists, belongs at such a name,
 * and has a valid value.
 * @return see validation.h.
 */
MUST_CHECK enum status change_rule_text(struct validation *validation,
    struct write_set_name *name, size_t at);

#endif

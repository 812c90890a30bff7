/*
 * Rules for a single record that is added at a registry name: the allowed
 * types, valid attributes and valid NAPTR records. A violation refuses the
 * request unless the authority forces it. The engine thread calls this.
 */
#ifndef RULES_UPDATE_CHANGE_RULE_H
#define RULES_UPDATE_CHANGE_RULE_H

#include "rules/validation.h"

/*
 * Check that the record's type is allowed at this kind of name, and that a
 * NAPTR is valid on its own (model/naptr.h).
 * @param at index of the change.
 * @return see validation.h.
 */
MUST_CHECK enum status change_rule_type(
    struct validation *validation, struct write_set_name *name, size_t at);

/*
 * Check the attribute in a TXT record: that it exists, belongs at such a name,
 * and has a valid value.
 * @return see validation.h.
 */
MUST_CHECK enum status change_rule_text(
    struct validation *validation, struct write_set_name *name, size_t at);

#endif

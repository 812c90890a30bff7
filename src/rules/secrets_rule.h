/*
 * Rules about renewed secrets (model/secrets.h). The registrar that makes a
 * request may lag. So a renewal must be for the present members, and a key must
 * be sealed with the newest secrets: a thief may have the older ones. The
 * engine thread calls this.
 */
#ifndef RULES_SECRETS_RULE_H
#define RULES_SECRETS_RULE_H

#include "rules/validation.h"

/* Check a renewal and all newly sealed keys, after the write set is encoded.
 * @return see validation.h. */
MUST_CHECK enum status secrets_rule_check(struct validation *validation);

#endif

/*
 * Rules for renewing the cluster secrets (model/secrets.h). The registrar that
 * builds a request may lag. So a renewal must be for the current members, and a
 * key must be sealed with the newest secrets, since the older ones may be
 * compromised. The engine thread calls this.
 */
#ifndef RULES_CLUSTER_SECRETS_RULE_H
#define RULES_CLUSTER_SECRETS_RULE_H

#include "rules/validation.h"

/* Check a renewal and all newly sealed keys, after the write set is encoded.
 * @return see validation.h. */
MUST_CHECK enum status secrets_rule_check(struct validation *validation);

#endif

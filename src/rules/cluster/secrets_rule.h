/*
 * Rules for renewing the cluster secrets (model/secrets.h). The registrar that builds a request may
 * not have seen the latest changes. So the leader checks that a renewal is for the current members.
 * It also checks that each new key is sealed (encrypted) with the newest secrets, since the older
 * ones may be compromised. The engine thread calls this.
 */
#ifndef RULES_CLUSTER_SECRETS_RULE_H
#define RULES_CLUSTER_SECRETS_RULE_H

#include "rules/validation.h"

/* Check a renewal and all newly sealed keys, after the write set is encoded.
 * @return see validation.h. */
enum status secrets_rule_check(struct validation *validation);

#endif

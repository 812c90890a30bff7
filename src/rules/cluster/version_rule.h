/*
 * The rule for finalizing an upgrade, which raises the cluster version and so enables the features
 * of a new release. The engine thread calls this.
 */
#ifndef RULES_CLUSTER_VERSION_RULE_H
#define RULES_CLUSTER_VERSION_RULE_H

#include "rules/validation.h"

/*
 * Refuse a new cluster version unless every member, learners included, is
 * connected to the leader and supports it.
 * @return OK; ERR_REFUSED, with an error text that names the members that are not ready.
 */
enum status version_rule_check(struct validation *validation);

#endif

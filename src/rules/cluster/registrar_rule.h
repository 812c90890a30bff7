/*
 * Rules for membership changes. A registrar's record is stored at
 * <name>._registrar._registry (model/registrar.h) and makes one transition per
 * request:
 *
 *	none, removed -> invited -> joining -> voter  -> removed
 *	                        '-> syncing -> learner --'
 *
 * An invited, joining or syncing registrar may also be removed. A request changes only one
 * registrar, so the set of voters changes by at most one from one slot (position in the cluster's
 * log) to the next. The engine thread calls this.
 */
#ifndef RULES_CLUSTER_REGISTRAR_RULE_H
#define RULES_CLUSTER_REGISTRAR_RULE_H

#include "rules/validation.h"

/*
 * Check the registrar record that the request changes, and stamp that record with the number and
 * time of the current slot. Call this before the write set is encoded.
 * @return see validation.h.
 */
enum status registrar_rule_apply(struct validation *validation);

#endif

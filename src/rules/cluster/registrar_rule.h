/*
 * Rules for membership changes. A registrar's record is stored at
 * <name>._registrar._registry (model/registrar.h) and makes one transition per
 * request:
 *
 *	none, removed -> invited -> joining -> voter  -> removed
 *	                        '-> syncing -> learner --'
 *
 * An invited, joining or syncing registrar may also be removed. A request
 * changes only one registrar, so the voters of two successive slots differ by
 * at most one. The engine thread calls this.
 */
#ifndef RULES_CLUSTER_REGISTRAR_RULE_H
#define RULES_CLUSTER_REGISTRAR_RULE_H

#include "rules/validation.h"

/*
 * Check the registrar record that the request changes, and write the slot and
 * its time into it. Call it before the write set is encoded.
 * @return see validation.h.
 */
MUST_CHECK enum status registrar_rule_apply(struct validation *validation);

#endif

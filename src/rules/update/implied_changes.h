/*
 * Adds the changes that a request implies, such as the NAPTR record for an
 * lrn=, and checks the consistency of the records of a number or block. The
 * engine thread calls this.
 */
#ifndef RULES_UPDATE_IMPLIED_CHANGES_H
#define RULES_UPDATE_IMPLIED_CHANGES_H

#include "rules/validation.h"

/*
 * Complete every number and block that the request changed. All changes are
 * applied by now, so the net effect counts.
 *
 * - The NAPTR record of lrn= (model/lrn.h) is added, updated and deleted with
 *   it.
 * - The NAPTR records of a name must be consistent (naptr_check_set), unless
 *   all new ones are the authority's route, backup_route and lrn.
 *
 * @return see validation.h.
 */
MUST_CHECK enum status implied_changes_apply(struct validation *validation);

#endif

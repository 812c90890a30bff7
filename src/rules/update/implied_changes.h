/*
 * Adds the changes that a request implies, such as the NAPTR record for an
 * lrn=, and checks the consistency of the records of a number or block. The
 * engine thread calls this.
 */
#ifndef RULES_UPDATE_IMPLIED_CHANGES_H
#define RULES_UPDATE_IMPLIED_CHANGES_H

#include "rules/validation.h"

/*
 * Complete and check every number, block and routing table entry that the request has changed. Call
 * this after all changes are applied, because only their net effect counts.
 *
 * - The attribute lrn= (the routing number, model/lrn.h) is also served as a NAPTR record. That
 *   record is added, updated and deleted along with the attribute.
 * - The NAPTR records of a name must be consistent (naptr_check_set). This check is skipped if the
 *   only new records are those that the authority has set as the values `route`, `backup_route` or
 *   `lrn`.
 *
 * @return see validation.h.
 */
enum status implied_changes_apply(struct validation *validation);

#endif

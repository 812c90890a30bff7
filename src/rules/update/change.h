/*
 * The update section (RFC 2136 3.4.2). Its changes are applied to the write set
 * in order, as in any DNS server, with these additions at registry names:
 *
 * - A TXT record is one string `attribute=value` (model/attribute.def). A new
 *   value of a single-valued attribute replaces the old one.
 * - No delete removes the ocn= of a number or block, just as none removes the
 *   SOA and the last NS of a zone (3.4.2.3). Clients that edit by deleting and
 *   adding never lose a number.
 * - Only a delete of its exact text removes lock= or frozen= (lock_rule.h).
 * - `status=released` releases a number or block (release.h).
 *
 * The engine thread calls this.
 */
#ifndef RULES_UPDATE_CHANGE_H
#define RULES_UPDATE_CHANGE_H

#include "rules/validation.h"

/*
 * Apply all changes. prescan_check has passed them.
 * @return see validation.h.
 */
MUST_CHECK enum status change_apply(struct validation *validation);

/*
 * Refuse a delete of all RRsets at a number or block that has an ocn=. The ocn= would stay, but the
 * sender would believe that it had released the name. Such a delete is allowed in an import, or if
 * the request also adds records there, because then it only rewrites the name.
 * @return see validation.h.
 */
MUST_CHECK enum status change_check_deletes(struct validation *validation);

/* Get the form in which a name stores a record. Additions, deletions and prerequisites all use it,
 * so a client can name a record as it wrote it. @return rdata itself, or a copy in the arena. */
struct blob change_stored_form(
    struct validation *validation, struct write_set_name *name, uint16_t type, struct blob rdata);

#endif

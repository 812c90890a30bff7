/*
 * Applies the update section (RFC 2136 3.4.2) to the write set, the request's working copy of the
 * registry. This works as in any DNS server, with these additions at the registry's own kinds of
 * names, such as numbers, blocks and carriers:
 *
 * - A TXT record is one string `attribute=value` (model/attribute.def). A new
 *   value of a single-valued attribute replaces the old one.
 * - No delete removes the ocn= of a number or block, just as none removes the SOA and the last NS
 *   of a zone (3.4.2.3). So a client that edits a number by deleting all records and adding new
 *   ones does not give the number up.
 * - Only a delete of its exact text removes lock= or frozen= (lock_rule.h).
 * - `status=released` releases a number or block (release.h).
 *
 * The engine thread calls this.
 */
#ifndef RULES_UPDATE_CHANGE_H
#define RULES_UPDATE_CHANGE_H

#include "rules/validation.h"

/*
 * Apply all changes of the request. Call this only after prescan_check has accepted them.
 * @return see validation.h.
 */
enum status change_apply(struct validation *validation);

/*
 * Refuse a delete of all RRsets at a number or block that has an ocn=. The ocn= would stay, but the
 * sender would believe that it had released the name. Such a delete is allowed in an import, or if
 * the request also adds records there, because then it only rewrites the name.
 * @return see validation.h.
 */
enum status change_check_deletes(struct validation *validation);

/*
 * Convert rdata to the normalized form in which this name would store it. Additions, deletions and
 * prerequisites all use this form, so a client can refer to a record with the same spelling that it
 * used to add it.
 * @return rdata itself, or a copy in the arena.
 */
struct blob change_stored_form(
    struct validation *validation, struct write_set_name *name, uint16_t type, struct blob rdata);

#endif

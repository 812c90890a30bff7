/*
 * A released number or block ages: it is held back for some days before it can be allocated again
 * (rules/numbering/aging_rule.h). The zone publishes the end date at the number's own name, N. A
 * private name (model/scope.h), called the aging entry, preserves the old records:
 *
 *	N                                       TXT "aging-until=2027-02-18"
 *	12015550123.2027-02-18._aging._registry records of N, with its last ocn=
 *
 * The private names sort by date, so expired ones come first. Any thread may
 * call these functions.
 */
#ifndef MODEL_AGING_H
#define MODEL_AGING_H

#include "base/bytes.h"
#include "dns/name.h"

#include <stdbool.h>

/* _aging._registry, the parent of all aging entries. */
extern const struct blob aging_subtree;

/*
 * Build the private name of an aging entry.
 * @param subject owner of the number or block.
 * @param date the day on which the aging ends; it must be a valid date.
 */
void aging_owner(struct owner *out, struct blob subject, struct blob date);

/*
 * Parse the private name of an aging entry.
 * @param subject out: owner of the number or block.
 * @param date out: points into owner.
 * @return false if owner is not an aging entry.
 */
bool aging_read(struct owner *subject, struct blob *date, struct blob owner);

#endif

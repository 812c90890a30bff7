/*
 * The prerequisite section (RFC 2136 3.2). It sees explicit records only, not
 * those that the registry derives to keep a block whole. Two additions exist
 * only as prerequisites:
 *
 *	_has.N TXT "attribute=value"   N has this string, among others
 *	_dryrun.Z TXT "1"              judge the request, but change nothing
 *
 * The engine thread calls this.
 */
#ifndef RULES_PREREQ_H
#define RULES_PREREQ_H

#include "rules/validation.h"

/*
 * Check that the client may test the names at all. The data play no part, so
 * that the answer tells nothing about them (RFC 3007 3).
 * @return see validation.h.
 */
MUST_CHECK enum status prereq_permit(struct validation *validation);

/*
 * Test all prerequisites, in the order of RFC 2136 3.2.5.
 * @return see validation.h. A refusal has the RCODE FORMERR, NXDOMAIN,
 * YXDOMAIN, NXRRSET or YXRRSET.
 */
MUST_CHECK enum status prereq_check(struct validation *validation);

#endif

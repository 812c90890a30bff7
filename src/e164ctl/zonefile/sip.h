/*
 * NAPTR records that route calls to a SIP URI (RFC 6116, RFC 3764).
 */
#ifndef E164CTL_ZONEFILE_SIP_H
#define E164CTL_ZONEFILE_SIP_H

#include "base/bytes.h"
#include "base/reason.h"
#include "base/status.h"

#include <stdbool.h>

enum { SIP_NAPTR_MAX = 64 + 255 }; /* bytes of rdata */

/*
 * Write the rdata of such a record: order 100, preference 10, flag "u", service
 * E2U+sip.
 *
 * @param out has space for SIP_NAPTR_MAX bytes.
 * @param text a sip: or sips: URI, in which \1 is the number; or a whole
 * regular expression that begins with '!'.
 * @return OK; ERR_BAD_VALUE with reason.
 */
MUST_CHECK enum status sip_naptr(struct writer *out, struct blob text,
    struct reason *reason);

/* Whether this NAPTR rdata could have come from sip_naptr. */
bool sip_is_naptr(struct blob rdata);

#endif

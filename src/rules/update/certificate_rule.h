/*
 * Checks the CERT records that a request adds at a number, block or carrier,
 * or in whois data. A move to another carrier must not repeat the old ones.
 *
 * Each is an https URL, or a STIR certificate that has not expired. Except at a
 * carrier, it must name the number or its holder. Records that are stored
 * already, or that the registry moves or restores, are exempt, so an old
 * certificate blocks nothing.
 * Readers must therefore check time and scope again (api/numbers/certificates.c).
 */
#ifndef RULES_UPDATE_CERTIFICATE_RULE_H
#define RULES_UPDATE_CERTIFICATE_RULE_H

#include "rules/validation.h"

/* Check the written names, once their holders are final. The engine thread
 * calls this. @return see validation.h. */
MUST_CHECK enum status certificate_rule_check(struct validation *validation);

#endif

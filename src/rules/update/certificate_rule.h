/*
 * Checks the CERT records that a request adds at a number, block or carrier, or in whois data. A
 * request that moves a name to another carrier must not add the previous holder's certificates
 * again.
 *
 * Each record must be an https URL, or a STIR certificate that has not expired. A certificate must
 * name the number or its holder in its TNAuthList, unless it is stored at a carrier's own name.
 * Records that are stored already, or that the registry itself moves or brings back, are exempt, so
 * that an old certificate never blocks a change. Code that reads certificates must therefore check
 * their expiry and TNAuthList again (api/numbers/certificates.c).
 */
#ifndef RULES_UPDATE_CERTIFICATE_RULE_H
#define RULES_UPDATE_CERTIFICATE_RULE_H

#include "rules/validation.h"

/* Check the written names, once their holders are final. The engine thread
 * calls this. @return see validation.h. */
enum status certificate_rule_check(struct validation *validation);

#endif

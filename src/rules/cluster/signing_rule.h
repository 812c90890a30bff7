/*
 * Rules for DNSSEC. The zone's keys, and the replicated clock from which signatures get their
 * validity periods, change only through a signing command, which a request adds at
 * _dnssec._registry (model/signing.h). DNSKEY, CDS and CDNSKEY at the apex are derived from the
 * keys, so deleting those records has no effect. A DS record is allowed only at a delegation (RFC
 * 4035 2.4). The engine thread calls this.
 */
#ifndef RULES_CLUSTER_SIGNING_RULE_H
#define RULES_CLUSTER_SIGNING_RULE_H

#include "rules/validation.h"

/* Execute the request's signing command, if any, and check its DS records. Call this after
 * change_apply. @return see validation.h. */
enum status signing_rule_apply(struct validation *validation);

#endif

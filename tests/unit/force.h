/*
 * The prerequisite _force. With it the authority forces a change, so a test
 * needs no carrier and pool records (rules/access/authority_rule.h).
 */
#ifndef UNIT_FORCE_H
#define UNIT_FORCE_H

#include "dns/rdata.h"
#include "model/request.h"

/* Make it the only prerequisite of a request. */
static inline void
force_request(struct request *request)
{
	static const struct request_rr force = {
		.owner = { (const uint8_t *)"\6_force", 7 },
		.type = TYPE_TXT,
		.rclass = CLASS_IN,
		.rdata = { (const uint8_t *)"\1"
					    "1",
		    2 },
	};

	request->prereqs = &force;
	request->n_prereqs = 1;
}

#endif

/*
 * Requests that change the state of a registrar (judge/registrar_rule.h). While
 * it serves, the zone names it: its name is among the NS records of the apex
 * and of w, its address is at that name and at update, where clients send
 * changes.
 */
#ifndef REGISTRY_REGISTRAR_REQUEST_H
#define REGISTRY_REGISTRAR_REQUEST_H

#include "base/arena.h"
#include "base/status.h"
#include "dns/name.h"
#include "registry/registrar.h"
#include "record/request.h"

struct registrar_step {
	const struct dname *apex;
	const struct registrar_table *table; /* the group now */
	const char *name;                    /* of the registrar */
	struct blob before; /* records at its owner now; len 0: none */
	const struct registrar_record *now; /* the record to be written */
	/* Leave the zone as it is. A registrar that lies must not stay in the
	 * group by making the judge refuse the changes of its name server. */
	bool is_record_only;
};

/*
 * Make prerequisite and changes of the request. The judge refuses it if the
 * record has changed meanwhile. The caller sets actor, door and id.
 * @param out in arena.
 * @return OK; ERR_BAD_VALUE: a bad name; ERR_MALFORMED: bad records in before.
 */
MUST_CHECK enum status registrar_request(struct arena *arena,
    struct request *out, const struct registrar_step *step);

#endif

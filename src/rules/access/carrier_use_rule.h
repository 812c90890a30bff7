/*
 * A carrier exists as long as its name, OCN._ocn, has records. Those records hold its defaults, on
 * which its numbers' calls may depend. And its code may later go to another company, which must not
 * find its routes or its subscribers' data. So only an empty carrier can be removed.
 */
#ifndef RULES_ACCESS_CARRIER_USE_RULE_H
#define RULES_ACCESS_CARRIER_USE_RULE_H

#include "rules/validation.h"

/* Something that still needs a carrier. */
struct carrier_use {
	enum { USE_NONE, USE_NUMBER, USE_ORDER, USE_KEY } kind;
	struct reason text; /* such as "has open port orders: cancel them" */
};

/*
 * Find a number or block of a carrier, or else one of its open port orders, or else one of its
 * active keys. The thread that owns the write set calls this.
 * @param write_set its changes count as made, and must have been encoded. Its view needs walk_held.
 * @return OK; an error of the view.
 */
enum status carrier_use_find(struct carrier_use *out, struct write_set *write_set, struct blob ocn);

/*
 * Refuse the authority's request if it removes a carrier that is in use, even if it is forced. An
 * edit without force is also refused while the carrier has routing table entries or aging numbers.
 * The engine thread calls this, after write_set_encode_all.
 * @return see validation.h.
 */
enum status carrier_use_rule_check(struct validation *validation);

#endif

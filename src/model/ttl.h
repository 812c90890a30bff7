/*
 * The limits on TTLs. After a port, a cache must not send calls to the old
 * carrier for more than 15 minutes. A resolver builds a route from many
 * records: those of the number or its block, aliases and their targets, and the
 * SOA and NSEC records that deny a closer name (RFC 2308, RFC 8198). So the
 * limit applies to every record, with these exceptions:
 *
 *	NS, DS; A and AAAA of hosts     no limit: delegations and glue
 *	carriers, pools, whois data     a day: no call is routed by them
 *
 * Nothing longer is stored, so whatever is derived from stored records keeps
 * the limit, too. Any thread may call this.
 */
#ifndef MODEL_TTL_H
#define MODEL_TTL_H

#include "base/arena.h"
#include "model/request.h"

enum { ROUTE_TTL_MAX = 900 }; /* seconds */

/*
 * Lower a record's TTL to its limit, and likewise the MINIMUM field of an SOA.
 * @param arena gets the new rdata of an SOA.
 * @return the limit in words, for a warning or a refusal; NULL: the record was
 * within it and is unchanged.
 */
const char *ttl_lower(struct arena *arena, struct request_rr *rr);

#endif

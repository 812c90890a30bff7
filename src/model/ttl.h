/*
 * TTL limits. After a port, no cache may route calls to the old carrier for
 * more than 15 minutes. A resolver builds a route from many records: those of
 * the number or its block, aliases and their targets, and the SOA and NSEC
 * records that deny a closer name (RFC 2308, RFC 8198). The limit therefore
 * applies to every record, with these exceptions:
 *
 *	NS, DS; A and AAAA of hosts     no limit: delegations and glue
 *	carriers, pools, whois data     one day: they route no calls
 *
 * Longer TTLs are never stored, so the records that a number inherits (zone/inheritance.h) obey the
 * limit too. Any thread may call this.
 */
#ifndef MODEL_TTL_H
#define MODEL_TTL_H

#include "base/arena.h"
#include "model/request.h"

enum { ROUTE_TTL_MAX = 900 }; /* seconds */

/*
 * Clamp a record's TTL to its limit. In an SOA, also clamp the MINIMUM field.
 * @param arena holds the new rdata of an SOA.
 * @return a description of the limit, for a warning; NULL if the record was
 * within the limit and is unchanged.
 */
const char *ttl_lower(struct arena *arena, struct request_rr *rr);

#endif

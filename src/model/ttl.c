/*
 * Clamps the TTL of a record, depending on its type and the kind of its name.
 */
#include "model/ttl.h"

#include "dns/rdata.h"
#include "model/scope.h"

enum { DAY_S = 86400 };

static bool
lower(uint32_t *ttl, uint32_t limit)
{
	if (*ttl <= limit)
		return false;
	*ttl = limit;
	return true;
}

static bool
lower_soa(struct arena *arena, struct request_rr *rr)
{
	const size_t minimum = rr->rdata.len - 4; /* the last field */
	bool is_lowered = lower(&rr->ttl, ROUTE_TTL_MAX);

	if (get_u32(rr->rdata.data + minimum) <= ROUTE_TTL_MAX)
		return is_lowered;
	uint8_t *rdata = arena_copy(arena, rr->rdata.data, rr->rdata.len);
	put_u32(rdata + minimum, ROUTE_TTL_MAX);
	rr->rdata.data = rdata;
	return true;
}

const char *
ttl_lower(struct arena *arena, struct request_rr *rr)
{
	if (rr->type == TYPE_SOA && rr->rdata.len > SOA_TAIL_LEN)
		return lower_soa(arena, rr) ? "the SOA's TTL and minimum are limited to 900 s" :
					      NULL;
	if (rr->ttl <= ROUTE_TTL_MAX || rr->type == TYPE_NS || rr->type == TYPE_DS)
		return NULL;
	const struct name_class class = name_classify(rr->owner);
	if (class.scope == SCOPE_UPDATE_ONLY || class.scope == SCOPE_PRIVATE)
		/* These records are never cached, and the TTL of a port code is its lifetime. */
		return NULL;
	if ((rr->type == TYPE_A || rr->type == TYPE_AAAA) && class.kind != NAME_NUMBER &&
	    class.kind != NAME_BLOCK)
		return NULL;
	if (class.scope == SCOPE_WHOIS || class.kind == NAME_OCN || class.kind == NAME_POOL)
		return lower(&rr->ttl, DAY_S) ? "the TTL is limited to 86400 s" : NULL;
	rr->ttl = ROUTE_TTL_MAX;
	return "the TTL is limited to 900 s, so that caches notice a port";
}

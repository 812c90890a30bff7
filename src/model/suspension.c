/* Reads the parked routes of a suspended number. rules/stock/suspension_rule.c writes them. */
#include "model/suspension.h"

#include "dns/rdata.h"
#include "model/inherit.h"
#include "model/numbering.h"

bool
suspension_is_call_route(uint16_t type, struct blob rdata)
{
	struct blob none;

	if (type == TYPE_TXT)
		return attribute_is(rdata, ATTRIBUTE_ROUTE, &none);
	return type == TYPE_NAPTR && inherit_category(type, rdata) == CATEGORY_CALL_ROUTE;
}

bool
suspension_stops(uint16_t type, struct blob rdata)
{
	if (type == TYPE_NAPTR)
		return inherit_stops_at_route_none(inherit_category(type, rdata));
	return suspension_is_call_route(type, rdata);
}

static bool
is_route(const struct record *record, const void *unused)
{
	(void)unused;
	return suspension_stops(record->type, record->rdata);
}

struct blob
suspension_replace_routes(struct arena *arena, struct blob rrsets, struct blob routes)
{
	return node_served(
	    arena, &(struct node){ rrsets_omit(arena, rrsets, is_route, NULL), routes });
}

bool
suspension_parked(struct blob whois, struct blob *routes)
{
	return rrset_only(whois, TYPE_PARKED_ROUTES, routes) == OK && rrsets_check(*routes) == OK;
}

static bool
is_parking(const struct record *record, const void *unused)
{
	(void)unused;
	return record->type == TYPE_PARKED_ROUTES;
}

bool
suspension_unpark(struct arena *arena, struct blob *records, struct blob *whois, bool is_block)
{
	struct numbering numbering = numbering_in(*records, is_block);
	struct blob routes;
	size_t n_stored;
	size_t n;

	if (!numbering.is_parked || !suspension_parked(*whois, &routes))
		return false;
	const struct record *stored = rrsets_list(arena, *records, &n_stored, 0);
	struct record *all = rrsets_list(arena, routes, &n, n_stored);
	for (size_t i = 0; i < n_stored; i++) {
		if (stored[i].type != TYPE_NUMBERING &&
		    !suspension_is_call_route(stored[i].type, stored[i].rdata))
			all[n++] = stored[i];
	}
	uint8_t rdata[NUMBERING_RDATA_MAX];
	numbering.is_parked = false;
	const size_t len = numbering_write(rdata, &numbering);
	if (len > 0)
		all[n++] = (struct record){ TYPE_NUMBERING, 0, { rdata, len } };
	struct blob unparked;
	if (rrsets_build(arena, &unparked, all, n) != OK)
		return false;
	*records = unparked;
	*whois = rrsets_omit(arena, *whois, is_parking, NULL);
	return true;
}

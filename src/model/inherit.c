/*
 * Classifies records by category (inherit.h). The categories decide what the
 * zone serves, so all registrars must compute the same ones.
 */
#include "model/inherit.h"

#include "dns/name.h"
#include "dns/rdata.h"
#include "model/attribute.h"
#include "model/naptr.h"

#include <string.h>

/* Case-insensitive FNV-1a of a type and a text. */
static uint64_t
hash_of(uint16_t type, struct blob text)
{
	const uint64_t prime = 0x100000001b3u;
	uint64_t hash = (0xcbf29ce484222325u ^ type) * prime;

	for (size_t i = 0; i < text.len; i++) {
		uint8_t c = text.data[i];
		hash = (hash ^ (c >= 'A' && c <= 'Z' ? c | 0x20u : c)) * prime;
	}
	return hash << 1 | (type == TYPE_NAPTR ? CATEGORY_ROUTE_BIT : 0);
}

/* Whether any Enumservice of a list, such as video:sip+voice:sip, is for calls (RFC 6116 3.4.3). */
static bool
has_call_service(struct blob services)
{
	static const char *const calls[] = { "sip", "sips", "voice", "h323", "iax" };

	for (size_t at = 0; at < services.len; at++) {
		const uint8_t *type = services.data + at;
		size_t len = 0;
		while (at + len < services.len && type[len] != ':' && type[len] != '+')
			len++;
		for (size_t i = 0; i < sizeof calls / sizeof calls[0]; i++) {
			if (len == strlen(calls[i]) && dns_equal(type, calls[i], len))
				return true;
		}
		while (at < services.len && services.data[at] != '+')
			at++;
	}
	return false;
}

static uint64_t
naptr_category(struct blob rdata)
{
	struct naptr naptr;

	if (!naptr_read(&naptr, rdata))
		return CATEGORY_CALL_ROUTE;
	struct blob service = naptr_service(&naptr);
	if (has_call_service(service))
		return CATEGORY_CALL_ROUTE;
	for (size_t i = 0; i < service.len; i++) {
		if (service.data[i] == ':')
			service.len = i;
	}
	if (service.len == 4 && dns_equal(service.data, "pstn", 4))
		return CATEGORY_LRN;
	return hash_of(TYPE_NAPTR, service);
}

uint64_t
inherit_category(uint16_t type, struct blob rdata)
{
	struct attribute attribute;

	if (type == TYPE_NAPTR)
		return naptr_category(rdata);
	if (type != TYPE_TXT)
		return hash_of(type, (struct blob){ .data = NULL });
	if (!attribute_read(&attribute, rdata))
		return hash_of(type, rdata);
	if (attribute.id == ATTRIBUTE_ROUTE)
		return CATEGORY_ROUTE_NONE;
	return attribute.id == ATTRIBUTE_LRN ? CATEGORY_LRN : hash_of(type, attribute.name);
}

/* Recognizes backup routes. The NAPTR record of `backup_route` differs from that of `route` only in
 * its rank, that is, its order and preference. */
#include "model/backup_route.h"

#include "base/compiler.h"
#include "dns/name.h"
#include "dns/rdata.h"
#include "model/inherit.h"
#include "model/naptr.h"
#include "model/rrset.h"

#include <string.h>

/* Write the rdata of a NAPTR record with another order and preference. */
static void
write_with_rank(struct writer *out, uint32_t rank, struct blob rdata)
{
	write_u32(out, rank);
	write_bytes(out, rdata.data + sizeof rank, rdata.len - sizeof rank);
}

const char *
ranked_route_encode(struct writer *out, uint32_t rank, struct blob text)
{
	uint8_t route[ROUTE_RDATA_MAX] UNINITIALIZED;
	struct writer w = writer_make(route, sizeof route);

	const char *error = route_template_encode(&w, text);
	if (error == NULL)
		write_with_rank(out, rank, (struct blob){ route, writer_len(&w) });
	return error;
}

size_t
rank_read(uint32_t *out, struct blob text)
{
	size_t at = strlen("rank");

	if (text.len < at || memcmp(text.data, "rank", at) != 0)
		return 0;
	*out = 0;
	for (int field = 0; field < 2; field++) {
		uint32_t value = 0;
		if (at == text.len || text.data[at++] != ' ')
			return 0;
		const size_t first = at;
		while (at < text.len && text.data[at] >= '0' && text.data[at] <= '9' &&
		    value <= UINT16_MAX)
			value = 10 * value + (uint32_t)(text.data[at++] - '0');
		if (at == first || value > UINT16_MAX)
			return 0;
		*out = *out << 16 | value;
	}
	return at;
}

bool
backup_route_exact(char out[ROUTE_TEXT_MAX], struct blob rdata)
{
	uint8_t route[ROUTE_RDATA_MAX];
	struct writer w = writer_make(route, sizeof route);
	uint32_t rank;

	if (!sip_route_rank(&rank, TYPE_NAPTR, rdata) || rank != BACKUP_ROUTE_RANK)
		return false;
	write_with_rank(&w, ROUTE_RANK, rdata);
	return !w.bad && route_template_exact(out, (struct blob){ route, writer_len(&w) });
}

bool
routes_compete(struct blob a, struct blob b)
{
	char text[ROUTE_TEXT_MAX];
	const uint32_t rank = get_u32(a.data);

	if (rank != get_u32(b.data))
		return false;
	if (rank == ROUTE_RANK)
		return route_template_exact(text, a) && route_template_exact(text, b);
	return rank == BACKUP_ROUTE_RANK && backup_route_exact(text, a) &&
	    backup_route_exact(text, b);
}

bool
sip_route_rank(uint32_t *out, uint16_t type, struct blob rdata)
{
	static const char *const services[] = { "sip", "voice:sip" };
	struct naptr naptr;

	if (type != TYPE_NAPTR || !naptr_read(&naptr, rdata))
		return false;
	const struct blob service = naptr_service(&naptr);
	for (size_t i = 0; i < sizeof services / sizeof services[0]; i++) {
		if (service.len == strlen(services[i]) &&
		    dns_equal(service.data, services[i], service.len)) {
			*out = get_u32(rdata.data);
			return true;
		}
	}
	return false;
}

bool
record_is_backup(uint16_t type, struct blob rdata)
{
	uint32_t rank;

	return sip_route_rank(&rank, type, rdata) && rank > ROUTE_RANK;
}

struct blob
call_route_first(struct blob rrsets)
{
	struct blob first = { .len = 0 };
	struct rrset rrset;
	struct blob rdata;

	if (!rrset_find(rrsets, TYPE_NAPTR, &rrset))
		return first;
	while (rrset_next_rdata(&rrset.rdatas, &rdata)) {
		if (inherit_category(TYPE_NAPTR, rdata) == CATEGORY_CALL_ROUTE &&
		    (first.len == 0 || get_u32(rdata.data) < get_u32(first.data)))
			first = rdata;
	}
	return first;
}

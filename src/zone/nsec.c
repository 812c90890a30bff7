/* Encodes NSEC rdata and its type bitmap (RFC 4034 4.1). */
#include "zone/nsec.h"

#include "base/check.h"
#include "dns/rdata.h"

void
nsec_types_init(struct nsec_types *types, bool is_delegation)
{
	types->is_delegation = is_delegation;
	types->types[0] = TYPE_RRSIG;
	types->types[1] = TYPE_NSEC;
	types->n = 2;
}

void
nsec_types_add(struct nsec_types *types, uint16_t type)
{
	if (types->is_delegation && type != TYPE_NS && type != TYPE_DS)
		return;
	require(types->n < NSEC_TYPES_MAX);
	size_t at = types->n++;
	for (; at > 0 && types->types[at - 1] > type; at--)
		types->types[at] = types->types[at - 1];
	types->types[at] = type;
}

size_t
nsec_write(uint8_t out[NSEC_RDATA_MAX], const struct dname *apex, struct blob next,
    const struct nsec_types *types)
{
	size_t len = rrsig_name(out, apex, next);
	/* The current window block: its number, its length and its bitmap (RFC 4034 4.1.2). */
	uint8_t *window = NULL;

	for (size_t i = 0; i < types->n; i++) {
		unsigned type = types->types[i];
		unsigned byte = (type & 0xff) / 8;
		if (window == NULL || window[0] != type >> 8) {
			window = out + len;
			out[len++] = (uint8_t)(type >> 8);
			out[len++] = 0;
		}
		for (; window[1] <= byte; window[1]++)
			out[len++] = 0;
		window[2 + byte] |= (uint8_t)(0x80 >> type % 8);
	}
	ensure(len <= NSEC_RDATA_MAX);
	return len;
}

uint32_t
nsec_ttl(uint32_t soa_ttl, struct blob soa)
{
	require(soa.len > SOA_TAIL_LEN);
	uint32_t minimum = get_u32(soa.data + soa.len - 4);

	return minimum < soa_ttl ? minimum : soa_ttl;
}

/*
 * Determines what a transfer query asks for, and whether its key may have it.
 */
#include "nameserver/transfer.h"

#include "dns/message.h"
#include "dns/rdata.h"
#include "model/attribute.h"
#include "model/scope.h"
#include "model/soa.h"
#include "nameserver/whois.h"

#include <string.h>

/* Read the client's serial from the SOA in the authority section (RFC 1995 3).
 * @return false: there is none. */
static bool
read_serial(uint32_t *out, const struct message *m, const struct dname *zone)
{
	struct message_rr rr;
	struct dname owner;
	uint8_t rdata[2 * DNAME_MAX + SOA_TAIL_LEN];
	size_t len = 0;

	if (m->counts[SECTION_AUTHORITY] != 1)
		return false;
	(void)message_rr_at(m, message_records(m), &rr);
	if (rr.type != TYPE_SOA || rr.rclass != CLASS_IN ||
	    dname_read(&owner, m->bytes, m->len, &rr.owner) != OK ||
	    !dname_equal(&owner, zone) ||
	    rdata_read(rdata, sizeof rdata, &len, TYPE_SOA, m->bytes, m->len,
		rr.rdata, rr.rdlen) != OK)
		return false;
	*out = soa_serial((struct blob){ rdata, len });
	return true;
}

bool
transfer_is_feed(char ocn[OCN_TEXT], struct blob owner)
{
	static const uint8_t all[] = "\1h\3all";

	ocn[0] = '\0';
	if (blob_equal(owner, (struct blob){ all, sizeof all - 1 }))
		return true;
	if (owner.len != 2 + 1 + OCN_LEN || memcmp(owner.data, "\1h\4", 3) != 0)
		return false;
	for (size_t i = 0; i < OCN_LEN; i++) {
		uint8_t c = owner.data[3 + i];
		ocn[i] = (char)(c >= 'a' && c <= 'z' ? c - 32 : c);
	}
	ocn[OCN_LEN] = '\0';
	return ocn_is_valid(blob_of_text(ocn));
}

/* Find what the client asks for: the zone or events.
 * @return false: the name is none of these. */
static bool
read_subject(struct query_result *result, const struct dname *name,
    const struct dname *apex)
{
	struct owner owner;

	if (owner_from_dname(&owner, name, apex) != OK)
		return false;
	result->is_feed = transfer_is_feed(result->holder, owner_blob(&owner));
	return result->is_feed || owner.len == 0;
}

/* Whether the key may make this transfer. A secondary gets the zone, a carrier
 * its own data, and the authority everything. */
static bool
is_allowed(const struct keyring_key *key, const struct query_result *result)
{
	if (key == NULL)
		return false;
	return key->role == ROLE_AUTHORITY ||
	    (key->role == ROLE_TRANSFER && !result->is_feed) ||
	    (result->holder[0] != '\0' &&
		strcmp(result->holder, key->ocn) == 0);
}

uint16_t
transfer_classify(const struct message *m, const struct dname *apex,
    const struct image_version *version, const struct keyring_key *key,
    enum query_transport transport, enum edns_error *error,
    struct query_result *result)
{
	struct dname name = { .len = 0 };
	size_t at = MESSAGE_HEADER;

	result->holder[0] = '\0';
	result->client_serial = 0;
	result->is_feed = false;
	bool is_ours = m->qclass == CLASS_IN &&
	    dname_read(&name, m->bytes, m->len, &at) == OK &&
	    read_subject(result, &name, apex);
	*error = EDNS_ERROR_PROHIBITED;
	if (!is_allowed(key, result) &&
	    !successor_has_key(version, result->holder, key))
		return RCODE_REFUSED;
	*error = EDNS_ERROR_NOT_AUTHORITATIVE;
	if (!is_ours)
		return RCODE_NOTAUTH;
	*error = EDNS_ERROR_NONE;
	result->is_incremental = m->qtype == TYPE_IXFR;
	if (result->is_incremental &&
	    !read_serial(&result->client_serial, m, &name))
		return RCODE_FORMERR;
	/* RFC 5936 4.2: there is no AXFR over UDP */
	if (transport == QUERY_UDP)
		return result->is_incremental ? RCODE_NOERROR : RCODE_FORMERR;
	result->wants_transfer = true;
	return RCODE_NOERROR;
}

/*
 * Checks a transfer query, and whether its key may transfer the zone.
 */
#include "nameserver/transfer.h"

#include "dns/message.h"
#include "dns/rdata.h"
#include "model/soa.h"

/* Read the client's serial from the SOA in the authority section (RFC 1995 3).
 * @return false if the query has no such SOA. */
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
	    dname_read(&owner, m->bytes, m->len, &rr.owner) != OK || !dname_equal(&owner, zone) ||
	    rdata_read(rdata, sizeof rdata, &len, TYPE_SOA, m->bytes, m->len, rr.rdata, rr.rdlen) !=
		OK)
		return false;
	*out = soa_serial((struct blob){ rdata, len });
	return true;
}

uint16_t
transfer_classify(const struct message *m, const struct dname *apex, const struct keyring_key *key,
    enum query_transport transport, enum edns_error *error, struct query_result *result)
{
	struct dname name = { .len = 0 };
	size_t at = MESSAGE_HEADER;

	result->client_serial = 0;
	*error = EDNS_ERROR_PROHIBITED;
	if (key == NULL || (key->role != ROLE_AUTHORITY && key->role != ROLE_TRANSFER))
		return RCODE_REFUSED;
	*error = EDNS_ERROR_NOT_AUTHORITATIVE;
	if (m->qclass != CLASS_IN || dname_read(&name, m->bytes, m->len, &at) != OK ||
	    !dname_equal(&name, apex))
		return RCODE_NOTAUTH;
	*error = EDNS_ERROR_NONE;
	result->is_incremental = m->qtype == TYPE_IXFR;
	if (result->is_incremental && !read_serial(&result->client_serial, m, &name))
		return RCODE_FORMERR;
	/* RFC 5936 4.2: there is no AXFR over UDP */
	if (transport == QUERY_UDP)
		return result->is_incremental ? RCODE_NOERROR : RCODE_FORMERR;
	result->wants_transfer = true;
	return RCODE_NOERROR;
}

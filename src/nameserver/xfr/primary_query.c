/*
 * Writes a secondary's queries to its primary, and checks the answers. If an answer is an error,
 * this finds out what is wrong, such as the key or the zone's name.
 */
#include "nameserver/xfr/primary_query.h"

#include "base/check.h"
#include "dns/rdata.h"
#include "nameserver/xfr/apex_query.h"
#include "nameserver/xfr/stored.h"

/* RFC 1995 3: the authority section of an IXFR has the client's SOA. Only its serial matters. */
static void
write_soa(struct writer *w, uint32_t serial)
{
	static const uint8_t timers[SOA_TAIL_LEN - 4];

	write_u16(w, 0xc000 | MESSAGE_HEADER);
	write_u16(w, TYPE_SOA);
	write_u16(w, CLASS_IN);
	write_u32(w, 0);
	write_u16(w, 2 + SOA_TAIL_LEN);
	write_u16(w, 0); /* MNAME and RNAME are the root */
	write_u32(w, serial);
	write_bytes(w, timers, sizeof timers);
}

size_t
primary_query_write(struct primary_query *query, uint8_t *out, uint64_t now_s)
{
	const struct blob empty = blob_of_text("");
	const uint8_t flags = STORED_TAKES_ZSTD;
	struct writer w = writer_make(out, PRIMARY_QUERY_MAX);

	require(out != NULL);
	w.pos += apex_query_write(out, query->id, query->apex, query->qtype);
	put_u16(out + 8, query->qtype == TYPE_IXFR); /* NSCOUNT */
	put_u16(out + 10, 1);                        /* ARCOUNT: the OPT record */
	if (query->qtype == TYPE_IXFR)
		write_soa(&w, query->serial);
	struct writer opt = writer_make(w.pos, (size_t)(w.end - w.pos));
	edns_write(&opt, &(struct edns){ .flags = 0 }, RCODE_NOERROR, EDNS_ERROR_NONE, empty);
	/* In a transfer query, this option asks for e164d's own format (stored.h). In a query for
	 * the SOA, it asks the primary to clear the AA flag if it may be behind its cluster. */
	edns_add_option(&opt, EDNS_OPTION_STORED,
	    query->qtype == TYPE_SOA ? empty : (struct blob){ &flags, sizeof flags });
	w.pos = opt.pos;
	query->has_answer = false;
	ensure(tsig_sign_request(&w, query->env, query->key, &query->tsig, now_s) == OK);
	return writer_len(&w);
}

static enum primary_answer
classify_rcode(const struct primary_query *query, const struct message *m)
{
	switch (m->flags & FLAG_RCODE) {
	/* An empty answer means that our apex is just a name inside the primary's zone. */
	case RCODE_NOERROR:
		return m->counts[SECTION_ANSWER] > 0 ? PRIMARY_ANSWERED : PRIMARY_WRONG_ZONE;
	case RCODE_REFUSED:
		return query->qtype == TYPE_SOA ? PRIMARY_WRONG_ZONE : PRIMARY_WRONG_ROLE;
	case RCODE_NXDOMAIN:
	case RCODE_NOTAUTH:
		return PRIMARY_WRONG_ZONE;
	default:
		return PRIMARY_NOT_SERVING;
	}
}

enum primary_answer
primary_query_check(
    struct primary_query *query, struct message *out, struct blob bytes, uint64_t now_s)
{
	struct tsig tsig;
	enum status status;

	if (bytes.len < MESSAGE_HEADER || message_parse(out, bytes.data, bytes.len) != OK ||
	    out->id != query->id || (out->flags & FLAG_QR) == 0)
		return PRIMARY_UNVERIFIED;
	if (out->tsig == 0 || tsig_read(&tsig, bytes.data, bytes.len, out->tsig) != OK)
		return PRIMARY_UNVERIFIED;
	/* RFC 8945 5.3.2: these errors are not signed */
	if (tsig.error == RCODE_BADKEY || tsig.error == TSIG_BADSIG)
		return PRIMARY_WRONG_KEY;
	if (query->has_answer)
		status = tsig_check_next(&query->tsig, query->env, out, &tsig, now_s);
	else
		status = tsig_check_reply(&query->tsig, query->env, out, &tsig, now_s);
	/* The MAC of a later message does not cover the TSIG error field, so an error there could
	 * be forged. */
	if (status != OK || (query->has_answer && tsig.error != RCODE_NOERROR))
		return PRIMARY_UNVERIFIED;
	query->has_answer = true;
	if (tsig.error != RCODE_NOERROR)
		return tsig.error == RCODE_BADTIME ? PRIMARY_WRONG_CLOCK : PRIMARY_NOT_SERVING;
	return classify_rcode(query, out);
}

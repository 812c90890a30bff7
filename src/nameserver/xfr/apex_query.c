/*
 * Writes a query for the apex of the zone, and reads the serial in an answer.
 */
#include "nameserver/xfr/apex_query.h"

#include "dns/rdata.h"

#include <string.h>

size_t
apex_query_write(uint8_t *out, uint16_t id, const struct dname *apex, uint16_t qtype)
{
	memset(out, 0, MESSAGE_HEADER);
	put_u16(out, id);
	put_u16(out + 4, 1); /* question */
	memcpy(out + MESSAGE_HEADER, apex->bytes, apex->len);
	size_t len = MESSAGE_HEADER + (size_t)apex->len;
	put_u16(out + len, qtype);
	put_u16(out + len + 2, CLASS_IN);
	return len + 4;
}

bool
soa_answer_read(uint32_t *serial, const uint8_t *bytes, size_t len, uint16_t id)
{
	/* The SOA's rdata ends with five 32-bit numbers: serial, refresh, retry, expire and
	 * minimum. */
	enum { NUMBERS_LEN = 20 };
	struct message m;
	struct message_rr rr;

	if (len < MESSAGE_HEADER || message_parse(&m, bytes, len) != OK || m.id != id ||
	    (m.flags & FLAG_QR) == 0 || message_opcode(&m) != OPCODE_QUERY ||
	    (m.flags & FLAG_RCODE) != RCODE_NOERROR || m.counts[SECTION_ANSWER] == 0)
		return false;
	(void)message_rr_at(&m, message_records(&m), &rr);
	if (rr.type != TYPE_SOA || rr.rdlen < NUMBERS_LEN)
		return false;
	struct reader r = reader_make(bytes + rr.rdata + rr.rdlen - NUMBERS_LEN, NUMBERS_LEN);
	*serial = read_u32(&r);
	return true;
}

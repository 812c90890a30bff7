/*
 * Parsing of a DNS message: header, question, EDNS, and the offset of its TSIG.
 * All counts must be right, and no byte may be left over. Nothing is copied.
 *
 *	0  2  ID          4  2  QDCOUNT (ZOCOUNT)    8   2  NSCOUNT (UPCOUNT)
 *	2  2  flags       6  2  ANCOUNT (PRCOUNT)    10  2  ARCOUNT (ADCOUNT)
 *	12    question: QNAME, QTYPE 2, QCLASS 2, then the records
 *
 * Source: RFC 1035 4.1, RFC 6891 6.1.1, RFC 8945 5.1.
 */
#ifndef DNS_MESSAGE_H
#define DNS_MESSAGE_H

#include "base/status.h"
#include "dns/edns.h"

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/*
 * Response codes, from dns/rcode.def. The upper bits of codes above 15 are sent
 * in the OPT record (RFC 6891 6.1.3). BADKEY and the codes after it are sent in
 * TSIG records, where 16 means BADSIG instead of BADVERS.
 */

enum dns_rcode {
#define RCODE(name, number) RCODE_##name = number,
#include "dns/rcode.def"
#undef RCODE
};

/* Name of a code, such as "NXDOMAIN"; NULL if it is unknown. */
const char *rcode_mnemonic(uint16_t rcode);

enum {
	MESSAGE_HEADER = 12, /* bytes */
	MESSAGE_MAX = 65535, /* bytes */
};

enum message_flag {
	FLAG_QR = 0x8000,
	FLAG_OPCODE = 0x7800,
	FLAG_AA = 0x0400,
	FLAG_TC = 0x0200,
	FLAG_RD = 0x0100,
	FLAG_RA = 0x0080,
	FLAG_AD = 0x0020,
	FLAG_CD = 0x0010,
	FLAG_RCODE = 0x000f,
};

enum dns_opcode {
	OPCODE_QUERY = 0,
	OPCODE_NOTIFY = 4,
	OPCODE_UPDATE = 5,
};

enum message_section {
	SECTION_QUESTION, /* the zone section of an UPDATE */
	SECTION_ANSWER,
	SECTION_AUTHORITY,
	SECTION_ADDITIONAL,
	SECTIONS,
};

struct message {
	const uint8_t *bytes;
	size_t len;
	uint16_t id;
	uint16_t flags;
	uint16_t counts[SECTIONS];
	/* The next three fields describe the question. qname_len is 0 if the question is missing or
	 * malformed. */
	uint8_t qname_len; /* bytes of QNAME, which begins at MESSAGE_HEADER */
	uint16_t qtype;
	uint16_t qclass;
	bool is_encrypted; /* arrived over TLS; the caller sets this after message_parse */
	struct edns edns;
	size_t tsig; /* offset of the TSIG record, or 0 if there is none */
};

static inline unsigned
message_opcode(const struct message *message)
{
	return (message->flags & FLAG_OPCODE) >> 11;
}

/* Whether to pad the answer (RFC 7830 4). Without encryption, padding would only help amplification
 * attacks (RFC 7830 6). */
static inline bool
message_wants_padding(const struct message *message)
{
	return message->is_encrypted && message->edns.has_padding;
}

/* The question's name, uncompressed. qname_len must be above 0. */
static inline const uint8_t *
message_qname(const struct message *message)
{
	return message->bytes + MESSAGE_HEADER;
}

/*
 * Parse a message.
 * @param out points into the message. Even on failure it holds the header, and
 * the question and EDNS as far as they were read, for the error response.
 * @param len bytes of the message, at least MESSAGE_HEADER.
 * @return OK; ERR_MALFORMED (answer FORMERR) if QDCOUNT is not 1, QNAME is
 * compressed, a name, record or count is invalid, there are trailing bytes,
 * there is more than one OPT record, or TSIG is not the last record.
 */
enum status message_parse(struct message *out, const uint8_t *bytes, size_t len);

/*
 * Check whether a message that message_parse rejected is a cookie request: a query without a
 * question (RFC 7873 5.4).
 * @param message has its `edns` filled in if the result is true; otherwise it is unchanged.
 */
bool message_parse_cookie_query(struct message *message);

/* A record inside a message. */
struct message_rr {
	size_t owner; /* offset of its name, which may be compressed */
	uint16_t type;
	uint16_t rclass;
	uint32_t ttl;
	size_t rdata; /* offset */
	uint16_t rdlen;
};

/* Offset of the first record. message_parse must have returned OK. */
size_t message_records(const struct message *message);

/*
 * Read the record at an offset. message_parse must have returned OK, and the
 * caller must stay within the section counts.
 * @return offset of the next record.
 */
size_t message_rr_at(const struct message *message, size_t offset, struct message_rr *out);

#endif

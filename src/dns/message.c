/*
 * Parses a message in one pass: the question, then each record. Only OPT and
 * TSIG records are inspected, and compression pointers are checked but not
 * followed.
 */
#include "dns/message.h"

#include "base/bytes.h"
#include "base/check.h"
#include "dns/name.h"
#include "dns/rdata.h"

#include <stddef.h>

const char *
rcode_mnemonic(uint16_t rcode)
{
	switch (rcode) {
#define RCODE(name, number)                                                                        \
	case number:                                                                               \
		return #name;
#include "dns/rcode.def"
#undef RCODE
	default:
		return NULL;
	}
}

enum {
	POINTER = 0xc0,     /* both upper bits of a compression pointer */
	QUESTION_FIXED = 4, /* bytes of QTYPE and QCLASS */
	RECORD_FIXED = 10,  /* bytes between owner and rdata */
};

static enum status
read_question(struct message *m)
{
	const uint8_t *name = m->bytes + MESSAGE_HEADER;
	size_t space = m->len - MESSAGE_HEADER;
	size_t pos = 0;

	/* Skip one-byte labels, such as the digits of a number, in a loop of their own. That is
	 * faster, because the next position does not depend on the length just loaded. */
	while (pos < space && name[pos] == 1)
		pos += 2;
	/* This also rejects compression pointers: no name precedes QNAME. */
	while (pos < space && name[pos] != 0) {
		if (name[pos] > LABEL_MAX)
			return ERR_MALFORMED;
		pos += 1u + name[pos];
	}
	pos++;
	if (pos > DNAME_MAX || pos + QUESTION_FIXED > space)
		return ERR_MALFORMED;
	m->qname_len = (uint8_t)pos;
	m->qtype = get_u16(name + pos);
	m->qclass = get_u16(name + pos + 2);
	return OK;
}

/* Skip an owner. A compression pointer ends it and must point backwards. */
static void
skip_owner(const struct message *m, struct reader *r)
{
	size_t wire_len = 1;

	for (;;) {
		size_t at = (size_t)(r->pos - m->bytes);
		uint8_t len = read_u8(r);
		if (len == 0)
			return; /* read_u8 also returns 0 after an error */
		if (len >= POINTER) {
			size_t to = (size_t)(len & 0x3f) << 8 | read_u8(r);
			r->bad = r->bad || to >= at || to < MESSAGE_HEADER;
			return;
		}
		wire_len += 1u + len;
		r->bad = r->bad || len > LABEL_MAX || wire_len > DNAME_MAX;
		reader_advance(r, len);
	}
}

static enum status
read_opt(struct message *m, bool is_root, struct reader fixed, struct blob options)
{
	uint16_t class_ = read_u16(&fixed);

	/* RFC 6891 6.1.1: FORMERR for a second OPT, or one not at the root */
	if (m->edns.is_present || !is_root) {
		m->edns.is_present = true;
		return ERR_MALFORMED;
	}
	return edns_read(&m->edns, class_, read_u32(&fixed), options);
}

/* OPT and TSIG are allowed in the additional section only. */
static enum status
read_record(struct message *m, struct reader *r, enum message_section section)
{
	const uint8_t *owner = r->pos;

	skip_owner(m, r);
	const uint8_t *fixed = reader_advance(r, RECORD_FIXED);
	if (fixed == NULL)
		return ERR_MALFORMED;
	uint16_t type = get_u16(fixed);
	struct blob rdata = { .len = get_u16(fixed + 8) };
	rdata.data = reader_advance(r, rdata.len);
	if (r->bad)
		return ERR_MALFORMED;
	if (section != SECTION_ADDITIONAL)
		return type == TYPE_OPT || type == TYPE_TSIG ? ERR_MALFORMED : OK;
	if (m->tsig != 0) /* RFC 8945 5.1: TSIG must be the last record */
		return ERR_MALFORMED;
	if (type == TYPE_OPT)
		return read_opt(
		    m, fixed - owner == 1, reader_make(fixed + 2, RECORD_FIXED - 2), rdata);
	if (type == TYPE_TSIG)
		m->tsig = (size_t)(owner - m->bytes);
	return OK;
}

static enum status
read_records(struct message *m, size_t start)
{
	struct reader r = reader_make(m->bytes + start, m->len - start);

	for (enum message_section s = SECTION_ANSWER; s < SECTIONS; s++) {
		/* An inflated count is harmless: the loop stops at the end of
		 * the message. */
		for (uint16_t i = 0; i < m->counts[s]; i++) {
			enum status status = read_record(m, &r, s);
			if (status != OK)
				return status;
		}
	}
	return reader_done(&r) ? OK : ERR_MALFORMED;
}

enum status
message_parse(struct message *out, const uint8_t *bytes, size_t len)
{
	require(len >= MESSAGE_HEADER);
	*out = (struct message){ .bytes = bytes, .len = len };
	struct reader r = reader_make(bytes, MESSAGE_HEADER);
	out->id = read_u16(&r);
	out->flags = read_u16(&r);
	for (int s = 0; s < SECTIONS; s++)
		out->counts[s] = read_u16(&r);
	if (out->counts[SECTION_QUESTION] != 1)
		return ERR_MALFORMED;
	enum status status = read_question(out);
	if (status != OK)
		return status;
	return read_records(out, message_records(out));
}

bool
message_parse_cookie_query(struct message *message)
{
	struct message m = *message;

	if (message_opcode(&m) != OPCODE_QUERY || m.counts[SECTION_QUESTION] != 0 ||
	    m.counts[SECTION_ANSWER] != 0 || m.counts[SECTION_AUTHORITY] != 0 ||
	    m.counts[SECTION_ADDITIONAL] != 1 || read_records(&m, MESSAGE_HEADER) != OK ||
	    m.edns.cookie == NULL || m.edns.version > EDNS_VERSION)
		return false;
	*message = m;
	return true;
}

size_t
message_records(const struct message *m)
{
	return (size_t)MESSAGE_HEADER + m->qname_len + QUESTION_FIXED;
}

size_t
message_rr_at(const struct message *m, size_t offset, struct message_rr *out)
{
	require(offset < m->len);
	struct reader r = reader_make(m->bytes + offset, m->len - offset);

	out->owner = offset;
	skip_owner(m, &r);
	out->type = read_u16(&r);
	out->rclass = read_u16(&r);
	out->ttl = read_u32(&r);
	out->rdlen = read_u16(&r);
	out->rdata = (size_t)(r.pos - m->bytes);
	reader_advance(&r, out->rdlen);
	ensure(!r.bad);
	return (size_t)(r.pos - m->bytes);
}

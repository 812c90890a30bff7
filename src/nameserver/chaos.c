/*
 * Answers queries of class CHAOS (RFC 4892).
 */
#include "nameserver/chaos.h"

#include "base/bytes.h"
#include "dns/message.h"
#include "dns/name.h"
#include "dns/rdata.h"
#include "nameserver/query.h"

#include <string.h>

static const struct {
	const char *wire; /* in wire form; the string's NUL is the root label */
	uint8_t len;
	bool is_version;
} names[] = {
	{ "\7version\4bind", 14, true },
	{ "\7version\6server", 16, true },
	{ "\2id\6server", 11, false },
	{ "\10hostname\4bind", 15, false },
};

/* Return the configured text for the query's name, or "" if there is none. */
static const char *
find_text(const struct query_env *env, const struct message *query)
{
	for (size_t i = 0; i < sizeof names / sizeof names[0]; i++) {
		if (query->qname_len == names[i].len &&
		    dns_equal(message_qname(query), names[i].wire, names[i].len))
			return names[i].is_version ? env->version_bind : env->id_server;
	}
	return "";
}

uint16_t
chaos_answer(const struct query_env *env, struct reply *reply)
{
	const struct message *query = reply->query;
	const char *text = find_text(env, query);
	const size_t len = strlen(text);

	if (len == 0)
		return RCODE_REFUSED;
	reply->flags |= FLAG_AA;
	if (query->qtype != TYPE_TXT && query->qtype != TYPE_ANY)
		return RCODE_NOERROR;
	struct writer w = writer_make(reply_tail(reply), reply_space(reply, TYPE_TXT));
	write_u16(&w, 0xc000 | MESSAGE_HEADER);
	write_u16(&w, TYPE_TXT);
	write_u16(&w, CLASS_CH);
	write_u32(&w, 0);
	write_u16(&w, (uint16_t)(1 + len));
	write_u8(&w, (uint8_t)len);
	write_bytes(&w, text, len);
	if (w.bad || !reply_commit(reply, SECTION_ANSWER, TYPE_TXT, 1, writer_len(&w)))
		reply_truncate(reply);
	return RCODE_NOERROR;
}

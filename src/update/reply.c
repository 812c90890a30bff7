/*
 * The answer to an UPDATE. It has no records, so it is short and never
 * truncated.
 */
#include "update/update.h"

#include "dns/rcode.h"
#include "dns/reply.h"

/* The extended error of an answer (RFC 8914 4). NOTAUTH means another zone (RFC
 * 2136 2.2) or a bad signature (RFC 8945 3). */
static enum edns_error
error_of(const struct update_answer *answer)
{
	if (answer->cause == CAUSE_NOT_OUR_ZONE)
		return EDNS_ERROR_NOT_AUTHORITATIVE;
	switch (answer->rcode) {
	case RCODE_NOERROR:
		return answer->words[0] != '\0' ? EDNS_ERROR_OTHER :
						  EDNS_ERROR_NONE;
	case RCODE_BADVERS:
		return EDNS_ERROR_NONE;
	case RCODE_REFUSED:
	case RCODE_NOTAUTH:
		return EDNS_ERROR_PROHIBITED;
	default:
		return EDNS_ERROR_OTHER;
	}
}

size_t
update_reply(const struct message *m, const struct update_answer *answer,
    uint8_t *out, size_t cap, size_t room)
{
	struct reply reply;

	reply_init(&reply, m, out, cap, cap - room);
	reply.tsig_len = (uint16_t)room;
	/* RFC 6891 6.2.3: shorten the text to what the client can receive */
	size_t rest = EDNS_LEN + room;
	size_t limit = m->edns.udp_size > rest ? m->edns.udp_size - rest : 0;
	if (limit < reply.limit && !m->is_encrypted)
		reply.limit = limit > reply.len ? limit : reply.len;
	return reply_finish_with_text(&reply, answer->rcode, error_of(answer),
	    answer->words);
}

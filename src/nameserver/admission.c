/*
 * Applies DNS cookies (RFC 7873) and the response rate limit to one query.
 */
#include "nameserver/admission.h"

#include "dns/message.h"

static void
read_cookie(struct cookie *out, const struct query_view *view, const struct edns *edns)
{
	uint8_t address[QUERY_ADDRESS_MAX];

	/* Options of a later version of EDNS may mean something else. */
	if (edns->cookie == NULL || edns->version > EDNS_VERSION)
		return;
	const struct blob option = { edns->cookie + EDNS_OPTION_HEAD, get_u16(edns->cookie + 2) };
	size_t len = view->client->address(view->client->arg, address);
	cookie_answer(out, view->client->keys, option, (struct blob){ address, len }, view->now_s);
}

enum admission
admission_decide(const struct query_view *view, enum query_transport transport, struct reply *reply,
    bool is_parsed, const struct tsig_state *tsig, struct cookie *cookie, uint16_t *rcode)
{
	const struct query_client *client = view->client;
	enum rrl_action rrl = RRL_PASS;

	if (view->admitted != NULL) {
		*cookie = *view->admitted;
	} else if (client != NULL) {
		if (is_parsed)
			read_cookie(cookie, view, &reply->query->edns);
		if (client->rrl != NULL && transport == QUERY_UDP && cookie->kind != COOKIE_VALID)
			rrl = client->rrl(client->arg, tsig);
	}
	if (rrl == RRL_DROP)
		return ADMISSION_DROPPED;
	bool has_cookie = cookie->kind >= COOKIE_FIRST;
	if (has_cookie)
		reply_set_cookie(reply, cookie->bytes);
	/* Send an error as it is, even if the rate limit asks for an empty answer (RRL_SLIP). An
	 * error has no records, so it is just as short. */
	if (*rcode != RCODE_NOERROR)
		return ADMISSION_ACCEPTED;
	if (cookie->kind == COOKIE_MALFORMED) {
		*rcode = RCODE_FORMERR;
		return ADMISSION_REJECTED;
	}
	/* Answer BADCOOKIE in two cases. A client over the rate limit then retries with the cookie
	 * of this answer (RFC 7873 5.2.3). A client that sent no question learns that its cookie is
	 * invalid (RFC 7873 5.4). */
	if ((has_cookie && rrl == RRL_SLIP) ||
	    (cookie->kind == COOKIE_INVALID && reply->query->qname_len == 0)) {
		*rcode = RCODE_BADCOOKIE;
		return ADMISSION_REJECTED;
	}
	if (rrl == RRL_PASS)
		return ADMISSION_ACCEPTED;
	reply_truncate(reply);
	return ADMISSION_REJECTED;
}

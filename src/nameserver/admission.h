/*
 * Whether a query gets its answer: cookies (RFC 7873 5.2) and the response rate
 * limit. An attacker who forges the address of a victim makes us send it
 * answers that are longer than the queries. So a client that has not proved its
 * address, by TCP or by a cookie, gets only so many. Query threads.
 */
#ifndef NAMESERVER_ADMISSION_H
#define NAMESERVER_ADMISSION_H

#include "dns/reply.h"
#include "nameserver/query.h"

enum admission {
	ADMITTED,     /* answer as usual */
	TURNED_AWAY,  /* answer with *rcode and no records */
	NOT_ANSWERED, /* send nothing */
};

/*
 * Check the cookie of a query, give the answer one, and count the answer
 * against the limit. Call it before the name is looked up.
 * @param reply has no records yet; may get TC.
 * @param is_parsed false: the message is malformed, so its cookie is ignored.
 * @param tsig the valid signature of the query, or NULL.
 * @param cookie out; must live until the reply is finished.
 * @param rcode in: that of the answer so far; out: with TURNED_AWAY.
 */
enum admission admission_decide(const struct query_view *view,
    enum query_transport transport, struct reply *reply, bool is_parsed,
    const struct tsig_state *tsig, struct cookie *cookie, uint16_t *rcode);

#endif

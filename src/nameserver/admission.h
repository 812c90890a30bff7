/*
 * Admission control for queries: DNS cookies (RFC 7873 5.2) and response rate
 * limiting. Both defend against reflection attacks with spoofed source
 * addresses: a client that has not proved its address, by TCP or by a cookie,
 * is rate limited. Query threads call this.
 */
#ifndef NAMESERVER_ADMISSION_H
#define NAMESERVER_ADMISSION_H

#include "dns/reply.h"
#include "nameserver/query.h"

enum admission {
	ADMISSION_ACCEPTED, /* answer as usual */
	ADMISSION_REJECTED, /* answer with *rcode and no records */
	ADMISSION_DROPPED,  /* send nothing */
};

/*
 * Check the cookie of a query, add one to the answer, and apply the rate limit.
 * Call it before the name is looked up.
 * @param reply must have no records yet. This function may set its TC flag.
 * @param is_parsed false if the message is malformed. Its cookie is then ignored.
 * @param tsig the valid signature of the query, or NULL.
 * @param cookie out; must live until the reply is finished.
 * @param rcode in and out: the RCODE so far. It changes only if the result is ADMISSION_REJECTED.
 */
enum admission admission_decide(const struct query_view *view, enum query_transport transport,
    struct reply *reply, bool is_parsed, const struct tsig_state *tsig, struct cookie *cookie,
    uint16_t *rcode);

#endif

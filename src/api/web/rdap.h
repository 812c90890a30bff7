/*
 * RDAP (RFC 9082, RFC 9083): which carrier serves a number, as JSON. The answer
 * has only what anybody can ask by DNS. It takes two calls to the registrar:
 *
 *	rdap_begin  -> the zone's name, and the TXT records of the number
 *	rdap_resume -> the TXT records of its holder
 *	rdap_resume -> the answer
 *
 * These functions use no socket: the caller sends the queries. Any thread.
 */
#ifndef API_WEB_RDAP_H
#define API_WEB_RDAP_H

#include "base/bytes.h"
#include "dns/name.h"

#include <event2/buffer.h>

enum { RDAP_ASK = 0 }; /* in place of an HTTP status */

/* One look-up. It begins with all bytes zero. */
struct rdap {
	struct dname name;
	struct json_t *domain; /* the answer, while its holder is looked up */
};

/*
 * Begin to answer a request.
 * @param path the part behind "/rdap/".
 * @return the HTTP status, with the JSON added to out; RDAP_ASK: out has
 * queries, each behind its length. Send them, then call rdap_resume.
 */
unsigned rdap_begin(struct rdap *rdap, const char *path, struct evbuffer *out);

/* Go on. @param answers of the registrar, each behind its length.
 * @return as rdap_begin. */
unsigned rdap_resume(struct rdap *rdap, struct blob answers,
    struct evbuffer *out);

/* Free what a look-up holds, at any time. */
void rdap_fini(struct rdap *rdap);

/* Add the JSON of an error to out (RFC 9083 6). @return status. */
unsigned rdap_error(struct evbuffer *out, unsigned status, const char *why);

#endif

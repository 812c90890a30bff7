/*
 * TSIG for a query and its answer (RFC 8945 5.2, 5.3). Query threads call this.
 */
#ifndef NAMESERVER_QUERY_TSIG_H
#define NAMESERVER_QUERY_TSIG_H

#include "dns/reply.h"
#include "dns/tsig.h"
#include "nameserver/query.h"

#include <stddef.h>
#include <stdint.h>

enum signature_kind {
	SIGNATURE_NONE,
	SIGNATURE_GOOD,    /* the answer is signed */
	SIGNATURE_BADTIME, /* BADTIME or BADTRUNC; the error response is signed */
	SIGNATURE_BADKEY,  /* BADKEY or BADSIG; the error response is not signed */
};

struct signature {
	enum signature_kind kind;
	const struct keyring_key *key; /* NULL unless kind is SIGNATURE_GOOD */
	struct tsig_state state;
	struct tsig tsig;
};

/*
 * Check the signature of a well-formed query, if it has one.
 * @return RCODE_NOERROR if the signature is valid or there is none. Otherwise return the RCODE for
 * the error response.
 */
uint16_t signature_check(struct signature *out, const struct query_env *env,
    const struct query_view *view, const struct message *m);

/*
 * Reserve space in the answer for its signature. Header, question and signature
 * are sent even if that is longer than the client's limit (RFC 8945 5.3).
 */
void signature_reserve(const struct signature *signature, struct reply *reply);

/*
 * Sign the finished answer.
 * @param len its length, from reply_finish.
 * @return the length of the signed answer, in bytes.
 */
size_t signature_finish(struct signature *signature, const struct query_env *env,
    const struct query_view *view, const struct reply *reply, size_t len);

#endif

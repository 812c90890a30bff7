/*
 * Sign-in tokens of the HTTP API. A token carries all that a registrar needs to know, and has a MAC
 * that is keyed with the cluster's newest secrets. So every registrar accepts it, none stores it,
 * and a renewal of the secrets ends all sign-ins. A client signs in either with a TSIG key or, as a
 * subscriber, with a number and its PIN. The functions are thread-safe. A token's text is base64url
 * of these bytes:
 *
 *	 0  8  time of the sign-in, seconds since 1970
 *	 8  8  expiry, seconds since 1970
 *	16  8  version of the key, or id of the PIN's verifier
 *	24  8  the subscriber's number, packed; else 0
 *	32  8  id of the session, which renewals keep (model/sign_outs.h)
 *	40  n  the key's name, in wire form; else nothing
 *	   16  keyed BLAKE2b of the above
 */
#ifndef CRYPTO_TOKEN_H
#define CRYPTO_TOKEN_H

#include "crypto/seal.h"
#include "dns/name.h"
#include "dns/tn.h"

enum {
	TOKEN_LIFE_S = 30 * 60,
	TOKEN_RENEWABLE_S = 12 * 3600, /* no token outlives its sign-in by more than this */
	TOKEN_TEXT = 420,              /* bytes, with the NUL */
};

struct token {
	uint64_t began_s;
	uint64_t ends_s;
	uint64_t version;
	uint64_t session;
	struct tn number;
	struct dname key; /* the key's name; its len is 0 in a subscriber's token */
};

/*
 * Issue or renew a token: set its expiry as late as is allowed, and write its text.
 * @param token if its began_s is 0, this is a new sign-in, and began_s is set to now_s.
 * @return out.
 */
char *token_issue(char out[TOKEN_TEXT], struct token *token, const struct cluster_secrets *secrets,
    uint64_t now_s);

/* Decode and verify a token. The caller must still check that the key or PIN has not changed
 * (`version`), and that the session has not been signed out.
 * @return false if the token is malformed, forged or expired. */
MUST_CHECK bool token_verify(
    struct token *out, struct blob text, const struct cluster_secrets *secrets, uint64_t now_s);

#endif

/*
 * Sign-in tokens of the HTTP API. A token carries all that a registrar needs to
 * know, under a MAC with the cluster's newest secrets. So every registrar
 * accepts it, none stores it, and a renewal of the secrets ends all sign-ins.
 * Its text is base64url of these bytes. Thread-safe.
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
 * Set a token's expiry as late as is allowed, and write its text.
 * @param token if began_s is 0, the sign-in is now. @return out.
 */
char *token_issue(char out[TOKEN_TEXT], struct token *token, const struct cluster_secrets *secrets,
    uint64_t now_s);

/* Read a token. The caller must still check its version and session.
 * @return false: it is malformed, forged or expired. */
MUST_CHECK bool token_verify(
    struct token *out, struct blob text, const struct cluster_secrets *secrets, uint64_t now_s);

#endif

/*
 * A subscriber who is warned of a port order gets a link that cancels the order. The token in that
 * link names the order and the contact (the e-mail address or telephone number that was warned). No
 * registrar stores the token. It is keyed with the version of the cluster's secrets that was the
 * newest when the order was made. So links survive a renewal of the secrets, and whoever knows old
 * secrets cannot forge a link for a later order. The token's text is base64url of these bytes.
 * Thread-safe.
 *
 *	 0 12  id of the order
 *	12  9  keyed BLAKE2b of the id and the contact
 *	21 12  keyed BLAKE2b of the above
 *
 * The last field lets a registrar refuse a forgery without reading anything.
 */
#ifndef CRYPTO_LINK_TOKEN_H
#define CRYPTO_LINK_TOKEN_H

#include "crypto/seal.h"
#include "model/action.h"

enum { LINK_TOKEN_TEXT = 45 }; /* bytes, with the NUL */

struct link_token {
	struct action order;
	uint8_t contact[9];
	uint8_t tag[12];
};

/* Write the token of an order and a contact.
 * @param version the secrets that were the newest when the order was made. The functions below
 * need the same version.
 * @return out. */
char *link_token_issue(char out[LINK_TOKEN_TEXT], const struct action *order, struct blob contact,
    const struct cluster_secrets *version);

/* Decode a token without verifying it. @return false if the text is malformed. */
MUST_CHECK bool link_token_parse(struct link_token *out, const char *text);

/* Whether this cluster has issued the token. */
bool link_token_is_genuine(const struct link_token *token, const struct cluster_secrets *version);

/* Whether a genuine token was issued for this contact. */
bool link_token_is_for(
    const struct link_token *token, struct blob contact, const struct cluster_secrets *version);

#endif

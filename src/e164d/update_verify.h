/*
 * The first step of a DNS UPDATE (RFC 2136, RFC 8945 5.2): it refuses each message that is not
 * signed with an active key. A secondary knows no key, so every UPDATE ends here. A registrar goes
 * on with update_handler.h. The functions run on a query thread.
 */
#ifndef E164D_UPDATE_VERIFY_H
#define E164D_UPDATE_VERIFY_H

#include "dns/message.h"
#include "dns/tsig.h"
#include "nameserver/update.h"
#include "serving/serving.h"

/* A message as it arrived, and space for its answer. */
struct update_arrival {
	const struct dname *apex;
	const struct tsig_env *env;
	struct update_counters *counters;
	const struct net_origin *origin;
	bool is_secondary; /* this server knows no keys, and takes no changes */
	uint8_t *out;
	size_t cap; /* bytes, at least UPDATE_REPLY_MAX */
	/* Set by update_verify: */
	struct message message;
	const struct keyring_key *key; /* the signing key, or NULL if the message is refused */
	/* tsig.error is RCODE_NOERROR if the message has a correct MAC, whatever its Time
	 * Signed. */
	struct tsig_state tsig;
};

/*
 * Parse and verify a message. If this sets arrival->key, pass the arrival on to
 * update_handler_accept.
 * @param keyring the active keys, or NULL if there are none.
 * @return the length of the refusal in arrival->out, or 0 if there is none to send.
 */
size_t update_verify(struct update_arrival *arrival, const struct keyring *keyring, struct blob in);

/* Write an answer to the message m.
 * @param tsig signs the answer. If the request had no valid MAC, pass NULL to leave the answer
 * unsigned.
 * @return the length of the answer. */
size_t update_answer_write(const struct tsig_env *env, const struct message *m,
    struct tsig_state *tsig, struct update_answer answer, uint8_t *out, size_t cap);

#endif

/*
 * Transaction signatures (RFC 8945). Here a key is only a name and a secret; authorization is left
 * to rules/ and the request handlers. Bare section numbers, such as 5.2.3, refer to RFC 8945.
 *
 *	request -> tsig_read -> (caller finds the key) -> tsig_check
 *	        -> tsig_check_time -> ... reply -> tsig_sign_reply
 *	                        unsigned errors -> tsig_write_error
 */
#ifndef DNS_TSIG_H
#define DNS_TSIG_H

#include "base/bytes.h"
#include "base/mac.h"
#include "base/status.h"
#include "dns/name.h"

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

struct message;

enum {
	/* The fudge of our signatures (RFC 8945 10). A larger fudge in a signature that we
	 * receive is reduced to this. */
	TSIG_FUDGE_S = 300,
	TSIG_MAC_FLOOR = 10, /* bytes; a shorter MAC gets FORMERR (5.2.2.1) */
	TSIG_MAC_MIN = 16,   /* bytes; a shorter MAC gets BADTRUNC (5.2.4) */
	/* The TSIG error BADSIG. It is not in enum dns_rcode, where 16 means BADVERS. */
	TSIG_BADSIG = 16,
	TSIG_LEN_MAX = 700, /* the longest TSIG record that we write, in bytes */
};

/* A TSIG record. */
struct tsig {
	struct dname key;
	struct dname algorithm;
	uint64_t time_signed_s; /* 48 bits */
	uint16_t fudge_s;
	uint16_t original_id;
	uint16_t error;
	struct blob mac;   /* inside the message */
	struct blob other; /* inside the message */
};

struct tsig_key {
	struct dname name;
	enum mac_algorithm algorithm;
	/* The secret, which is reference-counted. Whoever owns this struct holds one reference. */
	struct mac_key *mac;
};

/* The process-wide context for verifying and signing. */
struct tsig_env {
	const struct mac_ops *mac;
};

/*
 * The result of verifying a message, and the state needed to sign the response. `key` points into
 * the caller's table of keys. If the state must outlive that table, copy the key, acquire a
 * reference to its `mac`, and point `key` at the copy.
 */
struct tsig_state {
	const struct tsig_key *key; /* NULL if the error is BADKEY */
	/* RCODE_NOERROR, TSIG_BADSIG, RCODE_BADKEY, RCODE_BADTIME or RCODE_BADTRUNC. After any of
	 * these errors, answer NOTAUTH. */
	uint16_t error;
	uint16_t fudge_s; /* the fudge in the request's TSIG record */
	uint64_t time_signed_s;
	uint16_t mac_len;      /* bytes of the MAC in the message */
	uint16_t mac_full_len; /* bytes of `mac`, or 0 if verification failed */
	uint8_t mac[MAC_MAX];  /* the full MAC */
};

/*
 * Read the TSIG record at offset, the last of the message.
 * @return OK; ERR_MALFORMED (answer FORMERR) if its class is not ANY, its TTL
 * not 0 or a length wrong.
 */
enum status tsig_read(struct tsig *out, const uint8_t *message, size_t len, size_t offset);

/*
 * Check key, MAC and truncation of a request (RFC 8945 5.2.1, 5.2.2, 5.2.4).
 * @param out receives the result. OK does not mean that the signature is valid: look at out->error,
 * which names the first check that failed.
 * @param m a message with a TSIG.
 * @param tsig that record, from tsig_read.
 * @param key the key that the record names, or NULL if none is known.
 * @return OK; ERR_MALFORMED (answer FORMERR without TSIG) if the MAC has a length that 5.2.2.1
 * forbids.
 */
enum status tsig_check(struct tsig_state *out, const struct tsig_env *env, const struct message *m,
    const struct tsig *tsig, const struct tsig_key *key);

/*
 * Check the time of a request with a valid MAC (5.2.3).
 * @param now_s seconds since 1970.
 * @return false if it is outside the fudge window; state->error is then
 * BADTIME.
 */
MUST_CHECK bool tsig_check_time(struct tsig_state *state, uint64_t now_s);

/* Bytes that signing the answer adds to it; they depend on state->error. */
size_t tsig_space(const struct tsig_state *state);

/*
 * Sign the response to a request with a valid MAC (5.3). The error is therefore NOERROR, BADTIME or
 * BADTRUNC.
 * @param message the response from its header on.
 * @param state the result of checking the request. It receives the response's MAC, for
 * tsig_sign_next.
 * @param now_s seconds since 1970.
 * @return OK; ERR_NO_SPACE if fewer than tsig_space bytes remain; nothing was written.
 */
enum status tsig_sign_reply(
    struct writer *message, const struct tsig_env *env, struct tsig_state *state, uint64_t now_s);

/* Sign the next message of a multi-message response (5.3.1). The parameters and results are those
 * of tsig_sign_reply. */
enum status tsig_sign_next(
    struct writer *message, const struct tsig_env *env, struct tsig_state *state, uint64_t now_s);

/*
 * Append the unsigned TSIG record of an error (RFC 8945 5.3.2): key, algorithm and times of the
 * request, and no MAC.
 * @param message the answer from its header on. message->bad is set if there is no space.
 * @param request TSIG of the request.
 * @param error RCODE_BADKEY or TSIG_BADSIG.
 */
void tsig_write_error(struct writer *message, const struct tsig *request, uint16_t error);

/* Bytes that tsig_write_error adds. */
size_t tsig_error_space(const struct tsig *request);

/*
 * Sign a request of our own.
 * @param state out: what tsig_check_reply needs to check the answer. It keeps a pointer to `key`.
 * @return OK; ERR_NO_SPACE, with nothing written.
 */
enum status tsig_sign_request(struct writer *message, const struct tsig_env *env,
    const struct tsig_key *key, struct tsig_state *state, uint64_t now_s);

/*
 * Check the answer to a request of our own (5.4). Even after OK, the caller must look at
 * tsig->error, because a validly signed answer can report an error such as BADTIME.
 * @param state from tsig_sign_request; gets the answer's MAC.
 * @param m a message with a TSIG.
 * @param tsig that record, from tsig_read.
 * @return OK if the answer is signed with our key, at a time within the fudge. Otherwise
 * ERR_REFUSED or ERR_MALFORMED, and the caller must ignore the message.
 */
enum status tsig_check_reply(struct tsig_state *state, const struct tsig_env *env,
    const struct message *m, const struct tsig *tsig, uint64_t now_s);

/* Check the next message of a multi-message answer (5.3.1). Its MAC covers the previous message's
 * MAC, but not tsig->error. The parameters and results are those of tsig_check_reply. */
enum status tsig_check_next(struct tsig_state *state, const struct tsig_env *env,
    const struct message *m, const struct tsig *tsig, uint64_t now_s);

#endif

/*
 * Sends one DNS message to a server and receives the answer, which may be
 * several messages, over TCP (RFC 7766) or TLS (RFC 7858). Knows nothing of
 * their contents.
 */
#ifndef E164CTL_DNS_EXCHANGE_H
#define E164CTL_DNS_EXCHANGE_H

#include "base/bytes.h"
#include "base/hash.h"
#include "base/reason.h"
#include "base/status.h"
#include "base/sys/tls.h"
#include "net/net.h"

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

struct exchange_server {
	struct net_address address;
	unsigned limit_ms;     /* longest time for each message */
	const struct tls *tls; /* from tls_open_client; NULL: plain TCP */
	struct hash key;       /* with TLS: as tls_ops.peer_key gives it */
};

struct exchange_answer {
	uint8_t *bytes; /* space for NET_TCP_MAX */
	size_t len;     /* out: bytes of the message */
	/* Called for each message. @return true to receive another one. NULL:
	 * the answer is one message. */
	bool (*on_message)(void *arg);
	void *arg;
};

/*
 * Send a message over a new connection and receive the answer.
 *
 * @param query at most NET_TCP_MAX bytes.
 * @return OK; ERR_NOT_RUNNING if there is no connection; ERR_NOT_OURS with
 * reason if the server does not speak TLS or has another key: in both cases
 * nothing was sent; ERR_TIMED_OUT if the message may have arrived, but no
 * complete answer came.
 */
MUST_CHECK enum status exchange(const struct exchange_server *server,
    struct blob query, struct exchange_answer *answer, struct reason *reason);

#endif

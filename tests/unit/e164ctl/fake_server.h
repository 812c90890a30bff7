/*
 * A DNS server on loopback with answers made by a test: one message for each
 * connection. Its thread runs until fake_server_stop.
 */
#ifndef UNIT_E164CTL_FAKE_SERVER_H
#define UNIT_E164CTL_FAKE_SERVER_H

#include "net/net.h"
#include "base/sys/tls.h"

#include <pthread.h>
#include <stddef.h>
#include <stdint.h>

/*
 * Make the answer to a message; called on the server's thread.
 * @param out NET_TCP_MAX bytes. @return length; 0: close the connection
 * instead.
 */
typedef size_t fake_answer_fn(void *arg, const uint8_t *in, size_t len,
    uint8_t *out);

struct fake_server {
	struct net_address address;
	char text[NET_ADDRESS_TEXT]; /* "127.0.0.1@40001" */
	/* messages received; read it after fake_server_stop */
	unsigned n_asked;
	fake_answer_fn *answer;
	unsigned n_more; /* how often the answer is repeated */
	void *arg;
	const struct tls *tls; /* for DNS over TLS; NULL: TCP */
	int fd;
	pthread_t thread;
};

/* Start the server; answer and arg must be set. */
void fake_server_start(struct fake_server *server);
void fake_server_stop(struct fake_server *server);

#endif

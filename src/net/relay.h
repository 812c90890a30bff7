/*
 * DNS over TLS (RFC 7858). A dedicated thread terminates TLS and passes the
 * plaintext to a query thread through a socket pair, which that thread treats
 * like any TCP connection.
 *
 *	client == TLS == relay -- socket pair -- query thread
 *
 * So handshakes do not delay other queries, and the TCP limits, deferred
 * answers, transfers and graceful shutdown all work for TLS too.
 *
 * HTTPS works the same way, with the HTTP thread in place of a query thread. A
 * relay without TLS serves plain HTTP, and reads nothing. It hands the socket
 * over as soon as the client has sent something, so silent clients never reach
 * the HTTP library.
 */
#ifndef NET_RELAY_H
#define NET_RELAY_H

#include "base/sys/tls.h"
#include "net/net.h"

struct relay;

struct relay_config {
	const struct net_address *addresses; /* where to listen */
	size_t n;
	const struct tls *tls;   /* outlives the relay; NULL: plain HTTP */
	bool is_http;            /* false: the relay carries DNS */
	struct clients *clients; /* identifies known clients; only with tls */
	/* Gives a connection to a query thread. @param fd the callee closes
	 * it. */
	void (*give)(void *arg, int fd, const struct net_client *client);
	/* Whether an address is that of a trusted proxy; may be NULL. A proxy's handshakes have no
	 * rate limit: one of its clients could exhaust the limit, and the proxy would take this
	 * server for dead. */
	bool (*is_proxy)(void *arg, const struct net_address *address);
	unsigned proxy_slots; /* unauth_table.max for all proxies together */
	/* With is_http: the seconds that a stalled client gets to read the rest of its answer, once
	 * the HTTP thread has closed its end. */
	unsigned flush_s;
	void *arg;
};

/*
 * Listen, and start the thread.
 * @return OK, to be given to relay_stop; ERR_EXISTS, ERR_REFUSED, ERR_FULL,
 * ERR_IO with reason.
 */
MUST_CHECK enum status relay_start(
    struct relay **out, const struct relay_config *config, struct reason *reason);

/* The address i, with the port that is bound. */
struct net_address relay_bound(const struct relay *relay, size_t i);

/* Stop listening, and wait until that is done. Connections stay open. */
void relay_end(struct relay *relay);

/* Deliver the last answers for up to a second, close everything, and wait for the thread. The
 * sockets that were passed to give() must be closed first. NULL is allowed. */
void relay_stop(struct relay *relay);

#endif

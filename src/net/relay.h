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
	const struct tls *tls;   /* must outlive the relay; NULL for plain HTTP */
	bool is_http;            /* false if the relay carries DNS */
	struct clients *clients; /* identifies known clients; needed only with `tls` */
	/* Hands a connection to a query thread, or to the HTTP thread. The callee must close
	 * `fd`. */
	void (*give)(void *arg, int fd, const struct net_client *client);
	/* Whether an address is that of a trusted proxy; may be NULL. A proxy's handshakes have no
	 * rate limit. Otherwise one of its clients could exhaust the limit, and the proxy would
	 * conclude that this server is down. */
	bool (*is_proxy)(void *arg, const struct net_address *address);
	/* How many connections all proxies together may have in each class of net/unauth.h, such as
	 * the class of unfinished handshakes. */
	unsigned proxy_slots;
	/* Only for HTTPS: the seconds that a stalled client gets to read the rest of its answer,
	 * once the HTTP thread has closed its end of the socket pair. */
	unsigned flush_s;
	void *arg;
};

/*
 * Listen, and start the thread.
 * @param out the relay; end it with relay_stop.
 * @return OK; or, with reason, ERR_EXISTS (address in use), ERR_REFUSED (not allowed), ERR_FULL or
 * ERR_IO.
 */
enum status relay_start(
    struct relay **out, const struct relay_config *config, struct reason *reason);

/* Return the relay's i-th address, with the port that was actually bound. */
struct net_address relay_bound(const struct relay *relay, size_t i);

/* Stop listening, and wait until that is done. Connections stay open. */
void relay_end(struct relay *relay);

/* Deliver the last answers for up to a second, close everything, and wait for the thread. The
 * sockets that were passed to give() must be closed first. NULL is allowed. */
void relay_stop(struct relay *relay);

#endif

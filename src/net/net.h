/*
 * DNS over UDP, TCP and TLS: sockets, threads and limits (RFC 7766, RFC 7858).
 * Each query thread has one socket per address (SO_REUSEPORT) and a libevent
 * loop. This folder only transports messages: all it knows of DNS is the
 * two-byte length prefix over TCP (RFC 1035 4.2.2). The callbacks of struct
 * net_service interpret the messages.
 */
#ifndef NET_NET_H
#define NET_NET_H

#include "base/bytes.h"
#include "base/reason.h"
#include "base/status.h"

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <sys/socket.h>

struct client_key;
struct tls;

enum net_transport { NET_UDP, NET_TCP };

enum {
	NET_UDP_SPACE = 4096,  /* bytes for making a UDP answer */
	NET_UDP_IN = 65536,    /* bytes of a received datagram: an UPDATE may
	                       * be as long as a datagram can be */
	NET_TCP_MAX = 65535,   /* bytes of a message over TCP */
	NET_ADDRESS_TEXT = 64, /* bytes of net_address_format, with NUL */
	/* The most deferred answers that one thread, and one connection, may have. */
	NET_TICKETS_MAX = 4096,
	NET_CONN_TICKETS_MAX = 256,
	NET_TICK_MS = 50,       /* between two calls of tick */
	NET_ADDRESSES_MAX = 16, /* addresses at which one server listens */
	/* bytes of net_addresses_format, with NUL */
	NET_ADDRESSES_TEXT = NET_ADDRESSES_MAX * NET_ADDRESS_TEXT,
};

struct net_address {
	struct sockaddr_storage storage;
	socklen_t len;
};

/* A client that a relay (net/relay.h) has passed on. */
struct net_client {
	struct net_address address;
	bool is_tls;
};

/* --- messages and their answers */

/* Where a message came from. Valid only inside answer(). */
struct net_origin;

/*
 * A ticket is the handle of a deferred answer: it records the destination while
 * another thread does the work. net_defer creates a ticket on a query thread,
 * net_post returns it to that thread from any other, and net_release frees it.
 */
struct net_ticket;

/* The functions that a query thread calls, all on that thread. */
struct net_service {
	void *arg;
	/* Called once at the start of each thread. The other functions get the
	 * result as thread_arg. */
	void *(*thread_start)(void *arg, unsigned thread);
	void (*thread_stop)(void *thread_arg);
	/* Called before and after a batch of messages. Only in between may the
	 * thread use the published image. */
	void (*batch_begin)(void *thread_arg);
	void (*batch_end)(void *thread_arg);
	/* Called before and after the thread waits for packets. While it waits, it must not hold a
	 * version of the image. */
	void (*sleep)(void *thread_arg);
	void (*wake)(void *thread_arg);
	/* Announces the messages that answer() gets next, so that their data
	 * can be prefetched. Inside a batch. May be NULL. */
	void (*expect)(void *thread_arg, const struct blob *messages, size_t n);
	/* Answer one message. @param cap NET_TCP_MAX over TCP, NET_UDP_SPACE
	 * over UDP; the callee decides how much of that it may send.
	 * @return bytes of the answer; 0: none, or none yet. */
	size_t (*answer)(void *thread_arg, const struct net_origin *origin, const uint8_t *in,
	    size_t in_len, uint8_t *out, size_t cap);
	/* Called after each message, inside a batch. May be NULL.
	 * @return true: the batch has run long enough and must yield to other
	 * clients. Over UDP the remainder of the batch is still answered. */
	bool (*is_turn_over)(void *thread_arg);
	/* net_post has brought a ticket back. @param arg as given to net_defer.
	 * Inside a batch. NULL: the service defers no answers. */
	void (*resume)(void *thread_arg, struct net_ticket *ticket, void *arg);
	/* Called every NET_TICK_MS while tickets exist. Inside a batch. May be
	 * NULL. */
	void (*tick)(void *thread_arg);
};

/* The transport over which a message came. DNS over TLS counts as TCP. */
enum net_transport net_origin_transport(const struct net_origin *origin);

/* Whether the message came over TLS. */
bool net_origin_is_tls(const struct net_origin *origin);

/* Whether the transport is confidential: TLS, or between two loopback
 * addresses. Costs a system call. */
bool net_origin_is_private(const struct net_origin *origin);

/* Get the client's IP address. @return its 4 or 16 bytes. */
size_t net_origin_host(const struct net_origin *origin, uint8_t out[16]);

/* The key under which connection limits count the client (net/clients.h). */
struct client_key net_origin_client(const struct net_origin *origin);

/* Mark the client as authenticated by a signature, so that its address may use
 * the reserved TCP slots (net/clients.h). Only inside answer(). */
void net_origin_trust(const struct net_origin *origin);

/* The client's address for a log line. @return out. */
char *net_origin_format(char *out, size_t cap, const struct net_origin *origin);

/*
 * Defer the answer. Only inside answer(), which then returns 0. Later messages
 * of the same connection may be answered earlier (RFC 7766 6.2.1.1).
 * @param arg passed to resume().
 * @return free it with net_release; NULL: too many answers are deferred, so
 * answer SERVFAIL.
 */
struct net_ticket *net_defer(const struct net_origin *origin, void *arg);

/*
 * Defer the answer and detach the connection, so that another thread can send
 * an answer of any length. Only over TCP and inside answer(), which then
 * returns 0. resume() is called once all earlier answers are sent; from then
 * until net_release the query thread does not touch the socket. The connection
 * then continues, or is closed if the other thread has shut it down.
 * @return as net_defer.
 */
struct net_ticket *net_detach(const struct net_origin *origin, void *arg);

/*
 * Get the socket of a detached connection, in resume(). If the query thread
 * must end the connection, it shuts the socket down.
 * @return a non-blocking descriptor that the caller closes; -1: the client is
 * gone.
 */
int net_detached_socket(const struct net_ticket *ticket);

/* Bring a ticket back to its query thread, which calls resume(). Any thread may
 * call it, but not again before resume() was called. */
void net_post(struct net_ticket *ticket);

/*
 * Send the deferred answer. At most once for each ticket, on its thread, in
 * resume() or tick(). Does nothing if the client is gone.
 * @param len bytes at out; over UDP at most NET_UDP_SPACE.
 */
void net_reply(struct net_ticket *ticket, const uint8_t *out, size_t len);

/* The client's address for a log line, even if it is gone. @return out. */
char *net_ticket_format(char *out, size_t cap, const struct net_ticket *ticket);

/* Free a ticket that is not posted, on its thread. */
void net_release(struct net_ticket *ticket);

/* --- addresses */

/* Read "127.0.0.1:5300" or "[::1]:5300"; the port is 1 to 65535.
 * @return OK; ERR_MALFORMED with reason. */
MUST_CHECK enum status net_address_parse(
    struct net_address *out, const char *text, struct reason *reason);

/* Split a text such as "127.0.0.1:5300" into host and port, without checking the host.
 * @param out the host, which points into `text`.
 * @return false, with reason, if there is no valid port. */
bool net_address_split(struct blob *out, uint16_t *port, const char *text, struct reason *reason);

/* Parse an address without a port. @return false, with out unchanged:
 * invalid. */
bool net_address_parse_host(struct net_address *out, const char *text, size_t len);

/* The 4 or 16 bytes of the IP address. They point into *address. */
struct blob net_address_host(const struct net_address *address);

/* Write "127.0.0.1:5300". @return out. */
char *net_address_format(char *out, size_t cap, const struct net_address *address);

/* Write several, with spaces between. @param n at most NET_ADDRESSES_MAX.
 * @return out. */
char *net_addresses_format(
    char out[NET_ADDRESSES_TEXT], const struct net_address *addresses, size_t n);

/* The port, in host byte order. */
uint16_t net_address_port(const struct net_address *address);
void net_address_set_port(struct net_address *address, uint16_t port);

/* Whether only this machine can send to the address. */
bool net_address_is_loopback(const struct net_address *address);

/* Whether address and port are the same. */
bool net_address_equal(const struct net_address *a, const struct net_address *b);

/* --- the server */

struct net_limits {
	unsigned tcp_clients;     /* connections in all; 0: 1024 */
	unsigned tcp_per_address; /* connections of one address; 0: no limit */
	uint32_t tcp_idle_ms;     /* timeout between messages; 0: 10000 */
	uint32_t tcp_message_ms;  /* time to receive a whole message; 0: 5000 */
	uint32_t tcp_write_ms;    /* timeout while the client reads nothing; 0: 5000 */
};

struct net;

/*
 * Bind all addresses, then start the threads: either every address is served or
 * none. Port 0 chooses a port that is free for UDP and TCP (for tests).
 * @return OK, to be given to net_stop; ERR_EXISTS (address in use), ERR_REFUSED
 * (not allowed), ERR_FULL (no memory), ERR_IO; with reason.
 */
MUST_CHECK enum status net_start(struct net **out, const struct net_address *addresses,
    size_t n_addresses, unsigned threads, const struct net_service *service,
    const struct net_limits *limits, struct reason *reason);

/*
 * Serve DNS over TLS, too (RFC 7858). At most once, after net_start.
 * @param n number of addresses, at most NET_ADDRESSES_MAX.
 * @param tls must live until net_stop.
 * @return as net_start.
 */
MUST_CHECK enum status net_start_tls(struct net *net, const struct net_address *addresses, size_t n,
    const struct tls *tls, struct reason *reason);

/* The address i of net_start_tls, with the port that is bound. */
struct net_address net_bound_tls(const struct net *net, size_t i);

/* The address i of net_start, with the port that is bound. */
struct net_address net_bound(const struct net *net, size_t i);

/* Let these addresses, such as secondaries, use the reserved TCP slots. */
void net_trust(struct net *net, const struct net_address *addresses, size_t n);

/*
 * Change addresses and limits without losing a query. New sockets are bound
 * before old ones are closed, and the sockets of unchanged addresses are not
 * touched. Datagrams already queued on a closed socket are answered, and TCP
 * connections stay open. A failure changes nothing. A new address may overlap
 * an old one: 0.0.0.0:53 can replace 127.0.0.1:53.
 * @param reason may also be set with OK: this machine does not have a new
 * address yet, or some threads had no memory for their sockets, so that only
 * the others serve the new addresses. Otherwise "".
 * @return as net_start.
 */
MUST_CHECK enum status net_change(struct net *net, const struct net_address *addresses,
    size_t n_addresses, const struct net_limits *limits, struct reason *reason);

/*
 * Close all listening sockets, answer what has arrived, wait for deferred
 * answers, then end the threads. Clients that do not read their answers delay
 * this by at most a second.
 */
void net_stop(struct net *net);

/* Counters, summed over all threads. */
struct net_counters {
#define NET_COUNTER(name, text) uint64_t name;
#include "net/net.def"
#undef NET_COUNTER
};
struct net_counters net_counters(const struct net *net);

#endif

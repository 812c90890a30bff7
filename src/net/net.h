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
	/* The size of the buffer in which a UDP answer is built, in bytes. */
	NET_UDP_SPACE = 4096,
	/* The size of the buffer for a received datagram, in bytes. It is this large because an
	 * UPDATE may fill the largest possible datagram. */
	NET_UDP_IN = 65536,
	NET_TCP_MAX = 65535,   /* bytes of a message over TCP */
	NET_ADDRESS_TEXT = 64, /* bytes of net_address_format, with NUL */
	/* The most deferred answers that one thread, and one connection, may have. */
	NET_TICKETS_MAX = 4096,
	NET_CONN_TICKETS_MAX = 256,
	NET_TICK_MS = 50,       /* the interval of net_service.tick */
	NET_ADDRESSES_MAX = 16, /* addresses at which one server listens */
	/* bytes of net_addresses_format, with NUL */
	NET_ADDRESSES_TEXT = NET_ADDRESSES_MAX * NET_ADDRESS_TEXT,
};

struct net_address {
	struct sockaddr_storage storage;
	socklen_t len;
};

/* A client whose connection was accepted by a relay, the thread that terminates TLS
 * (net/relay.h). */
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

/* The "service": the callbacks by which a query thread gets its messages answered. They all run on
 * that thread. "Inside a batch" means between batch_begin and batch_end. */
struct net_service {
	void *arg;
	/* Called once at the start of each thread. The other functions get the
	 * result as thread_arg. */
	void *(*thread_start)(void *arg, unsigned thread);
	void (*thread_stop)(void *thread_arg);
	/* Called before and after a batch of messages. Only between these two calls may the thread
	 * read the in-memory zone. */
	void (*batch_begin)(void *thread_arg);
	void (*batch_end)(void *thread_arg);
	/* Called before and after the thread waits for packets. While it waits, it must not keep a
	 * reference to the in-memory zone, so that old versions of the zone can be freed. */
	void (*sleep)(void *thread_arg);
	void (*wake)(void *thread_arg);
	/* Announces the messages that answer() gets next, so that their data can be prefetched.
	 * Called inside a batch. May be NULL. */
	void (*expect)(void *thread_arg, const struct blob *messages, size_t n);
	/*
	 * Answer one message.
	 * @param cap the size of `out`: NET_TCP_MAX over TCP, NET_UDP_SPACE over UDP. The callee
	 * decides how much of that it may send.
	 * @return the length of the answer, or 0 if there is no answer or it is deferred.
	 */
	size_t (*answer)(void *thread_arg, const struct net_origin *origin, const uint8_t *in,
	    size_t in_len, uint8_t *out, size_t cap);
	/* Called after each message, inside a batch. May be NULL.
	 * @return true if the batch has run long enough and must yield to other clients. Over UDP
	 * the remainder of the batch is still answered. */
	bool (*is_turn_over)(void *thread_arg);
	/* Called inside a batch, for each ticket that net_post has brought back. May be NULL if the
	 * service defers no answers.
	 * @param arg as given to net_defer. */
	void (*resume)(void *thread_arg, struct net_ticket *ticket, void *arg);
	/* Called inside a batch, every NET_TICK_MS while the thread has tickets. May be NULL. */
	void (*tick)(void *thread_arg);
};

/* The transport over which a message came. DNS over TLS counts as TCP. */
enum net_transport net_origin_transport(const struct net_origin *origin);

/* Whether the message came over TLS. */
bool net_origin_is_tls(const struct net_origin *origin);

/* Whether the message came confidentially: over TLS, or between two loopback addresses. This may
 * cost a system call. */
bool net_origin_is_private(const struct net_origin *origin);

/* Copy the client's IP address to `out`. @return its length, 4 or 16 bytes. */
size_t net_origin_host(const struct net_origin *origin, uint8_t out[16]);

/* The key under which connection limits count the client (net/clients.h). */
struct client_key net_origin_client(const struct net_origin *origin);

/* Note that the client has sent a valid signature. Its address may then use the TCP connections
 * that are reserved for known clients (net/clients.h). Call this only inside answer(). */
void net_origin_trust(const struct net_origin *origin);

/* The client's address for a log line. @return out. */
char *net_origin_format(char *out, size_t cap, const struct net_origin *origin);

/*
 * Defer the answer. Call this only inside answer(), which must then return 0. Later messages of the
 * same connection may be answered earlier (RFC 7766 6.2.1.1).
 * @param arg passed to resume().
 * @return a ticket, to be freed with net_release. It is NULL if too many answers are deferred
 * already; answer SERVFAIL then.
 */
struct net_ticket *net_defer(const struct net_origin *origin, void *arg);

/*
 * Defer the answer and detach the connection, so that another thread can send an answer of any
 * length. Call this only for TCP, and inside answer(), which must then return 0.
 *
 * resume() is called once all earlier answers are sent. From then until net_release, the query
 * thread does not touch the socket. After net_release it serves the connection again, or closes it
 * if the other thread has shut it down.
 * @return as net_defer.
 */
struct net_ticket *net_detach(const struct net_origin *origin, void *arg);

/*
 * Get the socket of a detached connection, in resume(). If the query thread must end the
 * connection, it shuts the socket down.
 * @return a non-blocking descriptor that the caller must close, or -1 if the client is gone.
 */
int net_detached_socket(const struct net_ticket *ticket);

/* Bring a ticket back to its query thread, which calls resume(). Any thread may call net_post. Do
 * not post the same ticket again until resume() has been called for it. */
void net_post(struct net_ticket *ticket);

/*
 * Send the deferred answer. Call this at most once for each ticket, from resume() or tick() on the
 * ticket's query thread. It does nothing if the client is gone.
 * @param len bytes at out; over UDP at most NET_UDP_SPACE.
 */
void net_reply(struct net_ticket *ticket, const uint8_t *out, size_t len);

/* The client's address for a log line, even if it is gone. @return out. */
char *net_ticket_format(char *out, size_t cap, const struct net_ticket *ticket);

/* Free a ticket. Call this on the ticket's query thread, and never between net_post and the
 * resume() that follows. */
void net_release(struct net_ticket *ticket);

/* --- addresses */

/* Read "127.0.0.1:5300" or "[::1]:5300"; the port is 1 to 65535.
 * @return OK; ERR_MALFORMED with reason. */
enum status net_address_parse(struct net_address *out, const char *text, struct reason *reason);

/* Split a text such as "127.0.0.1:5300" into host and port, without checking the host.
 * @param out the host, which points into `text`.
 * @return false, with reason, if there is no valid port. */
bool net_address_split(struct blob *out, uint16_t *port, const char *text, struct reason *reason);

/* Parse an IP address without a port.
 * @return false if the text is invalid; *out is then unchanged. */
bool net_address_parse_host(struct net_address *out, const char *text, size_t len);

/* The 4 or 16 bytes of the IP address. They point into *address. */
struct blob net_address_host(const struct net_address *address);

/* Write "127.0.0.1:5300". @return out. */
char *net_address_format(char *out, size_t cap, const struct net_address *address);

/* Write several addresses, separated by spaces. @param n at most NET_ADDRESSES_MAX. @return out. */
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
	unsigned tcp_clients;     /* connections in all; 0 means 1024 */
	unsigned tcp_per_address; /* connections per address; 0 means no limit */
	uint32_t tcp_idle_ms;     /* timeout between messages; 0 means 10000 */
	uint32_t tcp_message_ms;  /* time to receive a whole message; 0 means 5000 */
	uint32_t tcp_write_ms;    /* timeout while the client reads nothing; 0 means 5000 */
};

struct net;

/*
 * Bind all addresses, then start the threads: either every address is served or none. Port 0
 * chooses a port that is free for UDP and TCP (for tests).
 * @param out the server; end it with net_stop.
 * @return OK; or, with reason, ERR_EXISTS (address in use), ERR_REFUSED (not allowed), ERR_FULL (no
 * memory) or ERR_IO.
 */
enum status net_start(struct net **out, const struct net_address *addresses, size_t n_addresses,
    unsigned threads, const struct net_service *service, const struct net_limits *limits,
    struct reason *reason);

/*
 * Serve DNS over TLS, too (RFC 7858). Call this at most once, after net_start.
 * @param n number of addresses, at most NET_ADDRESSES_MAX.
 * @param tls must live until net_stop.
 * @return as net_start.
 */
enum status net_start_tls(struct net *net, const struct net_address *addresses, size_t n,
    const struct tls *tls, struct reason *reason);

/* Return the i-th address given to net_start_tls, with the port that was actually bound. */
struct net_address net_bound_tls(const struct net *net, size_t i);

/* Return the i-th address given to net_start, with the port that was actually bound. */
struct net_address net_bound(const struct net *net, size_t i);

/* Let the given addresses, such as those of secondaries, use the TCP connections that are reserved
 * for known clients (net/clients.h). They replace the addresses of the previous call.
 * @param n at most CLIENTS_TRUSTED_MAX. */
void net_trust(struct net *net, const struct net_address *addresses, size_t n);

/*
 * Change addresses and limits without losing a query. New sockets are bound before old ones are
 * closed, and the sockets of unchanged addresses are not touched. Datagrams already queued on a
 * closed socket are answered, and TCP connections stay open. A failure changes nothing. A new
 * address may overlap an old one: 0.0.0.0:53 can replace 127.0.0.1:53.
 * @param reason after OK, is either "" or one of two warnings. One is that this machine does not
 * have a new address yet. The other is that some threads had no memory for their new sockets, so
 * that only the remaining threads serve the new addresses.
 * @return as net_start.
 */
enum status net_change(struct net *net, const struct net_address *addresses, size_t n_addresses,
    const struct net_limits *limits, struct reason *reason);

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

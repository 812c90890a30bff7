/*
 * Counts open TCP connections, in total and per client address, and enforces limits on both. A part
 * of the total is reserved for known clients: secondaries, and clients that have sent a validly
 * signed message. All query threads share one table. It is locked when a connection opens or closes
 * and for signed messages, never for other queries. Any thread may call these functions.
 */
#ifndef NET_CLIENTS_H
#define NET_CLIENTS_H

#include "base/status.h"

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <sys/socket.h>

enum {
	/* One sixteenth of the allowed connections is reserved for known clients. */
	CLIENTS_RESERVED_DIVISOR = 16,
	/* How long a client stays known after its last signed message. */
	CLIENTS_KNOWN_MS = 24 * 3600 * 1000,
	/* The most clients that are always known. */
	CLIENTS_TRUSTED_MAX = 256,
};

struct clients;

/* One client: an IPv4 address, or an IPv6 /64, because one
 * machine can use all addresses of its /64. */
struct client_key {
	uint8_t bytes[16];
};

/*
 * Create a table.
 * @param max total connections, at least 1.
 * @param per_address the most connections of one client, or 0 for no limit.
 * @return the table, to be freed with clients_destroy, or NULL if out of memory.
 */
struct clients *clients_create(unsigned max, unsigned per_address);
void clients_destroy(struct clients *clients);

/*
 * Change the limits. Open connections are not affected, even if they exceed the new limits.
 * @return OK; ERR_FULL if out of memory, in which case nothing has changed.
 */
enum status clients_limit(struct clients *clients, unsigned max, unsigned per_address);

/* The key of a client's address. */
struct client_key client_key_of(const struct sockaddr_storage *address);

/*
 * Encode the first bytes of a client's address as a nonzero number that identifies its network. For
 * example, the lengths 3 and 6 select the client's IPv4 /24 or IPv6 /48.
 * @param ipv4_len the bytes to use of an IPv4 address, 1 to 4.
 * @param ipv6_len the bytes to use of an IPv6 address, 5 to 7.
 */
uint64_t client_key_prefix(const struct client_key *key, unsigned ipv4_len, unsigned ipv6_len);

/*
 * Mark a client as known. The table is bounded, so this may evict another client that was marked in
 * the same way.
 * @param until_ms when the mark expires, on the monotonic clock.
 */
void clients_remember(struct clients *clients, const struct client_key *key, uint64_t until_ms);

/*
 * Set the clients that are always known, in place of those of the previous call.
 * @param n at most CLIENTS_TRUSTED_MAX.
 */
void clients_trust(struct clients *clients, const struct client_key *keys, size_t n);

/* Whether a client is known now. */
bool clients_is_known(struct clients *clients, const struct client_key *key);

/*
 * Count a new connection.
 * @return OK; ERR_REFUSED if this client has reached its own limit; ERR_FULL if the total limit is
 * reached, or if the client is unknown and only the reserved connections are left.
 */
enum status clients_enter(struct clients *clients, const struct client_key *key);

/* Count a connection as closed. clients_enter must have counted it before. */
void clients_leave(struct clients *clients, const struct client_key *key);

/* Connections that are open now. */
unsigned clients_open(struct clients *clients);

/* Count the open connections of one client. For an IPv6 client, the result is the largest of three
 * numbers: its own connections, a quarter of those of its /56, and a sixteenth of those of its
 * /48. */
unsigned clients_held(struct clients *clients, const struct client_key *key);

#endif

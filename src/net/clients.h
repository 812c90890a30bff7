/*
 * How many TCP connections are open, in all and from each client address, and
 * the limits on both. Some places are kept for known clients: secondaries, and
 * those that have signed a message correctly. All query threads share one
 * table. Its lock is taken when a connection opens or closes, and for signed
 * messages, never for other queries. Any thread may call these functions.
 */
#ifndef NET_CLIENTS_H
#define NET_CLIENTS_H

#include "base/status.h"

#include <stdbool.h>
#include <stdint.h>
#include <sys/socket.h>

enum {
	CLIENTS_KEPT_PART = 16,              /* places for known clients */
	CLIENTS_KNOWN_MS = 24 * 3600 * 1000, /* after the last signature */
};

struct clients;

/* One client: an IPv4 address, or an IPv6 /64, because one
 * machine can use all addresses of its /64. */
struct client_key {
	uint8_t bytes[16];
};

/*
 * Make a table.
 * @param max connections in all, at least 1.
 * @param per_address connections of one client; 0: no limit.
 * @return to be given to clients_destroy; NULL: no memory.
 */
struct clients *clients_create(unsigned max, unsigned per_address);
void clients_destroy(struct clients *clients);

/*
 * Change the limits. Connections that are open may stay.
 * @return OK; ERR_FULL: no memory, nothing has changed.
 */
MUST_CHECK enum status clients_limit(struct clients *clients, unsigned max,
    unsigned per_address);

/* The key of a client's address. */
struct client_key client_key_of(const struct sockaddr_storage *address);

/* A number, never 0, that stands for the first bytes of a client's address.
 * @param ipv4_len 1 to 4. @param ipv6_len 5 to 7. */
uint64_t client_key_prefix(const struct client_key *key, unsigned ipv4_len,
    unsigned ipv6_len);

/*
 * Remember a client as known. The memory is bounded, so another one may be
 * forgotten.
 * @param until_ms monotonic; UINT64_MAX: for ever.
 */
void clients_remember(struct clients *clients, const struct client_key *key,
    uint64_t until_ms);

/* Whether a client is known now. */
bool clients_is_known(struct clients *clients, const struct client_key *key);

/*
 * Count a new connection.
 * @return OK; ERR_FULL: the limit on all connections is reached, or the client
 * is unknown and only reserved places are free; ERR_REFUSED: this client has as
 * many as it may have.
 */
MUST_CHECK enum status clients_enter(struct clients *clients,
    const struct client_key *key);

/* Count a connection as closed. It was counted by clients_enter. */
void clients_leave(struct clients *clients, const struct client_key *key);

/* Connections that are open now. */
unsigned clients_open(struct clients *clients);

/* Connections of one client that are open now. For an IPv6 client, those of its
 * /56 divided by 4 or of its /48 divided by 16, if that is more. */
unsigned clients_held(struct clients *clients, const struct client_key *key);

#endif

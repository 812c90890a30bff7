/*
 * Bounds the accepted connections that are not yet authenticated, and those that are being closed.
 * They are sorted into classes (enum unauth_class), each with room for the same number of
 * connections. When a class is full, a new connection evicts the oldest one of the network that has
 * the most in that class. So unauthenticated clients cannot lock others out, and use a bounded
 * amount of memory. Their TLS handshakes are rate-limited too, because a ClientHello is cheap to
 * repeat and costly to answer. A table belongs to one event loop.
 *
 * A "client" is an IPv4 address or an IPv6 /64. A "site" is the /24 or /48 around it.
 */
#ifndef NET_UNAUTH_H
#define NET_UNAUTH_H

#include "net/clients.h"

#include <sys/queue.h>

enum {
	/* The default of unauth_table.max. net/sockets.c reserves file descriptors for these
	 * connections. */
	UNAUTH_MAX = 100,
	/* Sites and clients are counted in this many hash buckets. Those that fall into the same
	 * bucket share one count. */
	UNAUTH_BUCKETS = 1024,
	UNAUTH_HANDSHAKES = 100,    /* per second; see unauth_table_may_handshake */
	UNAUTH_SITE_HANDSHAKES = 5, /* per second, for one /24 or /48 */
	/* The two handshake limits are multiplied by this for the class UNAUTH_EXPECTED. */
	UNAUTH_EXPECTED_FACTOR = 5,
};

enum unauth_class {
	UNAUTH_SILENT,   /* the client has sent nothing */
	UNAUTH_SPEAKING, /* the client has sent something */
	/* The client has sent something, and its address is that of a registrar or of a known
	 * client (net/clients.h). */
	UNAUTH_EXPECTED,
	UNAUTH_CLOSING, /* the client is still reading its last answers, or a refusal */
	UNAUTH_CLASSES
};

/* The connections of one class, oldest first. */
TAILQ_HEAD(unauth_list, unauth_conn);

/* Embedded in the owner's connection struct. */
struct unauth_conn {
	TAILQ_ENTRY(unauth_conn) entry;
	enum unauth_class class_;
	struct client_key key; /* identifies the client */
	void *owner;
	/* The hash buckets of the connection's site and client. They are valid while the connection
	 * is in a table. */
	uint16_t site;
	uint16_t client;
};

/* The handshakes that a class has begun in one second. */
struct unauth_handshakes {
	uint64_t second;
	unsigned n;
	uint16_t of_site[UNAUTH_BUCKETS];
};

struct unauth_table {
	/* The most connections that each class may have. Change it only while the table is
	 * empty. */
	unsigned max;
	struct unauth_list list[UNAUTH_CLASSES]; /* oldest first */
	unsigned n[UNAUTH_CLASSES];
	uint16_t of_site[UNAUTH_CLASSES][UNAUTH_BUCKETS];
	uint16_t of_client[UNAUTH_CLASSES][UNAUTH_BUCKETS];
	/* handshakes[1] counts for UNAUTH_EXPECTED, and handshakes[0] for all other classes. */
	struct unauth_handshakes handshakes[2];
};

/* Initialize an empty table. */
void unauth_table_init(struct unauth_table *unauth_table);

/* Return the connection that the caller must close before it adds another to the class, or NULL if
 * the class still has room. */
struct unauth_conn *unauth_table_victim(
    const struct unauth_table *unauth_table, enum unauth_class class_);

/* Add a connection whose key and owner are set. */
void unauth_table_enter(
    struct unauth_table *unauth_table, struct unauth_conn *unauth, enum unauth_class class_);

/*
 * Count a TLS handshake before any work is spent on it. The first UNAUTH_HANDSHAKES of each second
 * go to anyone. As many again are reserved for networks (/24 or /48) that have had fewer than
 * UNAUTH_SITE_HANDSHAKES, so a flood from a few networks locks out no others. Clients of the class
 * UNAUTH_EXPECTED are counted separately, so no flood of unknown clients affects them.
 * @param class_ the class that the connection is about to enter.
 * @param now_ms monotonic.
 * @return false if the limit is reached. The caller must then close the connection.
 */
bool unauth_table_may_handshake(struct unauth_table *unauth_table, const struct unauth_conn *unauth,
    enum unauth_class class_, uint64_t now_ms);

/* Remove a connection that has authenticated or closed. */
void unauth_table_leave(struct unauth_table *unauth_table, struct unauth_conn *unauth);

#endif

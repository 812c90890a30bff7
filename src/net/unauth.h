/*
 * Accepted connections that have not identified themselves yet, and those that
 * the server has finished with. Each class has
 * UNAUTH_MAX places. When they are taken, a new guest replaces another one: the
 * oldest of the network that has most places. So strangers cannot keep others
 * out, and cost a bounded amount of memory. Their TLS handshakes are limited
 * too, because a ClientHello is free to repeat and costly to answer. Belongs to
 * one event loop.
 */
#ifndef NET_UNAUTH_H
#define NET_UNAUTH_H

#include "net/clients.h"

#include <sys/queue.h>

enum {
	UNAUTH_MAX = 100,      /* of a class; net/sockets.c counts them */
	UNAUTH_BUCKETS = 1024, /* networks that share one count together */
	UNAUTH_SHAKES =
	    100, /* handshakes a second; see unauth_table_may_handshake */
	UNAUTH_SITE_SHAKES = 5,     /* the same */
	UNAUTH_EXPECTED_FACTOR = 5, /* expected guests get so many times both */
};

enum unauth_class {
	UNAUTH_SILENT,   /* has sent nothing */
	UNAUTH_SPEAKING, /* has sent something */
	UNAUTH_EXPECTED, /* the same, from the address of a registrar, or from
	                 * that of a known client (net/clients.h) */
	UNAUTH_LEAVING, /* is to read the last answers, or why it was refused */
	UNAUTH_CLASSES
};

/* Guests of one class, oldest first. */
TAILQ_HEAD(unauth_list, unauth_conn);

/* A member of the owner's struct for a connection. */
struct unauth_conn {
	TAILQ_ENTRY(unauth_conn) entry;
	enum unauth_class class_;
	struct client_key key; /* its network */
	void *owner;
};

/* The handshakes that a class has begun in one second. */
struct unauth_shakes {
	uint64_t second;
	unsigned n;
	uint16_t of_site[UNAUTH_BUCKETS];
};

struct unauth_table {
	struct unauth_list list[UNAUTH_CLASSES]; /* oldest first */
	unsigned n[UNAUTH_CLASSES];
	struct unauth_shakes shakes[2]; /* of strangers, of expected guests */
};

/* Begin without guests. */
void unauth_table_init(struct unauth_table *unauth_table);

/* The guest that the caller must close before it adds one. @return NULL:
 * none. */
struct unauth_conn *unauth_table_replaced(const struct unauth_table
					      *unauth_table,
    enum unauth_class class_);

/* Add a guest, whose key and owner are set. */
void unauth_table_enter(struct unauth_table *unauth_table,
    struct unauth_conn *unauth, enum unauth_class class_);

/*
 * Count the TLS handshake of a guest, before any work is spent on it. The first
 * UNAUTH_SHAKES of a second go to whoever asks. As many again are reserved for
 * networks (/24 or /48) that have had fewer than UNAUTH_SITE_SHAKES, so a flood
 * from a few networks keeps no other out. Expected guests are counted
 * separately, so no flood of strangers keeps them out.
 * @param class_ the one that the guest is about to enter.
 * @param now_ms monotonic.
 * @return false: close the connection.
 */
bool unauth_table_may_handshake(struct unauth_table *unauth_table,
    const struct unauth_conn *unauth, enum unauth_class class_,
    uint64_t now_ms);

/* Remove a guest that has identified itself, or is closed. */
void unauth_table_leave(struct unauth_table *unauth_table,
    struct unauth_conn *unauth);

#endif

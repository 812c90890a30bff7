/*
 * Accepted connections that have not identified themselves yet, and those that
 * the server has finished with. Each class has
 * GUESTS_MAX places. When they are taken, a new guest replaces another one: the
 * oldest of the network that has most places. So strangers cannot keep others
 * out, and cost a bounded amount of memory. Their TLS handshakes are limited
 * too, because a ClientHello is free to repeat and costly to answer. Belongs to
 * one event loop.
 */
#ifndef NET_GUESTS_H
#define NET_GUESTS_H

#include "net/clients.h"

#include <sys/queue.h>

enum {
	GUESTS_MAX = 100,      /* of a class; net/sockets.c counts them */
	GUEST_BUCKETS = 1024,  /* networks that share one count together */
	GUEST_SHAKES = 100,    /* handshakes a second; see guests_may_shake */
	GUEST_SITE_SHAKES = 5, /* the same */
	GUEST_EXPECTED_FACTOR = 5, /* expected guests get so many times both */
};

enum guest_class {
	GUEST_SILENT,   /* has sent nothing */
	GUEST_SPEAKING, /* has sent something */
	GUEST_EXPECTED, /* the same, from the address of a registrar, or from
	                 * that of a known client (net/clients.h) */
	GUEST_LEAVING,  /* is to read the last answers, or why it was refused */
	GUEST_CLASSES
};

/* Guests of one class, oldest first. */
TAILQ_HEAD(guest_list, guest);

/* A member of the owner's struct for a connection. */
struct guest {
	TAILQ_ENTRY(guest) entry;
	enum guest_class class_;
	struct client_key key; /* its network */
	void *owner;
};

/* The handshakes that a class has begun in one second. */
struct guest_shakes {
	uint64_t second;
	unsigned n;
	uint16_t of_site[GUEST_BUCKETS];
};

struct guests {
	struct guest_list list[GUEST_CLASSES]; /* oldest first */
	unsigned n[GUEST_CLASSES];
	struct guest_shakes shakes[2]; /* of strangers, of expected guests */
};

/* Begin without guests. */
void guests_init(struct guests *guests);

/* The guest that the caller must close before it adds one. @return NULL:
 * none. */
struct guest *guests_replaced(const struct guests *guests,
    enum guest_class class_);

/* Add a guest, whose key and owner are set. */
void guests_enter(struct guests *guests, struct guest *guest,
    enum guest_class class_);

/*
 * Count the TLS handshake of a guest, before any work is spent on it. The first
 * GUEST_SHAKES of a second go to whoever asks. As many again are reserved for
 * networks (/24 or /48) that have had fewer than GUEST_SITE_SHAKES, so a flood
 * from a few networks keeps no other out. Expected guests are counted
 * separately, so no flood of strangers keeps them out.
 * @param class_ the one that the guest is about to enter.
 * @param now_ms monotonic.
 * @return false: close the connection.
 */
bool guests_may_shake(struct guests *guests, const struct guest *guest,
    enum guest_class class_, uint64_t now_ms);

/* Remove a guest that has identified itself, or is closed. */
void guests_leave(struct guests *guests, struct guest *guest);

#endif

/*
 * Decides which PINs of clients without a key are checked, and in which order.
 * Everybody can send such PINs, so guessing must neither succeed nor stop
 * others.
 *
 * Wrong tries count for the client, never for the number: otherwise a stranger
 * could lock its user out. An IPv4 address or IPv6 /56 has SUBSCRIBER_ATTEMPTS,
 * its /24 or /48 ten times as many. Then each try brings a pause that doubles
 * from a minute to a day. Each day forgives a fifth of the free tries. Only a
 * PIN that was checked and found wrong counts, so a subscriber whose request is
 * dropped in a flood loses nothing.
 *
 * The newest job comes first: in a flood the oldest ones are given up anyway.
 * A network that keeps sending PINs would always have the newest, so it
 * goes last after SUBSCRIBER_EAGER tries in a minute.
 *
 * The counts have bounded memory; the lowest ones make space. All times are
 * monotonic. The caller does the locking.
 */
#ifndef E164D_SUBSCRIBER_QUEUE_H
#define E164D_SUBSCRIBER_QUEUE_H

#include "base/bytes.h"
#include "net/clients.h"

#include <stdint.h>
#include <sys/queue.h>

enum {
	SUBSCRIBER_ATTEMPTS = 5,
	SUBSCRIBER_NETWORK_ATTEMPTS = 50,
	SUBSCRIBER_EAGER = 20,
	SUBSCRIBER_WAIT_MS =
	    1000, /* then a job is dropped: an UPDATE has more to do */
	SUBSCRIBER_JOBS_MAX = 64, /* that wait; one of each client */
};

enum subscriber_result {
	SUBSCRIBER_WAITS, /* no result yet */
	SUBSCRIBER_RIGHT,
	SUBSCRIBER_WRONG,  /* or the number has no PIN */
	SUBSCRIBER_PAUSED, /* not checked: the client gave too many wrong ones */
	SUBSCRIBER_BUSY,   /* not checked: the client may ask again */
};

/* A PIN to check. */
struct subscriber_job {
	/* Set by the caller: */
	struct client_key client;
	struct blob number; /* owner N */
	struct blob pin;
	void (*done)(struct subscriber_job *job);
	void *arg;
	/* Results: */
	enum subscriber_result result;
	uint64_t verifier; /* id of the one that the PIN was checked with */
	/* The queue's: */
	uint64_t since_ms;
	TAILQ_ENTRY(subscriber_job) entry;
};

struct subscriber_queue;

/* Make an empty queue. @param seed random, for its hash table. @return never
 * NULL. */
struct subscriber_queue *subscriber_queue_create(uint64_t seed);

/* Free a queue that has no jobs. */
void subscriber_queue_destroy(struct subscriber_queue *queue);

/* Tell whether a job of this client would enter. @return SUBSCRIBER_WAITS: it
 * would; SUBSCRIBER_PAUSED; SUBSCRIBER_BUSY: another job of the client
 * waits. */
enum subscriber_result subscriber_queue_ask(struct subscriber_queue *queue,
    const struct client_key *client, uint64_t now_ms);

/* Add a job. @return a job that has no place, this one or
 * another, with its result set; NULL: none. */
struct subscriber_job *subscriber_queue_add(struct subscriber_queue *queue,
    struct subscriber_job *job, uint64_t now_ms);

/* Remove the job whose turn it is. @return NULL: the queue is empty. */
struct subscriber_job *subscriber_queue_next(struct subscriber_queue *queue);

/* Remove a job that must not be checked: it has waited for SUBSCRIBER_WAIT_MS,
 * or a pause has begun meanwhile. Call this before subscriber_queue_next.
 * @return the job, with its result set; NULL: there is none. */
struct subscriber_job *subscriber_queue_unchecked(struct subscriber_queue
						      *queue,
    uint64_t now_ms);

/* Count a wrong PIN against the client and its network. */
void subscriber_queue_charge(struct subscriber_queue *queue,
    const struct client_key *client, uint64_t now_ms);

/*
 * Note a wrong PIN for the holder, who hears of them once an hour.
 * @param verifier id of the number's verifier.
 * @return wrong PINs to report now; 0: it is too early.
 */
unsigned subscriber_queue_wrong(struct subscriber_queue *queue,
    uint64_t verifier, uint64_t now_ms);

#endif

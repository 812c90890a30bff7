/*
 * Decides which PINs from unauthenticated clients are checked, and in which order. A PIN is a
 * subscriber's secret for a telephone number, and its stored hash is called a verifier. Anybody can
 * send PINs, so guessing must neither succeed nor deny service to others.
 *
 * Failed attempts count against the client, never against the number; otherwise an attacker could
 * lock the subscriber out. An IPv4 address or IPv6 /56 has an allowance of SUBSCRIBER_ATTEMPTS, and
 * its /24 or /48 ten times that. Once an allowance is used up, the client must wait before its next
 * attempt. This backoff doubles with each attempt, from a minute up to a day. The allowance refills
 * by 20% a day. Only a PIN that was checked and found wrong counts, so a subscriber whose request
 * is dropped in a flood loses nothing.
 *
 * The queue is LIFO, because in a flood the oldest jobs time out anyway. A
 * network that keeps sending PINs would always have the newest job, so its jobs
 * go to the back after SUBSCRIBER_FLOOD_RATE attempts in a minute.
 *
 * The counters use bounded memory; those with the fewest wrong PINs are evicted first. All times
 * are monotonic. The caller does the locking.
 */
#ifndef REPLICA_INTAKE_SUBSCRIBER_QUEUE_H
#define REPLICA_INTAKE_SUBSCRIBER_QUEUE_H

#include "base/bytes.h"
#include "net/clients.h"

#include <stdint.h>
#include <sys/queue.h>

enum {
	SUBSCRIBER_ATTEMPTS = 5,
	SUBSCRIBER_NETWORK_ATTEMPTS = 50,
	SUBSCRIBER_FLOOD_RATE = 20,
	SUBSCRIBER_WAIT_MS = 1000, /* a job that waits longer is dropped; its client may retry */
	SUBSCRIBER_JOBS_MAX = 64,  /* the queue's capacity; a client may have only one job */
};

enum subscriber_result {
	SUBSCRIBER_WAITS, /* no result yet */
	SUBSCRIBER_RIGHT,
	SUBSCRIBER_WRONG,   /* the PIN is wrong, or the number has none */
	SUBSCRIBER_BACKOFF, /* not checked: the client is in backoff */
	SUBSCRIBER_BUSY,    /* not checked: the client may retry */
};

/* A PIN to check. */
struct subscriber_job {
	/* Set by the caller: */
	struct client_key client;
	struct blob number; /* the number's name, in the owner form of dns/name.h */
	struct blob pin;
	void (*done)(struct subscriber_job *job);
	void *arg;
	/* Results: */
	enum subscriber_result result;
	uint64_t verifier; /* id of the verifier that was used */
	/* Private to the queue: */
	uint64_t since_ms;
	TAILQ_ENTRY(subscriber_job) entry;
};

struct subscriber_queue;

/*
 * Make an empty queue.
 * @param seed a random seed for the queue's hash table.
 * @return never NULL.
 */
struct subscriber_queue *subscriber_queue_create(uint64_t seed);

/* Free a queue that has no jobs. */
void subscriber_queue_destroy(struct subscriber_queue *queue);

/*
 * Test whether a job from this client would be admitted.
 * @return SUBSCRIBER_WAITS if so; SUBSCRIBER_BACKOFF if the client is in backoff; SUBSCRIBER_BUSY
 * if the client already has a job in the queue.
 */
enum subscriber_result subscriber_queue_ask(
    struct subscriber_queue *queue, const struct client_key *client, uint64_t now_ms);

/* Add a job.
 * @return the job that was rejected or evicted, which may be this one, with its
 * result set; NULL if there is none. */
struct subscriber_job *subscriber_queue_add(
    struct subscriber_queue *queue, struct subscriber_job *job, uint64_t now_ms);

/* Dequeue the next job to check. @return NULL if the queue is empty. */
struct subscriber_job *subscriber_queue_next(struct subscriber_queue *queue);

/*
 * Dequeue a job that must not be checked, because it has waited for
 * SUBSCRIBER_WAIT_MS or its client has entered backoff. Call this before
 * subscriber_queue_next.
 * @return the job, with its result set; NULL if there is none.
 */
struct subscriber_job *subscriber_queue_unchecked(struct subscriber_queue *queue, uint64_t now_ms);

/* Count a wrong PIN against the client and its network. */
void subscriber_queue_charge(
    struct subscriber_queue *queue, const struct client_key *client, uint64_t now_ms);

/*
 * Record a wrong PIN for the hourly report to the carrier that holds the number.
 * @param verifier id of the number's verifier.
 * @return the number of wrong PINs to report now, or 0 if the last report was less than an hour
 * ago.
 */
unsigned subscriber_queue_wrong(struct subscriber_queue *queue, uint64_t verifier, uint64_t now_ms);

#endif

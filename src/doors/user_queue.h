/*
 * Decides which PINs of clients without a key are checked, and in which order.
 * Everybody can send such PINs, so guessing must neither succeed nor stop
 * others.
 *
 * Wrong tries count for the client, never for the number: otherwise a stranger
 * could lock its user out. An IPv4 address or IPv6 /56 has USER_TRIES, its /24
 * or /48 ten times as many. Then each try brings a pause that doubles from a
 * minute to a day. Each day forgives a fifth of the free tries.
 * Only a PIN that was checked and found wrong counts, so a subscriber whose
 * request is dropped in a flood loses nothing.
 *
 * The newest job comes first: in a flood the oldest ones are given up anyway.
 * A network that keeps sending PINs would always have the newest, so it
 * goes last after USER_EAGER tries in a minute.
 *
 * The counts have bounded memory; the lowest ones make room. All times are
 * monotonic. The caller does the locking.
 */
#ifndef DOORS_USER_QUEUE_H
#define DOORS_USER_QUEUE_H

#include "base/bytes.h"
#include "net/clients.h"

#include <stdint.h>
#include <sys/queue.h>

enum {
	USER_TRIES = 5,
	USER_NETWORK_TRIES = 50,
	USER_EAGER = 20,
	USER_WAIT_MS =
	    1000, /* then a job is dropped: an UPDATE has more to do */
	USER_JOBS_MAX = 64, /* that wait; one of each client */
};

enum user_result {
	USER_WAITS, /* no result yet */
	USER_RIGHT,
	USER_WRONG,  /* or the number has no PIN */
	USER_PAUSED, /* not checked: the client gave too many wrong ones */
	USER_BUSY,   /* not checked: the client may ask again */
};

/* A PIN to check. */
struct user_job {
	/* Set by the caller: */
	struct client_key client;
	struct blob number; /* owner N */
	struct blob pin;
	void (*done)(struct user_job *job);
	void *arg;
	/* Results: */
	enum user_result result;
	uint64_t verifier; /* id of the one that the PIN was checked with */
	/* The queue's: */
	uint64_t since_ms;
	TAILQ_ENTRY(user_job) entry;
};

struct user_queue;

/* Make an empty queue. @param seed random, for its hash table. @return never
 * NULL. */
struct user_queue *user_queue_create(uint64_t seed);

/* Free a queue that has no jobs. */
void user_queue_destroy(struct user_queue *queue);

/* Tell whether a job of this client would enter. @return USER_WAITS: it would;
 * USER_PAUSED; USER_BUSY: another job of the client waits. */
enum user_result user_queue_ask(struct user_queue *queue,
    const struct client_key *client, uint64_t now_ms);

/* Add a job. @return a job that has no place, this one or
 * another, with its result set; NULL: none. */
struct user_job *user_queue_add(struct user_queue *queue, struct user_job *job,
    uint64_t now_ms);

/* Remove the job whose turn it is. @return NULL: the queue is empty. */
struct user_job *user_queue_next(struct user_queue *queue);

/* Remove a job that must not be checked: it has waited for USER_WAIT_MS, or a
 * pause has begun meanwhile. Call this before user_queue_next.
 * @return the job, with its result set; NULL: there is none. */
struct user_job *user_queue_unchecked(struct user_queue *queue,
    uint64_t now_ms);

/* Count a wrong PIN against the client and its network. */
void user_queue_charge(struct user_queue *queue,
    const struct client_key *client, uint64_t now_ms);

/*
 * Note a wrong PIN for the holder, who hears of them once an hour.
 * @param verifier id of the number's verifier.
 * @return wrong PINs to report now; 0: it is too early.
 */
unsigned user_queue_wrong(struct user_queue *queue, uint64_t verifier,
    uint64_t now_ms);

#endif

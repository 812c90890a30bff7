/*
 * Checks the PINs of clients without a key, for queries and UPDATEs. It has a
 * queue (e164d/subscriber_queue.h) and a hashing process of its own, so that
 * strangers delay no carrier. It checks ten PINs a second: at that rate three
 * registrars let through one random PIN of 10 digits in ten years.
 *
 * A wrong PIN, a number without a PIN and a number that does not exist cost one
 * hash each and have the same result. The cluster hears of wrong PINs only
 * after the client has its result, and once an hour for a number.
 *
 * Any thread may call the functions.
 */
#ifndef E164D_SUBSCRIBER_WORKER_H
#define E164D_SUBSCRIBER_WORKER_H

#include "crypto/hasher.h"
#include "crypto/seal.h"
#include "e164d/subscriber_queue.h"
#include "replica/service/service.h"

struct subscriber_worker;

/*
 * Create the worker. All pointers must outlive it.
 * @param service get and submit are used.
 * @param hasher used by this worker alone; NULL: it hashes in this process.
 */
struct subscriber_worker *subscriber_worker_start(struct service *service,
    const struct cluster_secrets *secrets, struct hasher *hasher);

/* Stop the worker. It must have no jobs. NULL is allowed. */
void subscriber_worker_stop(struct subscriber_worker *worker);

/* As subscriber_queue_ask. Handlers ask first, so that a flood takes no space
 * in them. */
enum subscriber_result subscriber_worker_ask(struct subscriber_worker *worker,
    const struct client_key *client);

/* Check a PIN. job->done is called once, on any thread, perhaps before this
 * function returns. */
void subscriber_worker_submit(struct subscriber_worker *worker,
    struct subscriber_job *job);

/* Tell whether the number of a finished job still has the same PIN. Query
 * threads must not call it: it reads the store. */
bool subscriber_worker_is_current(const struct subscriber_worker *worker,
    const struct subscriber_job *job);

#endif

/*
 * Checks the PINs of unauthenticated clients that want to sign in as the subscriber of a number.
 * The worker has its own queue (replica/intake/subscriber_queue.h) and hashing process, so that
 * these clients cannot delay a carrier. It checks ten PINs a second; at that rate, brute force
 * against three registrars finds one random 10-digit PIN in ten years.
 *
 * A wrong PIN, a number without a PIN and a nonexistent number each cost one
 * hash and have the same result. Wrong PINs are reported to the cluster only
 * after the client has its result, and once an hour per number.
 *
 * Any thread may call the functions.
 */
#ifndef REPLICA_INTAKE_SUBSCRIBER_WORKER_H
#define REPLICA_INTAKE_SUBSCRIBER_WORKER_H

#include "crypto/hasher.h"
#include "crypto/seal.h"
#include "replica/intake/subscriber_queue.h"
#include "replica/service/service.h"

struct subscriber_worker;

/*
 * Create the worker. All pointers must outlive it.
 * @param service used to read records and to submit requests.
 * @param hasher used only by this worker; if it is NULL, PINs are hashed in this process.
 */
struct subscriber_worker *subscriber_worker_start(
    struct service *service, const struct cluster_secrets *secrets, struct hasher *hasher);

/* Stop the worker. It must have no jobs. NULL is allowed. */
void subscriber_worker_stop(struct subscriber_worker *worker);

/*
 * Test whether a job from this client would be admitted. The results are those of
 * subscriber_queue_ask. Handlers call this before they reserve anything for a request, so that a
 * flood does not use up their capacity.
 */
enum subscriber_result subscriber_worker_ask(
    struct subscriber_worker *worker, const struct client_key *client);

/* Check a PIN. job->done is called once, on any thread, perhaps before this
 * function returns. */
void subscriber_worker_submit(struct subscriber_worker *worker, struct subscriber_job *job);

/*
 * Read the verifier (the stored hash) of a number's PIN from the store.
 * @param id receives the verifier's id, or 0 if the number has no PIN.
 * @return as service_get.
 */
enum status subscriber_verifier(
    struct pin_record *out, uint64_t *id, struct service *service, struct blob number);

#endif

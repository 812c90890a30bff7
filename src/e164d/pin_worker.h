/*
 * Checks and hashes PINs outside the query threads. One Argon2id hash takes
 * about 20 ms and 19 MiB, in a process of its own (crypto/hasher.h). One work
 * queue serves all query threads, and the OCNs take turns in it, one PIN each.
 *
 * An OCN that has to wait after wrong PINs gets no hash: the request is passed
 * on as not checked, and the judge refuses it. A message that has waited for
 * PIN_WAIT_MS is given up, and nothing of it is done. Port codes and new keys
 * take the same way, but cost next to nothing.
 *
 *	query thread                worker                        engine thread
 *	pin_worker_submit -> reads verifiers and counts of tries,
 *	                   fills in verdicts, submits ----------> judge
 *	                          ^---- ERR_STALE: pin_worker_again --'
 *
 * Any thread may call the functions.
 */
#ifndef E164D_PIN_WORKER_H
#define E164D_PIN_WORKER_H

#include "base/sys/work_queue.h"
#include "crypto/hasher.h"
#include "crypto/seal.h"
#include "nameserver/update_pins.h"
#include "net/conf/conf.h"
#include "replica/service/service.h"

enum {
	PIN_ROUNDS_MAX = 3, /* after that, a stale request fails */
	PIN_WAIT_MS = 1400, /* less than UPDATE_HELD_MS */
};

/* A message with PINs. Belongs to the PIN worker from pin_worker_submit until
 * its submission's done(). */
struct pin_job {
	struct work_item queued;
	struct pin_worker *worker;
	struct submission *submission;
	struct update_pins *pins;
	size_t n_done;     /* PINs checked in this round */
	uint64_t since_ms; /* arrival of the message, monotonic */
	unsigned rounds;   /* how often its PINs have been checked */
};

/*
 * Create the worker. All pointers must outlive it.
 * @param service get and submit are used.
 * @param settings tell whether carriers may make keys for hmac-sha1.
 * @param hasher used by this worker alone; NULL: it hashes in this process.
 */
struct pin_worker *pin_worker_start(struct service *service,
    const struct cluster_secrets *secrets, const struct conf *conf,
    struct hasher *hasher);

/* Stop the worker. It must have no jobs. NULL is allowed. */
void pin_worker_stop(struct pin_worker *worker);

/*
 * Check the PINs of a message, then submit its request.
 * @param job submission, pins and since_ms are set. n_done counts PINs that
 * are checked already; at least one is left.
 */
void pin_worker_submit(struct pin_worker *worker, struct pin_job *job);

/*
 * Check the PINs again, after the request came back with ERR_STALE: a PIN had
 * changed between the check and the validation.
 * @return false if that has happened PIN_ROUNDS_MAX times.
 */
bool pin_worker_again(struct pin_worker *worker, struct pin_job *job);

#endif

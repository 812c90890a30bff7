/*
 * Verifies and hashes PINs, so that the query threads do not have to. A PIN is a subscriber's
 * secret for a telephone number, and the registry stores only its hash, the "verifier". One
 * Argon2id hash costs about 20 ms and 19 MiB, in a separate process (crypto/hasher.h). One work
 * queue serves UPDATE and the API. Accounts (carriers and other senders) take turns in it, one hash
 * at a time.
 *
 * So that overload wastes no hash, a job is refused only before its first hash. That happens if it
 * has waited for PIN_WAIT_MS or its client has left. Once begun, a job is finished however long
 * that takes.
 *
 * Batches, which are jobs with many PINs, run one after the other. If they took turns, all would
 * finish as late as the last. The jobs of subscribers also run one after the other, because each
 * number is an account and one client can have many numbers. So all subscribers together get the
 * share of one carrier.
 *
 * Numbers that get the same PIN in one message share its verifier, so a range of numbers costs one
 * hash to set and one to check. A PIN that is presented for several numbers is checked only until
 * it is first found wrong, and so counts as one failed attempt.
 *
 * After too many wrong PINs, a carrier must wait ("is in backoff"). Its PINs are then not hashed
 * but marked as not checked, and validation refuses the request. Port codes (model/pin.h) and new
 * keys go through the same queue, but cost almost nothing.
 *
 *	query thread         worker                           engine thread
 *	pin_worker_submit -> reads verifiers, failed attempts,
 *	                     fills in results, submits -----> validation
 *	                          ^---- ERR_STALE: pin_worker_again --'
 *
 * Any thread may call the functions.
 */
#ifndef REPLICA_INTAKE_PIN_WORKER_H
#define REPLICA_INTAKE_PIN_WORKER_H

#include "base/sys/work_queue.h"
#include "conf/conf.h"
#include "crypto/hasher.h"
#include "crypto/seal.h"
#include "nameserver/update_pins.h"
#include "replica/submission.h"

struct service;

enum {
	PIN_ROUNDS_MAX = 3, /* a request that is still stale after this many checks fails */
	PIN_WAIT_MS = 5000, /* how long a job may wait to begin */
};

/* A message with PINs. The PIN worker owns it from pin_worker_submit until its
 * submission's done() is called. */
struct pin_job {
	struct work_item queued;
	struct pin_worker *worker;
	struct submission *submission;
	struct update_pins *pins;
	uint64_t account;  /* the account that is charged for the hashes */
	size_t n_done;     /* PINs checked in this round */
	size_t n_tried;    /* verifiers compared with a PIN in this round */
	uint64_t since_ms; /* arrival of the message, monotonic */
	unsigned rounds;   /* how often its PINs have been checked */
	/* Tells whether the client has left. This is NULL if the handler cannot know. */
	bool (*is_abandoned)(struct submission *submission);
	bool has_begun;
	/* Batches and subscribers' jobs first wait at a gate, which admits one job at a time. This
	 * is NULL for all other jobs. */
	struct pin_gate *gate;
	/* When the worker finished with the job, in monotonic ms. This is 0 if the worker never had
	 * the job, and UINT64_MAX while it still has it. Any thread may read this. */
	_Atomic uint64_t finished_ms;
};

/*
 * Create the worker. All pointers must outlive it.
 * @param service used to read records and to submit requests.
 * @param conf says whether carriers may create hmac-sha1 keys.
 * @param hasher used only by this worker; if it is NULL, PINs are hashed in this process.
 */
struct pin_worker *pin_worker_start(struct service *service, const struct cluster_secrets *secrets,
    const struct conf *conf, struct hasher *hasher);

/* Stop the worker. It must have no jobs. NULL is allowed. */
void pin_worker_stop(struct pin_worker *worker);

/*
 * Check the PINs of a message, then submit its request. A job that waits too long to begin, or
 * whose client leaves first, is refused with ERROR_CODE_BUSY.
 * @param job the caller must set its submission, pins, account and since_ms. Its n_done counts the
 * PINs that are already checked; at least one must remain.
 */
void pin_worker_submit(struct pin_worker *worker, struct pin_job *job);

/*
 * Check the PINs again after the request came back with ERR_STALE, which means
 * that a PIN changed between the check and validation. Only the PINs that are
 * not known to be right are hashed again.
 * @return false, without doing anything, if the PINs were already checked PIN_ROUNDS_MAX times.
 */
bool pin_worker_again(struct pin_worker *worker, struct pin_job *job);

#endif

/*
 * Does the slow cryptography for an UPDATE, so that no clear-text secret reaches the engine. Each
 * PIN or port code that the client presents becomes a struct pin_result (model/request.h). Each new
 * PIN, port code or TSIG secret becomes a hashed or encrypted record. Then the request is submitted
 * to the engine. Runs on the "pin" work queue.
 *
 * A verifier is the stored hash of a PIN. A carrier, identified by its OCN, is in backoff while it
 * must wait after too many wrong PINs. A round is one pass over a job's secrets; another follows if
 * validation finds the results stale.
 */
#include "replica/intake/pin_worker.h"

#include "base/sys/clock.h"
#include "base/sys/duration.h"
#include "base/xalloc.h"
#include "crypto/crypto.h"
#include "crypto/key_file.h"
#include "crypto/pin_hash.h"
#include "model/account.h"
#include "model/failed_attempts.h"
#include "model/key.h"
#include "model/pin.h"
#include "replica/service/service.h"
#include "rules/numbering/holder.h"

#include <semaphore.h>
#include <stdlib.h>
#include <string.h>

enum {
	/* How long the worker sleeps after it submits a request whose PIN it
	 * skipped because the sender is in backoff. Skipping is fast, so such
	 * requests can arrive by the thousand. The delay lets them share a
	 * slot and its disk sync. */
	SKIP_DELAY_MS = 20,
	/* The fewest PINs that make a batch. A request that ports a number and sets its new PIN has
	 * two PINs, and should not count as a batch. */
	BATCH_PINS_MIN = 3,
};

/*
 * A gate admits jobs of one kind to the "pin" queue, one at a time. In that queue a job uses the
 * gate's account instead of its sender's. Otherwise it could wait behind its sender's other jobs,
 * and so hold up everybody at the gate.
 */
struct pin_gate {
	struct work_queue *queue;
	uint64_t account;
	sem_t finished;
};

struct pin_worker {
	struct service *service;
	const struct cluster_secrets *secrets;
	const struct conf *conf;
	struct hasher *hasher;
	struct work_queue *queue;
	struct pin_gate batches;
	struct pin_gate subscribers;
};

/* --- checking PINs */

/*
 * Whether the OCN is in backoff, for this number or for all numbers. Validation repeats this test
 * with the leader's clock. If it finds that the backoff has ended, the request comes back with
 * ERR_STALE, and the PIN is checked in the next round.
 */
static enum status
check_carrier_backoff(
    bool *out, struct pin_worker *worker, struct submission *submission, struct blob number)
{
	const struct actor *actor = &submission->request.actor;
	uint64_t now_ms = clock_wall_ms();
	struct guesses_record guesses;
	struct attempts_record attempts;
	struct owner owner;
	struct node node;

	*out = false;
	if (actor->role != ROLE_CARRIER)
		return OK; /* only carriers' attempts are counted */
	attempts_owner(&owner, number);
	enum status status =
	    service_get(worker->service, owner_blob(&owner), &submission->arena, &node);
	if (status != OK)
		return status;
	attempts_find(&attempts, node.rrsets, actor->ocn, now_ms);
	guesses_owner(&owner, actor->ocn);
	status = service_get(worker->service, owner_blob(&owner), &submission->arena, &node);
	if (status != OK)
		return status;
	guesses_find(&guesses, node.rrsets, now_ms);
	owner = ocn_owner(blob_of_text(actor->ocn));
	status = service_get(worker->service, owner_blob(&owner), &submission->arena, &node);
	if (status != OK)
		return status;
	*out = now_ms < attempts_until_ms(&attempts) ||
	    now_ms < guesses_until_ms(&guesses, guesses_limit(node.rrsets));
	return OK;
}

/*
 * Whether the OCN is in backoff for a verifier, which several numbers may share
 * (rules/access/attempts_rule.h). If so, the PIN is not compared with that verifier, so that not
 * even the timing reveals whether it is right.
 */
static enum status
check_verifier_backoff(
    bool *out, struct pin_worker *worker, struct submission *submission, uint64_t verifier)
{
	uint64_t now_ms = clock_wall_ms();
	struct attempts_record attempts;
	struct owner owner;
	struct node node;

	shared_attempts_owner(&owner, verifier);
	enum status status =
	    service_get(worker->service, owner_blob(&owner), &submission->arena, &node);
	if (status != OK)
		return status;
	attempts_find(&attempts, node.rrsets, submission->request.actor.ocn, now_ms);
	*out = now_ms < attempts_until_ms(&attempts);
	return OK;
}

/* Compare a PIN with the verifier of its number. */
static enum status
check_pin(struct pin_worker *worker, struct pin_job *job, const struct update_pin *pin)
{
	struct submission *submission = job->submission;
	struct pin_result *result = pin->result;
	const struct pin_result earlier = *result;
	struct pin_record verifier;
	struct owner owner;
	struct node node;
	bool is_in_backoff = false;
	bool is_barred = false;
	bool is_right = false;

	result->outcome = PIN_SKIPPED;
	if (pin->is_repeat && pin[-1].result->outcome != PIN_IS_RIGHT)
		return OK;
	pin_owner(&owner, result->number);
	enum status status =
	    service_get(worker->service, owner_blob(&owner), &submission->arena, &node);
	if (status != OK)
		return status;
	bool has_pin = pin_read(&verifier, node.rrsets) == OK;
	result->verifier = has_pin ? pin_id(&verifier) : 0;
	if (pin->is_repeat && result->verifier == pin[-1].result->verifier) {
		result->outcome = PIN_IS_RIGHT;
		return OK;
	}
	if (job->n_tried == UPDATE_PINS_MAX)
		return OK;
	job->n_tried++;
	if (job->rounds > 1 && earlier.outcome == PIN_IS_RIGHT &&
	    earlier.verifier == result->verifier) {
		result->outcome = PIN_IS_RIGHT;
		return OK;
	}
	result->outcome = PIN_IS_WRONG;
	/* In later rounds, validation has already found that the backoff is
	 * over, whatever our clock says. */
	if (job->rounds == 1)
		status = check_carrier_backoff(&is_in_backoff, worker, submission, result->number);
	if (status == OK && !is_in_backoff && job->rounds == 1)
		status = check_verifier_backoff(&is_barred, worker, submission, result->verifier);
	if (status == OK && !is_in_backoff)
		status = pin_verifier_check(&is_right, has_pin && !is_barred ? &verifier : NULL,
		    pin->pin, worker->secrets, worker->hasher);
	if (is_in_backoff)
		result->outcome = PIN_NOT_CHECKED;
	else if (is_right)
		result->outcome = PIN_IS_RIGHT;
	counter_add(&worker->service->carrier_pins.paused, is_in_backoff);
	counter_add(&worker->service->carrier_pins.right, is_right);
	counter_add(
	    &worker->service->carrier_pins.wrong, status == OK && !is_in_backoff && !is_right);
	return status;
}

/* --- new PINs, keys and port codes */

/* Encrypt the secret of a new key. The rules set its version, role and OCN. */
static enum status
seal_key(struct pin_worker *worker, struct submission *submission, const struct update_pin *pin)
{
	uint8_t sealed[KEY_SECRET_MAX + SEAL_EXTRA];
	struct key_file file = { .len = 0 };
	struct key_record key = { .version = 1,
		.state = KEY_ACTIVE,
		.role = pin->class.ocn[0] != '\0' ? ROLE_CARRIER : ROLE_TRANSFER };

	memcpy(key.ocn, pin->class.ocn, sizeof key.ocn);
	enum status status = key_secret_parse(&file, (const char *)pin->pin.data, pin->pin.len);
	/* This is checked here because the rules cannot see the configuration. */
	if (status == OK && file.algorithm == MAC_SHA1 && !worker->conf->is_sha1_allowed)
		status = ERR_REFUSED;
	if (status == OK) {
		key.algorithm = file.algorithm;
		key.sealed.data = sealed;
		key.sealed.len = secret_seal(sealed, file.secret, file.len, worker->secrets);
		uint8_t *rdata = arena_alloc(&submission->arena, KEY_RDATA_MAX);
		pin->change->rdata = (struct blob){ rdata, key_encode(rdata, &key) };
	}
	sec_wipe(&file, sizeof file);
	return status;
}

/* Make the verifier of a new PIN, or the record of a new key. */
static enum status
make_record(struct pin_worker *worker, struct submission *submission, const struct update_pin *pin)
{
	struct pin_record verifier;

	if (pin->change->rdata.len > 0)
		return OK; /* made in an earlier round */
	if (pin->class.kind == NAME_KEY)
		return seal_key(worker, submission, pin);
	if (pin->is_repeat) {
		pin->change->rdata = pin[-1].change->rdata;
		return OK;
	}
	enum status status =
	    pin_verifier_make(&verifier, pin->pin, worker->secrets, worker->hasher);
	if (status != OK)
		return status;
	uint8_t *rdata = arena_alloc(&submission->arena, PIN_RDATA_LEN);
	pin_encode(rdata, &verifier);
	pin->change->rdata = (struct blob){ rdata, PIN_RDATA_LEN };
	return OK;
}

/*
 * Replace a port code with its id, which the rules compare. The id is a hash that is keyed with a
 * secret, the pepper. A new code uses the newest pepper, and a presented code uses the pepper with
 * which the stored code was created.
 */
static enum status
identify_code(
    struct pin_worker *worker, struct submission *submission, const struct update_pin *pin)
{
	const struct cluster_secrets *secrets = secrets_newest(worker->secrets);
	struct code_record code;
	struct owner owner;
	struct node node;

	if (pin->result == NULL) {
		uint8_t *rdata = arena_alloc(&submission->arena, CODE_RDATA_LEN);
		code = (struct code_record){ .id = code_id(pin->class.ocn, pin->pin, secrets),
			.pepper_version = secrets->version };
		ocn_copy(code.ocn, blob_of_text(pin->class.ocn));
		code_encode(rdata, &code);
		pin->change->rdata = (struct blob){ rdata, CODE_RDATA_LEN };
		return OK;
	}
	pin_owner(&owner, pin->result->number);
	enum status status =
	    service_get(worker->service, owner_blob(&owner), &submission->arena, &node);
	if (status != OK)
		return status;
	if (code_read(&code, node.rrsets) == OK)
		secrets = secrets_find(worker->secrets, code.pepper_version);
	if (secrets == NULL)
		return ERR_CORRUPT;
	pin->result->outcome = PIN_IS_CODE;
	pin->result->verifier = code_id(pin->class.ocn, pin->pin, secrets);
	return OK;
}

/* --- the job */

static enum status
process_next(struct pin_worker *worker, struct pin_job *job)
{
	const struct update_pin *pin = &job->pins->pins[job->n_done++];

	if (pin->class.kind == NAME_CODE)
		return identify_code(worker, job->submission, pin);
	if (pin->result != NULL)
		return check_pin(worker, job, pin);
	return make_record(worker, job->submission, pin);
}

/* Whether a secret certainly costs a hash. A repeated PIN costs one only if its number has a
 * different verifier. */
static bool
needs_hash(const struct update_pin *pin)
{
	return pin->class.kind == NAME_PIN && !pin->is_repeat;
}

/* Process the secrets of a job, up to and including its next hash. */
static enum status
process_turn(struct pin_worker *worker, struct pin_job *job)
{
	const size_t n_tried = job->n_tried;
	enum status status;

	if (!job->has_begun &&
	    (clock_mono_ms() - job->since_ms >= PIN_WAIT_MS ||
		(job->is_abandoned != NULL && job->is_abandoned(job->submission))))
		return ERR_BUSY;
	job->has_begun = true;
	do
		status = process_next(worker, job);
	while (status == OK && job->n_done < job->pins->n && job->n_tried == n_tried &&
	    !needs_hash(&job->pins->pins[job->n_done - 1]));
	return status;
}

/*
 * Complete a job without submitting its request. The request is refused if the job has not begun,
 * or if a new key in it is malformed or disallowed. Any other error is reported as a failure of the
 * server.
 */
static void
return_unsubmitted(struct pin_job *job, enum status status)
{
	struct submission *submission = job->submission;
	struct outcome *outcome = &submission->outcome;

	memset(outcome, 0, sizeof *outcome);
	submission->status = status;
	if (!job->has_begun) {
		submission->status = OK;
		outcome->error_code = ERROR_CODE_BUSY;
		outcome->rcode = error_code_rcode(outcome->error_code);
		reason_set(&outcome->reason, "too many PINs at the same time: try again");
	} else if (status == ERR_MALFORMED || status == ERR_UNSUPPORTED || status == ERR_REFUSED) {
		submission->status = OK;
		outcome->error_code = ERROR_CODE_INVALID_VALUE;
		outcome->rcode = error_code_rcode(outcome->error_code);
		reason_set(&outcome->reason, "%s",
		    status == ERR_REFUSED ?
			"hmac-sha1 is deprecated and needs the setting 'tsig.sha1: yes'" :
			"write a key as \"algorithm:secret\", with an algorithm such as "
			"hmac-sha256 and 16 to 64 bytes in base64; put scope=, until= and user= "
			"in separate records");
	}
	submission->done(submission);
}

/* Run one turn of a job, which costs at most one hash. After the last turn, submit the request. */
static void
run_turn(void *arg)
{
	struct pin_job *job = arg;
	struct pin_worker *worker = job->worker;
	enum status status = process_turn(worker, job);

	if (status == OK && job->n_done < job->pins->n) {
		work_queue_yield(worker->queue);
		return;
	}
	job->finished_ms = clock_mono_ms();
	if (job->gate != NULL)
		sem_post(&job->gate->finished);
	if (status != OK) {
		return_unsubmitted(job, status);
		return;
	}
	const struct update_pin *last = &job->pins->pins[job->n_done - 1];
	while (last->is_repeat)
		last--;
	bool must_wait = last->result != NULL && last->result->outcome == PIN_NOT_CHECKED &&
	    work_queue_length(worker->queue) == 1;
	/* The job may be freed during this call, so do not touch it afterwards. */
	engine_thread_submit(worker->service->engine_thread, job->submission);
	if (must_wait)
		duration_sleep(SKIP_DELAY_MS);
}

/* Move a job to the "pin" queue, and wait until it is finished, so that the gate's next job cannot
 * start. */
static void
pass_gate(void *arg)
{
	struct pin_job *job = arg;
	struct pin_gate *gate = job->gate;

	job->queued = (struct work_item){ .run = run_turn, .arg = job, .account = gate->account };
	work_queue_add(job->worker->queue, &job->queued);
	while (sem_wait(&gate->finished) != 0)
		continue; /* interrupted */
}

static void
gate_init(struct pin_gate *gate, const char *name, uint64_t account)
{
	gate->account = account;
	gate->queue = work_queue_create(name, WORK_NORMAL);
	sem_init(&gate->finished, 0, 0);
}

static void
gate_fini(struct pin_gate *gate)
{
	work_queue_destroy(gate->queue);
	sem_destroy(&gate->finished);
}

static void
begin_round(struct pin_worker *worker, struct pin_job *job)
{
	job->rounds++;
	job->n_tried = 0;
	job->finished_ms = UINT64_MAX;
	job->queued = (struct work_item){ .run = run_turn, .arg = job, .account = job->account };
	if (job->gate != NULL)
		job->queued.run = pass_gate;
	work_queue_add(job->gate != NULL ? job->gate->queue : worker->queue, &job->queued);
}

/* --- for other threads */

struct pin_worker *
pin_worker_start(struct service *service, const struct cluster_secrets *secrets,
    const struct conf *conf, struct hasher *hasher)
{
	struct pin_worker *worker = xcalloc(1, sizeof *worker);

	worker->service = service;
	worker->secrets = secrets;
	worker->conf = conf;
	worker->hasher = hasher;
	worker->queue = work_queue_create("pin", WORK_NORMAL);
	gate_init(&worker->batches, "pin-batch", UINT64_MAX);
	gate_init(&worker->subscribers, "pin-own", UINT64_MAX - 1);
	return worker;
}

void
pin_worker_stop(struct pin_worker *worker)
{
	if (worker == NULL)
		return;
	gate_fini(&worker->batches);
	gate_fini(&worker->subscribers);
	work_queue_destroy(worker->queue);
	free(worker);
}

void
pin_worker_submit(struct pin_worker *worker, struct pin_job *job)
{
	size_t n_hashes = 0;

	for (size_t i = job->n_done; i < job->pins->n; i++)
		n_hashes += needs_hash(&job->pins->pins[i]);
	job->worker = worker;
	job->gate = NULL;
	if (account_is_subscriber(job->account))
		job->gate = &worker->subscribers;
	else if (n_hashes >= BATCH_PINS_MIN)
		job->gate = &worker->batches;
	begin_round(worker, job);
}

bool
pin_worker_again(struct pin_worker *worker, struct pin_job *job)
{
	if (job->rounds >= PIN_ROUNDS_MAX)
		return false;
	job->n_done = 0;
	begin_round(worker, job);
	return true;
}

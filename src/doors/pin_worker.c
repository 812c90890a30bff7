/*
 * The thread that checks PINs, and its queue.
 */
#include "doors/pin_worker.h"

#include "base/xalloc.h"
#include "registry/key.h"
#include "registry/pin.h"
#include "registry/tries.h"
#include "sec/key_file.h"
#include "sec/pin_hash.h"
#include "sec/sec.h"
#include "sys/clock.h"
#include "sys/span.h"
#include "sys/worker.h"

#include <stdlib.h>
#include <string.h>

enum {
	/* Wait so long after a request that was not checked. Such requests come
	 * by the thousand, and each would cost a sync of its own if it did not
	 * share a batch with others. */
	BATCH_MS = 20,
	/* Time for one PIN. A message that has less time left is given up
	 * unchecked: otherwise, in a flood, every check would end too late. */
	CHECK_MS = 200,
};

struct pin_worker {
	struct service *service;
	const struct group_secrets *secrets;
	const struct settings *settings;
	struct hasher *hasher;
	struct worker thread;
	struct ocn_queue queue; /* under the thread's mutex */
};

/* --- checking PINs */

/*
 * Tell whether the OCN has to wait before it may try another PIN, at a number
 * or at all. The judge decides that again, by its own clock. If the OCN need
 * not wait any more then, the request comes back as stale.
 */
static enum status
is_locked_out(bool *out, struct pin_worker *worker,
    struct submission *submission, struct blob number)
{
	const struct actor *actor = &submission->request.actor;
	uint64_t now_ms = clock_wall_ms();
	struct guesses_record guesses;
	struct tries_record tries;
	struct owner owner;
	struct node node;

	*out = false;
	if (actor->role != ROLE_CARRIER)
		return OK; /* the tries of others are not counted */
	tries_owner(&owner, number);
	enum status status = service_get(worker->service, owner_blob(&owner),
	    &submission->arena, &node);
	if (status != OK)
		return status;
	tries_find(&tries, node.rrsets, actor->ocn, now_ms);
	guesses_owner(&owner, actor->ocn);
	status = service_get(worker->service, owner_blob(&owner),
	    &submission->arena, &node);
	if (status != OK)
		return status;
	guesses_find(&guesses, node.rrsets, now_ms);
	*out = now_ms < tries_until_ms(&tries) ||
	    now_ms < guesses_until_ms(&guesses, worker->settings->guesses);
	return OK;
}

/* Compare a PIN with the verifier of its number. */
static enum status
check_pin(struct pin_worker *worker, const struct pin_job *job,
    const struct update_pin *pin)
{
	struct submission *submission = job->submission;
	struct pin_verdict *verdict = pin->verdict;
	struct pin_record verifier;
	struct owner owner;
	struct node node;
	bool is_locked = false;
	bool is_right = false;

	pin_owner(&owner, verdict->number);
	enum status status = service_get(worker->service, owner_blob(&owner),
	    &submission->arena, &node);
	if (status != OK)
		return status;
	bool has_pin = pin_read(&verifier, node.rrsets) == OK;
	verdict->verifier = has_pin ? pin_id(&verifier) : 0;
	verdict->finding = PIN_IS_WRONG;
	/* In later rounds the judge has already found that the OCN need not
	 * wait, whatever our clock says. */
	if (job->rounds == 1)
		status = is_locked_out(&is_locked, worker, submission,
		    verdict->number);
	if (status == OK && !is_locked)
		status = pin_verifier_check(&is_right,
		    has_pin ? &verifier : NULL, pin->pin, worker->secrets,
		    worker->hasher);
	if (is_locked)
		verdict->finding = PIN_NOT_CHECKED;
	else if (is_right)
		verdict->finding = PIN_IS_RIGHT;
	pthread_mutex_lock(&worker->thread.mutex);
	counter_add(&worker->service->carrier_pins.paused, is_locked);
	counter_add(&worker->service->carrier_pins.right, is_right);
	counter_add(&worker->service->carrier_pins.wrong,
	    status == OK && !is_locked && !is_right);
	pthread_mutex_unlock(&worker->thread.mutex);
	return status;
}

/* --- new PINs, keys and port codes */

/* Encrypt the secret of a new key. The judge sets version, role and OCN. */
static enum status
seal_key(struct pin_worker *worker, struct submission *submission,
    const struct update_pin *pin)
{
	uint8_t sealed[KEY_SECRET_MAX + SEAL_EXTRA];
	struct key_file file = { .len = 0 };
	struct key_record key = {
		.version = 1, .state = KEY_IN_FORCE, .role = ROLE_CARRIER
	};

	memcpy(key.ocn, pin->class.ocn, sizeof key.ocn);
	enum status status = key_secret_parse(&file,
	    (const char *)pin->pin.data, pin->pin.len);
	/* checked here because the judge does not know the settings */
	if (status == OK && file.algorithm == MAC_SHA1 &&
	    !worker->settings->is_sha1_allowed)
		status = ERR_REFUSED;
	if (status == OK) {
		key.algorithm = file.algorithm;
		key.sealed.data = sealed;
		key.sealed.len = secret_seal(sealed, file.secret, file.len,
		    worker->secrets);
		uint8_t *rdata = arena_alloc(&submission->arena, KEY_RDATA_MAX);
		pin->change->rdata = (struct blob){ rdata,
			key_encode(rdata, &key) };
	}
	sec_wipe(&file, sizeof file);
	return status;
}

/* Make the verifier of a new PIN, or the record of a new key. */
static enum status
make_record(struct pin_worker *worker, struct submission *submission,
    const struct update_pin *pin)
{
	struct pin_record verifier;

	if (pin->change->rdata.len > 0)
		return OK; /* made in an earlier round */
	if (pin->class.kind == NAME_KEY)
		return seal_key(worker, submission, pin);
	enum status status = pin_verifier_make(&verifier, pin->pin,
	    worker->secrets, worker->hasher);
	if (status != OK)
		return status;
	uint8_t *rdata = arena_alloc(&submission->arena, PIN_RDATA_LEN);
	pin_encode(rdata, &verifier);
	pin->change->rdata = (struct blob){ rdata, PIN_RDATA_LEN };
	return OK;
}

/* Replace a port code by its id, which the judge compares. */
static void
identify_code(struct pin_worker *worker, struct submission *submission,
    const struct update_pin *pin)
{
	const struct code_record code = { .id = code_id(pin->class.ocn,
					      pin->pin, worker->secrets) };

	if (pin->verdict != NULL) {
		pin->verdict->finding = PIN_IS_CODE;
		pin->verdict->verifier = code.id;
		return;
	}
	uint8_t *rdata = arena_alloc(&submission->arena, CODE_RDATA_LEN);
	code_encode(rdata, &code);
	pin->change->rdata = (struct blob){ rdata, CODE_RDATA_LEN };
}

/* --- the worker thread */

/* Tell whether the client will have got SERVFAIL in so many milliseconds. */
static bool
is_too_late(const struct pin_job *job, uint64_t in_ms)
{
	return clock_mono_ms() - job->since_ms + in_ms >= PIN_WAIT_MS;
}

/* Process the next PIN of a job. @return OK; ERR_BUSY if it is too late. */
static enum status
process_next(struct pin_worker *worker, struct pin_job *job)
{
	const struct update_pin *pin = &job->pins->pins[job->n_done];
	enum status status = OK;

	if (is_too_late(job, CHECK_MS))
		return ERR_BUSY;
	if (pin->class.kind == NAME_CODE)
		identify_code(worker, job->submission, pin);
	else if (pin->verdict != NULL)
		status = check_pin(worker, job, pin);
	else
		status = make_record(worker, job->submission, pin);
	job->n_done++;
	/* a client that was told SERVFAIL must not find the change made later
	 * */
	return status == OK && is_too_late(job, 0) ? ERR_BUSY : status;
}

/* Return a message that is not submitted. A key that is malformed or not
 * allowed is refused; everything else is answered with SERVFAIL. */
static void
return_unsubmitted(struct submission *submission, enum status status)
{
	struct outcome *outcome = &submission->outcome;

	memset(outcome, 0, sizeof *outcome);
	submission->status = status;
	if (status == ERR_BUSY)
		reason_set(&outcome->reason,
		    "its OCN has sent more PINs than can be checked in time");
	if (status == ERR_MALFORMED || status == ERR_UNSUPPORTED ||
	    status == ERR_REFUSED) {
		submission->status = OK;
		outcome->cause = CAUSE_INVALID_VALUE;
		outcome->rcode = cause_rcode(outcome->cause);
		reason_set(&outcome->reason, "%s",
		    status == ERR_REFUSED ?
			"hmac-sha1 is old and needs the setting "
			"'tsig.sha1: yes'" :
			"a key is \"algorithm:secret\", such as hmac-sha256 "
			"and base64 of 16 to 64 bytes");
	}
	submission->done(submission);
}

/* Wait for a job and begin its turn. NULL: the worker is to stop. */
static struct pin_job *
begin_turn(struct pin_worker *worker)
{
	struct pin_job *job = NULL;

	pthread_mutex_lock(&worker->thread.mutex);
	while ((job = (struct pin_job *)ocn_queue_begin(&worker->queue)) ==
		NULL &&
	    worker_wait(&worker->thread))
		continue;
	pthread_mutex_unlock(&worker->thread.mutex);
	return job;
}

/* End the turn. @return true if the queue is empty now. */
static bool
end_turn(struct pin_worker *worker, void (*end)(struct ocn_queue *queue))
{
	pthread_mutex_lock(&worker->thread.mutex);
	end(&worker->queue);
	bool is_empty = worker->queue.first == NULL;
	pthread_mutex_unlock(&worker->thread.mutex);
	return is_empty;
}

static void *
worker_main(void *arg)
{
	struct pin_worker *worker = arg;
	struct pin_job *job;

	while ((job = begin_turn(worker)) != NULL) {
		struct submission *submission = job->submission;
		enum status status = process_next(worker, job);
		/* a port code takes a microsecond, and needs no turn of its
		 * own */
		while (status == OK && job->n_done < job->pins->n &&
		    job->pins->pins[job->n_done].class.kind == NAME_CODE)
			status = process_next(worker, job);
		if (status == OK && job->n_done < job->pins->n) {
			end_turn(worker, ocn_queue_pause);
			continue;
		}
		const struct pin_verdict *last = job->n_done == 0 ?
		    NULL :
		    job->pins->pins[job->n_done - 1].verdict;
		bool is_unchecked = status == OK && last != NULL &&
		    last->finding == PIN_NOT_CHECKED;
		bool is_idle = end_turn(worker, ocn_queue_finish);
		/* the job may be gone after either call */
		if (status == OK)
			engine_thread_submit(worker->service->writer,
			    submission);
		else
			return_unsubmitted(submission, status);
		if (is_unchecked && is_idle)
			span_sleep(BATCH_MS);
	}
	return NULL;
}

/* --- for other threads */

enum status
pin_worker_start(struct pin_worker **out, struct service *service,
    const struct group_secrets *secrets, const struct settings *settings,
    struct hasher *hasher)
{
	struct pin_worker *worker = xcalloc(1, sizeof *worker);

	worker->service = service;
	worker->secrets = secrets;
	worker->settings = settings;
	worker->hasher = hasher;
	ocn_queue_init(&worker->queue);
	if (worker_start(&worker->thread, worker_main, worker) != OK) {
		free(worker);
		return ERR_BUSY;
	}
	*out = worker;
	return OK;
}

void
pin_worker_stop(struct pin_worker *worker)
{
	if (worker == NULL)
		return;
	worker_stop(&worker->thread);
	free(worker);
}

static bool
add_job(struct pin_worker *worker, struct pin_job *job)
{
	pthread_mutex_lock(&worker->thread.mutex);
	bool is_taken = !worker->thread.is_stopping;
	if (is_taken) {
		ocn_queue_add(&worker->queue, &job->queued,
		    &job->submission->request.actor);
		pthread_cond_signal(&worker->thread.wake);
	}
	pthread_mutex_unlock(&worker->thread.mutex);
	return is_taken;
}

bool
pin_worker_take(struct pin_worker *worker, struct pin_job *job)
{
	job->rounds = 1;
	return add_job(worker, job);
}

bool
pin_worker_again(struct pin_worker *worker, struct pin_job *job)
{
	if (job->rounds >= PIN_ROUNDS_MAX)
		return false;
	job->rounds++;
	job->n_done = 0;
	return add_job(worker, job);
}

/*
 * Checks subscribers' PINs at a fixed rate. The jobs wait in a subscriber_queue, which decides
 * their order. A single work item drains that queue.
 */
#include "replica/intake/subscriber_worker.h"

#include "base/sys/clock.h"
#include "base/sys/work_queue.h"
#include "base/xalloc.h"
#include "crypto/crypto.h"
#include "crypto/pin_hash.h"
#include "model/pin.h"
#include "replica/service/service.h"
#include "replica/submission.h"

#include <pthread.h>
#include <stdlib.h>

enum { TURN_MS = 100 }; /* from the start of one check to the next */

struct subscriber_worker {
	struct service *service;
	const struct cluster_secrets *secrets;
	struct hasher *hasher;
	struct work_queue *work;
	struct work_item check;
	pthread_mutex_t mutex;
	struct subscriber_queue *queue; /* under the mutex */
};

enum status
subscriber_verifier(
    struct pin_record *out, uint64_t *id, struct service *service, struct blob number)
{
	struct arena arena;
	struct owner owner;
	struct node node;

	arena_init(&arena);
	pin_owner(&owner, number);
	enum status status = service_get(service, owner_blob(&owner), &arena, &node);
	*id = status == OK && pin_read(out, node.rrsets) == OK ? pin_id(out) : 0;
	arena_fini(&arena);
	return status;
}

/* --- the job */

static enum subscriber_result
check_pin(struct subscriber_worker *worker, struct subscriber_job *job)
{
	struct pin_record verifier;
	bool is_right = false;

	enum status status =
	    subscriber_verifier(&verifier, &job->verifier, worker->service, job->number);
	if (status == OK)
		status = pin_verifier_check(&is_right, job->verifier != 0 ? &verifier : NULL,
		    job->pin, worker->secrets, worker->hasher);
	if (status != OK)
		return SUBSCRIBER_BUSY;
	return is_right ? SUBSCRIBER_RIGHT : SUBSCRIBER_WRONG;
}

/* Build a request that reports n_wrong wrong PINs to the cluster. Validation refuses the request,
 * but records the history event pin-wrong. */
static struct submission *
make_report(const struct subscriber_job *job, size_t n_wrong)
{
	struct submission *submission = submission_create();
	size_t n = n_wrong < REQUEST_PIN_RESULTS_MAX ? n_wrong : REQUEST_PIN_RESULTS_MAX;

	struct arena *arena = &submission->arena;
	struct pin_result *pin_results = arena_alloc(arena, n * sizeof *pin_results);
	const struct blob number = arena_copy_blob(arena, job->number);
	for (size_t i = 0; i < n; i++)
		pin_results[i] = (struct pin_result){ number, job->verifier, PIN_IS_WRONG };
	submission->request.channel = CHANNEL_UPDATE;
	submission->request.pin_results = pin_results;
	submission->request.n_pin_results = n;
	return submission;
}

static void
run_job(struct subscriber_worker *worker, struct subscriber_job *job)
{
	unsigned n_wrong = 0;

	job->result = check_pin(worker, job);
	pthread_mutex_lock(&worker->mutex);
	counter_add(&worker->service->subscriber_pins.right, job->result == SUBSCRIBER_RIGHT);
	counter_add(&worker->service->subscriber_pins.wrong, job->result == SUBSCRIBER_WRONG);
	if (job->result == SUBSCRIBER_WRONG)
		subscriber_queue_charge(worker->queue, &job->client, clock_mono_ms());
	if (job->result == SUBSCRIBER_WRONG && job->verifier != 0)
		n_wrong = subscriber_queue_wrong(worker->queue, job->verifier, clock_mono_ms());
	pthread_mutex_unlock(&worker->mutex);
	struct submission *report = n_wrong > 0 ? make_report(job, n_wrong) : NULL;
	job->done(job);
	if (report != NULL)
		engine_thread_submit(worker->service->engine_thread, report);
}

static void
check_next(void *arg)
{
	struct subscriber_worker *worker = arg;
	const uint64_t now_ms = clock_mono_ms();

	pthread_mutex_lock(&worker->mutex);
	struct subscriber_job *dropped = subscriber_queue_unchecked(worker->queue, now_ms);
	struct subscriber_job *job = dropped == NULL ? subscriber_queue_next(worker->queue) : NULL;
	pthread_mutex_unlock(&worker->mutex);
	if (dropped != NULL) {
		work_queue_add(worker->work, &worker->check);
		dropped->done(dropped);
	} else if (job != NULL) {
		work_queue_schedule(worker->work, &worker->check, TURN_MS);
		run_job(worker, job);
	}
}

/* --- for other threads */

struct subscriber_worker *
subscriber_worker_start(
    struct service *service, const struct cluster_secrets *secrets, struct hasher *hasher)
{
	struct subscriber_worker *worker = xcalloc(1, sizeof *worker);
	uint64_t seed;

	sec_random(&seed, sizeof seed);
	worker->service = service;
	worker->secrets = secrets;
	worker->hasher = hasher;
	worker->work = work_queue_create("subscriber-pin", WORK_NORMAL);
	worker->check = (struct work_item){ .run = check_next, .arg = worker };
	pthread_mutex_init(&worker->mutex, NULL);
	worker->queue = subscriber_queue_create(seed);
	return worker;
}

void
subscriber_worker_stop(struct subscriber_worker *worker)
{
	if (worker == NULL)
		return;
	work_queue_destroy(worker->work);
	pthread_mutex_destroy(&worker->mutex);
	subscriber_queue_destroy(worker->queue);
	free(worker);
}

enum subscriber_result
subscriber_worker_ask(struct subscriber_worker *worker, const struct client_key *client)
{
	pthread_mutex_lock(&worker->mutex);
	enum subscriber_result result =
	    subscriber_queue_ask(worker->queue, client, clock_mono_ms());
	counter_add(&worker->service->subscriber_pins.paused, result == SUBSCRIBER_BACKOFF);
	pthread_mutex_unlock(&worker->mutex);
	return result;
}

void
subscriber_worker_submit(struct subscriber_worker *worker, struct subscriber_job *job)
{
	pthread_mutex_lock(&worker->mutex);
	struct subscriber_job *dropped = subscriber_queue_add(worker->queue, job, clock_mono_ms());
	pthread_mutex_unlock(&worker->mutex);
	work_queue_add(worker->work, &worker->check);
	if (dropped != NULL)
		dropped->done(dropped);
}

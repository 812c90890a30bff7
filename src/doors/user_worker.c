/*
 * The thread that checks the PINs of users.
 */
#include "doors/user_worker.h"

#include "base/xalloc.h"
#include "engine/submission.h"
#include "registry/pin.h"
#include "sec/pin_hash.h"
#include "sec/sec.h"
#include "sys/clock.h"
#include "sys/worker.h"

#include <stdlib.h>

enum {
	TURN_MS = 100,  /* from the start of one check to the next */
	WAIT_MS = 1000, /* then a job is given up: an UPDATE has more to do */
};

struct user_worker {
	struct service *service;
	const struct group_secrets *secrets;
	struct hasher *hasher;
	struct worker thread;
	struct user_queue *queue; /* under the thread's mutex */
};

/* Read the verifier of a number. @param id out; 0: the number has none. */
static enum status
read_verifier(struct pin_record *out, uint64_t *id, struct service *service,
    struct blob number)
{
	struct arena arena;
	struct owner owner;
	struct node node;

	arena_init(&arena);
	pin_owner(&owner, number);
	enum status status = service_get(service, owner_blob(&owner), &arena,
	    &node);
	*id = status == OK && pin_read(out, node.rrsets) == OK ? pin_id(out) :
								 0;
	arena_fini(&arena);
	return status;
}

/* --- the worker thread */

static enum user_result
check_pin(struct user_worker *worker, struct user_job *job)
{
	struct pin_record verifier;
	bool is_right = false;

	enum status status = read_verifier(&verifier, &job->verifier,
	    worker->service, job->number);
	if (status == OK)
		status = pin_verifier_check(&is_right,
		    job->verifier != 0 ? &verifier : NULL, job->pin,
		    worker->secrets, worker->hasher);
	if (status != OK)
		return USER_BUSY;
	return is_right ? USER_RIGHT : USER_WRONG;
}

/* Make a request that has nothing but wrong PINs. The judge refuses it, and
 * makes the event pin-wrong of them. */
static struct submission *
make_report(const struct user_job *job, size_t n_wrong)
{
	struct submission *submission = submission_create();
	size_t n = n_wrong < REQUEST_VERDICTS_MAX ? n_wrong :
						    REQUEST_VERDICTS_MAX;

	struct arena *arena = &submission->arena;
	struct pin_verdict *verdicts = arena_alloc(arena, n * sizeof *verdicts);
	struct blob number = job->number;
	number.data = arena_copy(arena, number.data, number.len);
	for (size_t i = 0; i < n; i++)
		verdicts[i] = (struct pin_verdict){ number, job->verifier,
			PIN_IS_WRONG };
	submission->request.door = DOOR_UPDATE;
	submission->request.verdicts = verdicts;
	submission->request.n_verdicts = n;
	return submission;
}

static void
run_job(struct user_worker *worker, struct user_job *job)
{
	unsigned n_wrong = 0;

	job->result = check_pin(worker, job);
	pthread_mutex_lock(&worker->thread.mutex);
	counter_add(&worker->service->user_pins.right,
	    job->result == USER_RIGHT);
	counter_add(&worker->service->user_pins.wrong,
	    job->result == USER_WRONG);
	if (job->result == USER_RIGHT)
		user_queue_right(worker->queue, &job->client);
	else if (job->result == USER_WRONG && job->verifier != 0)
		n_wrong = user_queue_wrong(worker->queue, job->verifier,
		    clock_mono_ms());
	pthread_mutex_unlock(&worker->thread.mutex);
	struct submission *report = n_wrong > 0 ? make_report(job, n_wrong) :
						  NULL;
	job->done(job);
	if (report != NULL)
		engine_thread_submit(worker->service->writer, report);
}

/* Wait for a job. @param is_late out: it has waited too long.
 * @return NULL: the worker is to stop. */
static struct user_job *
next_job(struct user_worker *worker, bool *is_late)
{
	uint64_t now_ms = clock_mono_ms();

	pthread_mutex_lock(&worker->thread.mutex);
	struct user_job *job = user_queue_older(worker->queue,
	    now_ms > WAIT_MS ? now_ms - WAIT_MS : 0);
	*is_late = job != NULL;
	while (!*is_late && (job = user_queue_next(worker->queue)) == NULL &&
	    worker_wait(&worker->thread))
		continue;
	pthread_mutex_unlock(&worker->thread.mutex);
	return job;
}

static void *
worker_main(void *arg)
{
	struct user_worker *worker = arg;
	struct user_job *job;
	bool is_late;

	while ((job = next_job(worker, &is_late)) != NULL) {
		if (is_late) {
			job->done(job);
			continue;
		}
		uint64_t began_ms = clock_mono_ms();
		run_job(worker, job);
		uint64_t spent_ms = clock_mono_ms() - began_ms;
		if (spent_ms < TURN_MS)
			(void)worker_pause(&worker->thread,
			    (unsigned)(TURN_MS - spent_ms));
	}
	return NULL;
}

/* --- for other threads */

static void
worker_destroy(struct user_worker *worker)
{
	user_queue_destroy(worker->queue);
	free(worker);
}

enum status
user_worker_start(struct user_worker **out, struct service *service,
    const struct group_secrets *secrets, struct hasher *hasher)
{
	struct user_worker *worker = xcalloc(1, sizeof *worker);
	uint64_t seed;

	sec_random(&seed, sizeof seed);
	worker->service = service;
	worker->secrets = secrets;
	worker->hasher = hasher;
	worker->queue = user_queue_create(seed);
	if (worker_start(&worker->thread, worker_main, worker) != OK) {
		worker_destroy(worker);
		return ERR_BUSY;
	}
	*out = worker;
	return OK;
}

void
user_worker_stop(struct user_worker *worker)
{
	if (worker == NULL)
		return;
	worker_stop(&worker->thread);
	worker_destroy(worker);
}

enum user_result
user_worker_ask(struct user_worker *worker, const struct client_key *client)
{
	pthread_mutex_lock(&worker->thread.mutex);
	enum user_result result = user_queue_ask(worker->queue, client,
	    clock_mono_ms());
	counter_add(&worker->service->user_pins.paused, result == USER_PAUSED);
	pthread_mutex_unlock(&worker->thread.mutex);
	return result;
}

void
user_worker_take(struct user_worker *worker, struct user_job *job)
{
	pthread_mutex_lock(&worker->thread.mutex);
	struct user_job *dropped = user_queue_add(worker->queue, job,
	    clock_mono_ms());
	pthread_cond_signal(&worker->thread.wake);
	pthread_mutex_unlock(&worker->thread.mutex);
	if (dropped != NULL)
		dropped->done(dropped);
}

bool
user_worker_is_current(const struct user_worker *worker,
    const struct user_job *job)
{
	struct pin_record verifier;
	uint64_t id;

	return read_verifier(&verifier, &id, worker->service, job->number) ==
	    OK &&
	    id == job->verifier;
}

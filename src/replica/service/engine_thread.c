/*
 * The engine thread's main loop: in each turn it drains the queues that other threads fill, runs
 * the engine, and publishes the engine's status.
 */
#include "replica/service/engine_thread.h"

#include "base/sys/clock.h"
#include "base/sys/log.h"
#include "base/sys/duration.h"
#include "base/sys/thread.h"
#include "base/xalloc.h"
#include "serving/systemd.h"

#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>

enum {
	TICK_MS = 1000,      /* between two calls of engine_tick */
	LOG_TICKS = 60,      /* ticks between log lines while the start is delayed */
	HAND_OVER_MS = 2000, /* how long a leadership transfer may delay the shutdown */
};

struct engine_thread {
	struct engine *engine;
	pthread_t id;
	pthread_mutex_t mutex;
	pthread_cond_t wake;
	struct submission *first; /* the queue of submissions */
	struct submission **last;
	struct engine_task *first_task;
	struct engine_task **last_task;
	unsigned queued;
	unsigned n_undecided; /* requests waiting in the engine, as of the last turn */
	bool is_stopping;     /* no more submissions are accepted */
	bool is_ended;        /* no more tasks are accepted */
	bool is_running;
	bool has_watchdog;
	uint64_t watchdog_ms;          /* when to feed the systemd watchdog next; monotonic */
	struct engine_status status;   /* a copy for other threads, guarded by the mutex */
	struct engine_cluster cluster; /* a copy for other threads, guarded by the mutex */
};

/* Work that has arrived since the last turn. */
struct intake {
	struct submission *submissions;
	struct engine_task *tasks;
	bool is_stopping;
};

/*
 * Wait for work or for the deadline, then drain the queues.
 * @param may_stop if true, engine_thread_stop also ends the wait.
 */
static struct intake
wait_for_work(struct engine_thread *thread, uint64_t until_ms, bool may_stop)
{
	uint64_t now_ms = clock_mono_ms();
	const struct timespec until = duration_deadline(until_ms > now_ms ? until_ms - now_ms : 0);
	int rc = 0;

	pthread_mutex_lock(&thread->mutex);
	thread->n_undecided = engine_waiting(thread->engine);
	while (thread->first == NULL && thread->first_task == NULL &&
	    !(thread->is_stopping && may_stop) && rc == 0)
		rc = pthread_cond_timedwait(&thread->wake, &thread->mutex, &until);
	const struct intake intake = { thread->first, thread->first_task, thread->is_stopping };
	thread->first = NULL;
	thread->last = &thread->first;
	thread->first_task = NULL;
	thread->last_task = &thread->first_task;
	thread->queued = 0;
	pthread_mutex_unlock(&thread->mutex);
	return intake;
}

void
engine_thread_refresh(struct engine_thread *thread)
{
	struct engine_status status;

	engine_status(thread->engine, &status);
	status.sampled_ms = clock_mono_ms();
	pthread_mutex_lock(&thread->mutex);
	thread->status = status;
	engine_cluster(thread->engine, &thread->cluster);
	pthread_mutex_unlock(&thread->mutex);
}

static void
run_tasks(struct engine_task *task, struct engine *engine)
{
	while (task != NULL) {
		struct engine_task *next = task->next;
		task->run(task, engine);
		task = next;
	}
}

static void
run_once(struct engine_thread *thread, const struct intake *intake)
{
	struct submission *submission = intake->submissions;

	run_tasks(intake->tasks, thread->engine);
	while (submission != NULL) {
		struct submission *next = submission->next;
		engine_submit(thread->engine, submission);
		submission = next;
	}
	engine_run(thread->engine);
	engine_thread_refresh(thread);
}

/* Return when the next turn is due: at the engine's deadline or at next_tick_ms, whichever comes
 * first. */
static uint64_t
next_turn_ms(const struct engine_thread *thread, uint64_t next_tick_ms)
{
	uint64_t until_ms = engine_deadline(thread->engine);

	return next_tick_ms < until_ms ? next_tick_ms : until_ms;
}

/* Transfer the leadership before stopping. Otherwise the cluster could make no
 * changes until the election timeout. */
static void
hand_over(struct engine_thread *thread)
{
	uint64_t end_ms = clock_mono_ms() + HAND_OVER_MS;

	if (!engine_transfer_leadership(thread->engine, 0))
		return;
	while (!engine_has_leader(thread->engine) && clock_mono_ms() < end_ms) {
		const struct intake intake =
		    wait_for_work(thread, next_turn_ms(thread, end_ms), false);
		run_once(thread, &intake);
	}
}

void
engine_thread_feed_watchdog(struct engine_thread *thread)
{
	uint64_t now_ms = clock_mono_ms();

	if (!thread->has_watchdog || now_ms < thread->watchdog_ms)
		return;
	systemd_feed_watchdog();
	thread->watchdog_ms = now_ms + TICK_MS / 2;
}

/*
 * Refuse the waiting requests, then sleep for a tick. This is used while the reply cache cannot be
 * loaded. That cache recognizes retried requests, so without it a request could be applied twice.
 * @return false if the thread must stop.
 */
static bool
refuse_and_wait(struct engine_thread *thread, const struct reason *reason)
{
	const struct timespec until = duration_deadline(TICK_MS);

	pthread_mutex_lock(&thread->mutex);
	snprintf(thread->status.problem, sizeof thread->status.problem, "%s", reason->text);
	struct submission *submission = thread->first;
	thread->first = NULL;
	thread->last = &thread->first;
	thread->queued = 0;
	pthread_mutex_unlock(&thread->mutex);
	while (submission != NULL) {
		struct submission *next = submission->next;
		submission->status = ERR_BUSY;
		submission->outcome.reason = *reason;
		submission->done(submission);
		submission = next;
	}
	pthread_mutex_lock(&thread->mutex);
	while (!thread->is_stopping &&
	    pthread_cond_timedwait(&thread->wake, &thread->mutex, &until) == 0)
		continue;
	bool is_stopping = thread->is_stopping;
	pthread_mutex_unlock(&thread->mutex);
	engine_thread_feed_watchdog(thread);
	return !is_stopping;
}

/* Load the reply cache, retrying until that succeeds.
 * @return false if the thread must stop. */
static bool
load_reply_cache(struct engine_thread *thread)
{
	struct reason reason = { "" };
	unsigned n_attempts = 0;

	while (engine_load_reply_cache(thread->engine, &reason) != OK) {
		if (n_attempts++ % LOG_TICKS == 0)
			log_reason(LOG_START_DELAYED, reason.text);
		if (!refuse_and_wait(thread, &reason))
			return false;
	}
	return true;
}

static void *
engine_thread_main(void *arg)
{
	struct engine_thread *thread = arg;
	struct intake intake = { .is_stopping = false };
	uint64_t next_tick_ms = 0;

	if (!load_reply_cache(thread))
		return NULL;
	while (!intake.is_stopping || !engine_is_idle(thread->engine)) {
		intake = wait_for_work(
		    thread, next_turn_ms(thread, next_tick_ms), engine_is_idle(thread->engine));
		uint64_t now_ms = clock_mono_ms();
		if (now_ms >= next_tick_ms) {
			engine_tick(thread->engine);
			engine_thread_feed_watchdog(thread);
			next_tick_ms = now_ms + TICK_MS;
		}
		run_once(thread, &intake);
		if (engine_lacks_reply_cache(thread->engine) && !load_reply_cache(thread))
			break;
	}
	hand_over(thread);
	return NULL;
}

struct engine_thread *
engine_thread_create(struct engine *engine)
{
	struct engine_thread *thread = xcalloc(1, sizeof *thread);

	thread->engine = engine;
	thread->has_watchdog = systemd_has_watchdog();
	thread->last = &thread->first;
	thread->last_task = &thread->first_task;
	pthread_mutex_init(&thread->mutex, NULL);
	duration_cond_init(&thread->wake);
	engine_thread_refresh(thread);
	return thread;
}

enum status
engine_thread_start(struct engine_thread *thread)
{
	if (thread_spawn(&thread->id, "engine", engine_thread_main, thread) != 0)
		return ERR_BUSY;
	thread->is_running = true;
	return OK;
}

void
engine_thread_post(struct engine_thread *thread, struct engine_task *task)
{
	task->next = NULL;
	pthread_mutex_lock(&thread->mutex);
	bool is_queued = !thread->is_ended;
	if (is_queued) {
		*thread->last_task = task;
		thread->last_task = &task->next;
	}
	pthread_mutex_unlock(&thread->mutex);
	/* Signal after unlocking, or the thread would wake only to wait for the mutex. */
	if (is_queued)
		pthread_cond_signal(&thread->wake);
	else
		task->run(task, NULL);
}

void
engine_thread_submit(struct engine_thread *thread, struct submission *submission)
{
	enum status status = OK;

	submission->next = NULL;
	pthread_mutex_lock(&thread->mutex);
	if (thread->is_stopping)
		status = ERR_CLOSED;
	else if (thread->queued + thread->n_undecided >= ENGINE_QUEUE_MAX)
		status = ERR_BUSY;
	if (status == OK) {
		*thread->last = submission;
		thread->last = &submission->next;
		thread->queued++;
	}
	pthread_mutex_unlock(&thread->mutex);
	if (status == OK) {
		pthread_cond_signal(&thread->wake);
	} else {
		submission->status = status;
		submission->done(submission);
	}
}

void
engine_thread_status(struct engine_thread *thread, struct engine_status *out)
{
	pthread_mutex_lock(&thread->mutex);
	*out = thread->status;
	pthread_mutex_unlock(&thread->mutex);
}

void
engine_thread_cluster(struct engine_thread *thread, struct engine_cluster *out)
{
	pthread_mutex_lock(&thread->mutex);
	*out = thread->cluster;
	pthread_mutex_unlock(&thread->mutex);
}

void
engine_thread_stop(struct engine_thread *thread)
{
	pthread_mutex_lock(&thread->mutex);
	thread->is_stopping = true;
	pthread_cond_signal(&thread->wake);
	pthread_mutex_unlock(&thread->mutex);
	if (thread->is_running)
		pthread_join(thread->id, NULL);
	pthread_mutex_lock(&thread->mutex);
	thread->is_ended = true;
	struct engine_task *left = thread->first_task;
	thread->first_task = NULL;
	pthread_mutex_unlock(&thread->mutex);
	run_tasks(left, NULL);
}

void
engine_thread_destroy(struct engine_thread *thread)
{
	pthread_cond_destroy(&thread->wake);
	pthread_mutex_destroy(&thread->mutex);
	free(thread);
}

/*
 * Work queues and their worker pools. There is one pool per priority, and one
 * mutex guards a pool and all its queues. Invariant: while a queue has a job
 * that may start, some worker is idle and has been told about it.
 * Code that might break this calls keep_one_idle and signals `wake`.
 *
 * Each job belongs to an account, such as a carrier, and the accounts of a queue take turns
 * (work_queue.h). A queue's width is the number of jobs that it may run at a time.
 */
#include "base/sys/work_queue.h"

#include "base/check.h"
#include "base/sys/clock.h"
#include "base/sys/duration.h"
#include "base/sys/thread.h"
#include "base/xalloc.h"

#include <stdlib.h>
#include <unistd.h>

enum {
	WORKERS_MAX = 512, /* more than the jobs that all of e164d's queues can run at a time */
	/* The time that jobs take is added up in this many buckets. Accounts that fall into the
	 * same bucket share one total. */
	ACCOUNT_BUCKETS = 1021,
	BACKGROUND_WORKERS_MAX = 2,
	LINGER_MS = 2000, /* idle time after which a spare worker exits */
};

/* Records the account of a running job, because the job may free itself. */
struct run {
	uint64_t account;
	LIST_ENTRY(run) entry;
};

struct work_queue {
	struct worker_pool *pool;
	TAILQ_ENTRY(work_queue) entry;
	const char *name;
	TAILQ_HEAD(, work_item) turns; /* each account's first job, sorted by `start` */
	size_t n_waiting;
	uint64_t due_ms; /* no job of this queue starts before this time */
	LIST_HEAD(, run) runs;
	unsigned n_running;
	unsigned width;
	unsigned account_width;
	/* `now` and `served` are the virtual times of fair queueing, which count milliseconds of
	 * work. `now` is the highest `start` of any job that has begun. An account's element of
	 * `served` advances by the time that its jobs take. The `start` of the account's next turn
	 * is the higher of the two, so an account that has used much time waits longer. */
	uint64_t now;
	uint64_t served[ACCOUNT_BUCKETS];
	bool has_yielded;
	bool is_closed;
	pthread_cond_t job_done;
};

struct worker_pool {
	enum work_priority priority;
	/* The process that created the pool. A forked child has no workers, so it needs a pool of
	 * its own. */
	pid_t process;
	pthread_mutex_t mutex;
	pthread_cond_t wake;
	TAILQ_HEAD(, work_queue) queues;
	pthread_t workers[WORKERS_MAX];
	unsigned n_workers;
	unsigned n_busy;
	bool is_stopping;
};

/* Held while a queue is created or destroyed; locked before a pool's mutex. */
static pthread_mutex_t pools_mutex = PTHREAD_MUTEX_INITIALIZER;
static struct worker_pool *pools[WORK_BACKGROUND + 1];

/* Read the clock that pthread_cond_timedwait uses. Tests may fake clock_mono_ms, but not this. */
static uint64_t
now_ms(void)
{
	const struct timespec now = duration_deadline(0);

	return (uint64_t)now.tv_sec * 1000 + (uint64_t)now.tv_nsec / 1000000;
}

/* --- the order of jobs */

static struct work_item *
first_of_account(struct work_queue *queue, uint64_t account)
{
	struct work_item *first = TAILQ_FIRST(&queue->turns);

	while (first != NULL && first->account != account)
		first = TAILQ_NEXT(first, turn);
	return first;
}

/* Compute the `start` of an account's first waiting job, and insert the job into queue->turns. */
static void
insert_turn(struct work_queue *queue, struct work_item *first)
{
	const uint64_t served = queue->served[first->account % ACCOUNT_BUCKETS];
	struct work_item *later = TAILQ_FIRST(&queue->turns);

	first->start = served > queue->now ? served : queue->now;
	while (later != NULL && later->start <= first->start)
		later = TAILQ_NEXT(later, turn);
	if (later != NULL)
		TAILQ_INSERT_BEFORE(later, first, turn);
	else
		TAILQ_INSERT_TAIL(&queue->turns, first, turn);
}

static void
append(struct work_queue *queue, struct work_item *job)
{
	struct work_item *first = first_of_account(queue, job->account);

	job->next = NULL;
	if (first == NULL) {
		first = job;
		insert_turn(queue, job);
	} else {
		first->last->next = job;
	}
	first->last = job;
	job->is_queued = true;
	queue->n_waiting++;
}

/* The job that may start next, or NULL if there is none. */
static struct work_item *
next_job(struct work_queue *queue)
{
	struct work_item *job;
	const struct run *run;

	if (queue->n_running == queue->width)
		return NULL;
	TAILQ_FOREACH(job, &queue->turns, turn) {
		unsigned n_own = 0;
		LIST_FOREACH(run, &queue->runs, entry)
			n_own += run->account == job->account;
		if (n_own < queue->account_width)
			break;
	}
	return job;
}

static struct work_item *
begin_turn(struct work_queue *queue)
{
	struct work_item *job = next_job(queue);

	ensure(job != NULL);
	if (queue->now < job->start)
		queue->now = job->start;
	uint64_t *served = &queue->served[job->account % ACCOUNT_BUCKETS];
	if (*served < job->start)
		*served = job->start;
	if (job->next != NULL) {
		job->next->start = job->start;
		job->next->last = job->last;
		TAILQ_INSERT_AFTER(&queue->turns, job, job->next, turn);
	}
	TAILQ_REMOVE(&queue->turns, job, turn);
	job->is_queued = false;
	queue->n_waiting--;
	return job;
}

/* Charge an account for a job's time, which delays the account's next turn.
 * @param yielded the job if it has called work_queue_yield, or else NULL. Such a job is queued
 * again, ahead of the account's other jobs. */
static void
end_turn(struct work_queue *queue, uint64_t account, uint64_t spent_ms, struct work_item *yielded)
{
	struct work_item *first = first_of_account(queue, account);

	queue->served[account % ACCOUNT_BUCKETS] += spent_ms + 1;
	if (first != NULL)
		TAILQ_REMOVE(&queue->turns, first, turn);
	if (yielded != NULL) {
		require(!yielded->is_queued);
		yielded->next = first;
		yielded->last = first != NULL ? first->last : yielded;
		yielded->is_queued = true;
		queue->n_waiting++;
		first = yielded;
	}
	if (first != NULL)
		insert_turn(queue, first);
}

/* --- the workers; the pool's mutex is held */

static void *worker_main(void *arg);

/* Start another worker if all are busy. If no thread can be started, the job waits for a busy
 * worker. */
static void
keep_one_idle(struct worker_pool *pool)
{
	const unsigned limit = pool->priority == WORK_NORMAL ? WORKERS_MAX : BACKGROUND_WORKERS_MAX;

	if (pool->n_busy == pool->n_workers && pool->n_workers < limit &&
	    thread_spawn(&pool->workers[pool->n_workers], "worker", worker_main, pool) == 0)
		pool->n_workers++;
}

/* Of the queues that need a worker, the one that is due first, or NULL if there is none. */
static struct work_queue *
next_queue(struct worker_pool *pool)
{
	struct work_queue *next = NULL;
	struct work_queue *queue;

	TAILQ_FOREACH(queue, &pool->queues, entry) {
		if (next_job(queue) != NULL && (next == NULL || queue->due_ms < next->due_ms))
			next = queue;
	}
	return next;
}

/* Run one job, releasing the mutex while it runs.
 * @param name in and out: the current name of this thread. */
static void
run_job(struct work_queue *queue, const char **name)
{
	struct worker_pool *pool = queue->pool;
	struct work_item *job = begin_turn(queue);
	const struct work_item copy = *job; /* the job may free itself */
	struct run run = { .account = job->account };

	LIST_INSERT_HEAD(&queue->runs, &run, entry);
	queue->n_running++;
	queue->has_yielded = false;
	pool->n_busy++;
	if (next_queue(pool) != NULL) {
		keep_one_idle(pool);
		pthread_cond_signal(&pool->wake);
	}
	pthread_mutex_unlock(&pool->mutex);
	if (*name != queue->name)
		(void)pthread_setname_np(pthread_self(), queue->name);
	*name = queue->name;
	const uint64_t began_us = clock_mono_us();
	copy.run(copy.arg);
	const uint64_t spent_ms = (clock_mono_us() - began_us) / 1000;
	pthread_mutex_lock(&pool->mutex);
	pool->n_busy--;
	LIST_REMOVE(&run, entry);
	queue->n_running--;
	if (!queue->is_closed)
		end_turn(queue, run.account, spent_ms, queue->has_yielded ? job : NULL);
	pthread_cond_broadcast(&queue->job_done);
}

/* Remove the calling worker from the pool. */
static void
retire(struct worker_pool *pool)
{
	unsigned i = 0;

	while (!pthread_equal(pool->workers[i], pthread_self()))
		i++;
	pool->workers[i] = pool->workers[--pool->n_workers];
	(void)pthread_detach(pthread_self());
}

static void *
worker_main(void *arg)
{
	struct worker_pool *pool = arg;
	const char *name = NULL;
	uint64_t idle_since_ms = now_ms();

	if (pool->priority == WORK_BACKGROUND)
		priority_lower();
	pthread_mutex_lock(&pool->mutex);
	while (!pool->is_stopping) {
		struct work_queue *queue = next_queue(pool);
		const uint64_t now = now_ms();
		const uint64_t until_ms = queue != NULL ? queue->due_ms : idle_since_ms + LINGER_MS;
		if (queue == NULL && pool->n_workers == 1) {
			pthread_cond_wait(&pool->wake, &pool->mutex);
		} else if (now < until_ms) {
			const struct timespec until = duration_deadline(until_ms - now);
			(void)pthread_cond_timedwait(&pool->wake, &pool->mutex, &until);
		} else if (queue != NULL) {
			run_job(queue, &name);
			idle_since_ms = now_ms();
		} else {
			retire(pool);
			break;
		}
	}
	pthread_mutex_unlock(&pool->mutex);
	return NULL;
}

/* --- pools and queues */

static struct worker_pool *
pool_create(enum work_priority priority)
{
	struct worker_pool *pool = xcalloc(1, sizeof *pool);

	pool->priority = priority;
	pool->process = getpid();
	pthread_mutex_init(&pool->mutex, NULL);
	duration_cond_init(&pool->wake);
	TAILQ_INIT(&pool->queues);
	return pool;
}

/* Join the workers and free the pool. The caller has set is_stopping, so no worker starts or
 * retires any more, and `workers` can be read without the mutex. */
static void
pool_destroy(struct worker_pool *pool)
{
	pthread_cond_broadcast(&pool->wake);
	for (unsigned i = 0; i < pool->n_workers; i++)
		pthread_join(pool->workers[i], NULL);
	pthread_cond_destroy(&pool->wake);
	pthread_mutex_destroy(&pool->mutex);
	free(pool);
}

struct work_queue *
work_queue_create(const char *name, enum work_priority priority)
{
	struct work_queue *queue = xcalloc(1, sizeof *queue);

	queue->name = name;
	queue->width = queue->account_width = 1;
	TAILQ_INIT(&queue->turns);
	pthread_cond_init(&queue->job_done, NULL);
	pthread_mutex_lock(&pools_mutex);
	if (pools[priority] == NULL || pools[priority]->process != getpid())
		pools[priority] = pool_create(priority);
	struct worker_pool *pool = queue->pool = pools[priority];
	pthread_mutex_lock(&pool->mutex);
	TAILQ_INSERT_TAIL(&pool->queues, queue, entry);
	if (pool->n_workers == 0)
		keep_one_idle(pool);
	if (pool->n_workers == 0)
		check_fail("memory", "a thread", __FILE__, __LINE__);
	pthread_mutex_unlock(&pool->mutex);
	pthread_mutex_unlock(&pools_mutex);
	return queue;
}

void
work_queue_widen(struct work_queue *queue, unsigned width, unsigned account_width)
{
	require(account_width > 0 && account_width <= width);
	pthread_mutex_lock(&queue->pool->mutex);
	queue->width = width;
	queue->account_width = account_width;
	pthread_mutex_unlock(&queue->pool->mutex);
}

void
work_queue_destroy(struct work_queue *queue)
{
	if (queue == NULL)
		return;
	struct worker_pool *pool = queue->pool;
	work_queue_close(queue);
	work_queue_wait(queue);
	pthread_mutex_lock(&pools_mutex);
	pthread_mutex_lock(&pool->mutex);
	TAILQ_REMOVE(&pool->queues, queue, entry);
	pool->is_stopping = TAILQ_EMPTY(&pool->queues);
	pthread_mutex_unlock(&pool->mutex);
	if (pool->is_stopping) {
		pools[pool->priority] = NULL;
		pool_destroy(pool);
	}
	pthread_mutex_unlock(&pools_mutex);
	pthread_cond_destroy(&queue->job_done);
	free(queue);
}

void
work_queue_close(struct work_queue *queue)
{
	pthread_mutex_lock(&queue->pool->mutex);
	queue->is_closed = true;
	queue->n_waiting = 0;
	TAILQ_INIT(&queue->turns);
	pthread_cond_broadcast(&queue->job_done);
	pthread_mutex_unlock(&queue->pool->mutex);
}

bool
work_queue_is_closed(struct work_queue *queue)
{
	pthread_mutex_lock(&queue->pool->mutex);
	const bool is_closed = queue->is_closed;
	pthread_mutex_unlock(&queue->pool->mutex);
	return is_closed;
}

void
work_queue_schedule(struct work_queue *queue, struct work_item *job, unsigned delay_ms)
{
	struct worker_pool *pool = queue->pool;
	const uint64_t due_ms = now_ms() + delay_ms;

	pthread_mutex_lock(&pool->mutex);
	const bool was_idle = next_job(queue) == NULL;
	if (queue->due_ms < due_ms)
		queue->due_ms = due_ms;
	if (!job->is_queued && !queue->is_closed)
		append(queue, job);
	const bool needs_worker = was_idle && next_job(queue) != NULL;
	if (needs_worker)
		keep_one_idle(pool);
	pthread_mutex_unlock(&pool->mutex);
	/* Signal after unlocking. Otherwise the worker would wake only to block on the mutex. */
	if (needs_worker)
		pthread_cond_signal(&pool->wake);
}

void
work_queue_add(struct work_queue *queue, struct work_item *job)
{
	work_queue_schedule(queue, job, 0);
}

void
work_queue_yield(struct work_queue *queue)
{
	require(queue->width == 1);
	queue->has_yielded = true; /* needs no lock, because only this worker reads the flag */
}

size_t
work_queue_length(struct work_queue *queue)
{
	pthread_mutex_lock(&queue->pool->mutex);
	const size_t n = queue->n_waiting + queue->n_running;
	pthread_mutex_unlock(&queue->pool->mutex);
	return n;
}

void
work_queue_wait(struct work_queue *queue)
{
	pthread_mutex_lock(&queue->pool->mutex);
	while (queue->n_waiting > 0 || queue->n_running > 0)
		pthread_cond_wait(&queue->job_done, &queue->pool->mutex);
	pthread_mutex_unlock(&queue->pool->mutex);
}

/*
 * A short queue of queries for metrics, and the thread that answers them.
 */
#include "doors/metrics_door.h"

#include "base/xalloc.h"
#include "doors/deferred.h"
#include "health/metrics.h"
#include "health/metrics_message.h"
#include "sys/worker.h"

#include <stdlib.h>
#include <sys/queue.h>

enum { JOBS_MAX = 64 }; /* that wait for the thread */

struct job {
	struct deferred deferred; /* first member */
	STAILQ_ENTRY(job) entry;
	struct net_ticket *ticket;
	char *text;
};

struct metrics_door {
	struct service *service;
	const char *state;
	struct worker worker;
	/* under the worker's mutex: */
	STAILQ_HEAD(, job) jobs;
	unsigned n_jobs;
};

/* Wait for a job and remove it from the queue. NULL: the thread is to stop. */
static struct job *
next_job(struct metrics_door *door)
{
	struct job *job;

	pthread_mutex_lock(&door->worker.mutex);
	while ((job = STAILQ_FIRST(&door->jobs)) == NULL &&
	    worker_wait(&door->worker))
		continue;
	if (job != NULL) {
		STAILQ_REMOVE_HEAD(&door->jobs, entry);
		door->n_jobs--;
	}
	pthread_mutex_unlock(&door->worker.mutex);
	return job;
}

static void *
metrics_thread(void *arg)
{
	struct metrics_door *door = arg;
	struct job *job;

	while ((job = next_job(door)) != NULL) {
		struct facts *facts = facts_gather(door->service, door->state);
		job->text = metrics_format(facts);
		free(facts);
		net_post(job->ticket);
	}
	return NULL;
}

/* Send the answer, on the query thread. */
static void
resume(struct deferred *deferred)
{
	struct job *job = (struct job *)deferred;
	uint8_t *out = xmalloc(NET_TCP_MAX);

	struct writer w = writer_make(out, NET_TCP_MAX);
	metrics_answer_write(&w, job->text);
	if (!w.bad)
		net_reply(job->ticket, out, writer_len(&w));
	net_release(job->ticket);
	free(out);
	free(job->text);
	free(job);
}

bool
metrics_door_take(struct metrics_door *door, const struct net_origin *origin,
    struct blob in)
{
	if (!net_origin_is_proxy(origin) || !metrics_is_query(in))
		return false;
	struct job *job = xcalloc(1, sizeof *job);
	job->deferred.resume = resume;
	pthread_mutex_lock(&door->worker.mutex);
	if (door->n_jobs < JOBS_MAX)
		job->ticket = net_defer(origin, &job->deferred);
	bool is_taken = job->ticket != NULL;
	if (is_taken) {
		STAILQ_INSERT_TAIL(&door->jobs, job, entry);
		door->n_jobs++;
		pthread_cond_signal(&door->worker.wake);
	}
	pthread_mutex_unlock(&door->worker.mutex);
	if (!is_taken)
		free(job);
	return is_taken;
}

enum status
metrics_door_start(struct metrics_door **out, struct service *service,
    const char *state)
{
	struct metrics_door *door = xcalloc(1, sizeof *door);

	door->service = service;
	door->state = state;
	STAILQ_INIT(&door->jobs);
	if (worker_start(&door->worker, metrics_thread, door) != OK) {
		free(door);
		return ERR_BUSY;
	}
	*out = door;
	return OK;
}

void
metrics_door_stop(struct metrics_door *door)
{
	if (door == NULL)
		return;
	worker_stop(&door->worker);
	free(door);
}

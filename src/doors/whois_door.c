/*
 * A queue of whois queries, and the thread that looks up their data.
 */
#include "doors/whois_door.h"

#include "base/arena.h"
#include "base/check.h"
#include "doors/deferred.h"
#include "query/free.h"
#include "query/history.h"
#include "query/whois.h"
#include "sec/sec.h"
#include "sys/worker.h"

#include <stdbool.h>
#include <stdlib.h>
#include <sys/queue.h>

struct job {
	struct deferred deferred; /* first member */
	struct whois_door *door;
	struct whois_asker asker;
	struct net_ticket *ticket;
	enum query_transport transport;
	enum query_zone zone;
	struct owner owner;
	struct past_reader reader;
	struct arena arena; /* holds message and data */
	struct blob message;
	enum status status;
	struct whois whois;
	STAILQ_ENTRY(job) entry;
};

struct whois_door {
	const struct query_env *env;
	const struct engine_access *access;
	unsigned jobs_max;
	struct worker worker;
	/* under the worker's mutex: */
	STAILQ_HEAD(, job) queue;
	unsigned n_jobs; /* unanswered */
};

/* --- the whois thread */

static enum status
on_first_node(void *arg, struct blob owner, const struct node *node)
{
	bool *exists = arg;

	(void)owner;
	(void)node;
	*exists = true;
	return ERR_EXISTS; /* ends the walk */
}

static enum status
source_get(void *arg, struct blob owner, struct arena *arena, struct node *out)
{
	const struct engine_access *access = arg;

	return access->get(access->arg, owner, arena, out);
}

static enum status
source_exists(void *arg, struct blob owner, bool *out)
{
	const struct engine_access *access = arg;
	struct reason reason;

	*out = false;
	enum status status = access->walk(access->arg, owner, on_first_node,
	    out, &reason);
	return *out ? OK : status;
}

/* Wait for a job and remove it from the queue. NULL: the thread is to stop. */
static struct job *
next_job(struct whois_door *door)
{
	pthread_mutex_lock(&door->worker.mutex);
	while (STAILQ_EMPTY(&door->queue) && worker_wait(&door->worker))
		continue;
	struct job *job = STAILQ_FIRST(&door->queue);
	if (job != NULL)
		STAILQ_REMOVE_HEAD(&door->queue, entry);
	pthread_mutex_unlock(&door->worker.mutex);
	return job;
}

static enum status
find_whois(struct job *job)
{
	struct engine_access access = *job->door->access;
	const struct whois_source source = {
		.arg = &access,
		.get = source_get,
		.exists = source_exists,
	};

	return whois_find(&job->whois, &job->arena, &source,
	    owner_blob(&job->owner));
}

static enum status
find_history(struct job *job)
{
	const struct engine_access *access = job->door->access;
	const struct history_source source = {
		.arg = access->arg,
		.of_number = access->past_of_number,
		.last = access->past_last,
		.get = access->get,
	};

	return history_find(&job->whois, &job->arena, &source,
	    owner_blob(&job->owner), &job->reader);
}

static enum status
find_free(struct job *job)
{
	const struct engine_access *access = job->door->access;
	const struct image_version *version = access->pin(access->arg);
	uint64_t random;

	if (version == NULL)
		return ERR_BUSY;
	sec_random(&random, sizeof random);
	free_find(&job->whois, &job->arena, version, owner_blob(&job->owner),
	    job->transport == QUERY_TCP ? FREE_TCP : FREE_UDP, random);
	access->unpin(access->arg, version);
	return OK;
}

static void *
whois_thread(void *arg)
{
	struct whois_door *door = arg;
	struct job *job;

	while ((job = next_job(door)) != NULL) {
		job->status = job->zone == QUERY_FREE ? find_free(job) :
		    job->zone == QUERY_HISTORY        ? find_history(job) :
							find_whois(job);
		net_post(job->ticket);
	}
	return NULL;
}

/* --- the query threads */

static void
job_destroy(struct job *job)
{
	struct whois_door *door = job->door;

	pthread_mutex_lock(&door->worker.mutex);
	door->n_jobs--;
	pthread_mutex_unlock(&door->worker.mutex);
	arena_fini(&job->arena);
	free(job);
}

static void
resume(struct deferred *deferred)
{
	struct job *job = (struct job *)deferred;
	struct query_view view = *job->asker.view;
	struct query_result result;
	size_t cap = job->transport == QUERY_TCP ? NET_TCP_MAX : NET_UDP_ROOM;
	uint8_t *out = arena_alloc(&job->arena, cap);

	view.whois = &job->whois;
	if (job->status != OK)
		view.version = NULL; /* makes the answer SERVFAIL */
	size_t len = query_answer(job->door->env, &view, job->transport,
	    job->message.data, job->message.len, out, cap, &result);
	query_count(job->asker.counters, job->transport, &result, len);
	if (len > 0)
		net_reply(job->ticket, out, len);
	net_release(job->ticket);
	job_destroy(job);
}

static struct job *
job_create(struct whois_door *door)
{
	pthread_mutex_lock(&door->worker.mutex);
	bool has_room = door->n_jobs < door->jobs_max;
	if (has_room)
		door->n_jobs++;
	pthread_mutex_unlock(&door->worker.mutex);
	if (!has_room)
		return NULL;
	struct job *job = calloc(1, sizeof *job);
	if (job == NULL)
		check_fail("memory", "whois", __FILE__, __LINE__);
	job->deferred.resume = resume;
	job->door = door;
	arena_init(&job->arena);
	return job;
}

bool
whois_door_take(struct whois_door *door, const struct whois_asker *asker,
    const struct net_origin *origin, struct blob in,
    const struct query_result *wanted)
{
	struct job *job = job_create(door);

	if (job == NULL)
		return false;
	job->asker = *asker;
	job->transport = net_origin_transport(origin) == NET_TCP ? QUERY_TCP :
								   QUERY_UDP;
	job->zone = wanted->whois_zone;
	job->owner = wanted->whois_owner;
	job->reader = wanted->reader;
	job->message.data = arena_copy(&job->arena, in.data, in.len);
	job->message.len = in.len;
	job->ticket = net_defer(origin, &job->deferred);
	if (job->ticket == NULL) {
		job_destroy(job);
		return false;
	}
	pthread_mutex_lock(&door->worker.mutex);
	STAILQ_INSERT_TAIL(&door->queue, job, entry);
	pthread_cond_signal(&door->worker.wake);
	pthread_mutex_unlock(&door->worker.mutex);
	return true;
}

/* --- start and stop */

enum status
whois_door_start(struct whois_door **out, const struct query_env *env,
    const struct engine_access *access, unsigned jobs_max)
{
	struct whois_door *door = calloc(1, sizeof *door);

	if (door == NULL)
		check_fail("memory", "whois", __FILE__, __LINE__);
	door->env = env;
	door->access = access;
	door->jobs_max = jobs_max;
	STAILQ_INIT(&door->queue);
	if (worker_start(&door->worker, whois_thread, door) != OK) {
		free(door);
		return ERR_BUSY;
	}
	*out = door;
	return OK;
}

void
whois_door_stop(struct whois_door *door)
{
	if (door == NULL)
		return;
	worker_stop(&door->worker);
	require(door->n_jobs == 0);
	free(door);
}

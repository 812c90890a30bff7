/*
 * Looks up the data for a whois query on a worker, then answers the query again
 * on its query thread, this time with the data.
 */
#include "e164d/whois_handler.h"

#include "base/arena.h"
#include "base/sys/work_queue.h"
#include "base/xalloc.h"
#include "e164d/deferred.h"
#include "e164d/order_query.h"
#include "replica/intake/account_quota.h"
#include "nameserver/whois.h"
#include "replica/engine.h"
#include "replica/service/service.h"

#include <pthread.h>
#include <stdbool.h>
#include <stdlib.h>
#include <string.h>

struct job {
	struct deferred deferred; /* first member */
	struct whois_handler *handler;
	struct whois_requester requester;
	struct net_ticket *ticket;
	struct owner owner;
	char ocn[OCN_TEXT]; /* the carrier that asks, or "" for the authority */
	struct cookie cookie;
	struct arena arena; /* holds message and data */
	uint8_t *message;
	size_t message_len;
	enum status status;
	struct whois whois;
	struct work_item queued;
};

struct whois_handler {
	const struct query_env *env;
	struct service *service;
	struct work_queue *queue;
	pthread_mutex_t mutex;
	struct account_quotas *quotas; /* limits the unanswered queries; under the mutex */
};

/* --- on a worker */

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
	struct service *service = arg;

	/* service_get would hide the parked routes, along with the account record. */
	if (owner_scope(owner) == SCOPE_WHOIS)
		return store_get(engine_store(service->engine), owner, arena, out);
	return service_get(service, owner, arena, out);
}

static enum status
source_exists(void *arg, struct blob owner, bool *out)
{
	struct service *service = arg;
	struct reason reason;

	*out = false;
	enum status status = service_walk(service, owner, on_first_node, out, &reason);
	return *out ? OK : status;
}

static void
look_up(void *arg)
{
	struct job *job = arg;
	const struct whois_source source = {
		.arg = job->handler->service,
		.get = source_get,
		.exists = source_exists,
	};
	const struct blob owner = owner_blob(&job->owner);

	job->status = order_query_find(
	    &job->whois, &job->arena, &source, job->handler->service, job->ocn, owner);
	if (job->status == ERR_NOT_FOUND)
		job->status = whois_find_queried(&job->whois, &job->arena, &source, owner);
	net_post(job->ticket);
}

/* --- the query threads */

static void
job_destroy(struct job *job)
{
	struct whois_handler *handler = job->handler;

	pthread_mutex_lock(&handler->mutex);
	account_quotas_release(handler->quotas, job->queued.account, 0);
	pthread_mutex_unlock(&handler->mutex);
	arena_fini(&job->arena);
	free(job);
}

static void
resume(struct deferred *deferred)
{
	struct job *job = (struct job *)deferred;
	struct query_view view = *job->requester.view;
	struct query_result result;
	size_t cap = job->requester.transport != QUERY_UDP ? NET_TCP_MAX : NET_UDP_SPACE;
	uint8_t *out = arena_alloc(&job->arena, cap);

	view.whois = &job->whois;
	view.admitted = &job->cookie;
	if (job->status != OK)
		view.version = NULL; /* makes the answer SERVFAIL */
	size_t len = query_answer(job->handler->env, &view, job->requester.transport, job->message,
	    job->message_len, out, cap, &result);
	query_count(job->requester.counters, job->requester.transport, &result, len);
	if (len > 0)
		net_reply(job->ticket, out, len);
	net_release(job->ticket);
	job_destroy(job);
}

static struct job *
job_create(struct whois_handler *handler, const struct keyring_key *key)
{
	pthread_mutex_lock(&handler->mutex);
	bool has_space = account_quotas_acquire(handler->quotas, account_of_key(key), 0);
	pthread_mutex_unlock(&handler->mutex);
	if (!has_space)
		return NULL;
	struct job *job = xcalloc(1, sizeof *job);
	job->deferred.resume = resume;
	job->handler = handler;
	job->queued =
	    (struct work_item){ .run = look_up, .arg = job, .account = account_of_key(key) };
	arena_init(&job->arena);
	return job;
}

enum status
whois_handler_accept(struct whois_handler *handler, const struct whois_requester *requester,
    const struct net_origin *origin, struct blob in, const struct query_result *result)
{
	struct job *job = job_create(handler, result->key);
	if (job == NULL)
		return ERR_BUSY;
	job->requester = *requester;
	job->owner = result->whois_owner;
	if (result->key->role == ROLE_CARRIER)
		memcpy(job->ocn, result->key->ocn, sizeof job->ocn);
	job->cookie = result->cookie;
	job->message = arena_copy(&job->arena, in.data, in.len);
	job->message_len = in.len;
	job->ticket = net_defer(origin, &job->deferred);
	if (job->ticket == NULL) {
		job_destroy(job);
		return ERR_BUSY;
	}
	work_queue_add(handler->queue, &job->queued);
	return OK;
}

/* --- start and stop */

struct whois_handler *
whois_handler_start(const struct query_env *env, struct service *service)
{
	struct whois_handler *handler = xcalloc(1, sizeof *handler);

	handler->env = env;
	handler->service = service;
	handler->queue = work_queue_create("whois", WORK_NORMAL);
	pthread_mutex_init(&handler->mutex, NULL);
	handler->quotas = account_quotas_create(WHOIS_JOBS_MAX, 0);
	return handler;
}

void
whois_handler_stop(struct whois_handler *handler)
{
	if (handler == NULL)
		return;
	work_queue_destroy(handler->queue);
	pthread_mutex_destroy(&handler->mutex);
	account_quotas_destroy(handler->quotas);
	free(handler);
}

/*
 * Gathers metrics on a worker, and sends them from the query thread.
 */
#include "e164d/metrics_handler.h"

#include "api/metrics.h"
#include "base/sys/work_queue.h"
#include "base/xalloc.h"
#include "e164d/deferred.h"

#include <stdlib.h>

enum { JOBS_MAX = 64 }; /* approximate limit of the queue */

struct job {
	struct deferred deferred; /* first member */
	struct work_item queued;
	struct metrics_handler *handler;
	struct net_ticket *ticket;
	char *text;
};

struct metrics_handler {
	struct service *service;
	const char *state;
	struct work_queue *queue;
};

static void
gather(void *arg)
{
	struct job *job = arg;
	struct health_sample *sample =
	    health_sample_gather(job->handler->service, job->handler->state);

	job->text = metrics_format(sample);
	free(sample);
	net_post(job->ticket);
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
metrics_handler_accept(struct metrics_handler *handler,
    const struct net_origin *origin, struct blob in)
{
	if (!net_origin_is_proxy(origin) || !metrics_is_query(in) ||
	    work_queue_length(handler->queue) >= JOBS_MAX)
		return false;
	struct job *job = xcalloc(1, sizeof *job);
	job->deferred.resume = resume;
	job->queued = (struct work_item){ .run = gather, .arg = job };
	job->handler = handler;
	job->ticket = net_defer(origin, &job->deferred);
	if (job->ticket == NULL) {
		free(job);
		return false;
	}
	work_queue_add(handler->queue, &job->queued);
	return true;
}

struct metrics_handler *
metrics_handler_start(struct service *service, const char *state)
{
	struct metrics_handler *handler = xcalloc(1, sizeof *handler);

	handler->service = service;
	handler->state = state;
	handler->queue = work_queue_create("metrics", WORK_NORMAL);
	return handler;
}

void
metrics_handler_stop(struct metrics_handler *handler)
{
	if (handler == NULL)
		return;
	work_queue_destroy(handler->queue);
	free(handler);
}

/*
 * Moves a call between threads. Each step of a call is a function, which may
 * name the next step and its mode. Between two steps of different modes, the
 * call returns to the HTTP thread, so only that thread suspends connections.
 * A change in HTTP_CHANGE goes from its worker straight to the engine and back.
 */
#include "http/internal.h"

#include "base/check.h"
#include "base/sys/clock.h"
#include "serving/no_engine.h"

enum { WAIT_TICK_MS = 10 }; /* how often the calls in http_wait are checked */

void
http_resume(struct http_exchange *exchange)
{
	struct http_server *server = exchange->server;

	http_connection_resume(server, exchange->mhd);
	server->n_away--;
}

void
http_continue(struct http_call *call, enum http_mode mode, http_route_fn *next)
{
	call->exchange->mode = mode;
	call->exchange->next = next;
}

/* --- workers */

/* Run the call's steps until it has an answer, must be handed over, or has no next step in this
 * mode. */
static void
run_steps(struct http_exchange *exchange, enum http_mode mode)
{
	while (exchange->response == NULL && exchange->hand_over == NULL &&
	    exchange->next != NULL && exchange->mode == mode) {
		exchange->running = exchange->next;
		exchange->next = NULL;
		exchange->running(&exchange->call);
	}
}

void
http_refuse_stopping(struct http_call *call)
{
	http_refuse(
	    call, 503, ERROR_CODE_NOT_DECIDED, NULL, "this registrar is stopping: ask another");
}

static void
run_on_worker(void *arg)
{
	struct http_exchange *exchange = arg;
	struct http_server *server = exchange->server;
	const enum http_mode mode = exchange->mode;

	if (http_is_unwanted(exchange))
		http_refuse(&exchange->call, 429, ERROR_CODE_BUSY, NULL,
		    "the connection was closed while the call waited: keep it open until the "
		    "answer arrives");
	run_steps(exchange, mode);
	if (mode == HTTP_CHANGE && exchange->hand_over != NULL) {
		void (*hand_over)(struct http_exchange *) = exchange->hand_over;
		exchange->hand_over = NULL;
		hand_over(exchange); /* the call keeps this worker's reference, and stays away */
		return;
	}
	/* After a subscriber's read, check again that the PIN is still that of the sign-in. If the
	 * PIN has changed meanwhile, the data may belong to the number's next subscriber. */
	if (exchange->call.caller == CALLER_SUBSCRIBER && exchange->call.change == NULL &&
	    exchange->stream.bytes == NULL &&
	    (exchange->status == 200 || exchange->wait_until_ms != 0))
		(void)http_subscriber_check(&exchange->call);
	if (exchange->stream.bytes != NULL) {
		http_stream_end(exchange);
		http_exchange_release(exchange);
	} else {
		/* Drop this worker's reference before resuming the connection, so that the call is
		 * freed as soon as its answer is sent. The suspended connection still holds a
		 * reference. */
		struct MHD_Connection *mhd = exchange->mhd;
		http_exchange_release(exchange);
		http_connection_resume(server, mhd);
	}
	server->n_away--;
}

static enum http_queue
queue_of(const struct http_exchange *exchange)
{
	if (exchange->mode == HTTP_LONG)
		return QUEUE_LONG;
	if (exchange->mode == HTTP_CHANGE)
		return QUEUE_CHANGE;
	if (exchange->mode == HTTP_SETTING)
		return QUEUE_SETTING;
	return exchange->call.caller == CALLER_ANONYMOUS ? QUEUE_PUBLIC : QUEUE_READ;
}

void
http_requeue(struct http_exchange *exchange)
{
	work_queue_add(exchange->server->queues[queue_of(exchange)], &exchange->job);
}

static void
hand_to_worker(struct http_exchange *exchange)
{
	exchange->n_references++;
	exchange->job = (struct work_item){
		.run = run_on_worker, .arg = exchange, .account = exchange->call.account
	};
	/* The queue limits how many calls of one account run at once. But the authority must be
	 * able to remove a registrar even while its own imports and backups run. So each of its
	 * long calls is queued as if it had an account of its own. */
	if (exchange->mode == HTTP_LONG && exchange->call.account == ACCOUNT_AUTHORITY)
		exchange->job.account = (uintptr_t)exchange;
	http_requeue(exchange);
}

bool
http_advance(struct http_exchange *exchange)
{
	struct http_server *server = exchange->server;

	if (exchange->response != NULL)
		return true; /* the writer of a stream may still be running */
	exchange->is_away = false;
	if (exchange->wait_until_ms != 0 && !http_revocation_check(exchange))
		return true;
	run_steps(exchange, HTTP_INLINE);
	if (exchange->response != NULL || exchange->next == NULL)
		return true;
	void (*hand_over)(struct http_exchange *) = exchange->hand_over;
	exchange->hand_over = NULL;
	if (!http_connection_may_wait(exchange)) {
		http_refuse(&exchange->call, 429, ERROR_CODE_BUSY, NULL,
		    "too many calls at the same time: try again");
		return true;
	}
	/* Increment n_away before reading is_stopping. http_server_stop sets is_stopping before it
	 * reads n_away, so at least one of the two threads sees the other's write. */
	server->n_away++;
	if (server->is_stopping) {
		server->n_away--;
		http_refuse_stopping(&exchange->call);
		return true;
	}
	exchange->is_away = true;
	MHD_suspend_connection(exchange->mhd);
	(hand_over != NULL ? hand_over : hand_to_worker)(exchange);
	return false;
}

/* --- waiting until this registrar has applied a slot (a position in the cluster's log) */

static void
join_waiting(struct http_exchange *exchange)
{
	struct http_server *server = exchange->server;

	pthread_mutex_lock(&server->mutex);
	LIST_INSERT_HEAD(&server->waiting, exchange, wait_entry);
	pthread_mutex_unlock(&server->mutex);
	work_queue_add(server->wait_queue, &server->wait_job);
}

void
http_wait(struct http_call *call, uint64_t slot, unsigned timeout_ms)
{
	struct http_exchange *exchange = call->exchange;

	require(!call->is_wait_over);
	if (exchange->wait_until_ms == 0)
		exchange->wait_until_ms = clock_mono_ms() + timeout_ms;
	exchange->wait_slot = slot;
	exchange->next = exchange->running;
	exchange->hand_over = join_waiting;
}

void
http_check_waiting(void *arg)
{
	struct http_server *server = arg;
	struct publish *publish = server->env.serving->publish;
	const struct image_version *version = publish_acquire_shared(publish);
	const uint64_t slot = version == NULL ? 0 : image_slot(version);
	const uint64_t now_ms = clock_mono_ms();
	struct http_exchange *next;

	if (version != NULL)
		publish_release_shared(publish, version);
	pthread_mutex_lock(&server->mutex);
	for (struct http_exchange *at = LIST_FIRST(&server->waiting); at != NULL; at = next) {
		next = LIST_NEXT(at, wait_entry);
		at->call.is_wait_over = http_is_canceled(&at->call) || now_ms >= at->wait_until_ms;
		if (!at->call.is_wait_over && slot < at->wait_slot)
			continue;
		LIST_REMOVE(at, wait_entry);
		http_resume(at);
	}
	const bool has_more = !LIST_EMPTY(&server->waiting);
	pthread_mutex_unlock(&server->mutex);
	if (has_more)
		work_queue_schedule(server->wait_queue, &server->wait_job, WAIT_TICK_MS);
}

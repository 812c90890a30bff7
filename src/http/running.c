/* Lists the imports that are running, so that an undo can stop its own (call.h). */
#include "http/internal.h"

#include "base/sys/duration.h"

enum { POLL_MS = 5 };

void
http_running_begin(struct http_call *call)
{
	struct http_exchange *exchange = call->exchange;

	exchange->running_action = http_action(call);
	pthread_mutex_lock(&exchange->server->mutex);
	LIST_INSERT_HEAD(&exchange->server->running, exchange, running_entry);
	pthread_mutex_unlock(&exchange->server->mutex);
}

void
http_running_end(struct http_call *call)
{
	struct http_exchange *exchange = call->exchange;

	pthread_mutex_lock(&exchange->server->mutex);
	LIST_REMOVE(exchange, running_entry);
	pthread_mutex_unlock(&exchange->server->mutex);
}

/* Cancel the running calls of an action that the caller may undo. @return whether there are any. */
static bool
cancel(const struct http_call *call, const struct action *action)
{
	struct http_server *server = call->exchange->server;
	struct http_exchange *other;
	bool is_found = false;

	pthread_mutex_lock(&server->mutex);
	LIST_FOREACH(other, &server->running, running_entry) {
		if (action_equal(&other->running_action, action) &&
		    (call->actor.role == ROLE_AUTHORITY || other->call.account == call->account))
			is_found = other->is_undone = true;
	}
	pthread_mutex_unlock(&server->mutex);
	return is_found;
}

void
http_running_stop(struct http_call *call, const struct action *action)
{
	while (cancel(call, action) && !http_is_canceled(call))
		duration_sleep(POLL_MS);
}

bool
http_running_is_undone(const struct http_call *call)
{
	return call->exchange->is_undone;
}

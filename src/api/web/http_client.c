/*
 * State and deadlines of one connection. See http_client.h.
 */
#include "api/web/http_client.h"

#include "base/check.h"

#include <event2/buffer.h>

bool
http_client_is_idle(const struct http_client *http_client)
{
	return http_client->n_busy == 0 && http_client_queued(http_client) == 0;
}

void
http_client_set_deadline(struct http_client *http_client, time_t s)
{
	const struct timeval left = { .tv_sec = s };

	event_add(&http_client->deadline, &left);
}

size_t
http_client_queued(const struct http_client *http_client)
{
	return evbuffer_get_length(bufferevent_get_output(http_client->end));
}

void
http_client_on_begun(struct http_client *http_client)
{
	http_client_set_deadline(http_client, WEB_REQUEST_S);
}

void
http_client_on_busy(struct http_client *http_client)
{
	if (http_client->n_busy++ == 0)
		event_del(&http_client->deadline);
}

void
http_client_on_idle(struct http_client *http_client)
{
	struct http_client_list *clients = &http_client->web->clients;

	require(http_client->n_busy > 0);
	if (--http_client->n_busy > 0)
		return;
	TAILQ_REMOVE(clients, http_client, entry);
	TAILQ_INSERT_TAIL(clients, http_client, entry);
	http_client_set_deadline(http_client, WEB_IDLE_S);
}

void
http_client_finish(struct http_client *http_client)
{
	http_client->is_over = true;
	/* The server ends it in a later turn: our callers still use it. */
	if (http_client_queued(http_client) == 0)
		bufferevent_trigger(http_client->end, EV_WRITE,
		    BEV_TRIG_IGNORE_WATERMARKS | BEV_TRIG_DEFER_CALLBACKS);
}

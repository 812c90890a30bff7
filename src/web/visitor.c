/*
 * State and deadlines of one connection. See visitor.h.
 */
#include "web/visitor.h"

#include "base/check.h"

#include <event2/buffer.h>

bool
visitor_is_idle(const struct visitor *visitor)
{
	return visitor->n_busy == 0 && visitor_queued(visitor) == 0;
}

void
visitor_set_deadline(struct visitor *visitor, time_t s)
{
	const struct timeval left = { .tv_sec = s };

	event_add(&visitor->deadline, &left);
}

size_t
visitor_queued(const struct visitor *visitor)
{
	return evbuffer_get_length(bufferevent_get_output(visitor->end));
}

void
visitor_on_begun(struct visitor *visitor)
{
	visitor_set_deadline(visitor, WEB_REQUEST_S);
}

void
visitor_on_busy(struct visitor *visitor)
{
	if (visitor->n_busy++ == 0)
		event_del(&visitor->deadline);
}

void
visitor_on_idle(struct visitor *visitor)
{
	struct visitor_list *clients = &visitor->web->clients;

	require(visitor->n_busy > 0);
	if (--visitor->n_busy > 0)
		return;
	TAILQ_REMOVE(clients, visitor, entry);
	TAILQ_INSERT_TAIL(clients, visitor, entry);
	visitor_set_deadline(visitor, WEB_IDLE_S);
}

void
visitor_finish(struct visitor *visitor)
{
	visitor->is_over = true;
	/* The server ends it in a later turn: our callers still use it. */
	if (visitor_queued(visitor) == 0)
		bufferevent_trigger(visitor->end, EV_WRITE,
		    BEV_TRIG_IGNORE_WATERMARKS | BEV_TRIG_DEFER_CALLBACKS);
}

/*
 * A message that a handler answers later. The handler embeds this struct as the
 * first member of its own, and passes it to net_defer or net_detach. After the
 * handler calls net_post, the query thread that received the message calls
 * resume().
 */
#ifndef E164D_DEFERRED_H
#define E164D_DEFERRED_H

struct deferred {
	/* Sends the answer, and releases the ticket that net_defer or net_detach returned. */
	void (*resume)(struct deferred *deferred);
};

#endif

/*
 * A message that a handler answers later. The handler passes it to net_defer or
 * net_detach, and makes it the first member of a struct of its own. When the
 * handler has called net_post, the query thread that took the message calls
 * resume().
 */
#ifndef E164D_DEFERRED_H
#define E164D_DEFERRED_H

struct deferred {
	/* Sends the answer and releases the ticket. */
	void (*resume)(struct deferred *deferred);
};

#endif

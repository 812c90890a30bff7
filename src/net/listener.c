/*
 * Accepts TCP connections in a libevent loop, in bounded bursts so that other
 * events are not starved.
 */
#include "net/listener.h"

#include "net/sockets.h"

#include <unistd.h>

enum {
	ACCEPT_MAX = 16, /* connections accepted before other events are served */
	LAST_MAX = 1024, /* connections accepted by listener_close; the size of the backlog */
	PAUSE_MS = 100,  /* retry delay when out of descriptors */
};

/* Accept one connection. @return false if none is waiting, or if there is no descriptor for it. */
static bool
accept_one(struct listener *listener)
{
	const struct timeval pause = { .tv_usec = PAUSE_MS * 1000 };
	struct net_address client;
	bool is_exhausted;

	int fd = sockets_accept(listener->fd, &client, &listener->exhaustion, &is_exhausted);
	if (is_exhausted) {
		event_del(&listener->accepting);
		event_add(&listener->resuming, &pause);
	}
	if (fd >= 0)
		listener->on_accept(listener->arg, fd, &client);
	return fd >= 0;
}

static void
on_connection(int fd, short what, void *arg)
{
	(void)fd;
	(void)what;
	for (unsigned i = 0; i < ACCEPT_MAX && accept_one(arg); i++)
		continue;
}

static void
on_pause_over(int fd, short what, void *arg)
{
	struct listener *listener = arg;

	(void)fd;
	(void)what;
	event_add(&listener->accepting, NULL);
}

void
listener_start(struct listener *listener, struct event_base *base, int fd)
{
	listener->fd = fd;
	event_assign(&listener->accepting, base, fd, EV_READ | EV_PERSIST, on_connection, listener);
	event_assign(&listener->resuming, base, -1, EV_TIMEOUT, on_pause_over, listener);
	event_add(&listener->accepting, NULL);
}

enum status
listener_open(struct listener *listener, struct event_base *base, struct net_address *address,
    struct reason *reason)
{
	listener->fd = -1;
	enum status status = sockets_probe(NET_TCP, address, reason);
	if (status == OK)
		status = sockets_open(&listener->fd, NET_TCP, address, reason);
	if (status != OK)
		return status;
	sockets_warn(address);
	listener_start(listener, base, listener->fd);
	return OK;
}

void
listener_close(struct listener *listener)
{
	if (listener->fd < 0)
		return;
	for (unsigned i = 0; i < LAST_MAX && accept_one(listener); i++)
		continue;
	event_del(&listener->accepting);
	event_del(&listener->resuming);
	close(listener->fd);
	listener->fd = -1;
}

/*
 * A listening TCP socket in a libevent loop. It accepts a few connections at a
 * time, and pauses while the process has no file descriptors left. Belongs to
 * the thread that runs the loop.
 */
#ifndef NET_LISTENER_H
#define NET_LISTENER_H

#include "base/sys/fd_exhaustion.h"
#include "net/net.h"

#include <event2/event.h>
#include <event2/event_struct.h>

struct listener {
	int fd; /* -1 if closed */
	struct event accepting;
	struct event resuming;
	struct fd_exhaustion exhaustion; /* counts failed accepts, for the log */
	/* Called for each new connection. @param fd non-blocking; the callee
	 * closes it. */
	void (*on_accept)(void *arg, int fd, const struct net_address *client);
	void *arg;
};

/*
 * Bind and listen.
 * @param listener the caller has set on_accept, arg and exhaustion.listener.
 * @param address port 0 chooses a free port, which is written back.
 * @return OK; ERR_EXISTS (address in use), ERR_REFUSED (not allowed), ERR_IO,
 * with reason.
 */
enum status listener_open(struct listener *listener, struct event_base *base,
    struct net_address *address, struct reason *reason);

/*
 * Accept connections on a socket that is already listening. The caller has set
 * on_accept, arg and exhaustion.listener.
 * @param fd closed by listener_close.
 */
void listener_start(struct listener *listener, struct event_base *base, int fd);

/* Accept the connections that the kernel already holds, then close. */
void listener_close(struct listener *listener);

#endif

/*
 * Polls the socket of a TLS session, for callers that want blocking I/O.
 */
#include "base/sys/tls.h"

#include "base/check.h"
#include "base/sys/clock.h"

#include <errno.h>
#include <poll.h>

static enum status
await(int fd, int stop, short events, uint64_t deadline_ms)
{
	struct pollfd fds[] = {
		{ .fd = fd, .events = events },
		{ .fd = stop, .events = POLLIN }, /* poll ignores -1 */
	};

	for (;;) {
		uint64_t now_ms = clock_mono_ms();
		if (now_ms >= deadline_ms)
			return ERR_TIMED_OUT;
		int n = poll(fds, 2, (int)(deadline_ms - now_ms));
		if (n < 0 && errno != EINTR)
			return ERR_IO;
		if (n > 0)
			return fds[1].revents != 0 ? ERR_CLOSED : OK;
	}
}

enum status
tls_await(int fd, int stop, enum tls_result result, uint64_t deadline_ms)
{
	switch (result) {
	case TLS_DONE:
		return OK;
	case TLS_WANT_READ:
		return await(fd, stop, POLLIN, deadline_ms);
	case TLS_WANT_WRITE:
		return await(fd, stop, POLLOUT, deadline_ms);
	case TLS_ENDED:
	case TLS_FAILED:
		return ERR_CLOSED;
	}
	never("a result of tls.h");
}

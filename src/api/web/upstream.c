/*
 * Calls to the registrar. See upstream.h.
 */
#include "api/web/upstream.h"

#include "base/check.h"
#include "base/xalloc.h"
#include "crypto/tls.h"

#include <event2/bufferevent.h>
#include <event2/bufferevent_ssl.h>

#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>

enum {
	CONNECT_S = 10,
	HELD_MAX = 64 * 1024, /* bytes of the answer that nobody has taken */
};

struct upstream_call {
	const struct upstream *line;
	struct bufferevent *end;
	struct evbuffer *messages; /* wait here until the key is checked */
	unsigned answer_s;
	bool is_connected;
	bool has_ended; /* our side is closed */
	void (*on_data)(void *arg, struct evbuffer *in);
	void (*on_end)(void *arg, struct evbuffer *in, enum upstream_end end);
	void *arg;
};

static void
on_read(struct bufferevent *end, void *arg)
{
	struct upstream_call *call = arg;

	call->on_data(call->arg, bufferevent_get_input(end));
}

/* All was written: close our side. */
static void
on_written(struct bufferevent *end, void *arg)
{
	struct upstream_call *call = arg;

	if (!call->is_connected || call->has_ended ||
	    evbuffer_get_length(bufferevent_get_output(end)) > 0)
		return;
	call->has_ended = true;
	if (call->line->tls != NULL)
		call->line->tls->ops->end(bufferevent_openssl_get_ssl(end));
	else
		shutdown(bufferevent_getfd(end), SHUT_WR);
}

static void
on_connected(struct upstream_call *call)
{
	const struct timeval answer = { .tv_sec = call->answer_s };
	struct ssl_st *ssl = call->line->tls == NULL ?
	    NULL :
	    bufferevent_openssl_get_ssl(call->end);
	struct hash key;

	if (ssl != NULL &&
	    (!tls_peer_key(ssl, &key) ||
		memcmp(&key, &call->line->key, sizeof key) != 0)) {
		call->on_end(call->arg, bufferevent_get_input(call->end),
		    UPSTREAM_DOWN);
		return;
	}
	call->is_connected = true;
	bufferevent_write_buffer(call->end, call->messages);
	bufferevent_set_timeouts(call->end, &answer, &answer);
	bufferevent_enable(call->end, EV_READ | EV_WRITE);
}

static void
on_event(struct bufferevent *end, short what, void *arg)
{
	struct upstream_call *call = arg;

	if ((what & BEV_EVENT_CONNECTED) != 0) {
		on_connected(call);
		return;
	}
	enum upstream_end how = !call->is_connected ? UPSTREAM_DOWN :
	    (what & BEV_EVENT_TIMEOUT) != 0         ? UPSTREAM_SILENT :
	    (what & BEV_EVENT_EOF) != 0             ? UPSTREAM_DONE :
						      UPSTREAM_BROKEN;
	call->on_end(call->arg, bufferevent_get_input(end), how);
}

static struct bufferevent *
make_end(struct event_base *base, const struct upstream *line)
{
	const int options = BEV_OPT_CLOSE_ON_FREE | BEV_OPT_DEFER_CALLBACKS;

	if (line->tls == NULL)
		return bufferevent_socket_new(base, -1, options);
	struct ssl_st *ssl = tls_client_session(line->tls);
	return ssl == NULL ? NULL :
			     bufferevent_openssl_socket_new(base, -1, ssl,
				 BUFFEREVENT_SSL_CONNECTING, options);
}

struct upstream_call *
upstream_call(struct event_base *base, const struct upstream *line,
    struct evbuffer *messages, unsigned answer_s,
    void (*on_data)(void *arg, struct evbuffer *in),
    void (*on_end)(void *arg, struct evbuffer *in, enum upstream_end end),
    void *arg)
{
	const struct timeval connect = { .tv_sec = CONNECT_S };
	struct upstream_call *call = xcalloc(1, sizeof *call);

	*call = (struct upstream_call){ .line = line,
		.answer_s = answer_s,
		.on_data = on_data,
		.on_end = on_end,
		.arg = arg };
	call->end = make_end(base, line);
	call->messages = evbuffer_new();
	if (call->end == NULL || call->messages == NULL)
		check_fail("memory", "a connection", __FILE__, __LINE__);
	bufferevent_setcb(call->end, on_read, on_written, on_event, call);
	bufferevent_setwatermark(call->end, EV_READ, 0, HELD_MAX);
	bufferevent_set_timeouts(call->end, &connect, &connect);
	evbuffer_add_buffer(call->messages, messages);
	if (bufferevent_socket_connect(call->end,
		(const struct sockaddr *)&line->address.storage,
		(int)line->address.len) != 0) {
		upstream_close(call);
		return NULL;
	}
	return call;
}

void
upstream_pause(struct upstream_call *call)
{
	/* libevent would call on_read again and again */
	bufferevent_disable(call->end, EV_READ);
}

void
upstream_resume(struct upstream_call *call)
{
	bufferevent_enable(call->end, EV_READ);
	bufferevent_trigger(call->end, EV_READ,
	    BEV_TRIG_IGNORE_WATERMARKS | BEV_TRIG_DEFER_CALLBACKS);
}

void
upstream_close(struct upstream_call *call)
{
	if (call == NULL)
		return;
	bufferevent_free(call->end);
	evbuffer_free(call->messages);
	free(call);
}

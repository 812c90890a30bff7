/*
 * Accepts, serves and closes connections. See http_server.h.
 */
#include "web/http_server.h"

#include "base/check.h"
#include "base/xalloc.h"
#include "web/http1.h"
#include "web/http2.h"

#include <event2/buffer.h>
#include <event2/bufferevent_ssl.h>

#include <netinet/in.h>
#include <netinet/tcp.h>
#include <openssl/err.h>
#include <openssl/ssl.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

enum {
	INPUT_MAX = 64 * 1024, /* bytes that wait to be looked at */
	REFILL_AT = 32 * 1024, /* bytes that are still queued */
	LINGER_S = 2,          /* for the client to read the last answer */
};

static void
close_visitor(struct visitor *visitor)
{
	struct web *web = visitor->web;

	http1_close(visitor->http1);
	http2_close(visitor->http2);
	TAILQ_REMOVE(&web->clients, visitor, entry);
	web->n_clients--;
	event_del(&visitor->deadline);
	bufferevent_free(visitor->end);
	free(visitor);
	if (web->is_ending && web->n_clients == 0)
		event_base_loopbreak(web->base);
}

void
http_server_close(struct web *web, bool is_idle_only)
{
	struct visitor *visitor = TAILQ_FIRST(&web->clients);

	while (visitor != NULL) {
		struct visitor *next = TAILQ_NEXT(visitor, entry);
		if (!is_idle_only || visitor_is_idle(visitor))
			close_visitor(visitor);
		visitor = next;
	}
}

/* Everything was sent. If we closed now and the client had sent more, it would
 * lose our answer: end our side only, and read on for a moment. */
static void
end_side(struct visitor *visitor)
{
	struct ssl_st *ssl = bufferevent_openssl_get_ssl(visitor->end);

	if (visitor->has_ended) {
		close_visitor(visitor);
		return;
	}
	if (ssl != NULL) {
		ERR_clear_error();
		if (SSL_shutdown(ssl) < 0)
			ERR_clear_error();
	}
	shutdown(bufferevent_getfd(visitor->end), SHUT_WR);
	visitor_set_deadline(visitor, LINGER_S);
}

static void
on_deadline(int fd, short what, void *arg)
{
	struct visitor *visitor = arg;

	(void)fd;
	(void)what;
	if (visitor->is_over || visitor->http1 == NULL ||
	    !http1_on_late(visitor->http1))
		close_visitor(visitor);
}

/* HTTP/2 by ALPN, or because the client begins with its preface (RFC 9113 3.3,
 * 3.4). @return false: not known yet. */
static bool
choose_protocol(struct visitor *visitor)
{
	static const char preface[] = "PRI";
	struct ssl_st *ssl = bufferevent_openssl_get_ssl(visitor->end);
	const unsigned char *protocol = NULL;
	char first[sizeof preface - 1];
	unsigned len = 0;

	if (visitor->http1 != NULL || visitor->http2 != NULL)
		return true;
	if (ssl != NULL)
		SSL_get0_alpn_selected(ssl, &protocol, &len);
	if (evbuffer_copyout(bufferevent_get_input(visitor->end), first,
		sizeof first) < (ev_ssize_t)sizeof first)
		return false;
	if ((len == 2 && memcmp(protocol, "h2", 2) == 0) ||
	    memcmp(first, preface, sizeof first) == 0)
		visitor->http2 = http2_open(visitor);
	else
		visitor->http1 = http1_open(visitor);
	return true;
}

static void
on_read(struct bufferevent *end, void *arg)
{
	struct visitor *visitor = arg;
	struct evbuffer *input = bufferevent_get_input(end);

	if (visitor->is_over)
		evbuffer_drain(input, evbuffer_get_length(input));
	else if (!choose_protocol(visitor))
		return;
	else if (visitor->http1 != NULL)
		http1_on_input(visitor->http1);
	else if (!http2_on_input(visitor->http2))
		close_visitor(visitor);
}

static void
on_written(struct bufferevent *end, void *arg)
{
	struct visitor *visitor = arg;

	(void)end;
	if (visitor->is_over) {
		/* This may be about an earlier answer. */
		if (visitor_queued(visitor) == 0)
			end_side(visitor);
	} else if (visitor->http2 != NULL)
		http2_on_sent(visitor->http2);
	else if (visitor->http1 != NULL)
		http1_on_sent(visitor->http1);
}

/* The handshake is complete, if there is one. */
static void
begin(struct visitor *visitor)
{
	const struct timeval stall = { .tv_sec = WEB_STALL_S };

	bufferevent_set_timeouts(visitor->end, NULL, &stall);
	bufferevent_enable(visitor->end, EV_READ | EV_WRITE);
	visitor_set_deadline(visitor, WEB_REQUEST_S);
}

static void
on_event(struct bufferevent *end, short what, void *arg)
{
	struct visitor *visitor = arg;

	if ((what & BEV_EVENT_CONNECTED) != 0) {
		begin(visitor);
	} else if ((what & BEV_EVENT_EOF) != 0 && !visitor_is_idle(visitor)) {
		/* It may still read its answer. */
		visitor->has_ended = true;
		bufferevent_enable(end, EV_WRITE);
		if (visitor->n_busy == 0)
			visitor_finish(visitor);
	} else {
		close_visitor(visitor);
	}
}

static bool
is_same_host(const struct net_address *a, const struct net_address *b)
{
	const struct network host = network_of(a,
	    a->storage.ss_family == AF_INET6 ? 56 : 32);

	return network_has(&host, net_address_host(b));
}

/* Find a connection of the host that has more than half of all places, by the
 * majority vote of Boyer and Moore. @return NULL: no host has so many. */
static struct visitor *
find_greedy(const struct web *web)
{
	struct visitor *candidate = NULL;
	struct visitor *visitor;
	unsigned lead = 0;
	unsigned n = 0;

	TAILQ_FOREACH(visitor, &web->clients, entry) {
		if (lead == 0)
			candidate = visitor;
		if (is_same_host(&candidate->address, &visitor->address))
			lead++;
		else
			lead--;
	}
	TAILQ_FOREACH(visitor, &web->clients, entry) {
		if (is_same_host(&candidate->address, &visitor->address))
			n++;
	}
	return n > web->n_clients / 2 ? candidate : NULL;
}

/* Make space for one more client. @return false: all places stay taken. */
static bool
make_space(struct web *web, const struct net_address *address)
{
	struct visitor *visitor = TAILQ_FIRST(&web->clients);

	if (web->n_clients < WEB_CLIENTS_MAX)
		return true;
	while (visitor != NULL && !visitor_is_idle(visitor))
		visitor = TAILQ_NEXT(visitor, entry);
	if (visitor == NULL) {
		visitor = find_greedy(web);
		if (visitor == NULL || is_same_host(&visitor->address, address))
			return false;
	}
	close_visitor(visitor);
	return true;
}

static struct bufferevent *
make_end(const struct web *web, int fd)
{
	const int options = BEV_OPT_CLOSE_ON_FREE | BEV_OPT_DEFER_CALLBACKS;

	if (web->tls == NULL)
		return bufferevent_socket_new(web->base, fd, options);
	SSL *ssl = SSL_new(web->tls);
	return ssl == NULL ? NULL :
			     bufferevent_openssl_socket_new(web->base, fd, ssl,
				 BUFFEREVENT_SSL_ACCEPTING, options);
}

void
http_server_take(void *arg, int fd, const struct net_address *address)
{
	struct web *web = arg;
	int yes = 1;

	if (!make_space(web, address)) {
		close(fd);
		return;
	}
	(void)setsockopt(fd, IPPROTO_TCP, TCP_NODELAY, &yes, sizeof yes);
	struct visitor *visitor = xcalloc(1, sizeof *visitor);
	visitor->web = web;
	visitor->address = *address;
	visitor->end = make_end(web, fd);
	if (visitor->end == NULL)
		check_fail("memory", "a connection", __FILE__, __LINE__);
	TAILQ_INSERT_TAIL(&web->clients, visitor, entry);
	web->n_clients++;
	event_assign(&visitor->deadline, web->base, -1, 0, on_deadline,
	    visitor);
	bufferevent_setcb(visitor->end, on_read, on_written, on_event, visitor);
	bufferevent_setwatermark(visitor->end, EV_READ, 0, INPUT_MAX);
	bufferevent_setwatermark(visitor->end, EV_WRITE, REFILL_AT, 0);
	visitor_set_deadline(visitor, WEB_REQUEST_S);
	if (web->tls == NULL)
		begin(visitor);
}

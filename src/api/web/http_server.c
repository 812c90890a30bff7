/*
 * Accepts, serves and closes connections. See http_server.h.
 */
#include "api/web/http_server.h"

#include "api/web/http1.h"
#include "api/web/http2.h"
#include "base/check.h"
#include "base/xalloc.h"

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
close_http_client(struct http_client *http_client)
{
	struct web *web = http_client->web;

	http1_close(http_client->http1);
	http2_close(http_client->http2);
	TAILQ_REMOVE(&web->clients, http_client, entry);
	web->n_clients--;
	event_del(&http_client->deadline);
	bufferevent_free(http_client->end);
	free(http_client);
	if (web->is_ending && web->n_clients == 0)
		event_base_loopbreak(web->base);
}

void
http_server_close(struct web *web, bool is_idle_only)
{
	struct http_client *http_client = TAILQ_FIRST(&web->clients);

	while (http_client != NULL) {
		struct http_client *next = TAILQ_NEXT(http_client, entry);
		if (!is_idle_only || http_client_is_idle(http_client))
			close_http_client(http_client);
		http_client = next;
	}
}

/* Everything was sent. If we closed now and the client had sent more, it would
 * lose our answer: end our side only, and read on for a moment. */
static void
end_side(struct http_client *http_client)
{
	struct ssl_st *ssl = bufferevent_openssl_get_ssl(http_client->end);

	if (http_client->has_ended) {
		close_http_client(http_client);
		return;
	}
	if (ssl != NULL) {
		ERR_clear_error();
		if (SSL_shutdown(ssl) < 0)
			ERR_clear_error();
	}
	shutdown(bufferevent_getfd(http_client->end), SHUT_WR);
	http_client_set_deadline(http_client, LINGER_S);
}

static void
on_deadline(int fd, short what, void *arg)
{
	struct http_client *http_client = arg;

	(void)fd;
	(void)what;
	if (http_client->is_over || http_client->http1 == NULL ||
	    !http1_on_late(http_client->http1))
		close_http_client(http_client);
}

/* HTTP/2 by ALPN, or because the client begins with its preface (RFC 9113 3.3,
 * 3.4). @return false: not known yet. */
static bool
choose_protocol(struct http_client *http_client)
{
	static const char preface[] = "PRI";
	struct ssl_st *ssl = bufferevent_openssl_get_ssl(http_client->end);
	const unsigned char *protocol = NULL;
	char first[sizeof preface - 1];
	unsigned len = 0;

	if (http_client->http1 != NULL || http_client->http2 != NULL)
		return true;
	if (ssl != NULL)
		SSL_get0_alpn_selected(ssl, &protocol, &len);
	if (evbuffer_copyout(bufferevent_get_input(http_client->end), first,
		sizeof first) < (ev_ssize_t)sizeof first)
		return false;
	if ((len == 2 && memcmp(protocol, "h2", 2) == 0) ||
	    memcmp(first, preface, sizeof first) == 0)
		http_client->http2 = http2_open(http_client);
	else
		http_client->http1 = http1_open(http_client);
	return true;
}

static void
on_read(struct bufferevent *end, void *arg)
{
	struct http_client *http_client = arg;
	struct evbuffer *input = bufferevent_get_input(end);

	if (http_client->is_over)
		evbuffer_drain(input, evbuffer_get_length(input));
	else if (!choose_protocol(http_client))
		return;
	else if (http_client->http1 != NULL)
		http1_on_input(http_client->http1);
	else if (!http2_on_input(http_client->http2))
		close_http_client(http_client);
}

static void
on_written(struct bufferevent *end, void *arg)
{
	struct http_client *http_client = arg;

	(void)end;
	if (http_client->is_over) {
		/* This may be about an earlier answer. */
		if (http_client_queued(http_client) == 0)
			end_side(http_client);
	} else if (http_client->http2 != NULL)
		http2_on_sent(http_client->http2);
	else if (http_client->http1 != NULL)
		http1_on_sent(http_client->http1);
}

/* The handshake is complete, if there is one. */
static void
begin(struct http_client *http_client)
{
	const struct timeval stall = { .tv_sec = WEB_STALL_S };

	bufferevent_set_timeouts(http_client->end, NULL, &stall);
	bufferevent_enable(http_client->end, EV_READ | EV_WRITE);
	http_client_set_deadline(http_client, WEB_REQUEST_S);
}

static void
on_event(struct bufferevent *end, short what, void *arg)
{
	struct http_client *http_client = arg;

	if ((what & BEV_EVENT_CONNECTED) != 0) {
		begin(http_client);
	} else if ((what & BEV_EVENT_EOF) != 0 &&
	    !http_client_is_idle(http_client)) {
		/* It may still read its answer. */
		http_client->has_ended = true;
		bufferevent_enable(end, EV_WRITE);
		if (http_client->n_busy == 0)
			http_client_finish(http_client);
	} else {
		close_http_client(http_client);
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
static struct http_client *
find_greedy(const struct web *web)
{
	struct http_client *candidate = NULL;
	struct http_client *http_client;
	unsigned lead = 0;
	unsigned n = 0;

	TAILQ_FOREACH(http_client, &web->clients, entry) {
		if (lead == 0)
			candidate = http_client;
		if (is_same_host(&candidate->address, &http_client->address))
			lead++;
		else
			lead--;
	}
	TAILQ_FOREACH(http_client, &web->clients, entry) {
		if (is_same_host(&candidate->address, &http_client->address))
			n++;
	}
	return n > web->n_clients / 2 ? candidate : NULL;
}

/* Make space for one more client. @return false: all places stay taken. */
static bool
make_space(struct web *web, const struct net_address *address)
{
	struct http_client *http_client = TAILQ_FIRST(&web->clients);

	if (web->n_clients < WEB_CLIENTS_MAX)
		return true;
	while (http_client != NULL && !http_client_is_idle(http_client))
		http_client = TAILQ_NEXT(http_client, entry);
	if (http_client == NULL) {
		http_client = find_greedy(web);
		if (http_client == NULL ||
		    is_same_host(&http_client->address, address))
			return false;
	}
	close_http_client(http_client);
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
http_server_accept(void *arg, int fd, const struct net_address *address)
{
	struct web *web = arg;
	int yes = 1;

	if (!make_space(web, address)) {
		close(fd);
		return;
	}
	(void)setsockopt(fd, IPPROTO_TCP, TCP_NODELAY, &yes, sizeof yes);
	struct http_client *http_client = xcalloc(1, sizeof *http_client);
	http_client->web = web;
	http_client->address = *address;
	http_client->end = make_end(web, fd);
	if (http_client->end == NULL)
		check_fail("memory", "a connection", __FILE__, __LINE__);
	TAILQ_INSERT_TAIL(&web->clients, http_client, entry);
	web->n_clients++;
	event_assign(&http_client->deadline, web->base, -1, 0, on_deadline,
	    http_client);
	bufferevent_setcb(http_client->end, on_read, on_written, on_event,
	    http_client);
	bufferevent_setwatermark(http_client->end, EV_READ, 0, INPUT_MAX);
	bufferevent_setwatermark(http_client->end, EV_WRITE, REFILL_AT, 0);
	http_client_set_deadline(http_client, WEB_REQUEST_S);
	if (web->tls == NULL)
		begin(http_client);
}

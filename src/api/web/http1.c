/*
 * HTTP/1.1 (RFC 9112): one request after the other.
 *
 *	HEAD -- head read --> BODY -- body read --> ANSWER -- sent --> HEAD
 */
#include "api/web/http1.h"

#include "api/web/http_exchange.h"
#include "base/check.h"
#include "base/xalloc.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum state { HEAD, BODY, ANSWER };

struct http1 {
	struct http_client *http_client;
	enum state state;
	struct http_exchange exchange; /* except in HEAD */
	uint64_t left; /* bytes of the body that have not come */
	bool is_head_sent;
	bool is_chunked;
	bool is_last;    /* the connection ends with this answer */
	bool has_begun;  /* some of the next head has come */
	bool is_working; /* http1_on_input runs: it goes on by itself */
};

static const struct {
	unsigned status;
	const char *reason;
} reasons[] = {
	{ 200, "OK" },
	{ 304, "Not Modified" },
	{ 400, "Bad Request" },
	{ 403, "Forbidden" },
	{ 404, "Not Found" },
	{ 405, "Method Not Allowed" },
	{ 406, "Not Acceptable" },
	{ 408, "Request Timeout" },
	{ 411, "Length Required" },
	{ 413, "Content Too Large" },
	{ 414, "URI Too Long" },
	{ 415, "Unsupported Media Type" },
	{ 421, "Misdirected Request" },
	{ 431, "Request Header Fields Too Large" },
	{ 501, "Not Implemented" },
	{ 502, "Bad Gateway" },
	{ 503, "Service Unavailable" },
	{ 504, "Gateway Timeout" },
	{ 505, "HTTP Version Not Supported" },
};

static const char *
reason_of(unsigned status)
{
	for (size_t i = 0; i < sizeof reasons / sizeof reasons[0]; i++) {
		if (reasons[i].status == status)
			return reasons[i].reason;
	}
	never("a status without a reason");
}

static void
send_head(struct http1 *http1)
{
	const struct http_exchange *exchange = &http1->exchange;
	struct evbuffer *output = bufferevent_get_output(http1->http_client
							     ->end);
	bool has_body = exchange->status != 304;

	http1->is_head_sent = true;
	http1->is_chunked = has_body &&
	    (!exchange->is_whole || exchange->is_broken);
	http1->is_last |= http1->left > 0 || exchange->request.must_close ||
	    http1->http_client->has_ended;
	evbuffer_add_printf(output, "HTTP/1.1 %u %s\r\n", exchange->status,
	    reason_of(exchange->status));
	for (unsigned i = 0; i < exchange->n_headers; i++)
		evbuffer_add_printf(output, "%s: %s\r\n",
		    exchange->headers[i].name, exchange->headers[i].value);
	if (http1->is_chunked)
		evbuffer_add_printf(output, "transfer-encoding: chunked\r\n");
	else if (has_body)
		evbuffer_add_printf(output, "content-length: %zu\r\n",
		    evbuffer_get_length(exchange->out));
	if (http1->is_last)
		evbuffer_add_printf(output, "connection: close\r\n");
	evbuffer_add_printf(output, "\r\n");
}

/* Whether the client has to read before it gets more. */
static bool
is_behind(const struct http1 *http1)
{
	return http_client_queued(http1->http_client) >= EXCHANGE_HELD_MAX;
}

/* Move the answer's body to the client, as far as it reads. */
static void
send_body(struct http1 *http1)
{
	struct http_exchange *exchange = &http1->exchange;
	struct evbuffer *output = bufferevent_get_output(http1->http_client
							     ->end);
	size_t len = evbuffer_get_length(exchange->out);

	if (exchange->request.method == REQUEST_HEAD) {
		evbuffer_drain(exchange->out, len);
		return;
	}
	if (len == 0 || is_behind(http1))
		return;
	if (http1->is_chunked)
		evbuffer_add_printf(output, "%zx\r\n", len);
	evbuffer_add_buffer(output, exchange->out);
	if (http1->is_chunked)
		evbuffer_add_printf(output, "\r\n");
	exchange_on_drained(exchange);
}

/* The answer is queued. Go on with the next request. */
static void
end_answer(struct http1 *http1)
{
	struct http_client *http_client = http1->http_client;
	bool is_last = http1->is_last || http1->exchange.is_broken ||
	    http_client->has_ended;

	if (http1->is_chunked && !http1->exchange.is_broken &&
	    http1->exchange.request.method != REQUEST_HEAD)
		evbuffer_add_printf(bufferevent_get_output(http_client->end),
		    "0\r\n\r\n");
	exchange_fini(&http1->exchange);
	http1->state = HEAD;
	bufferevent_enable(http_client->end, EV_READ);
	http_client_on_idle(http_client);
	if (is_last)
		http_client_finish(http_client);
	else if (!http1->is_working)
		http1_on_input(http1);
}

static void
on_answer(void *arg)
{
	struct http1 *http1 = arg;
	struct http_exchange *exchange = &http1->exchange;

	http1->state = ANSWER; /* perhaps before the whole body has come */
	if (!http1->is_head_sent)
		send_head(http1);
	send_body(http1);
	/* Answers without a body add up, too: read no further request. */
	if (exchange->is_whole && evbuffer_get_length(exchange->out) == 0 &&
	    !is_behind(http1))
		end_answer(http1);
}

static void
begin(struct http1 *http1, const struct http_head *request)
{
	struct http_exchange *exchange = &http1->exchange;

	memset(exchange, 0, sizeof *exchange);
	exchange->web = http1->http_client->web;
	exchange->client = http1->http_client->address;
	exchange->on_answer = on_answer;
	exchange->arg = http1;
	exchange->request = *request;
	exchange_init(exchange);
	http1->state = BODY;
	http1->left = request->body_len;
	http1->is_head_sent = false;
	http1->is_last = request->status != 0;
	http1->has_begun = false;
	http_client_on_busy(http1->http_client);
	exchange_begin(exchange);
}

/* Read the head of the next request. @return false: wait for more. */
static bool
read_head(struct http1 *http1, struct evbuffer *input)
{
	size_t len = evbuffer_get_length(input);
	struct http_head request;

	if (len == 0)
		return false;
	if (len > REQUEST_HEAD_MAX)
		len = REQUEST_HEAD_MAX;
	size_t used = http_head_read(&request,
	    (const char *)evbuffer_pullup(input, (ev_ssize_t)len), len);
	if (used == 0) {
		if (!http1->has_begun)
			http_client_on_begun(http1->http_client);
		http1->has_begun = true;
		return false;
	}
	evbuffer_drain(input, used);
	begin(http1, &request);
	if (http1->state == BODY && request.wants_continue && http1->left > 0)
		evbuffer_add_printf(bufferevent_get_output(http1->http_client
							       ->end),
		    "HTTP/1.1 100 Continue\r\n\r\n");
	return true;
}

bool
http1_on_late(struct http1 *http1)
{
	const struct http_head request = { .status = 408,
		.why = "The request took more than 10 s." };

	if (http1->state != HEAD || !http1->has_begun)
		return false;
	begin(http1, &request);
	return true;
}

/* Read the body of a request. @return false: wait for more. */
static bool
read_body(struct http1 *http1, struct evbuffer *input)
{
	while (http1->left > 0 && http1->state == BODY) {
		struct evbuffer_iovec piece;
		if (evbuffer_peek(input, -1, NULL, &piece, 1) < 1)
			return false;
		size_t len = piece.iov_len < http1->left ? piece.iov_len :
							   http1->left;
		http1->left -= len;
		exchange_add_body(&http1->exchange, piece.iov_base, len);
		if (!http1->http_client->is_over)
			evbuffer_drain(input, len);
	}
	if (http1->state != BODY)
		return true;
	http1->state = ANSWER;
	exchange_end_body(&http1->exchange);
	return true;
}

void
http1_on_input(struct http1 *http1)
{
	struct http_client *http_client = http1->http_client;
	struct evbuffer *input = bufferevent_get_input(http_client->end);
	bool goes_on = true;

	http1->is_working = true;
	while (goes_on && http1->state != ANSWER && !http_client->is_over)
		goes_on = http1->state == HEAD ? read_head(http1, input) :
						 read_body(http1, input);
	http1->is_working = false;
	/* The next request waits. libevent would call this again and again. */
	if (http1->state == ANSWER && evbuffer_get_length(input) > 0)
		bufferevent_disable(http_client->end, EV_READ);
}

void
http1_on_sent(struct http1 *http1)
{
	if (http1->state == ANSWER && http1->exchange.status != 0)
		on_answer(http1);
}

struct http1 *
http1_open(struct http_client *http_client)
{
	struct http1 *http1 = xcalloc(1, sizeof *http1);

	http1->http_client = http_client;
	return http1;
}

void
http1_close(struct http1 *http1)
{
	if (http1 == NULL)
		return;
	if (http1->state != HEAD)
		exchange_fini(&http1->exchange);
	free(http1);
}

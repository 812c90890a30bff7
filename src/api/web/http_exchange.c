/*
 * Routes of e164-web. See http_exchange.h. The statuses are part of the
 * contract with the console and with other clients of DNS over HTTPS
 * (RFC 8484).
 */
#include "api/web/http_exchange.h"

#include "api/metrics.h"
#include "api/web/site.h"
#include "base/check.h"
#include "dns/message.h"
#include "net/proxy.h"

#include <sodium.h>
#include <stdio.h>
#include <string.h>
#include <strings.h>

enum {
	STREAM_MAX = 1024 * 1024, /* bytes of a request to /dns-stream */
};

static const char text_type[] = "text/plain; charset=utf-8";
static const char message_type[] = "application/dns-message";
static const char rdap_type[] = "application/rdap+json";
static const char rdap_path[] = "/rdap/";
static const char stream_type[] = "application/octet-stream";

/* --- answers */

/* Pages of all sites may use RDAP (RFC 7480 5.6): all of it is public. */
static bool
is_rdap(const struct http_head *request)
{
	return strncmp(request->target, rdap_path, sizeof rdap_path - 1) == 0;
}

static void
add_header(struct http_exchange *exchange, const char *name, const char *value)
{
	require(exchange->n_headers < EXCHANGE_HEADERS_MAX);
	exchange->headers[exchange->n_headers++] = (struct web_header){ name,
		value };
}

/* Begin the answer. The caller adds the body to `out`, then calls ready. */
static void
begin_answer(struct http_exchange *exchange, unsigned status, const char *type)
{
	ensure(exchange->status == 0);
	event_del(&exchange->deadline);
	exchange->status = status;
	exchange->web->n_answers[status]++;
	if (type != NULL)
		add_header(exchange, "content-type", type);
	add_header(exchange, "x-content-type-options", "nosniff");
	if (is_rdap(&exchange->request))
		add_header(exchange, "access-control-allow-origin", "*");
	else
		add_header(exchange, "cross-origin-resource-policy",
		    "same-origin");
	add_header(exchange, "referrer-policy", "no-referrer");
}

static void
ready(struct http_exchange *exchange, bool is_whole)
{
	exchange->is_whole = is_whole;
	exchange->on_answer(exchange->arg);
}

/* Answer with what `out` has. */
static void
answer(struct http_exchange *exchange, unsigned status, const char *type)
{
	begin_answer(exchange, status, type);
	add_header(exchange, "cache-control", "no-store");
	if (status == 405)
		add_header(exchange, "allow", "GET, HEAD, POST");
	if (status == 503)
		add_header(exchange, "retry-after", "1");
	ready(exchange, true);
}

/* Answer with a sentence for people. */
static void
refuse(struct http_exchange *exchange, unsigned status, const char *why)
{
	if (exchange->status != 0)
		return;
	evbuffer_drain(exchange->out, SIZE_MAX);
	if (is_rdap(&exchange->request)) {
		answer(exchange, rdap_error(exchange->out, status, why),
		    rdap_type);
		return;
	}
	evbuffer_add_printf(exchange->out, "%s\n", why);
	answer(exchange, status, text_type);
}

/* --- the registrar's answers */

/* Follow the messages of a stream, each behind its length, to see whether it
 * ends behind one: a registrar that was killed ends its connection, too. */
static void
follow(struct http_exchange *exchange, struct evbuffer *in)
{
	size_t len = evbuffer_get_length(in);
	struct evbuffer_ptr at;

	evbuffer_ptr_set(in, &at, 0, EVBUFFER_PTR_SET);
	while (len > 0) {
		uint8_t byte;
		if (exchange->left > 0) {
			size_t step = exchange->left < len ? exchange->left :
							     len;
			exchange->left -= (unsigned)step;
			len -= step;
			evbuffer_ptr_set(in, &at, step, EVBUFFER_PTR_ADD);
			continue;
		}
		evbuffer_copyout_from(in, &at, &byte, 1);
		evbuffer_ptr_set(in, &at, 1, EVBUFFER_PTR_ADD);
		len--;
		if (exchange->has_half)
			exchange->left = (unsigned)exchange->half << 8 | byte;
		exchange->half = byte;
		exchange->has_half = !exchange->has_half;
	}
}

static void
on_stream_data(void *arg, struct evbuffer *in)
{
	struct http_exchange *exchange = arg;

	if (evbuffer_get_length(in) == 0)
		return;
	if (evbuffer_get_length(exchange->out) >= EXCHANGE_HELD_MAX) {
		upstream_pause(exchange->call); /* until exchange_on_drained */
		return;
	}
	follow(exchange, in);
	evbuffer_add_buffer(exchange->out, in);
	if (exchange->status == 0) {
		begin_answer(exchange, 200, stream_type);
		add_header(exchange, "cache-control", "no-store");
	}
	ready(exchange, false);
}

/* A call has ended: say why, if there is no answer yet. */
static bool
is_answered(struct http_exchange *exchange, enum upstream_end how, size_t len)
{
	upstream_close(exchange->call);
	exchange->call = NULL;
	if (how == UPSTREAM_DOWN)
		refuse(exchange, 503, "The registrar cannot be reached.");
	else if (how == UPSTREAM_SILENT && len == 0)
		refuse(exchange, 504, "The registrar does not answer.");
	else if (len == 0)
		refuse(exchange, 502,
		    "The registrar closed the connection without an answer. "
		    "Does --server name its address 'listen: proxy'?");
	else
		return true;
	return false;
}

static void
on_stream_end(void *arg, struct evbuffer *in, enum upstream_end how)
{
	struct http_exchange *exchange = arg;
	size_t len = evbuffer_get_length(in);

	follow(exchange, in);
	evbuffer_add_buffer(exchange->out, in);
	if (!is_answered(exchange, how, exchange->status != 0 ? 1 : len))
		return;
	if (exchange->status == 0) {
		begin_answer(exchange, 200, stream_type);
		add_header(exchange, "cache-control", "no-store");
	}
	exchange->is_broken = how != UPSTREAM_DONE || exchange->left > 0 ||
	    exchange->has_half;
	ready(exchange, true);
}

/* /dns-query: wait for the end, to see whether there is one message only. */
static void
on_message_data(void *arg, struct evbuffer *in)
{
	struct http_exchange *exchange = arg;

	evbuffer_add_buffer(exchange->out, in);
	if (evbuffer_get_length(exchange->out) <= 2 + MESSAGE_MAX)
		return;
	upstream_close(exchange->call);
	exchange->call = NULL;
	refuse(exchange, 406,
	    "The answer is more than one message; use /dns-stream.");
}

static void
on_message_end(void *arg, struct evbuffer *in, enum upstream_end how)
{
	struct http_exchange *exchange = arg;
	uint8_t length[2] = { 0, 0 };

	evbuffer_add_buffer(exchange->out, in);
	size_t len = evbuffer_get_length(exchange->out);
	evbuffer_remove(exchange->out, length, sizeof length);
	size_t wanted = 2 + ((size_t)length[0] << 8 | length[1]);
	if (!is_answered(exchange, how, len < wanted ? 0 : len))
		return;
	if (len > wanted) {
		refuse(exchange, 406,
		    "The answer is more than one message; use /dns-stream.");
		return;
	}
	answer(exchange, 200, message_type);
}

/* --- requests for the registrar */

static bool
is_for_registrar(struct http_exchange *exchange, const char *type)
{
	const struct http_head *request = &exchange->request;

	if (strcasecmp(request->type, type) == 0 && !request->is_encoded)
		return true;
	refuse(exchange, 415,
	    type == message_type ?
		"The body has to be application/dns-message." :
		"The body has to be application/octet-stream.");
	return false;
}

static void
call(struct http_exchange *exchange, struct evbuffer *messages,
    void (*on_data)(void *arg, struct evbuffer *in),
    void (*on_end)(void *arg, struct evbuffer *in, enum upstream_end how))
{
	const struct web *web = exchange->web;
	/* We serve only clients that came by TLS or from this machine. The
	 * registrar takes PINs from both. */
	const struct net_client client = { exchange->client, .is_tls = true,
		.is_proxy = exchange->is_own_call };
	uint8_t header[PROXY_LEN_MAX];

	if (!exchange->has_called &&
	    exchange->host->n_calls >= WEB_HOST_CALLS_MAX) {
		refuse(exchange, 503,
		    "Your address has too many requests under way; try again.");
		return;
	}
	exchange->host->n_calls += !exchange->has_called;
	exchange->has_called = true;
	if (web->registrar.tls == NULL)
		evbuffer_prepend(messages, header,
		    proxy_header_write(header, &client));
	event_del(&exchange->deadline); /* the call has its own */
	exchange->call = upstream_call(web->base, &web->registrar, messages,
	    exchange->is_monitor ? WEB_MONITOR_S : WEB_ANSWER_S, on_data,
	    on_end, exchange);
	if (exchange->call == NULL)
		refuse(exchange, 503, "The registrar cannot be reached.");
}

/* Send one message, which is all that `message` has. */
static void
call_with_message(struct http_exchange *exchange, struct evbuffer *message)
{
	size_t len = evbuffer_get_length(message);
	const uint8_t length[2] = { (uint8_t)(len >> 8), (uint8_t)len };

	if (len < MESSAGE_HEADER) {
		refuse(exchange, 400, "A DNS message has at least 12 bytes.");
		return;
	}
	evbuffer_prepend(message, length, sizeof length);
	call(exchange, message, on_message_data, on_message_end);
}

/* Whether a message may stand in a URL, which proxies log. */
static bool
is_public_query(const uint8_t *bytes, size_t len)
{
	struct message query;

	return message_parse(&query, bytes, len) == OK &&
	    message_opcode(&query) == OPCODE_QUERY && query.tsig == 0 &&
	    message_option(&query, EDNS_OPTION_PIN).len == 0;
}

/* GET /dns-query?dns=... (RFC 8484 4.1). */
static void
get_message(struct http_exchange *exchange)
{
	static const char name[] = "dns=";
	const struct http_head *request = &exchange->request;
	const char *text = request->query_at == 0 ?
	    "" :
	    request->target + request->query_at;
	uint8_t message[REQUEST_TARGET_CAP];
	size_t len = 0;

	evbuffer_drain(exchange->body, SIZE_MAX); /* GET has none */
	if (strncmp(text, name, sizeof name - 1) != 0 ||
	    sodium_base642bin(message, sizeof message, text + sizeof name - 1,
		strlen(text) - (sizeof name - 1), NULL, &len, NULL,
		sodium_base64_VARIANT_URLSAFE_NO_PADDING) != 0) {
		refuse(exchange, 400,
		    "One dns= with a message in base64url is needed.");
	} else if (len >= MESSAGE_HEADER && !is_public_query(message, len)) {
		refuse(exchange, 403,
		    "GET is for queries without signature and PIN; send "
		    "other messages by POST.");
	} else {
		evbuffer_add(exchange->body, message, len);
		call_with_message(exchange, exchange->body);
	}
}

static void
dns_query(struct http_exchange *exchange)
{
	if (exchange->request.method != REQUEST_POST)
		get_message(exchange);
	else if (is_for_registrar(exchange, message_type))
		call_with_message(exchange, exchange->body);
}

/* Whether the body is a row of messages, each behind its length. */
static bool
is_row(struct evbuffer *body)
{
	size_t len = evbuffer_get_length(body);
	struct evbuffer_ptr at;
	uint8_t length[2];
	size_t done = 0;

	evbuffer_ptr_set(body, &at, 0, EVBUFFER_PTR_SET);
	while (len - done > sizeof length) {
		evbuffer_copyout_from(body, &at, length, sizeof length);
		size_t message = (size_t)length[0] << 8 | length[1];
		size_t step = sizeof length + message;
		if (message < MESSAGE_HEADER || step > len - done)
			return false;
		done += step;
		evbuffer_ptr_set(body, &at, step, EVBUFFER_PTR_ADD);
	}
	return len > 0 && done == len;
}

static void
dns_stream(struct http_exchange *exchange)
{
	if (exchange->request.method != REQUEST_POST)
		refuse(exchange, 405, "Only POST here.");
	else if (exchange->request.is_http10) /* it has no chunks */
		refuse(exchange, 505,
		    "Streams need HTTP/1.1. (nginx: proxy_http_version 1.1)");
	else if (!is_for_registrar(exchange, stream_type))
		return;
	else if (!is_row(exchange->body))
		refuse(exchange, 400,
		    "The body is not a row of DNS messages, each behind its "
		    "length.");
	else
		call(exchange, exchange->body, on_stream_data, on_stream_end);
}

/* --- pages */

static void
page(struct http_exchange *exchange)
{
	const struct http_head *request = &exchange->request;
	struct site_file file;

	if (!site_find(&file, exchange->web, request->target,
		request->accepts_gzip, exchange->out)) {
		refuse(exchange, 404, "There is no such page.");
		return;
	}
	bool is_known = file.tag[0] != '\0' &&
	    strstr(request->tags, file.tag) != NULL;
	begin_answer(exchange, is_known ? 304 : 200,
	    is_known ? NULL : file.type);
	add_header(exchange, "content-security-policy", file.policy);
	add_header(exchange, "cross-origin-opener-policy", "same-origin");
	add_header(exchange, "cache-control", "no-cache");
	add_header(exchange, "vary", "accept-encoding");
	if (file.tag[0] != '\0')
		add_header(exchange, "etag", file.tag);
	if (file.is_gzip && !is_known)
		add_header(exchange, "content-encoding", "gzip");
	if (is_known)
		evbuffer_drain(exchange->out, SIZE_MAX);
	ready(exchange, true);
}

/* --- RDAP */

static void on_rdap_end(void *arg, struct evbuffer *in, enum upstream_end how);

/* Do what a step of rdap.h has returned. */
static void
rdap_go_on(struct http_exchange *exchange, unsigned status)
{
	if (status == RDAP_ASK)
		call(exchange, exchange->out, on_message_data, on_rdap_end);
	else
		answer(exchange, status, rdap_type);
}

static void
on_rdap_end(void *arg, struct evbuffer *in, enum upstream_end how)
{
	struct http_exchange *exchange = arg;
	struct evbuffer *got = exchange->body;

	evbuffer_drain(got, SIZE_MAX);
	evbuffer_add_buffer(got, exchange->out);
	evbuffer_add_buffer(got, in);
	const struct blob answers = { evbuffer_pullup(got, -1),
		evbuffer_get_length(got) };
	if (is_answered(exchange, how, answers.len))
		rdap_go_on(exchange,
		    rdap_resume(&exchange->rdap, answers, exchange->out));
}

static void
rdap(struct http_exchange *exchange)
{
	const char *path = exchange->request.target + sizeof rdap_path - 1;

	rdap_go_on(exchange, rdap_begin(&exchange->rdap, path, exchange->out));
}

/* --- monitoring */

/* @return false: the request was refused. */
static bool
may_monitor(struct http_exchange *exchange)
{
	const struct web *web = exchange->web;
	bool may = web->n_monitors == 0 &&
	    net_address_is_loopback(&exchange->client);

	for (unsigned i = 0; i < web->n_monitors && !may; i++)
		may = network_has(&web->monitors[i],
		    net_address_host(&exchange->client));
	if (!may)
		refuse(exchange, 403,
		    "--metrics-for does not name your address.");
	return may;
}

static void
on_health_end(void *arg, struct evbuffer *in, enum upstream_end how)
{
	struct http_exchange *exchange = arg;

	evbuffer_add_buffer(exchange->out, in);
	if (!is_answered(exchange, how, evbuffer_get_length(exchange->out)))
		return;
	evbuffer_drain(exchange->out, SIZE_MAX);
	evbuffer_add_printf(exchange->out, "ok\n");
	answer(exchange, 200, text_type);
}

/* Is the registrar there? Ask it for the SOA of the root, which it refuses. */
static void
health(struct http_exchange *exchange)
{
	static const uint8_t query[] = { 0, 17, 0, 0, 0, 0, 0, 1, 0, 0, 0, 0, 0,
		0, 0, 0, 6, 0, 1 };

	if (!may_monitor(exchange))
		return;
	evbuffer_add(exchange->body, query, sizeof query);
	exchange->is_monitor = true;
	call(exchange, exchange->body, on_message_data, on_health_end);
}

/* Answer in the text format of Prometheus: our own metrics, behind what `out`
 * has. */
static void
answer_metrics(struct http_exchange *exchange)
{
	const struct web *web = exchange->web;

	evbuffer_add_printf(exchange->out,
	    "# HELP e164_web_clients Connections that are open.\n"
	    "# TYPE e164_web_clients gauge\n"
	    "e164_web_clients %u\n"
	    "# HELP e164_web_answers_total Answers by HTTP status.\n"
	    "# TYPE e164_web_answers_total counter\n",
	    web->n_clients);
	for (unsigned status = 0; status < WEB_STATUS_CAP; status++) {
		if (web->n_answers[status] > 0)
			evbuffer_add_printf(exchange->out,
			    "e164_web_answers_total{status=\"%u\"} %llu\n",
			    status, (unsigned long long)web->n_answers[status]);
	}
	answer(exchange, 200, "text/plain; version=0.0.4; charset=utf-8");
}

/* A registrar that is down is news for the monitor, not an error of ours. */
static void
on_metrics_end(void *arg, struct evbuffer *in, enum upstream_end how)
{
	static uint8_t text[MESSAGE_MAX];
	struct http_exchange *exchange = arg;
	struct writer w = writer_make(text, sizeof text);

	(void)how;
	evbuffer_add_buffer(exchange->out, in);
	upstream_close(exchange->call);
	exchange->call = NULL;
	evbuffer_drain(exchange->out, 2); /* the length */
	const struct blob message = { evbuffer_pullup(exchange->out, -1),
		evbuffer_get_length(exchange->out) };
	bool is_up = message.len > 0 && metrics_answer_read(&w, message);
	evbuffer_drain(exchange->out, SIZE_MAX);
	if (is_up)
		evbuffer_add(exchange->out, text, writer_len(&w));
	evbuffer_add_printf(exchange->out,
	    "# HELP e164d_up 1 if the registrar has told its metrics.\n"
	    "# TYPE e164d_up gauge\n"
	    "e164d_up %d\n",
	    is_up);
	answer_metrics(exchange);
}

static void
metrics(struct http_exchange *exchange)
{
	const struct blob query = metrics_query();
	const uint8_t length[2] = { 0, (uint8_t)query.len };

	if (!may_monitor(exchange))
		return;
	/* A registrar tells its metrics only to a proxy on its own machine. */
	if (exchange->web->registrar.tls != NULL) {
		answer_metrics(exchange);
		return;
	}
	evbuffer_drain(exchange->body, SIZE_MAX); /* GET has none */
	evbuffer_add(exchange->body, length, sizeof length);
	evbuffer_add(exchange->body, query.data, query.len);
	exchange->is_monitor = true;
	exchange->is_own_call = true;
	call(exchange, exchange->body, on_message_data, on_metrics_end);
}

/* --- the way of a request */

static const struct {
	const char *path;
	void (*answer)(struct http_exchange *exchange);
	size_t body_max;
} routes[] = {
	{ "/dns-query", dns_query, MESSAGE_MAX },
	{ "/dns-stream", dns_stream, STREAM_MAX },
	{ "/healthz", health, 0 },
	{ "/metrics", metrics, 0 },
	{ NULL, page, 0 },
};

/* Whether a host, with or without a port, is a name of ours. A page of another
 * site can make its own name lead here (DNS rebinding). */
static bool
is_ours(const struct web *web, const char *host)
{
	const char *end = host[0] == '[' ? strchr(host, ']') : NULL;
	size_t len = end != NULL ? (size_t)(end + 1 - host) :
				   strcspn(host, ":");

	for (unsigned i = 0; i < web->n_names; i++) {
		if (strlen(web->names[i]) == len &&
		    strncasecmp(web->names[i], host, len) == 0)
			return true;
	}
	return false;
}

/* Whether a page of ours sends this, or no page at all. */
static bool
is_own_page(const struct web *web, const struct http_head *request)
{
	const char *host = strstr(request->origin, "://");

	if (request->origin[0] == '\0')
		return true;
	/* A proxy may send its own name for Host. */
	return host != NULL &&
	    (web->is_behind_proxy ?
		    strncmp(request->origin, "https:", 6) == 0 &&
			is_ours(web, host + 3) :
		    strcasecmp(host + 3, request->host) == 0);
}

/* Find out who asks. @return false: the request was refused. */
static bool
may_ask(struct http_exchange *exchange)
{
	const struct web *web = exchange->web;
	const struct http_head *request = &exchange->request;

	if (!is_ours(web, request->host))
		refuse(exchange, 421,
		    "This is not the name of this server; --name sets one.");
	else if (!is_own_page(web, request) && !is_rdap(request))
		refuse(exchange, 403, "Pages of other sites may not ask here.");
	else if (web->is_behind_proxy &&
	    strcasecmp(request->scheme, "https") != 0)
		refuse(exchange, 403,
		    "Use HTTPS, or others can read PINs. (The proxy has to "
		    "send X-Forwarded-Proto.)");
	else if (web->is_behind_proxy &&
	    !net_address_parse_host(&exchange->client, request->client,
		strlen(request->client)))
		refuse(exchange, 400,
		    "The proxy has to send the client's address as the last "
		    "entry of X-Forwarded-For.");
	else
		return true;
	return false;
}

static void
on_deadline(int fd, short what, void *arg)
{
	struct http_exchange *exchange = arg;

	(void)fd;
	(void)what;
	refuse(exchange, 408, "The request took more than 10 s.");
}

void
exchange_init(struct http_exchange *exchange)
{
	exchange->body = evbuffer_new();
	exchange->out = evbuffer_new();
	if (exchange->body == NULL || exchange->out == NULL)
		check_fail("memory", "an exchange", __FILE__, __LINE__);
	event_assign(&exchange->deadline, exchange->web->base, -1, 0,
	    on_deadline, exchange);
}

void
exchange_fini(struct http_exchange *exchange)
{
	exchange->web->body_bytes -= exchange->n_body;
	if (exchange->host != NULL) {
		exchange->host->body_bytes -= exchange->n_body;
		exchange->host->n_calls -= exchange->has_called;
	}
	event_del(&exchange->deadline);
	upstream_close(exchange->call);
	rdap_fini(&exchange->rdap);
	evbuffer_free(exchange->body);
	evbuffer_free(exchange->out);
	exchange->call = NULL;
}

void
exchange_begin(struct http_exchange *exchange)
{
	const struct timeval limit = { .tv_sec = WEB_REQUEST_S };
	const struct http_head *request = &exchange->request;

	event_add(&exchange->deadline, &limit);
	if (request->status != 0) {
		refuse(exchange, request->status, request->why);
		return;
	}
	if (request->method == REQUEST_OTHER) {
		refuse(exchange, 405, "Only GET and POST here.");
		return;
	}
	if (!may_ask(exchange))
		return;
	exchange->host = &exchange->web
			      ->hosts[network_host_hash(&exchange->client,
					  exchange->web->seed) %
				  WEB_HOSTS];
	while (routes[exchange->route].path != NULL &&
	    strcmp(routes[exchange->route].path, request->target) != 0)
		exchange->route++;
	exchange->body_max = routes[exchange->route].body_max;
	if (request->method == REQUEST_POST && exchange->body_max == 0)
		refuse(exchange, 405, "Only GET here.");
	else if (request->body_len > exchange->body_max)
		refuse(exchange, 413, "The body is too long.");
}

void
exchange_add_body(struct http_exchange *exchange, const void *data, size_t len)
{
	struct web *web = exchange->web;

	if (exchange->status != 0)
		return; /* refused already */
	if (exchange->n_body + len > exchange->body_max) {
		refuse(exchange, 413, "The body is too long.");
		return;
	}
	if (web->body_bytes + len > WEB_BODIES_MAX ||
	    exchange->host->body_bytes + len > WEB_HOST_BODIES_MAX) {
		refuse(exchange, 503, "Too much is being sent; try again.");
		return;
	}
	evbuffer_add(exchange->body, data, len);
	exchange->n_body += len;
	web->body_bytes += len;
	exchange->host->body_bytes += len;
}

void
exchange_end_body(struct http_exchange *exchange)
{
	if (exchange->status != 0)
		return;
	if (is_rdap(&exchange->request))
		rdap(exchange);
	else
		routes[exchange->route].answer(exchange);
}

void
exchange_on_drained(struct http_exchange *exchange)
{
	if (exchange->call != NULL && exchange->status != 0 &&
	    evbuffer_get_length(exchange->out) < EXCHANGE_HELD_MAX)
		upstream_resume(exchange->call);
}

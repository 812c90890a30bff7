/*
 * Starts and stops the HTTP API, and passes connections from the relay to
 * libmicrohttpd.
 */
#include "e164d/http_server.h"

#include "base/check.h"
#include "base/sys/clock.h"
#include "base/xalloc.h"
#include "e164d/http_internal.h"
#include "e164d/ocn_quota.h"
#include "net/relay.h"

#include <poll.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

enum {
	/* The library's own limit must be out of reach: versions before 1.0
	 * deadlock when MHD_add_connection runs into it. */
	CONNECTIONS_MAX = 1 << 30,
	QUEUED_MAX = 32,      /* connections that the library has not seen */
	QUEUE_WAIT_MS = 2000, /* for a place among them */
	HEAD_MAX = 16 * 1024, /* bytes of a connection's buffers */
	IDLE_S = 10,          /* without a byte in either direction */
	DRAIN_MS = 2000,      /* for clients to read the last answers */
};

/* Take a connection, on the relay's thread. The library's queue is unbounded,
 * so a flood could use up all descriptors if the relay did not wait here. */
static void
give(void *arg, int fd, const struct net_client *client)
{
	struct http_server *server = arg;

	for (unsigned ms = 0; server->n_queued >= QUEUED_MAX; ms++) {
		if (ms == QUEUE_WAIT_MS) {
			close(fd);
			return;
		}
		(void)poll(NULL, 0, 1);
	}
	server->n_queued++;
	/* the library closes fd, even if it fails */
	if (MHD_add_connection(server->daemon, fd,
		(const struct sockaddr *)&client->address.storage,
		client->address.len) != MHD_YES)
		server->n_queued--;
}

/* Decode a path or parameter. %00 would cut it short, so such a text stays
 * encoded, and matches nothing. */
static size_t
unescape(void *arg, struct MHD_Connection *mhd, char *text)
{
	(void)arg;
	(void)mhd;
	return strstr(text, "%00") != NULL ? strlen(text) :
					     MHD_http_unescape(text);
}

static struct MHD_Daemon *
start_daemon(struct http_server *server)
{
	const unsigned flags = MHD_USE_EPOLL_INTERNAL_THREAD | MHD_USE_ITC |
	    MHD_ALLOW_SUSPEND_RESUME | MHD_USE_NO_LISTEN_SOCKET;
	struct MHD_OptionItem options[] = {
		{ MHD_OPTION_CONNECTION_LIMIT, CONNECTIONS_MAX, NULL },
		{ MHD_OPTION_CONNECTION_MEMORY_LIMIT, HEAD_MAX, NULL },
		{ MHD_OPTION_CONNECTION_TIMEOUT, IDLE_S, NULL },
		{ MHD_OPTION_STRICT_FOR_CLIENT, 1, NULL },
		{ MHD_OPTION_END, 0, NULL },
	};

	return MHD_start_daemon(flags, 0, NULL, NULL, http_dispatch, server,
	    MHD_OPTION_NOTIFY_COMPLETED, http_dispatch_end, server,
	    MHD_OPTION_NOTIFY_CONNECTION, http_connection_notify, server,
	    MHD_OPTION_UNESCAPE_CALLBACK, unescape, server, MHD_OPTION_ARRAY,
	    options, MHD_OPTION_END);
}

enum status
http_server_start(struct http_server **out, const struct conf *conf,
    struct service *service, struct pin_worker *pins, struct reason *reason)
{
	struct http_server *server = xcalloc(1, sizeof *server);
	const struct relay_config config = { .addresses = conf->http,
		.n = conf->n_http,
		.is_http = true,
		.give = give,
		.arg = server };
	enum status status = ERR_FULL;

	server->service = service;
	server->pins = pins;
	server->reader = publish_register(service->publish);
	ensure(server->reader !=
	    NULL); /* there are 256 query threads at most */
	publish_sleep(server->reader);
	unauth_table_init(&server->evictable);
	server->quotas = ocn_quotas_create(HTTP_CALLS_MAX, HTTP_CALLS_MAX);
	pthread_mutex_init(&server->mutex, NULL);
	http_server_configure(server, conf);
	json_object_seed(0); /* before several threads use jansson */
	server->daemon = start_daemon(server);
	if (server->daemon == NULL)
		reason_set(reason, "HTTP: cannot start libmicrohttpd");
	else
		status = relay_start(&server->relay, &config, reason);
	if (status == OK)
		*out = server;
	else
		http_server_stop(server);
	return status;
}

void
http_server_configure(struct http_server *server, const struct conf *conf)
{
	pthread_mutex_lock(&server->mutex);
	server->allow_query = conf->allow_query;
	pthread_mutex_unlock(&server->mutex);
}

void
http_server_stop(struct http_server *server)
{
	if (server == NULL)
		return;
	server->is_stopping = true;
	relay_stop(server->relay);
	/* MHD_stop_daemon aborts if a connection is suspended. The engine
	 * returns every request within ENGINE_TIMEOUT_MS. */
	while (server->n_suspended > 0)
		(void)poll(NULL, 0, 1);
	const uint64_t until_ms = clock_mono_ms() + DRAIN_MS;
	while (server->n_calls > 0 && clock_mono_ms() < until_ms)
		(void)poll(NULL, 0, 1);
	if (server->daemon != NULL)
		MHD_stop_daemon(server->daemon);
	ocn_quotas_destroy(server->quotas);
	publish_unregister(server->reader);
	pthread_mutex_destroy(&server->mutex);
	free(server);
}

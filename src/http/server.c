/*
 * Starts and stops the HTTP API, and runs libmicrohttpd ("the library") on the HTTP thread. The
 * relay (net/relay.h) accepts connections and handles TLS, and this file passes them to the
 * library.
 *
 * We do not use the library's own thread, because it stalls: after a full batch of 128 events from
 * epoll, it waits for more before it serves any. MHD_run never waits.
 */
#include "http/server.h"

#include "base/check.h"
#include "base/sys/clock.h"
#include "base/sys/duration.h"
#include "base/sys/log.h"
#include "base/sys/thread.h"
#include "base/xalloc.h"
#include "http/internal.h"
#include "net/relay.h"
#include "net/sockets.h"
#include "replica/intake/account_quota.h"
#include "serving/no_engine.h"

#include <errno.h>
#include <netinet/in.h>
#include <poll.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

enum {
	/* The library's own limit must be out of reach: versions before 1.0
	 * deadlock when MHD_add_connection runs into it. */
	CONNECTIONS_MAX = 1 << 30,
	QUEUED_MAX = 32,        /* accepted connections that wait for the HTTP thread */
	QUEUE_WAIT_MS = 2000,   /* the longest wait while QUEUED_MAX is reached */
	BUFFER_MIN = 36 * 1024, /* bytes of a connection's buffers */
	EVICTABLE_MAX = 2000,   /* evictable connections in each class (net/unauth.h) */
	ACCEPT_RETRY_MS = 100,  /* the pause after accept has failed */
	PROXY_SLOTS_MIN = 256,  /* concurrent handshakes of trusted proxies */
	DRAIN_MS = 2000,        /* how long clients get to read their answers at shutdown */
};

/* Each work queue runs up to `width` calls at once, but only `account_width` of one account, such
 * as a carrier. So the slow calls of one account cannot make the others wait. */
static const struct {
	const char *name;
	unsigned width;
	unsigned account_width;
} queues[HTTP_QUEUES] = {
	[QUEUE_PUBLIC] = { "api-public", 2, 1 },
	[QUEUE_READ] = { "api-read", 4, 1 },
	[QUEUE_CHANGE] = { "api-change", 4, 1 },
	[QUEUE_SETTING] = { "api-setting", 64, 8 }, /* these calls mostly wait for the cluster */
	/* An account may run one import or other bulk call (http_bulk_claim), and one more call. */
	[QUEUE_LONG] = { "call", 200, 2 },
};

/* A connection on its way to the HTTP thread. */
struct http_arrival {
	int fd;
	struct net_address address;
	STAILQ_ENTRY(http_arrival) entry;
};

/* Queue a new connection for the HTTP thread. This runs on the thread that accepted the connection,
 * and blocks while the queue is full. Otherwise a flood could use up all descriptors. */
static void
queue_connection(void *arg, int fd, const struct net_client *client)
{
	struct http_server *server = arg;

	for (unsigned ms = 0; server->n_queued >= QUEUED_MAX || server->is_stopping; ms++) {
		if (ms == QUEUE_WAIT_MS || server->is_stopping) {
			close(fd);
			return;
		}
		(void)poll(NULL, 0, 1);
	}
	struct http_arrival *arrival = xmalloc(sizeof *arrival);
	arrival->fd = fd;
	arrival->address = client->address;
	server->n_queued++;
	pthread_mutex_lock(&server->mutex);
	STAILQ_INSERT_TAIL(&server->arrivals, arrival, entry);
	pthread_mutex_unlock(&server->mutex);
	wakeup_signal(server->wakeup);
}

static bool
is_proxy(void *arg, const struct net_address *address)
{
	struct http_server *server = arg;

	pthread_mutex_lock(&server->mutex);
	const bool is_trusted = network_acl_has(&server->proxy_trusted, net_address_host(address));
	pthread_mutex_unlock(&server->mutex);
	return is_trusted;
}

static void
add_arrivals(struct http_server *server)
{
	/* Count the new connections here, because libmicrohttpd 1.0 and later report them only in
	 * the next MHD_run. */
	unsigned n_clients = server->n_connections;
	struct http_arrival *next;

	pthread_mutex_lock(&server->mutex);
	struct http_arrival *at = STAILQ_FIRST(&server->arrivals);
	STAILQ_INIT(&server->arrivals);
	pthread_mutex_unlock(&server->mutex);
	for (; at != NULL; at = next) {
		next = STAILQ_NEXT(at, entry);
		if (server->listener >= 0 && n_clients >= HTTP_SOCKET_CLIENTS_MAX) {
			const struct log_field fields[] = {
				log_number("clients", n_clients),
			};
			log_event(LOG_CONTROL_FULL, LOG_FIELDS(fields));
			close(at->fd);
		} else {
			/* the library closes fd, even if it fails */
			(void)MHD_add_connection(server->daemon, at->fd,
			    (const struct sockaddr *)&at->address.storage, at->address.len);
			n_clients++;
		}
		server->n_queued--;
		free(at);
	}
}

/* The HTTP thread. */
static void *
serve(void *arg)
{
	struct http_server *server = arg;
	const union MHD_DaemonInfo *info =
	    MHD_get_daemon_info(server->daemon, MHD_DAEMON_INFO_EPOLL_FD);
	struct pollfd fds[] = { { .fd = server->wakeup, .events = POLLIN },
		{ .fd = info->epoll_fd, .events = POLLIN } };

	while (!server->is_drained) {
		MHD_UNSIGNED_LONG_LONG ms;
		const int timeout_ms =
		    MHD_get_timeout(server->daemon, &ms) == MHD_YES ? (int)ms : -1;
		if (poll(fds, 2, http_revocation_timeout(server, timeout_ms)) > 0 &&
		    fds[0].revents != 0) {
			wakeup_clear(server->wakeup);
			add_arrivals(server);
		}
		http_revocation_sweep(server);
		http_turn_begin_round(server);
		(void)MHD_run(server->daemon);
		if (!TAILQ_EMPTY(&server->deferred))
			wakeup_signal(server->wakeup);
	}
	return NULL;
}

/* Decode a path or parameter. %00 would cut it short, so such a text stays
 * encoded, and matches nothing. */
static size_t
unescape(void *arg, struct MHD_Connection *mhd, char *text)
{
	(void)arg;
	(void)mhd;
	return strstr(text, "%00") != NULL ? strlen(text) : MHD_http_unescape(text);
}

/* Return the size of a connection's buffers, in bytes. The workarounds in framing.c rely on the
 * library mapping fresh pages for them. It does so only for more than 32 KiB and at least 4/3 of a
 * page (MHD_pool_create), and rounds the size up to whole pages. */
static intptr_t
buffer_len(void)
{
	const intptr_t two_pages = 2 * sysconf(_SC_PAGESIZE);

	return HTTP_HAS_WORKAROUNDS && two_pages > BUFFER_MIN ? two_pages : BUFFER_MIN;
}

static struct MHD_Daemon *
start_daemon(struct http_server *server)
{
	const unsigned flags = MHD_USE_EPOLL | MHD_ALLOW_SUSPEND_RESUME | MHD_USE_NO_LISTEN_SOCKET;
	struct MHD_OptionItem options[] = {
		{ MHD_OPTION_CONNECTION_LIMIT, CONNECTIONS_MAX, NULL },
		{ MHD_OPTION_CONNECTION_MEMORY_LIMIT, buffer_len(), NULL },
		{ MHD_OPTION_CONNECTION_TIMEOUT,
		    server->listener < 0 ? HTTP_IDLE_S : HTTP_LONG_IDLE_S, NULL },
		{ MHD_OPTION_STRICT_FOR_CLIENT, 1, NULL },
		{ MHD_OPTION_END, 0, NULL },
	};

	/* Refuse a library older than 1.0 if this build lacks the workarounds. It has the same
	 * soname, and would allow request smuggling. */
	if (!HTTP_HAS_WORKAROUNDS && MHD_get_version()[0] == '0')
		return NULL;
	return MHD_start_daemon(flags, 0, NULL, NULL, http_dispatch, server,
	    MHD_OPTION_NOTIFY_COMPLETED, http_dispatch_end, server, MHD_OPTION_NOTIFY_CONNECTION,
	    http_connection_notify, server,
#if HTTP_HAS_WORKAROUNDS
	    MHD_OPTION_URI_LOG_CALLBACK, http_inspect_head, server,
#endif
	    MHD_OPTION_UNESCAPE_CALLBACK, unescape, server, MHD_OPTION_ARRAY, options,
	    MHD_OPTION_END);
}

/* Create a server, and start its HTTP thread.
 * @param listener the Unix socket, which the server then owns, or -1 for a server on the network.
 * @return NULL, with reason, on failure. */
static struct http_server *
create(const struct http_env *env, int listener, struct reason *reason)
{
	struct http_server *server = xcalloc(1, sizeof *server);

	server->env = *env;
	server->listener = listener;
	server->exhaustion.listener = "the control socket";
	server->reader = publish_register(env->serving->publish);
	/* There is always room for this reader, because the query threads take at most 256 of the
	 * PUBLISH_READERS_MAX. */
	ensure(server->reader != NULL);
	publish_sleep(server->reader);
	unauth_table_init(&server->evictable);
	server->known = clients_create(EVICTABLE_MAX, 0);
	if (server->known == NULL)
		check_fail("memory", "HTTP clients", __FILE__, __LINE__);
	for (size_t i = 0; i < HTTP_QUEUES; i++) {
		server->queues[i] = work_queue_create(queues[i].name, WORK_NORMAL);
		work_queue_widen(server->queues[i], queues[i].width, queues[i].account_width);
	}
	server->wait_queue = work_queue_create("api-wait", WORK_NORMAL);
	server->wait_job = (struct work_item){ .run = http_check_waiting, .arg = server };
	pthread_mutex_init(&server->mutex, NULL);
	http_server_configure(server, env->serving->conf);
	json_object_seed(0); /* before several threads use jansson */
	server->daemon = start_daemon(server);
	TAILQ_INIT(&server->deferred);
	STAILQ_INIT(&server->arrivals);
	server->wakeup = wakeup_open();
	server->has_thread = server->daemon != NULL && server->wakeup >= 0 &&
	    thread_spawn(&server->thread, "http", serve, server) == 0;
	if (server->has_thread)
		return server;
	reason_set(reason, "HTTP: cannot start libmicrohttpd %s", MHD_get_version());
	http_server_stop(server);
	return NULL;
}

/*
 * Choose how many connections each class of evictable connections (net/unauth.h) may have, so that
 * all HTTP connections fit into the file descriptors that DNS does not need. Besides the calls with
 * a key, there are four groups of that size: two classes of evictable connections, and the waiting
 * calls of subscribers and of unauthenticated clients.
 * @param proxy_slots out: how many TLS handshakes of trusted proxies may run at once. They get the
 * remaining descriptors.
 */
static unsigned
count_evictable(const struct conf *conf, unsigned *proxy_slots)
{
	const unsigned n = descriptors_for_http(conf->tcp.tcp_clients) / FOR_TLS_CLIENT;
	const unsigned fixed = HTTP_CALLS_MAX + PROXY_SLOTS_MIN;

	*proxy_slots = PROXY_SLOTS_MIN;
	if (n < fixed + 4 * UNAUTH_MAX)
		return UNAUTH_MAX;
	if (n < fixed + 4 * EVICTABLE_MAX)
		return (n - fixed) / 4;
	*proxy_slots = n - HTTP_CALLS_MAX - 4 * EVICTABLE_MAX;
	return EVICTABLE_MAX;
}

enum status
http_server_start(struct http_server **out, const struct http_env *env, struct reason *reason)
{
	const struct conf *conf = env->serving->conf;
	struct http_server *server = create(env, -1, reason);
	enum status status = OK;

	if (server == NULL)
		return ERR_FULL;
	unsigned proxy_slots;
	server->evictable.max = count_evictable(conf, &proxy_slots);
	for (enum http_caller kind = 0; kind < CALLER_OPERATOR; kind++)
		server->quotas[kind] = account_quotas_create(
		    kind == CALLER_KEY ? HTTP_CALLS_MAX : server->evictable.max, 0);
	account_quotas_keep_half(server->quotas[CALLER_ANONYMOUS]);
	account_quotas_keep_half(server->quotas[CALLER_SUBSCRIBER]);
	server->key_unread = account_quotas_create(SIZE_MAX, HTTP_KEY_UNREAD_MAX);
	server->public_unread = account_quotas_create(SIZE_MAX, HTTP_PUBLIC_UNREAD_MAX);
	struct relay_config config = { .addresses = conf->http,
		.n = conf->n_http,
		.is_http = true,
		.flush_s = HTTP_LONG_IDLE_S,
		.clients = server->known,
		.give = queue_connection,
		.is_proxy = is_proxy,
		.proxy_slots = proxy_slots,
		.arg = server };
	if (config.n > 0)
		status = relay_start(&server->relays[0], &config, reason);
	config.addresses = conf->https;
	config.n = conf->n_https;
	config.tls = &env->serving->tls;
	if (config.n > 0 && status == OK)
		status = relay_start(&server->relays[1], &config, reason);
	if (status == OK)
		*out = server;
	else
		http_server_stop(server);
	return status;
}

enum status
http_server_start_socket(
    struct http_server **out, const struct http_env *env, struct reason *reason)
{
	int listener = -1;

	enum status status = control_socket_open(&listener, env->serving->conf->control, reason);
	if (status != OK)
		return status;
	*out = create(env, listener, reason);
	return *out != NULL ? OK : ERR_FULL;
}

int
http_server_listener(const struct http_server *server)
{
	return server->listener;
}

void
http_server_accept(struct http_server *server, int listener)
{
	/* The library needs an IP address for each connection, so give it 0.0.0.0. */
	const struct net_client client = { .address = { .storage.ss_family = AF_INET,
					       .len = sizeof(struct sockaddr_in) } };
	const int fd = accept4(listener, NULL, NULL, SOCK_CLOEXEC);

	if (fd < 0) {
		if (errno == EAGAIN || errno == EINTR || errno == ECONNABORTED)
			return;
		fd_exhaustion_failed(&server->exhaustion, errno);
		duration_sleep(ACCEPT_RETRY_MS);
		return;
	}
	fd_exhaustion_succeeded(&server->exhaustion);
	const uid_t uid = control_socket_uid(fd);
	if (uid != 0 && uid != geteuid()) {
		const struct log_field fields[] = { log_number("uid", uid),
			log_number("own_uid", geteuid()) };
		log_event(LOG_CONTROL_REFUSED, LOG_FIELDS(fields));
		close(fd);
	} else {
		queue_connection(server, fd, &client);
	}
}

void
http_server_configure(struct http_server *server, const struct conf *conf)
{
	pthread_mutex_lock(&server->mutex);
	server->allow_query = conf->allow_query;
	server->proxy_trusted = conf->proxy_trusted;
	memcpy(
	    server->proxy_user_header, conf->proxy_user_header, sizeof server->proxy_user_header);
	pthread_mutex_unlock(&server->mutex);
}

void
http_server_stop(struct http_server *server)
{
	if (server == NULL)
		return;
	server->is_stopping = true;
	for (size_t i = 0; i < 2; i++) {
		if (server->relays[i] != NULL)
			relay_end(server->relays[i]);
	}
	if (server->listener >= 0)
		(void)shutdown(server->listener, SHUT_RDWR);
	/* MHD_stop_daemon aborts if a connection is suspended. The engine
	 * returns every request within ENGINE_TIMEOUT_MS. */
	while (server->n_away > 0)
		(void)poll(NULL, 0, 1);
	const uint64_t until_ms = clock_mono_ms() + DRAIN_MS;
	while (server->n_calls > 0 && clock_mono_ms() < until_ms)
		(void)poll(NULL, 0, 1);
	if (server->has_thread) {
		server->is_drained = true;
		wakeup_signal(server->wakeup);
		pthread_join(server->thread, NULL);
		add_arrivals(server); /* so that the library closes them */
	}
	if (server->daemon != NULL)
		MHD_stop_daemon(server->daemon);
	for (size_t i = 0; i < 2; i++)
		relay_stop(server->relays[i]); /* delivers the last answers */
	clients_destroy(server->known);
	for (size_t i = 0; i < HTTP_QUEUES; i++)
		work_queue_destroy(server->queues[i]);
	work_queue_destroy(server->wait_queue);
	if (server->listener >= 0) {
		close(server->listener);
		(void)unlink(server->env.serving->conf->control);
	}
	if (server->wakeup >= 0)
		close(server->wakeup);
	for (enum http_caller kind = 0; kind < CALLER_OPERATOR; kind++)
		account_quotas_destroy(server->quotas[kind]);
	account_quotas_destroy(server->key_unread);
	account_quotas_destroy(server->public_unread);
	publish_unregister(server->reader);
	pthread_mutex_destroy(&server->mutex);
	free(server);
}

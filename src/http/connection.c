/*
 * Bounds the connections of the HTTP API. libmicrohttpd ("the library") would keep any client that
 * sends a byte now and then. So when there are too many connections, a new one evicts an old one
 * (net/unauth.h). A connection cannot be evicted while it carries a call (an HTTP request) that is
 * authenticated by a key, or that is admitted to a monitoring route of a registrar.
 *
 * A call that has a key, or whose connection is suspended while it waits, counts against the quota
 * of its account (its carrier, subscriber or network). The quota counts calls and not connections,
 * because one connection from a proxy carries the calls of many carriers. Callers with keys,
 * subscribers and unauthenticated clients have separate capacities, so no kind can crowd out
 * another.
 */
#include "http/internal.h"

#include "base/sys/clock.h"
#include "base/sys/thread.h"
#include "base/xalloc.h"
#include "replica/intake/account_quota.h"
#include "serving/no_engine.h"

#include <netinet/in.h>
#include <stdlib.h>
#include <string.h>

/* The calls that a subscriber may have in progress from one network. A browser makes fewer. */
enum { SUBSCRIBER_CALLS_MAX = 12 };

static void
remove_evictable(struct http_server *server, struct http_connection *connection)
{
	if (connection->is_evictable)
		unauth_table_leave(&server->evictable, &connection->unauth);
	connection->is_evictable = false;
}

static void
add_evictable(
    struct http_server *server, struct http_connection *connection, enum unauth_class class_)
{
	struct unauth_conn *victim = unauth_table_victim(&server->evictable, class_);

	if (victim != NULL) {
		struct http_connection *old = victim->owner;
		remove_evictable(server, old);
		old->is_evicted = true;
		(void)shutdown(old->fd, SHUT_RDWR); /* the library then closes the socket */
	}
	unauth_table_enter(&server->evictable, &connection->unauth, class_);
	connection->is_evictable = true;
}

static struct http_connection *
connection_create(struct MHD_Connection *mhd)
{
	struct http_connection *connection = xcalloc(1, sizeof *connection);
	struct net_address *client = &connection->client;
	const union MHD_ConnectionInfo *info;

	info = MHD_get_connection_info(mhd, MHD_CONNECTION_INFO_CLIENT_ADDRESS);
	client->len = info->client_addr->sa_family == AF_INET ? sizeof(struct sockaddr_in) :
								sizeof(struct sockaddr_in6);
	memcpy(&client->storage, info->client_addr, client->len);
	info = MHD_get_connection_info(mhd, MHD_CONNECTION_INFO_CONNECTION_FD);
	connection->fd = info->connect_fd;
	/* A Unix socket means that the client uses TLS: the relay (net/relay.h) decrypts the
	 * traffic, and passes it on through a socket pair. */
	struct net_address own = { .len = sizeof own.storage };
	connection->is_tls =
	    getsockname(connection->fd, (struct sockaddr *)&own.storage, &own.len) == 0 &&
	    own.storage.ss_family == AF_UNIX;
	connection->unauth.owner = connection;
	connection->unauth.key = client_key_of(&client->storage);
	return connection;
}

void
http_connection_notify(
    void *arg, struct MHD_Connection *mhd, void **state, enum MHD_ConnectionNotificationCode code)
{
	struct http_server *server = arg;

	if (code == MHD_CONNECTION_NOTIFY_STARTED) {
		server->n_connections++;
		struct http_connection *connection = connection_create(mhd);
		*state = connection;
		if (server->listener < 0)
			add_evictable(server, connection,
			    clients_is_known(server->known, &connection->unauth.key) ?
				UNAUTH_EXPECTED :
				UNAUTH_SPEAKING);
	} else if (*state != NULL) {
		remove_evictable(server, *state);
		free(*state);
		server->n_connections--;
	}
}

void
http_connection_refund(struct http_exchange *exchange)
{
	struct http_charge *charge = &exchange->charge;

	pthread_mutex_lock(&exchange->server->mutex);
	while (charge->n > 0)
		account_quotas_release(charge->quotas, charge->accounts[--charge->n], 0);
	pthread_mutex_unlock(&exchange->server->mutex);
}

static bool
charge_add(struct http_charge *charge, uint64_t account)
{
	if (!account_quotas_acquire(charge->quotas, account, 0))
		return false;
	charge->accounts[charge->n++] = account;
	return true;
}

/* Count a subscriber's call against two quotas. One is that of the client's network, because a
 * client can sign in for many telephone numbers. The other is that of the telephone number within
 * this network. If it covered all networks, the thief of a PIN could lock the subscriber out. */
static bool
charge_subscriber(struct http_charge *charge, const struct http_call *call)
{
	const uint64_t network = account_of_network(net_address_host(&call->client));
	const uint64_t own = call->account ^ network;

	return account_quotas_used(charge->quotas, own) < SUBSCRIBER_CALLS_MAX &&
	    charge_add(charge, own) && charge_add(charge, network);
}

/* Count a call against its account. If the call had to wait before its caller was identified, it
 * was counted against the client's network, and that charge is released first.
 * @return false if the quota is used up. */
static bool
charge_call(struct http_exchange *exchange)
{
	const struct http_call *call = &exchange->call;
	struct http_charge *charge = &exchange->charge;
	struct account_quotas *quotas = exchange->server->quotas[call->caller];
	bool is_charged;

	if (charge->n > 0 && charge->quotas == quotas)
		return true;
	http_connection_refund(exchange);
	pthread_mutex_lock(&exchange->server->mutex);
	charge->quotas = quotas;
	if (call->caller == CALLER_SUBSCRIBER)
		is_charged = charge_subscriber(charge, call);
	else
		is_charged = charge_add(charge, call->account);
	pthread_mutex_unlock(&exchange->server->mutex);
	if (!is_charged)
		http_connection_refund(exchange);
	return is_charged;
}

bool
http_connection_protect(struct http_exchange *exchange)
{
	struct http_server *server = exchange->server;
	struct http_connection *connection = exchange->connection;

	/* Refuse the call if its connection has been evicted, because the client would not learn
	 * the result of its change. */
	exchange->is_protected = !connection->is_evicted && charge_call(exchange);
	if (!exchange->is_protected)
		return false;
	remove_evictable(server, connection);
	if (!connection->is_known)
		clients_remember(
		    server->known, &connection->unauth.key, clock_mono_ms() + CLIENTS_KNOWN_MS);
	connection->is_known = true;
	return true;
}

/* Eviction does not close a suspended connection, so waiting calls need a limit of their own. */
bool
http_connection_may_wait(struct http_exchange *exchange)
{
	return exchange->server->listener >= 0 || charge_call(exchange);
}

/* The buffers of sockets and proxies drain in steps of megabytes, so a client
 * that reads steadily can look idle for minutes. */
void
http_connection_begin_answer(struct http_exchange *exchange)
{
	exchange->is_download = exchange->is_protected &&
	    (exchange->stream.bytes != NULL || exchange->unread != NULL) &&
	    strcmp(exchange->route->method, "GET") == 0;
	if (exchange->is_download)
		(void)MHD_set_connection_option(
		    exchange->mhd, MHD_CONNECTION_OPTION_TIMEOUT, (unsigned)HTTP_LONG_IDLE_S);
}

void
http_connection_end_answer(struct http_exchange *exchange)
{
	if (exchange->is_download)
		(void)MHD_set_connection_option(
		    exchange->mhd, MHD_CONNECTION_OPTION_TIMEOUT, (unsigned)HTTP_IDLE_S);
}

void
http_connection_release(struct http_exchange *exchange)
{
	/* Clients without a key cannot evict connections of the class UNAUTH_EXPECTED. */
	if (exchange->is_protected)
		add_evictable(exchange->server, exchange->connection, UNAUTH_EXPECTED);
}

void
http_connection_disown(struct http_exchange *exchange)
{
	http_connection_refund(exchange);
	if (exchange->is_protected)
		add_evictable(exchange->server, exchange->connection, UNAUTH_SPEAKING);
	exchange->is_protected = false;
}

void
http_connection_resume(struct http_server *server, struct MHD_Connection *mhd)
{
	MHD_resume_connection(mhd);
	/* Wake the HTTP thread ourselves, because an MHD_run that is in progress may swallow the
	 * library's own wake-up signal. */
	wakeup_signal(server->wakeup);
}

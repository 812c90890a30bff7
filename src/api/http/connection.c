/*
 * Bounds the connections of the HTTP API. The library would keep any client
 * that sends a byte now and then. Here a new connection evicts an old one
 * (net/unauth.h), unless that has a call with a key in progress. Such calls
 * have a quota per OCN. The quota counts calls and not connections, because one
 * connection from a proxy carries the calls of many carriers.
 */
#include "api/http/internal.h"

#include "base/sys/clock.h"
#include "base/sys/thread.h"
#include "base/xalloc.h"
#include "replica/intake/ocn_quota.h"

#include <netinet/in.h>
#include <stdlib.h>
#include <string.h>

static void
leave(struct http_server *server, struct http_connection *connection)
{
	if (connection->is_evictable)
		unauth_table_leave(&server->evictable, &connection->unauth);
	connection->is_evictable = false;
}

static void
enter(struct http_server *server, struct http_connection *connection,
    enum unauth_class class_)
{
	struct unauth_conn *victim = unauth_table_victim(&server->evictable,
	    class_);

	if (victim != NULL) {
		struct http_connection *old = victim->owner;
		leave(server, old);
		old->is_evicted = true;
		(void)shutdown(old->fd, SHUT_RDWR); /* the library closes it */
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
	client->len = info->client_addr->sa_family == AF_INET ?
	    sizeof(struct sockaddr_in) :
	    sizeof(struct sockaddr_in6);
	memcpy(&client->storage, info->client_addr, client->len);
	info = MHD_get_connection_info(mhd, MHD_CONNECTION_INFO_CONNECTION_FD);
	connection->fd = info->connect_fd;
	connection->unauth.owner = connection;
	connection->unauth.key = client_key_of(&client->storage);
	return connection;
}

void
http_connection_notify(void *arg, struct MHD_Connection *mhd, void **state,
    enum MHD_ConnectionNotificationCode code)
{
	struct http_server *server = arg;

	if (code == MHD_CONNECTION_NOTIFY_STARTED) {
		server->n_connections++;
		struct http_connection *connection = connection_create(mhd);
		*state = connection;
		if (server->listener < 0)
			enter(server, connection,
			    clients_is_known(server->known,
				&connection->unauth.key) ?
				UNAUTH_EXPECTED :
				UNAUTH_SPEAKING);
	} else if (*state != NULL) {
		leave(server, *state);
		free(*state);
		server->n_connections--;
	}
}

bool
http_connection_hold(struct http_exchange *exchange)
{
	struct http_server *server = exchange->server;
	struct http_connection *connection = exchange->connection;

	pthread_mutex_lock(&server->mutex);
	/* an evicted client would not learn the result of its change */
	exchange->has_quota = !connection->is_evicted &&
	    ocn_quotas_acquire(server->quotas, http_payer(&exchange->call), 1);
	pthread_mutex_unlock(&server->mutex);
	if (!exchange->has_quota)
		return false;
	leave(server, connection);
	if (!connection->is_known)
		clients_remember(server->known, &connection->unauth.key,
		    clock_mono_ms() + CLIENTS_KNOWN_MS);
	connection->is_known = true;
	return true;
}

/* Eviction does not close a suspended connection, so these need a limit of
 * their own. A host gets no more of them than it leaves for others. */
bool
http_connection_may_wait(struct http_exchange *exchange)
{
	struct http_server *server = exchange->server;

	if (exchange->has_quota || exchange->strangers != NULL ||
	    server->listener >= 0)
		return true;
	uint16_t *own =
	    &server->strangers_of[network_host_hash(&exchange->call.client, 0) %
		UNAUTH_BUCKETS];
	if (server->n_strangers + *own >= server->evictable.max)
		return false;
	server->n_strangers++;
	(*own)++;
	exchange->strangers = own;
	return true;
}

void
http_connection_release(struct http_exchange *exchange)
{
	if (exchange->strangers != NULL) {
		exchange->server->n_strangers--;
		(*exchange->strangers)--;
	}
	/* clients without a key cannot evict connections of this class */
	if (exchange->has_quota)
		enter(exchange->server, exchange->connection, UNAUTH_EXPECTED);
}

void
http_connection_disown(struct http_exchange *exchange)
{
	struct http_server *server = exchange->server;

	if (!exchange->has_quota)
		return;
	pthread_mutex_lock(&server->mutex);
	ocn_quotas_release(server->quotas, http_payer(&exchange->call), 1);
	pthread_mutex_unlock(&server->mutex);
	exchange->has_quota = false;
	enter(server, exchange->connection, UNAUTH_SPEAKING);
}

void
http_connection_resume(struct http_server *server, struct MHD_Connection *mhd)
{
	MHD_resume_connection(mhd);
	/* a running MHD_run may swallow the library's own signal */
	wakeup_signal(server->wakeup);
}

/*
 * A ticket is the handle of a deferred answer (net/ticket.h). Whatever clients send, a thread has
 * at most NET_TICKETS_MAX tickets, and one connection at most NET_CONN_TICKETS_MAX.
 */
#include "net/ticket.h"

#include "base/check.h"
#include "base/sys/clock.h"
#include "base/sys/thread.h"
#include "base/xalloc.h"
#include "net/tcp.h"
#include "net/udp.h"

#include <fcntl.h>
#include <netinet/in.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

struct net_ticket {
	struct tickets *tickets;
	void *arg;
	struct net_ticket *next_queued;
	enum net_transport transport;
	bool is_answered;
	bool is_detached; /* ticket_detach has already posted this ticket */
	/* For TCP: the connection, or NULL once it is closed or the answer has been given. `prev`
	 * and `next` link the tickets of that connection. */
	struct conn *conn;
	struct net_ticket *prev;
	struct net_ticket *next;
	struct net_address client;
	struct udp_target target; /* only for UDP */
};

enum status
tickets_init(struct tickets *tickets, struct udp *udp)
{
	*tickets = (struct tickets){ .udp = udp };
	tickets->wakeup = wakeup_open();
	if (tickets->wakeup < 0)
		return ERR_FULL;
	pthread_mutex_init(&tickets->mutex, NULL);
	tickets->last = &tickets->first;
	return OK;
}

void
tickets_fini(struct tickets *tickets)
{
	if (tickets->last == NULL)
		return;
	require(tickets->n == 0);
	pthread_mutex_destroy(&tickets->mutex);
	close(tickets->wakeup);
}

/* --- the queue */

void
net_post(struct net_ticket *ticket)
{
	struct tickets *tickets = ticket->tickets;

	pthread_mutex_lock(&tickets->mutex);
	bool was_empty = tickets->first == NULL;
	ticket->next_queued = NULL;
	*tickets->last = ticket;
	tickets->last = &ticket->next_queued;
	/* Signal under the mutex, so that the query thread cannot exit first. */
	if (was_empty)
		wakeup_signal(tickets->wakeup);
	pthread_mutex_unlock(&tickets->mutex);
}

struct net_ticket *
tickets_drain(struct tickets *tickets)
{
	wakeup_clear(tickets->wakeup);
	pthread_mutex_lock(&tickets->mutex);
	struct net_ticket *all = tickets->first;
	tickets->first = NULL;
	tickets->last = &tickets->first;
	pthread_mutex_unlock(&tickets->mutex);
	return all;
}

struct net_ticket *
ticket_next(const struct net_ticket *ticket)
{
	return ticket->next_queued;
}

void *
ticket_arg(const struct net_ticket *ticket)
{
	return ticket->arg;
}

/* --- TCP: the tickets of a connection */

static void
link_to_conn(struct net_ticket *ticket, struct conn *conn)
{
	ticket->conn = conn;
	ticket->prev = NULL;
	ticket->next = conn->tickets;
	if (conn->tickets != NULL)
		conn->tickets->prev = ticket;
	conn->tickets = ticket;
	conn->n_tickets++;
}

static void
unlink_from_conn(struct net_ticket *ticket)
{
	struct conn *conn = ticket->conn;

	if (conn == NULL)
		return;
	if (ticket->prev != NULL)
		ticket->prev->next = ticket->next;
	else
		conn->tickets = ticket->next;
	if (ticket->next != NULL)
		ticket->next->prev = ticket->prev;
	conn->n_tickets--;
	if (conn->detached == ticket)
		conn->detached = NULL;
	ticket->conn = NULL;
}

void
tickets_make_due(struct tickets *tickets, struct conn *conn)
{
	if (conn->is_due)
		return;
	conn->is_due = true;
	conn->next_due = tickets->due;
	tickets->due = conn;
}

struct conn *
tickets_due(struct tickets *tickets)
{
	struct conn *conn = tickets->due;

	if (conn == NULL)
		return NULL;
	tickets->due = conn->next_due;
	conn->is_due = false;
	return conn;
}

void
tickets_forget(struct tickets *tickets, struct conn *conn)
{
	if (conn->is_due) {
		struct conn **link = &tickets->due;
		while (*link != conn)
			link = &(*link)->next_due;
		*link = conn->next_due;
		conn->is_due = false;
	}
	if (conn->detached != NULL) {
		shutdown(conn->fd, SHUT_RDWR);
		ticket_detach(conn->detached);
	}
	while (conn->tickets != NULL)
		unlink_from_conn(conn->tickets);
}

void
ticket_detach(struct net_ticket *ticket)
{
	if (ticket->is_detached)
		return;
	ticket->is_detached = true;
	net_post(ticket);
}

/* --- defer, answer, release */

static struct net_address
client_of(const struct net_origin *origin)
{
	struct net_address client = { .len = sizeof client.storage };

	if (origin->transport == NET_TCP)
		client.storage = origin->conn->client;
	else
		memcpy(&client.storage, origin->header->msg_name, origin->header->msg_namelen);
	return client;
}

struct net_ticket *
net_defer(const struct net_origin *origin, void *arg)
{
	struct tickets *tickets = origin->tickets;

	if (tickets == NULL || tickets->n >= NET_TICKETS_MAX ||
	    (origin->conn != NULL && origin->conn->n_tickets >= NET_CONN_TICKETS_MAX))
		return NULL;
	struct net_ticket *ticket = xcalloc(1, sizeof *ticket);
	ticket->tickets = tickets;
	ticket->arg = arg;
	ticket->transport = origin->transport;
	ticket->client = client_of(origin);
	if (origin->transport == NET_TCP) {
		link_to_conn(ticket, origin->conn);
	} else {
		udp_target_set(&ticket->target, origin->fd, origin->header);
		tickets->n_udp++;
	}
	tickets->n++;
	return ticket;
}

struct net_ticket *
net_detach(const struct net_origin *origin, void *arg)
{
	require(origin->transport == NET_TCP && origin->conn->detached == NULL);
	struct net_ticket *ticket = net_defer(origin, arg);
	if (ticket != NULL)
		origin->conn->detached = ticket;
	return ticket;
}

int
net_detached_socket(const struct net_ticket *ticket)
{
	if (ticket->conn == NULL)
		return -1;
	return fcntl(ticket->conn->fd, F_DUPFD_CLOEXEC, 0);
}

void
net_reply(struct net_ticket *ticket, const uint8_t *out, size_t len)
{
	require(!ticket->is_answered);
	ticket->is_answered = true;
	if (ticket->transport == NET_UDP) {
		udp_queue(ticket->tickets->udp, &ticket->target, out, len);
	} else if (ticket->conn != NULL) {
		struct conn *conn = ticket->conn;
		conn_append(conn, out, len);
		/* Unlink the ticket now, so that the connection need not wait for net_release. */
		unlink_from_conn(ticket);
		tickets_make_due(ticket->tickets, conn);
	}
}

void
net_release(struct net_ticket *ticket)
{
	struct tickets *tickets = ticket->tickets;

	if (ticket->conn != NULL) {
		struct conn *conn = ticket->conn;
		unlink_from_conn(ticket);
		tickets_make_due(tickets, conn);
	}
	tickets->n--;
	tickets->n_udp -= ticket->transport == NET_UDP;
	free(ticket);
}

/* --- where a message came from */

enum net_transport
net_origin_transport(const struct net_origin *origin)
{
	return origin->transport;
}

bool
net_origin_is_tls(const struct net_origin *origin)
{
	return origin->transport == NET_TCP && origin->conn->relayed != NULL &&
	    origin->conn->relayed->is_tls;
}

bool
net_origin_is_private(const struct net_origin *origin)
{
	const struct net_address client = client_of(origin);
	struct net_address own = { .len = sizeof own.storage };

	if (origin->transport == NET_TCP && origin->conn->relayed != NULL)
		return origin->conn->relayed->is_tls;
	if (!net_address_is_loopback(&client))
		return false;
	if (origin->transport == NET_UDP && udp_arrived_at(&own.storage, origin->header))
		return net_address_is_loopback(&own);
	return getsockname(origin->fd, (struct sockaddr *)&own.storage, &own.len) == 0 &&
	    net_address_is_loopback(&own);
}

size_t
net_origin_host(const struct net_origin *origin, uint8_t out[16])
{
	const struct net_address client = client_of(origin);
	const struct blob host = net_address_host(&client);

	memcpy(out, host.data, host.len);
	return host.len;
}

struct client_key
net_origin_client(const struct net_origin *origin)
{
	if (origin->transport == NET_TCP)
		return origin->conn->key;
	const struct net_address client = client_of(origin);
	return client_key_of(&client.storage);
}

void
net_origin_trust(const struct net_origin *origin)
{
	struct clients *clients = origin->tickets->clients;

	if (clients == NULL || (origin->conn != NULL && origin->conn->is_known))
		return;
	const struct client_key key = net_origin_client(origin);
	clients_remember(clients, &key, clock_mono_ms() + CLIENTS_KNOWN_MS);
	if (origin->conn != NULL)
		origin->conn->is_known = true;
}

char *
net_ticket_format(char *out, size_t cap, const struct net_ticket *ticket)
{
	return net_address_format(out, cap, &ticket->client);
}

char *
net_origin_format(char *out, size_t cap, const struct net_origin *origin)
{
	const struct net_address client = client_of(origin);

	return net_address_format(out, cap, &client);
}

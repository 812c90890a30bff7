/*
 * Starts, reconfigures and stops the query threads. Sockets are opened before
 * the threads use them, so a start or a change either succeeds for every
 * address or changes nothing. One thread calls all functions except
 * net_counters.
 */
#include "net/net.h"

#include "base/check.h"
#include "base/sys/log.h"
#include "base/xalloc.h"
#include "net/clients.h"
#include "net/relay.h"
#include "net/sockets.h"
#include "net/thread.h"

#include <stdatomic.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

enum {
	CLIENTS_DEFAULT = 1024,
	IDLE_MS_DEFAULT = 10000,
	MESSAGE_MS_DEFAULT = 5000,
	WRITE_MS_DEFAULT = 5000,
	PORT_ATTEMPTS = 16, /* for port 0: tries to find one that is free for UDP and TCP */
};

struct net {
	struct net_service service;
	struct net_limits limits;
	struct clients *clients;
	size_t n_addresses;
	struct net_address addresses[NET_ADDRESSES_MAX];
	unsigned n_threads;
	struct thread **threads;
	bool is_running;     /* all threads have started */
	struct relay *relay; /* for DNS over TLS, or NULL */
	/* How many connections the relay has handed over. This selects the thread for the next
	 * one. */
	atomic_uint n_given;
};

/* Fill in defaults, and lower the number of TCP clients if the process may not open enough files.
 * @param fds_per_client the number of descriptors that one client needs. */
static struct net_limits
effective_limits(const struct net_limits *requested, unsigned fds_per_client)
{
	struct net_limits limits = *requested;

	if (limits.tcp_clients == 0)
		limits.tcp_clients = CLIENTS_DEFAULT;
	limits.tcp_clients = descriptors_for_clients(limits.tcp_clients, fds_per_client);
	if (limits.tcp_idle_ms == 0)
		limits.tcp_idle_ms = IDLE_MS_DEFAULT;
	if (limits.tcp_message_ms == 0)
		limits.tcp_message_ms = MESSAGE_MS_DEFAULT;
	if (limits.tcp_write_ms == 0)
		limits.tcp_write_ms = WRITE_MS_DEFAULT;
	return limits;
}

/* Check that the address is free for UDP and TCP. Port 0 is replaced by a port
 * that is free for both. */
static enum status
probe(struct net_address *address, struct reason *reason)
{
	enum status status = ERR_EXISTS;
	unsigned attempts = net_address_port(address) != 0 ? 1 : PORT_ATTEMPTS;

	for (unsigned i = 0; i < attempts && status == ERR_EXISTS; i++) {
		struct net_address candidate = *address;
		status = sockets_probe(NET_UDP, &candidate, reason);
		if (status == OK)
			status = sockets_probe(NET_TCP, &candidate, reason);
		if (status == OK)
			*address = candidate;
	}
	return status;
}

static enum status
create_thread(struct net *net, unsigned number, struct reason *reason)
{
	const struct thread_config config = { .service = &net->service,
		.limits = &net->limits,
		.clients = net->clients,
		.number = number };

	enum status status = thread_create(&net->threads[number], &config, reason);
	for (size_t i = 0; i < net->n_addresses && status == OK; i++)
		status = thread_listen(net->threads[number], &net->addresses[i], reason);
	return status;
}

enum status
net_start(struct net **out, const struct net_address *addresses, size_t n_addresses,
    unsigned threads, const struct net_service *service, const struct net_limits *limits,
    struct reason *reason)
{
	enum status status = ERR_FULL;

	require(n_addresses > 0 && n_addresses <= NET_ADDRESSES_MAX && threads > 0);
	struct net *net = xcalloc(1, sizeof *net);
	net->service = *service;
	net->limits = effective_limits(limits, 1);
	net->n_addresses = n_addresses;
	net->clients = clients_create(net->limits.tcp_clients, net->limits.tcp_per_address);
	net->threads = xcalloc(threads, sizeof(struct thread *));
	if (net->clients == NULL) {
		reason_set(reason, "no memory for query threads");
		goto out;
	}
	memcpy(net->addresses, addresses, n_addresses * sizeof addresses[0]);
	net->n_threads = threads;
	status = OK;
	for (size_t i = 0; i < n_addresses && status == OK; i++)
		status = probe(&net->addresses[i], reason);
	for (unsigned i = 0; i < threads && status == OK; i++)
		status = create_thread(net, i, reason);
	for (unsigned i = 0; i < threads && status == OK; i++)
		status = thread_start(net->threads[i], reason);
out:
	if (status == OK) {
		for (size_t i = 0; i < n_addresses; i++)
			sockets_warn(&net->addresses[i]);
		net->is_running = true;
		*out = net;
		return OK;
	}
	net_stop(net);
	return status;
}

/* --- TLS */

/* Distribute a relay's connections among the query threads, round-robin. */
static void
give_connection(void *arg, int fd, const struct net_client *client)
{
	struct net *net = arg;
	unsigned turn = atomic_fetch_add(&net->n_given, 1);

	thread_give(net->threads[turn % net->n_threads], fd, client);
}

enum status
net_start_tls(struct net *net, const struct net_address *addresses, size_t n, const struct tls *tls,
    struct reason *reason)
{
	const struct relay_config config = { .addresses = addresses,
		.n = n,
		.tls = tls,
		.clients = net->clients,
		.give = give_connection,
		.arg = net };

	require(n <= NET_ADDRESSES_MAX && net->relay == NULL);
	net->limits.tcp_clients = descriptors_for_clients(net->limits.tcp_clients, FOR_TLS_CLIENT);
	if (clients_limit(net->clients, net->limits.tcp_clients, net->limits.tcp_per_address) !=
	    OK) {
		reason_set(reason, "DNS over TLS: no memory");
		return ERR_FULL;
	}
	return relay_start(&net->relay, &config, reason);
}

void
net_trust(struct net *net, const struct net_address *addresses, size_t n)
{
	struct client_key keys[CLIENTS_TRUSTED_MAX] = { 0 };

	require(n <= CLIENTS_TRUSTED_MAX);
	for (size_t i = 0; i < n; i++)
		keys[i] = client_key_of(&addresses[i].storage);
	clients_trust(net->clients, keys, n);
}

struct net_address
net_bound_tls(const struct net *net, size_t i)
{
	return relay_bound(net->relay, i);
}

/* --- change */

static bool
is_among(const struct net_address *address, const struct net_address *list, size_t n)
{
	for (size_t i = 0; i < n; i++) {
		if (net_address_equal(address, &list[i]))
			return true;
	}
	return false;
}

/* Whether an address overlaps one at which we already listen, as 0.0.0.0:53 overlaps
 * 127.0.0.1:53. */
static bool
overlaps_ours(const struct net *net, const struct net_address *address)
{
	for (size_t i = 0; i < net->n_addresses; i++) {
		const struct net_address *own = &net->addresses[i];
		if (own->storage.ss_family == address->storage.ss_family &&
		    net_address_port(own) == net_address_port(address) &&
		    (sockets_is_wildcard(own) || sockets_is_wildcard(address)))
			return true;
	}
	return false;
}

static void
close_sockets(struct thread_sockets *sockets, size_t n)
{
	for (size_t i = 0; i < n; i++) {
		if (sockets[i].udp >= 0)
			close(sockets[i].udp);
		if (sockets[i].tcp >= 0)
			close(sockets[i].tcp);
	}
}

/* Open the sockets of one new address for all threads. Those of thread t go into sockets[t * step].
 * If any socket cannot be opened, none stays open. */
static enum status
open_for_all(const struct net *net, const struct net_address *address,
    struct thread_sockets *sockets, size_t step, struct reason *reason)
{
	struct net_address at = *address;

	/* Skip the probe if the address overlaps one of ours, because our own socket would make it
	 * fail. If another server has the address, sockets_open fails instead. */
	enum status status = overlaps_ours(net, &at) ? OK : probe(&at, reason);
	for (unsigned t = 0; t < net->n_threads; t++)
		sockets[t * step] = (struct thread_sockets){ at, -1, -1 };
	for (unsigned t = 0; t < net->n_threads && status == OK; t++) {
		struct thread_sockets *pair = &sockets[t * step];
		status = sockets_open(&pair->udp, NET_UDP, &at, reason);
		if (status == OK)
			status = sockets_open(&pair->tcp, NET_TCP, &at, reason);
	}
	for (unsigned t = 0; t < net->n_threads && status != OK; t++)
		close_sockets(&sockets[t * step], 1);
	return status;
}

/* Open the sockets of all addresses that are new.
 * @param sockets has NET_ADDRESSES_MAX elements for each thread. */
static enum status
open_new(const struct net *net, const struct net_address *addresses, size_t n,
    struct thread_sockets *sockets, size_t *n_new, struct reason *reason)
{
	enum status status = OK;

	*n_new = 0;
	for (size_t i = 0; i < n && status == OK; i++) {
		if (is_among(&addresses[i], net->addresses, net->n_addresses))
			continue;
		status =
		    open_for_all(net, &addresses[i], &sockets[*n_new], NET_ADDRESSES_MAX, reason);
		*n_new += status == OK;
	}
	for (unsigned t = 0; t < net->n_threads && status != OK; t++)
		close_sockets(&sockets[(size_t)t * NET_ADDRESSES_MAX], *n_new);
	return status;
}

/* Have the threads use the new sockets and close those that are no longer
 * wanted.
 * @param reason set if a thread has no memory for its sockets, or if this
 * machine does not have one of the addresses. */
static void
apply_change(struct net *net, const struct net_address *addresses, size_t n,
    const struct thread_sockets *sockets, size_t n_new, struct reason *reason)
{
	struct net_address removed[NET_ADDRESSES_MAX];
	size_t n_removed = 0;
	unsigned n_failed = 0;

	for (size_t i = 0; i < net->n_addresses; i++) {
		if (!is_among(&net->addresses[i], addresses, n))
			removed[n_removed++] = net->addresses[i];
	}
	for (unsigned t = 0; t < net->n_threads; t++) {
		struct thread_change change = { .limits = &net->limits,
			.add = &sockets[(size_t)t * NET_ADDRESSES_MAX],
			.n_add = n_new,
			.remove = removed,
			.n_remove = n_removed };
		n_failed += thread_apply(net->threads[t], &change) != OK;
	}
	for (size_t i = 0; i < n; i++) {
		char text[NET_ADDRESS_TEXT];
		if (is_among(&addresses[i], net->addresses, net->n_addresses) ||
		    sockets_is_local(&addresses[i]))
			continue;
		reason_set(reason,
		    "this machine does not have the address %s yet; e164d will answer there "
		    "once it appears",
		    net_address_format(text, sizeof text, &addresses[i]));
	}
	memcpy(net->addresses, addresses, n * sizeof addresses[0]);
	net->n_addresses = n;
	if (n_failed > 0)
		reason_set(reason,
		    "%u of %u threads had no memory to listen at the new addresses; only the other "
		    "threads answer there",
		    n_failed, net->n_threads);
}

enum status
net_change(struct net *net, const struct net_address *addresses, size_t n_addresses,
    const struct net_limits *limits, struct reason *reason)
{
	const struct net_limits new_limits =
	    effective_limits(limits, net->relay != NULL ? FOR_TLS_CLIENT : 1);
	size_t n_new = 0;

	require(n_addresses > 0 && n_addresses <= NET_ADDRESSES_MAX);
	reason->text[0] = '\0';
	struct thread_sockets *sockets =
	    xcalloc((size_t)net->n_threads * NET_ADDRESSES_MAX, sizeof sockets[0]);
	enum status status = open_new(net, addresses, n_addresses, sockets, &n_new, reason);
	if (status == OK) {
		status =
		    clients_limit(net->clients, new_limits.tcp_clients, new_limits.tcp_per_address);
		for (unsigned t = 0; t < net->n_threads && status != OK; t++)
			close_sockets(&sockets[(size_t)t * NET_ADDRESSES_MAX], n_new);
	}
	if (status == ERR_FULL)
		reason_set(reason, "no memory for sockets");
	if (status == OK) {
		net->limits = new_limits;
		apply_change(net, addresses, n_addresses, sockets, n_new, reason);
	}
	free(sockets);
	return status;
}

/* --- shutdown */

/* Signal all threads before joining any, so that they wait for their clients in
 * parallel. */
static void
stop_threads(struct net *net)
{
	unsigned n_dropped = 0;

	if (!net->is_running)
		return;
	for (unsigned i = 0; i < net->n_threads; i++)
		thread_stop(net->threads[i]);
	for (unsigned i = 0; i < net->n_threads; i++)
		n_dropped += thread_join(net->threads[i]);
	if (n_dropped > 0) {
		const struct log_field fields[] = { log_number("clients", n_dropped) };
		log_event(LOG_CLIENTS_DROPPED, LOG_FIELDS(fields));
	}
}

void
net_stop(struct net *net)
{
	if (net == NULL)
		return;
	if (net->relay != NULL)
		relay_end(net->relay);
	stop_threads(net);
	relay_stop(net->relay);
	for (unsigned i = 0; i < net->n_threads; i++)
		thread_destroy(net->threads[i]);
	clients_destroy(net->clients);
	free(net->threads);
	free(net);
}

struct net_address
net_bound(const struct net *net, size_t i)
{
	require(i < net->n_addresses);
	return net->addresses[i];
}

struct net_counters
net_counters(const struct net *net)
{
	struct net_counters sum = { .tcp_open = clients_open(net->clients) };

	for (unsigned i = 0; i < net->n_threads; i++) {
		const struct thread_counters *counters = thread_counters(net->threads[i]);
		sum.udp_received += counter_read(&counters->udp.received);
		sum.udp_sent += counter_read(&counters->udp.sent);
		sum.udp_dropped += counter_read(&counters->udp.dropped);
		sum.tcp_accepted += counter_read(&counters->tcp.accepted);
		sum.tcp_refused += counter_read(&counters->tcp.refused);
		sum.tcp_timed_out += counter_read(&counters->tcp.timed_out);
		sum.tcp_received += counter_read(&counters->tcp.received);
		sum.tcp_sent += counter_read(&counters->tcp.sent);
	}
	return sum;
}

/*
 * Inbound connections on the peer port, until they are authenticated. No input
 * is trusted before the key is known. Until then a connection has a short
 * timeout, a small frame limit and one of a few connection slots
 * (net/unauth.h). It ends in one of three ways:
 *
 *	messages: we return the greeting and hand it to peer.c
 *	an RPC:   its request goes to a dedicated thread, as a struct stream
 *	refused:  it lingers until the other end has read the reason
 *
 * Runs on the peers' thread.
 */
#include "cluster/peers_state.h"

#include "base/sys/clock.h"
#include "base/sys/log.h"
#include "base/xalloc.h"
#include "crypto/crypto.h"

#include <stdlib.h>
#include <string.h>
#include <unistd.h>

enum { REFUSED_MS = 1000 }; /* how long a client gets to read our refusal */

static void
close_unauth(struct connection *unauth)
{
	unauth_table_leave(&unauth->peers->unauth_table, &unauth->unauth);
	connection_close(unauth);
}

/* --- refusing. In the rest of this file, a handler returns false if it has closed the connection
 * or handed it over, so that the caller must not touch it again */

static void
log_refused(const struct connection *unauth, const char *why)
{
	struct net_address address = { .len = sizeof address.storage };
	char text[NET_ADDRESS_TEXT] = "unknown";

	if (getpeername(unauth->link.fd, (struct sockaddr *)&address.storage, &address.len) == 0)
		net_address_format(text, sizeof text, &address);
	struct log_field fields[] = { log_text("address", text), log_text("reason", why) };
	log_event(LOG_PEER_REFUSED, LOG_FIELDS(fields));
	counter_add(&unauth->peers->refused, 1);
}

/* Send a refusal and linger. If we closed the socket with the request unread,
 * the kernel would reset the connection and discard the refusal. */
static bool
refuse(struct connection *unauth, enum status status, const char *why)
{
	uint8_t body = (uint8_t)refusal_of(status);

	log_refused(unauth, why);
	link_put(&unauth->link, PEER_REFUSAL, (struct blob){ &body, 1 });
	if (link_flush(&unauth->link) != TLS_DONE) {
		close_unauth(unauth);
		return false;
	}
	unauth->link.tls->ops->finish(unauth->link.session);
	unauth->is_refused = true;
	connection_set_deadline(unauth, REFUSED_MS);
	return true;
}

/* --- the first frame: a greeting */

static bool
on_greeting(struct connection *unauth)
{
	struct peers *peers = unauth->peers;
	const struct peers_service *service = &peers->service;
	struct greeting greeting;
	enum status status =
	    unauth->type == PEER_GREETING ? greeting_read(&greeting, unauth->body) : ERR_MALFORMED;

	if (status == ERR_MALFORMED) {
		log_refused(unauth, "it sent no greeting");
		close_unauth(unauth);
		return false;
	}
	if (status != OK) {
		struct reason why;
		reason_set(&why,
		    "it supports cluster versions %u to %u, and this e164d %d to %d: upgrade one "
		    "minor release at a time",
		    greeting.software.range.min, greeting.software.range.max, VERSION_MIN,
		    VERSION_MAX);
		return refuse(unauth, status, why.text);
	}
	if (memcmp(greeting.cluster, peers->self.cluster, sizeof greeting.cluster) != 0)
		return refuse(unauth, ERR_NOT_OURS, "it belongs to another cluster");

	bool is_rpc = greeting.purpose == PEER_FOR_RPC;
	unauth->registrar = greeting.registrar;
	unauth->has_greeted = true;
	/* A joining registrar has no id yet. Its request carries an invitation instead. */
	if (greeting.registrar == 0 && is_rpc)
		return true;
	struct peer *peer = peer_find(peers, greeting.registrar, &unauth->key, &status);
	if (status == ERR_BUSY)
		return refuse(unauth, status, "it is temporarily fenced");
	if (peer == NULL && service->is_removed(service->arg, greeting.registrar))
		return refuse(unauth, ERR_STALE, "it was removed from the cluster");
	if (peer == NULL)
		return refuse(unauth, status, "its key is not known");
	if (is_rpc)
		return true;
	unauth_table_leave(&peers->unauth_table, &unauth->unauth);
	peer_self_greet(&peers->self, &unauth->link, PEER_FOR_MESSAGES);
	peer_up(peer, unauth, &greeting.software);
	connection_flush(unauth);
	return false;
}

/* --- the second frame of an RPC: its request */

struct served {
	struct peers *peers;
	struct link link;
	struct peer_rpc rpc;
	uint8_t request[];
};

/* Serve an RPC. This runs on a thread of its own. */
static void
serve(void *job, int stop)
{
	struct served *served = job;
	const struct peers_service *service = &served->peers->service;

	peer_self_greet(&served->peers->self, &served->link, PEER_FOR_MESSAGES);
	struct stream *stream = stream_from_link(&served->link, stop);
	service->serve(service->arg, stream, &served->rpc);
	stream_close(stream);
	sec_free(served);
}

static bool
on_request(struct connection *unauth)
{
	struct peers *peers = unauth->peers;
	const struct blob body = unauth->body;
	bool is_joining = unauth->registrar == 0;
	enum status status = OK;

	if (unauth->type != PEER_JOIN &&
	    (is_joining || (unauth->type != PEER_PULL && unauth->type != PEER_TRANSFER)))
		return refuse(unauth, ERR_REFUSED, "its request is unknown or only for members");
	if (!is_joining && peer_find(peers, unauth->registrar, &unauth->key, &status) == NULL)
		return refuse(unauth, status, "it is no longer in the cluster");
	struct served *served = xcalloc(1, sizeof *served + body.len);
	if (body.len > 0)
		memcpy(served->request, body.data, body.len);
	served->peers = peers;
	served->link = unauth->link;
	served->rpc = (struct peer_rpc){
		.key = unauth->key, .type = unauth->type, .request = { served->request, body.len }
	};
	connection_unwatch(unauth); /* the new thread may use the socket at once */
	if (stream_threads_run(&peers->threads, is_joining ? STREAM_OF_JOINER : STREAM_OF_PEER,
		&unauth->key, serve, served) != OK) {
		sec_free(served);
		connection_watch(unauth);
		return refuse(unauth, ERR_BUSY, "too many peer requests are in progress");
	}
	counter_add(&peers->served, 1);
	unauth_table_leave(&peers->unauth_table, &unauth->unauth);
	free(unauth);
	return false;
}

/* --- connection slots */

/* Give a connection a slot, evicting another one if necessary. */
static void
enter(struct connection *unauth, enum unauth_class class_)
{
	struct unauth_table *unauth_table = &unauth->peers->unauth_table;
	struct unauth_conn *replaced = unauth_table_victim(unauth_table, class_);

	if (replaced != NULL)
		close_unauth(replaced->owner);
	unauth_table_enter(unauth_table, &unauth->unauth, class_);
}

static bool
is_among(const struct client_key *client, const struct resolved *resolved)
{
	for (unsigned i = 0; i < resolved->n; i++) {
		const struct client_key key = client_key_of(&resolved->list[i].storage);
		if (memcmp(&key, client, sizeof key) == 0)
			return true;
	}
	return false;
}

/* Whether the connection comes from the network of a known member. */
static bool
is_expected(const struct connection *unauth)
{
	for (unsigned i = 0; i < PEERS_MAX; i++) {
		const struct peer *peer = &unauth->peers->peer[i];
		for (unsigned j = 0; j < ADDRESS_SOURCES; j++)
			if (is_among(&unauth->unauth.key, &peer->location[j].resolved))
				return true;
	}
	return false;
}

/* The client has started its handshake. */
static bool
on_first_bytes(struct connection *unauth)
{
	struct unauth_table *unauth_table = &unauth->peers->unauth_table;
	const enum unauth_class class_ = is_expected(unauth) ? UNAUTH_EXPECTED : UNAUTH_SPEAKING;

	if (!unauth_table_may_handshake(unauth_table, &unauth->unauth, class_, clock_mono_ms())) {
		log_refused(unauth, "there are too many TLS handshakes");
		close_unauth(unauth);
		return false;
	}
	unauth_table_leave(unauth_table, &unauth->unauth);
	enter(unauth, class_);
	return true;
}

/* --- events */

static void
on_ready(int fd, short what, void *arg)
{
	struct connection *unauth = arg;
	bool is_ours = true;

	(void)fd;
	connection_begin_turn(unauth, what);
	while (is_ours) {
		switch (connection_next(unauth)) {
		case CONNECTION_FIRST_BYTES:
			is_ours = on_first_bytes(unauth);
			break;
		case CONNECTION_SECURE:
		case CONNECTION_PARTIAL:
			break;
		case CONNECTION_FRAME:
			if (unauth->has_greeted)
				is_ours = on_request(unauth);
			else
				is_ours = on_greeting(unauth);
			break;
		case CONNECTION_FAILED:
			if (unauth->status != ERR_CLOSED)
				log_refused(unauth, unauth->why);
			close_unauth(unauth);
			return;
		case CONNECTION_WAITS:
			return;
		}
	}
}

static void
on_expired(int fd, short what, void *arg)
{
	struct connection *unauth = arg;

	(void)fd;
	(void)what;
	if (!unauth->is_refused)
		counter_add(&unauth->peers->timed_out, 1);
	close_unauth(unauth);
}

void
unauth_peer_accept(void *arg, int fd, const struct net_address *client)
{
	static const struct connection_callbacks callbacks = { on_ready, on_expired };
	struct peers *peers = arg;

	struct connection *unauth =
	    connection_open(peers->base, fd, peers->self.tls, TLS_SERVER, &callbacks);
	if (unauth == NULL)
		return;
	unauth->peers = peers;
	unauth->unauth.owner = unauth;
	unauth->unauth.key = client_key_of(&client->storage);
	enter(unauth, UNAUTH_SILENT);
}

void
unauth_table_close(struct peers *peers)
{
	for (unsigned i = 0; i < UNAUTH_CLASSES; i++)
		while (!TAILQ_EMPTY(&peers->unauth_table.list[i]))
			close_unauth(TAILQ_FIRST(&peers->unauth_table.list[i])->owner);
}

/*
 * A registrar that need not follow the protocol.
 */
#include "unit/cluster/raw_peer.h"

#include "base/check.h"
#include "unit/cluster/peer_end.h"

#include <poll.h>
#include <string.h>

enum { TIMEOUT_MS = 180000 };

static void
await(struct link *link, short events)
{
	struct pollfd fd = { .fd = link->fd, .events = events };

	if (poll(&fd, 1, TIMEOUT_MS) != 1)
		never("waiting for a registrar took too long");
}

/* @return false: the call need not be repeated. */
static bool
await_turn(struct link *link, enum tls_result result)
{
	if (result == TLS_WANT_READ)
		await(link, POLLIN);
	if (result == TLS_WANT_WRITE)
		await(link, POLLOUT);
	return result == TLS_WANT_READ || result == TLS_WANT_WRITE;
}

void
raw_peer_begin(struct link *link, const struct tls *tls, const struct net_address *address)
{
	int fd = -1;

	if (link_dial(&fd, address) != OK || link_open(link, fd, tls, TLS_CLIENT) != OK)
		never("a connection");
	link->max = PEER_BODY_MAX;
	await(link, POLLOUT);
	if (link_connected(link) != 0)
		never("a connection");
	(void)tls->ops->handshake(link->session);
}

bool
raw_peer_handshake(struct link *link)
{
	enum tls_result result = link->tls->ops->handshake(link->session);

	while (await_turn(link, result))
		result = link->tls->ops->handshake(link->session);
	return result == TLS_DONE;
}

void
raw_peer_connect(struct link *link, const struct tls *tls, const struct net_address *address)
{
	raw_peer_begin(link, tls, address);
	(void)raw_peer_handshake(link);
}

bool
raw_peer_send(struct link *link, const void *data, size_t len)
{
	const uint8_t *at = data;
	enum tls_result result = TLS_DONE;

	while (len > 0) {
		size_t put = 0;
		result = link->tls->ops->write(link->session, at, len, &put);
		at += put;
		len -= put;
		if (result != TLS_DONE && !await_turn(link, result))
			return false;
	}
	return true;
}

bool
raw_peer_read(struct link *link, void *data, size_t len)
{
	uint8_t *at = data;

	while (len > 0) {
		size_t got = 0;
		enum tls_result result = link->tls->ops->read(link->session, at, len, &got);
		at += got;
		len -= got;
		if (result != TLS_DONE && !await_turn(link, result))
			return false;
	}
	return true;
}

void
raw_peer_greet(struct link *link, uint32_t registrar, enum peer_purpose purpose)
{
	struct greeting greeting = {
		.software.range = software_own.range, .registrar = registrar, .purpose = purpose
	};
	uint8_t frame[PEER_HEAD + GREETING_MAX];

	memcpy(greeting.cluster, peer_end_cluster, sizeof greeting.cluster);
	peer_head_write(frame, PEER_GREETING, GREETING_LEN);
	greeting_write(frame + PEER_HEAD, &greeting);
	(void)raw_peer_send(link, frame, PEER_HEAD + GREETING_LEN);
}

enum status
raw_peer_receive(struct link *link, enum peer_frame *type, struct blob *body)
{
	for (;;) {
		enum status status = link_next(link, type, body);
		if (status != ERR_NOT_FOUND)
			return status;
		enum tls_result result = link_fill(link);
		if (result != TLS_DONE && !await_turn(link, result))
			return ERR_CLOSED;
	}
}

enum status
raw_peer_answer(struct link *link)
{
	enum peer_frame type = PEER_REFUSAL;
	struct blob body = { 0 };

	enum status status = raw_peer_receive(link, &type, &body);
	if (status != OK || type == PEER_GREETING)
		return status;
	return refusal_read(body);
}

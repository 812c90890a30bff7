/*
 * Ends the calls of a key that is revoked, rotated or expired, and those of a
 * session that has ended. The checks run on the HTTP thread. What happens
 * depends on how far a call has come:
 *
 *	its body arrives   the rest is discarded, and the answer is 401
 *	it is in a queue   its route does not begin, and the answer is 401
 *	it reads or waits  it is canceled, and the answer is 401
 *	it changes         it is canceled, but keeps its answer: the change may
 *	                   be durable. The leader checks the key of each request
 *	it streams         the connection is closed
 *
 * No connection is closed before its answer has begun, because a proxy would
 * take that for a failure of the registrar.
 */
#include "http/internal.h"

#include "base/sys/clock.h"
#include "serving/no_engine.h"

#include <string.h>

enum { SWEEP_MS = 250 }; /* how often all calls are checked if no key changes */

void
http_revocation_watch(struct http_exchange *exchange)
{
	LIST_INSERT_HEAD(&exchange->server->watched, exchange, watch_entry);
	exchange->is_watched = true;
}

void
http_revocation_forget(struct http_exchange *exchange)
{
	if (exchange->is_watched)
		LIST_REMOVE(exchange, watch_entry);
	exchange->is_watched = false;
}

/* Get the registry's keys. Call release_keys afterwards, even after a failure.
 * @return NULL if there is no current zone. Calls can then neither read nor change anything. */
static const struct keyring *
acquire_keys(struct http_server *server)
{
	publish_wake(server->reader);
	if (publish_acquire(server->reader) == NULL)
		return NULL;
	return publish_keyring(server->reader);
}

static void
release_keys(struct http_server *server)
{
	publish_release(server->reader);
	publish_sleep(server->reader);
}

static bool
is_revoked(struct http_exchange *exchange, const struct keyring *keyring)
{
	if (keyring != NULL && !http_is_caller_valid(&exchange->call, keyring))
		exchange->is_revoked = true;
	return exchange->is_revoked;
}

static bool
is_read(const struct http_exchange *exchange)
{
	return strcmp(exchange->route->method, "GET") == 0;
}

void
http_refuse_revoked(struct http_call *call)
{
	http_refuse(call, 401, ERROR_CODE_BAD_SIGNATURE, NULL,
	    "the key or the session became invalid during the call");
}

/* Replace the answer with 401. Stop counting the call against its account's limits on bulk calls
 * and on calls in progress, because the account's other keys may need that capacity at once. */
static void
refuse(struct http_exchange *exchange)
{
	struct http_call *call = &exchange->call;

	http_answer_drop(exchange);
	http_refuse_revoked(call);
	if (call->upload != NULL)
		(void)fclose(call->upload);
	call->upload = NULL;
	http_bulk_release(exchange);
	http_connection_disown(exchange);
	http_revocation_forget(exchange);
}

bool
http_revocation_check(struct http_exchange *exchange)
{
	if (!exchange->is_watched || exchange->stream.bytes != NULL ||
	    (exchange->has_run && !is_read(exchange)))
		return true;
	if (is_revoked(exchange, acquire_keys(exchange->server)))
		refuse(exchange);
	release_keys(exchange->server);
	return !exchange->is_revoked;
}

/* End a call whose credentials are no longer valid. A call that is on another thread is left alone:
 * it sees that http_is_canceled is true, and returns by itself. */
static void
end_call(struct http_exchange *exchange)
{
	if (exchange->is_answered) {
		if (exchange->stream.bytes != NULL || exchange->unread != NULL)
			(void)shutdown(exchange->connection->fd, SHUT_RDWR);
		http_connection_disown(exchange);
		http_revocation_forget(exchange);
	} else if (exchange->is_admitted && !exchange->has_run) {
		refuse(exchange);
	}
}

void
http_revocation_sweep(struct http_server *server)
{
	struct http_exchange *next;

	if (LIST_EMPTY(&server->watched))
		return;
	const struct keyring *keyring = acquire_keys(server);
	const uint64_t now_ms = clock_mono_ms();
	if ((uintptr_t)keyring != server->swept_keyring || now_ms >= server->swept_ms + SWEEP_MS) {
		server->swept_keyring = (uintptr_t)keyring;
		server->swept_ms = now_ms;
		for (struct http_exchange *at = LIST_FIRST(&server->watched); at != NULL;
		    at = next) {
			next = LIST_NEXT(at, watch_entry);
			if (is_revoked(at, keyring))
				end_call(at);
		}
	}
	release_keys(server);
}

int
http_revocation_timeout(const struct http_server *server, int timeout_ms)
{
	if (LIST_EMPTY(&server->watched) || (timeout_ms >= 0 && timeout_ms < SWEEP_MS))
		return timeout_ms;
	return SWEEP_MS;
}

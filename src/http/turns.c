/*
 * Shares the HTTP thread fairly among the accounts, such as carriers. In each round (one MHD_run),
 * libmicrohttpd serves every connection that is ready, and a change needs several rounds. So a
 * client with many connections would delay all others, even if each of its calls were refused.
 * Therefore an account gets a limited number of answers in a round. Its other answers are deferred,
 * which also holds up the next requests on their connections.
 */
#include "http/internal.h"

#include "serving/no_engine.h"

#include <string.h>

/* The answers that one account gets in a round. Deferring an answer takes several system calls, so
 * this is above the number of connections that an ordinary SIP server has. */
enum { ROUND_ANSWERS_MAX = 64 };

static bool
take_turn(struct http_exchange *exchange)
{
	struct http_server *server = exchange->server;
	uint8_t *n = &server->n_answers[exchange->call.account % HTTP_TURN_BUCKETS];

	/* Never defer an answer if its connection must be closed. Deferring suspends the
	 * connection, and a suspended connection cannot be closed. */
	exchange->has_turn = exchange->connection->is_evicted || server->is_stopping;
	if (*n < ROUND_ANSWERS_MAX) {
		++*n;
		exchange->has_turn = true;
	}
	return exchange->has_turn;
}

bool
http_turn_await(struct http_exchange *exchange)
{
	struct http_server *server = exchange->server;

	if (exchange->has_turn || exchange->stream.bytes != NULL)
		return true;
	/* Increment n_away before take_turn reads is_stopping. http_server_stop sets is_stopping
	 * before it reads n_away, so at least one of the two threads sees the other's write. */
	server->n_away++;
	if (take_turn(exchange)) {
		server->n_away--;
		return true;
	}
	MHD_suspend_connection(exchange->mhd);
	TAILQ_INSERT_TAIL(&server->deferred, exchange, deferred_entry);
	return false;
}

void
http_turn_begin_round(struct http_server *server)
{
	struct http_exchange *next;

	memset(server->n_answers, 0, sizeof server->n_answers);
	for (struct http_exchange *at = TAILQ_FIRST(&server->deferred); at != NULL; at = next) {
		next = TAILQ_NEXT(at, deferred_entry);
		if (!take_turn(at))
			continue;
		TAILQ_REMOVE(&server->deferred, at, deferred_entry);
		MHD_resume_connection(at->mhd);
		server->n_away--;
	}
}

/*
 * Bounds the memory that slow readers occupy, on the HTTP thread. An answer stays
 * in memory until the client has read it, so large answers count against a quota
 * of their account. The number of connections bounds the small ones.
 */
#include "http/internal.h"

#include "replica/intake/account_quota.h"
#include "serving/no_engine.h"

#include <string.h>

enum { SMALL_ANSWER_MAX = 32 * 1024 }; /* bytes */

/* Whether a finished answer may be replaced with an error. An error promises that nothing has
 * changed, so it must not replace the result of a change. */
static bool
may_refuse_answer(const struct http_exchange *exchange)
{
	return strcmp(exchange->route->method, "GET") == 0 || exchange->route->mode == HTTP_READ ||
	    exchange->call.is_dry_run;
}

void
http_unread_charge(struct http_exchange *exchange)
{
	struct http_server *server = exchange->server;
	struct account_quotas *quotas =
	    exchange->is_protected ? server->key_unread : server->public_unread;

	if (exchange->answer_len <= SMALL_ANSWER_MAX || exchange->unread != NULL ||
	    exchange->call.caller == CALLER_OPERATOR || !may_refuse_answer(exchange))
		return;
	pthread_mutex_lock(&server->mutex);
	if (account_quotas_acquire(quotas, exchange->call.account, exchange->answer_len))
		exchange->unread = quotas;
	pthread_mutex_unlock(&server->mutex);
	if (exchange->unread != NULL)
		return;
	http_answer_drop(exchange);
	http_refuse(&exchange->call, 429, ERROR_CODE_BUSY, NULL,
	    "too many large answers are waiting to be read: try again, or ask for less");
}

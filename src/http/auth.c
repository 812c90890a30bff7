/*
 * Decides whether a caller may use a route. credentials.c finds out who the caller is. Callers
 * without a key are subject to allow-query.
 */
#include "http/internal.h"

#include "base/sys/log.h"
#include "serving/no_engine.h"

#define HIDDEN_CLIENT_ADVICE                                                                       \
	"the registry is closed, and a proxy hides this client's address: list the proxy in "      \
	"proxy.trusted, and have it set X-Forwarded-For"

bool
http_is_registry_open(const struct http_call *call)
{
	struct http_server *server = call->exchange->server;

	pthread_mutex_lock(&server->mutex);
	const bool is_closed =
	    network_acl_is_closed(serving_query_acl(call->serving, &server->allow_query));
	pthread_mutex_unlock(&server->mutex);
	return !is_closed;
}

static bool
has_allow_query(const struct http_call *call)
{
	struct http_server *server = call->exchange->server;

	pthread_mutex_lock(&server->mutex);
	const bool is_set = server->allow_query.is_set;
	pthread_mutex_unlock(&server->mutex);
	return is_set;
}

/* Whether the client may look up numbers without a key. */
static bool
may_query(const struct http_call *call)
{
	struct http_server *server = call->exchange->server;

	if (call->is_client_hidden && !http_is_registry_open(call))
		return false;
	pthread_mutex_lock(&server->mutex);
	const struct network_acl *acl = serving_query_acl(call->serving, &server->allow_query);
	const bool is_allowed =
	    !acl->is_set || network_acl_has(acl, net_address_host(&call->client));
	pthread_mutex_unlock(&server->mutex);
	return is_allowed;
}

/* Identify a client of the Unix socket as the operator. The header field E164-Person names the
 * person behind sudo, and is trusted without proof. Only root and the user of e164d can connect,
 * and they could write any name into the journal themselves. */
static void
identify_operator(struct http_call *call)
{
	const char *person = http_header(call, "E164-Person");

	call->caller = CALLER_OPERATOR;
	call->grants = ~0u;
	call->account = ACCOUNT_AUTHORITY;
	call->is_local = call->is_private = true;
	call->actor = (struct actor){ .role = ROLE_AUTHORITY,
		.uid = control_socket_uid(call->exchange->connection->fd) };
	actor_set_local_user(
	    &call->actor, person != NULL ? person : "", call->serving->conf->registrar);
	const struct log_field fields[] = { log_number("uid", call->actor.uid),
		log_text("what", call->exchange->route->path) };
	log_event(LOG_CONTROL_CALL, LOG_FIELDS(fields));
}

static bool
refuse_and_log(
    struct http_call *call, unsigned status, enum error_code error_code, const char *text)
{
	http_log_refusal(call, error_code, text);
	return http_refuse(call, status, error_code, NULL, "%s", text);
}

static unsigned
find_grants(const struct http_call *call)
{
	const enum key_scope scope = call->exchange->scope;
	unsigned grants = GRANT_NOTHING;

	if (call->is_local)
		grants |= GRANT_LOOPBACK;
	if (call->caller == CALLER_SUBSCRIBER)
		grants |= GRANT_PIN;
	if (call->caller != CALLER_KEY)
		return may_query(call) ? grants | GRANT_QUERY : grants;
	grants |= GRANT_KEY | GRANT_QUERY;
	if (call->actor.role == ROLE_TRANSFER)
		return grants;
	grants |= GRANT_READ;
	if (scope <= KEY_SCOPE_CHANGE)
		grants |= GRANT_CHANGE;
	if (scope <= KEY_SCOPE_PORT)
		grants |= GRANT_PORT;
	if (scope == KEY_SCOPE_ALL)
		grants |= GRANT_ALL;
	if (call->actor.role == ROLE_AUTHORITY)
		grants |= GRANT_READER;
	if (call->actor.role == ROLE_AUTHORITY && scope == KEY_SCOPE_ALL)
		grants |= GRANT_AUTHORITY;
	return grants;
}

/* Return the error text for a caller who lacks the right to use a route. */
static const char *
describe_need(const struct http_call *call, enum http_right right)
{
	const unsigned needed = right;

	if ((needed & GRANT_QUERY) && call->is_client_hidden)
		return HIDDEN_CLIENT_ADVICE "; or use a key";
	if (needed & GRANT_QUERY)
		return "allow-query does not list this address: use a key";
	if (call->caller == CALLER_ANONYMOUS)
		return "this needs a key: " BASIC_ADVICE ", or sign in";
	if (right == HTTP_OPERATOR)
		return "only the operator may do this: run e164ctl on the registrar's machine, "
		       "without --server";
	if (call->caller == CALLER_SUBSCRIBER)
		return "a subscriber may not do this: ask your carrier";
	if (needed & GRANT_READ)
		return "this needs a key of a carrier, the authority or a reader";
	if (needed & GRANT_READER)
		return "this needs a key of the authority or of a reader";
	if (call->only_reads)
		return "this key may only read";
	if (needed & GRANT_PORT)
		return "this key changes numbers; ports, orders and port codes need one with "
		       "scope=port or scope=all";
	if (needed & GRANT_ALL)
		return "this key changes numbers; releases, keys and the carrier's settings need "
		       "one with scope=all";
	return "this needs a key of the authority";
}

/* A secondary ignores credentials, so that a client can fail over to it from a registrar. It
 * refuses with 403, because 401 would ask for a key. */
static bool
authorize_at_secondary(struct http_call *call, enum http_right right)
{
	const char *need = "allow-query of this secondary does not list this address";

	call->grants = find_grants(call);
	/* A secondary knows no keys, so it lets a monitoring system in by its address, if
	 * allow-query is set and lists that address. */
	const bool is_listed = (call->grants & GRANT_QUERY) != 0 && has_allow_query(call);
	if ((call->grants & right) != 0 || (right == HTTP_MONITOR && is_listed))
		return true;
	if (!has_allow_query(call))
		need = "the registry is closed, so this secondary answers only private addresses: "
		       "list its clients in its allow-query";
	if (call->is_client_hidden)
		need = HIDDEN_CLIENT_ADVICE;
	if (right == HTTP_MONITOR)
		need =
		    "a secondary serves metrics only to loopback, and to addresses in allow-query";
	if (right == HTTP_OPERATOR)
		need = "only the operator may do this: run e164ctl on the secondary's machine, "
		       "without --server";
	return http_refuse(call, 403, ERROR_CODE_NOT_AUTHORIZED, NULL, "%s", need);
}

bool
http_authorize(struct http_call *call)
{
	const enum http_right right = call->exchange->route->right;

	if (call->exchange->server->listener >= 0) {
		identify_operator(call);
		return true;
	}
	if (http_is_secondary(call))
		return authorize_at_secondary(call, right);
	if (right != HTTP_ANYBODY && !http_authenticate(call))
		return false;
	call->grants = find_grants(call);
	if ((call->grants & right) == 0) {
		const char *need = describe_need(call, right);
		if (call->caller == CALLER_ANONYMOUS)
			return http_refuse(call, 401, ERROR_CODE_NOT_AUTHORIZED, NULL, "%s", need);
		return refuse_and_log(call, 403, ERROR_CODE_NOT_AUTHORIZED, need);
	}
	if (call->caller == CALLER_ANONYMOUS && right != HTTP_MONITOR)
		return true;
	return call->caller == CALLER_SUBSCRIBER || http_connection_protect(call->exchange) ||
	    refuse_and_log(
		call, 429, ERROR_CODE_BUSY, "too many calls at the same time: try again");
}

bool
http_authorize_range(struct http_call *call, struct range range)
{
	return call->caller != CALLER_SUBSCRIBER ||
	    (!range.is_block && range_size(range) == 1 &&
		tn_compare(range.first, call->subscriber) == 0) ||
	    http_refuse(
		call, 403, ERROR_CODE_NOT_AUTHORIZED, NULL, "a PIN works only for its own number");
}

bool
http_authorize_number(struct http_call *call)
{
	const struct subject named = call->subject;

	return tn_count(named.tn) == 0 ||
	    (call->grants & call->exchange->route->right) != GRANT_PIN ||
	    http_authorize_range(call, (struct range){ named.tn, named.tn, named.is_block });
}

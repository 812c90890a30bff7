/*
 * Finds out who the client of a call is, which may be behind a reverse proxy.
 * The connection itself is always private: it has TLS, or is on loopback.
 */
#include "http/internal.h"

#include "serving/no_engine.h"

#include <string.h>
#include <strings.h>

struct forwarding {
	const struct network_acl *trusted; /* the trusted proxies; NULL if the peer is not one */
	struct net_address client;
	bool has_client;
	bool is_malformed;
	bool is_present; /* the request shows that it came through a proxy */
	bool is_clear;   /* the request reached the proxy without TLS */
	bool has_scheme;
};

/* Parse an entry of X-Forwarded-For. Some proxies append the client's port, or put an IPv6
 * address in brackets. */
static bool
parse_client(struct net_address *out, const char *entry, size_t len)
{
	char text[NET_ADDRESS_TEXT] = "";
	struct reason unused;

	if (len > 2 && entry[0] == '[' && entry[len - 1] == ']')
		return net_address_parse_host(out, entry + 1, len - 2);
	if (net_address_parse_host(out, entry, len))
		return true;
	if (len < sizeof text)
		memcpy(text, entry, len);
	if (net_address_parse(out, text, &unused) != OK)
		return false;
	net_address_set_port(out, 0);
	return true;
}

/*
 * Each proxy appends its own client to X-Forwarded-For. So the client is the
 * last entry that is not a trusted proxy, and whatever precedes that may be
 * forged.
 */
static void
read_clients(struct forwarding *forwarding, const char *list)
{
	struct net_address entry;

	for (list += strspn(list, ", \t"); *list != '\0'; list += strspn(list, ", \t")) {
		const size_t len = strcspn(list, ", \t");
		if (!parse_client(&entry, list, len)) {
			forwarding->is_malformed = true;
		} else if (!network_acl_has(forwarding->trusted, net_address_host(&entry))) {
			forwarding->client = entry;
			forwarding->is_malformed = false;
		} else if (!forwarding->has_client) {
			forwarding->client = entry;
		}
		forwarding->has_client = true;
		list += len;
	}
}

static enum MHD_Result
read_field(void *arg, enum MHD_ValueKind kind, const char *name, const char *value)
{
	static const char prefix[] = "X-Forwarded-";
	struct forwarding *forwarding = arg;

	(void)kind;
	if (strncasecmp(name, prefix, sizeof prefix - 1) == 0 ||
	    strcasecmp(name, "Forwarded") == 0 || strcasecmp(name, "Via") == 0 ||
	    strcasecmp(name, "X-Real-IP") == 0)
		forwarding->is_present = true;
	if (forwarding->trusted == NULL)
		return MHD_YES;
	if (strcasecmp(name, "X-Forwarded-For") == 0) {
		read_clients(forwarding, value);
	} else if (strcasecmp(name, "X-Forwarded-Proto") == 0) {
		forwarding->has_scheme = true;
		forwarding->is_clear |= strcasecmp(value, "https") != 0;
	}
	return MHD_YES;
}

/* Whether Host is "localhost" or an IP address. Any other name may belong to a hostile web site
 * that has made its name resolve to loopback (DNS rebinding). */
static bool
has_literal_host(const struct http_call *call)
{
	const char *host = call->exchange->host;
	struct net_address address;

	if (host == NULL || host[0] == '[')
		return true;
	const size_t len = strcspn(host, ":");
	return net_address_parse_host(&address, host, len) ||
	    (len == strlen("localhost") && strncasecmp(host, "localhost", len) == 0);
}

bool
http_identify_client(struct http_call *call)
{
	struct http_exchange *exchange = call->exchange;
	struct http_server *server = exchange->server;
	struct forwarding forwarding = { .client = call->client };

	if (server->listener >= 0)
		return true;
	pthread_mutex_lock(&server->mutex);
	if (network_acl_has(&server->proxy_trusted, net_address_host(&call->client)))
		forwarding.trusted = &server->proxy_trusted;
	(void)MHD_get_connection_values(exchange->mhd, MHD_HEADER_KIND, read_field, &forwarding);
	if (forwarding.trusted != NULL && server->proxy_user_header[0] != '\0')
		call->proxy_user = http_header(call, server->proxy_user_header);
	pthread_mutex_unlock(&server->mutex);
	/* By default, nginx adds no such field. But it speaks HTTP/1.0, which today's clients
	 * don't. */
	forwarding.is_present |= exchange->is_http_1_0;
	if (forwarding.has_scheme)
		exchange->is_https = !forwarding.is_clear;
	if (forwarding.is_malformed)
		return http_refuse(call, 400, ERROR_CODE_FORMAT, NULL,
		    "X-Forwarded-For: expected the client's IP address as the last entry");
	if (call->proxy_user != NULL && call->proxy_user[0] == '\0')
		call->proxy_user = NULL;
	call->client = forwarding.client;
	const bool is_loopback = net_address_is_loopback(&call->client);
	call->is_local = is_loopback && !forwarding.is_present && has_literal_host(call);
	/* An untrusted proxy on another machine may be a carrier's outbound proxy, whose address is
	 * the one to check. One on this machine can only be a reverse proxy. */
	call->is_client_hidden = forwarding.is_present && !forwarding.has_client &&
	    (is_loopback || forwarding.trusted != NULL);
	call->is_private = !forwarding.is_clear || (is_loopback && forwarding.has_client);
	/* If the request reached the proxy in clear text, allow it only if it cannot contain a
	 * secret: it has no credentials, and its route takes no body, which is the only place for a
	 * PIN. */
	return call->is_private ||
	    (exchange->route->body == NULL && call->proxy_user == NULL &&
		http_header(call, "Authorization") == NULL && http_cookie(call).len == 0) ||
	    http_refuse(call, 403, ERROR_CODE_NOT_AUTHORIZED, NULL,
		"this call reached the proxy in clear text: send keys and PINs by HTTPS");
}

/*
 * Parses and formats socket addresses as the configuration and the log write
 * them: "127.0.0.1:5300", "[::1]:5300". Numeric only; names are not resolved.
 * Any thread may call these functions.
 */
#include "net/net.h"

#include "base/check.h"

#include <arpa/inet.h>
#include <netinet/in.h>
#include <stdio.h>
#include <string.h>

enum { PORT_MAX = 65535, PORT_DIGITS_MAX = 5 };

/* Parse a port. @return 1 to 65535, or 0 if the text is not a port number. */
static uint16_t
parse_port(const char *text)
{
	unsigned port = 0;
	size_t n = 0;

	for (; text[n] >= '0' && text[n] <= '9' && n < PORT_DIGITS_MAX; n++)
		port = port * 10 + (unsigned)(text[n] - '0');
	if (n == 0 || text[n] != '\0' || port > PORT_MAX)
		return 0;
	return (uint16_t)port;
}

bool
net_address_parse_host(struct net_address *out, const char *text, size_t len)
{
	struct sockaddr_in in4 = { .sin_family = AF_INET };
	struct sockaddr_in6 in6 = { .sin6_family = AF_INET6 };
	char host[INET6_ADDRSTRLEN] = "";

	if (len < sizeof host)
		memcpy(host, text, len);
	if (inet_pton(AF_INET, host, &in4.sin_addr) == 1) {
		*out = (struct net_address){ .len = sizeof in4 };
		memcpy(&out->storage, &in4, sizeof in4);
	} else if (inet_pton(AF_INET6, host, &in6.sin6_addr) == 1) {
		*out = (struct net_address){ .len = sizeof in6 };
		memcpy(&out->storage, &in6, sizeof in6);
	} else {
		return false;
	}
	return true;
}

struct blob
net_address_host(const struct net_address *address)
{
	const uint8_t *bytes = (const uint8_t *)&address->storage;

	if (address->storage.ss_family == AF_INET6)
		return (struct blob){ bytes + offsetof(struct sockaddr_in6, sin6_addr), 16 };
	return (struct blob){ bytes + offsetof(struct sockaddr_in, sin_addr), 4 };
}

bool
net_address_split(struct blob *out, uint16_t *port, const char *text, struct reason *reason)
{
	/* "127.0.0.1@5300" is accepted too, because Knot DNS and NSD write addresses that way. */
	const char *at = strrchr(text, '@');
	const char *host = text;
	const char *end = at;

	if (at == NULL && text[0] == '[') {
		end = strstr(++host, "]:");
		at = end != NULL ? end + 1 : NULL;
	} else if (at == NULL && strchr(text, ':') == strrchr(text, ':')) {
		at = end = strchr(text, ':');
	}
	if (at == NULL) {
		reason_set(reason,
		    "\"%s\": port is missing, write it as 127.0.0.1:5300 or [::1]:5300", text);
		return false;
	}
	*port = parse_port(at + 1);
	if (*port == 0) {
		reason_set(reason, "\"%s\": the port must be 1 to 65535", text);
		return false;
	}
	*out = (struct blob){ (const uint8_t *)host, (size_t)(end - host) };
	return true;
}

enum status
net_address_parse(struct net_address *out, const char *text, struct reason *reason)
{
	struct blob host;
	uint16_t port = 0;

	if (!net_address_split(&host, &port, text, reason))
		return ERR_MALFORMED;
	if (!net_address_parse_host(out, (const char *)host.data, host.len)) {
		reason_set(reason, "\"%s\": not an IPv4 or IPv6 address", text);
		return ERR_MALFORMED;
	}
	net_address_set_port(out, port);
	return OK;
}

char *
net_address_format(char *out, size_t cap, const struct net_address *address)
{
	char host[INET6_ADDRSTRLEN] = "?";
	unsigned port = 0;

	if (address->storage.ss_family == AF_INET6) {
		struct sockaddr_in6 in6;
		memcpy(&in6, &address->storage, sizeof in6);
		inet_ntop(AF_INET6, &in6.sin6_addr, host, sizeof host);
		port = ntohs(in6.sin6_port);
	} else if (address->storage.ss_family == AF_INET) {
		struct sockaddr_in in4;
		memcpy(&in4, &address->storage, sizeof in4);
		inet_ntop(AF_INET, &in4.sin_addr, host, sizeof host);
		port = ntohs(in4.sin_port);
	}
	snprintf(out, cap, strchr(host, ':') != NULL ? "[%s]:%u" : "%s:%u", host, port);
	return out;
}

char *
net_addresses_format(char out[NET_ADDRESSES_TEXT], const struct net_address *addresses, size_t n)
{
	size_t len = 0;

	require(n <= NET_ADDRESSES_MAX);
	out[0] = '\0';
	for (size_t i = 0; i < n; i++) {
		if (i > 0)
			out[len++] = ' ';
		net_address_format(out + len, NET_ADDRESS_TEXT, &addresses[i]);
		len += strlen(out + len);
	}
	return out;
}

uint16_t
net_address_port(const struct net_address *address)
{
	struct sockaddr_in in4;
	struct sockaddr_in6 in6;

	if (address->storage.ss_family == AF_INET6) {
		memcpy(&in6, &address->storage, sizeof in6);
		return ntohs(in6.sin6_port);
	}
	memcpy(&in4, &address->storage, sizeof in4);
	return ntohs(in4.sin_port);
}

void
net_address_set_port(struct net_address *address, uint16_t port)
{
	struct sockaddr_in in4;
	struct sockaddr_in6 in6;

	if (address->storage.ss_family == AF_INET6) {
		memcpy(&in6, &address->storage, sizeof in6);
		in6.sin6_port = htons(port);
		memcpy(&address->storage, &in6, sizeof in6);
	} else {
		memcpy(&in4, &address->storage, sizeof in4);
		in4.sin_port = htons(port);
		memcpy(&address->storage, &in4, sizeof in4);
	}
}

bool
net_address_is_loopback(const struct net_address *address)
{
	struct sockaddr_in in4;
	struct sockaddr_in6 in6;

	if (address->storage.ss_family == AF_INET6) {
		memcpy(&in6, &address->storage, sizeof in6);
		return IN6_IS_ADDR_LOOPBACK(&in6.sin6_addr);
	}
	if (address->storage.ss_family != AF_INET)
		return false;
	memcpy(&in4, &address->storage, sizeof in4);
	return ntohl(in4.sin_addr.s_addr) >> 24 == IN_LOOPBACKNET;
}

bool
net_address_equal(const struct net_address *a, const struct net_address *b)
{
	char text[2][NET_ADDRESS_TEXT];

	return strcmp(net_address_format(text[0], sizeof text[0], a),
		   net_address_format(text[1], sizeof text[1], b)) == 0;
}

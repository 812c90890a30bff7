/*
 * Encodes and decodes the PROXY protocol v2 header; proxy.h shows its layout.
 */
#include "net/proxy.h"

#include <netinet/in.h>
#include <string.h>

enum {
	SIGNATURE_LEN = 12,
	COMMAND_LOCAL = 0x20,
	COMMAND_PROXY = 0x21,
	FAMILY_IPV4 = 1,
	FAMILY_IPV6 = 2,
	TRANSPORT_TCP = 1,
	OPTION_TLS = 0x20,
	OPTION_TLS_MIN = 5, /* bytes: flags, and the result of a verification */
	CLIENT_TLS = 1,
};

static const char signature[] = "\r\n\r\n\0\r\nQUIT\n";

size_t
proxy_header_len(struct blob start)
{
	if (start.len < PROXY_HEAD_LEN)
		return PROXY_HEAD_LEN;
	if (memcmp(start.data, signature, SIGNATURE_LEN) != 0)
		return 0;
	size_t len = PROXY_HEAD_LEN + (size_t)get_u16(start.data + 14);
	return len <= PROXY_LEN_MAX ? len : 0;
}

static void
set_ipv4(struct net_address *out, const uint8_t *bytes)
{
	struct sockaddr_in in4 = { .sin_family = AF_INET };

	memcpy(&in4.sin_addr, bytes, sizeof in4.sin_addr);
	*out = (struct net_address){ .len = sizeof in4 };
	memcpy(&out->storage, &in4, sizeof in4);
}

static void
set_ipv6(struct net_address *out, const uint8_t *bytes)
{
	struct sockaddr_in6 in6 = { .sin6_family = AF_INET6 };

	memcpy(&in6.sin6_addr, bytes, sizeof in6.sin6_addr);
	/* otherwise all IPv4 clients of the proxy would be one network */
	if (IN6_IS_ADDR_V4MAPPED(&in6.sin6_addr)) {
		set_ipv4(out, bytes + 12);
		return;
	}
	*out = (struct net_address){ .len = sizeof in6 };
	memcpy(&out->storage, &in6, sizeof in6);
}

bool
proxy_header_read(struct net_client *client, struct blob header)
{
	struct reader r = reader_make(header.data, header.len);

	client->is_tls = false;
	client->is_proxy = false;
	if (proxy_header_len(header) != header.len)
		return false;
	reader_advance(&r, SIGNATURE_LEN);
	uint8_t command = read_u8(&r);
	unsigned family = read_u8(&r) >> 4;
	read_u16(&r);
	client->is_proxy = command == COMMAND_LOCAL;
	if (command != COMMAND_PROXY)
		return client->is_proxy;
	if (family != FAMILY_IPV4 && family != FAMILY_IPV6)
		return false;
	const uint8_t *addresses = reader_advance(&r,
	    family == FAMILY_IPV4 ? 2 * 4 : 2 * 16);
	if (addresses == NULL)
		return false;
	if (family == FAMILY_IPV4)
		set_ipv4(&client->address, addresses);
	else
		set_ipv6(&client->address, addresses);
	net_address_set_port(&client->address, read_u16(&r));
	read_u16(&r); /* the server's port */
	while (reader_left(&r) > 0) {
		uint8_t type = read_u8(&r);
		size_t len = read_u16(&r);
		const uint8_t *value = reader_advance(&r, len);
		if (value != NULL && type == OPTION_TLS &&
		    len >= OPTION_TLS_MIN)
			client->is_tls = (value[0] & CLIENT_TLS) != 0;
	}
	return !r.bad;
}

size_t
proxy_header_write(uint8_t out[PROXY_LEN_MAX], const struct net_client *client)
{
	static const uint8_t nobody[16];
	const struct blob host = net_address_host(&client->address);
	unsigned family = host.len == 4 ? FAMILY_IPV4 : FAMILY_IPV6;
	struct writer w = writer_make(out + PROXY_HEAD_LEN,
	    PROXY_LEN_MAX - PROXY_HEAD_LEN);

	write_bytes(&w, host.data, host.len);
	write_bytes(&w, nobody, host.len);
	write_u16(&w, net_address_port(&client->address));
	write_u16(&w, 0);
	write_u8(&w, OPTION_TLS);
	write_u16(&w, OPTION_TLS_MIN);
	write_u8(&w, client->is_tls ? CLIENT_TLS : 0);
	write_u32(&w, 1); /* no certificate of the client was verified */

	memcpy(out, signature, SIGNATURE_LEN);
	out[12] = client->is_proxy ? COMMAND_LOCAL : COMMAND_PROXY;
	out[13] = (uint8_t)(family << 4 | TRANSPORT_TCP);
	put_u16(out + 14, (uint16_t)writer_len(&w));
	return PROXY_HEAD_LEN + writer_len(&w);
}

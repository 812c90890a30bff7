/*
 * Parses CIDR prefixes and matches addresses against them, for access control
 * and rate limits.
 */
#include "net/network.h"

#include <arpa/inet.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* Return the network that contains an address and has the prefix length `bits`. */
static struct network
network_of(const struct net_address *address, unsigned bits)
{
	const struct blob host = net_address_host(address);
	struct network network = { .len = (uint8_t)host.len, .bits = (uint8_t)bits };

	memcpy(network.bytes, host.data, host.len);
	return network;
}

bool
network_parse(struct network *out, const char *text)
{
	size_t len = strcspn(text, "/");
	struct net_address address;
	char *end = NULL;

	if (!net_address_parse_host(&address, text, len))
		return false;
	*out = network_of(&address, 8 * (unsigned)net_address_host(&address).len);
	if (text[len] == '\0')
		return true;
	const char *digits = text + len + 1;
	unsigned long bits = strtoul(digits, &end, 10);
	if (*digits < '0' || *digits > '9' || *end != '\0' || bits > out->bits)
		return false;
	out->bits = (uint8_t)bits;
	return true;
}

char *
network_format(char out[NETWORK_TEXT], const struct network *network)
{
	char host[INET6_ADDRSTRLEN] = "";
	uint8_t bytes[16] = {};

	for (unsigned i = 0; i < network->bits; i++)
		bytes[i / 8] |= network->bytes[i / 8] & 0x80 >> i % 8;
	inet_ntop(network->len == 4 ? AF_INET : AF_INET6, bytes, host, sizeof host);
	snprintf(out, NETWORK_TEXT, "%s/%u", host, network->bits);
	return out;
}

/* Whether an address is in the network. @param host the address, of 4 or 16 bytes. */
static inline bool
network_has(const struct network *network, struct blob host)
{
	const uint8_t *own = network->bytes;
	unsigned whole = network->bits / 8u;
	unsigned rest = network->bits % 8u;

	return network->len == host.len && memcmp(own, host.data, whole) == 0 &&
	    (rest == 0 || (own[whole] ^ host.data[whole]) >> (8 - rest) == 0);
}

bool
network_contains(const struct network *outer, const struct network *inner)
{
	return outer->bits <= inner->bits &&
	    network_has(outer, (struct blob){ inner->bytes, inner->len });
}

const struct network *
network_acl_find(const struct network_acl *acl, struct blob host)
{
	const struct network *end = acl->networks + acl->n;

	for (const struct network *network = acl->networks; network < end; network++) {
		if (network_has(network, host))
			return network;
	}
	return NULL;
}

bool
network_acl_has(const struct network_acl *acl, struct blob host)
{
	return network_acl_find(acl, host) != NULL;
}

bool
network_acl_is_closed(const struct network_acl *acl)
{
	for (unsigned i = 0; i < acl->n; i++) {
		if (acl->networks[i].bits == 0)
			return false;
	}
	return acl->is_set;
}

const struct network_acl network_acl_private = {
	.is_set = true,
	.n = 8,
	.networks = {
		{ { 127 }, 4, 8 },
		{ { 10 }, 4, 8 },
		{ { 172, 16 }, 4, 12 },
		{ { 192, 168 }, 4, 16 },
		{ { 169, 254 }, 4, 16 },
		{ { [15] = 1 }, 16, 128 },
		{ { 0xfc }, 16, 7 },
		{ { 0xfe, 0x80 }, 16, 10 },
	},
};

/*
 * Reads and compares networks. See network.h.
 */
#include "web/network.h"

#include "base/mix.h"

#include <stdlib.h>
#include <string.h>

bool
network_parse(struct network *out, const char *text)
{
	size_t len = strcspn(text, "/");
	char *end = NULL;

	if (!net_address_parse_host(&out->address, text, len))
		return false;
	out->bits = 8 * (unsigned)net_address_host(&out->address).len;
	if (text[len] == '\0')
		return true;
	const char *digits = text + len + 1;
	unsigned long bits = strtoul(digits, &end, 10);
	if (*digits < '0' || *digits > '9' || *end != '\0' || bits > out->bits)
		return false;
	out->bits = (unsigned)bits;
	return true;
}

bool
network_has(const struct network *network, const struct net_address *address)
{
	const struct blob a = net_address_host(&network->address);
	const struct blob b = net_address_host(address);
	unsigned whole = network->bits / 8;
	unsigned rest = network->bits % 8;

	return a.len == b.len && memcmp(a.data, b.data, whole) == 0 &&
	    (rest == 0 || (a.data[whole] ^ b.data[whole]) >> (8 - rest) == 0);
}

uint64_t
network_host_hash(const struct net_address *address, uint64_t seed)
{
	struct blob host = net_address_host(address);

	if (host.len > 56 / 8)
		host.len = 56 / 8;
	return mix_bytes(seed, host);
}

/*
 * Networks of IP addresses, as in 192.0.2.0/24. Any thread.
 */
#ifndef WEB_NETWORK_H
#define WEB_NETWORK_H

#include "net/net.h"

struct network {
	struct net_address address;
	unsigned bits; /* that all its addresses have in common */
};

/* Read "192.0.2.0/24", "2001:db8::/32" or one address.
 * @return false: the text is none of these. */
bool network_parse(struct network *out, const char *text);

/* Whether an address is in the network. */
bool network_has(const struct network *network,
    const struct net_address *address);

/* Hash the part of an address that stands for one host: all of IPv4, the /56
 * of IPv6. */
uint64_t network_host_hash(const struct net_address *address, uint64_t seed);

#endif

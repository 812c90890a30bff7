/*
 * Networks of IP addresses, as in 192.0.2.0/24. Any thread.
 */
#ifndef NET_NETWORK_H
#define NET_NETWORK_H

#include "net/net.h"

enum { NETWORK_ACL_MAX = 1024 };

struct network {
	uint8_t bytes[16]; /* of one of its addresses */
	uint8_t len;       /* 4 or 16 */
	uint8_t bits;      /* that all its addresses have in common */
};

/* An access control list. All zeroes: there is none. */
struct network_acl {
	bool is_set; /* an empty list allows nobody */
	uint16_t n;
	struct network networks[NETWORK_ACL_MAX];
};

/* The network of the first bits of an address. */
struct network network_of(const struct net_address *address, unsigned bits);

/* Read "192.0.2.0/24", "2001:db8::/32" or one address.
 * @return false: the text is none of these. */
bool network_parse(struct network *out, const char *text);

/* Whether an address is in the network. @param host its 4 or 16 bytes. */
bool network_has(const struct network *network, struct blob host);

/* Whether an address is in one of the list's networks. */
bool network_acl_has(const struct network_acl *acl, struct blob host);

/* Hash the part of an address that stands for one host: all of IPv4, the /56
 * of IPv6. */
uint64_t network_host_hash(const struct net_address *address, uint64_t seed);

#endif

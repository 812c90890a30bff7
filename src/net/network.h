/*
 * IP networks in CIDR notation, such as 192.0.2.0/24, and access control lists
 * of them. Any thread.
 */
#ifndef NET_NETWORK_H
#define NET_NETWORK_H

#include "net/net.h"

enum { NETWORK_ACL_MAX = 1024 };

struct network {
	uint8_t bytes[16]; /* of one of its addresses */
	uint8_t len;       /* 4 or 16 */
	uint8_t bits;      /* prefix length */
};

/* An access control list. All zeroes: there is none. */
struct network_acl {
	bool is_set; /* an empty list allows nobody */
	uint16_t n;
	struct network networks[NETWORK_ACL_MAX];
};

/* The network of the first bits of an address. */
struct network network_of(const struct net_address *address, unsigned bits);

/* Parse "192.0.2.0/24", "2001:db8::/32" or a single address.
 * @return false: invalid. */
bool network_parse(struct network *out, const char *text);

/* Whether an address is in one of the list's networks. */
bool network_acl_has(const struct network_acl *acl, struct blob host);

#endif

/*
 * IP networks in CIDR notation, such as 192.0.2.0/24, and access control lists of them. Any thread
 * may call these functions.
 */
#ifndef NET_NETWORK_H
#define NET_NETWORK_H

#include "net/net.h"

enum {
	NETWORK_ACL_MAX = 1024,
	NETWORK_TEXT = 50, /* bytes of a network as text, with the final NUL */
};

struct network {
	uint8_t bytes[16]; /* any address in the network */
	uint8_t len;       /* the length of that address: 4 or 16 bytes */
	uint8_t bits;      /* prefix length */
};

/* An access control list. A zeroed struct means that no list is configured. */
struct network_acl {
	/* A list is configured. If it is empty, it allows nobody. */
	bool is_set;
	uint16_t n;
	struct network networks[NETWORK_ACL_MAX];
};

/* Parse "192.0.2.0/24", "2001:db8::/32" or a single address.
 * @return false if the text is invalid. */
bool network_parse(struct network *out, const char *text);

/* Write a network in CIDR notation, without any bits beyond its prefix. @return out. */
char *network_format(char out[NETWORK_TEXT], const struct network *network);

/* Whether each address of `inner` is in `outer`. */
bool network_contains(const struct network *outer, const struct network *inner);

/* Return the first of the list's networks that has an address, or NULL.
 * @param host the address, of 4 or 16 bytes. */
const struct network *network_acl_find(const struct network_acl *acl, struct blob host);

/* Whether an address is in one of the list's networks. */
bool network_acl_has(const struct network_acl *acl, struct blob host);

/* Whether a list keeps the public out. A list that is not set does not, and neither does one that
 * has all of IPv4 or all of IPv6. */
bool network_acl_is_closed(const struct network_acl *acl);

/* The loopback, private (RFC 1918, RFC 4193) and link-local networks, which the Internet does not
 * route. */
extern const struct network_acl network_acl_private;

#endif

/*
 * Turns endpoints (base/endpoint.h) into socket addresses. Names go to getaddrinfo(3), so
 * /etc/hosts and search domains apply as in any other program. Nothing is cached. Any thread may
 * call these functions, and none of them blocks.
 */
#ifndef NET_RESOLVER_H
#define NET_RESOLVER_H

#include "base/endpoint.h"
#include "net/net.h"

enum { RESOLVED_MAX = 8 }; /* addresses of one name; further ones are ignored */

/* The addresses of an endpoint, in the order in which to try them (RFC 6724). */
struct resolved {
	struct net_address list[RESOLVED_MAX];
	unsigned n;
};

/* Parse an IP address or a host name with a port, such as "[::1]:7300" or "r1.example.net:7300". A
 * host name is converted to lower case.
 * @return OK; ERR_MALFORMED with reason. */
enum status endpoint_parse(struct endpoint *out, const char *text, struct reason *reason);

/* Write "r1.example.net:7300" or "[::1]:7300". @return out. */
char *endpoint_format(char out[ENDPOINT_TEXT], const struct endpoint *endpoint);

/* The endpoint of a socket address. */
struct endpoint endpoint_from_address(const struct net_address *address);

/* Whether the host is a name that must be resolved, rather than an IP address. */
bool endpoint_is_name(const struct endpoint *endpoint);

/* Return the endpoint's one address if its host is an IP address, or an empty list if it is a
 * name. */
struct resolved endpoint_addresses(const struct endpoint *endpoint);

/* One attempt to resolve a name. */
struct resolution;

/* Start to resolve an endpoint.
 * @return the resolution, to be released with resolution_close, or NULL with reason if there are no
 * threads or descriptors left. */
struct resolution *resolution_start(const struct endpoint *endpoint, struct reason *reason);

/* A descriptor that becomes readable when the result is ready. */
int resolution_fd(const struct resolution *resolution);

/* Get the result.
 * @return false, with reason, if the resolution has failed or is still running. *out is then
 * unchanged. */
bool resolution_result(struct resolution *resolution, struct resolved *out, struct reason *reason);

/* Release a resolution, finished or not. */
void resolution_close(struct resolution *resolution);

#endif

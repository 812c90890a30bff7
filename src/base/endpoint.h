/*
 * An endpoint is a host and a port, where the host is a name or an IP address. The servers of a
 * cluster know each other by endpoints. net/resolver.h parses and resolves endpoints. Any thread
 * may call these functions. The encoding is, by offset and length in bytes:
 *
 *	0  2  port
 *	2  1  length of the host, or 0 if there is no endpoint
 *	3  n  the host, as text
 */
#ifndef BASE_ENDPOINT_H
#define BASE_ENDPOINT_H

#include "base/bytes.h"

#include <stdbool.h>
#include <stdint.h>

enum {
	ENDPOINT_HOST_MAX = 254, /* bytes of the longest DNS name, with its final dot */
	ENDPOINT_WIRE_MAX = 3 + ENDPOINT_HOST_MAX,
	ENDPOINT_TEXT = ENDPOINT_HOST_MAX + sizeof "[]:65535",
};

struct endpoint {
	char host[ENDPOINT_HOST_MAX + 1]; /* empty if the endpoint is not set */
	uint16_t port;
};

/* Whether there is a host. */
bool endpoint_is_set(const struct endpoint *endpoint);

/* Whether others could connect to the endpoint: it has a host other than "0.0.0.0" and "::". */
bool endpoint_is_specified(const struct endpoint *endpoint);

/* Whether host and port are the same. */
bool endpoint_equal(const struct endpoint *a, const struct endpoint *b);

/* Encode or decode an endpoint. endpoint_read returns false if the input is malformed. */
void endpoint_write(struct writer *w, const struct endpoint *endpoint);
bool endpoint_read(struct reader *r, struct endpoint *out);

#endif

/*
 * An endpoint is a host and a port, where the host is a name or an IP address. Registrars know
 * each other by endpoints. net/resolver.h parses and resolves them. Any thread may call these
 * functions.
 *
 *	0  2  port
 *	2  1  length of the host; 0: no endpoint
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
	char host[ENDPOINT_HOST_MAX + 1]; /* "": none */
	uint16_t port;
};

/* Whether there is a host. */
bool endpoint_is_set(const struct endpoint *endpoint);

/* Whether others can connect to it: it is set, and is neither 0.0.0.0 nor ::. */
bool endpoint_is_specified(const struct endpoint *endpoint);

/* Whether host and port are the same. */
bool endpoint_equal(const struct endpoint *a, const struct endpoint *b);

/* Write and read the layout above. @return false: malformed. */
void endpoint_write(struct writer *w, const struct endpoint *endpoint);
bool endpoint_read(struct reader *r, struct endpoint *out);

#endif

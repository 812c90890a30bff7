/*
 * Compares and encodes endpoints.
 */
#include "base/endpoint.h"

#include <string.h>

bool
endpoint_is_set(const struct endpoint *endpoint)
{
	return endpoint->host[0] != '\0';
}

bool
endpoint_is_specified(const struct endpoint *endpoint)
{
	return endpoint_is_set(endpoint) && strcmp(endpoint->host, "0.0.0.0") != 0 &&
	    strcmp(endpoint->host, "::") != 0;
}

bool
endpoint_equal(const struct endpoint *a, const struct endpoint *b)
{
	return a->port == b->port && strcmp(a->host, b->host) == 0;
}

void
endpoint_write(struct writer *w, const struct endpoint *endpoint)
{
	const size_t len = strlen(endpoint->host);

	write_u16(w, endpoint->port);
	write_u8(w, (uint8_t)len);
	write_bytes(w, endpoint->host, len);
}

bool
endpoint_read(struct reader *r, struct endpoint *out)
{
	*out = (struct endpoint){ .port = read_u16(r) };
	const size_t len = read_u8(r);
	if (len > ENDPOINT_HOST_MAX)
		return false;
	read_bytes(r, out->host, len);
	/* Accept only harmless characters, because the host ends up in logs, in JSON and at the
	 * resolver. */
	return !r->bad && strspn(out->host, "abcdefghijklmnopqrstuvwxyz0123456789-_.:") == len;
}

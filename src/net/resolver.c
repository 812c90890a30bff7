/*
 * Parses and resolves endpoints. getaddrinfo can block for minutes and cannot be interrupted, so
 * each call runs on a detached thread that nobody waits for, not even at exit. The thread and its
 * caller share a struct resolution, and the last of them frees it.
 */
#include "net/resolver.h"

#include "base/sys/thread.h"
#include "base/xalloc.h"
#include "dns/name.h"

#include <arpa/inet.h>
#include <ctype.h>
#include <netdb.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

/* The most resolutions that may exist at a time. This bounds the threads that pile up if the
 * system's resolver hangs. */
enum { RESOLUTIONS_MAX = 256 };

struct resolution {
	struct endpoint endpoint;
	int wakeup;
	atomic_uint n_owners;
	/* The resolving thread sets this last. Only then may the caller read the fields below. */
	atomic_bool is_done;
	int error; /* the result of getaddrinfo */
	struct resolved resolved;
};

static atomic_uint n_resolutions;

/* --- endpoints */

/* Whether a text is a host name as in RFC 1123 2.1. Underscores are allowed too, because the names
 * of containers may have them. A numeric last label is refused, because it indicates a mistyped IP
 * address. */
static bool
is_host_name(const char *label)
{
	if (strlen(label) == ENDPOINT_HOST_MAX && label[ENDPOINT_HOST_MAX - 1] != '.')
		return false;
	for (;;) {
		const size_t len = strspn(label, "abcdefghijklmnopqrstuvwxyz0123456789-_");
		if (len == 0 || len > LABEL_MAX || (label[len] != '.' && label[len] != '\0'))
			return false;
		if (label[len] == '\0' || label[len + 1] == '\0')
			return strspn(label, "0123456789") < len;
		label += len + 1;
	}
}

enum status
endpoint_parse(struct endpoint *out, const char *text, struct reason *reason)
{
	struct net_address address;
	struct blob host;

	memset(out, 0, sizeof *out);
	if (!net_address_split(&host, &out->port, text, reason))
		return ERR_MALFORMED;
	if (net_address_parse_host(&address, (const char *)host.data, host.len)) {
		net_address_set_port(&address, out->port);
		*out = endpoint_from_address(&address);
		return OK;
	}
	for (size_t i = 0; i < host.len && i < ENDPOINT_HOST_MAX; i++)
		out->host[i] = (char)tolower(host.data[i]);
	if (host.len > ENDPOINT_HOST_MAX || !is_host_name(out->host)) {
		reason_set(reason, "\"%.300s\": neither a host name nor an IP address", text);
		return ERR_MALFORMED;
	}
	return OK;
}

char *
endpoint_format(char out[ENDPOINT_TEXT], const struct endpoint *endpoint)
{
	const bool is_ipv6 = strchr(endpoint->host, ':') != NULL;

	snprintf(out, ENDPOINT_TEXT, is_ipv6 ? "[%s]:%u" : "%s:%u", endpoint->host, endpoint->port);
	return out;
}

struct endpoint
endpoint_from_address(const struct net_address *address)
{
	struct endpoint out = { .port = net_address_port(address) };

	inet_ntop(
	    address->storage.ss_family, net_address_host(address).data, out.host, sizeof out.host);
	return out;
}

struct resolved
endpoint_addresses(const struct endpoint *endpoint)
{
	struct resolved out = { .n = 0 };

	if (net_address_parse_host(&out.list[0], endpoint->host, strlen(endpoint->host)))
		net_address_set_port(&out.list[out.n++], endpoint->port);
	return out;
}

bool
endpoint_is_name(const struct endpoint *endpoint)
{
	return endpoint_is_set(endpoint) && endpoint_addresses(endpoint).n == 0;
}

/* --- resolutions */

static void *
resolve(void *arg)
{
	struct resolution *resolution = arg;
	struct resolved *out = &resolution->resolved;
	const struct addrinfo hints = { .ai_socktype = SOCK_STREAM };
	struct addrinfo *all = NULL;

	resolution->error = getaddrinfo(resolution->endpoint.host, NULL, &hints, &all);
	if (resolution->error == 0) {
		for (struct addrinfo *a = all; a != NULL && out->n < RESOLVED_MAX; a = a->ai_next) {
			struct net_address *address = &out->list[out->n++];
			address->len = a->ai_addrlen;
			memcpy(&address->storage, a->ai_addr, a->ai_addrlen);
			net_address_set_port(address, resolution->endpoint.port);
		}
		freeaddrinfo(all);
	}
	atomic_store(&resolution->is_done, true);
	wakeup_signal(resolution->wakeup);
	resolution_close(resolution);
	return NULL;
}

static void
destroy(struct resolution *resolution)
{
	if (resolution->wakeup >= 0)
		close(resolution->wakeup);
	free(resolution);
	atomic_fetch_sub(&n_resolutions, 1);
}

struct resolution *
resolution_start(const struct endpoint *endpoint, struct reason *reason)
{
	struct resolution *resolution = xcalloc(1, sizeof *resolution);
	pthread_t thread;

	resolution->endpoint = *endpoint;
	resolution->wakeup = wakeup_open();
	atomic_init(&resolution->n_owners, 2);
	if (atomic_fetch_add(&n_resolutions, 1) >= RESOLUTIONS_MAX || resolution->wakeup < 0 ||
	    thread_spawn(&thread, "resolver", resolve, resolution) != 0) {
		reason_set(reason, "cannot resolve the name: out of threads or file descriptors");
		destroy(resolution);
		return NULL;
	}
	pthread_detach(thread);
	return resolution;
}

int
resolution_fd(const struct resolution *resolution)
{
	return resolution->wakeup;
}

bool
resolution_result(struct resolution *resolution, struct resolved *out, struct reason *reason)
{
	if (!atomic_load(&resolution->is_done)) {
		reason_set(reason, "cannot resolve the name: the resolver does not answer");
		return false;
	}
	if (resolution->error != 0) {
		reason_set(reason, "cannot resolve the name: %s", gai_strerror(resolution->error));
		return false;
	}
	*out = resolution->resolved;
	return true;
}

void
resolution_close(struct resolution *resolution)
{
	if (atomic_fetch_sub(&resolution->n_owners, 1) == 1)
		destroy(resolution);
}

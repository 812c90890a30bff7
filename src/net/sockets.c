/*
 * Opens, probes and accepts on listening sockets, and sizes the client limit to
 * fit RLIMIT_NOFILE.
 */
#include "net/sockets.h"

#include "base/check.h"
#include "base/sys/log.h"

#include <errno.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <string.h>
#include <sys/resource.h>
#include <unistd.h>

enum {
	UDP_BUFFER = 4 * 1024 * 1024, /* bytes, as far as the kernel allows */
	TCP_BACKLOG = 1024,
	/* The most bytes of unsent answers that the kernel accepts for a connection. Without this
	 * limit, the send buffer grows to megabytes, and the kernel accepts more data only when a
	 * third of the buffer is free. A client that reads slowly but steadily would then look like
	 * one that does not read at all. */
	TCP_UNSENT = 128 * 1024,
};

#ifndef IPV6_FREEBIND
#define IPV6_FREEBIND 78 /* Linux 4.15; older headers lack it */
#endif

enum sharing {
	SHARED, /* all query threads bind to the address */
	ALONE,  /* the socket only probes whether the address is free */
};

static int
set_option(int fd, int level, int option, int value)
{
	return setsockopt(fd, level, option, &value, sizeof value);
}

/* Set the options that correct answers depend on. @return 0 if all could be set. */
static int
set_required(
    int fd, enum net_transport transport, const struct net_address *address, enum sharing sharing)
{
	int family = address->storage.ss_family;
	int failed = 0;

	if (sharing == SHARED)
		failed |= set_option(fd, SOL_SOCKET, SO_REUSEPORT, 1);
	if (transport == NET_TCP)
		failed |= set_option(fd, SOL_SOCKET, SO_REUSEADDR, 1);
	if (family == AF_INET6) {
		failed |= set_option(fd, IPPROTO_IPV6, IPV6_V6ONLY, 1);
		failed |= set_option(fd, IPPROTO_IPV6, IPV6_FREEBIND, 1);
	} else {
		failed |= set_option(fd, IPPROTO_IP, IP_FREEBIND, 1);
	}
	if (transport == NET_TCP)
		return failed;
	if (family == AF_INET6) {
		failed |= set_option(fd, IPPROTO_IPV6, IPV6_MTU_DISCOVER, IPV6_PMTUDISC_OMIT);
		if (sockets_is_wildcard(address))
			failed |= set_option(fd, IPPROTO_IPV6, IPV6_RECVPKTINFO, 1);
		return failed;
	}
	failed |= set_option(fd, IPPROTO_IP, IP_MTU_DISCOVER, IP_PMTUDISC_OMIT);
	if (sockets_is_wildcard(address))
		failed |= set_option(fd, IPPROTO_IP, IP_PKTINFO, 1);
	return failed;
}

static enum status
fail(const struct net_address *address, enum net_transport transport, int error,
    struct reason *reason)
{
	char text[NET_ADDRESS_TEXT];

	reason_set(reason, "cannot listen on %s (%s): %s",
	    net_address_format(text, sizeof text, address), transport == NET_UDP ? "UDP" : "TCP",
	    strerror(error));
	switch (error) {
	case EADDRINUSE:
		return ERR_EXISTS;
	case EACCES:
	case EPERM:
		return ERR_REFUSED;
	default:
		return ERR_IO;
	}
}

static enum status
open_socket(int *out, enum net_transport transport, struct net_address *address,
    enum sharing sharing, struct reason *reason)
{
	int family = address->storage.ss_family;
	int type = transport == NET_UDP ? SOCK_DGRAM : SOCK_STREAM;
	struct sockaddr *where = (struct sockaddr *)&address->storage;
	socklen_t len = sizeof address->storage;

	int fd = socket(family, type | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
	if (fd < 0)
		return fail(address, transport, errno, reason);
	if (set_required(fd, transport, address, sharing) != 0 ||
	    bind(fd, where, address->len) != 0 ||
	    (transport == NET_TCP && sharing == SHARED && listen(fd, TCP_BACKLOG) != 0) ||
	    getsockname(fd, where, &len) != 0) {
		int error = errno;
		close(fd);
		return fail(address, transport, error, reason);
	}
	/* These options only affect performance, so failures are ignored. */
	if (transport == NET_TCP) {
		(void)set_option(fd, IPPROTO_TCP, TCP_NODELAY, 1);
		(void)set_option(fd, IPPROTO_TCP, TCP_NOTSENT_LOWAT, TCP_UNSENT);
	} else {
		sockets_enlarge(fd);
	}
	*out = fd;
	return OK;
}

enum status
sockets_open(
    int *fd, enum net_transport transport, struct net_address *address, struct reason *reason)
{
	return open_socket(fd, transport, address, SHARED, reason);
}

enum status
sockets_probe(enum net_transport transport, struct net_address *address, struct reason *reason)
{
	int fd = -1;

	enum status status = open_socket(&fd, transport, address, ALONE, reason);
	if (status != OK)
		return status;
	/* If another thread has just forked to save the zone (base/sys/dump.h), the child keeps
	 * this socket open for a moment. Share the address, so that we can still bind to it. */
	(void)set_option(fd, SOL_SOCKET, SO_REUSEPORT, 1);
	close(fd);
	return OK;
}

int
sockets_accept(
    int listener, struct net_address *client, struct fd_exhaustion *exhaustion, bool *is_exhausted)
{
	int fd;

	do {
		client->len = sizeof client->storage;
		fd = accept4(listener, (struct sockaddr *)&client->storage, &client->len,
		    SOCK_NONBLOCK | SOCK_CLOEXEC);
	} while (fd < 0 && (errno == EINTR || errno == ECONNABORTED));
	*is_exhausted =
	    fd < 0 && (errno == EMFILE || errno == ENFILE || errno == ENOBUFS || errno == ENOMEM);
	if (*is_exhausted)
		fd_exhaustion_failed(exhaustion, errno);
	if (fd >= 0)
		fd_exhaustion_succeeded(exhaustion);
	return fd;
}

bool
sockets_is_local(const struct net_address *address)
{
	struct net_address any_port = *address;
	bool is_local = true;

	net_address_set_port(&any_port, 0);
	int fd = socket(address->storage.ss_family, SOCK_DGRAM | SOCK_CLOEXEC, 0);
	if (fd < 0)
		return true; /* we cannot tell, so assume that it is local */
	if (bind(fd, (struct sockaddr *)&any_port.storage, any_port.len) != 0)
		is_local = errno != EADDRNOTAVAIL;
	close(fd);
	return is_local;
}

bool
sockets_has_family(const struct net_address *address)
{
	int fd = socket(address->storage.ss_family, SOCK_DGRAM | SOCK_CLOEXEC, 0);

	if (fd < 0)
		return errno != EAFNOSUPPORT;
	close(fd);
	return true;
}

void
sockets_warn(const struct net_address *address)
{
	char text[NET_ADDRESS_TEXT];

	if (sockets_is_local(address))
		return;
	const struct log_field fields[] = { log_text(
	    "address", net_address_format(text, sizeof text, address)) };
	log_event(LOG_ADDRESS_MISSING, LOG_FIELDS(fields));
}

void
sockets_enlarge(int fd)
{
	(void)set_option(fd, SOL_SOCKET, SO_RCVBUF, UDP_BUFFER);
	(void)set_option(fd, SOL_SOCKET, SO_SNDBUF, UDP_BUFFER);
}

void
sockets_detach(int fd)
{
	struct sockaddr_storage own;
	socklen_t len = sizeof own;

	/* Connect the socket to itself. If its address is a wildcard, the kernel connects it to
	 * loopback. */
	if (getsockname(fd, (struct sockaddr *)&own, &len) == 0)
		(void)connect(fd, (struct sockaddr *)&own, len);
}

bool
sockets_is_wildcard(const struct net_address *address)
{
	if (address->storage.ss_family == AF_INET6) {
		struct sockaddr_in6 in6;
		memcpy(&in6, &address->storage, sizeof in6);
		return IN6_IS_ADDR_UNSPECIFIED(&in6.sin6_addr);
	}
	struct sockaddr_in in4;
	memcpy(&in4, &address->storage, sizeof in4);
	return in4.sin_addr.s_addr == htonl(INADDR_ANY);
}

struct net_address
sockets_own_address(const struct net_address *listener)
{
	const char *host = listener->storage.ss_family == AF_INET6 ? "::1" : "127.0.0.1";
	struct net_address own = *listener;

	if (sockets_is_wildcard(listener)) {
		ensure(net_address_parse_host(&own, host, strlen(host)));
		net_address_set_port(&own, net_address_port(listener));
	}
	return own;
}

/* --- the limit on open files */

/*
 * Descriptors reserved for other uses: up to 800 unauthenticated connections (of TLS clients and of
 * other registrars; see net/unauth.h), connections to registrars, listening sockets, the store, the
 * journal, control clients and the log.
 */
enum { RESERVED = 1024 };

/* Additional descriptors for HTTP. HTTP is off by default and makes do with what is left, so a hard
 * limit without room for these does not reduce the number of DNS clients. */
enum { FOR_HTTP = 33792 };

unsigned
descriptors_for_clients(unsigned requested, unsigned fds_per_client)
{
	const rlim_t needed = RESERVED + (rlim_t)fds_per_client * requested;
	const rlim_t ample = needed + FOR_HTTP;
	struct rlimit limit;

	if (getrlimit(RLIMIT_NOFILE, &limit) != 0)
		return requested;
	if (limit.rlim_cur < ample) {
		limit.rlim_cur = limit.rlim_max < ample ? limit.rlim_max : ample;
		(void)setrlimit(RLIMIT_NOFILE, &limit);
	}
	if (limit.rlim_cur >= needed)
		return requested;
	/* Clients get what is left after RESERVED, but at least a quarter of the limit. */
	rlim_t left = limit.rlim_cur / 4;
	if (limit.rlim_cur > RESERVED + left)
		left = limit.rlim_cur - RESERVED;
	unsigned clients = left > fds_per_client ? (unsigned)(left / fds_per_client) : 1;
	const struct log_field fields[] = { log_number("clients", clients),
		log_number("wanted", requested), log_number("limit", limit.rlim_cur) };
	log_event(LOG_FD_LIMIT_LOW, LOG_FIELDS(fields));
	return clients;
}

unsigned
descriptors_for_http(unsigned dns_clients)
{
	const rlim_t needed = RESERVED + (rlim_t)FOR_TLS_CLIENT * dns_clients;
	struct rlimit limit;

	if (getrlimit(RLIMIT_NOFILE, &limit) != 0 || limit.rlim_cur <= needed)
		return 0;
	return limit.rlim_cur - needed < FOR_HTTP ? (unsigned)(limit.rlim_cur - needed) : FOR_HTTP;
}

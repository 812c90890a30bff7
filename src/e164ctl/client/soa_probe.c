/* Asks name servers for a zone's SOA record. All are asked at once, each through a connected UDP
 * socket of its own, which also reports a closed port. */
#include "e164ctl/client/soa_probe.h"

#include "base/sys/clock.h"
#include "crypto/crypto.h"
#include "dns/rdata.h"
#include "nameserver/xfr/apex_query.h"

#include <errno.h>
#include <poll.h>
#include <stdio.h>
#include <sys/socket.h>
#include <unistd.h>

enum { RETRY_MS = 250 }; /* how long to wait before repeating the query */

struct probe {
	bool has_answer;
	uint32_t serial;
};

/* Return a socket that is connected to a server, or -1. */
static int
connect_to(const struct net_address *server)
{
	const struct sockaddr *to = (const struct sockaddr *)&server->storage;
	const int fd = socket(to->sa_family, SOCK_DGRAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);

	if (fd < 0 || connect(fd, to, server->len) == 0)
		return fd;
	close(fd);
	return -1;
}

/* Read one message. @return whether to go on waiting for the answer. */
static bool
read_answer(struct probe *probe, int fd, uint16_t id)
{
	uint8_t answer[NET_UDP_SPACE];
	const ssize_t len = recv(fd, answer, sizeof answer, 0);

	if (len < 0)
		return errno == EAGAIN;
	probe->has_answer = soa_answer_read(&probe->serial, answer, (size_t)len, id);
	return !probe->has_answer;
}

/* Ask n servers, at most CONF_SECONDARIES_MAX, until each has answered or refused, or until end_ms.
 * @param probes has a zeroed element for each server. */
static void
probe_all(struct probe *probes, const struct net_address *servers, size_t n,
    const struct dname *zone, uint64_t end_ms)
{
	struct pollfd fds[CONF_SECONDARIES_MAX]; /* fd is -1 once a server is done */
	uint8_t query[APEX_QUERY_MAX];
	uint64_t retry_ms = 0;
	size_t n_open = 0;
	uint16_t id;

	sec_random(&id, sizeof id);
	const size_t len = apex_query_write(query, id, zone, TYPE_SOA);
	for (size_t i = 0; i < n; i++) {
		fds[i] = (struct pollfd){ .fd = connect_to(&servers[i]), .events = POLLIN };
		n_open += fds[i].fd >= 0;
	}
	for (uint64_t now_ms = clock_mono_ms(); n_open > 0 && now_ms < end_ms;
	    now_ms = clock_mono_ms()) {
		if (now_ms >= retry_ms) {
			/* A failed send is treated like a lost packet. */
			for (size_t i = 0; i < n; i++) {
				if (fds[i].fd >= 0)
					(void)!send(fds[i].fd, query, len, 0);
			}
			retry_ms = now_ms + RETRY_MS;
		}
		if (poll(fds, n, (int)(retry_ms - now_ms)) <= 0)
			continue;
		for (size_t i = 0; i < n; i++) {
			if (fds[i].revents == 0 || read_answer(&probes[i], fds[i].fd, id))
				continue;
			close(fds[i].fd);
			fds[i].fd = -1;
			n_open--;
		}
	}
	for (size_t i = 0; i < n; i++) {
		if (fds[i].fd >= 0)
			close(fds[i].fd);
	}
}

bool
soa_probe(
    uint32_t *serial, const struct net_address *server, const struct dname *zone, uint64_t end_ms)
{
	struct probe probe = {};

	probe_all(&probe, server, 1, zone, end_ms);
	*serial = probe.serial;
	return probe.has_answer;
}

void
soa_probe_secondaries(struct known_serials *out, const struct conf *conf, const struct dname *zone)
{
	enum { WAIT_MS = 3000 };
	struct probe probes[CONF_SECONDARIES_MAX] = {};
	char text[NET_ADDRESS_TEXT];

	probe_all(probes, conf->secondaries, conf->n_secondaries, zone, clock_mono_ms() + WAIT_MS);
	out->n = 0;
	for (size_t i = 0; i < conf->n_secondaries; i++) {
		if (probes[i].has_answer)
			out->serials[out->n++] = probes[i].serial;
		else
			fprintf(stderr,
			    "warning: secondary %s does not report its serial: let it fetch the "
			    "whole zone when it is back\n",
			    net_address_format(text, sizeof text, &conf->secondaries[i]));
	}
}

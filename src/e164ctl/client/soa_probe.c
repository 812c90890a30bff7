/* Asks name servers for a zone's SOA record. Each query uses its own blocking UDP socket. */
#include "e164ctl/client/soa_probe.h"

#include "base/sys/clock.h"
#include "base/sys/duration.h"
#include "crypto/crypto.h"
#include "dns/rdata.h"
#include "nameserver/xfr/apex_query.h"

#include <errno.h>
#include <stdio.h>
#include <sys/socket.h>
#include <unistd.h>

enum { RETRY_MS = 250 }; /* how long to wait before repeating the query */

bool
soa_probe(
    uint32_t *serial, const struct net_address *server, const struct dname *zone, uint64_t end_ms)
{
	const struct sockaddr *to = (const struct sockaddr *)&server->storage;
	const struct timeval limit = duration_timeval(RETRY_MS);
	uint8_t query[APEX_QUERY_MAX];
	uint8_t answer[NET_UDP_SPACE];
	bool has_answer = false;
	uint16_t id;

	sec_random(&id, sizeof id);
	const size_t len = apex_query_write(query, id, zone, TYPE_SOA);
	const int fd = socket(to->sa_family, SOCK_DGRAM | SOCK_CLOEXEC, 0);
	if (fd < 0)
		return false;
	bool is_open = connect(fd, to, server->len) == 0 &&
	    setsockopt(fd, SOL_SOCKET, SO_RCVTIMEO, &limit, sizeof limit) == 0 &&
	    send(fd, query, len, 0) >= 0;
	while (is_open && !has_answer && clock_mono_ms() < end_ms) {
		const ssize_t n = recv(fd, answer, sizeof answer, 0);
		if (n >= 0)
			has_answer = soa_answer_read(serial, answer, (size_t)n, id);
		else
			is_open =
			    (errno == EAGAIN || errno == EINTR) && send(fd, query, len, 0) >= 0;
	}
	close(fd);
	return has_answer;
}

void
soa_probe_secondaries(struct known_serials *out, const struct conf *conf, const struct dname *zone)
{
	enum { WAIT_MS = 3000 };
	char text[NET_ADDRESS_TEXT];

	out->n = 0;
	for (size_t i = 0; i < conf->n_secondaries; i++) {
		const struct net_address *secondary = &conf->secondaries[i];
		if (soa_probe(&out->serials[out->n], secondary, zone, clock_mono_ms() + WAIT_MS))
			out->n++;
		else
			fprintf(stderr,
			    "warning: secondary %s does not report its serial: let it fetch the "
			    "whole zone when it is back\n",
			    net_address_format(text, sizeof text, secondary));
	}
}

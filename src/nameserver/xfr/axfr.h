/*
 * Sends a full zone transfer, one message at a time: the SOA, the apex, all other names sorted by
 * their owner form (dns/name.h), and the SOA again (RFC 5936 2.2). The transfer includes glue and
 * occluded names (RFC 5936 3.5), and the derived names that keep a block's wildcard effective
 * (zone/inheritance.h). Private names and whois data (model/scope.h) are never sent. Only one
 * thread at a time may use a transfer.
 */
#ifndef NAMESERVER_XFR_AXFR_H
#define NAMESERVER_XFR_AXFR_H

#include "base/arena.h"
#include "model/scope.h"
#include "nameserver/xfr/pack.h"
#include "zone/walk.h"

#include <stdbool.h>
#include <stdint.h>

/* The state of a transfer. It must not be moved in memory. */
struct axfr {
	const struct image_version *version; /* must live until FILL_DONE */
	struct zone_soa soa;
	struct arena *arena; /* for the records of one name */
	bool is_begun;
	bool has_ended; /* all names were sent */
	struct image_walk walk;
	uint32_t cursor; /* position in the current name's RRsets */
	bool has_rrset;  /* rrset is still to be sent */
	struct image_rrset rrset;
	unsigned n_sent; /* records of rrset sent so far, if they go one by one */
};

/* Begin a transfer. @param version the version of the zone to send, which must have an SOA. */
void axfr_init(struct axfr *axfr, const struct image_version *version, const struct zone_soa *soa,
    struct arena *arena);

/* Fill a message. @return FILL_FAILED only if a record is longer than any message. */
enum fill axfr_fill(struct axfr *axfr, struct pack *pack);

#endif

/*
 * Full zone transfer, one message at a time: SOA, the apex, all other names in
 * owner order, SOA (RFC 5936 2.2). It includes derived names
 * (zone/inheritance.h), glue and occluded names (3.5); private names and whois
 * data (model/scope.h) are never sent. One thread at a time.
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

/* Begin a transfer. @param version has an SOA. */
void axfr_init(struct axfr *axfr, const struct image_version *version, const struct zone_soa *soa,
    struct arena *arena);

/* Fill a message. @return FILL_FAILED: a record is longer than any message. */
enum fill axfr_fill(struct axfr *axfr, struct pack *pack);

#endif

/*
 * The whole zone, message by message: SOA, the apex, all other names in owner
 * order, SOA (RFC 5936 2.2). Derived names, glue and names below a delegation
 * are included (3.5); private names and names below w are in no version of the
 * image. The same code sends the numbers and blocks of one OCN: the names that
 * have its ocn=. One thread at a time.
 */
#ifndef NAMESERVER_XFR_AXFR_H
#define NAMESERVER_XFR_AXFR_H

#include "base/arena.h"
#include "model/scope.h"
#include "nameserver/xfr/pack.h"
#include "zone/walk.h"

#include <stdbool.h>
#include <stdint.h>

/* Position in the zone. It must not be moved in memory. */
struct full {
	const struct image_version *version; /* must live until FILL_DONE */
	struct zone_soa soa;
	struct arena *arena;      /* for the records of one name */
	bool is_list;             /* of a carrier; else the whole zone */
	bool is_apart;            /* inherited records stand at _inherited.N */
	struct numbers_walk list; /* over that list */
	bool is_begun;
	bool has_ended; /* all names were sent */
	/* Over the zone. It also holds the current name of a list. */
	struct image_walk walk;
	uint32_t cursor; /* in its RRsets */
	bool has_rrset;  /* rrset is still to be sent */
	struct image_rrset rrset;
	unsigned n_sent; /* of its records, if they go one by one */
};

/* Begin. @param version has an SOA. @param selection no holder: the whole
 * zone. */
void full_init(struct full *full, const struct image_version *version,
    const struct zone_soa *soa, const struct selection *selection,
    struct arena *arena);

/* Fill a message. @return FILL_LATER: it skipped many names, call it again;
 * FILL_FAILED: a record is longer than any message. */
enum fill full_fill(struct full *full, struct pack *pack);

#endif

/*
 * In standard DNS, a name that has records takes nothing from a wildcard (RFC 4592 2.2.1). In the
 * registry, a name inherits each missing category of records (model/inherit.h). So a zone from
 * another server can change in meaning: if +12015550123 was ported out and has only a routing
 * number, the number would gain the old network's route from +1201555*.
 *
 * These functions find the names of a zone file that would gain a NAPTR record. A name that says
 * which carrier holds it (TXT "ocn=...") is never reported, because it was written for a registry.
 * One thread calls these functions.
 */
#ifndef E164CTL_ZONEFILE_ZONE_GAINS_H
#define E164CTL_ZONEFILE_ZONE_GAINS_H

#include "csv/row.h"

/* A zeroed struct is empty. The members are private. */
struct zone_gains {
	struct zone_fact *facts;
	size_t n;
	size_t cap;
	bool has_wildcard;
};

/* Note a well-formed record of the file. Records may come in any order. */
void zone_gains_add(struct zone_gains *gains, const struct row_record *record);

/*
 * Report each name that would gain a record, in zone order.
 * @param report gets the line of one of the name's records, and a message with the remedies.
 * @return the number of such names.
 */
uint64_t zone_gains_report(struct zone_gains *gains,
    void (*report)(void *arg, uint64_t line, const char *text), void *arg);

/* Free the memory. */
void zone_gains_clear(struct zone_gains *gains);

#endif

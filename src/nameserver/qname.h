/*
 * Prepares a name from a message for look-up: checks that it is in the zone,
 * converts it to owner form (dns/name.h), and extracts the number.
 */
#ifndef NAMESERVER_QNAME_H
#define NAMESERVER_QNAME_H

#include "dns/name.h"
#include "zone/image.h"

#include <stdbool.h>
#include <stdint.h>

/* A name that is ready for look-up. qname points into `owner`, so the struct must not be copied. */
struct query_name {
	struct qname qname;
	/* The count of labels below the apex in the message. qname has more labels if the apex
	 * itself has digits, as 0.2.4.e164.arpa does, because the owner form includes those. */
	uint8_t n_below;
	uint8_t owner[OWNER_MAX];
};

/*
 * Make a name ready for look-up.
 * @param wire a well-formed, uncompressed name of len bytes.
 * @return false if the name is not at or below the apex.
 */
bool query_name_make(
    struct query_name *out, const uint8_t *wire, size_t len, const struct dname *apex);

/* Whether the name is in the subzone w.<apex>, which has the whois data. Secondaries refer queries
 * for that subzone to the registrars, which read the answers from their database. */
bool query_name_is_whois(const struct query_name *name);

#endif

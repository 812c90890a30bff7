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

/* It points into itself, so it must not be copied. */
struct query_name {
	struct qname qname;
	uint8_t n_below; /* labels below the apex, as in the message */
	uint8_t owner[OWNER_MAX];
};

/*
 * Make a name ready for look-up.
 * @param wire a well-formed, uncompressed name of len bytes.
 * @return false: it is not at or below the apex.
 */
bool query_name_make(
    struct query_name *out, const uint8_t *wire, size_t len, const struct dname *apex);

/* Whether the name is in the subzone w.<apex>. Secondaries refer queries for it
 * to the registrars, which read the answers from their store. */
bool query_name_is_whois(const struct query_name *name);

#endif

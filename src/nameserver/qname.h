/*
 * Names of a message, ready for look-up: whether a name is in the zone, its
 * owner form, and the number in it.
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
	uint8_t n_below; /* labels below the apex, as the message has them */
	uint8_t owner[OWNER_MAX];
};

/*
 * Make a name ready for look-up.
 * @param wire a well-formed, uncompressed name of len bytes.
 * @return false: it is not at or below the apex.
 */
bool query_name_make(struct query_name *out, const uint8_t *wire, size_t len,
    const struct dname *apex);

/* Delegated zones: secondaries refer queries for them to the registrars. Their
 * answers are made when somebody asks. */
enum query_zone {
	QUERY_ZONE,      /* the public zone itself */
	QUERY_WHOIS,     /* at or below w.<apex> */
	QUERY_HISTORY,   /* h.<apex> */
	QUERY_AVAILABLE, /* free.<apex> */
	QUERY_TABLES,    /* e164d, in class CHAOS (e164d/tables.h) */
};

/* The one that has the name. */
enum query_zone query_name_zone(const struct query_name *name);

#endif

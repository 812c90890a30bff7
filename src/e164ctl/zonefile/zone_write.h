/*
 * Writes a zone file that any DNS server can load: one record per line, with
 * names relative to $ORIGIN. Derived records carry the comment "; derived", so
 * that an import skips them.
 */
#ifndef E164CTL_ZONEFILE_ZONE_WRITE_H
#define E164CTL_ZONEFILE_ZONE_WRITE_H

#include "base/bytes.h"
#include "base/status.h"
#include "dns/name.h"
#include "model/rrset.h"

#include <stdint.h>
#include <stdio.h>

struct zone_writer {
	FILE *out;
	struct dname apex;
	uint32_t serial;  /* for the SOA */
	uint64_t records; /* records written */
	char *line;       /* buffer for one record */
};

/* Write $ORIGIN. @return OK; ERR_IO if out of memory. */
MUST_CHECK enum status zone_write_start(struct zone_writer *out, FILE *file,
    const struct dname *apex, uint32_t serial);

/* Write all records of a name; at the apex the SOA first. */
void zone_write_node(struct zone_writer *writer, struct blob owner,
    const struct node *node);

/* Free the memory. @return OK; ERR_IO if writing failed. */
MUST_CHECK enum status zone_write_end(struct zone_writer *writer);

#endif

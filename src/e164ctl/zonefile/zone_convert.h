/*
 * Converts a zone file to the raw records that the registrar imports (csv/raw.h). TTLs are lowered
 * as the registry would lower them. DNSSEC records and those that an export marks as derived are
 * left out. So are the records next to a faulty record with the same name: a name is imported whole
 * or not at all.
 */
#ifndef E164CTL_ZONEFILE_ZONE_CONVERT_H
#define E164CTL_ZONEFILE_ZONE_CONVERT_H

#include "e164ctl/zonefile/zone_gains.h"
#include "e164ctl/zonefile/zone_read.h"

#include <stdio.h>

/* Zero it, and set report and arg. */
struct zone_conversion {
	void (*report)(void *arg, const struct row_error *error, bool is_warning);
	void *arg;
	struct zone_reader *reader; /* owns the paths; the caller closes it */
	const char *paths[1 + ZONE_INCLUDES_MAX];
	uint64_t n_signatures; /* records that were left out */
	uint64_t n_derived;
	struct zone_gains gains; /* empty for an export; cleared by the caller */
};

/*
 * Convert a file, and report its faulty lines.
 * @param out a temporary file, which the caller closes.
 * @return OK, also after faulty lines; ERR_NOT_OURS, ERR_IO with reason.
 */
MUST_CHECK enum status zone_convert(FILE **out, struct zone_conversion *zone, const char *path,
    const struct dname *apex, struct reason *reason);

/*
 * Find the file that a raw record came from.
 * @param line in: that of the raw record; out: the line in that file.
 * @return NULL if it is not known.
 */
const char *zone_convert_path(const struct zone_conversion *zone, uint64_t *line);

#endif

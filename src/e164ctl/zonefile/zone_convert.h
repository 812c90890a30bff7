/*
 * Converts a zone file to the binary "raw records" that the registrar imports (csv/raw.h). TTLs
 * above the registry's limits are lowered. DNSSEC records are left out, and so are records that an
 * export has marked as derived. If a record is faulty, the adjacent records with the same owner
 * name are left out too, so that a name is imported whole or not at all.
 */
#ifndef E164CTL_ZONEFILE_ZONE_CONVERT_H
#define E164CTL_ZONEFILE_ZONE_CONVERT_H

#include "e164ctl/zonefile/zone_gains.h"
#include "e164ctl/zonefile/zone_read.h"

#include <stdio.h>

/* The caller zeroes this struct, and then sets `report`, `advance` and `arg`. */
struct zone_conversion {
	void (*report)(void *arg, const struct row_error *error, bool is_warning);
	void (*advance)(void *arg, uint64_t n_records); /* is called now and then; may be NULL */
	void *arg;
	struct zone_reader *reader; /* owns the strings in `paths`; the caller closes it */
	const char *paths[1 + ZONE_INCLUDES_MAX];
	uint64_t n_signatures; /* how many DNSSEC records were left out */
	uint64_t n_derived;
	/* The data for zone_gains_report. It is empty if the file is an export of a registry. The
	 * caller frees it with zone_gains_clear. */
	struct zone_gains gains;
};

/*
 * Convert a file, and report its faulty lines.
 * @param out a temporary file, which the caller closes.
 * @return OK, even if some lines were faulty; ERR_NOT_OURS if the file is of another zone;
 * ERR_TOO_LONG if it exceeds a limit; ERR_IO. All errors set reason.
 */
enum status zone_convert(FILE **out, struct zone_conversion *zone, const char *path,
    const struct dname *apex, struct reason *reason);

/*
 * Find the file that a raw record came from.
 * @param line in: the raw record's line number, which also encodes the file; out: the plain line
 * number in that file.
 * @return the file's path, or NULL if it is not known.
 */
const char *zone_convert_path(const struct zone_conversion *zone, uint64_t *line);

#endif

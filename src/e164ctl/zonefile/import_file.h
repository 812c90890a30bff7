/*
 * Reads an import file in any supported format as a sequence of rows.
 */
#ifndef E164CTL_ZONEFILE_IMPORT_FILE_H
#define E164CTL_ZONEFILE_IMPORT_FILE_H

#include "base/arena.h"
#include "dns/name.h"
#include "e164ctl/zonefile/carriers.h"
#include "api/csv/row.h"

#include <stdint.h>

enum import_format { IMPORT_CSV, IMPORT_PSV, IMPORT_ZONE };

struct import_file;

/*
 * Parse a format name: "csv", "psv" or "zone".
 * @return OK; ERR_NOT_FOUND.
 */
MUST_CHECK enum status import_format_parse(enum import_format *out,
    const char *name);

/* Guess the format from the extension: .csv, .psv, otherwise a zone file. */
enum import_format import_format_guess(const char *path);

/* How to read a file. */
struct import_source {
	const char *path; /* "-" is standard input */
	enum import_format format;
	const struct dname *apex;  /* name of the zone */
	struct carriers *carriers; /* PSV: receives new carriers */
	/* CSV, PSV: as for subject_parse_national */
	struct tn country;
};

/*
 * Open a file, and read its header line if the format has one.
 *
 * @param source is copied shallowly.
 * @return OK; ERR_NOT_FOUND, ERR_IO or ERR_MALFORMED, which set error.
 */
MUST_CHECK enum status import_file_open(struct import_file **out,
    const struct import_source *source, struct row_error *error);
void import_file_close(struct import_file *file);

/*
 * Read the next row. TTLs are capped as the registry would cap them
 * (model/ttl.h), so that the row can be compared with stored records.
 *
 * @param out gets at least one record, allocated in arena.
 * @return OK; ERR_NOT_FOUND at the end of the file; ERR_MALFORMED, after which
 * reading may continue; ERR_NOT_OURS (the file belongs to another zone) or
 * ERR_IO, which are fatal. The last three set error.
 */
MUST_CHECK enum status import_file_next(struct import_file *file,
    struct row *out, struct arena *arena, struct row_error *error);

struct import_file_progress {
	uint64_t bytes;      /* bytes read */
	uint64_t size;       /* file size; 0: unknown */
	uint64_t signatures; /* skipped DNSSEC records */
	uint64_t derived;    /* skipped derived records */
	uint64_t latin1;     /* lines that were not UTF-8 */
	/* names of the ignored columns, or "" */
	const char *unknown_columns;
};

/* How much has been read. */
struct import_file_progress import_file_progress(const struct import_file
	*file);

#endif

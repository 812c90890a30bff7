/*
 * Reads an import file of any format as rows.
 */
#ifndef E164CTL_ZONEFILE_IMPORT_FILE_H
#define E164CTL_ZONEFILE_IMPORT_FILE_H

#include "base/arena.h"
#include "dns/name.h"
#include "e164ctl/zonefile/carriers.h"
#include "e164ctl/zonefile/row.h"

#include <stdint.h>

enum import_format { IMPORT_CSV, IMPORT_PSV, IMPORT_ZONE };

struct import_file;

/*
 * Format by its name: "csv", "psv", "zone". @return OK; ERR_NOT_FOUND.
 */
MUST_CHECK enum status import_format_parse(enum import_format *out,
    const char *name);

/* Format by the file's name: .csv, .psv, otherwise a zone file. */
enum import_format import_format_guess(const char *path);

/* How to read a file. */
struct import_source {
	const char *path; /* "-" is standard input */
	enum import_format format;
	const struct dname *apex;  /* name of the zone */
	struct carriers *carriers; /* for PSV: gets new carriers */
	/* CSV, PSV: as for subject_parse_national */
	struct tn country;
};

/*
 * Open a file, and read its first line if that is a header.
 *
 * @param source copied, but not what it points to.
 * @return OK; ERR_NOT_FOUND, ERR_IO, ERR_MALFORMED with fault.
 */
MUST_CHECK enum status import_file_open(struct import_file **out,
    const struct import_source *source, struct row_error *fault);
void import_file_close(struct import_file *file);

/*
 * Read the next row. TTLs are lowered as the registry would lower them
 * (model/ttl.h), so that the row can be compared with what it has stored.
 *
 * @param out has at least one record; all are in arena.
 * @return OK; ERR_NOT_FOUND at the end; ERR_MALFORMED with fault: the next row
 * can be read; ERR_FOREIGN (the file is another zone's), ERR_IO with fault: it
 * cannot.
 */
MUST_CHECK enum status import_file_next(struct import_file *file,
    struct row *out, struct arena *arena, struct row_error *fault);

struct import_file_progress {
	uint64_t bytes;      /* bytes read */
	uint64_t size;       /* bytes of the file; 0: unknown */
	uint64_t signatures; /* skipped DNSSEC records */
	uint64_t derived;    /* skipped derived records */
	uint64_t latin1;     /* lines that were not UTF-8 */
	/* names of columns that are ignored, or "" */
	const char *unknown_columns;
};

/* How much has been read. */
struct import_file_progress import_file_progress(const struct import_file
	*file);

#endif

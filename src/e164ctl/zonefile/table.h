/*
 * Splits lines into fields: CSV (RFC 4180) or pipe-separated values (PSV). Text
 * that is not UTF-8 is read as Windows-1252, the superset of Latin-1 that
 * spreadsheets write. Control characters and rows longer than TABLE_RECORD_MAX
 * are rejected.
 */
#ifndef E164CTL_ZONEFILE_TABLE_H
#define E164CTL_ZONEFILE_TABLE_H

#include "base/bytes.h"
#include "base/status.h"
#include "e164ctl/zonefile/row.h"
#include "e164ctl/zonefile/source.h"

#include <stdbool.h>

enum {
	TABLE_FIELDS_MAX = 32,
	TABLE_RECORD_MAX = 16 * 1024, /* bytes of a row, without quotes */
};

/* The field separator. Only PSV has no quoting. */
enum table_form {
	TABLE_CSV = ',',
	TABLE_SEMICOLONS = ';', /* CSV where the comma is the decimal point */
	TABLE_TABS = '\t',
	TABLE_PSV = '|',
};

struct field {
	struct blob text; /* without quotes */
	uint32_t column;
};

struct table_record {
	uint64_t line;
	struct field fields[TABLE_FIELDS_MAX];
	size_t n;       /* at least 1 */
	bool is_latin1; /* was not UTF-8 and has been converted */
	uint8_t bytes[TABLE_RECORD_MAX];
};

/*
 * Read the next non-empty row.
 *
 * @return OK; ERR_NOT_FOUND at the end of the file; ERR_MALFORMED, after which
 * reading may continue; ERR_IO. The last two set error.
 */
MUST_CHECK enum status table_read(struct table_record *out,
    struct source *source, enum table_form form, struct row_error *error);

#endif

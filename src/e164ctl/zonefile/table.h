/*
 * Rows of fields: CSV (RFC 4180) and fields between bars (PSV). Text that is
 * not UTF-8 is taken for Windows-1252, the superset of Latin-1 that
 * spreadsheets write. Control characters and rows above TABLE_RECORD_MAX are
 * refused.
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

/* Separator of the fields. PSV alone has no quotes. */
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
 * Read the next row that is not empty.
 *
 * @return OK; ERR_NOT_FOUND at the end; ERR_MALFORMED with fault: the next row
 * can be read; ERR_IO with fault.
 */
MUST_CHECK enum status table_read(struct table_record *out,
    struct source *source, enum table_form form, struct row_error *fault);

#endif

/*
 * Splits a file into records and fields: CSV (RFC 4180). A quoted field may have
 * line breaks. Text that is not UTF-8 is read as Windows-1252, the superset of
 * Latin-1 that spreadsheets write.
 */
#ifndef CSV_FIELDS_H
#define CSV_FIELDS_H

#include "base/bytes.h"
#include "base/status.h"
#include "csv/row.h"
#include "csv/source.h"

#include <stdbool.h>

enum {
	FIELDS_MAX = 256,
	FIELDS_RECORD_MAX = 64 * 1024, /* bytes of a row, without quotes */
};

/* The field separator. */
enum fields_form {
	FIELDS_CSV = ',',
	FIELDS_SEMICOLONS = ';', /* CSV where the comma is the decimal point */
	FIELDS_TABS = '\t',
};

struct field {
	struct blob text; /* without quotes */
	struct position at;
};

struct fields_record {
	uint64_t line;
	struct field fields[FIELDS_MAX];
	size_t n;         /* at least 1 */
	bool is_latin1;   /* the line was not UTF-8, and has been converted */
	bool has_control; /* a field has a line break, or another control character */
	uint8_t bytes[FIELDS_RECORD_MAX];
};

/*
 * Read the next non-empty row.
 *
 * @return OK; ERR_NOT_FOUND at the end of the file; ERR_MALFORMED, after which
 * reading may continue; ERR_IO, also if it is unknown where the next row
 * begins. The last two set error.
 */
MUST_CHECK enum status fields_read(struct fields_record *out, struct source *source,
    enum fields_form form, struct row_error *error);

/* Hash the fields of a row, ignoring quotes, separators and line ending. The registry stores sums
 * of these hashes as the fingerprints of synced files (model/synced_file.h), so the function must
 * never change. The hash is not cryptographic. */
uint64_t fields_hash(const struct fields_record *record);

#endif

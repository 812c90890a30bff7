/*
 * Splits a text into records and fields: CSV (RFC 4180), as programs and people really write it.
 * CR, LF and CRLF all end a line. A quote is special only at the start of a field, which may then
 * have separators and line breaks.
 */
#ifndef CSV_FIELDS_H
#define CSV_FIELDS_H

#include "base/bytes.h"
#include "base/status.h"
#include "csv/note.h"
#include "csv/row.h"
#include "csv/source.h"

#include <stdbool.h>

enum {
	FIELDS_MAX = 256,
	FIELDS_RECORD_MAX = 64 * 1024, /* bytes of a row, without quotes */
	FIELDS_BYTES_MAX = 3 * FIELDS_RECORD_MAX,
};

/* The field separator. */
enum fields_form {
	FIELDS_CSV = ',',
	FIELDS_SEMICOLONS = ';', /* CSV where the comma is the decimal point */
	FIELDS_TABS = '\t',
	FIELDS_ANY = 0, /* each of the three separates */
};

struct field {
	struct blob text; /* without quotes */
	struct position at;
};

struct fields_record {
	uint64_t line;
	struct field fields[FIELDS_MAX];
	size_t n; /* at least 1 */
	bool has_non_ascii;
	bool has_control; /* a field has a line break, or another control character */
	/* How many fields the array `notes` covers. It is 0 in almost every row (fields_note). */
	size_t n_notes;
	struct note notes[FIELDS_MAX];
	size_t len; /* how much of `bytes` is used */
	/* The texts of the fields, and then those that fields_replace has put in their place. */
	uint8_t bytes[FIELDS_BYTES_MAX];
};

/*
 * Read the next row, which may be empty.
 *
 * @return OK; ERR_NOT_FOUND at the end of the file; ERR_MALFORMED, after which
 * reading may continue; ERR_IO, also if it is unknown where the next row
 * begins, or if the file is not text in its encoding. The last two set error.
 */
enum status fields_read(struct fields_record *out, struct source *source, enum fields_form form,
    struct row_error *error);

/* Return the note on field i, which need not exist. Only a table's rows have notes (table.h). */
static inline struct note
fields_note(const struct fields_record *record, size_t i)
{
	return i < record->n_notes ? record->notes[i] : (struct note){ .kind = NOTE_NONE };
}

/* Give a field of a record a copy of another text. @return false if the record has no room. */
bool fields_replace(struct fields_record *record, struct field *field, struct blob text);

/* Set the error for bytes that are not text in the file's encoding. @return ERR_IO. */
enum status fields_fail_encoding(
    struct row_error *error, const struct source *source, struct position at);

/* Hash the fields of a row, ignoring quotes, separators and line ending. The registry stores sums
 * of these hashes as the fingerprints of synced files (model/synced_file.h), so the function must
 * never change. The hash is not cryptographic. */
uint64_t fields_hash(const struct fields_record *record);

#endif

/*
 * The tokenizer for CSV files (RFC 4180 2).
 */
#include "csv/fields.h"

#include "base/quick_hash.h"

#include <errno.h>
#include <stdbool.h>
#include <string.h>

/* State of reading a row. */
struct fields_cursor {
	struct fields_record *record;
	struct source *source;
	struct row_error *error;
	int separators[3];  /* these are all the same, except with FIELDS_ANY */
	enum status status; /* OK until error is set */
};

static struct position
position_of(const struct source *source)
{
	return (struct position){ source->line, source->column };
}

static bool
is_separator(const struct fields_cursor *cursor, int c)
{
	return c == cursor->separators[0] || c == cursor->separators[1] ||
	    c == cursor->separators[2];
}

static bool
ends_field(const struct fields_cursor *cursor, int c)
{
	return c < 0 || c == '\n' || c == '\r' || is_separator(cursor, c);
}

/* Note an error. After ERR_MALFORMED, the caller still reads to the end of the row. Otherwise, the
 * next line of a quoted field with line breaks would be mistaken for a new row. ERR_IO ends the
 * file, and replaces an earlier error of the row. */
static void
fields_fail(struct fields_cursor *cursor, enum status status, struct position at, const char *text)
{
	if (cursor->status == ERR_IO || cursor->status == status)
		return;
	cursor->status = status;
	*cursor->error = (struct row_error){ .path = cursor->source->path, .at = at };
	reason_set(&cursor->error->reason, "%s", text);
}

enum status
fields_fail_encoding(struct row_error *error, const struct source *source, struct position at)
{
	*error = (struct row_error){ .path = source->path, .at = at, .advice = ADVICE_ENCODING };
	reason_set(&error->reason,
	    "this is not text in the encoding %s: save the file as \"CSV UTF-8\" or as a workbook",
	    source->encoding);
	return ERR_IO;
}

/* Consume a byte. A CR that no LF follows ends a line too. */
static int
take_byte(struct source *source)
{
	const int c = source_getc(source);

	if (c == '\r' && source_peek(source) != '\n') {
		source->line++;
		source->column = 1;
	}
	return c;
}

/* Move the next byte into the record. @return false if the record is full. */
static bool
add_byte(struct fields_cursor *cursor)
{
	struct fields_record *record = cursor->record;
	const struct position at = position_of(cursor->source);
	const int c = take_byte(cursor->source);

	/* No text has a NUL, but UTF-16 that is read as another encoding has many. */
	if (c == '\0')
		cursor->status = fields_fail_encoding(cursor->error, cursor->source, at);
	record->has_control |= c < 0x20 || c == 0x7f;
	record->has_non_ascii |= c > 0x7f;
	if (record->len == FIELDS_RECORD_MAX)
		return false;
	record->bytes[record->len++] = (uint8_t)c;
	return true;
}

static void
skip_blanks(struct source *source)
{
	for (size_t n = 0; n < FIELDS_RECORD_MAX && source_peek(source) == ' '; n++)
		(void)source_getc(source);
}

/* Read a field from its opening quote. @return false if its closing quote is missing. */
static bool
read_quoted(struct fields_cursor *cursor)
{
	struct source *source = cursor->source;
	const uint64_t line = source->line;

	(void)source_getc(source);
	while (cursor->status != ERR_IO) {
		if (source_peek(source) == '"') {
			(void)source_getc(source);
			if (source_peek(source) != '"')
				break;
		}
		if (source_peek(source) < 0 || !add_byte(cursor))
			return false;
	}
	skip_blanks(source);
	if (ends_field(cursor, source_peek(source)))
		return true;
	fields_fail(cursor, ERR_MALFORMED, position_of(source),
	    "expected a separator or the end of the line after the closing quote: if the cell "
	    "begins with a quote, enclose it in quotes and write its own quotes twice");
	/* If the quote is on a later line, it probably opens another field, and this field lacks
	 * its closing quote. */
	return source->line == line;
}

/* Whether a quoted text is what lies between two ditto marks: lone quotes in cells of different
 * rows, which would swallow those rows. */
static bool
lies_between_dittos(const struct fields_cursor *cursor, struct blob text)
{
	return text.len > 1 && ends_field(cursor, text.data[0]) &&
	    is_separator(cursor, text.data[text.len - 1]);
}

/* Fast path: copy a run of printable ASCII at once. Most files contain little
 * else. */
static void
add_plain(struct fields_cursor *cursor)
{
	struct fields_record *record = cursor->record;
	struct source *source = cursor->source;
	const uint8_t *from = source->buffer + source->pos;
	size_t max = source->len - source->pos;
	size_t n = 0;

	if (max > FIELDS_RECORD_MAX - record->len)
		max = FIELDS_RECORD_MAX - record->len;
	while (n < max && from[n] >= 0x20 && from[n] < 0x7f && from[n] != cursor->separators[0] &&
	    from[n] != cursor->separators[1])
		n++;
	memcpy(record->bytes + record->len, from, n);
	record->len += n;
	source->pos += n;
	source->column += (uint32_t)n;
}

static void
read_plain(struct fields_cursor *cursor)
{
	while (cursor->status != ERR_IO) {
		add_plain(cursor);
		if (ends_field(cursor, source_peek(cursor->source)))
			return;
		if (!add_byte(cursor))
			fields_fail(cursor, ERR_IO, (struct position){ cursor->record->line, 1 },
			    "the line is longer than 64 KiB: check that this is a table");
	}
}

/* Read a field, up to the next separator or the end of the line. */
static void
read_field(struct fields_cursor *cursor)
{
	struct fields_record *record = cursor->record;
	struct source *source = cursor->source;
	const struct position at = position_of(source);
	const size_t start = record->len;

	/* People type a blank after a comma, even before a quote. Otherwise the blanks are part of
	 * the field, because fields_hash has always counted them. */
	while (source_peek(source) == ' ' && record->len < FIELDS_RECORD_MAX)
		(void)add_byte(cursor);
	if (source_peek(source) == '"') {
		record->len = start;
		if (!read_quoted(cursor))
			fields_fail(cursor, ERR_IO, at,
			    "the closing quote is missing: add it, or remove the quote at the "
			    "start "
			    "of this cell");
		else if (source->line > at.line &&
		    lies_between_dittos(
			cursor, (struct blob){ record->bytes + start, record->len - start }))
			fields_fail(cursor, ERR_IO, at,
			    "a lone quote joins this row with the next ones: write the value "
			    "instead of a ditto mark");
	}
	read_plain(cursor);
	/* A spreadsheet may end each row with thousands of empty cells. */
	if (record->n < FIELDS_MAX)
		record->fields[record->n++] =
		    (struct field){ { record->bytes + start, record->len - start }, at };
	else if (record->len > start)
		fields_fail(cursor, ERR_MALFORMED, at, "more than 256 fields");
}

enum status
fields_read(struct fields_record *out, struct source *source, enum fields_form form,
    struct row_error *error)
{
	struct fields_cursor cursor = {
		.record = out, .source = source, .error = error, .separators = { ',', ';', '\t' }
	};
	int c;

	if (source_peek(source) == SOURCE_END)
		return ERR_NOT_FOUND;
	for (size_t i = 0; form != FIELDS_ANY && i < 3; i++)
		cursor.separators[i] = (int)form;
	out->len = out->n = out->n_notes = 0;
	out->has_control = out->has_non_ascii = false;
	out->line = source->line;
	do {
		read_field(&cursor);
		if (source->column > 2 * FIELDS_RECORD_MAX)
			fields_fail(&cursor, ERR_IO, (struct position){ out->line, 1 },
			    "the line is longer than 64 KiB: check that this is a table");
		c = cursor.status == ERR_IO ? SOURCE_END : take_byte(source);
	} while (is_separator(&cursor, c));
	if (c == '\r' && source_peek(source) == '\n')
		(void)source_getc(source);
	/* A failure right after the end of the line belongs to the next row. */
	if (source->error == 0 || c >= 0 || source->pos < source->len)
		return cursor.status;
	if (source->error == EILSEQ)
		return fields_fail_encoding(error, source, position_of(source));
	*error = (struct row_error){ .path = source->path, .at = position_of(source) };
	reason_set(&error->reason, "cannot be read: %s", source_error_text(source->error));
	return ERR_IO;
}

bool
fields_replace(struct fields_record *record, struct field *field, struct blob text)
{
	if (text.len > sizeof record->bytes - record->len)
		return false;
	field->text = (struct blob){ record->bytes + record->len, text.len };
	if (text.len > 0)
		memcpy(record->bytes + record->len, text.data, text.len);
	record->len += text.len;
	return true;
}

uint64_t
fields_hash(const struct fields_record *record)
{
	uint64_t hash = record->n;

	for (size_t i = 0; i < record->n; i++)
		hash = mix_bytes(hash, record->fields[i].text);
	/* Mix once more. Otherwise two rows could swap their last fields without changing the sum
	 * of their hashes, which is the file's fingerprint. */
	return mix_bytes(hash, blob_of_text(""));
}

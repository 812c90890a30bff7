/*
 * The tokenizer for CSV files (RFC 4180 2).
 */
#include "api/csv/fields.h"

#include "base/text.h"

#include <stdbool.h>
#include <string.h>

/* State of reading a row. */
struct fields_cursor {
	struct fields_record *record;
	struct source *source;
	struct row_error *error;
	size_t used; /* bytes used in record->bytes */
	int separator;
};

static enum status
fields_fail(struct fields_cursor *cursor, uint64_t line, uint32_t column, const char *text)
{
	*cursor->error = (struct row_error){ .path = cursor->source->path, .at = { line, column } };
	reason_set(&cursor->error->reason, "%s", text);
	return ERR_MALFORMED;
}

static enum status
add_byte(struct fields_cursor *cursor, int c, uint64_t line, uint32_t column)
{
	if (cursor->used == FIELDS_RECORD_MAX)
		return fields_fail(cursor, line, column, "the line is longer than 64 KiB");
	if (c < 0x20 || c == 0x7f)
		return fields_fail(cursor, line, column, "control characters are not allowed");
	cursor->record->bytes[cursor->used++] = (uint8_t)c;
	return OK;
}

/* Read a quoted field whose opening quote has been read. */
static enum status
read_quoted(struct fields_cursor *cursor)
{
	struct source *source = cursor->source;
	const uint64_t line = source->line;
	const uint32_t column = source->column - 1;

	for (;;) {
		uint64_t at_line = source->line;
		uint32_t at_column = source->column;
		int c = source_peek(source);
		if (c < 0 || c == '\n')
			return fields_fail(cursor, line, column, "the closing quote is missing");
		(void)source_getc(source);
		if (c == '"') {
			if (source_peek(source) != '"')
				return OK;
			(void)source_getc(source);
		}
		enum status status = add_byte(cursor, c, at_line, at_column);
		if (status != OK)
			return status;
	}
}

/* Fast path: copy a run of printable ASCII at once. Most files contain little
 * else. */
static void
add_plain(struct fields_cursor *cursor)
{
	struct source *source = cursor->source;
	const uint8_t *from = source->buffer + source->pos;
	size_t max = source->len - source->pos;
	size_t n = 0;

	if (max > FIELDS_RECORD_MAX - cursor->used)
		max = FIELDS_RECORD_MAX - cursor->used;
	while (n < max && from[n] >= 0x20 && from[n] < 0x7f && from[n] != cursor->separator &&
	    from[n] != '"')
		n++;
	memcpy(cursor->record->bytes + cursor->used, from, n);
	cursor->used += n;
	source->pos += n;
	source->column += (uint32_t)n;
}

static enum status
read_plain(struct fields_cursor *cursor)
{
	struct source *source = cursor->source;

	for (;;) {
		add_plain(cursor);
		int c = source_peek(source);
		if (c < 0 || c == '\n' || c == cursor->separator)
			return OK;
		uint32_t column = source->column;
		(void)source_getc(source);
		if (c == '\r' && source_peek(source) == '\n')
			return OK;
		if (c == '"')
			return fields_fail(cursor, source->line, column,
			    "a quote inside a field: enclose the field in quotes and write the "
			    "quote twice");
		enum status status = add_byte(cursor, c, source->line, column);
		if (status != OK)
			return status;
	}
}

/* Whether text is UTF-8. */
static bool
is_utf8(struct blob text)
{
	for (size_t i = 0; i < text.len;) {
		size_t step = text.data[i] < 0x80 ? 1 : utf8_length(text.data + i, text.len - i);
		if (step == 0)
			return false;
		i += step;
	}
	return true;
}

/* Convert the last field from Windows-1252 to UTF-8, in place. */
static enum status
convert_field(struct fields_cursor *cursor, struct field *field)
{
	/* bytes 0x80 to 0x9f; 0: unassigned. All others are as in Latin-1. */
	static const uint16_t special[32] = { 0x20ac, 0, 0x201a, 0x192, 0x201e, 0x2026, 0x2020,
		0x2021, 0x2c6, 0x2030, 0x160, 0x2039, 0x152, 0, 0x17d, 0, 0, 0x2018, 0x2019, 0x201c,
		0x201d, 0x2022, 0x2013, 0x2014, 0x2dc, 0x2122, 0x161, 0x203a, 0x153, 0, 0x17e,
		0x178 };
	uint8_t from[FIELDS_RECORD_MAX];
	const size_t len = field->text.len;

	memcpy(from, field->text.data, len);
	cursor->used -= len;
	for (size_t i = 0; i < len; i++) {
		uint16_t c = from[i];
		if (c >= 0x80 && c < 0xa0)
			c = special[c - 0x80];
		if (c == 0)
			return fields_fail(cursor, cursor->record->line, field->column,
			    "neither UTF-8 nor Windows-1252 text");
		if (cursor->used + 3 > FIELDS_RECORD_MAX)
			return fields_fail(cursor, cursor->record->line, field->column,
			    "the line is longer than 64 KiB");
		uint8_t *out = cursor->record->bytes + cursor->used;
		if (c < 0x80) {
			out[0] = (uint8_t)c;
			cursor->used += 1;
		} else if (c < 0x800) {
			out[0] = (uint8_t)(0xc0 | c >> 6);
			out[1] = (uint8_t)(0x80 | (c & 0x3f));
			cursor->used += 2;
		} else {
			out[0] = (uint8_t)(0xe0 | c >> 12);
			out[1] = (uint8_t)(0x80 | (c >> 6 & 0x3f));
			out[2] = (uint8_t)(0x80 | (c & 0x3f));
			cursor->used += 3;
		}
	}
	field->text.len = (size_t)(cursor->record->bytes + cursor->used - field->text.data);
	cursor->record->is_latin1 = true;
	return OK;
}

/* Read a field and its terminator.
 * @param is_last out: whether the row ends here. */
static enum status
read_field(struct fields_cursor *cursor, bool *is_last)
{
	struct fields_record *record = cursor->record;
	struct source *source = cursor->source;
	const size_t start = cursor->used;
	enum status status = OK;

	if (record->n == FIELDS_MAX)
		return fields_fail(cursor, source->line, source->column, "more than 256 fields");
	struct field *field = &record->fields[record->n];
	field->column = source->column;
	if (source_peek(source) == '"') {
		(void)source_getc(source);
		status = read_quoted(cursor);
		if (status == OK && source_peek(source) == '\r')
			(void)source_getc(source);
		int c = source_peek(source);
		if (status == OK && c >= 0 && c != '\n' && c != cursor->separator)
			return fields_fail(cursor, source->line, source->column,
			    "expected a separator or the end of the line after the closing quote");
	} else {
		status = read_plain(cursor);
	}
	if (status != OK)
		return status;
	field->text = (struct blob){ record->bytes + start, cursor->used - start };
	record->n++;
	*is_last = source_peek(source) != cursor->separator;
	if (source_peek(source) != SOURCE_FAILED)
		(void)source_getc(source);
	return is_utf8(field->text) ? OK : convert_field(cursor, field);
}

static enum status
read_record(struct fields_cursor *cursor)
{
	struct source *source = cursor->source;
	bool is_last = false;

	cursor->used = 0;
	cursor->record->n = 0;
	cursor->record->is_latin1 = false;
	cursor->record->line = source->line;
	while (!is_last) {
		uint64_t line = source->line;
		enum status status = read_field(cursor, &is_last);
		if (status != OK) {
			while (source->line == line && source_peek(source) >= 0)
				(void)source_getc(source);
			return status;
		}
	}
	return OK;
}

enum status
fields_read(struct fields_record *out, struct source *source, enum fields_form form,
    struct row_error *error)
{
	struct fields_cursor cursor = {
		.record = out,
		.source = source,
		.error = error,
		.separator = (int)form,
	};

	do {
		if (source_peek(source) == SOURCE_END)
			return ERR_NOT_FOUND;
		enum status status = read_record(&cursor);
		if (source->error != 0) {
			*error = (struct row_error){ .path = source->path,
				.at = { source->line, source->column } };
			reason_set(&error->reason, "cannot be read: %s", strerror(source->error));
			return ERR_IO;
		}
		if (status != OK)
			return status;
		/* spreadsheets write an empty row as ",," */
	} while (cursor.used == 0);
	return OK;
}

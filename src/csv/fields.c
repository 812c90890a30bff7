/*
 * The tokenizer for CSV files (RFC 4180 2).
 */
#include "csv/fields.h"

#include "base/quick_hash.h"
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
	bool has_failed; /* error is set */
	bool has_non_ascii;
};

static struct position
position_of(const struct source *source)
{
	return (struct position){ source->line, source->column };
}

/* Note the first error of a row. The caller still reads to the end of the row. Otherwise, the next
 * line of a quoted field with line breaks would be mistaken for a new row. */
static void
fields_fail(struct fields_cursor *cursor, struct position at, const char *text)
{
	if (cursor->has_failed)
		return;
	cursor->has_failed = true;
	*cursor->error = (struct row_error){ .path = cursor->source->path, .at = at };
	reason_set(&cursor->error->reason, "%s", text);
}

static void
add_byte(struct fields_cursor *cursor, int c, struct position at)
{
	cursor->record->has_control |= c < 0x20 || c == 0x7f;
	cursor->has_non_ascii |= c > 0x7f;
	if (cursor->used == FIELDS_RECORD_MAX)
		fields_fail(cursor, at, "the line is longer than 64 KiB");
	else
		cursor->record->bytes[cursor->used++] = (uint8_t)c;
}

/* Read a field from its opening quote. @return false if its closing quote is missing. */
static bool
read_quoted(struct fields_cursor *cursor)
{
	struct source *source = cursor->source;
	const uint64_t line = source->line;

	(void)source_getc(source);
	for (;;) {
		const struct position at = position_of(source);
		const int c = source_getc(source);
		if (c < 0)
			return false;
		if (c == '"' && source_peek(source) != '"')
			break;
		if (c == '"')
			(void)source_getc(source);
		add_byte(cursor, c, at);
	}
	if (source_peek(source) == '\r')
		(void)source_getc(source);
	const int next = source_peek(source);
	if (next < 0 || next == '\n' || next == cursor->separator)
		return true;
	fields_fail(cursor, position_of(source),
	    "expected a separator or the end of the line after the closing quote");
	/* If the quote is on a later line, it probably opens another field, and this field lacks
	 * its closing quote. */
	return source->line == line;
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

static void
read_plain(struct fields_cursor *cursor)
{
	struct source *source = cursor->source;

	for (;;) {
		add_plain(cursor);
		const int c = source_peek(source);
		if (c < 0 || c == '\n' || c == cursor->separator)
			return;
		const struct position at = position_of(source);
		(void)source_getc(source);
		if (c == '\r' && source_peek(source) == '\n')
			return;
		if (c == '\r')
			fields_fail(cursor, at,
			    "a line ends with CR alone: save the file as \"CSV UTF-8\"");
		if (c == '"')
			fields_fail(cursor, at,
			    "a quote inside a field: enclose the field in quotes and write the "
			    "quote twice");
		add_byte(cursor, c, at);
	}
}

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
static void
convert_field(struct fields_cursor *cursor, struct field *field)
{
	/* The code points of the bytes 0x80 to 0x9f, or 0 where a byte is unassigned. All other
	 * bytes are as in Latin-1. */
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
			fields_fail(cursor, field->at, "neither UTF-8 nor Windows-1252 text");
		if (cursor->used + 3 > FIELDS_RECORD_MAX)
			fields_fail(cursor, field->at, "the line is longer than 64 KiB");
		if (cursor->has_failed)
			return;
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
}

/* Read a field, up to the next separator or the end of the line.
 * @return false, with the error set, if a closing quote is missing. */
static bool
read_field(struct fields_cursor *cursor)
{
	struct fields_record *record = cursor->record;
	const struct position at = position_of(cursor->source);
	const size_t start = cursor->used;

	if (source_peek(cursor->source) == '"' && !read_quoted(cursor)) {
		/* Replace any earlier error, because the missing quote is its cause. */
		cursor->has_failed = false;
		fields_fail(cursor, at, "the closing quote is missing");
		return false;
	}
	read_plain(cursor);
	if (record->n == FIELDS_MAX) {
		fields_fail(cursor, at, "more than 256 fields");
		return true;
	}
	struct field *field = &record->fields[record->n++];
	*field = (struct field){ { record->bytes + start, cursor->used - start }, at };
	if (cursor->has_non_ascii && !is_utf8(field->text))
		convert_field(cursor, field);
	return true;
}

static enum status
read_record(struct fields_cursor *cursor)
{
	cursor->used = 0;
	cursor->record->n = 0;
	cursor->record->is_latin1 = false;
	cursor->record->has_control = false;
	cursor->record->line = cursor->source->line;
	do {
		if (!read_field(cursor))
			return ERR_IO;
	} while (source_getc(cursor->source) == cursor->separator);
	return cursor->has_failed ? ERR_MALFORMED : OK;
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

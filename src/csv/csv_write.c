/*
 * A spreadsheet guesses the type of each field, quoted or not. It evaluates
 * =1+1 (CWE-1236), and saves 0123 as 123, 442079460123 as 4.42079E+11, and
 * 10-13 as a day in October. A leading apostrophe makes the field text.
 */
#include "csv/csv_write.h"

#include "base/check.h"
#include "base/compiler.h"
#include "base/text.h"
#include "csv/note.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

enum {
	EXACT_DIGITS_MAX = 11, /* Excel gives a longer integer an exponent */
	REAL_DIGITS = 10,      /* more precise than the coordinates in a LOC record */
	PLAIN_LIST_MAX = 512,  /* bytes */
};

#define FORMULA_SIGNS "=+-@"

/* --- what a spreadsheet changes */

static bool
is_word(struct blob text, const char *word)
{
	return text.len == strlen(word) && (text.data[0] | 0x20) == word[0] &&
	    strncasecmp((const char *)text.data, word, text.len) == 0;
}

/* The letters with which a text begins. */
static struct blob
first_word(const uint8_t *text, size_t len)
{
	size_t n = 0;

	while (n < len && (text[n] | 0x20) >= 'a' && (text[n] | 0x20) <= 'z')
		n++;
	return (struct blob){ text, n };
}

static bool
is_month_or_am_pm(struct blob word)
{
	static const char *const months[] = { "january", "february", "march", "april", "may",
		"june", "july", "august", "september", "october", "november", "december" };

	for (size_t i = 0; word.len >= 3 && i < sizeof months / sizeof months[0]; i++) {
		if ((word.data[0] | 0x20) == months[i][0] &&
		    (word.data[1] | 0x20) == months[i][1] &&
		    strncasecmp((const char *)word.data, months[i], word.len) == 0)
			return true;
	}
	return is_word(word, "am") || is_word(word, "pm");
}

/* Whether a spreadsheet may take a text for a number, an amount, a date or a time, and so reformat
 * it. A plain integer is safe, unless it is too long or has a leading zero. */
static bool
is_reformatted(struct blob text)
{
	size_t n_digits = 0;

	for (size_t i = 0; i < text.len; i++) {
		if (text.data[i] >= '0' && text.data[i] <= '9') {
			n_digits++;
		} else if (!ascii_is_one_of(text.data[i], " .,:/+-%$()")) {
			const struct blob word = first_word(text.data + i, text.len - i);
			const bool is_exponent =
			    is_word(word, "e") && n_digits > 0 && i + 1 < text.len;
			if (!is_exponent && !is_month_or_am_pm(word))
				return false;
			i += word.len - 1;
		}
	}
	if (n_digits < text.len)
		return n_digits > 0;
	return n_digits > EXACT_DIGITS_MAX || (n_digits > 1 && text.data[0] == '0');
}

bool
csv_needs_apostrophe(struct blob text)
{
	size_t at = 0;

	while (text.len > 0 && text.data[0] == '\'') {
		text.data++;
		text.len--;
	}
	while (at < text.len && text.data[at] <= ' ')
		at++;
	return at < text.len &&
	    (ascii_is_one_of(text.data[at], FORMULA_SIGNS) || is_reformatted(text) ||
		is_word(text, "true") || is_word(text, "false") || note_is_error_value(text));
}

bool
csv_splits_off_formula(struct blob text, size_t at)
{
	if (text.data[at] != ';')
		return false;
	for (at++; at < text.len; at++) {
		if (text.data[at] > ' ' && !ascii_is_one_of(text.data[at], "'\""))
			return ascii_is_one_of(text.data[at], FORMULA_SIGNS);
	}
	return false;
}

/* --- fields */

/* Whether a byte needs neither quotes around its field nor an escape. */
static bool
is_plain(uint8_t c)
{
	static const bool is_special[UINT8_MAX + 1] = {
		[','] = true, [';'] = true, ['"'] = true, [0x7f] = true
	};

	return c >= ' ' && !is_special[c];
}

static void
begin_field(struct csv_writer *writer)
{
	if (writer->is_in_row)
		putc_unlocked(',', writer->out);
	writer->is_in_row = true;
}

static void
write_field(struct csv_writer *writer, struct blob text, bool has_apostrophe)
{
	FILE *out = writer->out;
	bool is_quoted = false;
	size_t n_plain = 0; /* the first bytes, which are written as they are */

	while (n_plain < text.len && is_plain(text.data[n_plain]))
		n_plain++;
	for (size_t i = n_plain; i < text.len; i++) {
		const uint8_t c = text.data[i];
		is_quoted |= c == ',' || c == ';' || c == '"';
	}
	begin_field(writer);
	if (is_quoted)
		putc_unlocked('"', out);
	if (has_apostrophe)
		putc_unlocked('\'', out);
	if (n_plain > 0)
		(void)fwrite_unlocked(text.data, 1, n_plain, out);
	for (size_t i = n_plain; i < text.len; i++) {
		const uint8_t c = text.data[i];
		if (c == '"')
			putc_unlocked('"', out);
		if (c == 0x7f) /* jansson does not escape it */
			fputs("\\u007f", out);
		else
			putc_unlocked(c < ' ' ? ' ' : c, out);
		if (csv_splits_off_formula(text, i))
			putc_unlocked('\'', out);
	}
	if (is_quoted)
		putc_unlocked('"', out);
}

void
csv_write_text(struct csv_writer *writer, struct blob text)
{
	if (text.len > 0)
		write_field(writer, text, csv_needs_apostrophe(text));
	else
		begin_field(writer);
}

void
csv_write_token(struct csv_writer *writer, struct blob text)
{
	size_t n = 0;

	while (n < text.len && (isalnum(text.data[n]) || ascii_is_one_of(text.data[n], "+-.*")))
		n++;
	write_field(writer, text, n < text.len && csv_needs_apostrophe(text));
}

/* Return the text of a JSON string, or an empty blob for any other value. */
static struct blob
string_of(const json_t *value)
{
	return (
	    struct blob){ (const uint8_t *)json_string_value(value), json_string_length(value) };
}

/* Encode an array of strings, such as a subscriber's contacts, as json_dumps does, but much faster.
 * @return false if the value is anything else, needs an escape, or does not fit. */
static bool
dump_plain_list(struct writer *w, const json_t *value)
{
	const size_t n = json_array_size(value);

	for (size_t i = 0; i < n; i++) {
		const struct blob text = string_of(json_array_get(value, i));
		if (text.data == NULL)
			return false;
		for (size_t at = 0; at < text.len; at++) {
			if (text.data[at] < ' ' || text.data[at] == '"' || text.data[at] == '\\')
				return false;
		}
		write_bytes(w, i == 0 ? "[\"" : ",\"", 2);
		write_bytes(w, text.data, text.len);
		write_u8(w, '"');
	}
	write_u8(w, ']');
	return n > 0 && !w->bad;
}

void
csv_write_value(struct csv_writer *writer, const json_t *value)
{
	uint8_t list[PLAIN_LIST_MAX] UNINITIALIZED;
	struct writer w = writer_make(list, sizeof list);

	if (value == NULL || json_is_null(value) || json_is_string(value)) {
		csv_write_text(writer, string_of(value));
		return;
	}
	if (dump_plain_list(&w, value)) {
		csv_write_token(writer, (struct blob){ list, writer_len(&w) });
		return;
	}
	char *json =
	    json_dumps(value, JSON_COMPACT | JSON_ENCODE_ANY | JSON_REAL_PRECISION(REAL_DIGITS));
	ensure(json != NULL);
	csv_write_token(writer, blob_of_text(json));
	free(json);
}

static void
write_joined(struct csv_writer *writer, const json_t *array)
{
	char *text = NULL;
	size_t len = 0;
	FILE *joined = open_memstream(&text, &len);

	ensure(joined != NULL);
	for (size_t i = 0; i < json_array_size(array); i++) {
		const json_t *item = json_array_get(array, i);
		fputs(i > 0 ? " " : "", joined);
		if (json_is_string(item))
			fputs(json_string_value(item), joined);
		else
			(void)json_dumpf(item, joined, JSON_ENCODE_ANY);
	}
	(void)fclose(joined);
	csv_write_text(writer, (struct blob){ (const uint8_t *)text, len });
	free(text);
}

void
csv_write_cell(struct csv_writer *writer, const json_t *value)
{
	if (json_is_array(value))
		write_joined(writer, value);
	else if (json_is_string(value) && date_is_valid(string_of(value)))
		csv_write_token(writer, string_of(value));
	else
		csv_write_value(writer, value);
}

/* --- rows */

void
csv_end_row(struct csv_writer *writer)
{
	putc_unlocked('\n', writer->out);
	writer->is_in_row = false;
}

void
csv_write_header(FILE *out, const char *const *columns)
{
	struct csv_writer writer = { .out = out };

	for (; *columns != NULL; columns++)
		csv_write_text(&writer, blob_of_text(*columns));
	csv_end_row(&writer);
}

void
csv_write_object(FILE *out, const char *const *columns, const json_t *object)
{
	struct csv_writer writer = { .out = out };

	for (; *columns != NULL; columns++)
		csv_write_cell(&writer, json_object_get(object, *columns));
	csv_end_row(&writer);
}

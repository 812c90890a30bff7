/* Cleans texts with utf8proc (clean.h). */
#include "csv/clean.h"

#include "base/check.h"
#include "base/text.h"
#include "csv/csv_write.h"

#include <utf8proc.h>

#include <stdlib.h>
#include <string.h>

/* A longer text is not normalized, because sorting its accents could take quadratic time. No value
 * that may have accents is that long. */
enum { NORMALIZED_MAX = 1024 }; /* bytes */

static bool
is_invisible(utf8proc_int32_t c)
{
	if (c < 0x80)
		return c == ' ' || (c >= '\t' && c <= '\r');
	const utf8proc_category_t category = utf8proc_category(c);
	/* The formatting characters beyond U+FFFF end the emoji of some flags. */
	return category == UTF8PROC_CATEGORY_ZS || category == UTF8PROC_CATEGORY_ZL ||
	    category == UTF8PROC_CATEGORY_ZP || (category == UTF8PROC_CATEGORY_CF && c <= 0xffff);
}

/* Return the length of an invisible character at the start of a text, or 0 if there is none. */
static size_t
invisible_len(const uint8_t *text, size_t len)
{
	utf8proc_int32_t c;

	if (len == 0 || (text[0] > ' ' && text[0] < 0x80))
		return 0;
	const utf8proc_ssize_t n = utf8proc_iterate(text, (utf8proc_ssize_t)len, &c);
	return n > 0 && is_invisible(c) ? (size_t)n : 0;
}

struct blob
clean_trim(struct blob text)
{
	for (size_t n; (n = invisible_len(text.data, text.len)) > 0; text.len -= n)
		text.data += n;
	while (text.len > 0) {
		size_t n = 1;
		while (n < text.len && n < 4 && (text.data[text.len - n] & 0xc0) == 0x80)
			n++;
		if (invisible_len(text.data + text.len - n, n) != n)
			break;
		text.len -= n;
	}
	return text;
}

/* Pass a text through utf8proc. @return a string that the caller frees; NULL if it is not UTF-8. */
static char *
normalize(struct blob text, utf8proc_option_t options, utf8proc_custom_func map)
{
	utf8proc_uint8_t *out = NULL;

	const utf8proc_ssize_t len = utf8proc_map_custom(text.data, (utf8proc_ssize_t)text.len,
	    &out, text.len <= NORMALIZED_MAX ? options : 0, map, NULL);
	ensure(len != UTF8PROC_ERROR_NOMEM);
	return (char *)out;
}

static void
blank_breaks(char *text)
{
	char *out = text;

	for (; *text != '\0'; text++) {
		if (text[0] == '\r' && text[1] == '\n')
			continue;
		*out++ = (char)(*text >= '\t' && *text <= '\r' ? ' ' : *text);
	}
	*out = '\0';
}

char *
clean_text(struct blob text)
{
	char *clean = normalize(clean_trim(text), UTF8PROC_STABLE | UTF8PROC_COMPOSE, NULL);

	if (clean != NULL)
		blank_breaks(clean);
	return clean;
}

/* Remove the apostrophes that csv_write.c puts between a semicolon and a formula, in place. */
static void
remove_inner_apostrophes(struct fields_record *record, struct blob *text)
{
	uint8_t *out = record->bytes + (text->data - record->bytes);
	size_t len = 0;

	for (size_t i = 0; i < text->len; i++) {
		out[len++] = text->data[i];
		if (csv_splits_off_formula(*text, i) && text->data[i + 1] == '\'')
			i++;
	}
	text->len = len;
}

/* Remove the formula ="..." by which programs keep a spreadsheet from reading a text as a
 * number. */
static struct blob
remove_formula(struct blob text)
{
	if (text.len < 3 || text.data[0] != '=' || text.data[1] != '"' ||
	    memchr(text.data + 2, '"', text.len - 2) != text.data + text.len - 1)
		return text;
	return clean_trim((struct blob){ text.data + 2, text.len - 3 });
}

/* Whether a text is printable ASCII, which no normalization changes. */
static bool
is_plain(struct blob text)
{
	return ascii_all_between(text, ' ', '~');
}

/* Replace the text of a field, if it differs. @param text is freed. */
static void
replace(struct fields_record *record, struct field *field, char *text)
{
	/* A text hardly ever grows, so only an absurd row lacks the room. It keeps its text. */
	if (!blob_is(field->text, text))
		(void)fields_replace(record, field, blob_of_text(text));
	free(text);
}

/* Whether a text has nothing around it that could be removed, as is true of almost every cell. */
static bool
is_bare(struct blob text)
{
	if (text.len == 0)
		return true;
	const uint8_t first = text.data[0];
	const uint8_t last = text.data[text.len - 1];
	return first > ' ' && first < 0x80 && first != '=' && last > ' ' && last < 0x80;
}

const struct field *
clean_fields(struct fields_record *record, size_t verbatim)
{
	const bool has_semicolon = memchr(record->bytes, ';', record->len) != NULL;

	for (size_t i = 0; i < record->n; i++) {
		struct field *field = &record->fields[i];
		if (has_semicolon)
			remove_inner_apostrophes(record, &field->text);
		if (!is_bare(field->text))
			field->text = remove_formula(clean_trim(field->text));
		if ((!record->has_non_ascii && !record->has_control) || is_plain(field->text))
			continue;
		char *text =
		    i == verbatim ? normalize(field->text, 0, NULL) : clean_text(field->text);
		if (text == NULL)
			return field;
		replace(record, field, text);
	}
	return NULL;
}

/* Unicode has the digits of each script in a row, from 0 to 9. */
static utf8proc_int32_t
ascii_digit(utf8proc_int32_t c, void *arg)
{
	utf8proc_int32_t first = c;

	(void)arg;
	if (utf8proc_category(c) != UTF8PROC_CATEGORY_ND)
		return c;
	while (utf8proc_category(first - 1) == UTF8PROC_CATEGORY_ND)
		first--;
	return '0' + (c - first) % 10;
}

void
clean_digits(struct fields_record *record, struct field *field)
{
	if (!record->has_non_ascii || is_plain(field->text))
		return;
	/* Compatibility forms include the full-width plus sign and hyphen. */
	char *text = normalize(field->text, UTF8PROC_COMPAT | UTF8PROC_COMPOSE, ascii_digit);
	if (text != NULL)
		replace(record, field, text);
}

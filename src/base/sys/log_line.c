/*
 * Formats a log line as plain text, as key=value pairs or as JSON.
 */
#include "base/sys/log_line.h"

#include "base/text.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include <time.h>

enum {
	VALUE_MAX = 1000, /* the most bytes of one value, after escaping */
	END_SPACE = 16,   /* bytes reserved for closing quotes, brace and newline */
};

static const char *const format_names[] = { "auto", "text", "keyvalue", "json" };
static const char *const level_names[] = { "error", "warning", "info", "debug" };

_Static_assert(
    sizeof format_names / sizeof format_names[0] == LOG_FORMATS, "a name for each format");
_Static_assert(sizeof level_names / sizeof level_names[0] == LOG_LEVELS, "a name for each level");

const char *
log_format_name(enum log_format format)
{
	return (unsigned)format < LOG_FORMATS ? format_names[format] : NULL;
}

const char *
log_level_name(enum log_level level)
{
	return (unsigned)level < LOG_LEVELS ? level_names[level] : NULL;
}

/* A line that is being written. */
struct buffer {
	char *start;
	size_t len;
};

static void
put(struct buffer *out, const char *text, size_t len)
{
	if (len > LOG_LINE_CAP - out->len)
		len = LOG_LINE_CAP - out->len;
	memcpy(out->start + out->len, text, len);
	out->len += len;
}

static void
put_word(struct buffer *out, const char *text)
{
	put(out, text, strlen(text));
}

static bool
has_space(const struct buffer *out, size_t len)
{
	return len + END_SPACE <= LOG_LINE_CAP - out->len;
}

/* Append untrusted text. Unprintable characters become '?', and a long text is cut off with "...".
 * @param is_quoted whether the text is inside quotes, where quotes and backslashes are escaped. */
static void
put_clean(struct buffer *out, const char *text, bool is_quoted)
{
	size_t left = strlen(text);
	size_t end = out->len + VALUE_MAX;

	while (left > 0) {
		size_t len = utf8_printable_length((const uint8_t *)text, left);
		if (out->len + 4 > end || !has_space(out, 4)) {
			put_word(out, "...");
			return;
		}
		if (is_quoted && (*text == '"' || *text == '\\'))
			put_word(out, "\\");
		if (len > 0)
			put(out, text, len);
		else
			put_word(out, "?");
		text += len > 0 ? len : 1;
		left -= len > 0 ? len : 1;
	}
}

static void
put_number(struct buffer *out, uint64_t number)
{
	char text[24];

	snprintf(text, sizeof text, "%" PRIu64, number);
	put_word(out, text);
}

static void
put_time(struct buffer *out, uint64_t wall_ms)
{
	time_t now_s = (time_t)(wall_ms / 1000);
	struct tm tm = { 0 };
	char text[64];

	gmtime_r(&now_s, &tm);
	snprintf(text, sizeof text, "%04d-%02d-%02dT%02d:%02d:%02d.%03uZ", tm.tm_year + 1900,
	    tm.tm_mon + 1, tm.tm_mday, tm.tm_hour, tm.tm_min, tm.tm_sec,
	    (unsigned)(wall_ms % 1000));
	put_word(out, text);
}

static const struct log_field *
field_find(const struct log_line *line, const char *key, size_t len)
{
	for (size_t i = 0; i < line->n_fields; i++) {
		if (strlen(line->fields[i].key) == len &&
		    memcmp(line->fields[i].key, key, len) == 0)
			return &line->fields[i];
	}
	return NULL;
}

/* Add the event's text with the values of its fields. */
static void
put_sentence(struct buffer *out, const struct log_line *line, bool is_quoted)
{
	const char *c = line->text;

	while (*c != '\0' && has_space(out, 4)) {
		size_t len = *c == '{' ? strcspn(c + 1, "}") : 0;
		const struct log_field *field = len == 0 ? NULL : field_find(line, c + 1, len);
		if (field == NULL) {
			put(out, c++, 1);
			continue;
		}
		if (field->text != NULL)
			put_clean(out, field->text, is_quoted);
		else
			put_number(out, field->number);
		c += len + 2;
	}
}

/* ------------------------------------------------------------------- text */

static void
put_text(struct buffer *out, const struct log_line *line, const struct log_style *style)
{
	static const char *const colors[LOG_LEVELS] = { "\033[1;31m", "\033[33m", "\033[32m",
		"\033[36m" };
	const char *plain = style->has_color ? "\033[0m" : "";

	if (!style->has_priority) {
		put_word(out, style->has_color ? "\033[2m" : "");
		put_time(out, line->wall_ms);
		put_word(out, plain);
		put_word(out, " ");
	}
	put_word(out, style->has_color ? colors[line->level] : "");
	put_word(out, log_level_name(line->level));
	put_word(out, plain);
	put_word(out, " ");
	put_word(out, line->id);
	put_word(out, ": ");
	put_sentence(out, line, false);
}

/* ------------------------------------------------------ key=value and JSON */

static bool
needs_quotes(const char *text)
{
	return text[0] == '\0' || strpbrk(text, " =\"\\'") != NULL;
}

/* Whether the event's text consists of this field alone, in which case the line
 * does not repeat the field. */
static bool
is_whole_text(const struct log_line *line, const struct log_field *field)
{
	size_t len = strlen(field->key);

	return line->text[0] == '{' && strncmp(line->text + 1, field->key, len) == 0 &&
	    strcmp(line->text + 1 + len, "}") == 0;
}

static void
put_key(struct buffer *out, const char *key, bool is_json)
{
	put_word(out, is_json ? ",\"" : " ");
	put_word(out, key);
	put_word(out, is_json ? "\":" : "=");
}

static void
put_field(struct buffer *out, const struct log_field *field, bool is_json)
{
	if (!has_space(out, strlen(field->key) + 32))
		return;
	put_key(out, field->key, is_json);
	if (field->text == NULL) {
		put_number(out, field->number);
		return;
	}
	const char *quote = is_json || needs_quotes(field->text) ? "\"" : "";
	put_word(out, quote);
	put_clean(out, field->text, quote[0] != '\0');
	put_word(out, quote);
}

static void
put_fields(struct buffer *out, const struct log_line *line, const struct log_style *style)
{
	bool is_json = style->format == LOG_FORMAT_JSON;
	const struct log_field event = log_text("event", line->id);

	if (is_json || !style->has_priority) {
		put_word(out, is_json ? "{\"time\":\"" : "time=");
		put_time(out, line->wall_ms);
		put_word(out, is_json ? "\",\"level\":\"" : " level=");
	} else {
		put_word(out, "level=");
	}
	put_word(out, log_level_name(line->level));
	put_word(out, is_json ? "\"" : "");
	put_field(out, &event, is_json);
	put_key(out, "text", is_json);
	put_word(out, "\"");
	put_sentence(out, line, true);
	put_word(out, "\"");
	for (size_t i = 0; i < line->n_fields; i++) {
		if (!is_whole_text(line, &line->fields[i]))
			put_field(out, &line->fields[i], is_json);
	}
	put_word(out, is_json ? "}" : "");
}

size_t
log_line_write(char out[LOG_LINE_CAP], const struct log_line *line, const struct log_style *style)
{
	/* syslog priority prefixes, see sd-daemon(3) */
	static const char *const priorities[LOG_LEVELS] = { "<3>", "<4>", "<6>", "<7>" };
	struct buffer buffer = { out, 0 };

	if (style->has_priority)
		put_word(&buffer, priorities[line->level]);
	if (style->format == LOG_FORMAT_TEXT)
		put_text(&buffer, line, style);
	else
		put_fields(&buffer, line, style);
	put_word(&buffer, "\n");
	return buffer.len;
}

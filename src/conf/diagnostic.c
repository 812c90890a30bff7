/*
 * Formats configuration errors in the style of a compiler, with the offending
 * line and a caret.
 */
#include "conf/diagnostic.h"

#include "base/reason.h"
#include "base/text.h"

#include <stdarg.h>
#include <stdbool.h>
#include <string.h>

enum {
	SHOWN_MAX = 160, /* bytes of a line that are printed */
	CARETS_MAX = 80, /* below the line */
};

/* Find a line of the file. @param len out: without the end of line. */
static const char *
source_line(const struct diagnostics *diagnostics, size_t line, size_t *len)
{
	const char *start = diagnostics->text;
	const char *end = diagnostics->text + diagnostics->len;

	for (size_t i = 1; i < line && start < end; i++) {
		const char *next = memchr(start, '\n', (size_t)(end - start));
		start = next == NULL ? end : next + 1;
	}
	const char *stop = memchr(start, '\n', (size_t)(end - start));
	if (stop == NULL)
		stop = end;
	while (stop > start && stop[-1] == '\r')
		stop--;
	*len = (size_t)(stop - start);
	return start;
}

/* Whether a byte is a UTF-8 continuation byte. */
static bool
is_continuation(char c)
{
	return ((unsigned char)c & 0xc0) == 0x80;
}

static void
print_source(const struct diagnostics *diagnostics, struct location location)
{
	size_t len = 0;
	const char *line = source_line(diagnostics, location.line, &len);
	size_t shown = len < SHOWN_MAX ? len : SHOWN_MAX;

	while (shown > 0 && shown < len && is_continuation(line[shown]))
		shown--;
	if (shown == 0)
		return;
	fprintf(diagnostics->out, "%5zu | ", location.line);
	for (size_t i = 0; i < shown;) {
		size_t step = line[i] == '\t' ?
		    1 :
		    utf8_printable_length((const uint8_t *)line + i, shown - i);
		if (step == 0)
			fputc('?', diagnostics->out);
		else
			fwrite(line + i, 1, step, diagnostics->out);
		i += step > 0 ? step : 1;
	}
	fputs("\n      | ", diagnostics->out);
	size_t at = 1;
	for (size_t i = 0; i < shown && at < location.column; i++) {
		if (is_continuation(line[i]))
			continue;
		fputc(line[i] == '\t' ? '\t' : ' ', diagnostics->out);
		at++;
	}
	size_t width = location.width > CARETS_MAX ? CARETS_MAX : location.width;
	for (size_t i = 0; i < (width > 0 ? width : 1); i++)
		fputc('^', diagnostics->out);
	fputc('\n', diagnostics->out);
}

void
diagnostic_print(struct diagnostics *diagnostics, struct location location, const char *format, ...)
{
	char text[REASON_CAP];
	struct reason clean;
	va_list args;

	diagnostics->n++;
	if (diagnostics->n > DIAGNOSTICS_MAX)
		return;
	va_start(args, format);
	vsnprintf(text, sizeof text, format, args);
	va_end(args);
	reason_set(&clean, "%s", text);
	if (location.line == 0) {
		fprintf(diagnostics->out, "%s: error: %s\n", diagnostics->path, clean.text);
		return;
	}
	fprintf(diagnostics->out, "%s:%zu:%zu: error: %s\n", diagnostics->path, location.line,
	    location.column, clean.text);
	print_source(diagnostics, location);
}

void
diagnostic_summary(const struct diagnostics *diagnostics)
{
	if (diagnostics->n > DIAGNOSTICS_MAX)
		fprintf(diagnostics->out, "%s: %u more errors\n", diagnostics->path,
		    diagnostics->n - DIAGNOSTICS_MAX);
}

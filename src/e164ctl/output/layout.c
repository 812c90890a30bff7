/*
 * Wraps text at spaces. A word is split only if it is wider than its cell.
 */
#include "e164ctl/output/layout.h"

#include "base/check.h"
#include "base/xalloc.h"

#include <stdarg.h>
#include <stdlib.h>

enum {
	VALUE_COLUMN = 19,      /* leaves room for the labels of attribute.def */
	LONG_TITLE_COLUMN = 24, /* fits a number of 15 digits, with spaces */
};

void
layout_end(struct layout *line)
{
	if (line->column > 0)
		putchar('\n');
	line->column = 0;
}

void
layout_cell(struct layout *line, int column)
{
	require(column + LAYOUT_GAP < LAYOUT_WIDTH);
	if (line->column + LAYOUT_GAP > column)
		layout_end(line);
	line->indent = column;
}

/* Print as much of a text as belongs on this line. @return the rest. */
static char *
put_part(struct layout *line, enum terminal_style style, char *text)
{
	const struct terminal out = terminal_of(stdout);
	const bool is_first = line->column <= line->indent;
	const int start = is_first ? line->indent : line->column + 1;
	size_t len;

	(void)terminal_width_within(text, LAYOUT_WIDTH - start, &len);
	if (text[len] != '\0' && !is_first)
		/* Print nothing here, because the whole text may fit on the next line. */
		return text;
	size_t end = len;
	while (end > 0 && text[end] != ' ' && text[end] != '\0')
		end--;
	char *rest = text + (end > 0 ? end : len);
	const char saved = *rest;

	*rest = '\0';
	printf("%*s", start - line->column, "");
	terminal_put(&out, style, text);
	line->column = start + terminal_width(text);
	*rest = saved;
	return rest + (saved == ' ');
}

/* Begin a continuation line, with a "|" in front of the cell. Without that mark, the wrapped end of
 * an untrusted value could pass for e164ctl's own output, such as a command or an action id. */
static void
continue_below(struct layout *line)
{
	layout_end(line);
	if (line->indent >= LAYOUT_GAP)
		line->column = printf("%*s", line->indent, "| ");
	else
		line->indent = line->column = printf("| ");
}

void
layout_put(struct layout *line, enum terminal_style style, const char *format, ...)
{
	va_list args;

	va_start(args, format);
	const int len = vsnprintf(NULL, 0, format, args);
	va_end(args);
	if (len <= 0)
		return;
	char *text = xmalloc((size_t)len + 1);
	va_start(args, format);
	vsnprintf(text, (size_t)len + 1, format, args);
	va_end(args);
	for (char *rest = text; *(rest = put_part(line, style, rest)) != '\0';)
		continue_below(line);
	free(text);
}

struct layout
layout_label(const char *label)
{
	struct layout line = { 0 };

	layout_put(&line, STYLE_DIM, "%s", label);
	layout_cell(&line, VALUE_COLUMN);
	return line;
}

void
layout_field(const char *label, const char *value)
{
	if (value[0] == '\0')
		return;
	struct layout line = layout_label(label);
	layout_put(&line, STYLE_PLAIN, "%s", value);
	layout_end(&line);
}

void
layout_title(const char *subject, const char *answer)
{
	struct layout line = { 0 };

	layout_put(&line, STYLE_TITLE, "%s", subject);
	layout_cell(
	    &line, line.column + LAYOUT_GAP <= VALUE_COLUMN ? VALUE_COLUMN : LONG_TITLE_COLUMN);
	layout_put(&line, STYLE_VALUE, "%s", answer);
	layout_end(&line);
}

void
layout_heading(const char *text)
{
	struct layout line = { 0 };

	putchar('\n');
	layout_put(&line, STYLE_TITLE, "%s", text);
	layout_end(&line);
}

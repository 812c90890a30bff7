/*
 * Colors and safe text on a terminal.
 */
#include "e164ctl/terminal.h"

#include "base/text.h"

#include <limits.h>
#include <locale.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>
#include <wchar.h>

struct terminal
terminal_of(FILE *out)
{
	const char *no_color = getenv("NO_COLOR");
	const char *term = getenv("TERM");

	return (struct terminal){
		.out = out,
		.has_color = isatty(fileno(out)) == 1 &&
		    (no_color == NULL || no_color[0] == '\0') && term != NULL && term[0] != '\0' &&
		    strcmp(term, "dumb") != 0,
	};
}

void
terminal_plain(const struct terminal *terminal, const char *text)
{
	size_t left = strlen(text);

	while (left > 0) {
		size_t len = utf8_printable_length((const uint8_t *)text, left);
		if (len == 0)
			putc('?', terminal->out);
		else
			fwrite(text, 1, len, terminal->out);
		text += len > 0 ? len : 1;
		left -= len > 0 ? len : 1;
	}
}

void
terminal_put(const struct terminal *terminal, enum terminal_style style, const char *text)
{
	static const char *const codes[] = {
		[STYLE_TITLE] = "\033[1m",
		[STYLE_DIM] = "\033[2m",
		[STYLE_VALUE] = "\033[32m",
		[STYLE_CHANGE] = "\033[33m",
		[STYLE_LOSS] = "\033[31m",
	};

	if (terminal->has_color && style != STYLE_PLAIN)
		fputs(codes[style], terminal->out);
	terminal_plain(terminal, text);
	if (terminal->has_color && style != STYLE_PLAIN)
		fputs("\033[0m", terminal->out);
}

int
terminal_width_within(const char *text, int max, size_t *len)
{
	int width = 0;

	if (MB_CUR_MAX == 1)
		(void)setlocale(LC_CTYPE, "C.UTF-8"); /* for wcwidth */
	for (*len = 0; text[*len] != '\0';) {
		const char *at = text + *len;
		const size_t n =
		    utf8_printable_length((const uint8_t *)at, strnlen(at, MB_LEN_MAX));
		wchar_t c;
		const int step = n > 1 && mbtowc(&c, at, n) > 0 && wcwidth(c) >= 0 ? wcwidth(c) : 1;
		if (width + step > max)
			break;
		width += step;
		*len += n > 0 ? n : 1;
	}
	return width;
}

int
terminal_width(const char *text)
{
	size_t len;

	return terminal_width_within(text, INT_MAX, &len);
}

/*
 * Prints text in color, and makes untrusted text safe to show. All text for people that comes from
 * a registrar or a file passes through glyph_read.
 */
#include "e164ctl/output/terminal.h"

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

/* One character, as it is shown. */
struct glyph {
	char text[sizeof "\\U0010ffff"];
	size_t len;    /* bytes of the input */
	int width;     /* columns */
	wchar_t shown; /* the character, or 0 if it is replaced or escaped */
};

/* Spaces, and the letters and symbols that look like them. */
static bool
is_blank(wchar_t c)
{
	static const wchar_t others[] = { ' ', 0xa0, 0xad, 0x115f, 0x1680, 0x202f, 0x205f, 0x2800,
		0x3000, 0x3164, 0xffa0, 0xfffc, 0x1d159, 0 };

	return (c >= 0x2000 && c <= 0x200a) || (c != 0 && wcschr(others, c) != NULL);
}

/*
 * Whether a character must be escaped because it could trick the user. A long run of blanks could
 * make the terminal wrap the text after it, which would then look like an indented command that
 * e164ctl suggests. And if the user pastes a value, a shell runs `...` and $(...) in it even inside
 * double quotes.
 */
static bool
needs_escape(wchar_t c, wchar_t previous)
{
	if (is_blank(previous) && (is_blank(c) || wcwidth(c) <= 0))
		return true;
	return c == '`' || (previous == '$' && c == '(');
}

/* Read the character at `at`.
 * @param glyph in: the previous character, or zeroed at the start of a text; out: this
 * character. */
static void
glyph_read(struct glyph *glyph, const char *at)
{
	const size_t len = utf8_printable_length((const uint8_t *)at, strnlen(at, MB_LEN_MAX));
	const wchar_t previous = glyph->shown;
	wchar_t c = (uint8_t)at[0];

	*glyph = (struct glyph){ .text = "?", .len = len > 0 ? len : 1, .width = 1 };
	if (len > 1 && MB_CUR_MAX == 1)
		(void)setlocale(LC_CTYPE, "C.UTF-8");
	if (len == 0 || (len > 1 && mbtowc(&c, at, len) <= 0))
		return;
	if (needs_escape(c, previous)) {
		glyph->width = snprintf(glyph->text, sizeof glyph->text,
		    c > 0xffff ? "\\U%08x" : "\\u%04x", (unsigned)c);
		return;
	}
	memcpy(glyph->text, at, len);
	glyph->shown = c;
	if (wcwidth(c) >= 0)
		glyph->width = wcwidth(c);
}

void
terminal_plain(const struct terminal *terminal, const char *text)
{
	for (struct glyph glyph = { .len = 0 }; *text != '\0'; text += glyph.len) {
		glyph_read(&glyph, text);
		fputs(glyph.text, terminal->out);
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
	struct glyph glyph = { .len = 0 };
	int width = 0;

	for (*len = 0; text[*len] != '\0'; *len += glyph.len) {
		glyph_read(&glyph, text + *len);
		if (width + glyph.width > max)
			break;
		width += glyph.width;
	}
	return width;
}

int
terminal_width(const char *text)
{
	size_t len;

	return terminal_width_within(text, INT_MAX, &len);
}

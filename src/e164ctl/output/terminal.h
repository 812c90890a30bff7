/*
 * Prints text in color, and makes untrusted text safe to show. Colors are used only on a terminal
 * that has them, and not if NO_COLOR is set (no-color.org).
 */
#ifndef E164CTL_OUTPUT_TERMINAL_H
#define E164CTL_OUTPUT_TERMINAL_H

#include <stdbool.h>
#include <stdio.h>

enum terminal_style {
	STYLE_PLAIN,
	STYLE_TITLE,  /* headings */
	STYLE_DIM,    /* less important text */
	STYLE_VALUE,  /* values, and what a plan adds */
	STYLE_CHANGE, /* what a plan changes */
	STYLE_LOSS,   /* what a plan removes */
};

struct terminal {
	FILE *out;
	bool has_color;
};

/* Make a struct terminal for stdout or stderr, and decide whether it gets colors. */
struct terminal terminal_of(FILE *out);

/*
 * Write text in a style. The text may be untrusted, so control characters and the like become '?'
 * (utf8_printable_length). Backquotes, the "(" of "$(", and a blank that follows another are
 * written as escapes such as \u0020. The caller must therefore write any indentation directly to
 * the stream.
 */
void terminal_put(const struct terminal *terminal, enum terminal_style style, const char *text);

/* Like terminal_put, but without a style. */
void terminal_plain(const struct terminal *terminal, const char *text);

/* The columns that terminal_put needs for a text. */
int terminal_width(const char *text);

/* Like terminal_width, for the longest prefix of the text that fits in `max` columns.
 * @param len out: the length of that prefix, in bytes. */
int terminal_width_within(const char *text, int max, size_t *len);

#endif

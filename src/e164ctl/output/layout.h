/*
 * Prints text for people to standard output, within 100 columns. A line consists of cells, each of
 * which begins at a given column. Text that is too long is never cut. It continues in the same cell
 * on the next line, marked with a "|".
 */
#ifndef E164CTL_OUTPUT_LAYOUT_H
#define E164CTL_OUTPUT_LAYOUT_H

#include "e164ctl/output/terminal.h"

enum { LAYOUT_WIDTH = 100, LAYOUT_GAP = 2 }; /* columns */

/* A line that is being printed. Begin with { 0 }. */
struct layout {
	int column; /* of the cursor */
	int indent; /* where the current cell begins */
};

/* Begin a cell at a column. If the cursor is already too far right, the cell begins on the next
 * line. */
void layout_cell(struct layout *line, int column);

/* Add formatted text to the current cell, after a space if the cell already has text. The text may
 * be untrusted, because terminal_put makes it safe. */
void layout_put(struct layout *line, enum terminal_style style, const char *format, ...)
    __attribute__((format(printf, 3, 4)));

/* End the line, unless it is empty. Later text continues in the same cell. */
void layout_end(struct layout *line);

/* Begin a line with a label. @return the line, in the cell for the value. */
struct layout layout_label(const char *label);

/* Print a whole line of label and value, unless the value is empty. */
void layout_field(const char *label, const char *value);

/* Print a title line above a list of fields: what the user asked about, and the answer. An
 * example is a number and its holder. */
void layout_title(const char *subject, const char *answer);

/* Print an empty line and a heading. */
void layout_heading(const char *text);

#endif

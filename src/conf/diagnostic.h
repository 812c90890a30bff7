/*
 * Prints errors in a text file: file, line and column, then the line with a
 * caret under the error. After DIAGNOSTICS_MAX errors it only counts them.
 */
#ifndef CONF_DIAGNOSTIC_H
#define CONF_DIAGNOSTIC_H

#include <stddef.h>
#include <stdio.h>

enum { DIAGNOSTICS_MAX = 50 };

struct diagnostics {
	const char *path; /* name of the file */
	const char *text; /* content of the file */
	size_t len;       /* bytes of text */
	FILE *out;
	unsigned n; /* errors found so far */
};

/* The location of an error. Lines and columns start at 1, and line 0 means the
 * whole file. Columns and width are in characters. */
struct location {
	size_t line;
	size_t column;
	size_t width; /* to underline */
};

/* Print an error with a printf format. Control characters become '?'. */
void diagnostic_print(struct diagnostics *diagnostics, struct location location, const char *format,
    ...) __attribute__((format(printf, 3, 4)));

/* After the last error, print how many were left out, if any. */
void diagnostic_summary(const struct diagnostics *diagnostics);

#endif

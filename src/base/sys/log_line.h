/*
 * Formats one line of the log. Any thread may call this.
 */
#ifndef BASE_SYS_LOG_LINE_H
#define BASE_SYS_LOG_LINE_H

#include "base/sys/log.h"

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

enum {
	/* bytes of a line with its newline: as many as a pipe takes in one
	 * piece (PIPE_BUF), so that lines of several threads never mix */
	LOG_LINE_CAP = 4096,
};

/* The content of a line. */
struct log_line {
	uint64_t wall_ms;
	enum log_level level;
	const char *id;
	const char *text; /* with {field} */
	const struct log_field *fields;
	size_t n_fields;
};

/* The form of a line. */
struct log_look {
	enum log_format format; /* not AUTO */
	bool has_colour;        /* in format TEXT */
	/* For systemd: the line begins with its priority, <N>, and has no time,
	 * because the journal adds one. */
	bool has_priority;
};

/*
 * Format a line with its newline and without a NUL. Control characters and
 * bytes that are not UTF-8 become '?', long values end with "...". A JSON line
 * that was cut is still valid JSON.
 * @return bytes written, at most LOG_LINE_CAP.
 */
size_t log_line_write(char out[LOG_LINE_CAP], const struct log_line *line,
    const struct log_look *look);

#endif

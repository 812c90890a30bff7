/*
 * Formats one log line. Thread-safe.
 */
#ifndef BASE_SYS_LOG_LINE_H
#define BASE_SYS_LOG_LINE_H

#include "base/sys/log.h"

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

enum {
	/* The most bytes in a line, including its newline. This is PIPE_BUF, so writes to a pipe
	 * are atomic and lines never interleave. */
	LOG_LINE_CAP = 4096,
};

/* The content of a line. */
struct log_line {
	uint64_t wall_ms;
	enum log_level level;
	const char *id;
	const char *text; /* the event's text, with {field} placeholders */
	const struct log_field *fields;
	size_t n_fields;
};

/* How a line is formatted. */
struct log_style {
	enum log_format format; /* must not be LOG_FORMAT_AUTO */
	bool has_color;         /* only LOG_FORMAT_TEXT uses color */
	/* For systemd: the line begins with its priority, <N>, and has no time,
	 * because the journal adds one. */
	bool has_priority;
};

/*
 * Format a line with its newline and without a NUL. Control characters and
 * invalid UTF-8 become '?', and long values are truncated with "...". A
 * truncated JSON line is still valid JSON.
 * @return bytes written, at most LOG_LINE_CAP.
 */
size_t log_line_write(
    char out[LOG_LINE_CAP], const struct log_line *line, const struct log_style *style);

#endif

/*
 * A buffered byte reader that tracks line and column for error messages. It
 * skips a UTF-8 byte order mark, and rejects a file with a UTF-16 one.
 */
#ifndef CSV_SOURCE_H
#define CSV_SOURCE_H

#include "base/reason.h"
#include "base/status.h"

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

enum {
	SOURCE_END = -1,            /* end of the file */
	SOURCE_FAILED = -2,         /* reading failed, see `error` */
	SOURCE_BUFFER = 256 * 1024, /* bytes */
};

struct source {
	int fd;
	char *path;      /* as given, for errors */
	uint8_t *buffer; /* SOURCE_BUFFER bytes */
	size_t pos;      /* next byte in buffer */
	size_t len;      /* bytes in buffer */
	uint64_t line;   /* the line of the next byte, from 1 */
	uint32_t column; /* the column of the next byte, in characters, from 1 */
	int error;       /* errno after SOURCE_FAILED */
};

/*
 * Open a file; "-" is standard input. Close it with source_close.
 * @return OK; ERR_IO with reason.
 */
MUST_CHECK enum status source_open(struct source *out, const char *path, struct reason *reason);

/*
 * Like source_open, but for a file that is already open. It is read from its beginning.
 * @param fd belongs to the source from now on. If it is negative, this fails with the reason in
 * errno.
 * @param path the file's name in error messages.
 */
MUST_CHECK enum status source_adopt(
    struct source *out, int fd, const char *path, struct reason *reason);

/* A zeroed or closed source may be closed again. */
void source_close(struct source *source);

/* Read binary data. @return false if the file has less than len bytes left. */
bool source_read(struct source *source, uint8_t *out, size_t len);

/* Skip `text` if it comes next. This cannot match across the end of the buffer, so use it only at
 * the start of a file.
 * @return whether it was skipped. */
bool source_skip(struct source *source, const char *text);

/* Read the next buffer. Only source_peek calls this. */
int source_refill(struct source *source);

/* The next byte, without consuming it; or SOURCE_END or SOURCE_FAILED. */
static inline int
source_peek(struct source *source)
{
	if (source->pos < source->len)
		return source->buffer[source->pos];
	return source_refill(source);
}

/* Consume the next byte. @return it, SOURCE_END or SOURCE_FAILED. */
static inline int
source_getc(struct source *source)
{
	int c = source_peek(source);

	if (c < 0)
		return c;
	source->pos++;
	if (c == '\n') {
		source->line++;
		source->column = 1;
	} else if ((c & 0xc0) != 0x80) {
		source->column++;
	}
	return c;
}

#endif

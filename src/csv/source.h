/*
 * A buffered byte reader that tracks line and column for error messages. After source_decode, it
 * delivers a text file in UTF-8.
 */
#ifndef CSV_SOURCE_H
#define CSV_SOURCE_H

#include "base/reason.h"
#include "base/status.h"

#include <iconv.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

enum {
	SOURCE_END = -1,            /* end of the file */
	SOURCE_FAILED = -2,         /* reading failed, see `error` */
	SOURCE_BUFFER = 256 * 1024, /* bytes */
	SOURCE_ENCODING_MAX = 40,   /* characters of an encoding's name */
	/* A pipe or device may never end, so it gets a limit that a regular file does not need. */
	SOURCE_PIPE_LINES_MAX = 100000000,
};

struct source {
	int fd;          /* negative in a copy from source_preview */
	char *path;      /* as given, for errors */
	uint8_t *buffer; /* SOURCE_BUFFER bytes */
	size_t pos;      /* next byte in buffer */
	size_t len;      /* bytes in buffer */
	uint64_t line;   /* the line of the next byte, from 1 */
	uint32_t column; /* the column of the next byte, in characters, from 1 */
	int error; /* errno after SOURCE_FAILED; EILSEQ for bytes that are not in `encoding` */
	char encoding[SOURCE_ENCODING_MAX + 1]; /* the name of the file's encoding */
	/* The source is a converted worksheet, whose cells may have notes (note.h). */
	bool is_worksheet;

	/* private: these are set if the file is converted from another encoding than UTF-8. */
	iconv_t converter;
	uint8_t *undecoded; /* SOURCE_BUFFER bytes */
	size_t n_undecoded;
};

/*
 * Open a file; "-" is standard input. Close it with source_close.
 * @return OK; ERR_IO with reason.
 */
enum status source_open(struct source *out, const char *path, struct reason *reason);

/*
 * Like source_open, but for a file that is already open. It is read from its beginning.
 * @param fd belongs to the source from now on. If it is negative, this fails with the reason in
 * errno.
 * @param path the file's name in error messages.
 */
enum status source_adopt(struct source *out, int fd, const char *path, struct reason *reason);

/* A zeroed or closed source may be closed again. */
void source_close(struct source *source);

/* Describe source->error. EFBIG stands for SOURCE_PIPE_LINES_MAX. */
const char *source_error_text(int error);

/* Read binary data. @return false if the file has less than len bytes left. */
bool source_read(struct source *source, uint8_t *out, size_t len);

/*
 * Begin to read a file as text. Call this before reading anything. A byte order mark decides the
 * encoding, and is skipped. Nothing else is detected. A file in UTF-8 is passed on as it is, so the
 * caller must check its bytes.
 * @param encoding that of a file without such a mark, as iconv names it. NULL means UTF-8.
 * @return OK; ERR_UNSUPPORTED with reason, if no encoding has that name.
 */
enum status source_decode(struct source *source, const char *encoding, struct reason *reason);

/* Return a source that reads ahead, and ends where the buffer does. Reading from it does not move
 * `source`. It is valid until `source` is read, and must not be closed. */
struct source source_preview(struct source *source);

/* Consume all that has been read from a preview of this source. */
void source_advance(struct source *source, const struct source *preview);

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

/*
 * Opens an input file, converts its encoding with iconv, and refills the buffer behind source_peek
 * and source_getc.
 */
#include "csv/source.h"

#include "base/xalloc.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include <sys/stat.h>
#include <unistd.h>

enum status
source_adopt(struct source *out, int fd, const char *path, struct reason *reason)
{
	struct source source = { .fd = fd, .line = 1, .column = 1, .encoding = "UTF-8" };

	if (fd < 0) {
		reason_set(reason, "%s", strerror(errno));
		return ERR_IO;
	}
	(void)lseek(fd, 0, SEEK_SET); /* fails harmlessly on a pipe */
	source.path = memcpy(xmalloc(strlen(path) + 1), path, strlen(path) + 1);
	source.buffer = xmalloc(SOURCE_BUFFER);
	*out = source;
	return OK;
}

enum status
source_open(struct source *out, const char *path, struct reason *reason)
{
	const bool is_stdin = strcmp(path, "-") == 0;
	const int fd = is_stdin ? dup(STDIN_FILENO) : open(path, O_RDONLY | O_CLOEXEC);
	struct reason why = { "is a directory" };
	struct stat info;

	if (fd >= 0 && fstat(fd, &info) == 0 && S_ISDIR(info.st_mode))
		close(fd);
	else if (source_adopt(out, fd, is_stdin ? "(standard input)" : path, &why) == OK)
		return OK;
	reason_set(reason, "%.200s: %.200s", path, why.text);
	return ERR_IO;
}

void
source_close(struct source *source)
{
	if (source->buffer != NULL)
		close(source->fd);
	if (source->undecoded != NULL)
		iconv_close(source->converter);
	free(source->undecoded);
	free(source->path);
	free(source->buffer);
	memset(source, 0, sizeof *source);
}

/* Skip a byte order mark. @return the encoding that it declares, or NULL if there is none. */
static const char *
skip_mark(struct source *source)
{
	static const struct {
		const char *bytes;
		size_t len;
		const char *encoding;
	} marks[] = {
		{ "\xef\xbb\xbf", 3, "UTF-8" },
		{ "\xff\xfe\0\0", 4, "UTF-32LE" },
		{ "\0\0\xfe\xff", 4, "UTF-32BE" },
		{ "\xff\xfe", 2, "UTF-16LE" },
		{ "\xfe\xff", 2, "UTF-16BE" },
	};

	(void)source_peek(source);
	for (size_t i = 0; i < sizeof marks / sizeof marks[0]; i++) {
		if (source->len >= marks[i].len &&
		    memcmp(source->buffer, marks[i].bytes, marks[i].len) == 0) {
			source->pos = marks[i].len;
			return marks[i].encoding;
		}
	}
	return NULL;
}

enum status
source_decode(struct source *source, const char *encoding, struct reason *reason)
{
	const char *declared = skip_mark(source);
	const char *name = declared != NULL ? declared : encoding;

	if (name == NULL || strcasecmp(name, "UTF-8") == 0)
		return OK;
	/* For iconv, an empty name means the locale's encoding, and a slash begins options. */
	const bool is_name =
	    name[0] != '\0' && strlen(name) <= SOURCE_ENCODING_MAX && strchr(name, '/') == NULL;
	if (!is_name || (intptr_t)(source->converter = iconv_open("UTF-8", name)) == -1) {
		reason_set(reason,
		    "no encoding is called '%.40s': use a name such as windows-1252, windows-1250 "
		    "or "
		    "shift_jis",
		    name);
		return ERR_UNSUPPORTED;
	}
	snprintf(source->encoding, sizeof source->encoding, "%s", name);
	source->undecoded = xmalloc(SOURCE_BUFFER);
	source->n_undecoded = source->len - source->pos;
	memcpy(source->undecoded, source->buffer + source->pos, source->n_undecoded);
	source->pos = source->len = 0;
	return OK;
}

struct source
source_preview(struct source *source)
{
	(void)source_peek(source);
	struct source preview = *source;
	preview.fd = -1;
	preview.error = 0;
	return preview;
}

void
source_advance(struct source *source, const struct source *preview)
{
	source->pos = preview->pos;
	source->line = preview->line;
	source->column = preview->column;
}

bool
source_read(struct source *source, uint8_t *out, size_t len)
{
	while (len > 0 && source_peek(source) >= 0) {
		const size_t left = source->len - source->pos;
		const size_t n = len < left ? len : left;
		memcpy(out, source->buffer + source->pos, n);
		source->pos += n;
		out += n;
		len -= n;
	}
	return len == 0;
}

/* Fill a buffer from the file, as far as the file reaches.
 * @param len how many bytes the buffer has already.
 * @return the new length. A failure sets source->error. */
static size_t
fill(struct source *source, uint8_t *buffer, size_t len)
{
	while (len < SOURCE_BUFFER) {
		const ssize_t n = read(source->fd, buffer + len, SOURCE_BUFFER - len);
		if (n < 0 && errno == EINTR)
			continue;
		if (n < 0)
			source->error = errno;
		if (n <= 0)
			break;
		len += (size_t)n;
	}
	return len;
}

/* Convert the next part of the file into the buffer, and return its length. Invalid bytes are
 * reported only when all text before them has been read, so that the error has their position. */
static size_t
convert(struct source *source)
{
	size_t left = fill(source, source->undecoded, source->n_undecoded);
	char *in = (char *)source->undecoded;
	char *out = (char *)source->buffer;
	size_t room = SOURCE_BUFFER;

	/* Some encodings hold back a letter that an accent could follow, until the end of the
	 * file. */
	const bool is_valid =
	    iconv(source->converter, left > 0 ? &in : NULL, &left, &out, &room) != (size_t)-1;
	if (!is_valid && room == SOURCE_BUFFER)
		source->error = EILSEQ;
	memmove(source->undecoded, in, left);
	source->n_undecoded = left;
	return SOURCE_BUFFER - room;
}

const char *
source_error_text(int error)
{
	_Static_assert(SOURCE_PIPE_LINES_MAX == 100000000, "the text names the limit");

	if (error == EFBIG)
		return "a pipe may have at most 100,000,000 lines: save a longer input as a file";
	return strerror(error);
}

int
source_refill(struct source *source)
{
	struct stat info;

	if (source->fd < 0)
		return SOURCE_END;
	if (source->line - 1 > SOURCE_PIPE_LINES_MAX && fstat(source->fd, &info) == 0 &&
	    !S_ISREG(info.st_mode))
		source->error = EFBIG;
	if (source->error != 0)
		return SOURCE_FAILED;
	source->pos = 0;
	source->len = source->undecoded != NULL ? convert(source) : fill(source, source->buffer, 0);
	if (source->len > 0)
		return source->buffer[0];
	return source->error != 0 ? SOURCE_FAILED : SOURCE_END;
}

/*
 * Opens an input file, handles its byte order mark, and refills the buffer
 * behind source_peek and source_getc.
 */
#include "csv/source.h"

#include "base/xalloc.h"

#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

enum status
source_adopt(struct source *out, int fd, const char *path, struct reason *reason)
{
	struct source source = { .fd = fd, .line = 1 };

	if (fd < 0) {
		reason_set(reason, "%s", strerror(errno));
		return ERR_IO;
	}
	(void)lseek(fd, 0, SEEK_SET); /* fails harmlessly on a pipe */
	source.path = memcpy(xmalloc(strlen(path) + 1), path, strlen(path) + 1);
	source.buffer = xmalloc(SOURCE_BUFFER);
	if (source_skip(&source, "\xff\xfe") || source_skip(&source, "\xfe\xff")) {
		reason_set(reason,
		    "the file is in UTF-16; save it as \"CSV UTF-8\", or convert it with 'iconv -f "
		    "UTF-16 -t UTF-8'");
		source_close(&source);
		return ERR_IO;
	}
	(void)source_skip(&source, "\xef\xbb\xbf");
	source.column = 1;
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
	free(source->path);
	free(source->buffer);
	memset(source, 0, sizeof *source);
}

bool
source_skip(struct source *source, const char *text)
{
	size_t len = strlen(text);

	if (source_peek(source) < 0 || source->len - source->pos < len ||
	    memcmp(source->buffer + source->pos, text, len) != 0)
		return false;
	while (len-- > 0)
		(void)source_getc(source);
	return true;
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

int
source_refill(struct source *source)
{
	if (source->error != 0)
		return SOURCE_FAILED;
	ssize_t n;
	do {
		n = read(source->fd, source->buffer, SOURCE_BUFFER);
	} while (n < 0 && errno == EINTR);
	if (n < 0) {
		source->error = errno;
		return SOURCE_FAILED;
	}
	source->pos = 0;
	source->len = (size_t)n;
	return n == 0 ? SOURCE_END : source->buffer[0];
}

/*
 * Opens an input file, handles its byte order mark, and refills the buffer
 * behind source_peek and source_getc.
 */
#include "api/csv/source.h"

#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

enum status
source_open(struct source *out, const char *path, struct reason *reason)
{
	struct source source = { .fd = -1, .line = 1, .column = 1 };
	struct stat info;

	if (strcmp(path, "-") == 0) {
		source.fd = STDIN_FILENO;
		/* an import reads it twice */
		(void)lseek(source.fd, 0, SEEK_SET);
	} else {
		source.fd = open(path, O_RDONLY | O_CLOEXEC);
	}
	if (source.fd < 0) {
		reason_set(reason, "%s: %s", path, strerror(errno));
		return errno == ENOENT ? ERR_NOT_FOUND : ERR_IO;
	}
	if (fstat(source.fd, &info) == 0 && S_ISDIR(info.st_mode)) {
		reason_set(reason, "%s: is a directory", path);
		close(source.fd);
		return ERR_IO;
	}
	source.path = strdup(strcmp(path, "-") == 0 ? "(standard input)" :
						      path);
	source.buffer = malloc(SOURCE_BUFFER);
	if (source.path == NULL || source.buffer == NULL) {
		source_close(&source);
		reason_set(reason, "not enough memory");
		return ERR_IO;
	}
	if (source_skip(&source, "\xff\xfe") ||
	    source_skip(&source, "\xfe\xff")) {
		reason_set(reason,
		    "%.200s: the file is in UTF-16; save it as \"CSV UTF-8\", "
		    "or "
		    "convert it with 'iconv -f UTF-16 -t UTF-8'",
		    source.path);
		source_close(&source);
		return ERR_IO;
	}
	(void)source_skip(&source, "\xef\xbb\xbf");
	source.column = 1;
	*out = source;
	return OK;
}

void
source_close(struct source *source)
{
	if (source->fd > STDIN_FILENO)
		close(source->fd);
	free(source->path);
	free(source->buffer);
	memset(source, 0, sizeof *source);
	source->fd = -1;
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
	source->before += source->len;
	source->pos = 0;
	source->len = (size_t)n;
	return n == 0 ? SOURCE_END : source->buffer[0];
}

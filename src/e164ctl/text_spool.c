/* Keeps texts in memory, or in a temporary file if there are many (text_spool.h). */
#include "e164ctl/text_spool.h"

#include "base/check.h"
#include "base/xalloc.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

enum { MEMORY_MAX = 256 * 1024 }; /* bytes */

static void
fail(struct text_spool *spool)
{
	(void)fprintf(
	    stderr, "e164ctl: cannot keep the list in a temporary file: %s\n", strerror(errno));
	spool->has_failed = true;
}

static void
move_to_file(struct text_spool *spool)
{
	if (spool->file == NULL)
		spool->file = tmpfile();
	if (spool->file == NULL || fwrite(spool->bytes, 1, spool->len, spool->file) != spool->len)
		fail(spool);
	spool->len = 0;
}

void
text_spool_add(struct text_spool *spool, const char *text)
{
	const size_t len = strlen(text) + 1;

	if (spool->has_failed)
		return;
	spool->bytes = xgrow(spool->bytes, &spool->cap, spool->len + len, 1);
	memcpy(spool->bytes + spool->len, text, len);
	spool->len += len;
	if (spool->len > MEMORY_MAX)
		move_to_file(spool);
}

bool
text_spool_rewind(struct text_spool *spool)
{
	if (spool->file != NULL && !spool->has_failed)
		move_to_file(spool);
	if (spool->file != NULL && !spool->has_failed && fseek(spool->file, 0, SEEK_SET) != 0)
		fail(spool);
	spool->at = 0;
	return !spool->has_failed;
}

const char *
text_spool_next(struct text_spool *spool)
{
	if (spool->has_failed)
		return NULL;
	if (spool->file == NULL) {
		require(spool->at < spool->len);
		const char *text = spool->bytes + spool->at;
		spool->at += strlen(text) + 1;
		return text;
	}
	const ssize_t len = getdelim(&spool->bytes, &spool->cap, '\0', spool->file);
	if (len > 0 && spool->bytes[len - 1] == '\0')
		return spool->bytes;
	fail(spool);
	return NULL;
}

void
text_spool_close(struct text_spool *spool)
{
	if (spool->file != NULL)
		(void)fclose(spool->file);
	free(spool->bytes);
	*spool = (struct text_spool){ .file = NULL };
}

/*
 * Compares a CSV file with its last import, line by line. No field contains a line break, so this
 * needs no parser.
 */
#include "e164d/imported_lines.h"

#include "base/sys/file.h"
#include "base/xalloc.h"
#include "crypto/crypto.h"

#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

static int
compare(const void *a, const void *b)
{
	return memcmp(a, b, sizeof(struct line_hash));
}

/* Add a text to a hash. */
static void
mix(struct line_hash *out, const char *text, size_t len)
{
	struct hash hash;

	hash_ops_sodium.blake2b(&hash, text, len);
	for (size_t i = 0; i < sizeof out->bytes; i++)
		out->bytes[i] ^= hash.bytes[i];
}

enum status
imported_lines_load(struct imported_lines *out, const char *path, struct reason *reason)
{
	struct stat info;
	size_t len = 0;

	if (file_is_missing(path))
		return OK;
	if (stat(path, &info) != 0)
		return file_error(reason, "read", path);
	out->hashes = xmalloc((size_t)info.st_size + 1);
	const enum status status = file_load(path, out->hashes, (size_t)info.st_size, &len, reason);
	out->n = len / sizeof *out->hashes;
	if (status != OK || (len > 0 && len % sizeof *out->hashes == 0))
		return status;
	reason_set(reason, "%s is corrupt: start without --import", path);
	return ERR_CORRUPT;
}

void
imported_lines_scan(struct imported_lines *out, FILE *csv, const char *options,
    const struct imported_lines *old, FILE *rest)
{
	bool is_header = true;
	char *line = NULL;
	size_t line_cap = 0;
	size_t cap = 1;
	ssize_t got;

	*out = (struct imported_lines){ .hashes = xcalloc(cap, sizeof *out->hashes), .n = 1 };
	mix(&out->hashes[0], options, strlen(options));
	while ((got = getline(&line, &line_cap, csv)) > 0) {
		/* Editors add and remove byte order marks and carriage returns. */
		const char *text = strncmp(line, "\xef\xbb\xbf", 3) == 0 ? line + 3 : line;
		size_t len = (size_t)(line + got - text);
		while (len > 0 && (text[len - 1] == '\n' || text[len - 1] == '\r'))
			len--;
		const bool has_fields = strspn(text, ",;\t") < len;
		bool is_old = false;
		if (has_fields && is_header) {
			mix(&out->hashes[0], text, len);
			is_header = strstr(text, "sep=") != NULL; /* Excel's extra line */
		} else if (has_fields) {
			struct line_hash hash = { { 0 } };
			mix(&hash, text, len);
			if (out->n == cap)
				out->hashes = xrealloc(out->hashes, (cap *= 2) * sizeof hash);
			out->hashes[out->n++] = hash;
			is_old = old->n > 0 &&
			    bsearch(&hash, old->hashes + 1, old->n - 1, sizeof hash, compare) !=
				NULL;
			out->n_new += !is_old;
		}
		if (rest != NULL && is_old)
			putc('\n', rest);
		else if (rest != NULL)
			(void)fwrite(line, 1, (size_t)got, rest);
	}
	free(line);
	qsort(out->hashes + 1, out->n - 1, sizeof *out->hashes, compare);
}

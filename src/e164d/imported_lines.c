/*
 * Compares a CSV file with its last import, line by line. Only the cells count, because each
 * spreadsheet program saves them differently.
 */
#include "e164d/imported_lines.h"

#include "api/csv/csv.h"
#include "base/sys/file.h"
#include "base/xalloc.h"
#include "crypto/crypto.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

static int
compare(const void *a, const void *b)
{
	return memcmp(a, b, sizeof(struct line_hash));
}

/* Add a named text to a hash. The order of the calls does not matter. */
static void
mix(struct line_hash *out, const char *name, struct blob text)
{
	struct hash parts[2];
	struct hash hash;

	hash_ops_sodium.blake2b(&parts[0], name, strlen(name));
	hash_ops_sodium.blake2b(&parts[1], text.data, text.len);
	hash_ops_sodium.blake2b(&hash, parts, sizeof parts);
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
	if (status != OK || len % sizeof *out->hashes == 0)
		return status;
	reason_set(reason, "%s is corrupt: start without --import", path);
	return ERR_CORRUPT;
}

static bool
has_line(const struct imported_lines *lines, const struct line_hash *hash)
{
	return lines->n > 0 &&
	    bsearch(hash, lines->hashes + 1, lines->n - 1, sizeof *hash, compare) != NULL;
}

/* Copies a file without the text of some lines. No cell contains a line break. */
struct copy {
	FILE *from;
	FILE *to;
	uint64_t line; /* the next one, from 1 */
};

/* Copy up to the end of a line, and leave that line empty. */
static void
copy_without(struct copy *copy, uint64_t line)
{
	int c;

	while (copy->line <= line && (c = getc_unlocked(copy->from)) != EOF) {
		if (copy->line < line || c == '\n')
			putc_unlocked(c, copy->to);
		copy->line += c == '\n';
	}
}

/* Hash the header, which has been read, and all further lines. */
static enum status
hash_lines(struct imported_lines *out, struct csv_reader *reader, const struct imported_lines *old,
    struct copy *copy, struct row_error *error)
{
	struct csv_cells cells;
	size_t cap = out->n;
	enum status status;

	csv_get_cells(reader, &cells);
	for (size_t i = 0; i < cells.n; i++)
		mix(&out->hashes[0], cells.names[i], blob_of_text(""));
	/* A malformed line counts as new, so that the import reports it with all other mistakes. */
	while ((status = csv_read_cells(reader, error)) == OK || status == ERR_MALFORMED) {
		struct line_hash hash = { { 0 } };
		if (status == OK) {
			csv_get_cells(reader, &cells);
			for (size_t i = 0; i < cells.n; i++)
				mix(&hash, cells.names[i], cells.texts[i]);
		}
		if (out->n == cap)
			out->hashes = xrealloc(out->hashes, (cap *= 2) * sizeof hash);
		out->hashes[out->n++] = hash;
		if (status == OK && has_line(old, &hash))
			copy_without(copy, cells.line);
		else
			out->n_new++;
	}
	qsort(out->hashes + 1, out->n - 1, sizeof *out->hashes, compare);
	return status == ERR_NOT_FOUND ? OK : status;
}

enum status
imported_lines_scan(struct imported_lines *out, const char *path, const char *options,
    const struct imported_lines *old, FILE *rest, struct reason *reason)
{
	struct copy copy = { .from = fopen(path, "re"), .to = rest, .line = 1 };
	struct source source = { 0 };
	struct row_error error;

	if (copy.from == NULL)
		return file_error(reason, "open", path);
	struct csv_reader *reader = xmalloc(sizeof *reader);
	*out = (struct imported_lines){ .hashes = xcalloc(1, sizeof *out->hashes), .n = 1 };
	mix(&out->hashes[0], "", blob_of_text(options));
	enum status status = source_open(&source, path, reason);
	if (status != OK)
		goto done;
	status = csv_read_header(reader, &source, (struct csv_options){ 0 }, &error);
	if (status == OK)
		status = hash_lines(out, reader, old, &copy, &error);
	if (status != OK) {
		fprintf(stderr, "%s:%" PRIu64 ":%" PRIu32 ": %s\n", path, error.at.line,
		    error.at.column, error.reason.text);
		reason_set(reason, "the import of %s failed, see above", path);
	} else if (rest != NULL) {
		copy_without(&copy, UINT64_MAX);
		if (ferror(copy.from) || fseek(rest, 0, SEEK_SET) != 0 || ferror(rest))
			status = file_error(reason, "copy", path);
	}
done:
	source_close(&source);
	free(reader);
	fclose(copy.from);
	return status;
}

/* Checks the size of a table, and copies it if necessary (table_file.h). */
#include "e164ctl/input/table_file.h"

#include "base/reason.h"
#include "csv/fields.h"
#include "csv/source.h"
#include "csv/workbook.h"

#include <errno.h>
#include <string.h>
#include <sys/stat.h>

enum {
	/* Any piece of this many bytes has the end of a line, even in UTF-32. The registrar applies
	 * the exact limit. */
	PIECE_LEN = 16 * FIELDS_RECORD_MAX,
	PIPE_GIB_MAX = 16,
};

static uint64_t
count_lines(struct blob piece)
{
	uint64_t n = 0;

	for (size_t i = 0; i < piece.len; i++)
		n += piece.data[i] == '\n';
	return n;
}

/* Read and check a table. @param copy gets the table; if it is NULL, only one piece is read.
 * @return false with reason. */
static bool
read_pieces(FILE *in, FILE *copy, bool is_regular, struct reason *reason)
{
	static uint8_t buffer[PIECE_LEN];
	bool is_workbook = false;
	uint64_t n_lines = 0;
	uint64_t len = 0;

	do {
		const struct blob piece = { buffer, fread(buffer, 1, sizeof buffer, in) };
		const uint64_t n = count_lines(piece);
		is_workbook |= len == 0 && workbook_begins_with(piece);
		n_lines += n;
		len += piece.len;
		if (!is_workbook && piece.len == PIECE_LEN && n == 0 &&
		    memchr(piece.data, '\r', piece.len) == NULL)
			reason_set(reason,
			    "a line is longer than %d KiB: check that this is a table",
			    FIELDS_RECORD_MAX >> 10);
		else if (!is_regular && n_lines > SOURCE_PIPE_LINES_MAX)
			reason_set(reason, "%s", source_error_text(EFBIG));
		else if (!is_regular && len > (uint64_t)PIPE_GIB_MAX << 30)
			reason_set(reason,
			    "a pipe may have at most %d GiB: save a longer input as a file",
			    PIPE_GIB_MAX);
		else if (ferror(in) ||
		    (copy != NULL &&
			(fwrite(piece.data, 1, piece.len, copy) != piece.len || fflush(copy) != 0)))
			reason_set(reason, "%s", strerror(errno));
	} while (reason->text[0] == '\0' && copy != NULL && !feof(in) && !ferror(in));
	return reason->text[0] == '\0';
}

/* Copy a table to a temporary file. @return NULL with reason. */
static FILE *
copy_table(FILE *in, bool is_regular, struct reason *reason)
{
	FILE *copy = tmpfile();

	if (copy == NULL) {
		reason_set(reason, "cannot make a temporary file: %s", strerror(errno));
		return NULL;
	}
	if (read_pieces(in, copy, is_regular, reason))
		return copy;
	(void)fclose(copy);
	return NULL;
}

FILE *
table_file_open(const char *path, bool needs_copy, bool *is_pipe)
{
	const bool is_stdin = strcmp(path, "-") == 0;
	FILE *in = is_stdin ? stdin : fopen(path, "rb");
	struct reason reason = { "" };
	FILE *copy = NULL;
	struct stat info;

	if (in == NULL) {
		(void)fprintf(stderr, "e164ctl: %s: %s\n", path, strerror(errno));
		return NULL;
	}
	const bool is_regular = fstat(fileno(in), &info) == 0 && S_ISREG(info.st_mode);
	*is_pipe = is_stdin || !is_regular;
	if (needs_copy || !is_regular)
		copy = copy_table(in, is_regular, &reason);
	else if (read_pieces(in, NULL, is_regular, &reason))
		return in;
	(void)fclose(in);
	if (copy == NULL)
		(void)fprintf(stderr, "e164ctl: %s: %s\n", path, reason.text);
	return copy;
}

/*
 * Sends the lines of a file to POST /v1/lookups in batches, and prints the rows as they arrive, so
 * the file may have any length. Lines are not validated here, but by the registrar. A line that is
 * too long, or is not valid text, is altered only as far as is needed to send it.
 */
#include "e164ctl/commands/show_list.h"

#include "e164ctl/client/rest.h"
#include "e164ctl/output/answer.h"
#include "e164ctl/output/progress.h"

#include <errno.h>
#include <inttypes.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

enum {
	BATCH_LINES_MAX = 1000,
	/* In bytes. JSON escapes may double the size, and the result must still fit into one
	 * call. */
	BATCH_LEN_MAX = 24 * 1024,
	TEXT_MAX = 200, /* bytes of a line that are sent */
};

static const char byte_order_mark[] = "\xef\xbb\xbf";
/* This is appended to a line that was truncated, so that the rest cannot pass for a number. */
static const char cut_mark[] = " [cut]";

struct listing {
	FILE *in;
	struct progress progress;
	bool is_on_terminal; /* the rows go to the terminal, which the bar also uses */
	uint64_t n_read;     /* bytes */
	uint64_t n_rows;
	uint64_t n_errors;
	bool has_header;   /* the header has been printed */
	bool is_at_header; /* the next row is the header of an answer */
};

/* Read a line, without the blanks at its end. @return NULL at the end of the file. */
static json_t *
read_line(struct listing *listing)
{
	char text[TEXT_MAX + sizeof cut_mark];
	bool is_cut = false;
	size_t len = 0;
	int c;

	while ((c = getc_unlocked(listing->in)) != EOF) {
		listing->n_read++;
		if (c == '\n')
			break;
		if (c == '\t' || c == '\r')
			c = ' ';
		if (len < TEXT_MAX)
			text[len++] = c < ' ' ? '?' : (char)c;
		else
			is_cut |= c != ' ';
		if (listing->n_read == len && len == strlen(byte_order_mark) &&
		    memcmp(text, byte_order_mark, len) == 0)
			len = 0;
	}
	if (c == EOF && len == 0)
		return NULL;
	while (len > 0 && text[len - 1] == ' ')
		len--;
	strcpy(text + len, is_cut ? cut_mark : "");
	json_t *line = json_string(text);
	if (line != NULL)
		return line;
	/* The line is not UTF-8, so replace all bytes that are not ASCII. */
	for (size_t i = 0; i < len; i++) {
		if ((uint8_t)text[i] > 0x7f)
			text[i] = '?';
	}
	return json_string(text);
}

/* Read the lines for one call. @return an array, which is empty at the end of the file. */
static json_t *
read_batch(struct listing *listing)
{
	json_t *batch = json_array();
	size_t len = 0;
	json_t *line;

	while (json_array_size(batch) < BATCH_LINES_MAX && len < BATCH_LEN_MAX &&
	    (line = read_line(listing)) != NULL) {
		len += json_string_length(line);
		if (json_string_length(line) > 0)
			json_array_append(batch, line);
		json_decref(line);
	}
	return batch;
}

/* Print a row of the registrar's CSV. The answer to each batch begins with the CSV header, which is
 * printed only once. A row counts as an error if its last cell is not empty. */
static bool
print_row(void *arg, const char *row)
{
	struct listing *listing = arg;
	const bool is_header = listing->is_at_header;
	const char *last_comma = strrchr(row, ',');

	listing->is_at_header = false;
	if (is_header && listing->has_header)
		return true;
	listing->has_header = true;
	listing->n_rows += !is_header;
	listing->n_errors += !is_header && (last_comma == NULL || last_comma[1] != '\0');
	if (listing->is_on_terminal)
		progress_clear(&listing->progress);
	puts(row);
	return true;
}

/* @param batch is consumed. */
static int
send_batch(const struct tool *tool, struct listing *listing, json_t *batch)
{
	struct rest_call call = { .method = "POST",
		.path = "/v1/lookups",
		.body = json_pack("{so}", "numbers", batch),
		.accept = "text/csv",
		.is_quiet = true,
		.text_line = print_row,
		.arg = listing };

	listing->is_at_header = true;
	const int code = rest_run(tool, &call);
	json_decref(call.answer);
	if (call.error[0] != '\0') {
		progress_clear(&listing->progress);
		answer_print_line(stderr, "e164ctl:", call.error);
	}
	return code;
}

static int
send_all(const struct tool *tool, struct listing *listing)
{
	struct stat file;
	const bool has_size = fstat(fileno(listing->in), &file) == 0 && S_ISREG(file.st_mode);
	int code = EXIT_DONE;

	progress_start(&listing->progress, "numbers");
	while (code == EXIT_DONE && !feof(listing->in) && !ferror(stdout)) {
		json_t *batch = read_batch(listing);
		if (ferror(listing->in)) {
			json_decref(batch);
			break;
		}
		code = send_batch(tool, listing, batch);
		progress_show(&listing->progress, listing->n_rows, listing->n_read,
		    has_size ? (uint64_t)file.st_size : 0);
	}
	progress_clear(&listing->progress);
	return code;
}

int
show_list(const struct tool *tool, const char *path)
{
	struct listing listing = { .in = strcmp(path, "-") == 0 ? stdin : fopen(path, "re"),
		.is_on_terminal = isatty(STDOUT_FILENO) };

	if (listing.in == NULL)
		return tool_usage(tool, "%s: %s", path, strerror(errno));
	int code = send_all(tool, &listing);
	if (ferror(listing.in))
		code = tool_usage(tool, "%s: %s", path, strerror(errno));
	if (listing.in != stdin)
		fclose(listing.in);
	if (code != EXIT_DONE || listing.n_errors == 0)
		return code;
	fflush(stdout);
	fprintf(stderr,
	    "e164ctl: %s: %" PRIu64 " of %" PRIu64 " lines failed; see the column 'error'\n", path,
	    listing.n_errors, listing.n_rows);
	return EXIT_REFUSED;
}

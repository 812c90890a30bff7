/*
 * Sends the numbers of a list to POST /v1/lookups in batches, and prints the rows as they arrive,
 * so the file may have any length. The numbers are not validated here, but by the registrar. One
 * that is too long is altered only as far as is needed to send it.
 */
#include "e164ctl/commands/show_list.h"

#include "e164ctl/client/rest.h"
#include "e164ctl/input/list_file.h"
#include "e164ctl/output/answer.h"
#include "e164ctl/output/progress.h"

#include <inttypes.h>
#include <string.h>
#include <unistd.h>

enum {
	BATCH_LINES_MAX = 1000,
	/* In bytes. JSON escapes may double the size, and the result must still fit into one
	 * call. */
	BATCH_LEN_MAX = 24 * 1024,
	TEXT_MAX = 200, /* bytes of a line that are sent */
};

/* This is appended to a line that was truncated, so that the rest cannot pass for a number. */
static const char cut_mark[] = " [cut]";

struct listing {
	struct list_reader *reader;
	enum status status; /* the result of the last list_read */
	struct row_error error;
	struct progress progress;
	bool is_on_terminal; /* the rows go to the terminal, which the bar also uses */
	uint64_t n_rows;
	uint64_t n_errors;
	bool has_header;   /* the header has been printed */
	bool is_at_header; /* the next row is the header of an answer */
};

/* Make the text to send for a line, so that a bad line gets an error in its row. */
static json_t *
text_of(const struct list_line *line, bool is_malformed)
{
	char text[TEXT_MAX + sizeof cut_mark];
	const bool is_cut = is_malformed || line->number.len > TEXT_MAX;
	size_t len = 0;

	for (; len < line->number.len && len < TEXT_MAX; len++) {
		const uint8_t c = line->number.data[len];
		text[len] = (char)(c < ' ' || (is_cut && c > 0x7f) ? '?' : c);
	}
	snprintf(text + len, sizeof text - len, "%s", is_cut ? cut_mark : "");
	return json_string(text);
}

/* Read the lines for one call. @return an array, which is empty at the end of the file. */
static json_t *
read_batch(struct listing *listing)
{
	json_t *batch = json_array();
	struct list_line line;
	size_t len = 0;

	while (json_array_size(batch) < BATCH_LINES_MAX && len < BATCH_LEN_MAX) {
		listing->status = list_read(&line, listing->reader, &listing->error);
		if (listing->status != OK && listing->status != ERR_MALFORMED)
			break;
		json_t *text = text_of(&line, listing->status != OK);
		len += json_string_length(text);
		json_array_append_new(batch, text);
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
	int code = EXIT_DONE;

	progress_start(&listing->progress, "numbers");
	while (code == EXIT_DONE && listing->status != ERR_NOT_FOUND && !ferror(stdout)) {
		json_t *batch = read_batch(listing);
		if (listing->status == ERR_IO) {
			json_decref(batch);
			break;
		}
		code = send_batch(tool, listing, batch);
		list_file_show_progress(listing->reader, &listing->progress, listing->n_rows);
	}
	progress_clear(&listing->progress);
	return listing->status == ERR_IO ? list_file_fail(tool, &listing->error) : code;
}

int
show_list(const struct tool *tool, const char *path)
{
	struct listing listing = { .reader = list_file_open(tool),
		.is_on_terminal = isatty(STDOUT_FILENO) };

	if (listing.reader == NULL)
		return EXIT_USAGE;
	const int code = send_all(tool, &listing);
	list_file_close(listing.reader);
	if (code != EXIT_DONE || listing.n_errors == 0)
		return code;
	fflush(stdout);
	fprintf(stderr,
	    "e164ctl: %s: %" PRIu64 " of %" PRIu64 " lines failed; see the column 'error'\n", path,
	    listing.n_errors, listing.n_rows);
	return EXIT_REFUSED;
}

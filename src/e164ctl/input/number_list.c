/* Sends the numbers from a command line or file to the registrar for parsing, in pieces that fit
 * into one API call. */
#include "e164ctl/input/number_list.h"

#include "base/text.h"
#include "e164ctl/input/list_file.h"
#include "e164ctl/output/answer.h"

#include <ctype.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

enum {
	PIECE_LEN = 8 * 1024, /* bytes after which a piece is sent */
	PIECE_LINES = 1000,
	LINE_LEN_MAX = 40 * 1024,
};

struct piece {
	const struct tool *tool;
	const char *path;            /* the file, or NULL for the command line */
	uint64_t lines[PIECE_LINES]; /* for each line of `text`, its line in the file */
	size_t n_lines;
	number_list_fn *visit;
	void *arg;
	struct progress progress;
	size_t len;
	char text[PIECE_LEN + LINE_LEN_MAX];
};

/* Whether a text begins with a word, unlike a number or a URI. */
static bool
begins_with_word(const char *text)
{
	return (isalpha((uint8_t)text[0]) || (uint8_t)text[0] >= 0x80) &&
	    strstr(text, ":+") == NULL;
}

/* Check one parsed number, block or range. @return false after printing an error. */
static bool
check_item(const struct piece *piece, const json_t *item)
{
	const size_t n_cells = json_array_size(json_object_get(item, "cells"));
	const bool is_refused = json_object_get(item, "error") != NULL;
	char place[256] = "";
	struct reason line;

	/* Accept no further column except a port code. Otherwise a mistyped number could be
	 * taken for a column, and be ignored. */
	if (!is_refused &&
	    (n_cells == 0 ||
		(n_cells == 1 && list_is_code(blob_of_text(rest_text_at(item, "cells", 0))))))
		return true;
	const uint64_t at = rest_number(item, "line") - 1;
	if (at < piece->n_lines)
		snprintf(
		    place, sizeof place, "%.150s:%" PRIu64 ": ", piece->path, piece->lines[at]);
	char *error = rest_explain(piece->tool, item, "error");
	const char *text = rest_text(item, "text");
	const bool is_prose = is_refused && piece->path != NULL && begins_with_word(text);
	reason_set(&line, "%s'%.80s': %s%s", place, text,
	    is_refused ? error : "only a port code may follow it on its line",
	    is_prose ? "; if the line is a title or a total, delete it; if the numbers are in "
		       "another column, give that the heading 'number'" :
		       "");
	free(error);
	answer_print_line(stderr, "e164ctl:", line.text);
	return false;
}

static int
send_piece(struct piece *piece)
{
	const struct tool *tool = piece->tool;

	if (piece->len == 0)
		return EXIT_DONE;
	json_t *body =
	    json_pack("{ss%,sb}", "text", piece->text, piece->len, "columns", piece->path != NULL);
	piece->len = 0;
	if (body == NULL)
		return tool_usage(tool, "expected the numbers in UTF-8");
	struct rest_call call = { .method = "POST",
		.path = "/v1/parse",
		.query = json_pack("{sb}", "force", tool_flag(tool, "force")),
		.body = body,
		.progress = &piece->progress };
	int code = rest_run(tool, &call);
	progress_clear(&piece->progress);
	const json_t *items = json_object_get(call.answer, "items");
	for (size_t i = 0; i < json_array_size(items); i++) {
		if (!check_item(piece, json_array_get(items, i)))
			code = EXIT_USAGE;
		json_t *item = json_array_get(items, i);
		const uint64_t at = rest_number(item, "line") - 1;
		if (at < piece->n_lines)
			json_object_set_new(
			    item, "place", json_integer((json_int_t)piece->lines[at]));
	}
	if (code == EXIT_DONE)
		code = piece->visit(piece->arg, items);
	json_decref(call.answer);
	piece->n_lines = 0;
	return code;
}

static int
append_items(void *list, const json_t *items)
{
	for (size_t i = 0; i < json_array_size(items); i++)
		json_array_append(list, json_array_get(items, i));
	return EXIT_DONE;
}

int
number_list_of_args(const struct tool *tool, json_t *list, size_t n)
{
	struct piece piece = { .tool = tool, .visit = append_items, .arg = list };

	for (size_t i = 0; i < n; i++) {
		const char *word = tool->args[i];
		const size_t room = sizeof piece.text - piece.len;
		/* An argument with blanks was quoted, so it gets a line of its own. */
		const int len = snprintf(piece.text + piece.len, room,
		    strchr(word, ' ') != NULL ? "\n%s\n" : "%s ", word);
		if ((size_t)len >= room)
			return tool_usage(
			    tool, "too many numbers for a command line: use ranges, or --list");
		piece.len += (size_t)len;
	}
	return send_piece(&piece);
}

static size_t
count_digits(struct blob text)
{
	size_t n = 0;

	for (size_t i = 0; i < text.len; i++)
		n += ascii_is_digit(text.data[i]);
	return n;
}

/* Whether a line must be refused because another cell could end a range. An invoice has prices and
 * accounts beside its numbers, and comparing it changes nothing. So there, only a cell with as many
 * digits as the number counts. */
static bool
may_be_range(const struct tool *tool, const struct list_line *line)
{
	return line->doubtful.len > 0 &&
	    (!tool_flag(tool, "compare") ||
		count_digits(line->doubtful) == count_digits(line->number));
}

/* Add a line of a list to the piece. @return false, with an error, if it cannot be sent. */
static bool
add_line(struct piece *piece, const struct list_line *line, struct row_error *error)
{
	const struct blob number = line->number;

	*error = (struct row_error){ .path = piece->path, .at.line = line->line };
	if (may_be_range(piece->tool, line))
		reason_set(&error->reason,
		    "'%.*s' could be the end of a range: write FIRST..LAST, or put each number on "
		    "its own line. If it is something else, give the numbers the heading 'number', "
		    "and that column one that begins with #",
		    (int)line->doubtful.len, (const char *)line->doubtful.data);
	else if (number.len == 0)
		reason_set(&error->reason, "the line has no number: add it, or delete the line");
	else if (number.len + line->code.len + sizeof "\t\n" > LINE_LEN_MAX)
		reason_set(&error->reason, "the line is too long for a number");
	if (error->reason.text[0] != '\0')
		return false;
	piece->len += (size_t)snprintf(piece->text + piece->len, LINE_LEN_MAX, "%.*s%s%.*s\n",
	    (int)number.len, (const char *)number.data, line->code.len > 0 ? "\t" : "",
	    (int)line->code.len, (const char *)line->code.data);
	piece->lines[piece->n_lines++] = line->line;
	return true;
}

int
number_list_of_option(const struct tool *tool, number_list_fn *visit, void *arg)
{
	struct list_reader *reader = list_file_open(tool);
	struct piece piece = { .tool = tool, .visit = visit, .arg = arg };
	struct row_error error;
	struct list_line line;
	int code = EXIT_DONE;
	enum status status;

	if (reader == NULL)
		return EXIT_USAGE;
	piece.path = reader->source.path;
	progress_start_bar(&piece.progress, "lines checked");
	while (code == EXIT_DONE && (status = list_read(&line, reader, &error)) != ERR_NOT_FOUND) {
		if (status != OK || !add_line(&piece, &line, &error)) {
			progress_clear(&piece.progress);
			code = list_file_fail(tool, &error);
		} else if (piece.len >= PIECE_LEN || piece.n_lines == PIECE_LINES) {
			code = send_piece(&piece);
			/* Show no percentage, because the real work is still to come. */
			progress_show(&piece.progress, line.line, 0, 0);
		}
	}
	progress_clear(&piece.progress);
	if (code == EXIT_DONE)
		code = send_piece(&piece);
	list_file_close(reader);
	if (code != EXIT_DONE && tool_flag(tool, "list"))
		fputs("e164ctl: nothing was changed\n", stderr);
	return code;
}

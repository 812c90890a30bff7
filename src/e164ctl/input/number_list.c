/* Sends the numbers from a command line or file to the registrar for parsing, in pieces that fit
 * into one API call. */
#include "e164ctl/input/number_list.h"

#include "e164ctl/output/answer.h"
#include "model/pin.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

enum {
	PIECE_LEN = 8 * 1024, /* bytes after which a piece is sent */
	LINE_LEN_MAX = 40 * 1024,
};

struct piece {
	const struct tool *tool;
	const char *path; /* the file, or NULL for the command line */
	size_t n_lines;   /* how many lines the earlier pieces had */
	size_t len;
	char text[PIECE_LEN + LINE_LEN_MAX];
};

/* Whether the text after a number could be a port code. Short texts, texts with spaces, and
 * anything that looks like a mistyped number or range cannot. */
static bool
looks_like_code(const char *cell)
{
	return strlen(cell) >= CODE_MIN && strchr(cell, ' ') == NULL &&
	    strstr(cell, "..") == NULL && cell[strspn(cell, "0123456789+-./()*")] != '\0';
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
	    (n_cells == 0 || (n_cells == 1 && looks_like_code(rest_text_at(item, "cells", 0)))))
		return true;
	if (piece->path != NULL)
		snprintf(place, sizeof place, "%.150s:%zu: ", piece->path,
		    piece->n_lines + (size_t)rest_number(item, "line"));
	char *error = rest_explain(piece->tool, item, "error");
	reason_set(&line, "%s'%.80s': %s", place, rest_text(item, "text"),
	    is_refused ? error : "only a port code may follow it on its line");
	free(error);
	answer_print_line(stderr, "e164ctl:", line.text);
	return false;
}

static int
send_piece(struct piece *piece, json_t *list)
{
	const struct tool *tool = piece->tool;
	json_t *answer = NULL;

	if (piece->len == 0)
		return EXIT_DONE;
	json_t *body =
	    json_pack("{ss%,sb}", "text", piece->text, piece->len, "columns", piece->path != NULL);
	piece->len = 0;
	if (body == NULL)
		return tool_usage(tool, "the list is not UTF-8: convert it");
	int code = rest_json(tool, &answer, "POST",
	    json_pack("{sb}", "force", tool_flag(tool, "force")), body, "/v1/parse");
	json_t *items = json_object_get(answer, "items");
	for (size_t i = 0; i < json_array_size(items); i++) {
		if (!check_item(piece, json_array_get(items, i)))
			code = EXIT_USAGE;
	}
	json_array_extend(list, items);
	json_decref(answer);
	return code;
}

int
number_list_of_args(const struct tool *tool, json_t *list, size_t n)
{
	struct piece piece = { .tool = tool };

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
	return send_piece(&piece, list);
}

int
number_list_of_file(const struct tool *tool, json_t *list, const char *path)
{
	FILE *in = strcmp(path, "-") == 0 ? stdin : fopen(path, "re");
	struct piece piece = { .tool = tool, .path = path };
	int code = EXIT_DONE;
	size_t n_lines = 0;

	if (in == NULL)
		return tool_usage(tool, "%s: %s", path, strerror(errno));
	for (int c; code == EXIT_DONE && (c = getc(in)) != EOF;) {
		piece.text[piece.len++] = (char)c;
		n_lines += c == '\n';
		if (c == '\n' && piece.len >= PIECE_LEN) {
			code = send_piece(&piece, list);
			piece.n_lines = n_lines;
		} else if (c == '\0' || piece.len == sizeof piece.text) {
			code = tool_usage(
			    tool, "%s:%zu: the line is too long, or not text", path, n_lines + 1);
		}
	}
	if (ferror(in))
		code = tool_usage(tool, "%s: %s", path, strerror(errno));
	if (in != stdin)
		fclose(in);
	return code == EXIT_DONE ? send_piece(&piece, list) : code;
}

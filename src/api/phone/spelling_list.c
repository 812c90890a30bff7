/* Divides a text into lines, cells and words, and finds the numbers there. */
#include "api/phone/spelling_list.h"

#include <string.h>

enum {
	WORDS_MAX = 16,     /* of one number or range */
	WHOLE_WORD_MIN = 9, /* characters of a word that is no area code */
	AREA_DIGITS = 4,
	RUN_DIGITS_MAX = 40,  /* of a range with its exit codes */
	READINGS_MAX = 20000, /* that are tried in one list */
	ALIKE_LEN = 3,        /* first characters that the numbers of a list share */
};

struct list {
	struct arena *arena;
	const struct dial_plan *plan;
	enum list_layout layout;
	size_t line;
	size_t n_readings;
	struct list_item *last; /* of this line, or NULL */
	struct list_item **end;
};

static bool
is_one_of(uint8_t c, const char *set)
{
	return c != '\0' && strchr(set, c) != NULL;
}

static struct blob
skip(struct blob text, size_t n)
{
	return (struct blob){ text.data + n, text.len - n };
}

static struct blob
trim(struct blob text)
{
	while (text.len > 0 && text.data[0] == ' ')
		text = skip(text, 1);
	while (text.len > 0 && text.data[text.len - 1] == ' ')
		text.len--;
	return text;
}

/* Remove the text up to a separator, and that too. */
static struct blob
take_until(struct blob *rest, const char *separators)
{
	struct blob piece = { rest->data, 0 };

	while (piece.len < rest->len && !is_one_of(rest->data[piece.len], separators))
		piece.len++;
	*rest = skip(*rest, piece.len + (piece.len < rest->len));
	return trim(piece);
}

/* In a table, the first separator of a line is its only one: spreadsheets do
 * not quote a comma between tabs. */
static const char *
separators_of(struct blob line, enum list_layout layout)
{
	for (size_t i = 0; layout == LIST_TABLE && i < line.len; i++) {
		if (line.data[i] == '\t')
			return "\t";
		if (is_one_of(line.data[i], ",;"))
			return line.data[i] == ',' ? "," : ";";
	}
	return "\t,;";
}

/* Remove the first cell of a line. Quotes protect separators, as in CSV. */
static struct blob
take_cell(struct blob *line, const char *separators)
{
	*line = trim(*line);
	if (line->len > 0 && line->data[0] == '"') {
		struct blob rest = skip(*line, 1);
		const struct blob cell = take_until(&rest, "\"");
		if (take_until(&rest, separators).len == 0) {
			*line = rest;
			return cell;
		}
	}
	return take_until(line, separators);
}

/* Whether the text behind a number is the rest of a range. */
static bool
continues_range(struct blob rest)
{
	const struct blob word = take_until(&rest, " ");

	return blob_is(word, "-") || blob_is(word, "to") || blob_is(word, "\u2013") ||
	    blob_is(word, "\u2014") || (word.len >= 2 && memcmp(word.data, "..", 2) == 0);
}

/* Whether the words behind a number at the start of a cell may be something
 * else, although they would also make it a longer number. */
static bool
may_end_here(struct blob cell, struct blob number, size_t n_words)
{
	const struct blob rest = trim(skip(cell, number.len));

	return (n_words == 1 && number.len >= WHOLE_WORD_MIN) ||
	    (rest.len > ALIKE_LEN && memcmp(rest.data, cell.data, ALIKE_LEN) == 0);
}

/* Count the readings that a run may cost: two more for each dash.
 * @return false: it has too many digits to be worth any. */
static bool
charge(struct list *list, struct blob run)
{
	size_t n_digits = 0;
	size_t n_dashes = 0;

	for (size_t i = 0; i < run.len; i++) {
		n_digits += is_one_of(run.data[i], "0123456789");
		n_dashes += is_one_of(run.data[i], "-~\xe2");
	}
	if (n_digits > RUN_DIGITS_MAX)
		return false;
	list->n_readings += 1 + 2 * n_dashes;
	return true;
}

/* Read the longest run of words at the start of a cell that has a right length,
 * or else the longest that can be read at all. @return false, with reason. */
static bool
read_run(struct list_item *out, struct blob cell, struct list *list, struct reason *reason)
{
	struct blob rest = cell;
	bool is_read = false;
	bool fits = false;
	size_t n_words = 0;

	for (size_t n = 1; rest.len > 0 && n <= WORDS_MAX; n++) {
		struct range range;
		(void)take_until(&rest, " ");
		rest = trim(rest);
		const struct blob run = trim((struct blob){ cell.data, cell.len - rest.len });
		if (!charge(list, run))
			break;
		if (continues_range(rest) || spelling_parse(&range, run, list->plan, NULL) != OK)
			continue;
		const bool is_whole = spelling_fits(range, list->plan);
		if (fits && !is_whole)
			continue;
		if (fits && may_end_here(cell, out->text, n_words)) {
			reason_set(reason,
			    "this could be one number or two things: remove the blank, or write a "
			    "comma");
			return false;
		}
		out->text = run;
		out->range = range;
		is_read = true;
		fits = is_whole;
		n_words = n;
	}
	if (!is_read) {
		out->text = cell;
		return spelling_parse(&out->range, cell, list->plan, reason) == OK;
	}
	rest = trim(skip(cell, out->text.len));
	/* without a right length, only a '+' says that words belong together */
	const bool is_delimited =
	    (fits || cell.data[0] == '+') && (rest.len == 0 || rest.data[0] == '+');
	if (is_delimited || n_words == 1 || (list->layout != LIST_NUMBERS && fits))
		return true;
	reason_set(reason,
	    "it is not clear where the number ends: check its length, and write commas between "
	    "numbers");
	return false;
}

/* Whether what follows a number is another one, and not a numeric PIN. */
static bool
is_another(const struct list_item *item, const struct list_item *last)
{
	const struct tn a = item->range.first;
	const struct tn b = last->range.first;

	return item->range.is_block || range_size(item->range) > 1 || last->range.is_block ||
	    tn_count(a) == tn_count(b) ||
	    (tn_count(a) >= AREA_DIGITS && tn_is_prefix(tn_prefix(a, AREA_DIGITS), b));
}

static void
add_cell(struct list *list, struct blob cell)
{
	struct list_item *item = list->last;

	if (item->cells == NULL)
		item->cells = arena_alloc(list->arena, LIST_CELLS_MAX * sizeof *item->cells);
	if (item->n_cells < LIST_CELLS_MAX)
		item->cells[item->n_cells++] = cell;
}

/* Read one item or column. @return what is left of the cell. */
static struct blob
read_piece(struct list *list, struct blob cell)
{
	const struct list_item *last = list->layout != LIST_NUMBERS ? list->last : NULL;
	struct list_item item = { .line = list->line };
	struct reason reason;

	if (last != NULL &&
	    (list->layout == LIST_TABLE || last->n_cells > 0 || last->error != NULL ||
		cell.len == 0)) {
		add_cell(list, cell);
		return skip(cell, cell.len);
	}
	if (cell.len == 0)
		return cell;
	const bool is_read = read_run(&item, cell, list, &reason);
	if (last != NULL && cell.data[0] != '+' && !(is_read && is_another(&item, last))) {
		add_cell(list, cell);
		return skip(cell, cell.len);
	}
	if (!is_read) {
		item.text = cell;
		item.error = arena_copy(list->arena, reason.text, strlen(reason.text) + 1);
	}
	*list->end = list->last = arena_copy(list->arena, &item, sizeof item);
	list->end = &list->last->next;
	return trim(skip(cell, item.text.len));
}

struct list_item *
spelling_parse_list(
    struct arena *arena, struct blob text, enum list_layout layout, const struct dial_plan *plan)
{
	struct list_item *first = NULL;
	struct list list = { arena, plan, layout, .end = &first };

	for (list.line = 1; text.len > 0; list.line++) {
		struct blob line = take_until(&text, "\r\n");
		if (text.len > 0 && text.data[-1] == '\r' && text.data[0] == '\n')
			text = skip(text, 1);
		if (layout != LIST_NUMBERS && line.len > 0 && line.data[0] == '#')
			continue;
		list.last = NULL;
		const char *separators = separators_of(line, layout);
		while (line.len > 0 && list.n_readings <= READINGS_MAX) {
			struct blob cell = take_cell(&line, separators);
			do
				cell = read_piece(&list, cell);
			while (cell.len > 0 && list.n_readings <= READINGS_MAX);
		}
		if (list.n_readings > READINGS_MAX) {
			const struct list_item refusal = { .line = list.line,
				.text = blob_of_text("..."),
				.error = "the list is too long: divide it" };
			return arena_copy(arena, &refusal, sizeof refusal);
		}
	}
	return first;
}

/* Divides a text into lines, cells and words, and finds the items in them. An item is a number,
 * block or range. Cells are separated by tabs, commas or semicolons, and words by blanks. */
#include "phone/spelling_list.h"

#include "base/text.h"
#include "dns/name.h"

#include <string.h>

enum {
	/* The most words that one number or range can have. */
	WORDS_MAX = 16,
	/* A word with at least this many characters is too long to be just an area code. */
	WHOLE_WORD_MIN = 9,
	/* Two numbers that share this many leading digits are taken to be in the same area. */
	AREA_DIGITS = 4,
	/* The most digits that an item can have. This allows for a range whose ends both have an
	 * international call prefix. */
	RUN_DIGITS_MAX = 40,
	/* If the words after a number begin with the same SHARED_LEN characters as that number,
	 * they may be the next number of the list. */
	SHARED_LEN = 3,
	/* The most words between the ends of a range, as in the Dutch "tot en met". */
	LINKING_WORDS_MAX = 3,
	/* A cell with more digits than this, such as a postal code or a PIN, is not taken for the
	 * abbreviated end of a range. */
	SHORT_END_MAX = 4,
};

struct list {
	struct arena *arena;
	const struct dial_plan *plan;
	enum list_layout layout;
	struct list_limits limits;
	size_t line;
	size_t n_items;
	size_t n_readings;
	struct list_item *last; /* the last item of the current line, or NULL */
	struct list_item **end;
};

static struct blob
skip(struct blob text, size_t n)
{
	return (struct blob){ text.data + n, text.len - n };
}

static struct blob
skip_all(struct blob text, const char *characters)
{
	while (text.len > 0 && ascii_is_one_of(text.data[0], characters))
		text = skip(text, 1);
	return text;
}

/* Remove the text up to the first separator from *rest, along with the separator. Return that
 * text, trimmed. */
static struct blob
take_until(struct blob *rest, const char *separators)
{
	struct blob piece = { rest->data, 0 };

	while (piece.len < rest->len && !ascii_is_one_of(rest->data[piece.len], separators))
		piece.len++;
	*rest = skip(*rest, piece.len + (piece.len < rest->len));
	return text_trim(piece);
}

/* Return the characters that separate the cells of a line. In LIST_TABLE, only the kind that occurs
 * first counts, because a spreadsheet does not quote a comma in a cell of a tab-separated line. */
static const char *
separators_of(struct blob line, enum list_layout layout)
{
	for (size_t i = 0; layout == LIST_TABLE && i < line.len; i++) {
		if (line.data[i] == '\t')
			return "\t";
		if (ascii_is_one_of(line.data[i], ",;"))
			return line.data[i] == ',' ? "," : ";";
	}
	return "\t,;";
}

/* Remove the first cell from a line, and return it. As in CSV, a separator inside quotes does not
 * end the cell. */
static struct blob
take_cell(struct blob *line, const char *separators)
{
	*line = text_trim(*line);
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

/* Whether a text begins with a digit, perhaps behind a sign as in "+44", "(020)" and "-99". */
static bool
begins_with_digits(struct blob text)
{
	const size_t at = text.len > 0 && ascii_is_one_of(text.data[0], "+(-");

	return at < text.len && ascii_is_digit(text.data[at]);
}

/* Whether a word can stand between two numbers of a range or a list. That is true of "to" and "and"
 * in many languages, and of any sign, such as "&". A word in another script counts as a sign. */
static bool
is_linking_word(struct blob word)
{
	static const char *const words[] = { "a", "al", "and", "ate", "at\u00e9", "au", "az",
		"a\u017e", "bis", "do", "e", "en", "et", "fino", "hasta", "i", "ile", "iki",
		"jusqu'au", "jusqu'\u00e0", "jusqu\u2019au", "jusqu\u2019\u00e0", "kuni", "la",
		"l\u012bdz", "met", "och", "oder", "og", "or", "ou", "p\u00e2n\u0103", "s/d",
		"sampai", "t/m", "through", "thru", "til", "till", "tm", "to", "tot", "u.", "und",
		"until", "up", "y" };
	bool is_sign = word.len > 0;

	for (size_t i = 0; i < sizeof words / sizeof words[0]; i++) {
		if (word.len == strlen(words[i]) &&
		    dns_equal(word.data, (const uint8_t *)words[i], word.len))
			return true;
	}
	/* '#' begins a remark, as in "# 12". */
	for (size_t i = 0; i < word.len; i++) {
		const uint8_t c = dns_lower(word.data[i]);
		is_sign &= (c < 'a' || c > 'z') && !ascii_is_one_of(c, "0123456789+#");
	}
	return is_sign;
}

/* If a text begins with linking words that lead to more digits, as "to 0129", "t/m 0129" and
 * "& 0101" do, return the text from those digits on. Otherwise return an empty text: "room 12" is a
 * remark.
 * @param separators the characters between the words. */
static struct blob
skip_link(struct blob text, const char *separators)
{
	for (size_t n = 0; n < LINKING_WORDS_MAX; n++) {
		if (!is_linking_word(take_until(&text, separators)))
			break;
		text = skip_all(text, separators);
		if (begins_with_digits(text))
			return text;
	}
	return skip(text, text.len);
}

/* Whether the text after a number is a part of the same item, because it begins with a dash, dots
 * or a word such as "to". A misspelled range "A - B" must be refused as a whole, and not be taken
 * for the number A followed by a column. */
static bool
continues_item(struct blob rest)
{
	static const char *const signs[] = { "-", "..", "\u2013", "\u2014", "\u2026" };

	if (skip_link(rest, " ").len > 0)
		return true;
	const struct blob word = take_until(&rest, " ");
	for (size_t i = 0; i < sizeof signs / sizeof signs[0]; i++) {
		const size_t len = strlen(signs[i]);
		if (word.len >= len && memcmp(word.data, signs[i], len) == 0 &&
		    (word.len == len || ascii_is_one_of(word.data[len], "0123456789+.")))
			return true;
	}
	return false;
}

/* Whether a text begins with the last digits of a range, as "1000-1099", "1000 to 1099" and "10xx"
 * do. A PIN of only digits does not match, nor does a port code, which has letters. */
static bool
ends_range(struct blob text)
{
	const struct blob word = take_until(&text, " ");
	bool has_sign = false;

	if (word.len == 0 || !ascii_is_digit(word.data[0]))
		return false;
	for (size_t i = 0; i < word.len; i++) {
		/* Bytes outside ASCII count as signs, because they may be an en dash. */
		const bool is_sign =
		    ascii_is_one_of(word.data[i], "-./*xX") || word.data[i] >= 0x80;
		if (!is_sign && !ascii_is_digit(word.data[i]))
			return false;
		has_sign |= is_sign;
	}
	return has_sign || continues_item(text_trim(text));
}

/* Whether the number at the start of a cell may be complete, although the next words would also
 * make it a longer number. That is so if the number is one long word, or if the next words begin
 * like the number itself. */
static bool
may_end_here(struct blob cell, struct blob number, size_t n_words)
{
	const struct blob rest = text_trim(skip(cell, number.len));

	return (n_words == 1 && number.len >= WHOLE_WORD_MIN) ||
	    (rest.len > SHARED_LEN && memcmp(rest.data, cell.data, SHARED_LEN) == 0);
}

/* Count an attempt to read a run of words against the list's limit.
 * @return false if the run has too many digits to be worth reading. */
static bool
count_reading(struct list *list, struct blob run)
{
	size_t n_digits = 0;

	for (size_t i = 0; i < run.len; i++)
		n_digits += ascii_is_digit(run.data[i]);
	if (n_digits > RUN_DIGITS_MAX)
		return false;
	list->n_readings++;
	return true;
}

/* Whether the rest of a cell clearly does not belong to the number before it, because it is empty
 * or begins with '+'. */
static bool
is_delimiter(struct blob rest)
{
	return rest.len == 0 || rest.data[0] == '+';
}

/*
 * Find the item at the start of a cell. This is the longest run of words that reads as a number
 * with one of its country's lengths. If there is no such run, the item usually extends to the next
 * '+', or to the end of the cell.
 * @return false, with a reason, if it is not clear where the item ends.
 */
static bool
find_item(struct blob *out, struct blob cell, struct list *list, struct reason *reason)
{
	struct blob rest = cell;
	size_t n_words = 0;
	/* has_dash says that a dash or a word such as "to" has followed one of the runs so far.
	 * is_joined says that the item nevertheless reads as a single number. */
	bool has_dash = false;
	bool is_joined = false;

	*out = cell;
	for (size_t n = 1; rest.len > 0 && n <= WORDS_MAX; n++) {
		struct spelling spelling;
		(void)take_until(&rest, " ");
		rest = text_trim(rest);
		const struct blob run = text_trim((struct blob){ cell.data, cell.len - rest.len });
		if (!count_reading(list, run))
			break;
		has_dash |= continues_item(rest);
		if (continues_item(rest) ||
		    spelling_read(&spelling, run, &list->plan->country, NULL) != OK)
			continue;
		if (!spelling_fits(spelling.range, &(struct dial_plan){ 0 })) {
			if (n_words == 0 &&
			    (is_delimiter(rest) || (n == 1 && run.len >= WHOLE_WORD_MIN)))
				*out = run;
			continue;
		}
		if (n_words > 0 && may_end_here(cell, *out, n_words)) {
			reason_set(reason,
			    "this could be one number or two items: remove the space, or add a "
			    "comma");
			return false;
		}
		*out = run;
		n_words = n;
		is_joined = has_dash && range_size(spelling.range) == 1;
	}
	rest = text_trim(skip(cell, out->len));
	/* In a country whose numbers vary in length, the first words of a misspelled range can be a
	 * valid number too. So refuse the item if the rest looks like the end of a range. A block
	 * is exempt, because no digit can follow its wildcard. */
	const bool is_block = out->len > 0 && ascii_is_one_of(out->data[out->len - 1], "*xX");
	if ((!is_block && ends_range(rest) && (n_words > 1 || out->len < WHOLE_WORD_MIN)) ||
	    (is_joined && rest.len > 0 && ascii_is_digit(rest.data[0]))) {
		reason_set(reason,
		    "it is not clear where the number ends: write a range as FIRST..LAST, with "
		    "both numbers in full, and a comma before any other column");
		return false;
	}
	if (n_words <= 1 || list->layout != LIST_NUMBERS || is_delimiter(rest))
		return true;
	reason_set(reason,
	    "it is not clear where the number ends: check its length, and write commas between "
	    "numbers");
	return false;
}

/* Whether a text that follows an item on its line is another item, and not a numeric PIN. */
static bool
is_another_item(const struct list *list, struct blob text)
{
	const struct range last = list->last->spelling.range;
	struct spelling next;

	if (spelling_read(&next, text, &list->plan->country, NULL) != OK)
		return false;
	const struct tn first = next.range.first;
	return next.range.is_block || range_size(next.range) > 1 || last.is_block ||
	    tn_count(first) == tn_count(last.first) ||
	    (tn_count(first) >= AREA_DIGITS &&
		tn_is_prefix(tn_prefix(first, AREA_DIGITS), last.first));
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

static enum status
parse_item(struct list_item *item, const struct list *list, struct reason *reason)
{
	if (list->layout == LIST_TABLE)
		return spelling_parse_typed(&item->spelling, item->text, list->plan, reason);
	return spelling_parse(&item->spelling, item->text, list->plan, reason);
}

/* Read one item or column from the start of a cell, and return the rest of the cell. */
static struct blob
read_piece(struct list *list, struct blob cell)
{
	const struct list_item *last = list->layout != LIST_NUMBERS ? list->last : NULL;
	struct list_item item = { .line = list->line };
	struct reason reason;

	if (last != NULL && (list->layout == LIST_TABLE || last->n_cells > 0 || cell.len == 0)) {
		add_cell(list, cell);
		return skip(cell, cell.len);
	}
	if (cell.len == 0)
		return cell;
	const bool is_found = find_item(&item.text, cell, list, &reason);
	if (last != NULL && cell.data[0] != '+' &&
	    !(is_found && is_another_item(list, item.text))) {
		add_cell(list, cell);
		return skip(cell, cell.len);
	}
	if (!is_found)
		item.text = cell;
	if (!is_found || parse_item(&item, list, &reason) != OK)
		item.error = arena_copy(list->arena, reason.text, strlen(reason.text) + 1);
	*list->end = list->last = arena_copy(list->arena, &item, sizeof item);
	list->end = &list->last->next;
	list->n_items++;
	return text_trim(skip(cell, item.text.len));
}

/* Refuse the last item of a line if the cells after it make it a range, as the three cells "FIRST",
 * "to" and "LAST" do. Taking them for columns would use only the first number.
 * @param line the whole line. */
static void
refuse_range_in_cells(struct list *list, struct blob line)
{
	static const char separators[] = " \t,;\"";
	struct list_item *item = list->last;
	struct range unused;

	if (item == NULL || item->error != NULL || item->n_cells == 0)
		return;
	const uint8_t *first = item->text.data;
	struct blob rest = skip(line, (size_t)(first - line.data) + item->text.len);
	rest = skip_link(skip_all(rest, separators), separators);
	const struct blob end = take_until(&rest, "\t,;\"");
	if (end.len == 0 || !count_reading(list, end))
		return;
	const struct blob whole = { first, (size_t)(end.data - first) + end.len };
	if (!is_another_item(list, end) &&
	    (end.len > SHORT_END_MAX || !spelling_suggest_range(&unused, whole, list->plan)))
		return;
	*item = (struct list_item){ .line = item->line,
		.text = whole,
		.error = "a range is written FIRST..LAST, in one column" };
}

static bool
is_too_long(const struct list *list)
{
	return list->n_items > list->limits.n_items || list->n_readings > list->limits.n_readings;
}

struct list_item *
spelling_parse_list(struct arena *arena, struct blob text, enum list_layout layout,
    const struct dial_plan *plan, struct list_limits limits)
{
	struct list_item *first = NULL;
	struct list list = { arena, plan, layout, limits, .end = &first };

	for (list.line = 1; text.len > 0; list.line++) {
		struct blob line = take_until(&text, "\r\n");
		if (text.len > 0 && text.data[-1] == '\r' && text.data[0] == '\n')
			text = skip(text, 1);
		if (layout != LIST_NUMBERS && line.len > 0 && line.data[0] == '#')
			continue;
		list.last = NULL;
		const struct blob whole_line = line;
		const char *separators = separators_of(line, layout);
		while (line.len > 0 && !is_too_long(&list)) {
			struct blob cell = take_cell(&line, separators);
			do
				cell = read_piece(&list, cell);
			while (cell.len > 0 && !is_too_long(&list));
		}
		refuse_range_in_cells(&list, whole_line);
		if (is_too_long(&list)) {
			const struct list_item refusal = { .line = list.line,
				.text = blob_of_text("..."),
				.error = "the list is too long: split it" };
			return arena_copy(arena, &refusal, sizeof refusal);
		}
	}
	return first;
}

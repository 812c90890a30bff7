/*
 * The routes of /v1/parse. They parse numbers, ranges and lists as people write them, so that no
 * client needs a parser of its own.
 */
#include "api/routes.h"

#include "phone/spelling_list.h"
#include "serving/no_engine.h"

#include <string.h>

enum {
	SPLIT_NUMBERS_MAX = 1000000, /* a longer range is probably a typing error */
	PART_DIGITS = 3,             /* a long range is split at each full thousand */
	READINGS_MAX = 20000,        /* attempts to parse a number, in one list */
	PARTS_MAX = 50000,           /* parts of split ranges, in one answer */
	/* These limits apply to a client without a key. Its list may cost no more than a few
	 * look-ups. */
	PUBLIC_TEXT_MAX = 4096, /* bytes */
	PUBLIC_READINGS_MAX = 500,
	PUBLIC_ITEMS_MAX = 100,
};

/* Read a comma-separated list of numbers and blocks, and answer with their digits grouped. */
static void
reply_grouped(struct http_call *call, const char *list)
{
	enum { GROUPED_MAX = 100 };
	struct subject subjects[GROUPED_MAX];
	char *copy = arena_copy(&call->arena, list, strlen(list) + 1);
	char *rest;
	size_t n = 0;

	call->dial_plan.is_unchecked = true; /* the numbers are only displayed, not used */
	for (char *token = strtok_r(copy, ",", &rest); token != NULL;
	    token = strtok_r(NULL, ",", &rest)) {
		if (n == GROUPED_MAX) {
			http_refuse_parameter(call, "numbers", "expected at most %d", GROUPED_MAX);
			return;
		}
		if (!http_read_subject(call, token, NULL))
			return;
		subjects[n++] = call->subject;
	}
	http_reply(call, 200, http_describe_numbers(subjects, n));
}

/* Make an object with a range's `first`, `last` and `count`. For a block, it is empty. */
static json_t *
describe_extent(struct range range)
{
	char first[TN_TEXT_MAX];
	char last[TN_TEXT_MAX];

	if (range.is_block)
		return json_object();
	return json_pack("{ss,ss,sI}", "first", tn_format(first, range.first), "last",
	    tn_format(last, range.last), "count", (json_int_t)range_size(range));
}

static json_t *
describe_grouped(struct range range)
{
	char first[PHONE_TEXT];
	char last[PHONE_TEXT];

	spelling_format(first, (struct subject){ range.first, range.is_block });
	if (range_size(range) == 1)
		return json_string(first);
	return json_sprintf(
	    "%s..%s", first, spelling_format(last, (struct subject){ .tn = range.last }));
}

/* List the fewest blocks that cover a range, as an import does for the columns `block_first` and
 * `block_last`. */
static json_t *
describe_blocks(struct range rest)
{
	json_t *blocks = json_array();
	char text[SUBJECT_TEXT];

	for (struct subject block; range_next(&rest, &block);) {
		block.is_block = true;
		json_array_append_new(blocks, json_string(subject_format(text, block)));
	}
	return blocks;
}

/*
 * Add the members that warn that the text may not mean what the user intended.
 *
 * `ambiguity` means that the client must not use the text in a change. The server cannot refuse it
 * later, because the client then sends only the plain digits that it gets here.
 *
 * The client should show the other two to its user. `suggestion` is the range that the text may
 * have been meant as. `open_plan` means that callers can append digits to the number, so it owns
 * all longer numbers that begin with it.
 */
static void
add_cautions(
    json_t *item, const struct spelling *spelling, struct blob text, const struct dial_plan *plan)
{
	struct reason reason;

	if (spelling_is_letterhead(spelling, &reason))
		json_object_set_new(item, "ambiguity", json_string(reason.text));
	else if (spelling_is_ambiguous(spelling, &reason))
		http_suggest_range(item, text, plan);
	if (plan_is_open(spelling->range.first))
		json_object_set_new(item, "open_plan", json_true());
}

void
http_get_spelling(struct http_call *call)
{
	const char *text = http_parameter(call, "text");
	char plain[RANGE_TEXT];
	struct range range;

	if (text == NULL && http_parameter(call, "numbers") != NULL) {
		reply_grouped(call, http_parameter(call, "numbers"));
		return;
	}
	if (text == NULL)
		text = "";
	if (!http_read_range(call, text, NULL, &range))
		return;
	struct range numbers = range;
	if (!http_block_to_range(call, &numbers))
		return;
	json_t *answer = json_pack("{s[s],s[o]}", "numbers", range_format(plain, range),
	    "formatted", describe_grouped(range));
	json_object_update_new(answer, describe_extent(numbers));
	if (!range.is_block && range_size(range) > 1)
		json_object_set_new(answer, "blocks", describe_blocks(range));
	struct spelling spelling;
	struct reason unused;
	if (spelling_parse_typed(&spelling, blob_of_text(text), &call->dial_plan, &unused) == OK)
		add_cautions(answer, &spelling, blob_of_text(text), &call->dial_plan);
	if (call->warnings != NULL)
		json_object_set(answer, "warning",
		    json_object_get(json_array_get(call->warnings, 0), "detail"));
	http_reply(call, 200, answer);
}

/*
 * Divide a range into parts that each fit into one call.
 * @param split_max a range with more numbers than this stays in one part, even if that is too large
 * for a call.
 */
static json_t *
describe_parts(struct range rest, uint64_t split_max)
{
	const uint64_t n = range_size(rest);
	const unsigned n_digits = tn_count(rest.first);
	json_t *parts = json_array();
	json_t *sizes = json_array();
	char text[RANGE_TEXT];

	while (range_size(rest) > 0) {
		struct range next = rest;
		if (n > RANGE_NUMBERS_MAX && n <= split_max)
			next.last =
			    range_of_block(tn_prefix(rest.first, n_digits - PART_DIGITS), n_digits)
				.last;
		next = range_take(&rest, range_size(next));
		json_array_append_new(parts, json_string(range_format(text, next)));
		json_array_append_new(sizes, json_integer((json_int_t)range_size(next)));
	}
	return json_pack("{so,so}", "parts", parts, "sizes", sizes);
}

/* Describe one item of a list.
 * @param numbers the item's range. If the item is a block whose numbers all have one length, this
 * is the range of those numbers. */
static json_t *
describe_item(const struct list_item *item, struct range numbers, uint64_t split_max,
    const struct dial_plan *plan)
{
	json_t *cells = json_array();
	char text[RANGE_TEXT];

	for (size_t i = 0; i < item->n_cells; i++)
		json_array_append_new(cells, http_string(item->cells[i].data, item->cells[i].len));
	json_t *out = json_pack("{sI,so,so,ss*}", "line", (json_int_t)item->line, "text",
	    http_string(item->text.data, item->text.len), "cells", cells, "error", item->error);
	if (item->error != NULL) {
		http_suggest_range(out, item->text, plan);
		return http_advise(out, item->spelling.advice);
	}
	if (range_size(item->spelling.range) > SPLIT_NUMBERS_MAX) {
		json_object_set_new(out, "error",
		    json_sprintf(
			"a range has at most %d numbers: check its ends", SPLIT_NUMBERS_MAX));
		return out;
	}
	if (item->spelling.is_unknown) {
		struct reason warning;
		spelling_describe_unknown(&warning, item->spelling.range);
		json_object_set_new(out, "warning", json_string(warning.text));
	}
	add_cautions(out, &item->spelling, item->text, plan);
	json_object_set_new(out, "number", json_string(range_format(text, item->spelling.range)));
	json_object_update_new(out, describe_extent(numbers));
	json_object_update_new(out, describe_parts(numbers, split_max));
	return out;
}

void
http_read_list(struct http_call *call)
{
	const struct dial_plan *plan = http_dial_plan(call);
	const char *text = NULL;
	int has_columns = true;
	int is_table = false;
	const bool has_key = call->caller == CALLER_KEY || call->caller == CALLER_OPERATOR;
	const struct list_limits limits = has_key ?
	    (struct list_limits){ SIZE_MAX, READINGS_MAX } :
	    (struct list_limits){ PUBLIC_ITEMS_MAX, PUBLIC_READINGS_MAX };
	/* Do not split ranges for a client without a key. It cannot change a long range anyway, and
	 * listing the parts would be most of the work. */
	const uint64_t split_max = has_key ? SPLIT_NUMBERS_MAX : 0;
	size_t n_parts = 0;
	bool may_continue = true;

	if (plan == NULL ||
	    !http_unpack(
		call, "{ss,s?b,s?b}", "text", &text, "columns", &has_columns, "table", &is_table))
		return;
	if (!has_key && strlen(text) > PUBLIC_TEXT_MAX) {
		http_refuse(call, 413, ERROR_CODE_TOO_LARGE, "/text",
		    "without a key, a list has at most %d bytes", PUBLIC_TEXT_MAX);
		return;
	}
	enum list_layout layout = has_columns ? LIST_MIXED : LIST_NUMBERS;
	if (is_table)
		layout = LIST_TABLE;
	json_t *items = json_array();
	for (const struct list_item *item =
		 spelling_parse_list(&call->arena, blob_of_text(text), layout, plan, limits);
	    item != NULL && may_continue; item = item->next) {
		struct range numbers = item->spelling.range;
		may_continue = item->error != NULL || http_block_to_range(call, &numbers);
		json_t *described = describe_item(item, numbers, split_max, plan);
		n_parts += json_array_size(json_object_get(described, "parts"));
		json_array_append_new(items, described);
		if (may_continue && n_parts > PARTS_MAX)
			may_continue = http_refuse(call, 413, ERROR_CODE_TOO_LARGE, "/text",
			    "the list covers too many numbers: split it");
	}
	if (may_continue)
		http_reply(call, 200, json_pack("{sO}", "items", items));
	json_decref(items);
}

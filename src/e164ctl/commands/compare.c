/*
 * Reads the file's numbers into a sorted array, and merges it with the report, which arrives in
 * dialing order.
 */
#include "e164ctl/commands/compare.h"

#include "base/xalloc.h"
#include "csv/csv_write.h"
#include "e164ctl/commands/export.h"
#include "e164ctl/input/list_file.h"
#include "e164ctl/input/number_list.h"
#include "model/range.h"

#include <stdlib.h>
#include <string.h>

enum { FILE_NUMBERS_MAX = 20000000 }; /* each takes 8 bytes */

struct comparison {
	const struct tool *tool;
	struct tn *numbers; /* those of the file */
	size_t n;
	size_t cap;
	size_t next; /* the first one that the report has not reached */
	bool has_header;
	size_t n_only_file;
	size_t n_only_registry;
};

/* --- the file */

static bool
read_number(struct tn *out, const char *text)
{
	return tn_parse(out, text, strlen(text), NULL) == OK;
}

static int
refuse_item(const struct tool *tool, const json_t *item, const char *why)
{
	struct row_error error = { .path = tool_value(tool, "compare"),
		.at.line = rest_number(item, "place") };

	reason_set(&error.reason, "%.40s %s", rest_text(item, "number"), why);
	return list_file_fail(tool, &error);
}

static int
add_items(void *arg, const json_t *items)
{
	struct comparison *comparison = arg;

	for (size_t i = 0; i < json_array_size(items); i++) {
		const json_t *item = json_array_get(items, i);
		struct range range = { .is_block = false };
		if (!read_number(&range.first, rest_text(item, "first")) ||
		    !read_number(&range.last, rest_text(item, "last")))
			return refuse_item(comparison->tool, item,
			    "has numbers of no single known length: write FIRST..LAST");
		const uint64_t n = range_size(range);
		if (n > FILE_NUMBERS_MAX - comparison->n)
			return refuse_item(comparison->tool, item,
			    "brings the file to more than 20 million numbers: correct it, or "
			    "compare "
			    "each prefix on its own");
		comparison->numbers = xgrow(
		    comparison->numbers, &comparison->cap, comparison->n + n, sizeof(struct tn));
		while (tn_count(range.first) > 0)
			comparison->numbers[comparison->n++] = range_take(&range, 1).first;
	}
	return EXIT_DONE;
}

static int
compare_numbers(const void *a, const void *b)
{
	return tn_compare(*(const struct tn *)a, *(const struct tn *)b);
}

/* Sort the file's numbers, and keep each once. An invoice that repeats a number may charge twice
 * for it, so that gets a warning. */
static void
sort_numbers(struct comparison *comparison)
{
	struct tn *numbers = comparison->numbers;
	struct tn repeated = { 0 };
	char text[TN_TEXT_MAX];
	size_t n = 0;

	if (comparison->n > 0)
		qsort(numbers, comparison->n, sizeof *numbers, compare_numbers);
	for (size_t i = 0; i < comparison->n; i++) {
		if (n == 0 || numbers[i].packed != numbers[n - 1].packed)
			numbers[n++] = numbers[i];
		else if (tn_count(repeated) == 0)
			repeated = numbers[i];
	}
	if (n < comparison->n)
		fprintf(stderr,
		    "e164ctl: warning: the file names some numbers more than once, such as %s; "
		    "repetitions: %zu\n",
		    tn_format(text, repeated), comparison->n - n);
	comparison->n = n;
}

/* --- the report */

static void
print_difference(struct tn number, const char *side)
{
	struct csv_writer writer = { .out = stdout };
	char text[TN_TEXT_MAX];

	csv_write_text(&writer, blob_of_text(tn_format(text, number)));
	csv_write_text(&writer, blob_of_text(side));
	csv_end_row(&writer);
}

/* Print the file's numbers that come before `limit`, or all the rest if that is NULL. */
static void
pass_file(struct comparison *comparison, const struct tn *limit)
{
	while (comparison->next < comparison->n &&
	    (limit == NULL || tn_compare(comparison->numbers[comparison->next], *limit) < 0)) {
		print_difference(comparison->numbers[comparison->next++], "file");
		comparison->n_only_file++;
	}
}

static bool
add_row(void *arg, const char *line)
{
	struct comparison *comparison = arg;
	/* The row's first plus sign is that of its number. */
	const char *cell = line + strcspn(line, "+");
	struct tn number;

	if (!comparison->has_header) {
		comparison->has_header = true;
		puts("number,only_in");
		return true;
	}
	if (tn_parse(&number, cell, strspn(cell, "+0123456789"), NULL) != OK) {
		fputs("e164ctl: the registrar's report has a row without a number\n", stderr);
		return false;
	}
	pass_file(comparison, &number);
	if (comparison->next < comparison->n &&
	    comparison->numbers[comparison->next].packed == number.packed) {
		comparison->next++;
	} else {
		print_difference(number, "registry");
		comparison->n_only_registry++;
	}
	return true;
}

int
compare_with_report(const struct tool *tool, json_t *query)
{
	struct comparison comparison = { .tool = tool };
	struct rest_call call = { .path = "/v1/reports/utilization", .query = query };

	int code = number_list_of_option(tool, add_items, &comparison);
	if (code == EXIT_DONE) {
		sort_numbers(&comparison);
		json_object_set_new(query, "by", json_string("number"));
		code = export_visit_csv(tool, &call, add_row, &comparison);
	} else {
		json_decref(query);
	}
	if (code == EXIT_DONE) {
		pass_file(&comparison, NULL);
		(void)fflush(stdout);
		fprintf(stderr,
		    "e164ctl: %zu in both, %zu only in the file, %zu only in the registry\n",
		    comparison.n - comparison.n_only_file, comparison.n_only_file,
		    comparison.n_only_registry);
		if (comparison.n_only_file + comparison.n_only_registry > 0)
			code = EXIT_REFUSED;
	}
	free(comparison.numbers);
	return code;
}

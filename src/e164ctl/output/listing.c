/* Prints a list page by page (listing.h). Its JSON is laid out as rest_print would do it. */
#include "e164ctl/output/listing.h"

#include "base/check.h"
#include "e164ctl/client/rest.h"

#include <stdlib.h>
#include <string.h>

enum { PAGE_MAX = 1000 };

/* Print a value whose lines after the first are indented further. */
static void
print_nested(const json_t *value, const char *indent)
{
	char *text = json_dumps(value, JSON_INDENT(2) | JSON_ENCODE_ANY);
	const char *line = text;

	ensure(text != NULL);
	for (const char *end; (end = strchr(line, '\n')) != NULL; line = end + 1) {
		(void)fwrite(line, 1, (size_t)(end + 1 - line), stdout);
		(void)fputs(indent, stdout);
	}
	(void)fputs(line, stdout);
	free(text);
}

static void
add_item(struct listing *listing, json_t *item)
{
	if (tool_flag(listing->tool, "json")) {
		(void)fputs(listing->n_items == 0 ? "{\n  \"items\": [\n    " : ",\n    ", stdout);
		print_nested(item, "    ");
	} else if (listing->add != NULL) {
		listing->add(listing, item);
	} else {
		table_add(listing->table, item);
	}
	listing->n_items++;
}

static void
end_json(const struct listing *listing)
{
	json_t *page = listing->prints_page ? listing->page : NULL;

	(void)fputs(listing->n_items == 0 ? "{\n  \"items\": []" : "\n  ]", stdout);
	for (void *at = json_object_iter(page); at != NULL; at = json_object_iter_next(page, at)) {
		json_t *name = json_string(json_object_iter_key(at));
		(void)fputs(",\n  ", stdout);
		print_nested(name, "");
		(void)fputs(": ", stdout);
		print_nested(json_object_iter_value(at), "  ");
		json_decref(name);
	}
	(void)fputs("\n}\n", stdout);
}

void
listing_begin(struct listing *listing)
{
	const bool is_csv = table_wants_csv(listing->tool);

	if (listing->columns != NULL && !tool_flag(listing->tool, "json"))
		listing->table = table_create(listing->columns, is_csv);
	if (listing->table != NULL && !is_csv)
		progress_start_bar(&listing->progress, "rows");
	else
		progress_start_download(&listing->progress, "rows");
}

int
listing_fetch(struct listing *listing, const char *path, json_t *query, size_t limit)
{
	const size_t page_max = listing->page_max != 0 ? listing->page_max : PAGE_MAX;
	int code = EXIT_DONE;

	if (query == NULL)
		query = json_object();
	for (bool has_more = true; has_more && listing->n_items < limit;) {
		const size_t left = limit - listing->n_items;
		json_object_set_new(
		    query, "limit", json_integer((json_int_t)(left < page_max ? left : page_max)));
		struct rest_call call = { .path = path,
			.query = json_copy(query),
			.progress = &listing->progress,
			.prefer = listing->prefer };
		code = rest_run(listing->tool, &call);
		json_decref(listing->page);
		listing->page = code == EXIT_DONE ? json_incref(call.answer) : NULL;
		json_decref(call.answer);
		progress_clear(&listing->progress);
		const json_t *items = json_object_get(listing->page, "items");
		for (size_t i = 0; i < json_array_size(items); i++)
			add_item(listing, json_array_get(items, i));
		json_object_del(listing->page, "items");
		has_more = fflush(stdout) == 0 &&
		    json_object_set(query, "cursor", json_object_get(listing->page, "next")) == 0;
		if (has_more)
			progress_show(&listing->progress, listing->n_items, 0, 0);
	}
	progress_clear(&listing->progress);
	json_decref(query);
	return code;
}

int
listing_end(struct listing *listing, int code)
{
	if (code != EXIT_DONE && listing->n_items > 0)
		(void)fprintf(stderr,
		    "e164ctl: the list was cut off after %zu rows: run the command again\n",
		    listing->n_items);
	if (code == EXIT_DONE && tool_flag(listing->tool, "json"))
		end_json(listing);
	if (listing->table != NULL && !table_finish(listing->table, code == EXIT_DONE) &&
	    code == EXIT_DONE)
		code = EXIT_REFUSED;
	json_decref(listing->page);
	return code;
}

int
listing_print(const struct tool *tool, const char *path, json_t *query, const char *columns)
{
	if (table_wants_csv(tool))
		return table_download(tool, path, query);
	return listing_print_pages(tool, path, query, columns);
}

int
listing_print_pages(const struct tool *tool, const char *path, json_t *query, const char *columns)
{
	struct listing listing = { .tool = tool, .columns = columns };

	listing_begin(&listing);
	return listing_end(&listing, listing_fetch(&listing, path, query, SIZE_MAX));
}

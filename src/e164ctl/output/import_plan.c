/*
 * Lays out a plan, which lists the changes that `import --sheet` or the undo of a stolen key's
 * changes would make. The registrar sends one JSON object, called a line, for each change. The
 * layout follows Terraform:
 *
 *	  - +12015550102  release: it gets no more calls
 *	      loses: PIN
 *	      objection: no row could bring back the data that it loses
 *	  ~ +12015550100  (line 2)
 *	      cnam: "ACME" -> (empty)
 *	      the same for: +12015550104 +12015550107
 *	  + +12015550110..+12015550119  (10 numbers, line 3)
 *	      route: "sip:desk@pbx.example"
 *
 *	Plan: 10 to add, 3 to change, 1 to remove. It affects 4 numbers.
 *
 * Values come from files and from subscribers. Each value is printed as JSON, so that no value can
 * pass for "(empty)" or for another line.
 */
#include "e164ctl/output/import_plan.h"

#include "base/check.h"
#include "base/xalloc.h"
#include "e164ctl/client/rest.h"

#include <errno.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#define INDENT "      " /* of the lines below a name */

enum {
	/* Only this many lines of a section are grouped. Further lines are printed one by one. */
	GROUPED_MAX = 10000,
	NAMES_PER_ROW = 4, /* numbers in each row of "the same for:" */
};

static const struct line_kind {
	const char *code;
	const char *sign;
	enum terminal_style style;
} kinds[] = {
	[PLAN_KEPT] = { "kept", "!", STYLE_TITLE },
	[PLAN_REMOVED] = { "removed", "-", STYLE_LOSS },
	[PLAN_CHANGED] = { "changed", "~", STYLE_CHANGE },
	[PLAN_ADDED] = { "added", "+", STYLE_VALUE },
};

/* Lines that make the same change. */
struct group {
	const json_t *lines;
	uint64_t n_names;
	/* The group's place in the order in which the lines arrived. It breaks ties in sorting. */
	size_t position;
};

static bool
fail(void)
{
	fprintf(stderr, "e164ctl: cannot keep the plan in a temporary file: %s\n", strerror(errno));
	return false;
}

bool
import_plan_open(struct import_plan *out)
{
	*out = (struct import_plan){ .n_lines = 0 };
	for (size_t i = 0; i < PLAN_SECTIONS; i++) {
		struct plan_section *section = &out->sections[i];
		section->groups = json_object();
		section->rest = terminal_of(stdout);
		section->rest.out = tmpfile();
		if (section->rest.out == NULL)
			return fail();
	}
	return true;
}

void
import_plan_close(struct import_plan *plan)
{
	for (size_t i = 0; i < PLAN_SECTIONS; i++) {
		struct plan_section *section = &plan->sections[i];
		if (section->rest.out != NULL)
			fclose(section->rest.out);
		json_decref(section->groups);
		*section = (struct plan_section){ .groups = NULL };
	}
}

/* --- one line */

static enum plan_section_id
kind_of(const json_t *line)
{
	for (size_t i = 0; i < sizeof kinds / sizeof kinds[0]; i++) {
		if (strcmp(rest_text(line, "code"), kinds[i].code) == 0)
			return (enum plan_section_id)i;
	}
	return PLAN_CHANGED; /* for an unknown code from a newer registrar */
}

static uint64_t
count_names(const json_t *line)
{
	const uint64_t count = rest_number(line, "count");

	return count > 1 ? count : 1;
}

static void
put_value(const struct terminal *to, const json_t *value)
{
	if (value == NULL || json_is_null(value)) {
		terminal_put(to, STYLE_DIM, "(empty)");
		return;
	}
	char *text = json_dumps(value, JSON_ENCODE_ANY | JSON_REAL_PRECISION(10));
	terminal_plain(to, text != NULL ? text : "?");
	free(text);
}

/* Write "cnam: OLD -> NEW". @param pair [old, new]. */
static void
put_change(const struct terminal *to, const char *name, const json_t *pair, bool shows_old)
{
	terminal_plain(to, name);
	fputs(": ", to->out);
	if (shows_old) {
		put_value(to, json_array_get(pair, 0));
		fputs(" -> ", to->out);
	}
	put_value(to, json_array_get(pair, 1));
}

/* Write the heading of a change: its sign (such as + or -), the number or block, its line in the
 * file, and what happens to it. */
static void
put_heading(const struct terminal *to, const json_t *line)
{
	const enum plan_section_id kind = kind_of(line);
	const char *number = rest_text(line, "number");
	const char *detail = rest_text(line, "detail");
	const uint64_t count = rest_number(line, "count");
	const uint64_t row = rest_number(line, "line");
	const char *unit = strchr(number, '*') != NULL ? "blocks" : "numbers";
	char note[80] = "";

	if (count > 1 && row > 0)
		snprintf(note, sizeof note, "(%" PRIu64 " %s, line %" PRIu64 ")", count, unit, row);
	else if (count > 1)
		snprintf(note, sizeof note, "(%" PRIu64 " %s)", count, unit);
	else if (row > 0)
		snprintf(note, sizeof note, "(line %" PRIu64 ")", row);
	fputs("  ", to->out);
	terminal_put(to, kinds[kind].style, kinds[kind].sign);
	putc(' ', to->out);
	terminal_put(to, STYLE_TITLE, number);
	if (json_object_get(line, "table") != NULL) {
		fputs(" in the routing table of ", to->out);
		terminal_plain(to, rest_text(line, "table"));
	}
	if (note[0] != '\0')
		fputs("  ", to->out);
	terminal_put(to, STYLE_DIM, note);
	if (detail[0] != '\0') {
		fputs(kind == PLAN_KEPT ? "  kept: " : "  ", to->out);
		terminal_put(
		    to, json_object_get(line, "flags") != NULL ? STYLE_LOSS : STYLE_PLAIN, detail);
	}
	putc('\n', to->out);
}

static void
put_line(const struct terminal *to, const json_t *line)
{
	const size_t n_losses = json_array_size(json_object_get(line, "loses"));
	const bool is_added = kind_of(line) == PLAN_ADDED;
	const char *name;
	json_t *pair;

	put_heading(to, line);
	json_object_foreach(json_object_get(line, "changes"), name, pair)
	{
		fputs(INDENT, to->out);
		put_change(to, name, pair, !is_added || !json_is_null(json_array_get(pair, 0)));
		putc('\n', to->out);
	}
	for (size_t i = 0; i < n_losses; i++) {
		fputs(i == 0 ? INDENT : "", to->out);
		terminal_put(to, STYLE_LOSS, i == 0 ? "loses: " : ", ");
		terminal_put(to, STYLE_LOSS, rest_text_at(line, "loses", i));
	}
	if (n_losses > 0)
		putc('\n', to->out);
	if (rest_text(line, "objection")[0] != '\0') {
		fputs(INDENT, to->out);
		terminal_put(to, STYLE_LOSS, "objection: ");
		terminal_put(to, STYLE_LOSS, rest_text(line, "objection"));
		putc('\n', to->out);
	}
}

/* --- groups */

static void
add_to_group(json_t *groups, const json_t *line)
{
	json_t *copy = json_deep_copy(line);
	json_t *action = json_copy(copy);

	json_object_del(action, "number");
	json_object_del(action, "count");
	json_object_del(action, "line");
	json_object_del(action, "column");
	char *key = json_dumps(action, JSON_COMPACT | JSON_SORT_KEYS);
	ensure(key != NULL);
	if (json_object_get(groups, key) == NULL)
		json_object_set_new(groups, key, json_array());
	json_array_append_new(json_object_get(groups, key), copy);
	free(key);
	json_decref(action);
}

static int
compare_groups(const void *left, const void *right)
{
	const struct group *a = left;
	const struct group *b = right;

	if (a->n_names != b->n_names)
		return a->n_names < b->n_names ? -1 : 1;
	return (a->position > b->position) - (a->position < b->position);
}

/* Write a group of equal changes: the first in full, and only the numbers of the others. */
static void
put_group(const struct terminal *to, const json_t *lines)
{
	const size_t n = json_array_size(lines);

	put_line(to, json_array_get(lines, 0));
	for (size_t i = 1; i < n; i++) {
		if (i % NAMES_PER_ROW == 1)
			fprintf(to->out, INDENT "%-14s", i == 1 ? "the same for:" : "");
		terminal_put(to, STYLE_TITLE, rest_text(json_array_get(lines, i), "number"));
		putc(i % NAMES_PER_ROW == 0 || i + 1 == n ? '\n' : ' ', to->out);
	}
}

/* Print the smallest groups first, so that an odd change stands out. */
static void
put_groups(const struct terminal *to, json_t *all)
{
	struct group *groups = xcalloc(json_object_size(all) + 1, sizeof *groups);
	const char *key;
	json_t *lines;
	size_t n = 0;

	json_object_foreach(all, key, lines)
	{
		groups[n] = (struct group){ lines, .position = n };
		for (size_t i = 0; i < json_array_size(lines); i++)
			groups[n].n_names += count_names(json_array_get(lines, i));
		n++;
	}
	qsort(groups, n, sizeof *groups, compare_groups);
	for (size_t i = 0; i < n; i++)
		put_group(to, groups[i].lines);
	free(groups);
}

/* --- the plan */

void
import_plan_add(struct import_plan *plan, const json_t *line)
{
	const enum plan_section_id kind = kind_of(line);
	const bool is_flagged = json_object_get(line, "flags") != NULL;
	struct plan_section *section = &plan->sections[is_flagged ? PLAN_FLAGGED : kind];

	plan->n_lines++;
	if (kind == PLAN_KEPT)
		plan->n_kept += count_names(line);
	if (is_flagged || section->n_grouped == GROUPED_MAX) {
		put_line(&section->rest, line);
		return;
	}
	add_to_group(section->groups, line);
	section->n_grouped++;
}

static bool
print_file(FILE *file)
{
	char buffer[64 * 1024];

	if (fflush(file) != 0 || ferror(file) || fseek(file, 0, SEEK_SET) != 0)
		return false;
	while (!feof(file) && !ferror(file))
		(void)fwrite(buffer, 1, fread(buffer, 1, sizeof buffer, file), stdout);
	return !ferror(file);
}

bool
import_plan_print(struct import_plan *plan, const json_t *result)
{
	const struct terminal out = terminal_of(stdout);
	const json_t *planned = json_object_get(result, "planned");
	const uint64_t n_affected = rest_number(result, "affected");

	if (plan->n_lines == 0)
		return true;
	for (size_t i = 0; i < PLAN_SECTIONS; i++) {
		put_groups(&out, plan->sections[i].groups);
		if (!print_file(plan->sections[i].rest.out))
			return fail();
	}
	putchar('\n');
	terminal_put(&out, STYLE_TITLE, "Plan:");
	printf(" %" PRIu64 " to add, %" PRIu64 " to change, %" PRIu64 " to remove",
	    rest_number(planned, "added"), rest_number(planned, "changed"),
	    rest_number(planned, "removed"));
	if (plan->n_kept > 0)
		printf(", %" PRIu64 " kept", plan->n_kept);
	/* In an undo by key, which the API calls "restore", `affected` counts names and not
	 * telephone numbers, so leave this sentence out. */
	if (n_affected > 0 && json_object_get(result, "restore") == NULL)
		printf(". It affects %" PRIu64 " number%s", n_affected, n_affected == 1 ? "" : "s");
	puts(".");
	return true;
}

void
import_plan_print_difference(const char *path, const json_t *line)
{
	const struct terminal out = { .out = stdout };
	const char *name;
	json_t *pair;

	terminal_plain(&out, path);
	if (rest_number(line, "line") > 0)
		printf(":%" PRIu64, rest_number(line, "line"));
	fputs(": ", stdout);
	terminal_plain(&out, rest_text(line, "number"));
	fputs(": ", stdout);
	terminal_plain(&out, rest_text(line, "detail"));
	json_object_foreach(json_object_get(line, "changes"), name, pair)
	{
		fputs("; ", stdout);
		put_change(&out, name, pair, true);
	}
	putchar('\n');
}

/*
 * Prints events in four columns: time, type, actor and details. The details consist of a summary, a
 * line for each changed value, and the action id that `undo` takes.
 */
#include "e164ctl/output/history_table.h"

#include "e164ctl/output/layout.h"
#include "e164ctl/output/wording.h"

#include <string.h>

enum { TIME_WIDTH = 16, CELL_WIDTH_MAX = 22 }; /* columns */

/* The JSON members of an event that its summary shows, each with the words that are printed before
 * its value. If the words end in a colon, they begin a new line. */
static const struct {
	const char *member;
	const char *words;
} details[] = {
	{ "name", "" },
	{ "pool", "pool" },
	{ "reason", "reason:" },
	{ "activation", "activation:" },
	{ "aging_until", "aging until" },
	{ "act", "" },
	{ "since", "held since" },
	{ "lock", "lock:" },
	{ "attempts", "attempts:" },
	{ "available", "available:" },
	/* The remaining members occur in the steps of a port order. */
	{ "removed", "only for" },
	{ "note", "note:" },
};

/* The members that --verbose adds. */
static const char *const audit_members[] = { "time", "slot", "by", "user", "registrar", "leader",
	"port" };

static const char *
carrier_of(const struct history_table *table, const json_t *event, const char *member)
{
	return wording_ocn(table->tool, table->carriers, rest_text(event, member));
}

static const char *
actor_of(const struct history_table *table, const json_t *event)
{
	const char *key = rest_text(event, "key");

	return key[0] != '\0' ? key : carrier_of(table, event, "by");
}

static void
put_value(struct layout *line, const json_t *value, const char *suffix)
{
	const size_t n = json_array_size(value);

	if (json_is_string(value))
		layout_put(line, STYLE_PLAIN, "%s%s", json_string_value(value), suffix);
	else if (json_is_number(value))
		layout_put(line, STYLE_PLAIN, "%.15g%s", json_number_value(value), suffix);
	else if (json_is_boolean(value))
		layout_put(line, STYLE_PLAIN, "%s%s", json_is_true(value) ? "yes" : "no", suffix);
	else if (n == 0)
		layout_put(line, STYLE_DIM, "(none)%s", suffix);
	for (size_t i = 0; i < n; i++)
		put_value(line, json_array_get(value, i), i + 1 < n ? "," : suffix);
}

/* Print `words` and a value. If the value is NULL, print nothing. */
static void
put_member(struct layout *line, const char *words, const json_t *value)
{
	if (value == NULL)
		return;
	layout_put(line, STYLE_PLAIN, "%s", words);
	put_value(line, value, "");
}

/* Whether the event's `changes` have old and new values for everything that its `what` lists. */
static bool
has_all_values(const json_t *event)
{
	const json_t *changes = json_object_get(event, "changes");

	for (size_t i = 0; i < json_array_size(json_object_get(event, "what")); i++) {
		if (json_object_get(changes, rest_text_at(event, "what", i)) == NULL)
			return false;
	}
	return true;
}

static void
put_summary(const struct history_table *table, struct layout *line, const json_t *event)
{
	const char *asked = table->tool->n_args > 0 ? table->tool->args[0] : "";
	const char *number = rest_text(event, "number");
	const char *carrier = carrier_of(table, event, "carrier");
	const char *from = carrier_of(table, event, "from");
	const char *to = carrier_of(table, event, "to");
	char due[RFC3339_TEXT];

	if (number[0] == '\0')
		layout_put(line, STYLE_VALUE, "%s", carrier);
	else if (strcmp(number + 1, asked + (asked[0] == '+')) != 0)
		layout_put(line, STYLE_VALUE, "%s", number);
	/* Name the carrier, because several carriers can have a routing table entry for the same
	 * prefix. */
	if (strchr(number, '*') != NULL && carrier[0] != '\0' &&
	    strcmp(rest_text(event, "type"), "changed") == 0)
		layout_put(line, STYLE_PLAIN, "of %s", carrier);
	if (from[0] != '\0')
		layout_put(line, STYLE_PLAIN, "%s%s", to[0] != '\0' ? "" : "from ", from);
	if (to[0] != '\0')
		layout_put(line, STYLE_PLAIN, "%s %s", from[0] != '\0' ? "->" : "to", to);
	layout_put(line, STYLE_PLAIN, "%s", wording_proof(rest_text(event, "proof")));
	if (json_is_true(json_object_get(event, "undo")) && json_object_get(event, "proof") == NULL)
		layout_put(line, STYLE_PLAIN, "(to undo a change)");
	if (json_is_true(json_object_get(event, "stayed")))
		layout_put(line, STYLE_PLAIN, "(this number kept its carrier)");
	if (wording_time(due, rest_text(event, "due"))[0] != '\0')
		layout_put(line, STYLE_PLAIN, "(due %s)", due);
	for (size_t i = 0; i < sizeof details / sizeof details[0]; i++) {
		const json_t *value = json_object_get(event, details[i].member);
		if (value != NULL && strchr(details[i].words, ':') != NULL)
			layout_cell(line, line->indent);
		put_member(line, details[i].words, value);
	}
	if (!has_all_values(event))
		put_member(line, "", json_object_get(event, "what"));
}

/* Print the first three columns of a row.
 * @return the line, positioned at the column for the details. */
static struct layout
begin_row(const struct history_table *table, enum terminal_style style, const char *time,
    const char *type, const char *actor)
{
	struct layout line = { 0 };

	layout_put(&line, style, "%s", time);
	layout_cell(&line, TIME_WIDTH + LAYOUT_GAP);
	layout_put(&line, STYLE_TITLE, "%s", type);
	layout_cell(&line, line.indent + table->type_width + LAYOUT_GAP);
	layout_put(&line, style, "%s", actor);
	layout_cell(&line, line.indent + table->actor_width + LAYOUT_GAP);
	return line;
}

static void
print_event(const struct history_table *table, const json_t *event)
{
	const bool is_verbose = tool_flag(table->tool, "verbose");
	const char *action = rest_text(event, "action_id");
	json_t *changes = json_object_get(event, "changes");
	char time[RFC3339_TEXT];
	struct layout line =
	    begin_row(table, STYLE_PLAIN, wording_time(time, rest_text(event, "time")),
		rest_text(event, "type"), actor_of(table, event));

	put_summary(table, &line, event);
	for (void *at = json_object_iter(changes); at != NULL;
	    at = json_object_iter_next(changes, at)) {
		layout_cell(&line, line.indent);
		layout_put(&line, STYLE_PLAIN, "%s:", json_object_iter_key(at));
		put_member(&line, "", json_array_get(json_object_iter_value(at), 0));
		put_member(&line, "->", json_array_get(json_object_iter_value(at), 1));
	}
	for (size_t i = 0; is_verbose && i < sizeof audit_members / sizeof audit_members[0]; i++) {
		layout_cell(&line, line.indent);
		put_member(&line, audit_members[i], json_object_get(event, audit_members[i]));
	}
	layout_cell(&line, line.indent);
	if (action[0] != '\0')
		layout_put(&line, STYLE_DIM, "action %s", action);
	layout_end(&line);
}

/* Make room for a text in a column. @return whether the column has grown. */
static bool
widen(int *width, const char *text)
{
	size_t len;
	const int needed = terminal_width_within(text, CELL_WIDTH_MAX, &len);

	if (needed <= *width)
		return false;
	*width = needed;
	return true;
}

void
history_table_print(struct history_table *table, const json_t *events)
{
	bool has_grown = false;

	for (size_t i = 0; i < json_array_size(events); i++) {
		const json_t *event = json_array_get(events, i);
		has_grown |= widen(&table->type_width, rest_text(event, "type"));
		has_grown |= widen(&table->actor_width, actor_of(table, event));
	}
	if (has_grown) {
		(void)widen(&table->actor_width, "BY");
		struct layout line = begin_row(table, STYLE_TITLE, "TIME (UTC)", "EVENT", "BY");
		layout_put(&line, STYLE_TITLE, "DETAILS");
		layout_end(&line);
	}
	for (size_t i = 0; i < json_array_size(events); i++)
		print_event(table, json_array_get(events, i));
}

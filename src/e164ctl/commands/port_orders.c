/*
 * The commands for existing port orders: `port list`, `port show`, and those that advance an order,
 * such as `port approve` and `port cancel`. The latter are called steps. The user names an order by
 * its id, or by one of its numbers. `port`, which creates an order, is in numbers.c.
 */
#include "e164ctl/commands/port_orders.h"

#include "e164ctl/input/number_list.h"
#include "e164ctl/output/answer.h"
#include "e164ctl/output/history_table.h"
#include "e164ctl/output/layout.h"
#include "e164ctl/output/listing.h"
#include "e164ctl/output/terminal.h"
#include "e164ctl/output/wording.h"
#include "model/order_details.h"

#include <string.h>

/* Print a list of numbers as ranges. */
static void
print_numbers(const char *label, const json_t *order, const char *member)
{
	json_t *list = json_pack("{sO*}", "numbers", json_object_get(order, member));
	char text[RANGE_TEXT];
	struct range run;

	for (size_t at = 0; answer_next_run(list, &at, &run); label = "")
		layout_field(label, range_format(text, run));
	json_decref(list);
}

static void
print_time(const char *label, const char *time, const char *remark)
{
	char text[RFC3339_TEXT];

	if (time[0] == '\0')
		return;
	struct layout line = layout_label(label);
	layout_put(&line, STYLE_PLAIN, "%s UTC%s", wording_time(text, time), remark);
	layout_end(&line);
}

/* Print the state, and what the order waits for or why it has ended. */
static void
print_headline(const json_t *order, const char *from, const char *to)
{
	const char *state = rest_text(order, "state");
	const char *reason = rest_text(order, "reason");
	const bool is_confirmed = strcmp(state, "confirmed") == 0;
	struct layout line = { 0 };

	layout_put(&line, STYLE_TITLE, "Port order %s%s", state, reason[0] != '\0' ? ":" : "");
	layout_put(&line, STYLE_PLAIN, "%s", reason);
	if (strcmp(state, "pending") == 0)
		layout_put(&line, STYLE_PLAIN, "until %s approves or rejects it", from);
	else if (is_confirmed && rest_text(json_object_get(order, "next"), "held_until")[0] != '\0')
		layout_put(&line, STYLE_PLAIN, "and held after an outage");
	else if (is_confirmed && json_array_size(json_object_get(order, "ported")) > 0)
		layout_put(&line, STYLE_PLAIN, "and being ported in parts");
	else if (is_confirmed && strcmp(rest_text(order, "activation"), "manual") == 0)
		layout_put(&line, STYLE_PLAIN, "and waiting for %s to activate it", to);
	else if (is_confirmed && rest_text(order, "due")[0] != '\0')
		layout_put(&line, STYLE_PLAIN, "and waiting for its due time");
	layout_end(&line);
	putchar('\n');
}

static const char *
name_party(const char *party, const char *from, const char *to)
{
	if (strcmp(party, "losing") == 0)
		return from;
	if (strcmp(party, "gaining") == 0)
		return to;
	return strcmp(party, "rival") == 0 ? "another carrier's order" : party;
}

static void
print_order(const struct tool *tool, const json_t *order)
{
	const json_t *claimant = json_object_get(order, "claimant");
	struct history_table steps = { .tool = tool, .carriers = json_object() };
	struct reason names[2];
	const char *from = wording_carrier(&names[0], json_object_get(order, "from"));
	const char *to = wording_carrier(&names[1], json_object_get(order, "to"));

	print_headline(order, from, to);
	print_numbers("Numbers", order, "numbers");
	print_numbers("Locked", order, "locked");
	print_numbers("Ported", order, "ported");
	layout_field("From", from);
	layout_field("To", to);
	layout_field("Confirmed", wording_proof(rest_text(order, "proof")));
	layout_field("Ended by", name_party(rest_text(order, "ended_by"), from, to));
	print_time(
	    "Answer by", rest_text(order, "consent_at"), ", or it is confirmed automatically");
	print_time("Due", rest_text(order, "due"),
	    json_is_true(json_object_get(order, "overdue")) ? ", overdue" : "");
	print_time("Held until", rest_text(json_object_get(order, "next"), "held_until"),
	    ", or until 'e164ctl clock accept'");
	layout_field("Activation", rest_text(order, "activation"));
	layout_field("Claimant", rest_text(claimant, "name"));
	layout_field("Account", rest_text(claimant, "account"));
	layout_field("Postal code", rest_text(claimant, "zip"));
	layout_field("Reference", rest_text(order, "reference"));
	layout_field("Order", rest_text(order, "id"));
	if (tool_flag(tool, "verbose"))
		layout_field("Action", rest_text(order, "action_id"));
	putchar('\n');
	history_table_print(&steps, json_object_get(order, "steps"));
	json_decref(steps.carriers);
}

void
port_order_print_state(FILE *out, const json_t *order)
{
	const char *const parts[][2] = { { " ", "id" },
		{ rest_text(order, "id")[0] != '\0' ? ": " : " would be ", "state" },
		{ ", reason ", "reason" }, { ", due ", "due" },
		{ ", silence confirms it at ", "consent_at" } };
	const struct terminal terminal = terminal_of(out);

	fputs("order", out);
	for (size_t i = 0; i < sizeof parts / sizeof parts[0]; i++) {
		const char *text = rest_text(order, parts[i][1]);
		fputs(text[0] != '\0' ? parts[i][0] : "", out);
		terminal_plain(&terminal, text);
	}
	const size_t n = json_array_size(json_object_get(order, "numbers"));
	const size_t n_locked = json_array_size(json_object_get(order, "locked"));
	fprintf(out, "; %zu number%s", n, n == 1 ? "" : "s");
	if (n_locked > 0)
		fprintf(out, ", %zu locked", n_locked);
	fputc('\n', out);
}

/* List the orders for the number in the first argument.
 * @param state NULL lists all orders that have ever included the number. */
static int
list_orders(const struct tool *tool, const char *state, json_t **out)
{
	json_t *query = json_pack("{ss,ss*}", "number", tool->args[0], "state", state);

	if (query == NULL)
		return tool_usage(tool, "the number is not UTF-8");
	return rest_list(tool, "/v1/ports", query, out);
}

/* Whether a parsed number, range or prefix (number_list.h) covers a number. */
static bool
item_covers(const json_t *item, const char *number)
{
	const char *text = rest_text(item, "number");
	const char *first = rest_text(item, "first");

	if (strchr(text, '*') != NULL)
		return strncmp(number, text, strcspn(text, "*")) == 0;
	return strlen(number) == strlen(first) && strcmp(first, number) <= 0 &&
	    strcmp(number, rest_text(item, "last")) <= 0;
}

/*
 * Check that an approval without an order's id names all of the order's numbers. The gaining
 * carrier can replace an order while the losing one is reviewing it, so the losing carrier could
 * otherwise approve numbers that it has never seen.
 * @return the exit code.
 */
static int
check_approval(const struct tool *tool, const json_t *order)
{
	const size_t n = json_array_size(json_object_get(order, "numbers"));
	json_t *named = json_array();
	size_t n_others = 0;

	const int code = number_list_of_args(tool, named, 1);
	for (size_t i = 0; i < n; i++)
		n_others +=
		    !item_covers(json_array_get(named, 0), rest_text_at(order, "numbers", i));
	json_decref(named);
	if (code != EXIT_DONE || n_others == 0)
		return code;
	fprintf(stderr,
	    "e164ctl: %s: its order has %zu numbers, of which you did not name %zu: check them "
	    "with 'e164ctl port show', and approve by the id that it prints\n",
	    tool->args[0], n, n_others);
	return EXIT_REFUSED;
}

/*
 * Find the order that the argument names, by its id or by a number. A number or range selects its
 * open order, and a single number that has none selects its newest order. If is_step is true, that
 * newest order is chosen only among the closed ones. Otherwise a step could hit an order that once
 * had the number, and is still open for other numbers.
 * @return the exit code.
 */
static int
find_order(const struct tool *tool, char id[ACTION_TEXT], bool is_step)
{
	struct action action;
	json_t *orders = NULL;

	if (!tool_expect(tool, 1, 1, "the id of an order, or one of its numbers"))
		return EXIT_USAGE;
	if (action_parse(&action, blob_of_text(tool->args[0]))) {
		action_format(id, &action);
		return EXIT_DONE;
	}
	const bool is_range =
	    strchr(tool->args[0], '*') != NULL || strstr(tool->args[0], "..") != NULL;
	const char *none = is_range || is_step ? "you have no open port order there" :
						 "you have no port order for it";
	/* Before a step, check that the registrar is ready. One that is cut off from its cluster
	 * would list an old order, or none. */
	int code = is_step ? rest_json(tool, NULL, "GET", NULL, NULL, "/readyz") : EXIT_DONE;
	if (code == EXIT_DONE)
		code = list_orders(tool, "open", &orders);
	const size_t n_open = json_array_size(orders);
	if (code == EXIT_DONE && n_open == 0 && !is_range) {
		json_decref(orders);
		orders = NULL;
		code = list_orders(tool, is_step ? "closed" : NULL, &orders);
	}
	if (code == EXIT_DONE && (json_array_size(orders) == 0 || n_open > 1)) {
		fprintf(stderr, "e164ctl: %s: %s\n", tool->args[0],
		    n_open > 1 ? "several orders cover it: give an id from 'e164ctl port list'" :
				 none);
		code = EXIT_REFUSED;
	}
	if (code == EXIT_DONE && n_open == 1 && strcmp(tool->verb, "port approve") == 0)
		code = check_approval(tool, json_array_get(orders, 0));
	snprintf(id, ACTION_TEXT, "%s", rest_text(json_array_get(orders, 0), "id"));
	json_decref(orders);
	return code;
}

static int
copy_text(const struct tool *tool, const char *option, json_t *object, const char *member)
{
	const char *text = tool_value(tool, option);

	if (text != NULL && json_object_set_new(object, member, json_string(text)) != 0)
		return tool_usage(tool, "--%s: expected UTF-8", option);
	return EXIT_DONE;
}

int
port_order_add_texts(const struct tool *tool, json_t *body)
{
	json_t *claimant = json_object();
	int code = copy_text(tool, "note", body, "note");

	for (size_t i = 0; i < CLAIMANT_FIELDS && code == EXIT_DONE; i++)
		code = copy_text(
		    tool, claimant_fields[i].attribute, claimant, claimant_fields[i].member);
	if (json_object_size(claimant) > 0)
		json_object_set(body, "claimant", claimant);
	json_decref(claimant);
	return code;
}

int
port_order_step(const struct tool *tool, const char *step, json_t *body)
{
	json_t *order = NULL;
	char id[ACTION_TEXT];

	int code = copy_text(tool, "note", body, "note");
	if (code == EXIT_DONE)
		code = find_order(tool, id, true);
	if (code == EXIT_DONE)
		code = rest_json(tool, &order, "POST",
		    json_pack("{sb,so*}", "dry_run", tool_flag(tool, "dry-run"), "force",
			tool_flag(tool, "force") ? json_true() : NULL),
		    json_incref(body), "/v1/ports/%s/%s", id, step);
	json_decref(body);
	if (code != EXIT_DONE)
		return code;
	if (strcmp(rest_text(order, "state"), "failed") == 0)
		code = EXIT_REFUSED;
	if (tool_flag(tool, "json"))
		rest_print(order);
	else
		port_order_print_state(stdout, order);
	answer_print_warnings(order);
	json_decref(order);
	return code;
}

int
run_port_step(const struct tool *tool)
{
	const char *step = strchr(tool->verb, ' ') + 1;
	char due[RFC3339_TEXT];

	if (!tool_time(tool, "due", TOOL_DUE, due))
		return EXIT_USAGE;
	if (strcmp(step, "postpone") == 0 && due[0] == '\0')
		return tool_usage(tool, "expected --due with the new time");
	if (strcmp(step, "reject") == 0 && !tool_flag(tool, "reason"))
		return tool_usage(tool, "expected --reason, such as data-mismatch");
	return port_order_step(tool, step,
	    json_pack("{ss*,ss*}", "reason", tool_value(tool, "reason"), "due",
		due[0] != '\0' ? due : NULL));
}

int
run_port_show(const struct tool *tool)
{
	json_t *order = NULL;
	char id[ACTION_TEXT];

	int code = find_order(tool, id, false);
	if (code == EXIT_DONE)
		code = rest_json(tool, &order, "GET", NULL, NULL, "/v1/ports/%s", id);
	if (code == EXIT_DONE && tool_flag(tool, "json"))
		rest_print(order);
	else if (code == EXIT_DONE)
		print_order(tool, order);
	json_decref(order);
	return code;
}

static const char list_columns[] = "ID=id,STATE=state,FROM=from.ocn,TO=to.ocn,?DUE=due,?CONSENT="
				   "consent_at,NUMBERS=numbers,?REFERENCE=reference,?LOCKED=locked";

/* Replace a list of numbers by its first number and the count of the others. */
static void
shorten_numbers(json_t *order, const char *member)
{
	const size_t n = json_array_size(json_object_get(order, member));

	if (n > 1)
		json_object_set_new(order, member,
		    json_sprintf("%s and %zu more", rest_text_at(order, member, 0), n - 1));
}

/* Add an order to the table. Only its first number is shown, so that it fits on one line. */
static void
add_shortened(struct listing *listing, json_t *order)
{
	static const char *const marks[] = { "overdue", "ready" };

	shorten_numbers(order, "numbers");
	shorten_numbers(order, "locked");
	for (size_t i = 0; i < sizeof marks / sizeof marks[0]; i++) {
		if (json_is_true(json_object_get(order, marks[i])))
			json_object_set_new(order, "state",
			    json_sprintf("%s (%s)", rest_text(order, "state"), marks[i]));
	}
	table_add(listing->table, order);
}

int
run_port_list(const struct tool *tool)
{
	const bool is_open = tool->n_args == 0 && !tool_flag(tool, "status") &&
	    !tool_flag(tool, "all") && !tool_flag(tool, "only");
	const char *const states[] = { is_open ? "pending" : tool_value(tool, "status"),
		"confirmed" };
	int code = EXIT_DONE;

	if (!tool_expect(tool, 0, 1, "at most one number"))
		return EXIT_USAGE;
	struct listing listing = { .tool = tool,
		.columns = list_columns,
		.add = table_wants_csv(tool) ? NULL : add_shortened };
	listing_begin(&listing);
	for (int i = 0; i < (is_open ? 2 : 1) && code == EXIT_DONE; i++) {
		json_t *query = json_pack("{ss*,ss*,ss*,ss*}", "only", tool_value(tool, "only"),
		    "state", states[i], "number", tool->args[0], "direction",
		    tool_value(tool, "direction"));
		if (query == NULL)
			code = tool_usage(tool, "an argument is not UTF-8");
		else
			code = listing_fetch(&listing, "/v1/ports", query, SIZE_MAX);
	}
	return listing_end(&listing, code);
}

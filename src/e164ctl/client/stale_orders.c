/* Compares the values of open port orders with the conditions of --where (stale_orders.h). */
#include "e164ctl/client/stale_orders.h"

#include "e164ctl/output/answer.h"
#include "e164ctl/output/wording.h"
#include "model/attribute.h"

#include <string.h>
#include <strings.h>

struct search {
	const char *ocn; /* the value of --ocn, or NULL */
	json_t *conditions;
	json_t *orders;
};

static bool
replaces_routing(const json_t *conditions, const json_t *body)
{
	static const char *const names[] = { "route", "backup_route", "lrn" };

	for (size_t i = 0; i < sizeof names / sizeof names[0]; i++) {
		const char *old = rest_text(conditions, names[i]);
		if (old[0] != '\0' && json_object_get(body, names[i]) != NULL &&
		    strcmp(rest_text(body, names[i]), old) != 0)
			return true;
	}
	return false;
}

static bool
meets_conditions(const json_t *values, json_t *conditions)
{
	for (void *at = json_object_iter(conditions); at != NULL;
	    at = json_object_iter_next(conditions, at)) {
		const char *name = json_object_iter_key(at);
		const char *text = json_string_value(json_object_iter_value(at));
		if (json_is_array(json_object_get(values, name)) ?
			!rest_has_text(values, name, text) :
			strcmp(rest_text(values, name), text) != 0)
			return false;
	}
	return true;
}

static bool
is_stale(const struct search *search, const json_t *order)
{
	const char *to = rest_text(json_object_get(order, "to"), "ocn");
	const json_t *values = json_object_get(order, "values");

	/* A carrier sees the values only of its incoming orders, and of its ports to OTHER. */
	if (search->ocn != NULL ? strcasecmp(to, search->ocn) != 0 : strcmp(to, OCN_OTHER) == 0)
		return false;
	for (size_t i = 0; i < json_array_size(values); i++) {
		if (meets_conditions(json_array_get(values, i), search->conditions))
			return true;
	}
	return false;
}

static void
add_page(void *arg, json_t *items)
{
	const struct search *search = arg;
	char due[RFC3339_TEXT];

	for (size_t i = 0; i < json_array_size(items); i++) {
		const json_t *order = json_array_get(items, i);
		if (!is_stale(search, order))
			continue;
		const size_t n = json_array_size(json_object_get(order, "numbers"));
		const bool has_due = wording_time(due, rest_text(order, "due"))[0] != '\0';
		const bool is_manual = strcmp(rest_text(order, "activation"), "manual") == 0;
		json_array_append_new(search->orders,
		    json_sprintf("%s: %zu number%s, due %s%s%s", rest_text(order, "id"), n,
			n == 1 ? "" : "s", has_due ? due : "once confirmed", has_due ? " UTC" : "",
			is_manual ? ", waits for 'port activate'" : ""));
	}
}

bool
stale_orders_find(const struct tool *tool, json_t *conditions, const json_t *body, json_t *orders)
{
	struct search search = { tool_value(tool, "ocn"), conditions, orders };

	if (!replaces_routing(conditions, body))
		return true;
	const struct rest_call call = { .path = "/v1/ports",
		.query = json_pack("{ss}", "state", "open"),
		.needs_current = true };
	return rest_visit_pages(tool, call, add_page, &search) == EXIT_DONE;
}

void
stale_orders_print(const json_t *orders)
{
	if (json_array_size(orders) == 0)
		return;
	(void)fputs("these open port orders will bring in numbers with the old value:\n", stderr);
	for (size_t i = 0; i < json_array_size(orders); i++)
		answer_print_line(stderr, " ", json_string_value(json_array_get(orders, i)));
	(void)fputs("cancel each with 'e164ctl port cancel ID' and order again with the new value, "
		    "or repeat this command when they have completed\n",
	    stderr);
}

/* Lists, counts and confirms the numbers that match some conditions (selection.h). */
#include "e164ctl/client/selection.h"

#include "e164ctl/client/stale_orders.h"
#include "e164ctl/input/conditions.h"
#include "e164ctl/input/confirmation.h"
#include "e164ctl/output/answer.h"

#include <inttypes.h>
#include <string.h>

enum {
	CONDITIONS_MAX = 7, /* a guard has eight at most, and one of them is the carrier */
	TALLY_TEXTS_MAX = 1000,
};

/* Counts numbers by a text, such as their subscriber's name. */
struct tally {
	json_t *counts;  /* an object with an integer for each of the first texts */
	size_t n_others; /* the numbers with any later text */
};

struct survey {
	const struct selection *selection;
	const json_t *body;
	struct text_spool *numbers;
	size_t n_numbers;
	size_t n_listed;
	size_t n_unnamed;   /* selected numbers without a subscriber */
	size_t n_following; /* extensions that follow a selected number */
	struct tally subscribers;
	struct tally sources; /* of the values that numbers only inherit */
	char ocn[OCN_TEXT];
	char first[SUBJECT_TEXT];
	char last[SUBJECT_TEXT];
	char last_main[SUBJECT_TEXT]; /* the last selected number that is no extension */
	struct progress progress;
};

static const char *
plural(size_t n)
{
	return n == 1 ? "" : "s";
}

static void
tally_add(struct tally *tally, const char *text)
{
	json_t *count = json_object_get(tally->counts, text);

	if (count != NULL)
		json_integer_set(count, json_integer_value(count) + 1);
	else if (json_object_size(tally->counts) == TALLY_TEXTS_MAX ||
	    json_object_set_new(tally->counts, text, json_integer(1)) != 0)
		tally->n_others++;
}

static void
print_count(size_t n, const char *text)
{
	(void)fprintf(stderr, "%8zu  ", n);
	answer_print_line(stderr, "", text);
}

static void
tally_print(const struct tally *tally, const char *others)
{
	for (void *at = json_object_iter(tally->counts); at != NULL;
	    at = json_object_iter_next(tally->counts, at))
		print_count((size_t)json_integer_value(json_object_iter_value(at)),
		    json_object_iter_key(at));
	if (tally->n_others > 0)
		print_count(tally->n_others, others);
}

/* Find a value that is both selected and changed, and that a number only inherits. The change
 * would give the number a value of its own, so that it no longer followed its entry.
 * @param out gets the value's name and source. @return false if there is none. */
static bool
find_inherited(struct reason *out, const struct survey *survey, const json_t *item)
{
	json_t *conditions = survey->selection->conditions;

	for (void *at = json_object_iter(conditions); at != NULL;
	    at = json_object_iter_next(conditions, at)) {
		const char *name = json_object_iter_key(at);
		if (json_object_get(survey->body, name) == NULL ||
		    !rest_has_text(item, "inherited", name))
			continue;
		const char *entry = rest_text(json_object_get(item, "from_entry"), name);
		if (entry[0] != '\0')
			reason_set(out, "%s from the entry %s: change it with 'set'", name, entry);
		else if (rest_has_text(item, "from_carrier", name))
			reason_set(out,
			    "%s from the carrier's default: change it with 'carrier set'", name);
		else
			reason_set(out, "%s from the number that they extend", name);
		return true;
	}
	return false;
}

/* Whether an item is an extension that needs no change of its own. A number precedes its
 * extensions in the list, so it suffices to remember the last one. */
static bool
follows_selected(const struct survey *survey, const json_t *item, bool inherits)
{
	return (survey->selection->covers_extensions || inherits) && survey->last_main[0] != '\0' &&
	    strcmp(rest_text(item, "extension_of"), survey->last_main) == 0;
}

static void
select_item(struct survey *survey, const json_t *item)
{
	const char *number = rest_text(item, "number");
	const char *subscriber = rest_text(item, "assignee");
	const json_t *carrier = json_object_get(item, "carrier");

	if (survey->n_numbers++ == 0) {
		(void)snprintf(survey->first, sizeof survey->first, "%s", number);
		(void)snprintf(survey->ocn, sizeof survey->ocn, "%s",
		    rest_text(
			carrier != NULL ? carrier : json_object_get(item, "last_carrier"), "ocn"));
	}
	(void)snprintf(survey->last, sizeof survey->last, "%s", number);
	if (json_object_get(item, "extension_of") == NULL)
		memcpy(survey->last_main, survey->last, sizeof survey->last_main);
	if (subscriber[0] != '\0')
		tally_add(&survey->subscribers, subscriber);
	else
		survey->n_unnamed++;
	text_spool_add(survey->numbers, number);
}

static void
add_page(void *arg, json_t *items)
{
	struct survey *survey = arg;
	struct reason source;

	for (size_t i = 0; i < json_array_size(items); i++) {
		const json_t *item = json_array_get(items, i);
		const bool inherits = find_inherited(&source, survey, item);
		if (follows_selected(survey, item, inherits))
			survey->n_following++;
		else if (inherits)
			tally_add(&survey->sources, source.text);
		else
			select_item(survey, item);
	}
	survey->n_listed += json_array_size(items);
	progress_show(&survey->progress, survey->n_listed, 0, 0);
}

static int
list_numbers(const struct tool *tool, struct survey *survey)
{
	json_t *query = json_pack(
	    "{ss*,ss*}", "carrier", tool_value(tool, "ocn"), "status", survey->selection->status);

	conditions_add_to_query(query, survey->selection->conditions);
	progress_start_bar(&survey->progress, "numbers selected");
	const int code = rest_visit_pages(tool,
	    (struct rest_call){ .path = "/v1/numbers",
		.query = query,
		.needs_current = true,
		.progress = &survey->progress },
	    add_page, survey);
	progress_clear(&survey->progress);
	return code;
}

static void
print_survey(const struct survey *survey)
{
	const size_t n = survey->n_numbers;
	struct reason text;

	if (json_object_size(survey->sources.counts) > 0)
		(void)fputs("left out, because they only inherit the value:\n", stderr);
	tally_print(&survey->sources, "(other sources)");
	if (n == 0)
		return;
	reason_set(&text, "%zu number%s, %s%s%s", n, plural(n), survey->first, n > 1 ? " to " : "",
	    n > 1 ? survey->last : "");
	answer_print_line(stderr, "selected:", text.text);
	tally_print(&survey->subscribers, "(further subscribers)");
	if (survey->n_unnamed > 0 && survey->n_unnamed < n)
		print_count(survey->n_unnamed, "(no subscriber)");
	if (survey->n_following > 0)
		(void)fprintf(stderr, "note: the change also reaches %zu extension%s\n",
		    survey->n_following, plural(survey->n_following));
}

static int
refuse_empty(const struct survey *survey)
{
	const char *quote = rest_text(survey->selection->conditions, "reserved_for");
	const char *status = survey->selection->status;
	struct reason text;

	if (survey->n_listed > 0)
		reason_set(&text, "no number has that value of its own, so nothing was changed");
	else if (quote[0] != '\0')
		reason_set(&text,
		    "no number is reserved for '%.100s', or the reservation has lapsed: see "
		    "'e164ctl list --status reserved'",
		    quote);
	else
		reason_set(&text,
		    "no %s number matches: --where compares whole values and their case, and "
		    "'e164ctl list --search' finds similar ones",
		    status != NULL ? status : "assigned");
	answer_print_line(stderr, "e164ctl:", text.text);
	return EXIT_REFUSED;
}

/* @param max the value of --max-affected, or 0. */
static int
confirm(const struct tool *tool, const struct survey *survey, uint64_t max)
{
	const size_t n = survey->n_numbers;
	struct reason question;

	if (n <= max || (tool_flag(tool, "dry-run") && !tool_flag(tool, "max-affected")))
		return EXIT_DONE;
	if (confirmation_may_ask(tool)) {
		reason_set(&question, "%s %zu number%s?", survey->selection->verb, n, plural(n));
		if (confirmation_ask_question(question.text))
			return EXIT_DONE;
		(void)fputs("e164ctl: nothing was changed\n", stderr);
	} else if (tool_flag(tool, "max-affected")) {
		(void)fprintf(stderr,
		    "e164ctl: nothing was changed, because that is more than --max-affected "
		    "%" PRIu64 " [unconfirmed]\n",
		    max);
	} else {
		(void)fprintf(stderr,
		    "e164ctl: nothing was changed: if the selection is right, add --max-affected "
		    "%zu [unconfirmed]\n",
		    n);
	}
	return EXIT_REFUSED;
}

int
selection_read(const struct tool *tool, struct selection *selection, json_t *body,
    struct text_spool *out, size_t *n)
{
	uint64_t max = 0;

	if (!tool_integer(tool, "max-affected", &max, 0, INT64_MAX))
		return EXIT_USAGE;
	if (json_object_size(selection->conditions) > CONDITIONS_MAX)
		return tool_usage(tool, "--where: a change takes at most %d", CONDITIONS_MAX);
	struct survey survey = { .selection = selection,
		.body = body,
		.numbers = out,
		.subscribers.counts = json_object(),
		.sources.counts = json_object() };
	/* Read the orders first, so that one which completes meanwhile is not missed. A failure
	 * must not stop the change, which may be urgent. */
	json_t *orders = json_array();
	const bool has_read_orders = stale_orders_find(tool, selection->conditions, body, orders);
	int code = list_numbers(tool, &survey);
	if (code == EXIT_DONE && !text_spool_rewind(out))
		code = EXIT_REFUSED;
	if (code == EXIT_DONE) {
		print_survey(&survey);
		stale_orders_print(orders);
		code = survey.n_numbers == 0 ? refuse_empty(&survey) : confirm(tool, &survey, max);
		if (!has_read_orders)
			selection->gap = "the open port orders were not checked, so repeat it";
		else if (json_array_size(orders) > 0)
			selection->gap = "the port orders above still have the old value";
	}
	json_decref(orders);
	json_decref(survey.subscribers.counts);
	json_decref(survey.sources.counts);
	/* The authority could otherwise change a number that has meanwhile been ported. */
	json_t *guard = json_pack("{ss}", "ocn", survey.ocn);
	json_object_update(guard, selection->conditions);
	json_object_set_new(body, "where", guard);
	*n = survey.n_numbers;
	return code;
}

/* Parses and tests the conditions of an exact selection. An error message never quotes a value. */
#include "api/numbers/conditions.h"

#include "api/numbers/number_lookup.h"
#include "base/text.h"
#include "csv/values.h"
#include "dns/rdata.h"
#include "model/label.h"

#include <string.h>

#define ONLY_EQUALITY "only equality exists"

/* --- parsing */

/* Whether a name has a part of an operator such as != or <. */
static bool
has_operator(struct blob name)
{
	for (size_t i = 0; i < name.len; i++) {
		if (ascii_is_one_of(name.data[i], "!<>~"))
			return true;
	}
	return false;
}

bool
condition_make(struct condition *out, struct arena *arena, struct blob name)
{
	char *lower = arena_alloc(arena, name.len + 1);

	for (size_t i = 0; i < name.len; i++)
		lower[i] = (char)dns_lower(name.data[i]);
	*out = (struct condition){ .name = lower };
	const struct value_type *type = value_type_find(lower);
	if (strcmp(lower, "ocn") == 0)
		out->kind = CONDITION_HOLDER;
	else if (strcmp(lower, "route_entry") == 0)
		out->kind = CONDITION_ENTRY;
	else if (strcmp(lower, "reserved_for") == 0)
		out->kind = CONDITION_RESERVED;
	else if (type == NULL || type->form == FORM_COORDINATES || type->group == GROUP_SETTINGS ||
	    (value_is_label(type) && !label_name_is_valid(name)) || strcmp(lower, "x-") == 0)
		return false;
	else if (value_is_label(type))
		out->kind = CONDITION_LABEL;
	else if (strcmp(lower, attribute_name(ATTRIBUTE_SUSPENDED)) == 0)
		out->kind = CONDITION_SUSPENDED;
	else if (strcmp(lower, attribute_name(ATTRIBUTE_LINE_TYPE)) == 0)
		out->kind = CONDITION_LINE_TYPE;
	else if (value_is_private(type))
		out->kind = CONDITION_PRIVATE;
	else if (type->form == FORM_ROUTE || type->form == FORM_BACKUP_ROUTE ||
	    type->form == FORM_NAPTRS)
		out->kind = CONDITION_ROUTE;
	return true;
}

/* Append a condition. @return false, with the reason, if it is invalid. */
static bool
add(struct conditions *conditions, struct arena *arena, struct blob name, const char *value,
    struct reason *reason)
{
	struct condition condition;

	if (conditions->n == CONDITIONS_MAX) {
		reason_set(reason, "expected at most %d conditions", CONDITIONS_MAX);
		return false;
	}
	if (has_operator(name)) {
		reason_set(reason, ONLY_EQUALITY ": give a value's name without an operator");
		return false;
	}
	if (!condition_make(&condition, arena, name)) {
		const char *meant = value_name_of(condition.name);
		if (meant != condition.name && strcmp(meant, condition.name) != 0)
			reason_set(
			    reason, "there is no value '%.60s': write %s", condition.name, meant);
		else if (strcmp(condition.name, "status") == 0)
			reason_set(reason,
			    "a status is no value: in a list or report, use the parameter status");
		else
			reason_set(reason,
			    "'%.60s' is not the name of a value that is text; expected one such as "
			    "assignee, route or the label my-account",
			    condition.name);
		return false;
	}
	condition.value = arena_copy_blob(arena, blob_of_text(value));
	if (condition.kind == CONDITION_RESERVED && condition.value.len == 0) {
		reason_set(reason, "reserved_for is empty: give the text of the reservation");
		return false;
	}
	conditions->items[conditions->n++] = condition;
	return true;
}

bool
conditions_read_parameter(struct conditions *out, struct http_call *call)
{
	struct reason reason;
	const char *text;

	out->n = 0;
	while ((text = http_parameter_at(call, "where", out->n)) != NULL) {
		const struct blob name = { (const uint8_t *)text, strcspn(text, "=") };
		if (has_operator(name) || text_begins_with(text + name.len, "=="))
			return http_refuse_parameter(call, "where",
			    ONLY_EQUALITY
			    ": write NAME=VALUE, or NAME= for a value that is not set");
		if (text[name.len] != '=')
			return http_refuse_parameter(call, "where",
			    "expected NAME=VALUE, such as my-account=C12, or NAME= for a value "
			    "that "
			    "is not set");
		if (!add(out, &call->arena, name, text + name.len + 1, &reason))
			return http_refuse_parameter(call, "where", "%s", reason.text);
	}
	return true;
}

bool
conditions_read_member(struct conditions *out, struct http_call *call)
{
	json_t *where = json_object_get(call->body, "where");
	struct reason reason;
	const char *name;
	json_t *value;

	out->n = 0;
	if (where != NULL && json_object_size(where) == 0)
		return http_refuse(call, 400, ERROR_CODE_FORMAT, "/where",
		    "expected conditions, as in \"where\": {\"my-account\": \"C12\"}");
	json_object_foreach(where, name, value)
	{
		if (!json_is_string(value))
			return http_refuse(call, 400, ERROR_CODE_FORMAT, "/where",
			    "%.60s: expected a string, which is empty for a value that is not set",
			    name);
		if (!add(out, &call->arena, blob_of_text(name), json_string_value(value), &reason))
			return http_refuse(
			    call, 400, ERROR_CODE_FORMAT, "/where", "%s", reason.text);
	}
	return true;
}

bool
conditions_have(const struct conditions *conditions, enum condition_kind kind)
{
	for (size_t i = 0; i < conditions->n; i++) {
		if (conditions->items[i].kind == kind)
			return true;
	}
	return false;
}

/* --- finding a value */

/* Find a value among TXT records. Known names are stored in lower case. This runs for every number
 * of a selection, so it does not parse the other attributes. */
static struct blob
find_attribute(const struct condition *condition, struct blob rrsets)
{
	const size_t head_len = 1 + strlen(condition->name) + 1; /* length, name, '=' */
	struct rrset texts = { .count = 0 };
	struct blob found = { .len = 0 };
	struct blob rdata;

	(void)rrset_find(rrsets, TYPE_TXT, &texts);
	while (rrset_next_rdata(&texts.rdatas, &rdata)) {
		if (rdata.len < head_len || rdata.data[head_len - 1] != '=' ||
		    rdata.data[0] != rdata.len - 1 ||
		    memcmp(rdata.data + 1, condition->name, head_len - 2) != 0)
			continue;
		found = (struct blob){ rdata.data + head_len, rdata.len - head_len };
		if (blob_equal(found, condition->value))
			break;
	}
	return found;
}

struct text_search {
	const struct condition *condition;
	struct arena *arena;
	struct blob found;
};

/* The last of two single values counts, because a route overrides an inherited route=none. */
static void
note_text(void *arg, struct blob name, struct blob text, bool is_listed)
{
	struct text_search *search = arg;
	const bool has_equal_element = is_listed && search->found.len > 0 &&
	    blob_equal(search->found, search->condition->value);

	if (blob_is(name, search->condition->name) && !has_equal_element)
		search->found = arena_copy_blob(search->arena, text);
}

struct blob
condition_value_in(const struct condition *condition, struct blob rrsets, struct arena *arena)
{
	struct text_search search = { .condition = condition, .arena = arena };

	if (condition->kind != CONDITION_ROUTE && strcmp(condition->name, "certificate") != 0)
		return find_attribute(condition, rrsets);
	number_each_text(rrsets, &(struct text_visitor){ .visit = note_text, .arg = &search });
	return search.found;
}

/* Return the entry that supplies a number's route, as PREFIX*, or nothing. */
static struct blob
route_entry_of(const struct holder_view *view, struct arena *arena)
{
	const struct subject entry = { view->state.route_entry, true };
	char text[SUBJECT_TEXT];

	if (tn_count(entry.tn) == 0)
		return (struct blob){ .len = 0 };
	return arena_copy_blob(arena, blob_of_text(subject_format(text, entry)));
}

struct blob
condition_value(
    const struct condition *condition, const struct holder_view *view, struct arena *arena)
{
	const struct number_facts facts = holder_view_facts(view);

	if (condition->kind == CONDITION_HOLDER)
		return blob_of_text(view->holder);
	if (condition->kind == CONDITION_RESERVED)
		return view->reserved_for;
	if (condition->kind == CONDITION_ENTRY)
		return route_entry_of(view, arena);
	if (condition->kind == CONDITION_LINE_TYPE)
		return number_find_holder(arena, view->version, &facts).line_type;
	if (!condition_is_private(condition))
		return condition_value_in(condition, node_served(arena, &view->answer), arena);
	for (size_t i = 0; i < view->n_inherited; i++) {
		if (strcmp(view->inherited[i].name, condition->name) == 0)
			return view->inherited[i].value;
	}
	return find_attribute(condition, view->whois);
}

bool
condition_is_inherited(
    const struct condition *condition, const struct holder_view *view, struct arena *arena)
{
	const struct blob own = condition_is_private(condition) ? view->whois : view->state.records;

	return condition->kind != CONDITION_HOLDER && condition->kind != CONDITION_RESERVED &&
	    condition_value_in(condition, own, arena).len == 0 &&
	    condition_value(condition, view, arena).len > 0;
}

/* Whether an extension gets a value from the number that it extends. */
static bool
is_from_assignment(
    const struct condition *condition, const struct holder_view *view, struct arena *arena)
{
	const struct owner owner = numbers_owner(view->state.assignment, false);
	struct node node;

	if (!holder_view_is_extension(view))
		return false;
	image_get(view->version, owner_blob(&owner), arena, &node);
	return condition_value_in(condition, node.rrsets, arena).len > 0;
}

struct tn
condition_find_entry(
    const struct condition *condition, const struct holder_view *view, struct arena *arena)
{
	const struct tn tn = view->subject.tn;
	struct node entry;

	if (condition_is_private(condition) || !view->state.is_under_entry ||
	    !condition_is_inherited(condition, view, arena))
		return (struct tn){ 0 };
	if (strcmp(condition->name, "backup_route") == 0)
		return view->state.route_entry;
	if (is_from_assignment(condition, view, arena))
		return (struct tn){ 0 };
	for (unsigned n = tn_count(tn); n > 0; n--) {
		const struct owner owner = entry_owner(tn_prefix(tn, n), view->state.holder);
		image_get(view->version, owner_blob(&owner), arena, &entry);
		if (condition_value_in(condition, entry.rrsets, arena).len > 0)
			return tn_prefix(tn, n);
	}
	return (struct tn){ 0 };
}

/* --- testing */

bool
conditions_hold(
    const struct conditions *conditions, const struct holder_view *view, struct arena *arena)
{
	for (size_t i = 0; i < conditions->n; i++) {
		const struct condition *condition = &conditions->items[i];
		if (!blob_equal(condition_value(condition, view, arena), condition->value))
			return false;
	}
	return true;
}

bool
conditions_may_hold(const struct conditions *conditions, struct tn number, struct blob whois,
    const struct private_table *table, struct blob ocn)
{
	for (size_t i = 0; i < conditions->n; i++) {
		const struct condition *condition = &conditions->items[i];
		if (!condition_is_private(condition))
			continue;
		struct blob value = find_attribute(condition, whois);
		/* A number with inherit=defaults skips the table, and only its public records say
		 * so. The table therefore cannot prove that a label is set. */
		const bool reads_table =
		    condition->kind == CONDITION_LABEL && condition->value.len > 0;
		for (const struct private_row *row = NULL; reads_table && value.len == 0 &&
		    (row = private_table_next_above(table, ocn, number, row)) != NULL;)
			value = find_attribute(condition, row->labels);
		if (!blob_equal(value, condition->value))
			return false;
	}
	return true;
}

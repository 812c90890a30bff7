/*
 * The member `where` of a change guards its numbers: unless all of them match, nothing changes.
 *
 * This server tests the conditions on its own copy of each number, which may be stale. So the
 * request also requires that copy's ETag, and the cluster's leader refuses it if the number has
 * changed. An ETag does not cover inherited labels or reservations, which therefore get
 * prerequisites of their own. The functions run on the thread of their call.
 */
#include "api/numbers/number_edit.h"

#include "api/numbers/conditions.h"
#include "api/numbers/number_lookup.h"
#include "dns/rdata.h"
#include "nameserver/image_states.h"

#include <string.h>
#include <strings.h>

struct guard {
	struct number_edit *edit;
	struct conditions conditions;
	enum number_status status; /* the status that the numbers must have */
	struct holder_source source;
	struct private_table table;
	struct image_states states;
	struct arena arena; /* reset for each number */
};

/* Add the prerequisite `_has.N TXT "name=value"`. */
static void
require_value(struct guard *guard, struct subject subject, const char *name, struct blob value)
{
	char text[ATTRIBUTE_RDATA_MAX];

	snprintf(text, sizeof text, "%s=%.*s", name, (int)value.len,
	    value.len > 0 ? (const char *)value.data : "");
	http_change_add_txt(guard->edit->call, SECTION_PREREQ, subject_owner(subject, "_has", ""),
	    CLASS_IN, 0, text);
}

static bool
is_changed(const struct guard *guard, const struct condition *condition)
{
	const char *name;
	json_t *value;

	json_object_foreach(guard->edit->call->body, name, value)
	{
		if (strcasecmp(name, condition->name) == 0)
			return true;
	}
	return false;
}

/* A number that merely inherits a value which is both tested and changed does not match. The change
 * would give it a value of its own, and it would no longer follow its entry. */
static bool
is_match(struct guard *guard, const struct holder_view *view)
{
	if (view->state.status != guard->status ||
	    (view->subject.is_block && view->state.stored.kind != NUMBERING_EXTENSION))
		return false;
	for (size_t i = 0; i < guard->conditions.n; i++) {
		const struct condition *condition = &guard->conditions.items[i];
		if (is_changed(guard, condition) &&
		    condition_is_inherited(condition, view, &guard->arena))
			return false;
	}
	return conditions_hold(&guard->conditions, view, &guard->arena);
}

/* Make the request fail unless a number that matches still does so at the leader. */
static void
require_match(struct guard *guard, const struct holder_view *view, const char *etag)
{
	require_value(guard, view->subject, "etag", blob_of_text(etag));
	for (size_t i = 0; i < guard->conditions.n; i++) {
		const struct condition *condition = &guard->conditions.items[i];
		if (condition->kind == CONDITION_RESERVED)
			require_value(guard, view->subject, attribute_name(ATTRIBUTE_RESERVED_FOR),
			    condition->value);
		else if (condition->kind == CONDITION_LABEL && guard->status != NUMBER_AGING &&
		    condition_value_in(condition, view->whois, &guard->arena).len == 0)
			require_value(guard, view->subject, condition->name, condition->value);
	}
}

/* Test one number. One that the client may not read does not match, whatever its values are. */
static enum status
test_number(struct guard *guard, struct subject subject)
{
	struct number_edit *edit = guard->edit;
	const struct owner owner = subject_owner(subject, "", "");
	struct holder_view view = { .subject = subject,
		.state = image_states_find(&guard->states, subject) };
	const struct number_facts facts = holder_view_facts(&view);
	struct number_private private;
	char etag[ETAG_TEXT];

	arena_reset(&guard->arena);
	image_get_answer(guard->source.version, owner_blob(&owner), &guard->arena, &view.answer);
	enum status status = number_read_private(&private, edit->call, &guard->arena, &facts);
	if (status == OK) {
		(void)etag_format(
		    etag, &view.answer, view.state.stored.skips_table, &private.records);
		status = holder_view_complete(
		    &view, private.holder, private.records.whois, &guard->source, &guard->arena);
	}
	if (status == OK && is_match(guard, &view))
		require_match(guard, &view, etag);
	else if (status == OK || status == ERR_REFUSED)
		edit->mismatches[edit->n_mismatches++] = subject;
	return status == ERR_REFUSED ? OK : status;
}

/* Return the digits with which all of the edit's subjects begin. */
static struct tn
shared_prefix(const struct number_edit *edit)
{
	struct tn shared = edit->subjects[0].tn;

	for (size_t i = 1; i < edit->n_subjects; i++) {
		while (!tn_is_prefix(shared, edit->subjects[i].tn))
			shared = tn_prefix(shared, tn_count(shared) - 1);
	}
	return shared;
}

static enum status
test_numbers(struct guard *guard, const struct image_version *version)
{
	struct number_edit *edit = guard->edit;
	struct http_call *call = edit->call;
	enum status status = OK;

	guard->source = holder_source_make(call, version, &guard->table);
	if (conditions_have(&guard->conditions, CONDITION_LABEL) ||
	    conditions_have(&guard->conditions, CONDITION_RESERVED))
		status =
		    private_table_load(&guard->table, call, call->actor.ocn, shared_prefix(edit));
	arena_init(&guard->arena);
	image_states_init(&guard->states, version);
	for (size_t i = 0; i < edit->n_subjects && status == OK; i++)
		status = test_number(guard, edit->subjects[i]);
	image_states_fini(&guard->states);
	arena_fini(&guard->arena);
	return status;
}

bool
edit_add_guard(struct number_edit *edit, enum number_status required)
{
	struct http_call *call = edit->call;
	struct guard guard = { .edit = edit, .status = required };

	if (!conditions_read_member(&guard.conditions, call))
		return false;
	if (guard.conditions.n == 0)
		return true;
	if (call->caller == CALLER_SUBSCRIBER)
		return http_refuse(
		    call, 403, ERROR_CODE_NOT_AUTHORIZED, "/where", "conditions need a key");
	if (conditions_have(&guard.conditions, CONDITION_RESERVED))
		guard.status = NUMBER_ALLOCATED;
	edit->mismatches = arena_alloc(&call->arena, edit->n_subjects * sizeof *edit->mismatches);
	const struct image_version *version = http_version_acquire(call);
	const enum status status = version != NULL ? test_numbers(&guard, version) : OK;
	http_version_release(call);
	if (version == NULL)
		return http_refuse_no_zone(call);
	/* Do not refuse a mismatch here, because the call may be a retry of the one that has
	 * changed the numbers. Submit a request that cannot succeed. For a retry, the reply cache
	 * then supplies the original answer. */
	if (edit->n_mismatches > 0)
		require_value(&guard, edit->mismatches[0], "etag", blob_of_text("none"));
	edit->missing = ERROR_CODE_ETAG;
	edit->missing_text = error_code_text(ERROR_CODE_ETAG);
	return status == OK || http_fail(call, status, NULL);
}

bool
edit_refuse_mismatches(struct number_edit *edit)
{
	json_t *numbers = json_array();
	char first[SUBJECT_TEXT];
	json_t *problem;

	for (size_t i = 0; i < edit->n_mismatches; i++)
		json_array_append_new(numbers, number_string(edit->mismatches[i]));
	subject_format(first, edit->mismatches[0]);
	if (edit->n_mismatches == 1)
		problem = http_problem("/where",
		    "%s does not match the conditions, or only inherits the value to change: leave "
		    "it "
		    "out",
		    first);
	else
		problem = http_problem("/where",
		    "%s and %zu more do not match the conditions, or only inherit the value to "
		    "change: leave them out",
		    first, edit->n_mismatches - 1);
	json_object_update_new(problem, json_pack("{ss,so}", "number", first, "numbers", numbers));
	return http_refuse_with(edit->call, 412, ERROR_CODE_ETAG, problem);
}

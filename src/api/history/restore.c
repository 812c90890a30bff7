/*
 * Parses the call of an undo by key, which identifiers call "restore", and runs its three stages
 * (restore.h).
 */
#include "api/history/restore.h"

#include "base/rfc3339.h"
#include "csv/date_spelling.h"
#include "model/account.h"
#include "model/key.h"
#include "replica/engine.h"
#include "replica/service/service.h"
#include "storage/code_reuse.h"

#include <string.h>

/* Read numbers, prefixes and ranges. @param list may be NULL.
 * @return false: the call is refused. */
static bool
read_numbers(
    struct subject_index *out, struct http_call *call, const json_t *list, const char *field)
{
	struct range range;

	if (list != NULL && json_array_size(list) == 0)
		return http_refuse(
		    call, 400, ERROR_CODE_FORMAT, field, "expected a list with some numbers");
	for (size_t i = 0; i < json_array_size(list); i++) {
		const char *text = json_string_value(json_array_get(list, i));
		if (!http_read_range(call, text != NULL ? text : "", field, &range))
			return false;
		if (out->n + range_size(range) > DAMAGE_NAMES_MAX)
			return http_refuse(call, 400, ERROR_CODE_TOO_LARGE, field,
			    "more than %d numbers: give their prefixes instead", DAMAGE_NAMES_MAX);
		for (struct subject prefix; range_next(&range, &prefix);) {
			prefix.is_block = true;
			subject_index_add(
			    out, (struct subject_entry){ .key = subject_key(prefix) });
		}
	}
	subject_index_sort(out);
	return true;
}

/* Read comma-separated key names. An unknown name is refused, because a typo would otherwise look
 * like a key that has done nothing.
 * @return false: the call is refused. */
static bool
read_keys(struct stolen_keys *out, struct http_call *call, const char *text)
{
	struct owner owner;
	struct dname name;
	struct node node;

	do {
		const size_t len = strcspn(text, ",");
		if (dname_parse(&name, text, len, NULL) != OK || key_owner(&owner, &name) != OK)
			return http_refuse(call, 400, ERROR_CODE_FORMAT, "/key",
			    "expected the name of a key, or several with commas between them");
		const enum status status = store_get(
		    engine_store(call->service->engine), owner_blob(&owner), &call->arena, &node);
		if (status != OK)
			return http_fail(call, status, NULL);
		if (node.rrsets.len == 0)
			return http_refuse(call, 404, ERROR_CODE_NOT_FOUND, "/key",
			    "there has never been a key '%.*s': check its name", (int)len, text);
		stolen_keys_add(out, &name);
		text += len;
	} while (*text++ == ',');
	return true;
}

/* Read the body and the parameters of the call.
 * @param confirmed out: the id of the plan that the client confirms, if there is one.
 * @return false: the call is refused. */
static bool
read_call(struct restore *job, const char **confirmed)
{
	struct http_call *call = job->call;
	struct damage *damage = &job->damage;
	json_t *only = NULL;
	json_t *except = NULL;
	struct period period;
	const char *keys;
	const char *since;

	if (call->actor.role != ROLE_AUTHORITY)
		return http_refuse(call, 403, ERROR_CODE_NOT_AUTHORIZED, "/key",
		    "only the authority undoes all that a key did: revoke the key, and ask the "
		    "authority");
	if (!http_unpack(call, "{ss,ss,s?o,s?o,s?s!}", "key", &keys, "since", &since, "numbers",
		&only, "except", &except, "confirm", confirmed) ||
	    !http_parameter_flag(call, "force", &job->is_forced) ||
	    !read_numbers(&damage->only, call, only, "/numbers") ||
	    !read_numbers(&damage->except, call, except, "/except"))
		return false;
	if (job->is_forced && only == NULL)
		return http_refuse(call, 400, ERROR_CODE_FORMAT, NULL,
		    "a forced undo takes numbers from their present holders: name those "
		    "numbers");
	struct reason why;
	if (!date_spelling_read_period(&period, since, &why))
		return http_refuse(call, 400, ERROR_CODE_FORMAT, "/since", "%s", why.text);
	damage->since_ms = period.first_ms;
	const uint64_t last = service_history_last(call->service);
	damage->last = *confirmed != NULL ? plan_id_slot(*confirmed) : last;
	if (damage->last == 0 || damage->last > last)
		return http_refuse(call, 400, ERROR_CODE_FORMAT, "/confirm",
		    "expected the id of this undo's plan: leave it out to get the plan");
	return read_keys(&damage->keys, call, keys);
}

/* Demand force for a name if it would get back records of a carrier whose code has been given out
 * again since the theft (rules/history/reused_code_rule.h).
 * @param reused caches for each code whether that has happened. */
static enum status
mark_if_reused(struct restore *job, struct damaged *name, json_t *reused)
{
	struct store *store = engine_store(job->call->service->engine);
	struct code_reuse reuse;
	enum status status = OK;
	char text[OCN_TEXT];
	struct blob ocn;

	for (const struct damage_piece *piece = name->pieces; piece != NULL && status == OK;
	    piece = piece->next) {
		if (!account_find(&ocn, damage_piece_net(piece).removed))
			continue;
		if (json_object_get(reused, ocn_copy(text, ocn)) == NULL) {
			status = code_reuse_find(&reuse, store, text, job->damage.first);
			json_object_set_new(reused, text, json_boolean(reuse.slot != 0));
		}
		if (json_is_true(json_object_get(reused, text)))
			name->needs_force = "its earlier carrier has been removed and added again";
	}
	return status;
}

/* @return false: the call is refused. */
static bool
find_damage(struct restore *job)
{
	struct http_call *call = job->call;

	enum status status = damage_find(&job->damage);
	if (status == ERR_NOT_FOUND)
		return http_refuse(call, 409, ERROR_CODE_UNDO, "/since",
		    "the key's first changes are older than the retention period, or than a "
		    "restored backup: give a later time");
	if (status == ERR_TOO_LONG)
		return http_refuse(call, 409, ERROR_CODE_UNDO, NULL,
		    "the key has changed more than %d names: undo one prefix at a time",
		    DAMAGE_NAMES_MAX);
	if (status != OK)
		return http_fail(call, status, NULL);
	if (job->damage.first == 0)
		return http_refuse(call, 404, ERROR_CODE_NOT_FOUND, "/key",
		    "found no action of this key since then: check its name and the time");
	job->names = damage_list(&job->damage, &job->n_names);
	json_t *reused = json_object();
	for (size_t i = 0; i < job->n_names && status == OK; i++)
		status = mark_if_reused(job, job->names[i], reused);
	json_decref(reused);
	return status == OK || http_fail(call, status, NULL);
}

static void
report_keys(struct restore *job)
{
	const char *name;
	json_t *unused;

	json_object_foreach(job->damage.keys.working, name, unused)
	    restore_fail(job, NULL, warning_code_id(WARNING_CODE_NOT_REVERTED),
		"the key %s was made or rotated with a stolen key, and still works: unless you "
		"trust it, revoke it and repeat the undo",
		name);
	json_object_foreach(job->damage.keys.replaced, name, unused) restore_warn(job, NULL,
	    WARNING_CODE_NOT_REVERTED,
	    "the key %s was revoked and replaced: to revert the new key's work too, give a time "
	    "after the revocation",
	    name);
}

static json_t *
describe_totals(const struct restore *job)
{
	const struct restore_totals *totals = &job->totals;
	json_t *keys = json_array();
	const char *name;
	json_t *unused;

	json_object_foreach(job->damage.actors, name, unused)
	    json_array_append_new(keys, json_string(name));
	return json_pack("{so sI sI sI sI sI}", "keys", keys, "assignments_ended",
	    (json_int_t)totals->n_assignments, "ports_reversed", (json_int_t)totals->n_ports,
	    "releases_reversed", (json_int_t)totals->n_releases, "subscribers_restored",
	    (json_int_t)totals->n_subscribers, "left_out", (json_int_t)totals->n_left_out);
}

static void
write_result(const struct restore *job, bool is_allowed)
{
	const struct restore_totals *totals = &job->totals;
	struct http_call *call = job->call;
	const bool is_applied = is_allowed && !call->is_dry_run;
	const uint64_t n_refused = job->n_errors + (is_applied ? 0 : totals->n_kept);

	json_t *result = json_pack("{ss sb si sI si si sI sI so*}", "type", "result", "ok",
	    n_refused == 0 && (is_allowed || call->is_dry_run), "added", 0, "changed",
	    (json_int_t)job->n_restored, "removed", 0, "unchanged", 0, "refused",
	    (json_int_t)n_refused, "slot", (json_int_t)call->slot, "action_id",
	    http_action_id(call));
	json_object_update_new(result,
	    json_pack("{sb sI ss s{sI sI sI} so}", "stopped", !is_allowed, "affected",
		(json_int_t)job->guard.n_affected, "plan_id", job->guard.plan_id, "planned",
		"added", (json_int_t)totals->n_added, "changed", (json_int_t)totals->n_changed,
		"removed", (json_int_t)totals->n_removed, "restore", describe_totals(job)));
	http_stream_json(call, result);
}

static void
run(struct restore *job, const char *confirmed)
{
	struct http_call *call = job->call;
	bool is_allowed = false;
	struct reason why;

	http_stream_begin(call, "application/x-ndjson");
	/* A client that confirms a plan has already seen it, so send the plan again only if the id
	 * does not match. */
	if (confirmed != NULL && !call->is_dry_run) {
		restore_plan(job, false);
		is_allowed = guard_allows(&job->guard, confirmed, &why);
	}
	if (!is_allowed) {
		restore_plan(job, true);
		is_allowed = guard_allows(&job->guard, confirmed, &why);
	}
	report_keys(job);
	if (!call->is_dry_run && !is_allowed) {
		http_stream_json(call,
		    json_pack("{ss ss ss}", "type", "error", "code",
			error_code_id(ERROR_CODE_UNCONFIRMED), "detail", why.text));
	} else if (!call->is_dry_run) {
		restore_report_kept(job);
		if (!restore_send(job))
			return;
	}
	write_result(job, is_allowed);
}

void
http_restore(struct http_call *call)
{
	struct restore job = { .call = call, .apex = call->serving->apex };
	const char *confirmed = NULL;

	damage_init(&job.damage, call);
	if (read_call(&job, &confirmed) && http_action_begin(call) && find_damage(&job))
		run(&job, confirmed);
	damage_fini(&job.damage);
}

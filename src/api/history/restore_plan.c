/*
 * Makes the plan of an undo by key, which identifiers call "restore" (restore.h). It decides which
 * names are reverted, and describes each change in one JSON *line*, in the same format as the plan
 * of `e164ctl import --sheet`. A line has *flags* if the change may harm a subscriber, or discard
 * the work of somebody other than the thief.
 *
 * A name is *left out* if the client's filters exclude it. A *secret* is a PIN, port code or port
 * order.
 */
#include "api/history/restore.h"

#include "api/history/restore_values.h"
#include "api/history/setting_values.h"
#include "base/rfc3339.h"
#include "http/warning.h"
#include "import/plan_run.h"
#include "model/key.h"
#include "rules/history/restore_rule.h"

#include <string.h>

/* --- decisions */

/* Set needs_force for each name that is risky to revert, because that could stop legitimate calls,
 * or remove somebody else's lock or freeze. */
static void
mark_risky_names(struct restore *job)
{
	/* The last newly allocated block that was seen, not counting those inside another new
	 * block. The names are sorted, so its routing table entries follow it. */
	struct tn block = { 0 };

	for (size_t i = 0; i < job->n_names; i++) {
		struct damaged *name = job->names[i];
		const struct name_class class = name_classify(name->owner);
		const bool is_in_block = tn_count(block) > 0 && tn_is_prefix(block, class.tn);
		const bool is_new = damage_is_newly_held(name) && class.kind != NAME_ENTRY;

		if (class.kind == NAME_BLOCK && name->since.is_allocated) {
			name->needs_force = "a new block that may route calls";
			block = is_in_block ? block : class.tn;
		} else if (class.kind == NAME_ENTRY && is_in_block) {
			name->needs_force = "an entry of a new block";
		} else if (is_new && name->since.is_extended) {
			name->needs_force = "a new assignment with somebody else's extensions";
		} else if (is_new && name->since.locks != 0) {
			name->needs_force = "a new assignment with somebody else's lock or freeze";
		}
	}
}

bool
restore_reverts(const struct restore *job, const struct damaged *name)
{
	if (name->pieces == NULL || name->is_left_out || name->slot > job->damage.last ||
	    owner_scope(name->owner) != SCOPE_PUBLIC)
		return false;
	const struct damaged *number = name->since.number;
	if (number != NULL)
		return number->since.first <= name->since.first && restore_reverts(job, number);
	return job->is_forced || (name->moved_ms == 0 && name->needs_force == NULL);
}

unsigned
restore_flags(const struct restore *job, const struct damaged *name)
{
	if (!restore_reverts(job, name))
		return name->secrets;
	const bool ages = name->since.is_allocated && damage_is_newly_held(name);
	return name->secrets | name->since.secrets | name->since.locks |
	    (ages ? RESTORE_RELEASE : 0u);
}

/* Whether a name differs in a way that the plan can show. Changes of keys and secrets cannot be
 * shown. */
static bool
differs(const struct restore *job, const struct damaged *name)
{
	if (name->since.number != NULL) /* an extension that the thief has not touched */
		return restore_reverts(job, name);
	if (name->pieces == NULL || owner_scope(name->owner) == SCOPE_PUBLIC)
		return name->pieces != NULL;
	json_t *changes = restore_changes(name);
	const bool has_changes = json_object_size(changes) > 0;
	json_decref(changes);
	return has_changes;
}

/* Say why a name cannot be reverted, or only with force. @return false if there is no obstacle. */
static bool
find_obstacle(struct reason *out, const struct damaged *name)
{
	char time[RFC3339_TEXT];

	if (owner_scope(name->owner) != SCOPE_PUBLIC)
		reason_set(out, "an undo cannot revert this setting, so change it back by hand");
	else if (name->moved_ms != 0)
		reason_set(out, "%s by somebody else at %s", history_event_name(name->move),
		    rfc3339_format(time, name->moved_ms));
	else
		reason_set(out, "%s", name->needs_force != NULL ? name->needs_force : "");
	return out->text[0] != '\0';
}

/* --- errors and warnings */

/* Format a name for people, such as "+1201555* in the routing table of 1510". */
static const char *
title_of(struct reason *out, const struct restore *job, struct blob owner)
{
	const struct name_class class = name_classify(owner);
	char text[NAME_TEXT_MAX];

	if (class.kind == NAME_ENTRY)
		reason_set(out, "%s in the routing table of %s",
		    subject_format(text, subject_of(owner)), class.ocn);
	else if (name_has_numbering(class.kind))
		reason_set(out, "%s", subject_format(text, subject_of(owner)));
	else if (class.kind == NAME_OCN || class.kind == NAME_POOL)
		reason_set(out, "%s %s", class.kind == NAME_OCN ? "carrier" : "pool",
		    setting_format(text, owner, &job->apex));
	else
		reason_set(out, "%s", owner_format(text, sizeof text, owner, &job->apex));
	return out->text;
}

static void
write_problem(struct restore *job, const struct damaged *name, const char *type, const char *code,
    struct reason text)
{
	json_t *line = json_pack("{ss ss}", "type", type, "code", code);
	struct reason detail = text;
	struct reason title;

	if (name != NULL && damage_kind_of(name->owner) != DAMAGE_SETTING)
		json_object_set_new(line, "number", http_subject(subject_of(name->owner)));
	if (name != NULL)
		reason_set(&detail, "%s: %s", title_of(&title, job, name->owner), text.text);
	json_object_set_new(line, "detail", http_string(detail.text, strlen(detail.text)));
	http_stream_json(job->call, line);
}

void
restore_fail(
    struct restore *job, const struct damaged *name, const char *code, const char *format, ...)
{
	struct reason text;
	va_list args;

	va_start(args, format);
	reason_vset(&text, format, args);
	va_end(args);
	write_problem(job, name, "error", code, text);
	job->n_errors++;
}

void
restore_warn(struct restore *job, const struct damaged *name, enum warning_code code,
    const char *format, ...)
{
	struct reason text;
	va_list args;

	va_start(args, format);
	reason_vset(&text, format, args);
	va_end(args);
	write_problem(job, name, "warning", warning_code_id(code), text);
}

void
restore_report_kept(struct restore *job)
{
	struct reason why;

	for (size_t i = 0; i < job->n_names; i++) {
		const struct damaged *name = job->names[i];
		const enum warning_code code =
		    name->moved_ms != 0 ? WARNING_CODE_MOVED_SINCE : WARNING_CODE_NOT_REVERTED;
		if (!name->is_left_out && !restore_reverts(job, name) && differs(job, name) &&
		    find_obstacle(&why, name))
			restore_fail(job, name, warning_code_id(code), "it stays: %s", why.text);
	}
	if (job->damage.has_missed_secrets)
		restore_fail(job, NULL, error_code_id(ERROR_CODE_TOO_LARGE),
		    "the numbers that you have left out have too many PINs, port codes and "
		    "orders of the stolen keys to void them all: run the undo for each of their "
		    "prefixes too");
}

/* For a name that has no line in the plan, warn of the harm that the undo does not repair. */
static void
warn_of_name(struct restore *job, const struct damaged *name)
{
	const struct name_change net = damage_at(name, name->owner);
	struct key_record before;
	struct key_record now;
	char text[NAME_TEXT_MAX];
	struct dname key;

	if (key_name(&key, name->owner) && key_read(&before, net.removed) == OK &&
	    key_read(&now, net.added) == OK && before.state == KEY_ACTIVE &&
	    now.state != KEY_ACTIVE &&
	    json_object_get(job->damage.actors, key_format(text, &key)) == NULL)
		restore_warn(job, NULL, WARNING_CODE_NOT_REVERTED,
		    "the key %s no longer works: if it is needed, add it again", text);
	if (name->has_lost_pin)
		restore_warn(job, name, WARNING_CODE_NOT_REVERTED,
		    "it has lost its PIN or port code: issue a new one");
	/* The thief has put the earlier records back, and so has wiped out somebody else's
	 * change. */
	if (name->pieces == NULL && name->other_ms != 0)
		restore_warn(job, name, WARNING_CODE_NOT_REVERTED,
		    "it was already reverted, so somebody else's change at %s IS LOST",
		    rfc3339_format(text, name->other_ms));
}

static void
warn_of_orders(struct restore *job)
{
	const char *id;
	json_t *order;

	json_object_foreach(job->damage.orders, id, order)
	{
		const enum event_kind kind =
		    (enum event_kind)json_integer_value(json_array_get(order, 1));
		restore_warn(job, NULL, WARNING_CODE_NOT_REVERTED,
		    "the port order %s for %s was %s with a stolen key: tell the gaining carrier",
		    id, json_string_value(json_array_get(order, 0)),
		    history_event_name(kind) + strlen("port-"));
	}
}

/* --- the line of a name */

/* Append a remark to a line's `detail`. @param flag for the line's `flags`, or NULL. */
static void
remark(json_t *line, const char *flag, const char *text)
{
	const char *earlier = json_string_value(json_object_get(line, "detail"));

	json_object_set_new(line, "detail",
	    earlier != NULL ? json_sprintf("%s; %s", earlier, text) : json_string(text));
	if (flag == NULL)
		return;
	json_object_update_missing_new(line, json_pack("{s[]}", "flags"));
	json_array_append_new(json_object_get(line, "flags"), json_string(flag));
}

/* Flag a line if the name loses a change that somebody other than the thief made. */
static void
flag_lost_work(json_t *line, const struct damaged *name)
{
	char time[RFC3339_TEXT];
	struct reason obstacle;
	struct reason text;

	if (name->pieces != NULL && find_obstacle(&obstacle, name)) {
		reason_set(&text, "%s, WHICH IS LOST", obstacle.text);
		remark(line, name->moved_ms != 0 ? "moved-since" : "forced", text.text);
	} else if (name->other_ms != 0) {
		reason_set(&text, "changed by somebody else at %s, WHICH IS LOST",
		    rfc3339_format(time, name->other_ms));
		remark(line, "changed-since", text.text);
	}
}

/* Flag a line if the number may have a new subscriber, or if the undo brings back subscriber data
 * that was erased.
 * @return whether the undo puts any subscriber data back. */
static bool
flag_subscriber(json_t *line, const struct damaged *name)
{
	json_t *changes = restore_subscriber_changes(name);
	const json_t *assignees = json_object_get(changes, attribute_name(ATTRIBUTE_ASSIGNEE));
	bool is_put_back = false;
	bool was_erased = false;
	const char *field;
	json_t *pair;

	json_object_foreach(changes, field, pair)
	{
		is_put_back |= !json_is_null(json_array_get(pair, 1));
		was_erased |= json_is_null(json_array_get(pair, 0));
	}
	if (name->is_reassigned)
		remark(line, "new-subscriber",
		    "released and taken again, so it MAY HAVE A NEW SUBSCRIBER");
	else if (json_is_string(json_array_get(assignees, 0)) &&
	    json_is_string(json_array_get(assignees, 1)))
		remark(line, "new-subscriber", "it MAY HAVE A NEW SUBSCRIBER");
	if (was_erased)
		remark(line, "erased-data", "ERASED SUBSCRIBER DATA RETURNS");
	json_decref(changes);
	return is_put_back;
}

/* Describe a name that the undo reverts, and add it to the totals.
 * @return the line's `code`: "added", "changed" or "removed". */
static const char *
describe_reverted(json_t *line, struct restore *job, const struct damaged *name)
{
	const struct name_change net = damage_at(name, name->owner);
	const bool is_number = name_classify(name->owner).kind == NAME_NUMBER;
	const bool is_new = damage_is_newly_held(name);
	struct restore_totals *totals = &job->totals;
	struct blob value;
	const bool is_new_carrier = name_classify(name->owner).kind == NAME_OCN &&
	    net.removed.len == 0 && attribute_in(net.added, ATTRIBUTE_NAME, &value);

	if ((restore_flags(job, name) & RESTORE_RELEASE) != 0)
		remark(line, NULL, "release: it gets no more calls");
	if (name->since.locks != 0 && !is_new)
		remark(line, NULL, "its lock or freeze stays");
	if (is_new_carrier)
		remark(line, NULL, "remove it, unless it is still in use");
	flag_lost_work(line, name);
	totals->n_subscribers += is_number && flag_subscriber(line, name);
	totals->n_assignments += is_number && is_new;
	totals->n_ports += name->since.is_ported;
	totals->n_releases += name->since.is_released;
	if (is_new || is_new_carrier) {
		totals->n_removed++;
		return "removed";
	}
	if (attribute_in(net.removed, ATTRIBUTE_OCN, &value) &&
	    !attribute_in(net.added, ATTRIBUTE_OCN, &value)) {
		totals->n_added++;
		return "added";
	}
	totals->n_changed++;
	return "changed";
}

static void
describe_secrets(json_t *line, const struct damaged *name, unsigned flags)
{
	json_t *loses = json_array();

	if ((flags & RESTORE_PIN) != 0)
		json_array_append_new(loses, json_string("PIN"));
	if ((flags & RESTORE_CODE) != 0)
		json_array_append_new(loses, json_string("port code"));
	if ((flags & RESTORE_ORDER) != 0)
		json_array_append_new(loses, json_string("port order"));
	if (json_array_size(loses) > 0)
		json_object_set(line, "loses", loses);
	json_decref(loses);
	if (name->has_lost_pin || (flags & name->since.secrets) != 0)
		remark(line, NULL, "it needs a new PIN or port code");
}

/* Make the line for a name that differs from its earlier state, or has a secret of the thief's. The
 * caller adds the member `number`. */
static json_t *
describe(struct restore *job, const struct damaged *name)
{
	const struct name_class class = name_classify(name->owner);
	json_t *line = json_pack("{ss so ss*}", "type", "difference", "changes",
	    name->is_left_out ? json_object() : restore_changes(name), "table",
	    class.kind == NAME_ENTRY ? class.ocn : NULL);
	const char *code = "changed";
	struct reason obstacle;

	if (restore_reverts(job, name)) {
		code = describe_reverted(line, job, name);
	} else if (name->is_left_out) {
		remark(line, NULL, "left out, so its values stay");
		job->totals.n_changed++;
	} else if (name->pieces != NULL && find_obstacle(&obstacle, name)) {
		remark(line, name->moved_ms != 0 ? "moved-since" : NULL, obstacle.text);
		job->totals.n_kept++;
		code = "kept";
	} else {
		flag_lost_work(line, name);
		job->totals.n_changed++;
	}
	describe_secrets(line, name, restore_flags(job, name));
	json_object_set_new(line, "code", json_string(code));
	return line;
}

/* --- the plan */

/* Write a line to the stream if is_shown. @param line may be NULL; it is consumed. */
static void
show(struct restore *job, json_t *line, bool is_shown)
{
	if (line != NULL && is_shown)
		http_stream_json(job->call, line);
	else
		json_decref(line);
}

/* Add the line of a name to the plan. Equal lines of consecutive numbers are merged into one.
 * @return a line that is ready to be sent, or NULL. */
static json_t *
add_line(struct restore *job, struct plan_run *run, const struct damaged *name)
{
	const bool is_setting = damage_kind_of(name->owner) == DAMAGE_SETTING;
	json_t *line = describe(job, name);
	struct reason title;

	if (is_setting)
		json_object_set_new(
		    line, "number", json_string(title_of(&title, job, name->owner)));
	guard_note_line(&job->guard, subject_of(name->owner), line,
	    restore_reverts(job, name) || name->secrets != 0);
	return is_setting ? line : plan_run_add(run, subject_of(name->owner), line);
}

void
restore_plan(struct restore *job, bool is_shown)
{
	struct plan_run run = { .members = NULL };

	job->guard = (struct guard){ .slot = job->damage.last };
	job->totals = (struct restore_totals){ .n_kept = 0 };
	mark_risky_names(job);
	for (size_t i = 0; i < job->n_names && !http_is_canceled(job->call); i++) {
		const struct damaged *name = job->names[i];
		const bool is_different = differs(job, name);
		if (name->secrets != 0 || (is_different && !name->is_left_out))
			show(job, add_line(job, &run, name), is_shown);
		else if (is_shown && !name->is_left_out)
			warn_of_name(job, name);
		if (!is_different || !name->is_left_out)
			continue;
		job->totals.n_left_out++;
		/* Warn of a left-out default route, routing table entry or block, because it can
		 * still divert the calls of the reverted numbers. A left-out number needs no
		 * warning. */
		if (is_shown && name_classify(name->owner).kind != NAME_NUMBER)
			restore_warn(job, name, WARNING_CODE_NOT_REVERTED,
			    "a stolen key has changed it too, but you have left it out");
	}
	show(job, plan_run_end(&run), is_shown);
	if (job->guard.n_affected > 0)
		guard_object(&job->guard, "undoing a key's changes also reverts honest work");
	if (is_shown)
		warn_of_orders(job);
	if (is_shown && job->damage.has_more_left_out)
		restore_warn(job, NULL, WARNING_CODE_NOT_REVERTED,
		    "you have left out too many names to count them all");
}

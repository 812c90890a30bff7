/*
 * Writes the progress stream of an import, one JSON object a line. Lines are queued and written
 * later, because the import must not wait for a slow client while it holds a version of the zone.
 *
 * A step has the changes that the import sends for one name. Similar errors form a group, of which
 * at most IMPORT_LINES_PER_KIND_MAX are listed.
 */
#include "import/import.h"

#include "base/check.h"
#include "base/sys/clock.h"
#include "http/warning.h"
#include "replica/intake/update_report.h"

#include <inttypes.h>
#include <string.h>

enum { PROGRESS_MS = 200 }; /* between two progress lines */

static const char no_temporary_file[] =
    "the registrar cannot write a temporary file: its disk may be full";

static json_t *
with_position(json_t *line, struct position at)
{
	if (at.line > 0)
		json_object_update_new(line,
		    json_pack(
			"{sI sI}", "line", (json_int_t)at.line, "column", (json_int_t)at.column));
	return line;
}

static json_t *
make_line(const struct import *import, enum import_line type, const struct row *row,
    const char *code, const char *detail)
{
	static const char *const types[] = {
		[LINE_ERROR] = "error", [LINE_WARNING] = "warning", [LINE_DIFFERENCE] = "difference"
	};
	char number[NAME_TEXT_MAX];

	return json_pack("{ss ss* ss so}", "type", types[type], "number",
	    row == NULL ? NULL : owner_describe(number, row->name, &import->apex), "code", code,
	    "detail", http_string(detail, strlen(detail)));
}

/* Find the group of an error, or begin one. Errors are grouped by the lowercase letters of their
 * text, outside quotes.
 * @return NULL if a new group is needed, but no more errors can be listed. */
static struct error_group *
group_of(struct import *import, const char *detail, uint64_t line)
{
	char kind[REASON_CAP];
	bool is_quoted = false;
	size_t len = 0;

	for (const char *c = detail; *c != '\0'; c++) {
		if (is_quoted)
			is_quoted = *c != '\'' || strchr(":, ", c[1]) == NULL;
		else if (*c == '\'')
			is_quoted = c == detail || c[-1] == ' ';
		else if (*c >= 'a' && *c <= 'z')
			kind[len++] = *c;
	}
	const json_t *known = json_object_getn(import->error_kinds, kind, len);
	if (known != NULL)
		return &import->error_groups[json_integer_value(known)];
	if (import->n_listed_errors >= IMPORT_LINES_MAX)
		return NULL;
	const size_t index = json_object_size(import->error_kinds);
	ensure(index <= import->n_listed_errors); /* each group has a listed error */
	json_object_setn_new(import->error_kinds, kind, len, json_integer((json_int_t)index));
	import->error_groups[index] =
	    (struct error_group){ .first_line = line, .n_allowed = IMPORT_LINES_PER_KIND_MAX };
	return &import->error_groups[index];
}

/* Decide whether to list an error at a line of the file. An error beyond the limits is counted as
 * omitted. One that repeats the group's last line is dropped, because all numbers of a range share
 * a line, and one error stands for them all.
 * @param group the result of group_of. */
static bool
should_list_error(struct import *import, struct error_group *group, uint64_t line)
{
	if (group == NULL) {
		import->n_omitted_errors++;
		return false;
	}
	if (group->last_line == line)
		return false;
	group->last_line = line;
	if (group->n_allowed == 0 || import->n_listed_errors >= IMPORT_LINES_MAX) {
		group->n_omitted++;
		return false;
	}
	group->n_allowed--;
	return true;
}

json_t *
import_report(struct import *import, enum import_line type, const struct row *row,
    struct position at, const char *code, const char *format, ...)
{
	struct error_group *group = NULL;
	struct reason detail;
	va_list args;

	if (++import->n_lines[type] > IMPORT_LINES_MAX && type == LINE_DIFFERENCE &&
	    !import_kind_is_complete(import->options.kind))
		return NULL;
	va_start(args, format);
	reason_vset(&detail, format, args);
	va_end(args);
	if (type == LINE_ERROR && at.line > 0) {
		group = group_of(import, detail.text, at.line);
		if (!should_list_error(import, group, at.line))
			return NULL;
	}
	import->n_listed_errors += type == LINE_ERROR;
	json_t *line = with_position(make_line(import, type, row, code, detail.text), at);
	if (group != NULL)
		json_object_set_new(line, "group", json_integer(group - import->error_groups));
	json_array_append_new(import->lines, line);
	return line;
}

void
import_omit_alike(struct import *import, const json_t *line)
{
	const json_t *group = json_object_get(line, "group");

	if (group != NULL)
		import->error_groups[json_integer_value(group)].n_allowed = 0;
}

/* Return the position in the file from which a step's change with the index `change` comes.
 * Prerequisites do not count as changes. */
static struct position
step_position(const struct row *step, size_t change)
{
	for (size_t i = 0; i < step->n; i++) {
		if (owner_scope(step->records[i].rr.owner) != SCOPE_UPDATE_ONLY && change-- == 0)
			return step->records[i].at;
	}
	return step->at;
}

void
import_report_warning(struct import *import, const struct row *row, const struct warning *warning)
{
	struct position at = { 0, 0 };

	import->warning_counts[warning->code] += warning_weight(warning);
	if (++import->n_lines[LINE_WARNING] > IMPORT_LINES_MAX)
		return;
	if (row != NULL)
		at = step_position(row, warning->change);
	json_array_append_new(import->lines, with_position(http_warning_line(warning), at));
}

void
import_warn(
    struct import *import, const struct row *row, enum warning_code code, const char *format, ...)
{
	struct warning warning = { .code = code, .change = SIZE_MAX };
	va_list args;

	if (row != NULL)
		warning.subject = subject_at(row->name);
	va_start(args, format);
	reason_vset(&warning.reason, format, args);
	va_end(args);
	import_report_warning(import, row, &warning);
}

bool
import_omits_warning(struct import *import, enum warning_code code, unsigned max)
{
	if (import->warning_counts[code] < max)
		return false;
	import->warning_counts[code]++;
	return true;
}

static json_t *
describe_warning_counts(const struct import *import)
{
	json_t *out = json_object();

	for (enum warning_code code = 0; code < WARNING_CODE_COUNT; code++) {
		if (import->warning_counts[code] > 0)
			json_object_set_new(out, warning_code_id(code),
			    json_integer((json_int_t)import->warning_counts[code]));
	}
	return out;
}

json_t *
import_refuse(struct import *import, const struct row *row, struct position at,
    enum error_code error_code, const char *text)
{
	import->counts[EFFECT_REFUSED]++;
	/* In a registry without carriers, suggest importing the file as a sheet (a carrier's
	 * complete file). Only that mode creates a first carrier that the file does not name. */
	import->suits_sheet |= error_code == ERROR_CODE_NOT_ALLOCATED && import->has_no_carriers;
	if (row != NULL && row->spelling.len > 0)
		return import_report(import, LINE_ERROR, row, at, error_code_id(error_code),
		    "'%.*s': %s", (int)row->spelling.len, (const char *)row->spelling.data, text);
	return import_report(import, LINE_ERROR, row, at, error_code_id(error_code), "%s", text);
}

/* Say why a step was refused. The text names the step's number, because a row that has left the
 * file has no line to point to. */
static void
describe_refusal(struct reason *out, const struct import *import, const struct row *step,
    const struct outcome *outcome)
{
	const enum name_kind kind = name_classify(step->name).kind;
	const char *text = outcome->reason.text[0] != '\0' ? outcome->reason.text :
							     error_code_text(outcome->error_code);
	bool needs_name = tn_count(outcome->subject.tn) == 0 && name_has_numbering(kind);
	char name[NAME_TEXT_MAX];

	if (outcome->error_code == ERROR_CODE_PREREQ_RRSET_MISSING) {
		text = "it has changed during the import: run the import again";
		needs_name = true;
	} else if (outcome->error_code == ERROR_CODE_TOO_LARGE && needs_name &&
	    kind == NAME_NUMBER) {
		text = "too large for one change: if it has many extensions, release them first";
	}
	if (needs_name)
		reason_set(out, "%s: %s", owner_describe(name, step->name, &import->apex), text);
	else
		reason_set(out, "%s", text);
	if (outcome->error_code == ERROR_CODE_LENGTH && !outcome->subject.is_block)
		spelling_note_default_length(out, outcome->subject.tn, &import->call->dial_plan);
}

void
import_report_frozen(struct import *import, const struct row *block)
{
	import_count(import, EFFECT_REFUSED);
	import_report(import, LINE_DIFFERENCE, block, block->at, "kept",
	    "it stays, because a freeze of it or of a part would end: first freeze the numbers "
	    "that need it singly, and unfreeze the prefix");
}

void
import_refuse_step(struct import *import, const struct row *step, const struct outcome *outcome)
{
	struct reason why;

	describe_refusal(&why, import, step, outcome);
	http_advise(import_refuse(import, step, step_position(step, outcome->at),
			outcome->error_code, why.text),
	    outcome->advice);
	if (import->n_lines[LINE_ERROR] <= IMPORT_LINES_MAX)
		http_log_refusal(import->call, outcome->error_code, why.text);
}

const char *
import_effect_code(enum effect effect)
{
	static const char *const codes[] = { [EFFECT_ADD] = "added",
		[EFFECT_CHANGE] = "changed",
		[EFFECT_PORT] = "ported",
		[EFFECT_RELABEL] = "relabeled",
		[EFFECT_RELEASE] = "removed",
		[EFFECTS] = "changed" };

	require(effect != EFFECT_NONE && effect != EFFECT_REFUSED);
	return codes[effect];
}

void
import_report_change(
    struct import *import, const struct row *step, enum effect effect, json_t *changes)
{
	const struct name_class class = name_classify(step->name);
	const char *code = import_effect_code(effect);
	struct reason where = { "" };
	json_t *line = NULL;

	if (class.kind == NAME_ENTRY)
		reason_set(&where, " in the routing table of %s", class.ocn);
	if (effect != EFFECTS || json_object_size(changes) > 0)
		line = import_report(import, LINE_DIFFERENCE, step, step->at, code,
		    "it would be %s%s", code, where.text);
	if (line != NULL && changes != NULL)
		json_object_set(line, "changes", changes);
	json_decref(changes);
}

void
import_report_plan(struct import *import, struct position at, json_t *members)
{
	json_t *line = json_pack("{ss}", "type", "difference");

	json_object_update_new(line, members);
	json_array_append_new(import->lines, with_position(line, at));
}

void
import_check_guard(struct import *import)
{
	const struct import_options *options = &import->options;
	struct guard *guard = &import->guard;
	const struct position nowhere = { 0, 0 };
	struct reason why;

	if (options->max_affected != UINT64_MAX)
		guard->limit = options->max_affected;
	guard->hides_id = import->call->is_session;
	if (guard_allows(guard, options->confirm, &why))
		return;
	import->is_stopped = true;
	if (import_kind_is_complete(options->kind))
		import_report(import, LINE_ERROR, NULL, nowhere,
		    error_code_id(ERROR_CODE_UNCONFIRMED), "%s", why.text);
	else /* the only possible objection is an unknown carrier (planner_note_move) */
		http_advise(import_report(import, LINE_ERROR, NULL, nowhere,
				error_code_id(ERROR_CODE_UNKNOWN_OCN), "%s", guard->objection.text),
		    ADVICE_FORCE);
}

void
import_count(struct import *import, enum effect effect)
{
	if (effect == EFFECTS)
		return;
	import->counts[effect]++;
	import->n_done++;
}

bool
import_count_not_due(struct import *import)
{
	import_count(import, EFFECT_NONE);
	import->n_not_due++;
	return import->call->is_dry_run &&
	    !import_omits_warning(import, WARNING_CODE_NOT_DUE, IMPORT_LINES_PER_KIND_MAX);
}

bool
import_seal(struct import *import, struct spool *spool)
{
	if (!spool_seal(spool))
		import_interrupt(import, ERR_IO, no_temporary_file);
	return import_is_running(import);
}

void
import_interrupt(struct import *import, enum status status, const char *text)
{
	if (import->is_interrupted)
		return;
	import->is_interrupted = true;
	if (http_running_is_undone(import->call))
		text = "an undo of this import has stopped it";
	else if (text[0] == '\0')
		text = update_failure_text(status);
	json_array_append_new(import->lines,
	    json_pack("{ss ss so}", "type", "error", "code",
		error_code_id(status == ERR_NO_QUORUM ? ERROR_CODE_NOT_DECIDED : ERROR_CODE_FAILED),
		"detail", http_string(text, strlen(text))));
}

/* Write a line, which is consumed. */
static void
write_line(struct import *import, json_t *line)
{
	if (!http_stream_json(import->call, line))
		import->is_interrupted = true;
}

void
import_flush(struct import *import, bool is_urgent)
{
	const uint64_t now_ms = clock_mono_ms();

	if (http_is_canceled(import->call))
		import_interrupt(import, ERR_CLOSED, "");
	if (import->next_progress_ms == 0)
		import->next_progress_ms = now_ms + PROGRESS_MS;
	if (now_ms < import->next_progress_ms && !is_urgent)
		return;
	import->next_progress_ms = now_ms + PROGRESS_MS;
	write_line(import,
	    json_pack("{ss so* sI sI}", "type", "progress", "action_id",
		http_action_id(import->call), "done", (json_int_t)import->n_done, "total",
		(json_int_t)import->n_total));
	for (size_t i = 0; i < json_array_size(import->lines); i++)
		write_line(import, json_incref(json_array_get(import->lines, i)));
	json_array_clear(import->lines);
}

/* Return the members that the result has only for a sync or sheet, the two kinds of import whose
 * plan may need a confirmation. */
static json_t *
describe_plan(const struct import *import)
{
	const struct guard *guard = &import->guard;
	const uint64_t *planned = import->planned;
	json_t *totals = NULL;

	if (import->options.kind == IMPORT_SHEET)
		totals = json_pack("{sI sI sI}", "added", (json_int_t)planned[EFFECT_ADD],
		    "changed", (json_int_t)planned[EFFECT_CHANGE], "removed",
		    (json_int_t)planned[EFFECT_RELEASE]);
	return json_pack("{sI ss* so*}", "affected", (json_int_t)guard->n_affected, "plan_id",
	    guard->plan_id[0] != '\0' ? guard->plan_id : NULL, "planned", totals);
}

void
import_note_names(struct import *import)
{
	for (size_t i = 0; i < import->names.n; i++) {
		const bool is_block = subject_key_is_block(import->names.entries[i].key);
		import->names_blocks |= is_block;
		import->names_numbers |= !is_block;
	}
}

/* Return the result's member `file_has`. The counts do not tell numbers and blocks apart. */
static json_t *
describe_names(const struct import *import)
{
	return json_pack("[s* s*]", import->names_numbers ? "numbers" : NULL,
	    import->names_blocks ? "blocks" : NULL);
}

/* Say how many errors were not listed. */
static void
report_omitted(struct import *import)
{
	const char *code = error_code_id(ERROR_CODE_FORMAT);
	const struct position nowhere = { 0, 0 };

	for (size_t i = 0; i < json_object_size(import->error_kinds); i++) {
		const struct error_group *group = &import->error_groups[i];
		if (group->n_omitted == 0)
			continue;
		/* The registrar cannot name a line of a zone file in a message, because only the
		 * client can interpret those line numbers. */
		if (import->options.is_raw) {
			import->n_omitted_errors += group->n_omitted;
			continue;
		}
		json_t *line = import_report(import, LINE_ERROR, NULL, nowhere, code,
		    "%" PRIu64 " more error%s like the one in line %" PRIu64, group->n_omitted,
		    group->n_omitted == 1 ? "" : "s", group->first_line);
		json_object_update_new(line,
		    json_pack("{sI sI}", "group", (json_int_t)i, "omitted",
			(json_int_t)group->n_omitted));
	}
	if (import->n_omitted_errors > 0)
		import_report(import, LINE_ERROR, NULL, nowhere, code,
		    "more errors like those above: %" PRIu64, import->n_omitted_errors);
}

void
import_finish(struct import *import)
{
	const uint64_t *counts = import->counts;

	if (!import->is_interrupted)
		report_omitted(import);
	import_flush(import, true);
	if (import->is_interrupted)
		return;
	json_t *result = json_pack("{ss sb sI sI sI sI sI sI sI sI sI sI so sI sb sO so*}", "type",
	    "result", "ok", import->n_lines[LINE_ERROR] + counts[EFFECT_REFUSED] == 0, "added",
	    (json_int_t)counts[EFFECT_ADD], "changed",
	    (json_int_t)(counts[EFFECT_CHANGE] + counts[EFFECT_PORT] + counts[EFFECT_RELABEL]),
	    "ported", (json_int_t)counts[EFFECT_PORT], "relabeled",
	    (json_int_t)counts[EFFECT_RELABEL], "removed", (json_int_t)counts[EFFECT_RELEASE],
	    "unchanged", (json_int_t)counts[EFFECT_NONE], "not_due", (json_int_t)import->n_not_due,
	    "refused", (json_int_t)counts[EFFECT_REFUSED], "unlisted",
	    (json_int_t)import->n_unlisted, "total_warnings",
	    (json_int_t)import->n_lines[LINE_WARNING], "warning_counts",
	    describe_warning_counts(import), "slot", (json_int_t)import->slot, "stopped",
	    import->is_stopped, "new_carriers", import->new_carriers, "action_id",
	    http_action_id(import->call));
	if (import_kind_is_complete(import->options.kind))
		json_object_update_new(result, describe_plan(import));
	if (import->call->is_dry_run && !import->options.is_raw)
		json_object_set_new(result, "file_has", describe_names(import));
	if (import->csv.n_skipped > 0)
		json_object_set_new(
		    result, "skipped_lines", json_integer((json_int_t)import->csv.n_skipped));
	if (import_is_sync(import))
		json_object_set_new(
		    result, "given_back", json_integer((json_int_t)import->n_given_back));
	if (import->suits_sheet && import->options.kind == IMPORT_PLAIN &&
	    !import_is_by_carrier(import) && !import->csv.is_table)
		http_advise(result, ADVICE_SHEET);
	write_line(import, result);
}

/*
 * Renames all that a carrier has to its successor. Each batch is read from the
 * current zone and sent as one request, so memory is bounded, and a repeat
 * finds only what is left. A block goes in one request with its assignments
 * where they fit, because the rules otherwise copy its route to each of them.
 * It runs on the call's own thread.
 */
#include "api/routes.h"

#include "api/http/warning.h"
#include "base/sys/duration.h"
#include "dns/rdata.h"
#include "rules/numbering/holder.h"
#include "zone/walk.h"

#include <string.h>

enum {
	BATCH_NAMES = 1000, /* a batch then ends, unless it is inside a block */
	BATCH_NAMES_MAX = 12000,
	REFUSALS_MAX = 100,  /* in a row */
	WARNINGS_MAX = 1000, /* that are listed */
	BUSY_ATTEMPTS = 600,
	BUSY_PAUSE_MS = 50,
};

struct held_name {
	struct subject subject;
	uint32_t ttl; /* of its TXT records, which must not change */
};

struct merger {
	struct http_call *call;
	struct selection rest; /* the old carrier, from the next batch on */
	char successor[OCN_TEXT];
	struct rrset settings; /* the old carrier's TXT records, which name it */
	struct held_name names[BATCH_NAMES_MAX];
	size_t n_names;
	bool has_more;
	json_int_t n_total; /* an estimate */
	json_int_t n_renamed;
	json_int_t n_refused;
	json_int_t n_warnings;
	unsigned n_refusals; /* since the last accepted request */
};

/* --- reading */

/* Find the successor, and check the caller. @return false: it is refused. */
static bool
begin(struct merger *merger, const struct image_version *version)
{
	struct http_call *call = merger->call;
	const struct blob old = blob_of_text(call->args[0]);
	struct node carrier = { 0 };
	struct image_number name;
	struct numbers_walk walk;
	struct blob successor;

	if (version == NULL)
		return http_refuse_no_zone(call);
	if (ocn_is_valid(old)) {
		const struct owner owner = ocn_owner(old);
		image_get(version, owner_blob(&owner), &call->arena, &carrier);
	}
	if (!rrset_find(carrier.rrsets, TYPE_TXT, &merger->settings))
		return http_refuse(call, 404, ERROR_CODE_UNKNOWN_OCN, NULL,
		    "no carrier has the OCN %.40s", call->args[0]);
	if (!attribute_in(carrier.rrsets, ATTRIBUTE_SUCCESSOR, &successor) ||
	    !ocn_is_valid(successor) || blob_equal(successor, old))
		return http_refuse(call, 409, ERROR_CODE_UNKNOWN_OCN, NULL,
		    "%s has no successor: the authority must first set the carrier's successor",
		    call->args[0]);
	if (call->actor.role != ROLE_AUTHORITY && !blob_is(successor, call->actor.ocn))
		return http_refuse(call, 403, ERROR_CODE_NOT_AUTHORIZED, NULL,
		    "only its successor and the authority merge a carrier");
	ocn_copy(merger->rest.holder, old);
	ocn_copy(merger->successor, successor);
	numbers_begin(&walk, version, &merger->rest);
	while (numbers_find_next(&walk, &name))
		merger->n_total++;
	return true;
}

/* Read the next allocations and assignments. Sub-blocks and extensions go along
 * with them. */
static void
read_batch(struct merger *merger, const struct image_version *version)
{
	struct tn outermost = { 0 };
	struct image_number name;
	struct numbers_walk walk;
	struct arena arena;

	arena_init(&arena);
	merger->n_names = 0;
	numbers_begin(&walk, version, &merger->rest);
	while ((merger->has_more = numbers_find_next(&walk, &name))) {
		const struct owner owner = numbers_owner(name.tn, name.is_block);
		const bool is_inside = tn_count(outermost) > 0 && tn_is_prefix(outermost, name.tn);
		/* a walk cannot resume between N and N* */
		const bool may_end = tn_compare(merger->rest.from, name.tn) != 0;
		struct rrset texts;
		struct node node;
		merger->rest.from = name.tn;
		if (may_end && merger->n_names >= (is_inside ? BATCH_NAMES_MAX - 1 : BATCH_NAMES))
			break;
		if (!is_inside)
			outermost = name.tn;
		arena_reset(&arena);
		image_get(version, owner_blob(&owner), &arena, &node);
		const enum numbering_kind kind = numbering_in(node.rrsets, name.is_block).kind;
		if ((kind == NUMBERING_ALLOCATION || kind == NUMBERING_ASSIGNMENT) &&
		    rrset_find(node.rrsets, TYPE_TXT, &texts))
			merger->names[merger->n_names++] =
			    (struct held_name){ { name.tn, name.is_block }, texts.ttl };
	}
	arena_fini(&arena);
}

/* --- renaming */

static void
build_request(const struct merger *merger, const struct held_name *names, size_t n)
{
	struct http_call *call = merger->call;
	char from[sizeof "ocn=" + OCN_MAX];
	char to[sizeof from];

	snprintf(from, sizeof from, "ocn=%s", merger->rest.holder);
	snprintf(to, sizeof to, "ocn=%s", merger->successor);
	http_change_create(call);
	/* With another successor, the authority's request would be a port. */
	const struct owner carrier = ocn_owner(blob_of_text(merger->rest.holder));
	for (struct blob rest = merger->settings.rdatas, rdata; rrset_next_rdata(&rest, &rdata);)
		http_change_add(call, SECTION_PREREQ,
		    (struct request_rr){ owner_blob(&carrier), TYPE_TXT, CLASS_IN, 0, rdata });
	for (size_t i = 0; i < n; i++) {
		http_change_add_txt(call, SECTION_PREREQ,
		    subject_owner(names[i].subject, "_has", ""), CLASS_IN, 0, from);
		http_change_add_txt(call, SECTION_UPDATE, subject_owner(names[i].subject, "", ""),
		    CLASS_IN, names[i].ttl, to);
	}
}

/* Send one request, and report its warnings. @return whether it was
 * accepted. */
static bool
rename_together(struct merger *merger, const struct held_name *names, size_t n)
{
	struct http_call *call = merger->call;

	for (unsigned i = 0;; i++) {
		build_request(merger, names, n);
		if (http_change_decide(call))
			break;
		if (call->change->submission.status != ERR_BUSY || i == BUSY_ATTEMPTS ||
		    http_is_canceled(call))
			return false;
		duration_sleep(BUSY_PAUSE_MS);
	}
	const struct outcome *outcome = &call->change->submission.outcome;
	for (size_t i = 0; i < outcome->n_warnings; i++) {
		/* numbers that stay behind follow in the next request */
		if (outcome->warnings[i].code != WARNING_CODE_NUMBERS_STAY &&
		    merger->n_warnings++ < WARNINGS_MAX)
			(void)http_stream_json(call, http_warning_line(&outcome->warnings[i]));
	}
	merger->n_renamed += (json_int_t)n;
	merger->n_refusals = 0;
	return true;
}

static void
report_refusal(struct http_call *call)
{
	const struct update_answer *answer = &call->change->answer;
	const struct subject subject = call->change->submission.outcome.subject;
	char number[SUBJECT_TEXT];
	struct reason text;

	if (answer->error_code == ERROR_CODE_PREREQ_RRSET_MISSING)
		reason_set(&text, "%s has changed meanwhile: repeat the merger",
		    tn_count(subject.tn) > 0 ? subject_format(number, subject) : "the carrier");
	else
		reason_set(&text, "%s", answer->text);
	(void)http_stream_json(call,
	    json_pack("{ss,ss,so*,so}", "type", "error", "code", error_code_id(answer->error_code),
		"number", http_subject(subject), "detail",
		http_string(text.text, strlen(text.text))));
}

/* Rename names, except for those that the rules refuse. A request is halved if
 * it is too large, or to find the name at fault. @return false: give up. */
static bool
rename_names(struct merger *merger, struct held_name *names, size_t n)
{
	struct http_call *call = merger->call;

	while (n > 0 && !rename_together(merger, names, n)) {
		const struct subject refused = call->change->submission.outcome.subject;
		const bool is_too_large = call->change->answer.error_code == ERROR_CODE_TOO_LARGE;
		const bool is_general = !is_too_large && tn_count(refused.tn) == 0;
		size_t i = 0;
		while (n > 1 && i < n &&
		    (names[i].subject.is_block != refused.is_block ||
			tn_compare(names[i].subject.tn, refused.tn) != 0))
			i++;
		if (!is_general && n > 1 && (is_too_large || i == n))
			return rename_names(merger, names, n / 2) &&
			    rename_names(merger, names + n / 2, n - n / 2);
		report_refusal(call);
		if (is_general)
			return false;
		merger->n_refused++;
		if (++merger->n_refusals == REFUSALS_MAX)
			return false;
		memmove(&names[i], &names[i + 1], (--n - i) * sizeof *names);
	}
	return !http_is_canceled(call);
}

/* @return false: give up. */
static bool
rename_next_batch(struct merger *merger)
{
	struct http_call *call = merger->call;

	if (!http_stream_json(call,
		json_pack("{ss,so*,sI,sI}", "type", "progress", "action_id", http_action_id(call),
		    "done", merger->n_renamed + merger->n_refused, "total", merger->n_total)))
		return false;
	const struct image_version *version = http_version_acquire(call);
	const bool has_zone = version != NULL;
	if (has_zone)
		read_batch(merger, version);
	http_version_release(call);
	return has_zone && rename_names(merger, merger->names, merger->n_names);
}

void
http_merge_carrier(struct http_call *call)
{
	if (!http_bulk_claim(call) || !http_action_begin(call))
		return;
	struct merger *merger = arena_alloc(&call->arena, sizeof *merger);
	merger->call = call;
	bool goes_on = begin(merger, http_version_acquire(call));
	http_version_release(call);
	if (!goes_on)
		return;
	http_stream_begin(call, "application/x-ndjson");
	do
		goes_on = rename_next_batch(merger);
	while (goes_on && merger->has_more);
	(void)http_stream_json(call,
	    json_pack("{ss,sb,sb,ss,si,sI,si,si,sI,sI,so*}", "type", "result", "ok",
		goes_on && merger->n_refused == 0, "stopped", !goes_on, "successor",
		merger->successor, "added", 0, "changed", merger->n_renamed, "removed", 0,
		"unchanged", 0, "refused", merger->n_refused, "warnings", merger->n_warnings,
		"action_id", http_action_id(call)));
}

/*
 * The last pass of an import submits its steps. A step has the changes and prerequisites for one
 * name. The steps are divided into phases, each of which waits for the one before. The steps of a
 * phase are collected in batches, and several batches are in flight, so that the cluster can commit
 * them together. The size and count of the batches follow the commit time (pace.h).
 *
 * A batch is normally one request. The leader refuses one only if the registry has changed since
 * the plan, or a quota is exhausted. The request is then halved until the refused step is found.
 * Submitting a step twice is harmless, so the requests can be retried as bulk work (http/call.h).
 *
 * A carrier can cause such a refusal at will, by changing its own number. That must not stop a
 * sync, the import of a complete list that another system maintains. So a sync goes on, and leaves
 * out only the steps that rely on the refused one.
 */
#include "import/import.h"

#include "base/check.h"
#include "base/sys/clock.h"
#include "base/xalloc.h"
#include "import/pace.h"
#include "replica/intake/update_report.h"
#include "rules/numbering/import_check.h"

#include <stdlib.h>

enum {
	WINDOW = 8,         /* batches in flight, at most */
	CARRIER_WINDOW = 2, /* the limit instead of WINDOW, if a carrier imports */
	/* The most steps in a carrier's batch. It is small because other clients' changes have to
	 * wait until the batch is committed. */
	CARRIER_ROWS = 250,
	RECORD_HEAD_LEN = 11, /* a record's bytes in a request, besides owner and rdata */
};

struct batch {
	struct arena arena; /* holds the steps */
	struct row steps[IMPORT_BATCH_ROWS];
	enum effect effects[IMPORT_BATCH_ROWS];
	size_t n;
	size_t next; /* the first step that is not done */
	size_t span; /* steps in flight, beginning at `next`; may be 0 */
	struct http_change change;
	bool is_too_large; /* the steps do not fit into one request, so nothing was sent */
	size_t len;        /* how many bytes the steps take in a request */
	size_t in_flight;  /* bytes of this batch and those ahead of it */
	uint64_t begun_ms; /* on the monotonic clock */
};

/* A ring of the batches in flight. */
struct flight {
	struct batch *batches;
	size_t cap;
	size_t oldest;
	size_t n;
	size_t len; /* bytes */
	struct pace pace;
};

/* --- requests */

/* Make a prerequisite TXT record at the pseudo-name _force. Its rdata either forces the request, or
 * tells the rules the kind of import. */
static struct request_rr
force_record(struct blob rdata)
{
	return (struct request_rr){ blob_of_text("\6_force"), TYPE_TXT, CLASS_IN, 0, rdata };
}

bool
import_request(struct request *request, const struct import *import, struct arena *arena,
    const struct row *steps, size_t n)
{
	const struct import_options *options = &import->options;
	size_t cap = 3;

	for (size_t i = 0; i < n; i++)
		cap += steps[i].n;
	struct request_rr *changes = arena_alloc(arena, cap * sizeof *changes);
	struct request_rr *prereqs = arena_alloc(arena, cap * sizeof *prereqs);
	request->changes = changes;
	request->prereqs = prereqs;
	/* A zone file is always forced, because it may come from a registry with other rules. */
	if (options->is_raw || options->forces)
		prereqs[request->n_prereqs++] = force_record(blob_of_text("\0011"));
	if (!import_is_by_carrier(import))
		prereqs[request->n_prereqs++] = force_record(import_kind_rdata(options->kind));
	for (size_t i = 0; i < n; i++) {
		for (size_t k = 0; k < steps[i].n; k++) {
			const struct request_rr *rr = &steps[i].records[k].rr;
			if (owner_scope(rr->owner) == SCOPE_UPDATE_ONLY)
				prereqs[request->n_prereqs++] = *rr;
			else
				changes[request->n_changes++] = *rr;
		}
	}
	return cap <= REQUEST_RRS_MAX && request_len(request) <= REQUEST_BYTES_MAX;
}

/* Return why a request was not decided. The engine's reason may contain a file path, which a
 * carrier should not see. */
static const char *
describe_outage(const struct import *import, const struct submission *submission)
{
	if (import_is_by_carrier(import) || submission->status == ERR_CLOSED)
		return update_failure_text(submission->status);
	return reason_text(&submission->outcome.reason, submission->status);
}

/* Tell the client what the import is waiting for. @return whether to go on waiting. */
static bool
on_outage(const struct http_change *change, unsigned n_retries)
{
	struct import *import = change->call->state;
	const enum status status = change->submission.status;

	if (n_retries == 1 && status != ERR_BUSY && import_is_running(import))
		import_warn(import, NULL, WARNING_CODE_IMPORT_WAITS, "%s; the import waits %s",
		    describe_outage(import, &change->submission),
		    status == ERR_FULL ? "until there is space" : "for a quorum");
	import_flush(import, n_retries > 0 && status != ERR_BUSY);
	return import_is_running(import);
}

/* Submit up to `span` of the steps that are not done. */
static void
submit(struct import *import, struct batch *batch, size_t span)
{
	struct submission *submission = &batch->change.submission;
	const size_t left = batch->n - batch->next;

	batch->span = span < left ? span : left;
	if (!import_is_running(import))
		batch->span = 0;
	if (batch->span == 0)
		return;
	arena_reset(&submission->arena);
	batch->change = (struct http_change){ .kind = CHANGE_IMPORT,
		.submission.arena = submission->arena,
		.is_bulk = true,
		.on_outage = on_outage };
	http_request_init(import->call, &submission->request);
	batch->is_too_large = !import_request(&submission->request, import, &submission->arena,
	    batch->steps + batch->next, batch->span);
	if (batch->is_too_large) {
		submission->outcome.error_code = ERROR_CODE_TOO_LARGE;
		return;
	}
	debug_check(request_check_invariants(&submission->request));
	http_submit_begin(import->call, &batch->change);
}

/* --- the steps of a sync that rely on a failed one */

/* A sync stops once this many prefixes have failures, because one carrier is unlikely to have
 * caused so many. */
enum { FAILED_PREFIXES_MAX = 20000 };

/* The flags of a prefix in import->failures. A step has failed at exactly these digits, at a longer
 * name, or at a longer name that is a block. */
enum { FAILED_HERE = 1, FAILED_BELOW = 2, FAILED_BLOCK_BELOW = 4 };

static json_int_t
failures_at(const struct import *import, struct tn prefix)
{
	char text[TN_TEXT_MAX];

	return json_integer_value(json_object_get(import->failures, tn_format(text, prefix)));
}

static void
note_failure(struct import *import, struct name_class name)
{
	const json_int_t below = FAILED_BELOW | (name.kind == NAME_BLOCK ? FAILED_BLOCK_BELOW : 0);
	char text[TN_TEXT_MAX];

	for (unsigned n = 1; n <= tn_count(name.tn); n++) {
		const struct tn prefix = tn_prefix(name.tn, n);
		const json_int_t flags = n == tn_count(name.tn) ? FAILED_HERE : below;
		json_object_set_new(import->failures, tn_format(text, prefix),
		    json_integer(failures_at(import, prefix) | flags));
	}
}

/* Refuse a step if its name is inside or around that of a failed one. A block does not rely on the
 * numbers in it, because those that are assigned stay with their carrier.
 * @return whether it is refused. */
static bool
refuse_if_dependent(struct import *import, const struct row *step)
{
	if (json_object_size(import->failures) == 0)
		return false;
	const struct name_class name = name_classify(step->name);
	const json_int_t below = name.kind == NAME_BLOCK ? FAILED_BLOCK_BELOW : FAILED_BELOW;

	for (unsigned n = 1; n <= tn_count(name.tn); n++) {
		const json_int_t blocking = FAILED_HERE | (n == tn_count(name.tn) ? below : 0);
		if ((failures_at(import, tn_prefix(name.tn, n)) & blocking) == 0)
			continue;
		char number[NAME_TEXT_MAX];
		struct reason why;
		reason_set(&why,
		    "%s: it depends on a row that has just been refused: run the import again",
		    owner_describe(number, step->name, &import->apex));
		import_refuse(import, step, step->at, ERROR_CODE_PREREQ_RRSET_MISSING, why.text);
		note_failure(import, name);
		return true;
	}
	return false;
}

/* --- results */

static void
on_refused(struct import *import, const struct row *step, const struct outcome *outcome)
{
	const struct name_class name = name_classify(step->name);

	import_refuse_step(import, step, outcome);
	if (import_is_sync(import) && tn_count(name.tn) > 0 &&
	    json_object_size(import->failures) < FAILED_PREFIXES_MAX)
		note_failure(import, name);
	/* A sync or sheet stops here even with keeps_going, because its later removals may rely on
	 * any earlier step. */
	else
		import->is_stopped =
		    !import->options.keeps_going || import_kind_is_complete(import->options.kind);
}

/* The step of the request in flight that a warning is about, or NULL. */
static const struct row *
step_of(const struct batch *batch, const struct warning *warning)
{
	const struct owner owner = subject_owner(warning->subject, "", "");

	for (size_t i = batch->next; i < batch->next + batch->span; i++) {
		if (blob_equal(batch->steps[i].name, owner_blob(&owner)))
			return &batch->steps[i];
	}
	return NULL;
}

/* Count the steps of an accepted request, and report its warnings. The planner has already reported
 * most kinds of warning, from its trial run of the steps. But some steps skip that trial, so the
 * kinds that they can draw (vacancy_may_warn) are reported here. */
static void
on_accepted(struct import *import, struct batch *batch)
{
	const struct submission *submission = &batch->change.submission;

	for (size_t i = 0; i < submission->outcome.n_warnings; i++) {
		struct warning warning = submission->outcome.warnings[i];
		warning.change = SIZE_MAX;
		if (import_rehearses_all(import) || !vacancy_may_warn(warning.code))
			continue;
		const bool is_listed = import->n_lines[LINE_WARNING] < IMPORT_LINES_MAX;
		import_report_warning(
		    import, is_listed ? step_of(batch, &warning) : NULL, &warning);
	}
	for (size_t i = 0; i < batch->span; i++)
		import_count(import, batch->effects[batch->next++]);
	if (submission->slot > import->slot)
		import->slot = submission->slot;
}

/* Wait until all steps of a batch are done, or the import has ended. */
static void
finish_batch(struct import *import, struct batch *batch)
{
	struct submission *submission = &batch->change.submission;

	while (batch->span > 0) {
		size_t span = batch->span;
		if (!batch->is_too_large && http_submit_end(import->call, &batch->change)) {
			on_accepted(import, batch);
			span *= 2;
		} else if (submission->status != OK && submission->status != ERR_TOO_LONG) {
			if (import_is_running(import))
				import_interrupt(import, submission->status,
				    describe_outage(import, submission));
		} else if (span > 1) {
			span = (span + 1) / 2;
		} else {
			on_refused(import, &batch->steps[batch->next++], &submission->outcome);
		}
		submit(import, batch, span);
		import_flush(import, false);
	}
	batch->n = batch->next = 0;
	arena_reset(&batch->arena);
}

/* --- the pass */

/* Read steps into an empty batch, until it has `len` bytes.
 * @param phase the offset of the phase's first step.
 * @return false at the end of the phase. */
static bool
fill_batch(struct import *import, struct batch *batch, size_t len, uint64_t phase, uint64_t *offset)
{
	const struct spool *steps = &import->steps;
	const size_t max = import_is_by_carrier(import) ? CARRIER_ROWS : IMPORT_BATCH_ROWS;
	struct row step;

	if (len > IMPORT_BATCH_BYTES / 2)
		len = IMPORT_BATCH_BYTES / 2;
	batch->len = 0;
	for (uint64_t next = *offset; next < steps->len; *offset = next) {
		const unsigned tag = spool_get(steps, &batch->arena, &step, &next);
		if (*offset != phase && (tag & STEP_STARTS_PHASE) != 0)
			return false;
		if (batch->n == max || batch->len >= len)
			return true;
		ensure(step.n > 0); /* the planner adds only steps that change something */
		if (refuse_if_dependent(import, &step))
			continue;
		batch->effects[batch->n] = tag & STEP_EFFECT;
		batch->steps[batch->n++] = step;
		for (size_t i = 0; i < step.n; i++) {
			const struct request_rr *rr = &step.records[i].rr;
			batch->len += RECORD_HEAD_LEN + rr->owner.len + rr->rdata.len;
		}
	}
	return false;
}

static void
finish_oldest(struct import *import, struct flight *flight)
{
	struct batch *batch = &flight->batches[flight->oldest];

	require(flight->n > 0 && flight->len >= batch->len);
	finish_batch(import, batch);
	if (import_is_running(import) && batch->len > 0)
		pace_on_commit(
		    &flight->pace, batch->in_flight, batch->change.decided_ms - batch->begun_ms);
	flight->oldest = (flight->oldest + 1) % flight->cap;
	flight->n--;
	flight->len -= batch->len;
}

/* Submit the steps from `offset` to the end of their phase, and await them. */
static void
send_phase(struct import *import, struct flight *flight, uint64_t *offset)
{
	const uint64_t phase = *offset;

	for (bool has_more = true; has_more && import_is_running(import);) {
		while (flight->n == flight->cap || flight->len >= flight->pace.window)
			finish_oldest(import, flight);
		const size_t next = (flight->oldest + flight->n++) % flight->cap;
		struct batch *batch = &flight->batches[next];
		/* A batch gets half of the window, so that one batch is ready when the other
		 * commits. */
		has_more = fill_batch(import, batch, flight->pace.window / 2, phase, offset);
		flight->len += batch->len;
		batch->in_flight = flight->len;
		batch->begun_ms = clock_mono_ms();
		submit(import, batch, batch->n);
	}
	while (flight->n > 0)
		finish_oldest(import, flight);
}

void
import_send(struct import *import)
{
	const size_t window = import_is_by_carrier(import) ? CARRIER_WINDOW : WINDOW;
	struct batch *batches = xcalloc(window, sizeof *batches);
	uint64_t offset = 0;
	struct flight flight = { .batches = batches, .cap = window, .pace = pace_make() };

	require(!import->call->is_dry_run && import_is_running(import));
	import->call->state = import;
	import->failures = json_object();
	for (size_t i = 0; i < window; i++) {
		arena_init(&batches[i].arena);
		arena_init(&batches[i].change.submission.arena);
	}
	while (offset < import->steps.len && import_is_running(import))
		send_phase(import, &flight, &offset);
	for (size_t i = 0; i < window; i++) {
		arena_fini(&batches[i].arena);
		arena_fini(&batches[i].change.submission.arena);
	}
	free(batches);
	json_decref(import->failures);
}

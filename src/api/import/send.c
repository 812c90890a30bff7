/*
 * The passes of an import that submit requests. Rows are collected in batches,
 * and several batches are in flight, so that one slot can commit them together.
 *
 * A batch is normally one request. A refusal names one record: its row is
 * reported and dropped, and the other rows are submitted again in smaller
 * requests. Submitting a row twice is harmless, so a request with an unknown
 * result is simply repeated.
 */
#include "api/import/import.h"

#include "base/check.h"
#include "base/sys/duration.h"
#include "base/xalloc.h"
#include "rules/holder.h"

#include <semaphore.h>
#include <stdlib.h>
#include <string.h>

enum {
	WINDOW = 8,         /* batches in flight */
	CARRIER_WINDOW = 2, /* the same for a carrier */
	SOA_ATTEMPTS = 8,
	ROW_PREREQS_MAX = 1 + TN_DIGITS_MAX,
};

/* Conditions that end by themselves, or once an operator has acted. */
static const struct retry {
	enum status status;
	unsigned attempts;
	unsigned pause_ms;
	const char *warning;
} retries[] = {
	{ ERR_FULL, 3600, 1000, "the import waits until there is space" },
	{ ERR_NO_QUORUM, 60, 1000, "the import waits for one" },
	{ ERR_BUSY, 600, 50, NULL },
};

struct batch_row {
	struct row row;
	enum effect effect; /* EFFECTS: the row is not counted */
	size_t first;       /* of its changes in the request */
};

struct batch {
	struct arena arena; /* holds the rows */
	struct batch_row rows[IMPORT_BATCH_ROWS];
	size_t n;
	size_t next; /* the first row that is not done */
	size_t span; /* rows from there in the request; 0: none is in flight */
	json_t *carriers; /* OCN: true, for those that the request creates */
	struct submission submission;
	sem_t decided;
};

struct pass {
	struct import *import;
	bool is_rehearsal;
	size_t n_read; /* rows of the file */
	struct batch batches[WINDOW];
};

/* --- requests */

static struct request_rr
text_record(struct arena *arena, struct blob owner, uint32_t ttl,
    enum attribute_id id, struct blob value)
{
	uint8_t rdata[ATTRIBUTE_RDATA_MAX];
	const size_t len = attribute_write(rdata, id, value);

	return (struct request_rr){ arena_copy_blob(arena, owner), TYPE_TXT,
		CLASS_IN, ttl, { arena_copy(arena, rdata, len), len } };
}

/* A prerequisite at _dryrun or _force. @param rdata with its length byte. */
static struct request_rr
flag_record(struct blob owner, const char *rdata)
{
	return (struct request_rr){ owner, TYPE_TXT, CLASS_IN, 0,
		blob_of_text(rdata) };
}

/*
 * Write the prerequisites _force.N, which name the holders that a row may take
 * its number from: any with take_over; otherwise the one in the column `from`,
 * and the holders of the file's blocks around the number.
 * @param out has space for ROW_PREREQS_MAX. @return how many.
 */
static size_t
write_sources(struct request_rr *out, const struct import *import,
    const struct row *row, struct blob ocn, struct arena *arena)
{
	uint64_t around[TN_DIGITS_MAX];
	struct owner owner;
	size_t n = 0;

	owner_set(&owner, row->name);
	enum status status = owner_push(&owner, "_force", 6);
	ensure(status == OK); /* numbers are short */
	if (import->options.takes_over) {
		*out = flag_record(arena_copy_blob(arena, owner_blob(&owner)),
		    "\0011");
		return 1;
	}
	if (row->from.len > 0)
		out[n++] = text_record(arena, owner_blob(&owner), 0,
		    ATTRIBUTE_OCN, row->from);
	for (unsigned i = file_names_around(&import->blocks, row->name, around);
	     i > 0; i--) {
		const struct blob holder = blob_of_text(json_string_value(
		    json_array_get(import->block_ocns, around[i - 1])));
		if (!blob_equal(holder, ocn))
			out[n++] = text_record(arena, owner_blob(&owner), 0,
			    ATTRIBUTE_OCN, arena_copy_blob(arena, holder));
	}
	return n;
}

/* Write the record that creates a carrier, unless the registry or the request
 * has it. @return how many. */
static size_t
write_carrier(struct request_rr *out, const struct import *import,
    struct batch *batch, struct blob ocn)
{
	const char *key = (const char *)ocn.data;
	const json_t *name = json_object_getn(import->carriers, key, ocn.len);

	if (!json_is_string(name) ||
	    json_object_getn(batch->carriers, key, ocn.len) != NULL)
		return 0;
	json_object_setn_new(batch->carriers, key, ocn.len, json_true());
	const struct owner owner = ocn_owner(ocn);
	const struct blob text = { (const uint8_t *)json_string_value(name),
		json_string_length(name) };
	*out = text_record(&batch->submission.arena, owner_blob(&owner),
	    ROW_TTL_OCN, ATTRIBUTE_NAME, text.len > 0 ? text : ocn);
	return 1;
}

/* Build the request for the current rows of a batch. */
static void
build_request(struct request *out, const struct pass *pass, struct batch *batch)
{
	const struct import *import = pass->import;
	const struct import_options *options = &import->options;
	struct arena *arena = &batch->submission.arena;
	struct batch_row *rows = batch->rows + batch->next;
	size_t n_records = 0;

	for (size_t i = 0; i < batch->span; i++)
		n_records += rows[i].row.n + 1;
	struct request_rr *changes = arena_alloc(arena,
	    n_records * sizeof *changes);
	struct request_rr *prereqs = arena_alloc(arena,
	    (3 + batch->span * (import->blocks.n > 0 ? ROW_PREREQS_MAX : 1)) *
		sizeof *prereqs);
	out->changes = changes;
	out->prereqs = prereqs;
	if (import->call->is_dry_run || pass->is_rehearsal)
		prereqs[out->n_prereqs++] =
		    flag_record(blob_of_text("\7_dryrun"), "\0011");
	/* a zone file may come from a registry with other rules */
	if (options->forces || options->is_raw)
		prereqs[out->n_prereqs++] =
		    flag_record(blob_of_text("\6_force"), "\0011");
	if (!import_is_by_carrier(import))
		prereqs[out->n_prereqs++] =
		    flag_record(blob_of_text("\6_force"), "\6import");
	for (size_t i = 0; i < batch->span; i++) {
		const struct row *row = &rows[i].row;
		struct blob ocn;
		rows[i].first = out->n_changes;
		if (row->is_delete) {
			changes[out->n_changes++] = text_record(arena,
			    row->name, ROW_TTL, ATTRIBUTE_STATUS,
			    blob_of_text("released"));
			continue;
		}
		for (size_t k = 0; k < row->n; k++)
			changes[out->n_changes++] = row->records[k].rr;
		if (import_is_by_carrier(import) || row_ocn(row, &ocn) == NULL)
			continue;
		out->n_changes += write_carrier(changes + out->n_changes,
		    import, batch, ocn);
		if (!options->is_raw)
			out->n_prereqs += write_sources(prereqs +
				out->n_prereqs,
			    import, row, ocn, arena);
	}
}

/* Runs on the engine thread. */
static void
on_decided(struct submission *submission)
{
	sem_post(submission->arg);
}

/* Submit up to `span` of the rows that are not done. */
static void
submit(struct pass *pass, struct batch *batch, size_t span)
{
	struct submission *submission = &batch->submission;
	struct request *request = &submission->request;
	const size_t left = batch->n - batch->next;

	batch->span = !import_goes_on(pass->import) ? 0 :
	    span < left                             ? span :
						      left;
	if (batch->span == 0)
		return;
	arena_reset(&submission->arena);
	json_object_clear(batch->carriers);
	*submission = (struct submission){ .arena = submission->arena,
		.done = on_decided,
		.arg = &batch->decided };
	http_request_init(pass->import->call, request);
	build_request(request, pass, batch);
	if (request_len(request) > REQUEST_BYTES_MAX) {
		submission->status = ERR_TOO_LONG;
		on_decided(submission);
		return;
	}
	debug_check(request_check_invariants(request));
	engine_thread_submit(pass->import->call->service->engine_thread,
	    submission);
}

/* --- results */

/* Find the row that a change of the request came from, and its position. */
static struct batch_row *
row_of_change(struct batch *batch, size_t change, struct position *at)
{
	struct batch_row *row = &batch->rows[batch->next + batch->span - 1];

	while (row->first > change)
		row--;
	change -= row->first;
	*at = change < row->row.n ? row->row.records[change].at : row->row.at;
	return row;
}

static void
on_accepted(struct pass *pass, struct batch *batch)
{
	struct import *import = pass->import;
	const struct outcome *outcome = &batch->submission.outcome;
	struct position at;

	if (pass->is_rehearsal)
		return;
	for (size_t i = 0; i < outcome->n_warnings; i++) {
		if (i == OUTCOME_WARNINGS_MAX) {
			import->n_unlisted += outcome->n_warnings - i;
			break;
		}
		const struct warning *warning = &outcome->warnings[i];
		const struct batch_row *row = row_of_change(batch,
		    warning->change, &at);
		import_report(import, LINE_WARNING, &row->row, at, "warning",
		    "%s", warning->reason.text);
	}
	for (size_t i = batch->next; i < batch->next + batch->span; i++)
		import_count(import, &batch->rows[i].row,
		    batch->rows[i].effect);
	if (!import->call->is_dry_run)
		json_object_update(import->carriers, batch->carriers);
	if (batch->submission.slot > import->slot)
		import->slot = batch->submission.slot;
}

/* Report a row, and drop it from its batch. */
static void
on_refused(struct pass *pass, struct batch *batch, size_t change,
    enum error_code error_code, const char *text)
{
	struct import *import = pass->import;
	struct position at;
	struct batch_row *row = row_of_change(batch, change, &at);

	if (text[0] == '\0')
		text = error_code_text(error_code);
	/* An earlier row may release the names that depend on a block. */
	if (!pass->is_rehearsal || !row->row.is_delete ||
	    error_code != ERROR_CODE_IN_USE) {
		import_refuse(import, &row->row, at, error_code, text);
		http_log_refusal(import->call, error_code, text);
	}
	batch->n--;
	memmove(row, row + 1,
	    (size_t)(batch->rows + batch->n - row) * sizeof *row);
	if (!import->options.keeps_going &&
	    (!pass->is_rehearsal ||
		import->n_lines[LINE_ERROR] >= IMPORT_LINES_MAX))
		import->is_stopped = true;
}

/* Pause before an undecided request is repeated, or give up. */
static void
on_undecided(struct import *import, const struct submission *submission,
    unsigned n_attempts)
{
	/* The reason may contain a path. */
	const char *text = import_is_by_carrier(import) ?
	    "" :
	    submission->outcome.reason.text;
	const struct retry *retry = NULL;

	for (size_t i = 0; i < sizeof retries / sizeof retries[0]; i++) {
		if (retries[i].status == submission->status)
			retry = &retries[i];
	}
	if (retry == NULL || n_attempts >= retry->attempts)
		import_interrupt(import, submission->status, text);
	/* The first failure may be as old as that of the batch before. */
	if (!import_goes_on(import) || n_attempts == 0)
		return;
	if (n_attempts == 1 && retry->warning != NULL)
		import_report(import, LINE_WARNING, NULL,
		    (struct position){ 0, 0 }, "not-decided", "%s; %s",
		    text[0] != '\0' ? text : status_text(submission->status),
		    retry->warning);
	import_flush(import, retry->warning != NULL);
	duration_sleep(retry->pause_ms);
}

/* Wait until all rows of a batch are done, or the import has ended. */
static void
finish_batch(struct pass *pass, struct batch *batch)
{
	const struct submission *submission = &batch->submission;
	const struct outcome *outcome = &submission->outcome;
	unsigned n_attempts = 0;

	while (batch->span > 0) {
		size_t span = (batch->span + 1) / 2;
		while (sem_wait(&batch->decided) != 0)
			continue;
		const bool is_decided = submission->status == OK;
		if (!pass->is_rehearsal && submission->status != ERR_TOO_LONG)
			http_count_result(pass->import->call, submission);
		if (submission->status == ERR_TOO_LONG ||
		    (is_decided &&
			outcome->error_code == ERROR_CODE_TOO_LARGE)) {
			if (batch->span == 1)
				on_refused(pass, batch, 0, ERROR_CODE_TOO_LARGE,
				    outcome->reason.text);
		} else if (!is_decided) {
			on_undecided(pass->import, submission, n_attempts++);
			span = batch->span;
		} else if (outcome->rcode != RCODE_NOERROR) {
			on_refused(pass, batch, outcome->at,
			    outcome->error_code, outcome->reason.text);
		} else {
			on_accepted(pass, batch);
			batch->next += batch->span;
			span = 2 * batch->span;
			n_attempts = 0;
		}
		submit(pass, batch, span);
		import_flush(pass->import, false);
	}
	batch->n = batch->next = 0;
	arena_reset(&batch->arena);
}

/* --- passes */

/* Add a row to a batch if this pass submits it. */
static void
take_row(struct pass *pass, struct batch *batch, struct row *row)
{
	struct import *import = pass->import;
	const unsigned step = import->steps[pass->n_read++];
	const enum effect effect = step & STEP_EFFECT;

	if (effect == EFFECT_REFUSED ||
	    (pass->is_rehearsal &&
		(effect == EFFECT_NONE || (step & STEP_IS_CERTAIN) != 0)))
		return;
	if (effect == EFFECT_NONE && !import->sends_all) {
		import_count(import, row, effect);
		return;
	}
	batch->rows[batch->n++] = (struct batch_row){ *row, effect, 0 };
}

/* Read rows into an empty batch. @return false at the end of the file. */
static bool
fill_batch(struct pass *pass, struct batch *batch)
{
	struct import *import = pass->import;
	struct row_error error;
	struct row row;

	while (pass->n_read < import->n_steps && import_goes_on(import) &&
	    batch->n < IMPORT_BATCH_ROWS &&
	    batch->arena.total < IMPORT_BATCH_BYTES) {
		const enum status status = import_read(import, &row,
		    &batch->arena, &error);
		if (status == OK)
			take_row(pass, batch, &row);
		else if (status != ERR_MALFORMED) /* the plan reported those */
			import_interrupt(import, ERR_IO, "");
	}
	return pass->n_read < import->n_steps;
}

/*
 * Give the zone's SOA the values of the file's, except for the serial. An
 * update of the SOA is ignored unless its serial is newer than the zone's (RFC
 * 2136 3.4.2.2), so it is sent last, and again if another change came first.
 */
static void
set_soa(struct pass *pass, struct batch *batch)
{
	struct import *import = pass->import;
	const uint64_t n_refused = import->counts[EFFECT_REFUSED];

	for (unsigned i = 0; import_goes_on(import) &&
	     import->counts[EFFECT_REFUSED] == n_refused &&
	     import_plan_soa(import);
	     i++) {
		if (i == SOA_ATTEMPTS)
			import_interrupt(import, ERR_BUSY,
			    "the SOA could not be set, because other changes "
			    "came first");
		batch->rows[batch->n++] = (struct batch_row){ import->soa,
			EFFECTS, 0 };
		submit(pass, batch, 1);
		finish_batch(pass, batch);
	}
}

static void
run_pass(struct import *import, bool is_rehearsal)
{
	const size_t window = import_is_by_carrier(import) ? CARRIER_WINDOW :
							     WINDOW;
	struct pass *pass = xcalloc(1, sizeof *pass);
	bool has_more = import_goes_on(import) && import_rewind(import);
	size_t turn = 0;

	pass->import = import;
	pass->is_rehearsal = is_rehearsal;
	for (size_t i = 0; i < window; i++) {
		arena_init(&pass->batches[i].arena);
		arena_init(&pass->batches[i].submission.arena);
		sem_init(&pass->batches[i].decided, 0, 0);
		pass->batches[i].carriers = json_object();
	}
	while (has_more && import_goes_on(import)) {
		struct batch *batch = &pass->batches[turn++ % window];
		finish_batch(pass, batch);
		has_more = fill_batch(pass, batch);
		submit(pass, batch, batch->n);
		import_flush(import, false);
	}
	for (size_t i = 0; i < window; i++)
		finish_batch(pass, &pass->batches[turn++ % window]);
	if (import->soa.n > 0 && !is_rehearsal && !import->call->is_dry_run)
		set_soa(pass, &pass->batches[0]);
	for (size_t i = 0; i < window; i++) {
		arena_fini(&pass->batches[i].arena);
		arena_fini(&pass->batches[i].submission.arena);
		sem_destroy(&pass->batches[i].decided);
		json_decref(pass->batches[i].carriers);
	}
	free(pass);
}

void
import_rehearse(struct import *import)
{
	run_pass(import, true);
}

void
import_apply(struct import *import)
{
	run_pass(import, false);
}

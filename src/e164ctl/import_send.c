/*
 * Sends batches and handles the answers. A refusal names one record: its row is
 * reported and left out together with the other rows of its name, and the rest
 * is sent again. A request that is too large for one changeset is divided.
 */
#include "e164ctl/importer.h"

#include "base/check.h"
#include "crypto/crypto.h"
#include "dns/rdata.h"
#include "model/attribute.h"
#include "model/error_code.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include <time.h>

enum {
	BUSY_ATTEMPTS = 600, /* for one request, BUSY_MS apart */
	BUSY_MS = 50,
	ROW_PREREQS_MAX = 1 + TN_DIGITS_MAX, /* prerequisites of a row */
};

/* States of the registrar that end by themselves or after an operator has
 * acted. */
static const struct import_wait {
	enum status status;
	/* for one request; all in flight together try once a second */
	unsigned attempts;
	const char *begin;
	const char *end;
} waits[] = {
	{ ERR_FULL, 3600, "the import waits until there is space",
	    "there is space again" },
	{ ERR_NO_QUORUM, 60, "the import waits for one",
	    "there is a majority again" },
};

void
importer_error(struct importer *importer, const struct row_error *error)
{
	progress_clear(&importer->progress);
	importer->n_errors++;
	if (importer->n_errors > IMPORT_ERRORS_MAX)
		return;
	if (error->line == 0)
		fprintf(stderr, "%s: %s\n", error->path, error->reason.text);
	else
		fprintf(stderr, "%s:%" PRIu64 ":%u: %s\n", error->path,
		    error->line, (unsigned)error->column, error->reason.text);
}

void
importer_fail(struct importer *importer, enum status status)
{
	if (importer->failure == OK)
		importer->failure = status;
}

/* A prerequisite TXT "1" at the apex: `_dryrun` (judge, but change nothing), or
 * `_force` (insist). */
static struct request_rr
switch_on(const char *owner)
{
	return (struct request_rr){ .owner = blob_of_text(owner),
		.type = TYPE_TXT,
		.rclass = CLASS_IN,
		.rdata = { (const uint8_t *)"\0011", 2 } };
}

/* The prerequisite `_force.N`: take N from this OCN, if it is the holder. */
static struct request_rr
port_prereq(struct arena *arena, struct blob number, struct blob ocn)
{
	uint8_t rdata[ATTRIBUTE_RDATA_MAX];
	struct request_rr rr = switch_on("");
	struct owner owner;

	owner_set(&owner, number);
	enum status status = owner_push(&owner, "_force", 6);
	ensure(status == OK); /* numbers are short */
	rr.owner.data = arena_copy(arena, owner.bytes, owner.len);
	rr.owner.len = owner.len;
	if (ocn.len > 0) {
		rr.rdata.len = attribute_write(rdata, ATTRIBUTE_OCN, ocn);
		rr.rdata.data = arena_copy(arena, rdata, rr.rdata.len);
	}
	return rr;
}

/*
 * Write prerequisites that name the carriers from which a row may take its
 * number or block. With --take-over that is any carrier. Otherwise it is the
 * one in the column 'from', and the holders of the file's blocks around the
 * row.
 * @param out has space for ROW_PREREQS_MAX.
 * @return how many.
 */
static size_t
say_from(struct importer *importer, const struct row_batch *batch, uint32_t row,
    struct request_rr *out)
{
	struct arena *arena = &importer->request_arena;
	const struct blob anybody = { .len = 0 };
	struct blob ocn;
	const struct request_rr *rr = row_batch_ocn(batch, row, &ocn);
	uint64_t around[TN_DIGITS_MAX];
	size_t n = 0;

	if (rr == NULL || importer->source.format == IMPORT_ZONE)
		return 0;
	if (importer->is_port) {
		*out = port_prereq(arena, rr->owner, anybody);
		return 1;
	}
	if (batch->from[row][0] != '\0')
		out[n++] = port_prereq(arena, rr->owner,
		    blob_of_text(batch->from[row]));
	unsigned n_around = file_names_around(&importer->blocks, rr->owner,
	    around);
	for (unsigned i = 0; i < n_around; i++) {
		uint8_t holder[OCN_LEN];
		put_u32(holder, (uint32_t)around[i]);
		if (memcmp(holder, ocn.data, OCN_LEN) != 0)
			out[n++] = port_prereq(arena, rr->owner,
			    (struct blob){ holder, OCN_LEN });
	}
	return n;
}

/*
 * Find the new carriers that some changes give numbers to. A dry run adds their
 * records to its request, because they have not been made.
 * @param out space for carriers->n_rrs. @return how many.
 */
static size_t
find_needed_carriers(struct import_carriers *carriers,
    const struct request_rr *rrs, size_t n, struct request_rr *out)
{
	size_t n_needed = 0;
	struct blob ocn;

	memset(&carriers->needed, 0, sizeof carriers->needed);
	for (size_t i = 0; i < n; i++) {
		if (rrs[i].type == TYPE_TXT &&
		    attribute_is(rrs[i].rdata, ATTRIBUTE_OCN, &ocn) &&
		    ocn_is_valid(ocn))
			ocn_set_add(&carriers->needed, (const char *)ocn.data);
	}
	for (size_t i = 0; i < carriers->n_rrs; i++) {
		if (ocn_set_has(&carriers->needed,
			ocn_number(name_classify(carriers->rrs[i].owner).ocn)))
			out[n_needed++] = carriers->rrs[i];
	}
	return n_needed;
}

enum status
importer_request(struct importer *importer, struct blob *out,
    const struct request_rr *rrs, size_t n, const struct row_batch *batch)
{
	struct arena *arena = &importer->request_arena;
	struct request request = {
		.channel = CHANNEL_CONTROL, .changes = rrs, .n_changes = n
	};
	struct row_range rows = { 0, 0 };

	if (batch != NULL)
		rows = batch->current;
	arena_reset(arena);
	struct request_rr *prereqs = arena_alloc(arena,
	    (2 + (size_t)(rows.to - rows.from) * ROW_PREREQS_MAX) *
		sizeof *prereqs);
	request.prereqs = prereqs;
	if (importer->is_dry)
		prereqs[request.n_prereqs++] = switch_on("\7_dryrun");
	/* a zone file may come from a registry with other rules */
	if (importer->source.format == IMPORT_ZONE || importer->forces)
		prereqs[request.n_prereqs++] = switch_on("\6_force");
	for (uint32_t i = rows.from; i < rows.to; i++)
		request.n_prereqs += say_from(importer, batch, i,
		    prereqs + request.n_prereqs);
	if (importer->is_dry && batch != NULL && importer->ocns.n_rrs > 0) {
		struct request_rr *all = arena_alloc(arena,
		    (n + importer->ocns.n_rrs) * sizeof *all);
		memcpy(all, rrs, n * sizeof *all);
		request.changes = all;
		request.n_changes += find_needed_carriers(&importer->ocns, rrs,
		    n, all + n);
	}
	request.actor.role = ROLE_AUTHORITY;
	sec_random(request.id.bytes, sizeof request.id.bytes);
	enum status status = request_encode(arena, out, &request);
	if (status != OK)
		reason_set(&importer->reason,
		    "a request could not be made: "
		    "%s",
		    status_text(status));
	return status;
}

void
importer_divide(struct importer *importer, struct row_batch *batch)
{
	if (!importer->is_atomic) {
		row_batch_split(batch);
		return;
	}
	reason_set(&importer->reason,
	    "nothing was imported: the file is too large for one request; "
	    "import it in parts, or without --atomic");
	importer_fail(importer, ERR_TOO_LONG);
}

static void
send_current(struct importer *importer, struct row_batch *batch)
{
	struct blob bytes;
	uint32_t tag = 0;
	size_t n = 0;

	while (importer->batches[tag] != batch)
		tag++;
	if (importer->remote != NULL) {
		import_remote_send(importer->remote, tag, batch,
		    importer->is_dry);
		return;
	}
	const struct request_rr *rrs = row_batch_rrs(batch, &n);
	enum status status = importer_request(importer, &bytes, rrs, n, batch);
	if (status == ERR_TOO_LONG && importer->is_atomic) {
		importer_divide(importer, batch);
		return;
	}
	if (status == OK)
		status = importer->is_dry || batch->has_removals ?
		    client_send_request(importer->client, tag, bytes,
			&importer->reason) :
		    client_send_offer(importer->client, tag, bytes,
			&importer->reason);
	if (status != OK)
		importer_fail(importer, status);
}

void
importer_send(struct importer *importer, struct row_batch *batch)
{
	batch->is_in_flight = true;
	importer->n_sent++;
	send_current(importer, batch);
}

/* `current` is finished: send the next range, or release the batch. */
static void
row_batch_continue(struct importer *importer, struct row_batch *batch)
{
	if (importer->failure == OK && !importer->is_stopped &&
	    row_batch_next(batch)) {
		send_current(importer, batch);
		return;
	}
	importer->n_sent--;
	row_batch_reset(batch);
}

static void
print_warnings(struct importer *importer, const struct row_batch *batch,
    const struct answer *answer)
{
	for (size_t i = 0; i < answer->n_kept; i++) {
		uint32_t column = 1;
		if (!warning_limit_allows(&importer->warning_limit,
			answer->warnings[i].reason.text))
			continue;
		uint32_t row = row_batch_row_at(batch,
		    answer->warnings[i].change, &column);
		progress_clear(&importer->progress);
		fprintf(stderr, "%s:%" PRIu64 ":%u: warning: %s\n",
		    batch->paths[row], batch->lines[row], (unsigned)column,
		    answer->warnings[i].reason.text);
	}
	importer->n_warnings += answer->n_warnings;
}

static void
on_refusal(struct importer *importer, struct row_batch *batch,
    const struct answer *answer)
{
	struct row_error error;

	if (answer->error_code == ERROR_CODE_TOO_LARGE &&
	    batch->current.to - batch->current.from > 1) {
		importer_divide(importer, batch);
		return;
	}
	uint32_t row = row_batch_row_at(batch, answer->at, &error.column);
	error.path = batch->paths[row];
	error.line = batch->lines[row];
	tool_refusal(&error.reason, answer);
	importer_error(importer, &error);
	if (importer->keeps_going)
		importer->n_skipped += row_batch_leave_out(batch, row) - 1;
	else
		importer->is_stopped = true;
}

static void
print_resumed(struct importer *importer)
{
	if (importer->waits_for == NULL)
		return;
	progress_clear(&importer->progress);
	fprintf(stderr, "note: %s, the import continues\n",
	    importer->waits_for->end);
	importer->waits_for = NULL;
}

bool
importer_waits(struct importer *importer, unsigned n_attempts,
    const struct answer *answer)
{
	const unsigned n_sent = importer->n_sent > 0 ? importer->n_sent : 1;
	const struct import_wait *wait = NULL;
	struct timespec pause = { .tv_nsec = BUSY_MS * 1000000L };

	for (size_t i = 0; i < sizeof waits / sizeof waits[0]; i++) {
		if (waits[i].status == answer->status)
			wait = &waits[i];
	}
	if (importer->failure != OK ||
	    (wait == NULL && answer->status != ERR_BUSY) ||
	    n_attempts >= (wait != NULL ? wait->attempts : BUSY_ATTEMPTS))
		return false;
	if (wait != NULL)
		pause.tv_nsec = 999999999L / n_sent;
	if (wait != NULL && wait != importer->waits_for) {
		/* tell the operator once: they may be able to help */
		importer->waits_for = wait;
		progress_clear(&importer->progress);
		fprintf(stderr, "note: %s; %s\n", answer->reason.text,
		    wait->begin);
	}
	nanosleep(&pause, NULL);
	return true;
}

/* The registrar could not decide on a request. @return true if it was sent
 * again. */
static bool
on_undecided(struct importer *importer, struct row_batch *batch,
    const struct answer *answer)
{
	if (answer->status == ERR_TOO_LONG &&
	    batch->current.to - batch->current.from > 1) {
		importer_divide(importer, batch);
		return false;
	}
	if (!importer_waits(importer, batch->n_attempts, answer)) {
		if (importer->failure == OK)
			importer->reason = answer->reason;
		importer_fail(importer, answer->status);
		return false;
	}
	batch->n_attempts++;
	send_current(importer, batch);
	return true;
}

/* Count the rows of a range that is now durable. */
static void
count_range(struct importer *importer, const struct row_batch *batch,
    const struct answer *answer)
{
	uint32_t n_rows = batch->current.to - batch->current.from;
	size_t n_records = 0;

	for (uint32_t i = 0; importer->is_dry && i < n_rows; i++)
		importer_count(importer, batch, batch->current.from + i);
	(void)row_batch_rrs(batch, &n_records);
	importer->n_records += n_records;
	importer->n_durable += n_rows;
	if (answer->n_changed > 0)
		return;
	importer->n_present += n_rows;
	progress_skip(&importer->progress, n_rows, importer->n_durable,
	    batch->end_bytes);
}

static void
on_answer(struct importer *importer, const struct answer *answer)
{
	struct row_batch *batch = importer->batches[answer->tag];

	if (answer->status != OK) {
		if (!on_undecided(importer, batch, answer))
			row_batch_continue(importer, batch);
		return;
	}
	if (answer->n_changed > 0)
		print_resumed(importer);
	if (answer->slot > importer->slot)
		importer->slot = answer->slot;
	if (answer->n_changed > 0 && answer->slot > 0 &&
	    (importer->first_slot == 0 || answer->slot < importer->first_slot))
		importer->first_slot = answer->slot;
	if (answer->rcode != 0) {
		on_refusal(importer, batch, answer);
	} else if (!importer->is_dry_run) {
		print_warnings(importer, batch, answer);
		count_range(importer, batch, answer);
	}
	row_batch_continue(importer, batch);
}

void
importer_receive(struct importer *importer)
{
	struct answer answer;
	enum status status = OK;

	if (importer->remote != NULL)
		answer = import_remote_next(importer->remote);
	else
		status = client_answer(importer->client, &answer,
		    &importer->reason);
	if (status == OK &&
	    (answer.tag > IMPORT_WINDOW ||
		!importer->batches[answer.tag]->is_in_flight)) {
		reason_set(&importer->reason,
		    "e164d answered what was not "
		    "asked");
		status = ERR_MALFORMED;
	}
	if (status == OK) {
		on_answer(importer, &answer);
		return;
	}
	/* no more answers will come, so the fate of these requests is
	 * unknown */
	importer_fail(importer, status);
	importer->n_sent = 0;
}

void
importer_count(struct importer *importer, const struct row_batch *batch,
    uint32_t row)
{
	const struct name_class class =
	    name_classify(batch->rrs[batch->first[row]].owner);
	struct import_effects *effects = &importer
					      ->effects[batch->effects[row]];

	if (effects->n < IMPORT_EXAMPLES && tn_count(class.tn) > 0)
		(void)subject_format(effects->examples[effects->n],
		    (struct subject){ class.tn,
			class.kind == NAME_BLOCK ||
			    class.kind == NAME_WHOIS_BLOCK });
	effects->n++;
}

/* Finds dead reservations, and builds the requests that delete them. Runs on the engine thread. */
#include "replica/quote_sweep.h"

#include "base/text.h"
#include "dns/rdata.h"
#include "model/numbering.h"
#include "model/quote.h"
#include "model/subject.h"

/* All requests wait while the engine thread reads, so one call reads only this many names. */
enum { NAMES_MAX = 500 };

struct part {
	struct quote_sweep *sweep;
	const struct image_version *zone;
	uint64_t now_ms;
	struct submission *submission;
	struct request_rr *changes;
	size_t n_changes;
	size_t n_names;
};

/* The rules decide again when the request is validated, and keep a reservation that counts. */
static bool
is_dead(struct part *part, const struct name_class *entry, const struct quote *quote)
{
	const struct owner number = subject_owner((struct subject){ .tn = entry->tn }, "", "");
	struct node answer;
	struct blob ocn;

	if (quote->until_ms <= part->now_ms)
		return true;
	image_get_answer(part->zone, owner_blob(&number), &part->submission->arena, &answer);
	return numbering_has_fact(answer.rrsets) ||
	    !attribute_in(answer.inherited, ATTRIBUTE_OCN, &ocn) || !blob_is(ocn, entry->ocn);
}

/* ERR_CLOSED ends the walk. */
static enum status
note_entry(void *arg, struct blob owner, const struct node *node)
{
	struct part *part = arg;
	const struct name_class class = name_classify(owner);
	struct quote quote;

	if (part->n_names++ == NAMES_MAX)
		return ERR_CLOSED;
	owner_set(&part->sweep->after, owner);
	if (class.kind == NAME_WHOIS_ENTRY && quote_read(&quote, node->rrsets) &&
	    is_dead(part, &class, &quote))
		part->changes[part->n_changes++] = (struct request_rr){
			.owner = arena_copy_blob(&part->submission->arena, owner),
			.type = TYPE_TXT,
			.rclass = CLASS_NONE,
			.rdata = blob_of_text("\14reserved-for"),
		};
	return OK;
}

/* If the request has failed, the next day's sweep finds its reservations again. */
static void
on_done(struct submission *submission)
{
	struct quote_sweep *sweep = submission->arg;

	sweep->is_pending = false;
	submission_destroy(submission);
}

enum status
quote_sweep_next(struct quote_sweep *sweep, const struct state_machine *machine, uint64_t now_ms,
    struct submission **out)
{
	const struct owner tables = whois_table_owner((struct blob){ .len = 0 });
	const struct owner after = sweep->after.len > 0 ? sweep->after : tables;
	struct reason reason = { "" };

	*out = NULL;
	if (sweep->is_pending || now_ms < sweep->next_ms)
		return OK;
	struct submission *submission = submission_create_own();
	struct part part = { .sweep = sweep,
		.zone = image_current(machine->image),
		.now_ms = now_ms,
		.submission = submission,
		.changes = arena_alloc(&submission->arena, NAMES_MAX * sizeof *part.changes) };
	enum status status = store_walk_after(
	    machine->store, owner_blob(&tables), owner_blob(&after), note_entry, &part, &reason);
	if (status == OK)
		*sweep = (struct quote_sweep){ .next_ms = now_ms + DAY_MS };
	if (status == ERR_CLOSED)
		status = OK;
	if (status != OK || part.n_changes == 0) {
		submission_destroy(submission);
		return status;
	}
	submission->request.changes = part.changes;
	submission->request.n_changes = part.n_changes;
	submission->done = on_done;
	submission->arg = sweep;
	sweep->is_pending = true;
	*out = submission;
	return OK;
}

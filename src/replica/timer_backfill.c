/* Builds the requests that start the timers of earlier losses (timer_backfill.h). Runs on the
 * engine thread. */
#include "replica/timer_backfill.h"

#include "dns/rdata.h"
#include "model/entry_timer.h"
#include "model/version.h"
#include "nameserver/image_states.h"

/* All requests wait while the engine thread works, so one call reads only this many entries. */
constexpr size_t ENTRIES_MAX = 1000;

/* Put the timers of the entries after `at` into a request, and advance `at`. */
static void
start_timers(struct submission *submission, struct timer_backfill_position *at,
    const struct image_version *zone, uint64_t now_ms)
{
	struct arena *arena = &submission->arena;
	struct request_rr *changes = arena_alloc(arena, (2 * ENTRIES_MAX + 1) * sizeof *changes);
	struct request_rr clear = { .type = TYPE_TXT, .rclass = CLASS_ANY };
	struct request_rr start = { .type = TYPE_TXT,
		.rclass = CLASS_IN,
		.rdata = entry_timer_write(arena, now_ms, false) };
	struct image_states states;
	struct entries_walk walk;
	size_t n_entries = 0;
	size_t n = 0;

	image_states_init(&states, zone);
	entries_walk_begin(&walk, zone, &(struct entry_id){ .ocn = "" }, &at->entry);
	for (; n_entries < ENTRIES_MAX && entries_walk_next(&walk); n_entries++) {
		const struct subject block = { walk.at.prefix, true };
		const struct blob ocn = blob_of_text(walk.at.ocn);
		at->entry = walk.at;
		if (blob_equal(image_states_find(&states, block).holder, ocn))
			continue;
		const struct owner owner = entry_timer_owner(block.tn, ocn);
		clear.owner = start.owner = arena_copy_blob(arena, owner_blob(&owner));
		changes[n++] = clear;
		changes[n++] = start;
	}
	image_states_fini(&states);
	at->is_done = n_entries < ENTRIES_MAX;
	if (at->is_done) {
		clear.owner = entry_timer_subtree;
		changes[n++] = clear;
	}
	submission->request.changes = changes;
	submission->request.n_changes = n;
}

static void
on_done(struct submission *submission)
{
	struct timer_backfill *backfill = submission->arg;

	backfill->is_pending = false;
	if (submission->status == OK)
		backfill->at = backfill->next;
	submission_destroy(submission);
}

enum status
timer_backfill_next(struct timer_backfill *backfill, const struct state_machine *machine,
    uint64_t now_ms, struct queue *out)
{
	struct node mark;

	if (backfill->at.is_done || backfill->is_pending || machine->version < VERSION_STOCK)
		return OK;
	struct submission *submission = submission_create_own();
	const enum status status =
	    store_get(machine->store, entry_timer_subtree, &submission->arena, &mark);
	backfill->next = backfill->at;
	backfill->next.is_done = status == OK && mark.rrsets.len == 0;
	if (status == OK && !backfill->next.is_done)
		start_timers(submission, &backfill->next, image_current(machine->image), now_ms);
	if (submission->request.n_changes == 0) {
		backfill->at = backfill->next;
		submission_destroy(submission);
		return status;
	}
	submission->done = on_done;
	submission->arg = backfill;
	backfill->is_pending = true;
	queue_append(out, submission);
	return OK;
}

/* Builds the requests that start and run the timers of entries in lost blocks. Runs on the engine
 * thread. */
#include "replica/entry_sweep.h"

#include "base/text.h"
#include "dns/rdata.h"
#include "model/entry_timer.h"
#include "model/version.h"
#include "nameserver/image_states.h"

/* All requests wait while the engine thread works, so one call does only this much. */
enum {
	NAMES_MAX = 1000, /* entries or timers that are read */
	DUE_MAX = 20,     /* timers in a request; the rules walk a block for each */
	CHANGES_MAX = 2 * NAMES_MAX + 1,
};

struct part {
	struct entry_sweep_position *at;
	uint64_t now_ms;
	struct submission *submission;
	struct request_rr *changes;
	size_t n_changes;
	size_t n_names;
};

static void
add_change(struct part *part, struct blob owner, uint16_t rclass, struct blob rdata)
{
	struct arena *arena = &part->submission->arena;

	part->changes[part->n_changes++] = (struct request_rr){
		.owner = arena_copy_blob(arena, owner),
		.type = TYPE_TXT,
		.rclass = rclass,
		.rdata = rdata.len > 0 ? arena_copy_blob(arena, rdata) : rdata,
	};
}

/* --- the blocks that were lost before version 2 */

static enum status
start_timers(struct part *part, const struct state_machine *machine)
{
	static const struct blob nothing = { .len = 0 };
	const struct image_version *zone = image_current(machine->image);
	struct arena *arena = &part->submission->arena;
	struct image_states states;
	struct entries_walk walk;
	struct node mark;

	const enum status status = store_get(machine->store, entry_timer_subtree, arena, &mark);
	if (status != OK)
		return status;
	part->at->has_started_timers = mark.rrsets.len == 0;
	if (part->at->has_started_timers)
		return OK;
	const struct blob timer = entry_timer_write(arena, part->now_ms, false);
	image_states_init(&states, zone);
	entries_walk_begin(&walk, zone, &(struct entry_id){ .ocn = "" }, &part->at->entry);
	for (; part->n_names < NAMES_MAX && entries_walk_next(&walk); part->n_names++) {
		const struct subject block = { walk.at.prefix, true };
		const struct blob ocn = blob_of_text(walk.at.ocn);
		part->at->entry = walk.at;
		if (blob_equal(image_states_find(&states, block).holder, ocn))
			continue;
		const struct owner owner = entry_timer_owner(block.tn, ocn);
		add_change(part, owner_blob(&owner), CLASS_ANY, nothing);
		add_change(part, owner_blob(&owner), CLASS_IN, timer);
	}
	image_states_fini(&states);
	part->at->has_started_timers = part->n_names < NAMES_MAX;
	if (part->at->has_started_timers)
		add_change(part, entry_timer_subtree, CLASS_ANY, nothing);
	return OK;
}

/* --- timers that are due */

/* ERR_CLOSED ends the walk. */
static enum status
note_timer(void *arg, struct blob owner, const struct node *node)
{
	struct part *part = arg;
	struct entry_timer timer;
	struct blob rdata;

	if (part->n_names++ == NAMES_MAX || part->n_changes == (part->at->is_singly ? 1 : DUE_MAX))
		return ERR_CLOSED;
	owner_set(&part->at->timer, owner);
	/* Delete the exact record, so that nothing happens if the timer restarts meanwhile. */
	if (entry_timer_read(&timer, owner, node->rrsets) && timer.due_ms <= part->now_ms &&
	    rrset_only(node->rrsets, TYPE_TXT, &rdata) == OK)
		add_change(part, owner, CLASS_NONE, rdata);
	return OK;
}

static enum status
run_timers(struct part *part, const struct state_machine *machine)
{
	const struct owner after = part->at->timer;
	struct reason reason = { "" };

	const enum status status = store_walk_after(machine->store, entry_timer_subtree,
	    after.len > 0 ? owner_blob(&after) : entry_timer_subtree, note_timer, part, &reason);
	if (status == OK)
		*part->at = (struct entry_sweep_position){ .has_started_timers = true,
			.next_ms = (part->now_ms / DAY_MS + 1) * DAY_MS };
	return status == ERR_CLOSED ? OK : status;
}

/* --- requests */

static void
on_done(struct submission *submission)
{
	struct entry_sweep *sweep = submission->arg;
	const bool runs_timers = sweep->at.has_started_timers;

	sweep->is_pending = false;
	if (submission->status != OK) {
		submission_destroy(submission);
		return;
	}
	/* One refused timer must not hold up the others. And a timer with many entries takes
	 * several requests, so read the same timers again until nothing changes. */
	if (runs_timers && submission->outcome.rcode != 0 && submission->request.n_changes > 1)
		sweep->at.is_singly = true;
	else if (!runs_timers || submission->n_changed == 0)
		sweep->at = sweep->next;
	submission_destroy(submission);
}

enum status
entry_sweep_next(struct entry_sweep *sweep, const struct state_machine *machine, uint64_t now_ms,
    bool is_trusted, struct submission **out)
{
	const bool runs_timers = sweep->at.has_started_timers;

	*out = NULL;
	if (sweep->is_pending || machine->version < VERSION_STOCK ||
	    (runs_timers && (!is_trusted || now_ms < sweep->at.next_ms)))
		return OK;
	struct submission *submission = submission_create_own();
	struct part part = { .at = &sweep->next,
		.now_ms = now_ms,
		.submission = submission,
		.changes = arena_alloc(&submission->arena, CHANGES_MAX * sizeof *part.changes) };
	sweep->next = sweep->at;
	const enum status status =
	    runs_timers ? run_timers(&part, machine) : start_timers(&part, machine);
	if (status != OK || part.n_changes == 0) {
		sweep->at = sweep->next;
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

/* Walks a subtree in parts, and builds the requests that delete its expired records (sweep.h). Runs
 * on the engine thread. */
#include "replica/sweep.h"

#include "dns/rdata.h"

constexpr uint64_t RETRY_MS = UINT64_C(3600) * 1000; /* the interval for refused names */

/* The part of a pass that one call reads. */
struct part {
	struct sweep *sweep;
	const struct sweep_kind *kind;
	struct sweep_name name;
	struct request_rr *changes;
	unsigned n_changes;
	unsigned n_names;
	bool is_full; /* the walk has stopped before the end of the pass */
};

/* ERR_CLOSED ends the walk. */
static enum status
visit(void *arg, struct blob owner, const struct node *node)
{
	struct part *part = arg;
	struct sweep_deletion deletion;

	part->is_full =
	    part->n_names++ == SWEEP_NAMES_MAX || part->n_changes == part->sweep->deletions_max;
	if (part->is_full)
		return ERR_CLOSED;
	part->name.owner = owner;
	part->name.rrsets = node->rrsets;
	const enum sweep_verdict verdict = part->kind->examine(&deletion, &part->name);
	if (verdict == SWEEP_END)
		return ERR_CLOSED;
	owner_set(&part->sweep->last, owner);
	if (verdict == SWEEP_DELETE)
		part->changes[part->n_changes++] = (struct request_rr){
			.owner = arena_copy_blob(part->name.arena, owner_blob(&deletion.owner)),
			.type = TYPE_TXT,
			.rclass = CLASS_NONE,
			.rdata = arena_copy_blob(part->name.arena, deletion.rdata),
		};
	return OK;
}

/* Choose the next part, by the table in sweep.h. */
static void
follow_result(struct sweep *sweep, const struct submission *submission)
{
	const unsigned n_deletions = (unsigned)submission->request.n_changes;

	if (submission->outcome.rcode == 0) {
		sweep->deletions_max *= 2;
		if (submission->n_changed == 0)
			sweep->cursor = sweep->last;
	} else if (n_deletions > 1) {
		sweep->deletions_max = n_deletions / 2;
	} else {
		sweep->cursor = sweep->refused = sweep->last;
	}
}

static void
on_done(struct submission *submission)
{
	struct sweep *sweep = submission->arg;

	sweep->is_pending = false;
	if (submission->status == OK)
		follow_result(sweep, submission);
	submission_destroy(submission);
}

/* Begin a pass if the last one began in another interval. That may be a later interval, because
 * the clock can be set back. */
static void
begin_if_due(struct sweep *sweep, const struct sweep_kind *kind, uint64_t now_ms)
{
	if (now_ms / kind->interval_ms == sweep->began_ms / kind->interval_ms)
		return;
	if (now_ms / RETRY_MS != sweep->began_ms / RETRY_MS)
		sweep->refused.len = 0;
	sweep->began_ms = now_ms;
	sweep->is_running = true;
	sweep->deletions_max = kind->deletions_max;
	sweep->cursor = sweep->refused;
}

enum status
sweep_next(struct sweep *sweep, const struct sweep_kind *kind, const struct state_machine *machine,
    uint64_t now_ms, struct queue *out)
{
	struct reason reason = { "" };

	if (!sweep->is_running)
		begin_if_due(sweep, kind, now_ms);
	if (!sweep->is_running || sweep->is_pending)
		return OK;
	if (sweep->deletions_max > kind->deletions_max)
		sweep->deletions_max = kind->deletions_max;
	struct submission *submission = submission_create_own();
	struct part part = { .sweep = sweep,
		.kind = kind,
		.name = { .now_ms = now_ms, .machine = machine, .arena = &submission->arena },
		.changes =
		    arena_alloc(&submission->arena, sweep->deletions_max * sizeof *part.changes) };
	const struct owner subtree = kind->subtree();
	enum status status = store_walk_after(machine->store, owner_blob(&subtree),
	    owner_blob(sweep->cursor.len > 0 ? &sweep->cursor : &subtree), visit, &part, &reason);
	if (status == ERR_CLOSED)
		status = OK;
	if (status != OK || part.n_changes == 0) {
		sweep->cursor = sweep->last;
		sweep->is_running = part.is_full;
		submission_destroy(submission);
		return status;
	}
	submission->request.changes = part.changes;
	submission->request.n_changes = part.n_changes;
	submission->done = on_done;
	submission->arg = sweep;
	sweep->is_pending = true;
	queue_append(out, submission);
	return OK;
}

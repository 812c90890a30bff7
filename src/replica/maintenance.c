/*
 * Collects the leader's periodic requests. Runs on the engine thread.
 */
#include "replica/maintenance.h"

#include "base/sys/clock.h"
#include "replica/internal.h"
#include "replica/sweep_kinds.h"

static enum status
run_sweeps(struct engine *engine, uint64_t cluster_ms, struct queue *out)
{
	const struct state_machine *machine = &engine->machine;
	/* A slot that is dated in the future stops the cluster's time there. Nothing may expire
	 * early because of that, so use our own clock if it is behind. */
	const uint64_t wall_ms = clock_wall_ms();
	const uint64_t now_ms = wall_ms < cluster_ms ? wall_ms : cluster_ms;

	enum status status =
	    sweep_next(&engine->aging_sweep, &sweep_of_aging, machine, now_ms, out);
	/* A timer spares the entries under another timer, so all timers must exist first. */
	if (status == OK && engine->timer_backfill.at.is_done)
		status = sweep_next(&engine->entry_sweep, &sweep_of_entries, machine, now_ms, out);
	if (status == OK)
		status = sweep_next(&engine->quote_sweep, &sweep_of_quotes, machine, now_ms, out);
	return status;
}

enum status
maintenance_find_due(struct engine *engine, struct queue *out)
{
	const struct identity *self = &engine->dir.identity;
	const struct state_machine *machine = &engine->machine;
	const struct clock_state *clock = &engine->monitor.clock;
	const bool is_leader = consensus_leader(&engine->consensus) == self->id;

	engine->batch.may_rewind = is_leader && clock->is_confirmed;
	if (!is_leader || !paxos_membership_is_committed(&engine->consensus.px))
		return OK;
	const uint64_t now_ms = batch_time_ms(&engine->batch);
	/* The last slot is dated in the future, and an operator has confirmed our clock. Submit an
	 * empty request: any new slot brings the cluster's time back to the present. */
	if (now_ms < machine->at.time_ms)
		queue_append(out, submission_create_own());
	struct submission *own = signing_clock_next(&engine->signing_clock, machine, now_ms);
	if (own != NULL)
		queue_append(out, own);
	enum status status =
	    order_timer_scan(&engine->order_timer, machine->store, now_ms, clock->is_trusted);
	if (status == OK)
		status = timer_backfill_next(&engine->timer_backfill, machine, now_ms, out);
	return status == OK && clock->is_trusted ? run_sweeps(engine, now_ms, out) : status;
}

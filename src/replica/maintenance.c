/*
 * Collects the leader's periodic requests. Runs on the engine thread.
 */
#include "replica/maintenance.h"

#include "replica/internal.h"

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
	if (status != OK)
		return status;
	status = entry_sweep_next(&engine->entry_sweep, machine, now_ms, clock->is_trusted, &own);
	if (own != NULL)
		queue_append(out, own);
	if (status != OK || !clock->is_trusted)
		return status;
	status = aging_expiry_next(&engine->aging_expiry, machine, &own);
	if (own != NULL)
		queue_append(out, own);
	if (status != OK)
		return status;
	status = quote_sweep_next(&engine->quote_sweep, machine, now_ms, &own);
	if (own != NULL)
		queue_append(out, own);
	return status;
}

/*
 * The output of a step: writes, and messages with their receivers.
 */
#include "paxos/internal.h"

#include "base/check.h"

uint64_t
step_write(struct step *step, const struct paxos_write *write)
{
	struct paxos *px = step->px;
	struct paxos_output *out = step->out;

	ensure(out->n_writes < PAXOS_WRITES_MAX);
	struct paxos_write *added = &out->writes[out->n_writes++];
	*added = *write;
	added->write_seq = ++px->last_seq;
	px->write_ms = px->now_ms;
	return added->write_seq;
}

struct paxos_message *
step_message(struct step *step, enum paxos_message_kind kind)
{
	const struct paxos *px = step->px;
	struct paxos_output *out = step->out;
	bool is_durable = px->persisted >= px->member_seq;

	ensure(out->n_messages < PAXOS_MESSAGES_MAX);
	struct paxos_message *m = &out->messages[out->n_messages++];
	*m = (struct paxos_message){
		.kind = kind,
		.from = px->registrar,
		.run = px->run,
		.applied_slot = px->state.slot,
		.applied_hash = px->state.hash,
		.membership_slot = is_durable ? px->membership.slot : 0,
		.wall_ms = step->wall_ms,
	};
	return m;
}

void
step_send(struct step *step, uint32_t to, uint64_t after)
{
	const struct paxos *px = step->px;
	struct paxos_output *out = step->out;

	require(to != 0 && to != px->registrar);
	require(after <= px->last_seq);
	ensure(out->n_messages > 0 && out->n_sends < PAXOS_SENDS_MAX);
	/* After losing our promises, we must send nothing that could count as a
	 * vote or as a voter's answer. */
	enum paxos_message_kind kind = out->messages[out->n_messages - 1].kind;
	if (px->fault == PAXOS_STATE_LOST && kind != PAXOS_HELLO && kind != PAXOS_REMEMBER)
		return;
	out->sends[out->n_sends++] = (struct paxos_send){
		.to = to,
		.message = out->n_messages - 1,
		.after = after,
	};
}

void
step_send_peers(struct step *step)
{
	const struct paxos *px = step->px;

	for (unsigned i = 0; i < px->n_peers; i++)
		step_send(step, px->peers[i].registrar, 0);
}

void
step_send_voters(struct step *step, uint64_t after)
{
	const struct paxos *px = step->px;

	for (unsigned i = 0; i < px->n_peers; i++) {
		uint32_t id = px->peers[i].registrar;
		if (membership_votes(&px->membership, id))
			step_send(step, id, after);
	}
}

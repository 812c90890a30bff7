/*
 * The loop around paxos_step. Safety depends on its order: a message that
 * depends on a write is sent only after the write is durable. Runs on the
 * engine thread.
 */
#include "replica/consensus.h"

#include "base/check.h"
#include "base/sys/clock.h"
#include "base/xalloc.h"
#include "crypto/crypto.h"

#include <stdlib.h>
#include <string.h>

enum {
	RETRY_MS = 1000, /* the delay before retrying a write that found no space */
	/* A refused pre-vote counts for this long as a sign that the others have a leader. */
	REFUSED_MS = 2 * PAXOS_ELECTION_MS,
};

struct paxos_event
consensus_event(enum paxos_event_kind kind)
{
	struct paxos_event event = {
		.kind = kind,
		.now_ms = clock_mono_ms(),
		.wall_ms = clock_wall_ms(),
	};

	sec_random(&event.entropy, sizeof event.entropy);
	return event;
}

enum send_when { BEFORE_WRITES, AFTER_WRITES };

static void
send_messages(const struct consensus *consensus, enum send_when when)
{
	const struct paxos_output *output = &consensus->output;

	if (consensus->send == NULL)
		return;
	for (unsigned i = 0; i < output->n_sends; i++) {
		const struct paxos_send *send = &output->sends[i];
		if ((send->after == 0) == (when == BEFORE_WRITES))
			consensus->send(consensus->arg, send->to, &output->messages[send->message]);
	}
}

/* Record the output of a step, and send the messages that need no write. */
static enum status
begin_output(struct consensus *consensus, struct reason *reason)
{
	const struct paxos_output *output = &consensus->output;

	consensus->deadline_ms = output->deadline_ms;
	consensus->newest_slot = output->pull_slot;
	consensus->newest_at = output->pull_from;
	if (output->fault == PAXOS_DIVERGED) {
		reason_set(reason,
		    "this registrar's state at slot %llu is wrong: it differs from that of a "
		    "majority of the cluster",
		    (unsigned long long)consensus->px.state.slot);
		return ERR_DIVERGED;
	}
	send_messages(consensus, BEFORE_WRITES);
	return OK;
}

/* Make the writes of a step durable, then send the messages that depend on them.
 * @return false if the write failed, temporarily or permanently. */
static bool
write_output(struct consensus *consensus)
{
	const struct paxos_output *output = &consensus->output;

	if (output->n_writes > 0) {
		uint64_t began_us = clock_mono_us();
		consensus->write_status = journal_append(
		    consensus->journal, output->writes, output->n_writes, &consensus->write_reason);
		if (consensus->write_status == ERR_IO)
			consensus_fail(consensus, &consensus->write_reason);
		if (consensus->write_status != OK)
			return false;
		histogram_add(&consensus->write_us, clock_mono_us() - began_us, 1);
		consensus->write_seq = output->writes[output->n_writes - 1].write_seq;
	}
	send_messages(consensus, AFTER_WRITES);
	return true;
}

/* Whether the output waits for space on the disk, or for a free file descriptor. */
static bool
is_waiting(const struct consensus *consensus)
{
	return consensus->write_status == ERR_FULL || consensus->write_status == ERR_BUSY;
}

/* Hold the output until it can be written. Its values live in px's buffers, except for the value of
 * a PAXOS_LEARNT event, which belongs to the caller and must be copied. */
static void
hold_output(struct consensus *consensus, const struct paxos_event *event)
{
	struct paxos_output *output = &consensus->output;

	/* The event belongs to the caller and cannot be fed again later. That is safe: Paxos asks
	 * to repeat only received messages, and it tolerates their loss. */
	consensus->event = NULL;
	consensus->is_again = false;
	consensus->deadline_ms = is_waiting(consensus) ? clock_mono_ms() + RETRY_MS : UINT64_MAX;
	if (event == NULL || event->kind != PAXOS_LEARNT)
		return;
	ensure(consensus->learnt_copy == NULL && output->n_chosen == 1);
	consensus->learnt_copy = xmalloc(event->value.len);
	memcpy(consensus->learnt_copy, event->value.data, event->value.len);
	for (unsigned i = 0; i < output->n_writes; i++) {
		if (output->writes[i].value.data == event->value.data)
			output->writes[i].value.data = consensus->learnt_copy;
	}
	output->chosen[0].value.data = consensus->learnt_copy;
}

static void
end_event(struct consensus *consensus)
{
	consensus->is_busy = false;
	consensus->event = NULL;
	free(consensus->learnt_copy);
	consensus->learnt_copy = NULL;
}

/*
 * Feed `next` to Paxos, then the events that follow from it: PERSISTED after a
 * write, and the first event again if Paxos asks for it. Stop when a slot is
 * chosen or a write fails.
 * @param next NULL to resume an output that was waiting to be written.
 */
static enum status
feed(struct consensus *consensus, const struct paxos_event *next,
    const struct paxos_chosen **chosen, struct reason *reason)
{
	struct paxos_output *output = &consensus->output;
	struct paxos_event persisted;

	*chosen = NULL;
	do {
		enum status status = next == NULL ? OK : paxos_step(&consensus->px, next, output);
		if (status == OK && next != NULL)
			status = begin_output(consensus, reason);
		if (status != OK) {
			end_event(consensus);
			return status;
		}
		if (!write_output(consensus)) {
			hold_output(consensus, next);
			return OK;
		}
		if (output->n_chosen > 0) {
			consensus->is_again |= output->is_again;
			*chosen = &output->chosen[0];
			return OK;
		}
		next = NULL;
		if (consensus->write_seq != 0) {
			persisted = consensus_event(PAXOS_PERSISTED);
			persisted.write_seq = consensus->write_seq;
			consensus->write_seq = 0;
			next = &persisted;
		} else if (consensus->is_again) {
			consensus->is_again = false;
			next = consensus->event;
		}
	} while (next != NULL);
	end_event(consensus);
	return OK;
}

bool
consensus_can_write(const struct consensus *consensus)
{
	return !consensus->is_paused && consensus->write_status == OK;
}

uint32_t
consensus_leader(const struct consensus *consensus)
{
	return consensus_can_write(consensus) ? paxos_leader(&consensus->px) : 0;
}

uint32_t
consensus_unheard_leader(const struct consensus *consensus)
{
	const struct paxos *px = &consensus->px;
	const struct paxos_membership *membership = &px->membership;
	uint32_t leader = px->seen.registrar;
	unsigned n_others = 0;

	if (consensus_leader(consensus) != 0 || leader == px->registrar)
		return 0;
	for (unsigned i = 0; i < membership->n_voters; i++) {
		n_others += membership->voters[i] != leader &&
		    consensus_is_connected(consensus, membership->voters[i]);
	}
	if (paxos_is_voter(px))
		return px->now_ms < consensus->refused_ms + REFUSED_MS ? leader : 0;
	/* A non-voting registrar holds no pre-vote, so it gets no refusals to go by. But if it
	 * reaches a quorum besides the leader, the leader must be up: otherwise those voters would
	 * have elected one of themselves. */
	return n_others > membership->n_voters / 2 ? leader : 0;
}

uint64_t
consensus_last_slot(const struct consensus *consensus)
{
	const struct paxos *px = &consensus->px;
	uint64_t slot = px->state.slot + px->is_undecided;

	if (px->role != PAXOS_LEADER && consensus->proposed_slot > slot)
		slot = consensus->proposed_slot;
	return consensus->newest_slot > slot ? consensus->newest_slot : slot;
}

/* Record what an event reveals about the leader, for monitoring only. */
static void
note_leader(struct consensus *consensus, const struct paxos_event *event)
{
	const struct paxos *px = &consensus->px;
	const struct paxos_message *m = event->message;

	/* A long message from the leader is a proposal. The heartbeats that would announce its slot
	 * are queued behind it. */
	if (event->kind == PAXOS_PARTIAL && event->from == px->leader)
		consensus->proposed_slot = px->state.slot + 1;
	if (event->kind != PAXOS_RECEIVE)
		return;
	if (m->kind == PAXOS_HEARTBEAT && m->from == px->leader)
		consensus->proposed_slot = m->slot;
	if (m->kind == PAXOS_REFUSED && m->nonce == px->prevote_nonce)
		consensus->refused_ms = event->now_ms;
}

enum status
consensus_receive(struct consensus *consensus, const struct paxos_event *event,
    const struct paxos_chosen **chosen, struct reason *reason)
{
	*chosen = NULL;
	if (!consensus_can_write(consensus))
		return OK;
	require(!consensus->is_busy); /* one event at a time */
	note_leader(consensus, event);
	consensus->is_busy = true;
	consensus->event = event;
	consensus->write_seq = 0;
	consensus->is_again = false;
	return feed(consensus, event, chosen, reason);
}

enum status
consensus_retry(
    struct consensus *consensus, const struct paxos_chosen **chosen, struct reason *reason)
{
	*chosen = NULL;
	consensus->deadline_ms = clock_mono_ms() + RETRY_MS;
	if (consensus->is_paused || !is_waiting(consensus))
		return OK;
	return feed(consensus, NULL, chosen, reason);
}

enum status
consensus_applied(struct consensus *consensus, const struct paxos_state *state,
    const struct paxos_membership *membership, const struct paxos_chosen **chosen,
    struct reason *reason)
{
	struct paxos_event applied = consensus_event(PAXOS_APPLIED);

	require(consensus->is_busy);
	applied.state = *state;
	applied.membership = membership;
	return feed(consensus, &applied, chosen, reason);
}

void
consensus_stop(struct consensus *consensus, enum status status, const struct reason *why)
{
	require(status != OK);
	consensus->write_status = status;
	consensus->write_reason = *why;
	consensus->deadline_ms = UINT64_MAX;
}

void
consensus_fail(struct consensus *consensus, const struct reason *why)
{
	struct reason reason;

	reason_set(&reason, "%.400s; check the disk, then restart e164d", why->text);
	consensus_stop(consensus, ERR_IO, &reason);
	consensus->has_disk_failed = true;
}

void
consensus_send_heartbeat(struct consensus *consensus)
{
	const struct paxos_chosen *chosen;
	struct reason reason;

	if (clock_mono_ms() < consensus->deadline_ms)
		return;
	struct paxos_event event = consensus_event(PAXOS_BUSY);
	/* BUSY writes nothing and chooses nothing */
	ensure(consensus_receive(consensus, &event, &chosen, &reason) == OK && chosen == NULL);
}

void
consensus_note_clock(struct consensus *consensus, const struct paxos_event *event)
{
	const struct paxos_message *m = event->message;

	if (m->kind != PAXOS_HEARTBEAT || m->from != consensus_leader(consensus))
		return;
	consensus->leader_clock_ms = m->wall_ms - event->now_ms;
	consensus->has_leader_clock = true;
}

/* Whether another registrar is the leader and has sent us its clock. */
static bool
follows_leader_clock(const struct consensus *consensus)
{
	uint32_t leader = consensus_leader(consensus);

	return leader != 0 && leader != consensus->px.registrar && consensus->has_leader_clock;
}

uint64_t
consensus_clock_ms(const struct consensus *consensus)
{
	if (follows_leader_clock(consensus))
		return clock_mono_ms() + consensus->leader_clock_ms;
	return paxos_clock_ms(&consensus->px, clock_mono_ms(), clock_wall_ms());
}

bool
consensus_others_agree(const struct consensus *consensus)
{
	const uint64_t now_ms = clock_mono_ms();
	const uint64_t system_ms = now_ms + (uint64_t)clock_system_offset_ms();

	if (follows_leader_clock(consensus))
		return paxos_clocks_agree(consensus_clock_ms(consensus), system_ms);
	return paxos_others_agree(&consensus->px, now_ms, system_ms);
}

/* --- connections */

bool
consensus_is_connected(const struct consensus *consensus, uint32_t registrar)
{
	for (unsigned i = 0; i < consensus->n_connected; i++) {
		if (consensus->connected[i] == registrar)
			return true;
	}
	return false;
}

void
consensus_connect(struct consensus *consensus, uint32_t registrar)
{
	if (!consensus_is_connected(consensus, registrar) &&
	    consensus->n_connected < PAXOS_PEERS_MAX)
		consensus->connected[consensus->n_connected++] = registrar;
}

void
consensus_disconnect(struct consensus *consensus, uint32_t registrar)
{
	unsigned n = 0;

	for (unsigned i = 0; i < consensus->n_connected; i++) {
		if (consensus->connected[i] != registrar)
			consensus->connected[n++] = consensus->connected[i];
	}
	consensus->n_connected = n;
}

bool
consensus_is_applied_by_all(const struct consensus *consensus, uint64_t slot)
{
	for (unsigned i = 0; i < consensus->px.n_peers; i++) {
		const struct paxos_peer *peer = &consensus->px.peers[i];
		if (peer->applied_slot < slot && consensus_is_connected(consensus, peer->registrar))
			return false;
	}
	return true;
}

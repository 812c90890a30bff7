/*
 * Validates received messages. A message that no correct peer could have sent
 * is rejected before it changes anything.
 */
#include "paxos/internal.h"

#include <string.h>

/* Check the accepted value that a PROMISE reports, if any. It must be for the slot after the one
 * that the sender has applied. */
static bool
report_is_valid(const struct paxos *px, const struct paxos_message *m)
{
	const struct accepted *report = &m->accepted;

	return !report->is_set ||
	    (report->slot == m->slot + 1 && ballot_compare(report->ballot, m->ballot) <= 0 &&
		report->value.len > 0 && report->value.len <= px->space_len);
}

/* Check the value in an ACCEPT. If it is for our next slot, it must follow the value that we
 * applied last, and be the only value in its ballot (P3 in doc/internals/invariants.md). */
static bool
proposal_is_valid(const struct paxos *px, const struct paxos_message *m)
{
	const struct accepted *accepted = &px->accepted;

	if (m->slot == 0 || m->value.len == 0 || m->value.len > px->space_len)
		return false;
	if (m->slot != px->state.slot + 1)
		return true;
	if (memcmp(&m->previous, &px->state.hash, sizeof m->previous) != 0)
		return false;
	return !accepted->is_set || ballot_compare(accepted->ballot, m->ballot) != 0 ||
	    memcmp(&accepted->hash, &m->hash, sizeof m->hash) == 0;
}

bool
message_is_valid(const struct paxos *px, const struct paxos_message *m)
{
	if (m->from == 0 || m->from == px->registrar)
		return false;
	/* Slots, rounds and incarnations rise by one, so no real cluster gets near this limit. */
	if (m->applied_slot >= PAXOS_COUNT_MAX || m->slot >= PAXOS_COUNT_MAX ||
	    m->ballot.round >= PAXOS_COUNT_MAX || m->run.incarnation >= PAXOS_COUNT_MAX)
		return false;
	switch (m->kind) {
	case PAXOS_PREPARE:
	case PAXOS_HEARTBEAT:
	case PAXOS_STEPPED_DOWN:
		return m->ballot.registrar == m->from;
	case PAXOS_ACCEPT:
		return m->ballot.registrar == m->from && proposal_is_valid(px, m);
	case PAXOS_PROMISE:
		return m->ballot.registrar == px->registrar && report_is_valid(px, m);
	case PAXOS_ACCEPTED:
	case PAXOS_DIFFERS:
	case PAXOS_BEHIND:
	case PAXOS_HEARD:
		return m->ballot.registrar == px->registrar;
	case PAXOS_HELLO:
	case PAXOS_REMEMBER:
	case PAXOS_PREVOTE:
	case PAXOS_PREVOTE_GRANTED:
	case PAXOS_REFUSED:
	case PAXOS_CHOSEN:
		return true;
	}
	return false;
}

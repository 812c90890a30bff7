/*
 * Runs Paxos: feeds paxos_step with events, and carries out what it orders
 * (paxos/paxos.h lists the duties): writes become durable in the journal, then
 * the messages that speak of them leave. A chosen value is returned, not
 * applied; the caller applies it and goes on:
 *
 *	status = consensus_receive(c, &event, &chosen, reason);
 *	while (status == OK && chosen != NULL) {
 *		... apply it ...
 *		status = consensus_applied(c, &state, membership, &chosen,
 *		    reason);
 *	}
 *
 * A value is opaque bytes here. The engine thread.
 */
#ifndef REPLICA_CONSENSUS_H
#define REPLICA_CONSENSUS_H

#include "base/counter.h"
#include "base/reason.h"
#include "base/status.h"
#include "paxos/paxos.h"
#include "storage/journal/journal.h"

#include <stdbool.h>
#include <stdint.h>

/* Send a message to another registrar; it may be lost. */
typedef void consensus_send_fn(void *arg, uint32_t to,
    const struct paxos_message *message);

struct consensus {
	struct paxos px;
	struct journal *journal;
	uint8_t *space;          /* two values, for px; owned */
	consensus_send_fn *send; /* NULL: there are no other registrars */
	void *arg;
	uint64_t deadline_ms; /* when px wants a TIMEOUT; monotonic */
	uint64_t newest_slot; /* applied by others, not here; 0: none */
	uint32_t newest_at;   /* a registrar that has applied it */
	/* The leader's wall clock minus our monotonic clock, so that a jump of
	 * our wall clock does not move it. */
	uint64_t leader_clock_ms;
	bool has_leader_clock; /* a heartbeat has come */
	/* The slot under way, as the leader last said; 0: none. */
	uint64_t proposed_slot;
	/* When a voter last refused our pre-vote, because it hears a leader;
	 * monotonic. */
	uint64_t refused_ms;
	uint32_t connected[PAXOS_PEERS_MAX];
	unsigned n_connected;
	/* while an event is processed: */
	bool is_busy;
	const struct paxos_event *event; /* NULL: it cannot be fed again */
	struct paxos_output output;
	uint64_t token; /* durable, but px has not been told; 0: none */
	bool is_again;  /* px wants the event a second time */
	/* writing: */
	bool is_paused; /* the disk is nearly full; the caller sets this */
	/* ERR_FULL, ERR_BUSY: `output` waits to be written. Others: writing has
	 * ended until the next start, because a sync has failed (ERR_IO), or by
	 * consensus_stop. */
	enum status write_status;
	struct reason write_reason;
	uint8_t *held; /* a value in that output; owned */
	/* Why this registrar never votes any more, and only follows the
	 * cluster; empty: it votes. The caller sets this when px has found
	 * it. */
	struct reason lost;
	struct histogram write_us; /* of the journal; any thread may read it */
};

/* An event of the present time. */
struct paxos_event consensus_event(enum paxos_event_kind kind);

/*
 * Whether this registrar can write to its disk. While it cannot, it stops like
 * a process that is suspended, which Paxos tolerates at any time: events are
 * lost, so it promises, accepts and learns nothing, and answers no message.
 */
bool consensus_can_write(const struct consensus *consensus);

/* The leader as far as is known; 0: none, also while nothing can be written. */
uint32_t consensus_leader(const struct consensus *consensus);

/* The leader that other voters follow, although this registrar does not hear
 * it; 0: there is no sign of one. */
uint32_t consensus_unheard_leader(const struct consensus *consensus);

/* The last slot that is known to be chosen or proposed. */
uint64_t consensus_last_slot(const struct consensus *consensus);

/*
 * Process an event until a slot is chosen, or to its end.
 * @param chosen out: apply it, then call consensus_applied. It is valid until
 * that call. NULL: the event is processed.
 * @return OK; as paxos_step: the event was refused, nothing has changed;
 * ERR_DIVERGED with reason: its state is wrong; end the process.
 */
MUST_CHECK enum status consensus_receive(struct consensus *consensus,
    const struct paxos_event *event, const struct paxos_chosen **chosen,
    struct reason *reason);

/*
 * The chosen slot is applied: go on with the event.
 * @param state after the slot. @param membership that the slot has made; NULL:
 * it is the same. @return as consensus_receive.
 */
MUST_CHECK enum status consensus_applied(struct consensus *consensus,
    const struct paxos_state *state, const struct paxos_membership *membership,
    const struct paxos_chosen **chosen, struct reason *reason);

/* Call this instead at deadline_ms while consensus_can_write is false: it tries
 * to write what waits. @return as consensus_receive. */
MUST_CHECK enum status consensus_retry(struct consensus *consensus,
    const struct paxos_chosen **chosen, struct reason *reason);

/* Write nothing any more until the next start. */
void consensus_stop(struct consensus *consensus, enum status status,
    const struct reason *why);

/* Send the leader's heartbeat if it is due. Call this during work that takes
 * longer than some milliseconds. */
void consensus_send_heartbeat(struct consensus *consensus);

/* Keep the sender's clock, if a message is the leader's heartbeat.
 * @param event a PAXOS_RECEIVE that Paxos has processed. */
void consensus_note_clock(struct consensus *consensus,
    const struct paxos_event *event);

/* The cluster's time in ms since 1970, by which slots are dated. The leader
 * hears all clocks and takes their median. A follower takes the leader's
 * clock. */
uint64_t consensus_clock_ms(const struct consensus *consensus);

/* Whether our system clock agrees with the time that the other registrars use.
 * They do not use a clock that has jumped, so if all jump, none agrees. */
bool consensus_others_agree(const struct consensus *consensus);

/* A connection to a registrar was made, or has ended. */
void consensus_connect(struct consensus *consensus, uint32_t registrar);
void consensus_disconnect(struct consensus *consensus, uint32_t registrar);
bool consensus_is_connected(const struct consensus *consensus,
    uint32_t registrar);

/* Whether all connected registrars have said that they applied the slot. */
bool consensus_is_applied_by_all(const struct consensus *consensus,
    uint64_t slot);

#endif

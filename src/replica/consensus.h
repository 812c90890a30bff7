/*
 * Drives Paxos: feeds events to paxos_step and carries out its output
 * (paxos/paxos.h lists the duties). Writes are made durable in the journal
 * before the messages that depend on them are sent. A chosen value is returned
 * to the caller, who applies it and continues:
 *
 *	status = consensus_receive(c, &event, &chosen, reason);
 *	while (status == OK && chosen != NULL) {
 *		... apply it ...
 *		status = consensus_applied(c, &state, membership, &chosen,
 *		    reason);
 *	}
 *
 * Values are opaque bytes here. Runs on the engine thread.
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
typedef void consensus_send_fn(void *arg, uint32_t to, const struct paxos_message *message);

struct consensus {
	struct paxos px;
	struct journal *journal;
	uint8_t *space;          /* px's two buffers for values; owned */
	consensus_send_fn *send; /* NULL if there are no other registrars */
	void *arg;
	uint64_t deadline_ms; /* when px wants a TIMEOUT; monotonic */
	uint64_t newest_slot; /* the newest slot that others have applied and we lack, or 0 */
	uint32_t newest_at;   /* a registrar that has applied it */
	/* The leader's wall clock minus our monotonic clock, so that a jump of
	 * our wall clock does not move it. */
	uint64_t leader_clock_ms;
	bool has_leader_clock; /* a heartbeat has arrived */
	/* The slot that the leader last reported as proposed but undecided, or 0 if there is
	 * none. */
	uint64_t proposed_slot;
	/* When a voter last refused our pre-vote because it has a leader;
	 * monotonic. */
	uint64_t refused_ms;
	uint32_t connected[PAXOS_PEERS_MAX];
	unsigned n_connected;
	/* The state of the event that is being processed. */
	bool is_busy;
	/* The caller's event, kept in case px needs it a second time. It is NULL between events,
	 * and after a failed write, because the caller may have freed the event by then. */
	const struct paxos_event *event;
	struct paxos_output output;
	uint64_t write_seq; /* a durable write that px has not been told of yet, or 0 */
	bool is_again;      /* px wants the event a second time */
	/* The state of writing to the journal. */
	bool is_paused; /* the disk is nearly full; the caller sets this */
	/* After ERR_FULL or ERR_BUSY, `output` is waiting to be written. Other errors last until a
	 * restart: either a sync has failed (ERR_IO), or consensus_stop was called. */
	enum status write_status;
	struct reason write_reason;
	bool has_disk_failed; /* consensus_fail has reported a disk error */
	/* While `output` waits to be written, this is our own copy of the changeset that a
	 * PAXOS_LEARNT event brought. Otherwise it is NULL. */
	uint8_t *learnt_copy;
	/* Why this registrar has permanently stopped voting and only follows the cluster, or empty
	 * if it still votes. The caller sets this when px reports lost state. */
	struct reason lost_vote_reason;
	struct histogram write_us; /* journal latency; any thread may read it */
};

/* Make an event stamped with the current time. */
struct paxos_event consensus_event(enum paxos_event_kind kind);

/*
 * Whether this registrar can write to its disk. While it cannot, it behaves
 * like a suspended process, which Paxos always tolerates: events are dropped,
 * so it promises, accepts, learns and answers nothing.
 */
bool consensus_can_write(const struct consensus *consensus);

/* Return the leader's id, or 0 if no leader is known or this registrar cannot write. */
uint32_t consensus_leader(const struct consensus *consensus);

/* Return the leader that other voters follow but this registrar cannot reach, or 0 if there is no
 * sign of one. */
uint32_t consensus_unheard_leader(const struct consensus *consensus);

/* The last slot that is known to be chosen or proposed. */
uint64_t consensus_last_slot(const struct consensus *consensus);

/*
 * Process an event until a slot is chosen, or until nothing is left to do.
 * @param chosen out: the chosen value, or NULL if the event is fully processed. Apply the value,
 * then call consensus_applied. It is valid until that call.
 * @return OK; an error of paxos_step if the event was refused, in which case nothing has changed;
 * ERR_DIVERGED, with reason, if this registrar's state is wrong and the process must exit.
 */
enum status consensus_receive(struct consensus *consensus, const struct paxos_event *event,
    const struct paxos_chosen **chosen, struct reason *reason);

/*
 * Continue with the event after the chosen slot has been applied.
 * @param state the state after the slot.
 * @param membership the membership after the slot, or NULL if it is unchanged.
 * @return as consensus_receive.
 */
enum status consensus_applied(struct consensus *consensus, const struct paxos_state *state,
    const struct paxos_membership *membership, const struct paxos_chosen **chosen,
    struct reason *reason);

/* Retry the pending write. While consensus_can_write is false, call this at
 * deadline_ms in place of consensus_receive.
 * @return as consensus_receive. */
enum status consensus_retry(
    struct consensus *consensus, const struct paxos_chosen **chosen, struct reason *reason);

/* Stop writing until the next restart. */
void consensus_stop(struct consensus *consensus, enum status status, const struct reason *why);

/* Stop writing after a disk error, and add the advice to restart e164d to the reason. */
void consensus_fail(struct consensus *consensus, const struct reason *why);

/* Send the leader's heartbeat if it is due. Call this during work that lasts
 * more than a few milliseconds. */
void consensus_send_heartbeat(struct consensus *consensus);

/* Record the sender's clock if the message is the leader's heartbeat.
 * @param event a PAXOS_RECEIVE that Paxos has processed. */
void consensus_note_clock(struct consensus *consensus, const struct paxos_event *event);

/* Return the cluster time, with which slots are timestamped, in ms since 1970. The leader uses the
 * median of all clocks; a follower uses the leader's. */
uint64_t consensus_clock_ms(const struct consensus *consensus);

/* Whether our system clock agrees with the time that the other registrars use. A registrar keeps
 * its old time when its system clock jumps (clock_guard.h), so if all system clocks jump together,
 * this is false everywhere. */
bool consensus_others_agree(const struct consensus *consensus);

/* A connection to a registrar was made, or has ended. */
void consensus_connect(struct consensus *consensus, uint32_t registrar);
void consensus_disconnect(struct consensus *consensus, uint32_t registrar);
bool consensus_is_connected(const struct consensus *consensus, uint32_t registrar);

/* Whether all connected registrars have reported applying the slot. */
bool consensus_is_applied_by_all(const struct consensus *consensus, uint64_t slot);

#endif

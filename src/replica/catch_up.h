/*
 * Decides when, and from whom, to fetch slots that other registrars have
 * applied and this one has not. The caller does the fetching. If a peer is
 * silent or has nothing to send, another is asked.
 *
 * It also records the last slot that each voter has reported in these fetches,
 * because one registrar's claim must neither move our time nor replace our
 * state. Runs on the engine thread.
 */
#ifndef REPLICA_CATCH_UP_H
#define REPLICA_CATCH_UP_H

#include "replica/consensus.h"

#include <stdint.h>

struct catch_up {
	unsigned n_fetches;       /* in progress */
	unsigned n_empty_fetches; /* consecutive fetches without a slot */
	uint64_t fetched_slot;    /* applied when the last fetch began */
	uint64_t since_ms;        /* a fetch last began or ended; monotonic */
	struct {
		uint32_t registrar;
		uint64_t slot;
		uint64_t denied_slot; /* it was asked for this one, and lacks it; 0: none */
		uint64_t at_ms;       /* monotonic */
	} reported[PAXOS_VOTERS_MAX]; /* in the order of the voters */
};

/*
 * When to begin the next fetch; monotonic. UINT64_MAX: no slot is missing, or
 * enough fetches are under way.
 * @param progress_ms when a slot was last applied.
 */
uint64_t catch_up_due_ms(const struct catch_up *catch_up, const struct consensus *consensus,
    uint64_t applied_slot, uint64_t progress_ms);

/* A fetch begins. @return the registrar to ask for the slots after
 * applied_slot. */
uint32_t catch_up_begin(
    struct catch_up *catch_up, const struct consensus *consensus, uint64_t applied_slot);

/* A fetch has ended. */
void catch_up_end(struct catch_up *catch_up);

/* Record that a registrar has sent this slot, or reported it as its last. */
void catch_up_note(struct catch_up *catch_up, const struct consensus *consensus, uint32_t registrar,
    uint64_t slot);

/* Empty fetches until a disconnected voter counts as down: ten seconds. */
enum { CATCH_UP_RETRIES = 16 };

enum catch_up_voters { CATCH_UP_ALL, CATCH_UP_NOT_DOWN /* not down */ };

/*
 * Whether a slot that we lack may be forged: we and the voters that have not
 * reported it form a quorum.
 * @param voters which of the others count.
 */
bool catch_up_is_unconfirmed(const struct catch_up *catch_up, const struct consensus *consensus,
    uint64_t slot, enum catch_up_voters voters);

enum { CATCH_UP_DENIAL_MS = 20000 }; /* long enough to ask all voters in turn */

/* Whether a slot that we lack is forged: we and the voters that have reported an earlier one as
 * their last, within CATCH_UP_DENIAL_MS, form a quorum. Silence is no denial. */
bool catch_up_is_denied(
    const struct catch_up *catch_up, const struct consensus *consensus, uint64_t slot);

/*
 * Converts replication lag from slots to time, by recording when this registrar
 * first learned of each slot. A single missing slot can hold a port, so a slot
 * count says nothing about how stale the answers are.
 *
 * Times come from the monotonic clock, so a wrong wall clock neither raises an
 * alarm nor hides one. An age is a lower bound: it never exceeds the uptime of
 * the process. The engine thread.
 */

enum { LAG_SAMPLES_MAX = 128 };

/* Initialize to zero. */
struct lag {
	struct lag_sample {
		uint64_t slot;      /* the slots up to this one were known ... */
		uint64_t at_ms;     /* ... at this time */
	} samples[LAG_SAMPLES_MAX]; /* both fields ascend */
	unsigned n;
};

/* Note the newest slot that is known to be chosen or proposed. It may be lower
 * than before, because a proposal can be abandoned. Call this about once a
 * second. */
void lag_note(struct lag *lag, uint64_t slot, uint64_t now_ms);

/* The age of the slot after applied_slot; 0 if no such slot is known. */
uint64_t lag_age_ms(const struct lag *lag, uint64_t applied_slot, uint64_t now_ms);

#endif

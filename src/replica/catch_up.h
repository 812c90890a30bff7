/*
 * Decides when, and from whom, to fetch slots that other registrars have applied and this one has
 * not. The caller does the fetching. If a peer is silent or has nothing to send, another is asked.
 *
 * This module also records the last slot that each voter has reported in these fetches, because one
 * registrar's word must not be enough to make us accept a slot with an implausible time, or replace
 * our state with a snapshot. Runs on the engine thread.
 */
#ifndef REPLICA_CATCH_UP_H
#define REPLICA_CATCH_UP_H

#include "replica/consensus.h"

#include <stdint.h>

struct catch_up {
	unsigned n_fetches;       /* fetches in progress */
	unsigned n_empty_fetches; /* consecutive fetches that brought no slot */
	uint64_t fetched_slot;    /* our last applied slot when the last fetch began */
	uint64_t since_ms;        /* when a fetch last began or ended; monotonic */
	struct {
		uint32_t registrar;
		uint64_t slot;
		uint64_t denied_slot; /* the slot that this voter was asked for and lacks, or 0 */
		uint64_t at_ms;       /* monotonic */
	} reported[PAXOS_VOTERS_MAX]; /* in the order of the voters */
};

/*
 * Return when to begin the next fetch, in monotonic ms. The result is UINT64_MAX if no slot is
 * missing, or if enough fetches are under way.
 * @param progress_ms when a slot was last applied.
 * @param is_awaited whether the answer to a client waits for a slot.
 */
uint64_t catch_up_due_ms(const struct catch_up *catch_up, const struct consensus *consensus,
    uint64_t applied_slot, uint64_t progress_ms, bool is_awaited);

/* Record that a fetch begins. @return the registrar to ask for the slots after applied_slot. */
uint32_t catch_up_begin(
    struct catch_up *catch_up, const struct consensus *consensus, uint64_t applied_slot);

/* Record that a fetch has ended. */
void catch_up_end(struct catch_up *catch_up);

/* Record that a registrar has sent this slot, or reported it as its last. */
void catch_up_note(struct catch_up *catch_up, const struct consensus *consensus, uint32_t registrar,
    uint64_t slot);

/* A disconnected voter counts as down after this many empty fetches, which take about ten
 * seconds. */
enum { CATCH_UP_RETRIES = 16 };

/* The voters that catch_up_is_unconfirmed counts: all, or only those that are not down. */
enum catch_up_voters { CATCH_UP_ALL, CATCH_UP_NOT_DOWN };

/*
 * Whether a slot that we lack may be forged. That is so if this registrar and the voters that have
 * not reported the slot form a quorum.
 * @param voters whether to count all other voters, or only those that are not down.
 */
bool catch_up_is_unconfirmed(const struct catch_up *catch_up, const struct consensus *consensus,
    uint64_t slot, enum catch_up_voters voters);

enum { CATCH_UP_DENIAL_MS = 20000 }; /* long enough to ask all voters in turn */

/*
 * Whether a slot that we lack must be forged. That is so if this registrar and the voters that have
 * denied the slot within CATCH_UP_DENIAL_MS form a quorum. A voter denies a slot by reporting an
 * earlier one as its last; a silent voter does not count.
 */
bool catch_up_is_denied(
    const struct catch_up *catch_up, const struct consensus *consensus, uint64_t slot);

/*
 * Converts replication lag from slots to time, by recording when this registrar first learned of
 * each slot. Even one missing slot may contain a number's port to another carrier, so a count of
 * slots says nothing about how stale the answers are.
 *
 * Times come from the monotonic clock, so a wrong wall clock neither raises an alarm nor hides one.
 * An age is a lower bound: it never exceeds the uptime of the process. Runs on the engine thread.
 */

enum { LAG_SAMPLES_MAX = 128 };

/* Initialize to zero. */
struct lag {
	/* Each sample says that the slots up to `slot` were known at `at_ms`. Both fields ascend
	 * from one sample to the next. */
	struct lag_sample {
		uint64_t slot;
		uint64_t at_ms;
	} samples[LAG_SAMPLES_MAX];
	unsigned n;
};

/* Note the newest slot that is known to be chosen or proposed. It may be lower
 * than before, because a proposal can be abandoned. Call this about once a
 * second. */
void lag_note(struct lag *lag, uint64_t slot, uint64_t now_ms);

/* Return how long the slot after applied_slot has been known here, or 0 if it is not known. */
uint64_t lag_age_ms(const struct lag *lag, uint64_t applied_slot, uint64_t now_ms);

#endif

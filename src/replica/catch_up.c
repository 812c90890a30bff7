/*
 * Schedules fetches of missing slots, with backoff, and tracks replication lag.
 * Runs on the engine thread.
 */
#include "replica/catch_up.h"

#include "base/check.h"
#include "base/sys/clock.h"

#include <string.h>

enum {
	PAUSE_MS = 50,   /* the pause between fetches; doubled after each empty one */
	DOUBLED_MAX = 4, /* the pause is doubled at most this many times */
	/* A learner gets all its slots by fetching, so it pauses only this long while a client
	 * waits. Some pause must remain, because each fetch costs a TLS handshake, and the other
	 * registrar limits those (net/unauth.h). */
	AWAITED_PAUSE_MS = 5,
	/* After this long without a new slot, ask a second registrar. The time is doubled for each
	 * fetch in progress. */
	SILENCE_MS = 500,
	FETCHES_MAX = 3, /* the most fetches in progress at the same time */
};

uint64_t
catch_up_due_ms(const struct catch_up *catch_up, const struct consensus *consensus,
    uint64_t applied_slot, uint64_t progress_ms, bool is_awaited)
{
	uint64_t since_ms = catch_up->since_ms;
	unsigned n_doubled = 0;

	if (consensus->newest_slot <= applied_slot || catch_up->n_fetches >= FETCHES_MAX)
		return UINT64_MAX;
	if (catch_up->n_fetches > 0) {
		if (progress_ms > since_ms)
			since_ms = progress_ms;
		return since_ms + ((uint64_t)SILENCE_MS << catch_up->n_fetches);
	}
	if (catch_up->fetched_slot == applied_slot)
		n_doubled = catch_up->n_empty_fetches < DOUBLED_MAX ? catch_up->n_empty_fetches :
								      DOUBLED_MAX;
	else if (is_awaited && !paxos_is_voter(&consensus->px))
		return since_ms + AWAITED_PAUSE_MS;
	return since_ms + ((uint64_t)PAUSE_MS << n_doubled);
}

uint32_t
catch_up_begin(struct catch_up *catch_up, const struct consensus *consensus, uint64_t applied_slot)
{
	if (catch_up->fetched_slot == applied_slot)
		catch_up->n_empty_fetches++;
	else
		catch_up->n_empty_fetches = 0;
	catch_up->fetched_slot = applied_slot;
	catch_up->since_ms = clock_mono_ms();
	catch_up->n_fetches++;
	/* First ask the registrar that reported the slot. If that fetch is
	 * empty, try the connected peers in turn: most have the slot too. */
	if (catch_up->n_empty_fetches == 0 || consensus->n_connected == 0)
		return consensus->newest_at;
	return consensus->connected[catch_up->n_empty_fetches % consensus->n_connected];
}

void
catch_up_end(struct catch_up *catch_up)
{
	require(catch_up->n_fetches > 0);
	catch_up->n_fetches--;
	catch_up->since_ms = clock_mono_ms();
}

void
catch_up_note(
    struct catch_up *catch_up, const struct consensus *consensus, uint32_t registrar, uint64_t slot)
{
	const struct paxos_membership *membership = &consensus->px.membership;

	for (unsigned i = 0; i < membership->n_voters; i++) {
		if (membership->voters[i] != registrar)
			continue;
		catch_up->reported[i].registrar = registrar;
		catch_up->reported[i].slot = slot;
		/* If the voter has no slot later than ours when the fetch began, it denies that the
		 * slot we asked for exists. */
		const bool is_empty = slot <= catch_up->fetched_slot;
		catch_up->reported[i].denied_slot = is_empty ? catch_up->fetched_slot + 1 : 0;
		catch_up->reported[i].at_ms = clock_mono_ms();
	}
}

bool
catch_up_is_unconfirmed(const struct catch_up *catch_up, const struct consensus *consensus,
    uint64_t slot, enum catch_up_voters voters)
{
	const struct paxos_membership *membership = &consensus->px.membership;
	unsigned n_without = 0;

	for (unsigned i = 0; i < membership->n_voters; i++) {
		uint32_t voter = membership->voters[i];
		if (catch_up->reported[i].registrar == voter && catch_up->reported[i].slot >= slot)
			continue;
		n_without += voters == CATCH_UP_ALL ||
		    catch_up->n_empty_fetches < CATCH_UP_RETRIES ||
		    voter == consensus->px.registrar || consensus_is_connected(consensus, voter);
	}
	return n_without > membership->n_voters / 2;
}

bool
catch_up_is_denied(
    const struct catch_up *catch_up, const struct consensus *consensus, uint64_t slot)
{
	const struct paxos_membership *membership = &consensus->px.membership;
	const uint64_t now_ms = clock_mono_ms();
	unsigned n_without = 0;

	for (unsigned i = 0; i < membership->n_voters; i++) {
		const bool is_recent = catch_up->reported[i].registrar == membership->voters[i] &&
		    now_ms < catch_up->reported[i].at_ms + CATCH_UP_DENIAL_MS;
		n_without += membership->voters[i] == consensus->px.registrar ||
		    (is_recent && catch_up->reported[i].denied_slot == slot);
	}
	return n_without > membership->n_voters / 2;
}

/* --- replication lag */

/* Remove the sample whose neighbors are closest together relative to their age. A lag of seconds is
 * then still reported exactly, and a lag of days within 20%. */
static void
thin_out(struct lag *lag, uint64_t now_ms)
{
	struct lag_sample *samples = lag->samples;
	unsigned best = 1;
	uint64_t best_ratio = 0;

	for (unsigned i = 1; i + 1 < lag->n; i++) {
		uint64_t ratio = (now_ms - samples[i + 1].at_ms) /
		    (samples[i + 1].at_ms - samples[i - 1].at_ms + 1);
		if (ratio > best_ratio) {
			best = i;
			best_ratio = ratio;
		}
	}
	lag->n--;
	memmove(&samples[best], &samples[best + 1], (lag->n - best) * sizeof *samples);
}

void
lag_note(struct lag *lag, uint64_t slot, uint64_t now_ms)
{
	uint64_t at_ms = now_ms;

	while (lag->n > 0 && lag->samples[lag->n - 1].slot >= slot)
		at_ms = lag->samples[--lag->n].at_ms;
	if (lag->n == LAG_SAMPLES_MAX)
		thin_out(lag, now_ms);
	lag->samples[lag->n++] = (struct lag_sample){ slot, at_ms };
}

uint64_t
lag_age_ms(const struct lag *lag, uint64_t applied_slot, uint64_t now_ms)
{
	uint64_t at_ms = now_ms;

	for (unsigned i = lag->n; i > 0 && lag->samples[i - 1].slot > applied_slot; i--)
		at_ms = lag->samples[i - 1].at_ms;
	return now_ms - at_ms;
}

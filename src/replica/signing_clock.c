/*
 * Builds the requests that advance the signing clock, the replicated time by
 * which DNSSEC signatures are dated. After an outage the clock catches up in
 * steps, so that the secondaries of a large zone receive the new signatures
 * gradually. Runs on the engine thread.
 */
#include "replica/signing_clock.h"

#include "base/sys/clock.h"
#include "base/sys/log.h"
#include "model/rollover_schedule.h"
#include "replica/submission.h"

enum {
	/* One request re-signs about this many names. It advances the clock by at least one tick,
	 * even if that re-signs more. */
	STEP_NAMES = 10000,
	STEP_MS = 10 * 1000,
	STALLED_MS = 3600 * 1000, /* log interval while stalled */
};

static void
on_done(struct submission *submission)
{
	struct signing_clock *clock = submission->arg;
	bool is_idle = submission->status == OK && submission->n_changed == 0;

	clock->next_ms = clock->is_behind || is_idle ? clock_mono_ms() + STEP_MS : 0;
	submission_destroy(submission);
}

struct submission *
signing_clock_next(
    struct signing_clock *clock, const struct state_machine *machine, uint64_t now_ms)
{
	const struct signing *signing = signing_table_at(&machine->signing, machine->at.slot);
	uint32_t now = signing_tick_at(now_ms);

	if (signing == NULL || signing->clock == now || clock_mono_ms() < clock->next_ms)
		return NULL;
	if (rollover_is_stalled(signing, now)) {
		if (clock_mono_ms() >= clock->log_ms) {
			log_event(LOG_DNSSEC_STALLED, NULL, 0);
			clock->log_ms = clock_mono_ms() + STALLED_MS;
		}
		return NULL;
	}
	const struct signing_command command = { .verb = SIGNING_TICK,
		.n_ticks = 1 +
		    (uint32_t)((uint64_t)STEP_NAMES * SIGNING_ROUND /
			(image_usage(machine->image).names + 1)) };
	struct submission *submission = submission_create_own();
	struct request *request = &submission->request;
	signing_request(&submission->arena, request, &command);
	submission->done = on_done;
	submission->arg = clock;
	clock->is_behind = now > signing->clock + command.n_ticks;
	clock->next_ms = UINT64_MAX; /* no further request until this one is done */
	return submission;
}

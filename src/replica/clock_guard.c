/*
 * Detects jumps of the system clock and decides when to follow them. Any
 * thread.
 */
#include "replica/clock_guard.h"

#include "base/sys/clock.h"
#include "base/sys/log.h"

#include <stdlib.h>

void
clock_guard_init(struct clock_guard *guard)
{
	const int64_t offset_ms = (int64_t)(clock_wall_ms() - clock_mono_ms());

	*guard = (struct clock_guard){
		.is_pinned = llabs(clock_system_offset_ms() - offset_ms) > CLOCK_STEP_MAX_MS,
		.offset_ms = offset_ms,
		.probation_end_ms = clock_mono_ms() + CLOCK_PROBATION_MS,
	};
	pthread_mutex_init(&guard->mutex, NULL);
}

void
clock_guard_fini(struct clock_guard *guard)
{
	pthread_mutex_destroy(&guard->mutex);
}

/* Adopt the system clock's time. The caller holds the mutex. */
static void
follow(struct clock_guard *guard, int64_t offset_ms)
{
	clock_pin(offset_ms);
	if (guard->jump_ms != 0)
		log_event(LOG_CLOCK_ACCEPTED, NULL, 0);
	guard->is_pinned = true;
	guard->offset_ms = offset_ms;
	guard->jump_ms = 0;
	guard->n_agreements = 0;
}

/* Whether a jump corrects a wrong time. The caller holds the mutex. */
static bool
is_correction(const struct clock_guard *guard, int64_t jump_ms, uint64_t slot_ms)
{
	const uint64_t used_ms = clock_mono_ms() + (uint64_t)guard->offset_ms;

	return guard->n_agreements >= CLOCK_AGREEMENTS ||
	    (!guard->is_confirmed && used_ms + CLOCK_STEP_MAX_MS < slot_ms &&
		used_ms + (uint64_t)jump_ms >= slot_ms);
}

void
clock_guard_update(struct clock_guard *guard, bool others_agree, uint64_t slot_ms)
{
	pthread_mutex_lock(&guard->mutex);
	const int64_t offset_ms = clock_system_offset_ms();
	const int64_t jump_ms = offset_ms - guard->offset_ms;

	guard->n_agreements = others_agree ? guard->n_agreements + 1 : 0;
	if (!guard->is_pinned || llabs(jump_ms) <= CLOCK_STEP_MAX_MS) {
		follow(guard, offset_ms);
	} else if (is_correction(guard, jump_ms, slot_ms)) {
		guard->probation_end_ms = clock_mono_ms() + CLOCK_PROBATION_MS;
		guard->is_confirmed = false;
		follow(guard, offset_ms);
	} else {
		const struct log_field fields[] = {
			log_number("seconds", (uint64_t)llabs(jump_ms) / 1000),
			log_text("way", jump_ms > 0 ? "ahead" : "back"),
		};
		if (guard->jump_ms == 0)
			log_event(LOG_CLOCK_JUMPED, LOG_FIELDS(fields));
		guard->jump_ms = jump_ms;
	}
	pthread_mutex_unlock(&guard->mutex);
}

void
clock_guard_accept(struct clock_guard *guard)
{
	pthread_mutex_lock(&guard->mutex);
	follow(guard, clock_system_offset_ms());
	guard->probation_end_ms = 0;
	guard->is_confirmed = true;
	pthread_mutex_unlock(&guard->mutex);
}

struct clock_state
clock_guard_state(struct clock_guard *guard)
{
	const uint64_t now_ms = clock_mono_ms();
	struct clock_state state = { .jump_ms = 0 };

	pthread_mutex_lock(&guard->mutex);
	state.jump_ms = guard->jump_ms;
	if (guard->probation_end_ms > now_ms)
		state.probation_ms = guard->probation_end_ms - now_ms;
	state.is_trusted = state.jump_ms == 0 && state.probation_ms == 0;
	state.is_confirmed = state.is_trusted && guard->is_confirmed;
	pthread_mutex_unlock(&guard->mutex);
	return state;
}

/*
 * Sizes the window of an import by the time that its requests take.
 */
#include "import/pace.h"

struct pace
pace_make(void)
{
	return (struct pace){ PACE_WINDOW_MIN, UINT64_MAX };
}

void
pace_on_commit(struct pace *pace, size_t in_flight, uint64_t elapsed_ms)
{
	if (elapsed_ms < pace->fastest_ms)
		pace->fastest_ms = elapsed_ms;
	/* Even without a backlog, a request may wait for two commits: the one in progress, and then
	 * its own. */
	const uint64_t target_ms = 2 * pace->fastest_ms + PACE_DELAY_MS;
	/* Estimate the window that would have met the target, but stay between half and twice the
	 * bytes that were in flight. */
	size_t fitting = in_flight / 2;
	if (2 * elapsed_ms <= target_ms)
		fitting = 2 * in_flight;
	else if (elapsed_ms < 2 * target_ms)
		fitting = (size_t)(in_flight * target_ms / elapsed_ms);
	if (fitting < PACE_WINDOW_MIN)
		fitting = PACE_WINDOW_MIN;
	/* Only a request that missed the target may shrink the window, and only one that met it may
	 * widen the window. */
	if ((elapsed_ms > target_ms) == (fitting < pace->window))
		pace->window = fitting;
}

/*
 * A hold keeps the changesets after some slot from expiring. Of all holds that
 * end in the same minute, only the lowest slot is stored, so memory use does
 * not depend on the number of peers or transfers.
 */
#include "replica/expiry_hold.h"

#include <string.h>

enum { MINUTE_MS = 60 * 1000 };

void
expiry_hold_init(struct expiry_hold *hold)
{
	memset(hold->ring, 0, sizeof hold->ring);
	pthread_mutex_init(&hold->mutex, NULL);
}

void
expiry_hold_fini(struct expiry_hold *hold)
{
	pthread_mutex_destroy(&hold->mutex);
}

void
expiry_hold_renew(struct expiry_hold *hold, uint64_t after_slot, uint64_t now_ms)
{
	const uint64_t end = now_ms / MINUTE_MS + EXPIRY_HOLD_MINUTES;
	const size_t i = end % EXPIRY_HOLD_MINUTES;

	pthread_mutex_lock(&hold->mutex);
	if (hold->ring[i].end_minute != end || hold->ring[i].after_slot > after_slot)
		hold->ring[i].after_slot = after_slot;
	hold->ring[i].end_minute = end;
	pthread_mutex_unlock(&hold->mutex);
}

uint64_t
expiry_hold_limit(struct expiry_hold *hold, uint64_t now_ms)
{
	const uint64_t minute = now_ms / MINUTE_MS;
	uint64_t limit = UINT64_MAX;

	pthread_mutex_lock(&hold->mutex);
	for (size_t i = 0; i < EXPIRY_HOLD_MINUTES; i++) {
		const uint64_t end = hold->ring[i].end_minute;
		/* Ignore holds from before the clock was set far back. */
		if (end > minute && end < minute + 2 * EXPIRY_HOLD_MINUTES &&
		    hold->ring[i].after_slot < limit)
			limit = hold->ring[i].after_slot;
	}
	pthread_mutex_unlock(&hold->mutex);
	return limit;
}

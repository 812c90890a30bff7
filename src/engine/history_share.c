/* The counts of history_share.h. The engine thread. */
#include "engine/history_share.h"

#include <string.h>

enum {
	HOUR_MS = 3600 * 1000,
	DAY_HOURS = 24,
	PART_BYTES = 64, /* time, sender and place of a part */
	COPIES = 2,      /* an event is kept in its part, and in an index */
};

static void
age(struct history_share *share, uint64_t now_ms)
{
	for (; share->hour < now_ms / HOUR_MS; share->hour++) {
		for (size_t i = 0; i < HISTORY_SHARE_CARRIERS_MAX; i++)
			share->carriers[i].bytes -= share->carriers[i].bytes /
			    DAY_HOURS;
	}
}

/* The place of a carrier; if it has none, the place with the least bytes. */
static size_t
place_of(const struct history_share *share, const char *ocn)
{
	size_t least = 0;

	for (size_t i = 0; i < HISTORY_SHARE_CARRIERS_MAX; i++) {
		if (memcmp(share->carriers[i].ocn, ocn, OCN_LEN) == 0)
			return i;
		if (share->carriers[i].bytes < share->carriers[least].bytes)
			least = i;
	}
	return least;
}

void
history_share_charge(struct history_share *share, const struct part *part,
    uint64_t now_ms)
{
	const char *ocn = part->actor.ocn;

	if (part->actor.role != ROLE_CARRIER || part->events.len == 0)
		return;
	uint64_t bytes = history_share_bytes(share, ocn, now_ms);
	size_t at = place_of(share, ocn);
	memcpy(share->carriers[at].ocn, ocn, OCN_LEN);
	share->carriers[at].bytes = bytes + PART_BYTES +
	    COPIES * part->events.len;
}

uint64_t
history_share_bytes(struct history_share *share, const char *ocn,
    uint64_t now_ms)
{
	age(share, now_ms);
	size_t at = place_of(share, ocn);
	return memcmp(share->carriers[at].ocn, ocn, OCN_LEN) == 0 ?
	    share->carriers[at].bytes :
	    0;
}

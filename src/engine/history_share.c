/* The counts of history_share.h. The engine thread. */
#include "engine/history_share.h"

#include <string.h>

enum {
	HOUR_MS = 3600 * 1000,
	DAY_HOURS = 24,
	TRANSACTION_BYTES = 64, /* time, sender and place of a part */
	COPIES = 2,      /* an event is kept in its part, and in an index */
};

static void
age(struct history_share *share, uint64_t now_ms)
{
	for (; share->hour < now_ms / HOUR_MS; share->hour++) {
		for (size_t i = 0; i < HISTORY_SHARE_CARRIERS_MAX; i++) {
			struct daily_use *use = &share->carriers[i].use;
			use->history_bytes -= use->history_bytes / DAY_HOURS;
			use->written_bytes -= use->written_bytes / DAY_HOURS;
		}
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
		if (share->carriers[i].use.written_bytes <
		    share->carriers[least].use.written_bytes)
			least = i;
	}
	return least;
}

void
history_share_charge(struct history_share *share, const struct transaction *transaction,
    uint64_t now_ms)
{
	const char *ocn = transaction->actor.ocn;

	if (transaction->actor.role != ROLE_CARRIER || transaction->events.len == 0)
		return;
	struct daily_use use = history_share_use(share, ocn, now_ms);
	size_t at = place_of(share, ocn);
	use.history_bytes += TRANSACTION_BYTES + COPIES * transaction->events.len;
	use.written_bytes += transaction_len(transaction);
	memcpy(share->carriers[at].ocn, ocn, OCN_LEN);
	share->carriers[at].use = use;
}

struct daily_use
history_share_use(struct history_share *share, const char *ocn, uint64_t now_ms)
{
	age(share, now_ms);
	size_t at = place_of(share, ocn);
	return memcmp(share->carriers[at].ocn, ocn, OCN_LEN) == 0 ?
	    share->carriers[at].use :
	    (struct daily_use){ 0 };
}

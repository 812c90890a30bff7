/* Decaying per-carrier counters of the bytes written. Runs on the engine
 * thread. */
#include "replica/history_quota.h"

#include <string.h>

enum {
	HOUR_MS = 3600 * 1000,
	DAY_HOURS = 24,
	TRANSACTION_BYTES = 64, /* its time, sender, position and action */
	COPIES = 2, /* an event is stored in its entry and in an index */
};

static void
age(struct history_quota *quota, uint64_t now_ms)
{
	for (; quota->hour < now_ms / HOUR_MS; quota->hour++) {
		for (size_t i = 0; i < HISTORY_QUOTA_CARRIERS_MAX; i++) {
			struct daily_usage *usage = &quota->carriers[i].usage;
			usage->history_bytes -= usage->history_bytes /
			    DAY_HOURS;
			usage->written_bytes -= usage->written_bytes /
			    DAY_HOURS;
		}
	}
}

/* The index of a carrier's entry; if it has none, that of the smallest
 * entry. */
static size_t
index_of(const struct history_quota *quota, const char *ocn)
{
	size_t min = 0;

	for (size_t i = 0; i < HISTORY_QUOTA_CARRIERS_MAX; i++) {
		if (strcmp(quota->carriers[i].ocn, ocn) == 0)
			return i;
		if (quota->carriers[i].usage.written_bytes <
		    quota->carriers[min].usage.written_bytes)
			min = i;
	}
	return min;
}

void
history_quota_charge(struct history_quota *quota,
    const struct transaction *transaction, uint64_t now_ms)
{
	const char *ocn = transaction->actor.ocn;

	if (transaction->actor.role != ROLE_CARRIER ||
	    transaction->events.len == 0)
		return;
	struct daily_usage usage = history_quota_usage(quota, ocn, now_ms);
	size_t at = index_of(quota, ocn);
	usage.history_bytes += TRANSACTION_BYTES +
	    COPIES * transaction->events.len;
	usage.written_bytes += transaction_len(transaction);
	ocn_copy(quota->carriers[at].ocn, blob_of_text(ocn));
	quota->carriers[at].usage = usage;
}

struct daily_usage
history_quota_usage(struct history_quota *quota, const char *ocn,
    uint64_t now_ms)
{
	age(quota, now_ms);
	size_t at = index_of(quota, ocn);
	return strcmp(quota->carriers[at].ocn, ocn) == 0 ?
	    quota->carriers[at].usage :
	    (struct daily_usage){ 0 };
}

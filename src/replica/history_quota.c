/* Decaying per-account counters of the bytes written. Runs on the engine
 * thread. */
#include "replica/history_quota.h"

#include "base/check.h"
#include "base/xalloc.h"
#include "dns/rdata.h"
#include "model/account.h"
#include "model/event.h"
#include "rules/access/quota_rule.h"

#include <stdlib.h>

enum {
	HOUR_MS = 3600 * 1000,
	DAY_HOURS = 24,
	TRANSACTION_BYTES = 64, /* a transaction's time, sender, position and action */
	COPIES = 2,             /* an event is stored in the history and in an index */
	ENTRIES = 2 * HISTORY_QUOTA_SETS * HISTORY_QUOTA_WAYS,
};

struct entry {
	uint64_t account;
	struct daily_usage usage;
};

struct history_quota {
	uint64_t seed;
	uint64_t hour; /* the hour of the last decay, on the monotonic clock */
	struct entry entries[ENTRIES];
	size_t n_pending;
	size_t n_pending_max;
	struct pending {
		size_t at;
		struct entry before;
	} pending[];
};

struct history_quota *
history_quota_create(uint64_t seed, size_t n_pending_max)
{
	struct history_quota *quota =
	    xcalloc(1, sizeof *quota + n_pending_max * sizeof(struct pending));

	quota->seed = seed | 1;
	quota->n_pending_max = n_pending_max;
	return quota;
}

void
history_quota_destroy(struct history_quota *quota)
{
	free(quota);
}

static uint64_t
total_bytes(struct daily_usage usage)
{
	return usage.written_bytes + usage.wasted_bytes;
}

void
history_quota_advance(struct history_quota *quota, uint64_t now_ms)
{
	const uint64_t hour = now_ms / HOUR_MS;

	if (quota->n_pending > 0 || hour <= quota->hour)
		return;
	for (size_t i = 0; i < ENTRIES; i++) {
		struct daily_usage *usage = &quota->entries[i].usage;
		for (uint64_t n = hour - quota->hour; n > 0 && total_bytes(*usage) >= 2 * DAY_HOURS;
		    n--) {
			usage->history_bytes -= usage->history_bytes / DAY_HOURS;
			usage->written_bytes -= usage->written_bytes / DAY_HOURS;
			usage->wasted_bytes -= usage->wasted_bytes / DAY_HOURS;
		}
	}
	quota->hour = hour;
}

/* Return the index of the account's entry. If it has none, return that of the entry with the lowest
 * count in the account's hash set, which it would replace. */
static size_t
index_of(const struct history_quota *quota, uint64_t account)
{
	const struct entry *entries = quota->entries;
	/* multiply-shift hashing, which uses the high bits */
	size_t set = (size_t)((account * quota->seed >> 32) * HISTORY_QUOTA_SETS >> 32);

	if (account_is_subscriber(account))
		set += HISTORY_QUOTA_SETS;
	const size_t first = set * HISTORY_QUOTA_WAYS;
	size_t min = first;
	for (size_t i = first; i < first + HISTORY_QUOTA_WAYS; i++) {
		if (entries[i].account == account)
			return i;
		if (total_bytes(entries[i].usage) < total_bytes(entries[min].usage))
			min = i;
	}
	return min;
}

struct daily_usage
history_quota_usage(const struct history_quota *quota, uint64_t account)
{
	return quota->entries[index_of(quota, account)].usage;
}

static bool
has_effect(const struct outcome *outcome)
{
	return outcome->rcode == 0 && outcome->transaction.n_changes > 0;
}

/*
 * Whether a subscriber locks the number, or cancels an order or a port code.
 * Such requests are free, because a thief with the PIN shares the subscriber's
 * account and could use up its quota. They cannot fill the disk: none can be
 * repeated until somebody has been charged for an unlock, an order or a code.
 */
static bool
is_protective(const struct request *request, const struct outcome *outcome)
{
	struct event_reader events;
	struct history_event event;

	if (request->actor.role != ROLE_NONE || !has_effect(outcome))
		return false;
	events_begin(&events, outcome->transaction.events);
	while (events_next(&events, &event)) {
		if (event.kind == EVENT_LOCKED || event.kind == EVENT_PORT_CANCELED)
			return true;
	}
	return request->n_changes == 1 && request->changes[0].rclass != CLASS_IN &&
	    name_classify(request->changes[0].owner).kind == NAME_CODE;
}

bool
history_quota_throttles(const struct history_quota *quota, const struct request *request,
    const struct outcome *outcome, uint64_t disk_free)
{
	const struct daily_usage usage = history_quota_usage(quota, outcome->account);

	if (request->actor.role == ROLE_CARRIER)
		return !has_effect(outcome) && usage.wasted_bytes > HISTORY_QUOTA_WASTE_MIN &&
		    usage.wasted_bytes > disk_free / QUOTA_HISTORY;
	return account_is_subscriber(outcome->account) &&
	    total_bytes(usage) > HISTORY_QUOTA_SUBSCRIBER && !is_protective(request, outcome);
}

void
history_quota_charge(
    struct history_quota *quota, const struct request *request, const struct outcome *outcome)
{
	struct transaction charged = outcome->transaction;
	const size_t at = index_of(quota, outcome->account);
	struct entry *entry = &quota->entries[at];

	require(quota->n_pending < quota->n_pending_max);
	if (outcome->account == ACCOUNT_AUTHORITY ||
	    (account_is_subscriber(outcome->account) && is_protective(request, outcome)))
		return;
	quota->pending[quota->n_pending++] = (struct pending){ at, *entry };
	entry->account = outcome->account;
	if (charged.events.len > 0)
		entry->usage.history_bytes += TRANSACTION_BYTES + COPIES * charged.events.len;
	if (outcome->has_hidden_recipients)
		charged.recipients.len = 0;
	if (has_effect(outcome))
		entry->usage.written_bytes += transaction_len(&charged);
	else
		entry->usage.wasted_bytes += transaction_len(&charged);
}

void
history_quota_commit(struct history_quota *quota)
{
	quota->n_pending = 0;
}

void
history_quota_abort(struct history_quota *quota)
{
	while (quota->n_pending > 0) {
		const struct pending *last = &quota->pending[--quota->n_pending];
		quota->entries[last->at] = last->before;
	}
}

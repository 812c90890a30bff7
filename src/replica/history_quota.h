/*
 * Counts how much history each carrier has generated recently. Events are never
 * deleted (storage/store/store.h), so a program that keeps changing the same
 * few numbers would fill the disks of all registrars. rules/quota_rule.h sets
 * the limit.
 *
 * Each counter decays by 1/24 per hour, so it covers about one day. The
 * counters are not replicated: a new leader starts at 0. Runs on the engine
 * thread.
 */
#ifndef REPLICA_HISTORY_QUOTA_H
#define REPLICA_HISTORY_QUOTA_H

#include "model/changeset.h"

#include <stdint.h>

enum { HISTORY_QUOTA_CARRIERS_MAX = 32 }; /* the smallest is evicted */

/* What a carrier's changes have used in about a day. */
struct daily_usage {
	uint64_t history_bytes; /* of disk, for their events */
	uint64_t written_bytes; /* of changesets */
};

/* All zero is empty. */
struct history_quota {
	struct {
		char ocn[OCN_TEXT];
		struct daily_usage usage;
	} carriers[HISTORY_QUOTA_CARRIERS_MAX];
	uint64_t hour; /* of the last decay; monotonic */
};

/* Count a transaction, if a carrier made it. @param now_ms monotonic. */
void history_quota_charge(struct history_quota *quota,
    const struct transaction *transaction, uint64_t now_ms);

/* The counts of a carrier. @param now_ms monotonic. */
struct daily_usage history_quota_usage(struct history_quota *quota,
    const char *ocn, uint64_t now_ms);

#endif

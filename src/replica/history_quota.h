/*
 * Counts how much history each carrier has caused lately. Events are kept for
 * ever (storage/store/store.h), so a program that changes the same few numbers
 * again and again would fill the disks of all registrars. rules/quota_rule.h
 * sets the limit.
 *
 * Each count loses a 24th every hour, so it stands for about one day. The
 * counts are the leader's own: a new leader begins at 0. The engine thread.
 */
#ifndef REPLICA_HISTORY_QUOTA_H
#define REPLICA_HISTORY_QUOTA_H

#include "model/changeset.h"

#include <stdint.h>

enum { HISTORY_QUOTA_CARRIERS_MAX = 32 }; /* the one with least is forgotten */

/* What the changes of a carrier have taken in about a day. */
struct daily_usage {
	uint64_t history_bytes; /* of disk, for their events */
	uint64_t written_bytes; /* of changesets */
};

/* All zero is empty. */
struct history_quota {
	struct {
		char ocn[OCN_TEXT];
		struct daily_usage use;
	} carriers[HISTORY_QUOTA_CARRIERS_MAX];
	uint64_t hour; /* of the monotonic clock, as of which they count */
};

/* Count a part, if a carrier made it. @param now_ms monotonic. */
void history_quota_charge(struct history_quota *quota,
    const struct transaction *transaction, uint64_t now_ms);

/* The counts of a carrier. @param now_ms monotonic. */
struct daily_usage history_quota_usage(struct history_quota *quota,
    const char *ocn, uint64_t now_ms);

#endif

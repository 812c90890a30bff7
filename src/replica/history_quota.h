/*
 * Counts what each account (model/account.h) has written recently. The events
 * of the history are never deleted (storage/store/store.h), and even a refusal
 * takes space in the journal and the reply cache. So a program that keeps
 * sending the same few requests would fill the disks of all registrars.
 * rules/access/quota_rule.h limits a carrier's events. This module throttles
 * the rest: a carrier's requests that have no effect, and a subscriber's
 * requests.
 *
 * The table is set-associative. A new account replaces the one with the lowest
 * count in its set, and inherits that count (Metwally et al.: "Efficient
 * computation of frequent and top-k elements in data streams", 2005). So no
 * account gains by being evicted, and whoever controls a million numbers gets
 * no more than one quota for each entry of the table. Subscribers and carriers
 * have separate sets.
 *
 * Each counter decays by 1/24 per hour, so it covers about one day. The
 * counters are not replicated: a new leader starts at 0. Runs on the engine
 * thread.
 */
#ifndef REPLICA_HISTORY_QUOTA_H
#define REPLICA_HISTORY_QUOTA_H

#include "rules/rules.h"

#include <stdint.h>

enum {
	HISTORY_QUOTA_SETS = 2048,
	HISTORY_QUOTA_WAYS = 8,
	/* These quotas are in bytes of changesets per day. */
	HISTORY_QUOTA_SUBSCRIBER = 64 * 1024,
	/* A carrier may use this much for requests that have no effect, however full the disk
	 * is. */
	HISTORY_QUOTA_WASTE_MIN = 4 * 1024 * 1024,
};

/* What an account has used in about a day. */
struct daily_usage {
	uint64_t history_bytes; /* disk space used by its events */
	uint64_t written_bytes; /* changeset bytes of requests that had an effect */
	uint64_t wasted_bytes;  /* changeset bytes of refusals, dry runs and no-ops */
};

struct history_quota;

/*
 * Create the counters.
 * @param seed a random number, for hashing.
 * @param n_pending_max the most charges between two commits.
 * @return never NULL.
 */
struct history_quota *history_quota_create(uint64_t seed, size_t n_pending_max);

/* Free the counters. NULL is allowed. */
void history_quota_destroy(struct history_quota *quota);

/* Let the counters decay, unless charges are pending. @param now_ms
 * monotonic. */
void history_quota_advance(struct history_quota *quota, uint64_t now_ms);

/*
 * Whether a validated request must be refused for now. A subscriber's request to lock a number, or
 * to cancel an order or a port code, is never refused.
 * @param disk_free in bytes.
 */
bool history_quota_throttles(const struct history_quota *quota, const struct request *request,
    const struct outcome *outcome, uint64_t disk_free);

/* Charge a transaction to the outcome's account. It counts at once, but is
 * pending until its batch is decided. */
void history_quota_charge(
    struct history_quota *quota, const struct request *request, const struct outcome *outcome);

/* When the batch is decided or dropped, keep its pending charges (commit) or refund them
 * (abort). */
void history_quota_commit(struct history_quota *quota);
void history_quota_abort(struct history_quota *quota);

/* The counts of an account. */
struct daily_usage history_quota_usage(const struct history_quota *quota, uint64_t account);

#endif

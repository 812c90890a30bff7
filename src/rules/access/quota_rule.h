/*
 * Quotas keep one carrier from filling the memory or disks of all registrars. They refuse only
 * carriers' requests that add data, or that could grow the history without limit by being repeated.
 * Releases, deletes, answers to orders and the authority's requests always pass.
 *
 * Each name is limited to a few KiB, so a carrier's usage depends on what it
 * holds:
 *
 *	a number     NUMBER_DATA_MAX, and WHOIS_DATA_MAX of whois data
 *	a block      BLOCK_DATA_MAX; the same for each entry of a routing table
 *	<ocn>._ocn   CARRIER_DATA_MAX
 *
 * A carrier has three quotas:
 *
 * - Its public records may take QUOTA_IMAGE times the free space in the image, which is the zone as
 *   each registrar keeps it in memory.
 * - All its records, public and private, may take a fraction of the free disk space.
 * - The history that it generates in a day may take a smaller fraction of the free disk space
 *   (replica/history_quota.h).
 *
 * Because the quotas follow the free space, the largest carrier is refused first, some space always
 * remains for the others, and no configuration is needed. The disk that counts is the smallest
 * among the voters (replica/voter_disks.h). The authority can override the defaults:
 * `quota-percent=30` at <ocn>._ocn allows 30 percent of the whole image, and 30 percent of the free
 * disk space for each of the other two quotas.
 *
 * Each registrar tracks the usage (zone/carrier_usage.h). For that purpose, a number's whois data
 * include an account record, which names the carrier that they are charged to (model/account.h).
 * The engine thread calls this.
 */
#ifndef RULES_ACCESS_QUOTA_RULE_H
#define RULES_ACCESS_QUOTA_RULE_H

#include "rules/validation.h"

enum {
	/* The most bytes of rdata that a carrier may store at a number and in its whois data.
	 * Together they make 4 KiB. */
	NUMBER_DATA_MAX = 3072,
	WHOIS_DATA_MAX = 1024,
	/* The limit for a block or routing table entry. It is kept low because each number that is
	 * ported out of a block makes secondaries store several more copies of the block's records
	 * (zone/inheritance.h). */
	BLOCK_DATA_MAX = 4096,
	/* The limit for <ocn>._ocn: as much as a block, plus eight certificates of 2 KiB. */
	CARRIER_DATA_MAX = 20480,
	/* A carrier's public records may take four times the memory that is still free in the
	 * image. A sole carrier can thus fill 80% of the image. */
	QUOTA_IMAGE = 4,
	/* A carrier's records may take a quarter of the free disk space. The share is small because
	 * the store, its log and a snapshot together need several times the size of the data. */
	QUOTA_DISK = 4,
	/* A carrier's history of one day may take a 16th of the free disk space. */
	QUOTA_HISTORY = 16,
	/* A carrier that exceeds its quota may still replace records by others of the same length,
	 * until its usage reaches this multiple of the quota. A limit is needed because identical
	 * records share memory, so even such a replacement can use more. */
	QUOTA_REPLACE = 2,
};

enum quota_kind { QUOTA_OF_MEMORY, QUOTA_OF_DISK };

/*
 * Return the bytes that a carrier's records may take.
 * @param usage supplies the size of the image, and the free space in it and on the disk.
 * @param percent the carrier's quota-percent=, or 0 if it has none.
 */
uint64_t quota_max(enum quota_kind kind, const struct carrier_usage *usage, unsigned percent);

/* Refuse the request if its carrier has exceeded its quota for one day's history.
 * @return see validation.h. */
enum status quota_rule_history(struct validation *validation);

/*
 * Apply the history quota to a request that may add no data but could be repeated without end: one
 * that sets a PIN, makes a key, postpones a port order, or changes records without changing their
 * size. Call this after the events are derived.
 * @return see validation.h.
 */
enum status quota_rule_events(struct validation *validation);

/*
 * Charge changed whois data to the number's holder, and check all limits. Call this after the
 * changes are applied.
 * @return see validation.h.
 */
enum status quota_rule_apply(struct validation *validation);

/*
 * Charge the whois data of a ported number to its new holder.
 * @return see validation.h.
 */
enum status quota_rule_port(struct validation *validation, struct blob number);

#endif

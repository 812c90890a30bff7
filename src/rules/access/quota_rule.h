/*
 * Quotas keep one carrier from filling the memory or disks of all registrars.
 * They refuse only carriers' requests that add data or could be repeated
 * without end. Releases, deletes, answers to orders and the authority's
 * requests always pass.
 *
 * Each name is limited to a few KiB, so a carrier's usage depends on what it
 * holds:
 *
 *	a number     NUMBER_DATA_MAX, and WHOIS_DATA_MAX of whois data
 *	an entry     BLOCK_DATA_MAX, and likewise a block
 *	<ocn>._ocn   CARRIER_DATA_MAX
 *
 * A carrier has three quotas:
 *
 * - Its public records may take QUOTA_IMAGE times the free space in the image.
 * - All its records, public and private, may take a fraction of the free disk space.
 * - So may the history that it generates in a day (replica/history_quota.h).
 *
 * Because the quotas follow the free space, the largest carrier is refused first, some space always
 * remains for the others, and no configuration is needed. The disk that counts is the smallest
 * among the voters (replica/voter_disks.h). The authority can override the defaults:
 * `quota-percent=30` at <ocn>._ocn allows 30 percent of the whole image, and 30 percent of the free
 * disk space for each of the other two quotas.
 *
 * Each registrar tracks the usage (zone/carrier_usage.h). For that purpose,
 * whois data name the account that they are charged to (model/account.h). The
 * engine thread calls this.
 */
#ifndef RULES_ACCESS_QUOTA_RULE_H
#define RULES_ACCESS_QUOTA_RULE_H

#include "rules/validation.h"

enum {
	/* Bytes of data. A number has 4 KiB in all. */
	NUMBER_DATA_MAX = 3072,
	WHOIS_DATA_MAX = 1024,
	/* Each port out of a block makes secondaries store several copies of
	 * its records (zone/inheritance.h). */
	BLOCK_DATA_MAX = 4096,
	/* As much as a block, plus eight certificates of 2 KiB. */
	CARRIER_DATA_MAX = 20480,
	/* Four times the free memory, or 80% of the total for a sole
	 * carrier. */
	QUOTA_IMAGE = 4,
	/* A quarter of the free disk space, because the store, its log and a snapshot need several
	 * times the size of the data. */
	QUOTA_DISK = 4,
	QUOTA_HISTORY = 16, /* a 16th of the free disk a day */
	/* A carrier that exceeds its quota may still replace records by others of the same length,
	 * until its usage reaches this multiple of the quota. A limit is needed because identical
	 * records share memory, so even such a replacement can use more. */
	QUOTA_REPLACE = 2,
};

/* Refuse a carrier that may add no more events to the history today.
 * @return see validation.h. */
MUST_CHECK enum status quota_rule_history(struct validation *validation);

/* After the events are derived: apply the history quota to new PINs, keys, TTLs
 * and due times. @return see validation.h. */
MUST_CHECK enum status quota_rule_events(struct validation *validation);

/*
 * After the changes are applied: set the account of whois data, and check all
 * limits.
 * @return see validation.h.
 */
MUST_CHECK enum status quota_rule_apply(struct validation *validation);

/*
 * Charge the whois data of a ported number to its new holder.
 * @return see validation.h.
 */
MUST_CHECK enum status quota_rule_port(struct validation *validation, struct blob number);

#endif

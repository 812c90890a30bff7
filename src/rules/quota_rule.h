/*
 * Shares: no carrier fills the memory or the disks of all registrars. The rule
 * refuses only a carrier's requests that add data; releases, deletes and the
 * authority always work.
 *
 * A name has a few KiB, so what a carrier takes depends on what it holds:
 *
 *	a number     NUMBER_DATA_MAX, and WHOIS_DATA_MAX of whois data
 *	a block      BLOCK_DATA_MAX, and WHOIS_DATA_MAX of whois data
 *	<ocn>._ocn   BLOCK_DATA_MAX
 *
 * All of a carrier's public records may take QUOTA_IMAGE times as much of the
 * image as is free. So the one that takes most is refused first, some space is
 * always left for the others, and nobody needs to set anything. With its
 * private data they may take a part of the free disk, and so may the history
 * that its changes cause in a day (replica/history_quota.h). The authority can
 * give a carrier another share: `quota=30` at <ocn>._ocn is 30 percent of each.
 * The disk is the smallest among the voters (replica/voter_disks.h).
 *
 * The registrar counts (zone/holdings.h). For that, whois data name the
 * carrier that pays for them (model/account.h). The engine thread calls this.
 */
#ifndef RULES_QUOTA_RULE_H
#define RULES_QUOTA_RULE_H

#include "rules/validation.h"

enum {
	/* Bytes of data. A number has 4 KiB in all. */
	NUMBER_DATA_MAX = 3072,
	WHOIS_DATA_MAX = 1024,
	/* Each port out of a block makes secondaries store several copies of
	 * its records (zone/inheritance.h). */
	BLOCK_DATA_MAX = 4096,
	/* A carrier may take four times the free memory: four fifths of all, if
	 * it is alone. */
	QUOTA_IMAGE = 4,
	QUOTA_DISK = 4,     /* a quarter of what is free: the store, its log and
			  * the copy take several times the data */
	QUOTA_HISTORY = 16, /* a 16th of the free disk a day */
	/* Above so many shares a carrier replaces no records either: equal ones
	 * take memory once, and different ones of the same length do not. */
	QUOTA_REPLACE = 2,
};

/*
 * After the changes are applied: set the account of whois data, and check all
 * limits.
 * @return see validation.h.
 */
MUST_CHECK enum status quota_rule_apply(struct validation *validation);

/*
 * A number has got another holder, who pays for its whois data from now on.
 * @return see validation.h.
 */
MUST_CHECK enum status quota_rule_port(struct validation *validation,
    struct blob number);

#endif

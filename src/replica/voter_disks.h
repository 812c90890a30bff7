/*
 * Tracks the free disk space of the other voters. Every registrar stores every
 * change, so quotas (rules/access/quota_rule.h) must fit the smallest disk. Each
 * registrar broadcasts its free space once a second, so a new leader already
 * knows it.
 *
 * Reports cannot be verified, and one voter must not be able to stop the
 * cluster. So they restrict only a carrier that has written more than
 * VOTER_DISKS_GRACE bytes in about a day: a lying voter can delay bulk loads
 * until the operator blocks it, but not everyday changes. A report of 0 is
 * ignored, because that voter has already stopped writing and the others must
 * continue without it. A report stays valid long enough to cover a restart.
 * Runs on the engine thread.
 */
#ifndef REPLICA_VOTER_DISKS_H
#define REPLICA_VOTER_DISKS_H

#include "paxos/paxos.h"

#include <stdint.h>

enum {
	VOTER_DISKS_GRACE = 4 * 1024 * 1024, /* over 10,000 ordinary changes */
	VOTER_DISKS_VALID_MS = 5 * 60 * 1000,
};

/* A zeroed struct has no reports. */
struct voter_disks {
	struct voter_disk {
		uint32_t registrar;
		uint64_t free_bytes;
		uint64_t until_ms;  /* monotonic */
	} voters[PAXOS_VOTERS_MAX]; /* in the order of the membership */
};

/* Record the free space that a registrar has reported, if it is a voter.
 * @param now_ms monotonic. */
void voter_disks_note(struct voter_disks *disks, const struct paxos_membership *membership,
    uint32_t registrar, uint64_t free_bytes, uint64_t now_ms);

/* Return the voter's report with the least free space, or NULL if there is none. Expired reports
 * and reports of 0 are ignored. */
const struct voter_disk *voter_disks_smallest(
    const struct voter_disks *disks, const struct paxos_membership *membership, uint64_t now_ms);

#endif

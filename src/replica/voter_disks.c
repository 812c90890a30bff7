/*
 * Stores each voter's latest report. After a membership change a report may be
 * at the wrong index, and is ignored until the next one replaces it.
 */
#include "replica/voter_disks.h"

#include <stddef.h>

void
voter_disks_note(struct voter_disks *disks, const struct paxos_membership *membership,
    uint32_t registrar, uint64_t free_bytes, uint64_t now_ms)
{
	for (unsigned i = 0; i < membership->n_voters; i++) {
		if (membership->voters[i] == registrar)
			disks->voters[i] = (struct voter_disk){ registrar, free_bytes,
				now_ms + VOTER_DISKS_VALID_MS };
	}
}

const struct voter_disk *
voter_disks_smallest(
    const struct voter_disks *disks, const struct paxos_membership *membership, uint64_t now_ms)
{
	const struct voter_disk *smallest = NULL;

	for (unsigned i = 0; i < membership->n_voters; i++) {
		const struct voter_disk *disk = &disks->voters[i];
		if (disk->registrar == membership->voters[i] && now_ms < disk->until_ms &&
		    disk->free_bytes > 0 &&
		    (smallest == NULL || disk->free_bytes < smallest->free_bytes))
			smallest = disk;
	}
	return smallest;
}

/*
 * See disk.h.
 */
#include "disk.h"

#include "base/check.h"
#include "storage/journal/internal.h"
#include "journal_disk.h"
#include "injected_bug.h"

#include <string.h>

void
disk_init(struct disk *disk, uint32_t registrar, const char *directory)
{
	memset(disk, 0, sizeof *disk);
	if (directory != NULL)
		disk->journal = journal_disk_create(registrar, directory);
}

void
disk_fini(struct disk *disk)
{
	if (disk->journal != NULL)
		journal_disk_destroy(disk->journal);
	disk->journal = NULL;
}

/* Apply one entry. The file position of its value does not matter here. */
static void
apply_entry(struct disk *disk, const struct entry *entry)
{
	struct location chosen;

	require(state_apply(&disk->now, entry, (struct location){ 0 }, &chosen) == OK);
}

/* A record is complete: remember the state after it. */
static void
save_state(struct disk *disk)
{
	disk->now.sequence++;
	disk->kept[disk->now.sequence % DISK_KEPT] = disk->now;
}

void
disk_begin_at(struct disk *disk, uint64_t slot, const struct hash *hash)
{
	const struct entry run = { .kind = ENTRY_INCARNATION,
		.incarnation = disk->now.incarnation + 1 };

	require(disk->journal == NULL);
	apply_entry(disk, &run);
	disk->now.applied_slot = slot;
	disk->now.applied_hash = *hash;
	disk->now.is_accepted = false;
	save_state(disk);
	disk->marked = disk->now.sequence;
}

static void
append(struct disk *disk, const struct paxos_write *writes, unsigned n)
{
	for (unsigned i = 0; i < n; i++) {
		const struct entry entry = entry_of_write(&writes[i]);
		apply_entry(disk, &entry);
	}
	save_state(disk);
}

void
disk_append(struct disk *disk, const struct paxos_write *writes, unsigned n)
{
	if (disk->journal != NULL)
		journal_disk_append(disk->journal, writes, n);
	append(disk, writes, n);
	disk->marked = disk->now.sequence;
}

bool
disk_tear(struct disk *disk, const struct paxos_write *writes, unsigned n, uint32_t entropy)
{
	bool is_there = entropy % 2 == 0;

	if (disk->journal != NULL)
		is_there = journal_disk_tear(disk->journal, writes, n, entropy);
	if (!is_there)
		return false;
	append(disk, writes, n);
	/* the mark may lack this one record */
	if (entropy % 4 == 0)
		disk->marked = disk->now.sequence;
	return true;
}

bool
disk_corrupt(struct disk *disk, enum corruption corruption, unsigned amount)
{
	uint64_t sequence = disk->now.sequence;

	if (sequence <= amount || amount + 1 >= DISK_KEPT)
		return false;
	if (disk->journal != NULL)
		return journal_disk_corrupt(disk->journal, corruption);
	if (corruption == CORRUPTION_FLIP) {
		disk->is_broken = true;
		return true;
	}
	disk->now = disk->kept[(sequence - amount) % DISK_KEPT];
	if (corruption == CORRUPTION_SILENT)
		disk->marked = disk->now.sequence;
	return true;
}

void
disk_tell(const struct disk *disk, const struct values *values, struct paxos_durable *out)
{
	const struct journal_state *now = &disk->now;

	*out = (struct paxos_durable){
		.incarnation = now->incarnation,
		.promised = now->promised,
		.applied_slot = now->applied_slot,
		.applied_hash = now->applied_hash,
	};
	if (INJECTED(PROMISE_FORGOTTEN))
		out->promised = now->accepted_ballot;
	if (!now->is_accepted)
		return;
	const struct value *value = value_find(values, &now->accepted_hash);
	require(value != NULL);
	out->accepted = (struct accepted){ .is_set = true,
		.slot = now->applied_slot + 1,
		.ballot = now->accepted_ballot,
		.hash = now->accepted_hash,
		.digest = digest_hash(&value->header.before),
		.value = value->bytes };
}

enum status
disk_open(
    struct disk *disk, uint64_t store_slot, const struct values *values, struct paxos_durable *out)
{
	if (disk->journal != NULL) {
		enum status status = journal_disk_open(disk->journal, store_slot, &disk->now);
		if (status == OK)
			disk_tell(disk, values, out);
		return status;
	}
	if (disk->is_broken)
		return ERR_CORRUPT;
	if (disk->now.sequence < disk->marked && !INJECTED(MARK_NOT_CHECKED))
		return ERR_STATE_LOST;
	if (store_slot > disk->now.applied_slot) {
		const struct entry chosen = {
			.kind = ENTRY_CHOSEN, .slot = store_slot, .hash = disk->now.accepted_hash
		};
		if (!disk->now.is_accepted || store_slot != disk->now.applied_slot + 1)
			return ERR_STATE_LOST;
		apply_entry(disk, &chosen);
	}
	const struct entry run = { .kind = ENTRY_INCARNATION,
		.incarnation = disk->now.incarnation + 1 };
	apply_entry(disk, &run);
	save_state(disk);
	disk->marked = disk->now.sequence;
	disk_tell(disk, values, out);
	return OK;
}

/*
 * A simulated disk, with a journal and its mark. Some runs use the product's
 * journal on files that lose unsynced data (journal_disk.h). The others keep
 * the same records in memory, which is many times faster: state_apply of the
 * journal says what a record does, and only the last record may be torn.
 */
#ifndef SIM_DISK_H
#define SIM_DISK_H

#include "storage/journal/layout.h"
#include "paxos/paxos.h"

#include "value.h"

enum { DISK_KEPT = 64 }; /* earlier states, for rollbacks */

struct journal_disk;

struct disk {
	struct journal_state now;
	struct journal_state kept[DISK_KEPT]; /* by sequence */
	uint64_t marked;                      /* sequence number in the mark */
	bool is_broken;                       /* a bit was flipped */
	struct journal_disk *journal;         /* NULL: in memory */
};

/* Corruption that occurs while the registrar is down. */
enum corruption {
	CORRUPTION_ROLLBACK, /* the journal is older than its mark */
	CORRUPTION_FLIP,     /* a bit of the journal is flipped */
	CORRUPTION_SILENT,   /* journal and mark are old: nothing shows it */
};

/* Make an empty disk. @param directory for the product's journal; NULL: in
 * memory. */
void disk_init(struct disk *disk, uint32_t registrar, const char *directory);
void disk_fini(struct disk *disk);

/* Continue after a snapshot was installed. Promises stay. In memory only. */
void disk_begin_at(struct disk *disk, uint64_t slot, const struct hash *hash);

/* Make the writes of one step durable. */
void disk_append(struct disk *disk, const struct paxos_write *writes, unsigned n);

/* Lose power in the middle of a step's writes.
 * @param entropy a random number.
 * @return whether they are durable. */
bool disk_tear(struct disk *disk, const struct paxos_write *writes, unsigned n, uint32_t entropy);

/* Corrupt the disk.
 * @param amount number of records to lose.
 * @return false if there is nothing to corrupt. */
bool disk_corrupt(struct disk *disk, enum corruption corruption, unsigned amount);

/* The durable state, for paxos_step. */
void disk_tell(const struct disk *disk, const struct values *values, struct paxos_durable *out);

/* Open for a new start. @param store_slot last slot in the store. @return OK;
 * ERR_STATE_LOST or ERR_CORRUPT: the registrar must not vote again. */
enum status disk_open(
    struct disk *disk, uint64_t store_slot, const struct values *values, struct paxos_durable *out);

#endif

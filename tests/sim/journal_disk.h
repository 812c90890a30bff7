/*
 * A simulated disk with the product's journal, on files that lose unsynced
 * data.
 */
#ifndef SIM_JOURNAL_DISK_H
#define SIM_JOURNAL_DISK_H

#include "disk.h"

struct journal_disk;

/* Make an empty journal below directory. */
struct journal_disk *journal_disk_create(uint32_t registrar, const char *directory);

/* Close, and remove its files. */
void journal_disk_destroy(struct journal_disk *disk);

/* As in disk.h. */
void journal_disk_append(struct journal_disk *disk, const struct paxos_write *writes, unsigned n);
bool journal_disk_tear(
    struct journal_disk *disk, const struct paxos_write *writes, unsigned n, uint32_t entropy);
bool journal_disk_corrupt(struct journal_disk *disk, enum corruption corruption);

/* Open for a new start. @param now out. @return as journal_open. */
enum status journal_disk_open(
    struct journal_disk *disk, uint64_t store_slot, struct journal_state *now);

#endif

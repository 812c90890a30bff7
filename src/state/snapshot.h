/*
 * The image as a file, <state>/image (doc/disk-format.md), so that a start need
 * not make it from the store name by name. It is written when the engine closes
 * and while the registrar is idle, in a signed zone only if there is no file. A
 * change of the state ends an unfinished writing. A start uses the file only if
 * it is undamaged, was written by the same version of the program, and shows
 * the slot that the store has, or an earlier one from which the journal leads
 * there. The engine thread.
 */
#ifndef STATE_SNAPSHOT_H
#define STATE_SNAPSHOT_H

#include "base/hash.h"

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

struct journal_config;
struct replica;
struct state_dir;

struct snapshot {
	struct replica *replica;     /* whose image it is */
	const struct state_dir *dir; /* where the file is */
	const uint8_t *key; /* SEAL_KEY_LEN bytes: proves who wrote the file */
	uint64_t slot;      /* that the file shows; 0: none, or not known */
	uint64_t next_ms;   /* begin no other before, to spare the disk */
	/* The file is removed after so many more bytes of changesets; 0: there
	 * is none. */
	uint64_t replay_left;
	bool is_writing;
	int fd;            /* if is_writing */
	size_t offset;     /* how much of the image is written */
	struct hash chain; /* of what is written */
};

/* Read the file into the replica's region, and make from it the image of the
 * store's slot.
 * @return false: no file can be used; the region is empty. */
bool snapshot_load(struct snapshot *snapshot,
    const struct journal_config *journal);

/* A slot was applied. Remove the file if it is now so old that a start is
 * quicker without it. @param len bytes of the changeset. */
void snapshot_on_slot(struct snapshot *snapshot, size_t len);

/* Begin to write, unless the file shows the present slot. */
void snapshot_begin(struct snapshot *snapshot);

/* Write the next piece, which takes about a millisecond. Does nothing if no
 * writing has begun. */
void snapshot_step(struct snapshot *snapshot);

/* The image is about to change: give up an unfinished writing. */
void snapshot_drop(struct snapshot *snapshot);

/* Remove the file. The next one may begin at once. */
void snapshot_remove(struct snapshot *snapshot);

/* Write the rest, if a writing has begun. */
void snapshot_finish(struct snapshot *snapshot);

#endif

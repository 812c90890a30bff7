/*
 * The image as a file, <state>/image (doc/disk-format.md), so that a start need
 * not make it from the store name by name. It is written when the engine closes
 * and while the registrar is idle, in a signed zone only if there is no file. A
 * change of the state ends an unfinished writing. A start uses the file only if
 * it is undamaged, was written by the same version of the program, and shows
 * the slot that the store has, or an earlier one from which the journal leads
 * there.
 *
 * During an import the registrar is never idle. So the file is also written
 * after many bulk changes, at once. It shows a slot that the store still lacks.
 * It waits as image.new until the store has it, and the older file serves
 * meanwhile. The engine thread.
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

enum {
	SNAPSHOT_BULK_NAMES = 40000, /* of bulk parts, between two files */
	/* Bytes of the largest image that is written at once. The engine thread
	 * does nothing else meanwhile, for about a tenth of a second. */
	SNAPSHOT_BULK_LEN = 64 << 20,
	/* On a slow disk it gives up after so long: a leader that sends no
	 * heartbeat loses the lead. */
	SNAPSHOT_BULK_MS = 300,
};

struct snapshot {
	struct replica *replica;     /* whose image it is */
	const struct state_dir *dir; /* where the file is */
	const uint8_t *key; /* SEAL_KEY_LEN bytes: proves who wrote the file */
	uint64_t slot;      /* that the file shows; 0: none, or not known */
	uint64_t next_ms;   /* begin no other before, to spare the disk */
	/* The file is removed after so many more bytes of changesets; 0: there
	 * is none. */
	uint64_t replay_left;
	/* So many more names in slots with bulk parts do not use up
	 * replay_left: a file that was written ahead must last until the next
	 * one comes. */
	uint64_t bulk_left;
	uint64_t n_bulk; /* names of bulk parts since the last writing began */
	uint64_t waiting_slot; /* that the complete image.new shows; 0: none */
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

/* Whether it is time for snapshot_write_ahead. */
bool snapshot_is_due(const struct snapshot *snapshot);

/* Write the whole image now, ahead of the store. No candidate may be open. */
void snapshot_write_ahead(struct snapshot *snapshot);

/* Begin to write, unless the file shows the present slot. */
void snapshot_begin(struct snapshot *snapshot);

/* Write the next piece, if a writing has begun; that takes about a millisecond.
 * Put a file that waits in place, if the store has its slot. */
void snapshot_step(struct snapshot *snapshot);

/* The image is about to change: give up an unfinished writing. */
void snapshot_drop(struct snapshot *snapshot);

/* Remove the file. The next one may begin at once. */
void snapshot_remove(struct snapshot *snapshot);

/* Write the rest, if a writing has begun. */
void snapshot_finish(struct snapshot *snapshot);

#endif

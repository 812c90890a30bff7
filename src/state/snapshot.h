/*
 * The zone cache: the image as a file, <state>/image (doc/disk-format.md), so
 * that a start need not make it from the store name by name.
 *
 * The cache is written at a clean stop, and whenever the changes since the last
 * one amount to a quarter of the image plus SNAPSHOT_SLACK_LEN. A child process
 * writes it to image.new while changes go on, and it replaces the old cache
 * once the store has its slot. A start uses the cache only if it is intact and
 * the journal leads from its slot to the store's.
 *
 * The engine thread.
 */
#ifndef STATE_SNAPSHOT_H
#define STATE_SNAPSHOT_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <sys/types.h>

struct journal_config;
struct replica;
struct state_dir;

/* Bytes of changes that are never worth a fork: a start replays them within
 * a tenth of a second. */
enum { SNAPSHOT_SLACK_LEN = 4 << 20 };

struct snapshot {
	struct replica *replica;     /* whose image it is */
	const struct state_dir *dir; /* where the file is */
	const uint8_t *key; /* SEAL_KEY_LEN bytes: proves who wrote the file */
	uint64_t slot;      /* that the file shows; 0: none, or not known */
	/* What a start would have to replay after the newest file, complete or
	 * not, in the bytes of image_replay.h. */
	uint64_t replay_len;
	bool has_begun;    /* a file, since the start or the last removal */
	uint64_t new_slot; /* that image.new shows; 0: there is none */
	pid_t writer;      /* of image.new; 0: it has ended */
};

/* Read the file into the replica's region, and make from it the image of the
 * store's slot.
 * @return false: no file can be used; the region is empty. */
bool snapshot_load(struct snapshot *snapshot,
    const struct journal_config *journal);

/* Count a slot that was applied. @param len bytes of the changeset. */
void snapshot_on_slot(struct snapshot *snapshot, size_t len);

/* Whether it is time for snapshot_begin; never while a candidate is open. */
bool snapshot_is_due(const struct snapshot *snapshot);

/* Fork a process that writes the present image to image.new. No candidate may
 * be open. After a failure the next attempt is due as after a success. */
void snapshot_begin(struct snapshot *snapshot);

/* Put image.new in place if it is complete and the store has its slot. Never
 * waits for either. */
void snapshot_step(struct snapshot *snapshot);

/* End the writer, if there is one, and remove image.new. */
void snapshot_cancel(struct snapshot *snapshot);

/* The same, and remove the cache, too. */
void snapshot_remove(struct snapshot *snapshot);

/* Write the cache in this process and put it in place, unless it shows the
 * present slot. No candidate may be open. */
void snapshot_write(struct snapshot *snapshot);

#endif

/*
 * The zone cache: the image as a file, <state>/image (doc/disk-format.md), so
 * that a start need not make it from the store name by name.
 *
 * The cache is written at a clean stop, and whenever the changes since the last
 * one amount to a quarter of the image plus ZONE_CACHE_SLACK_LEN. A child
 * process writes it to image.new while changes go on, and it replaces the old
 * cache once the store has its slot. A start uses the cache only if it is
 * intact and the journal leads from its slot to the store's.
 *
 * The engine thread.
 */
#ifndef STORAGE_ZONE_CACHE_H
#define STORAGE_ZONE_CACHE_H

#include "base/reason.h"
#include "base/status.h"
#include "storage/journal/journal.h"
#include "storage/store/store.h"

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <sys/types.h>

struct journal_config;
struct replica;
struct state_dir;

/* Bytes of changes that are never worth a fork: a start replays them within
 * a tenth of a second. */
enum { ZONE_CACHE_SLACK_LEN = 4 << 20 };

struct zone_cache {
	struct replica *replica;     /* whose image it is */
	const struct state_dir *dir; /* where the file is */
	const uint8_t *key; /* SEAL_KEY_LEN bytes: proves who wrote the file */
	uint64_t slot;      /* that the file shows; 0: none, or not known */
	/* What a start would have to replay after the newest file, complete or
	 * not, in the bytes of zone_cache.h. */
	uint64_t replay_len;
	bool has_begun;    /* a file, since the start or the last removal */
	uint64_t new_slot; /* that image.new shows; 0: there is none */
	pid_t writer;      /* of image.new; 0: it has ended */
};

/* Read the file into the replica's region, and make from it the image of the
 * store's slot.
 * @return false: no file can be used; the region is empty. */
bool zone_cache_load(struct zone_cache *cache,
    const struct journal_config *journal);

/* Count a slot that was applied. @param len bytes of the changeset. */
void zone_cache_on_slot(struct zone_cache *cache, size_t len);

/* Whether it is time for zone_cache_begin; never while a candidate is open. */
bool zone_cache_is_due(const struct zone_cache *cache);

/* Fork a process that writes the present image to image.new. No candidate may
 * be open. After a failure the next attempt is due as after a success. */
void zone_cache_begin(struct zone_cache *cache);

/* Put image.new in place if it is complete and the store has its slot. Never
 * waits for either. */
void zone_cache_step(struct zone_cache *cache);

/* End the writer, if there is one, and remove image.new. */
void zone_cache_cancel(struct zone_cache *cache);

/* The same, and remove the cache, too. */
void zone_cache_remove(struct zone_cache *cache);

/* Write the cache in this process and put it in place, unless it shows the
 * present slot. No candidate may be open. */
void zone_cache_write(struct zone_cache *cache);

/* Read a cache's file, and tell whether a hash is wrong. Any thread.
 * @param key as in struct zone_cache. */
bool zone_cache_is_corrupt(const char *path, const uint8_t *key);

/*
 * Brings an image from its file up to the slot of the store, with the slots
 * that the journal has between the two. Used only while the engine opens.
 */

struct replica;

/* The work of a replay is counted in bytes of changesets. Each changed name
 * counts as so many more, because a cluster takes only a few bytes for it. */
enum { REPLAY_NAME_BYTES = 64 };

/*
 * Change the replica's image until it shows replica->at. Changes no file.
 * @param from the position that the image shows; its slot is below the store's.
 * @param len out: the work that it was, in bytes.
 * @return OK; otherwise the caller must discard the image. ERR_NOT_FOUND: the
 * journal does not reach back so far; ERR_DIVERGED: the image is of another
 * history; as journal_preview, image_apply, store_get; with reason.
 */
MUST_CHECK enum status image_replay(struct replica *replica,
    const struct journal_config *journal, const struct store_position *from,
    uint64_t *len, struct reason *reason);

#endif

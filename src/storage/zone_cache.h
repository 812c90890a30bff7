/*
 * The zone cache, the file <state>/image, is a dump of the image, which is the public zone in
 * memory (doc/internals/disk-format.md). It saves startup from rebuilding the image name by name
 * from the store, the on-disk database. A slot is a changeset's position in the cluster's log. A
 * candidate is an uncommitted change to the image (storage/state_machine.h).
 *
 * The cache is written on a clean shutdown, and whenever the changes since the last one amount to a
 * quarter of the image plus ZONE_CACHE_SLACK_LEN. A child process writes image.new while changes
 * continue, and the file replaces the old cache once the store has reached its slot. Startup uses
 * the cache only if it is intact and the journal has all slots between it and the store.
 *
 * Saving after a quarter of the image writes four bytes for each byte of changes, which would be
 * most of an import's I/O. So while bulk changes keep coming, the limit is twice the image instead
 * of a quarter.
 *
 * Runs on the engine thread.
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
struct state_machine;
struct state_dir;

/* Fewer bytes of changes than this do not justify forking a process to write the cache, because a
 * start replays them within a tenth of a second. */
enum { ZONE_CACHE_SLACK_LEN = 4 << 20 };

struct zone_cache {
	struct state_machine *machine; /* owns the image that is cached */
	const struct state_dir *dir;   /* where the file is */
	const uint8_t *key;            /* SEAL_KEY_LEN bytes: authenticates the file */
	uint64_t slot;                 /* the file's slot; 0 if absent or unknown */
	/* How much a start would have to replay on top of the newest file, even if that file is
	 * still being written. This counts the bytes of the changesets, plus REPLAY_NAME_BYTES for
	 * each changed name. */
	uint64_t replay_len;
	/* Until this monotonic time, an import is assumed to be running, so more changes may
	 * accumulate before the cache is written again. */
	uint64_t bulk_until_ms;
	/* A write has begun since startup, or since the last zone_cache_remove. */
	bool has_begun;
	uint64_t new_slot; /* the slot of image.new; 0 if there is no such file */
	pid_t writer;      /* the process that writes image.new; 0 if none runs */
};

/* Load the file into the state machine's region, and replay the journal up to the store's slot.
 * @return false if there is no usable file. The region is then empty, and a file that was read but
 * is unusable has been removed. */
bool zone_cache_load(struct zone_cache *cache, const struct journal_config *journal);

/* Add a slot that was just applied to replay_len. @param len the bytes of its changeset. */
void zone_cache_on_slot(struct zone_cache *cache, size_t len);

/* Whether it is time to call zone_cache_begin. This is always false while a candidate is open. */
bool zone_cache_is_due(const struct zone_cache *cache);

/* Fork a process that writes the current image to image.new. No candidate may be open. A failed
 * write is not retried at once: the next one is due only after the usual amount of further
 * changes. */
void zone_cache_begin(struct zone_cache *cache);

/* Install image.new if it is complete and the store has reached its slot. This does not wait for
 * the writer or for the store, so call it periodically. */
void zone_cache_step(struct zone_cache *cache);

/* Kill the writer, if any, and remove image.new. */
void zone_cache_cancel(struct zone_cache *cache);

/* Like zone_cache_cancel, but also remove the installed cache file. */
void zone_cache_remove(struct zone_cache *cache);

/* Write and install the cache synchronously, unless it is up to date. No
 * candidate may be open. */
void zone_cache_write(struct zone_cache *cache);

/* Whether a cache file fails its checksums. Any thread.
 * @param key the SEAL_KEY_LEN bytes that authenticate the file. */
bool zone_cache_is_corrupt(const char *path, const uint8_t *key);

/* --- replay: catch a loaded image up with the store, at startup only */

struct state_machine;

/* Replay work is measured in changeset bytes, plus this overhead for each
 * changed name. */
enum { REPLAY_NAME_BYTES = 64 };

/*
 * Replay the journal into the image, up to machine->at. Writes no file.
 * @param from the image's position; its slot is below the store's.
 * @param len out: the work done, in bytes.
 * @return OK; ERR_NOT_FOUND if the journal lacks some of the slots; ERR_DIVERGED if the image is
 * from another history; an error of journal_preview, image_apply or store_get, with reason. After
 * any error, the caller must discard the image.
 */
enum status image_replay(struct state_machine *machine, const struct journal_config *journal,
    const struct store_position *from, uint64_t *len, struct reason *reason);

#endif

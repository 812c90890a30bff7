/*
 * Records key use in a lock-free hash table, so that query threads never block.
 * Each bucket is one atomic word, in the same format as an entry of the file.
 */
#include "storage/key_use.h"

#include "base/quick_hash.h"
#include "base/sys/file.h"
#include "base/text.h"
#include "base/xalloc.h"
#include "storage/state_dir.h"

#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>

enum {
	BUCKETS = 131072,
	/* The number of buckets that are tried for a key. If other keys occupy all of them, the key
	 * with the oldest day is evicted. */
	PROBES = 32,
	DAY_BITS = 16,
};

struct key_use {
	char path[STATE_FILE_MAX];
	atomic_bool is_changed;
	_Atomic uint64_t entries[BUCKETS]; /* 0 in an empty bucket */
	uint8_t file[BUCKETS * 8];
};

static uint64_t
entry_of(const struct dname *key, uint16_t day)
{
	return fnv_add(FNV_START, (struct blob){ key->bytes, key->len }) << DAY_BITS | day;
}

static bool
is_same_key(uint64_t a, uint64_t b)
{
	return a >> DAY_BITS == b >> DAY_BITS;
}

/* Find the bucket that holds the entry's key, or the one to insert it in.
 * @param found out: the bucket's current content. */
static _Atomic uint64_t *
find_bucket(struct key_use *use, uint64_t entry, uint64_t *found)
{
	_Atomic uint64_t *oldest = NULL;

	for (unsigned i = 0; i < PROBES; i++) {
		_Atomic uint64_t *bucket = &use->entries[((entry >> DAY_BITS) + i) % BUCKETS];
		uint64_t content = atomic_load(bucket);
		if (content == 0 || is_same_key(content, entry)) {
			*found = content;
			return bucket;
		}
		if (oldest == NULL || (uint16_t)content < (uint16_t)*found) {
			*found = content;
			oldest = bucket;
		}
	}
	return oldest;
}

/* Store an entry. @return false if the table already has this day or a later one for the key. */
static bool
put(struct key_use *use, uint64_t entry)
{
	_Atomic uint64_t *bucket;
	uint64_t found = 0;

	do {
		bucket = find_bucket(use, entry, &found);
		if (is_same_key(found, entry) && found >= entry)
			return false;
	} while (!atomic_compare_exchange_weak(bucket, &found, entry));
	return true;
}

void
key_use_note(struct key_use *use, const struct dname *key, uint64_t time_ms)
{
	if (put(use, entry_of(key, (uint16_t)(time_ms / DAY_MS))))
		atomic_store(&use->is_changed, true);
}

unsigned
key_use_day(struct key_use *use, const struct dname *key)
{
	uint64_t entry = entry_of(key, 0);
	uint64_t found = 0;

	(void)find_bucket(use, entry, &found);
	return is_same_key(found, entry) ? (uint16_t)found : 0;
}

struct key_use *
key_use_open(const char *state)
{
	struct key_use *use = xcalloc(1, sizeof *use);
	struct reason reason;
	size_t len;

	snprintf(use->path, sizeof use->path, "%s/key-use", state);
	if (file_load(use->path, use->file, sizeof use->file, &len, &reason) != OK)
		return use;
	struct reader r = reader_make(use->file, len);
	while (reader_left(&r) >= 8)
		(void)put(use, read_u64(&r));
	return use;
}

void
key_use_save(struct key_use *use)
{
	struct writer w = writer_make(use->file, sizeof use->file);
	struct reason reason;

	if (!atomic_exchange(&use->is_changed, false))
		return;
	for (size_t i = 0; i < BUCKETS; i++) {
		uint64_t entry = atomic_load(&use->entries[i]);
		if (entry != 0)
			write_u64(&w, entry);
	}
	if (file_replace(&file_ops_system, use->path, use->file, writer_len(&w), &reason) != OK)
		atomic_store(&use->is_changed, true);
}

void
key_use_close(struct key_use *use)
{
	if (use != NULL)
		key_use_save(use);
	free(use);
}

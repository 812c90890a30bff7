/*
 * Dumps the image (the public zone in memory) to a file, and loads it at startup. It then replays
 * slots (changesets) from the journal until the image has caught up with the store, the on-disk
 * database.
 *
 * No failure here is fatal: without the file, the next start is merely slower. The file is
 * therefore not synced; the check at startup detects one that a power failure left incomplete. Its
 * content becomes process memory, so it is authenticated with a MAC under the cluster's secret.
 * Runs on the engine thread.
 */
#include "storage/zone_cache.h"

#include "base/check.h"
#include "base/sys/clock.h"
#include "base/sys/dump.h"
#include "base/sys/log.h"
#include "crypto/crypto.h"
#include "crypto/seal.h"
#include "model/changeset.h"
#include "model/scope.h"
#include "storage/state_machine.h"
#include "storage/state_dir.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

enum {
	MAGIC_LEN = 8,
	VERSION_LEN = 32,    /* the program's version, padded with NULs */
	LEN_AT = 8 + 32 + 4, /* offset of the image's length in the head */
	CHAIN_AT = LEN_AT + 8,
	SLOT_AT = CHAIN_AT + HASH_LEN,
	MAC_AT = DUMP_HEAD_LEN - HASH_LEN,
	/* A new file is due when the changes since the last one reach the image's length divided by
	 * this. That limits how much a start has to replay. */
	REPLAY_FRACTION = 4,
	/* During an import, a new file is due only when the changes reach the image's length times
	 * this. */
	BULK_FACTOR = 2,
	/* A slot that changes this many names counts as part of an import. */
	BULK_NAMES = 100,
	/* After this long without a slot that changes BULK_NAMES names, the import counts as
	 * ended. */
	BULK_MS = 2000,
};

static const uint8_t MAGIC[MAGIC_LEN] = { 'e', '1', '6', '4', 'i', 'm', 'g', 2 };

/* Compute the MAC that ends the header. */
static struct hash
head_mac(const uint8_t *head, const uint8_t *key)
{
	uint8_t keyed[SEAL_KEY_LEN + DUMP_HEAD_LEN] = { 0 };
	struct hash code;

	memcpy(keyed, key, SEAL_KEY_LEN);
	memcpy(keyed + SEAL_KEY_LEN, head, MAC_AT);
	hash_ops_sodium.blake2b(&code, keyed, sizeof keyed);
	sec_wipe(keyed, sizeof keyed);
	return code;
}

/*
 * Encode the file's header.
 * @param out DUMP_HEAD_LEN bytes.
 * @param at the image's position.
 * @param len the length of the image's memory.
 * @param chain the hash of that memory.
 */
static void
make_head(uint8_t *out, const struct zone_cache *cache, const struct store_position *at, size_t len,
    const struct hash *chain)
{
	char version[VERSION_LEN] = PACKAGE_VERSION;

	_Static_assert(sizeof PACKAGE_VERSION <= VERSION_LEN, "it fits");
	memset(out, 0, DUMP_HEAD_LEN);
	struct writer w = writer_make(out, MAC_AT);
	write_bytes(&w, MAGIC, sizeof MAGIC);
	write_bytes(&w, version, sizeof version);
	write_u32(&w, image_layout());
	ensure(writer_len(&w) == LEN_AT);
	write_u64(&w, len);
	write_bytes(&w, chain->bytes, HASH_LEN);
	ensure(writer_len(&w) == SLOT_AT);
	write_u64(&w, at->slot);
	write_u64(&w, at->time_ms);
	write_u32(&w, at->serial);
	write_bytes(&w, at->hash.bytes, HASH_LEN);
	for (size_t i = 0; i < sizeof at->digest.lane / 8; i++)
		write_u64(&w, at->digest.lane[i]);
	ensure(!w.bad);
	const struct hash code = head_mac(out, cache->key);
	memcpy(out + MAC_AT, code.bytes, HASH_LEN);
}

/* --- reading */

/* Read the header, and check that the file has the length that the header states.
 * @param len out: the length of the image's memory, in bytes. */
static enum status
read_head(
    uint8_t head[DUMP_HEAD_LEN], uint64_t *len, int fd, const char *path, struct reason *reason)
{
	const enum status status = dump_read_head(head, len, fd, path, reason);
	struct reader r = reader_make(head + LEN_AT, 8);

	if (status != OK)
		return status;
	return read_u64(&r) == *len ? OK : ERR_CORRUPT;
}

/* Decode the position at which the image was dumped from the file's header. */
static struct store_position
head_position(const uint8_t head[DUMP_HEAD_LEN])
{
	struct reader r = reader_make(head + SLOT_AT, MAC_AT - SLOT_AT);
	struct store_position at = { .slot = read_u64(&r) };

	at.time_ms = read_u64(&r);
	at.serial = read_u32(&r);
	for (size_t i = 0; i < HASH_LEN; i++)
		at.hash.bytes[i] = read_u8(&r);
	for (size_t i = 0; i < sizeof at.digest.lane / 8; i++)
		at.digest.lane[i] = read_u64(&r);
	return at;
}

/*
 * Load the file as the state machine's image.
 * @param at out: the position of the loaded image.
 * @return OK; ERR_NOT_FOUND if the file is of no use for the store's slot, or was written by
 * another version of the program. Any other error means that the file is corrupt.
 */
static enum status
read_file(struct zone_cache *cache, int fd, const char *path, struct store_position *at,
    struct reason *reason)
{
	struct state_machine *machine = cache->machine;
	uint8_t head[DUMP_HEAD_LEN];
	uint8_t expected[DUMP_HEAD_LEN];
	struct hash chain = { { 0 } };
	uint64_t len = 0;

	enum status status = read_head(head, &len, fd, path, reason);
	if (status != OK)
		return status;
	if (len > machine->region_len)
		return ERR_NOT_FOUND; /* zone-max-size was lowered since the dump */
	/*
	 * A file from before the store's slot needs a replay, which reads the store. So accept such
	 * a file only if the store is known to be complete. Otherwise the whole store must be read
	 * to verify it, and that pass can build the image too. Setting *at to the store's position
	 * makes the comparison below reject a file from any other position.
	 */
	*at = head_position(head);
	if (at->slot >= machine->at.slot || !store_is_complete(machine->store))
		*at = machine->at;
	/* Compare the header, except its hashes, before the expensive read. */
	make_head(expected, cache, at, (size_t)len, &chain);
	if (memcmp(head, expected, CHAIN_AT) != 0 ||
	    memcmp(head + SLOT_AT, expected + SLOT_AT, MAC_AT - SLOT_AT) != 0)
		return ERR_NOT_FOUND;
	status = dump_read_memory(machine->region, &chain, len, fd, path, &hash_ops_sodium, reason);
	if (status != OK)
		return status;
	make_head(expected, cache, at, (size_t)len, &chain);
	if (memcmp(head, expected, sizeof head) != 0)
		return ERR_CORRUPT;
	return image_adopt(&machine->image, machine->region, machine->region_len, (size_t)len);
}

/* Whether the file is a zone cache in another format. The last byte of MAGIC is the format's
 * number. The rest of the header differs between formats, so check this first. */
static bool
has_other_format(int fd)
{
	uint8_t magic[MAGIC_LEN];

	return pread(fd, magic, MAGIC_LEN, 0) == MAGIC_LEN &&
	    memcmp(magic, MAGIC, MAGIC_LEN - 1) == 0 &&
	    magic[MAGIC_LEN - 1] != MAGIC[MAGIC_LEN - 1];
}

bool
zone_cache_load(struct zone_cache *cache, const struct journal_config *journal)
{
	struct state_machine *machine = cache->machine;
	char path[STATE_FILE_MAX];
	struct store_position at = { .slot = 0 };
	struct reason reason = { "" };
	uint64_t replayed = 0;

	state_dir_file(path, cache->dir, "image");
	int fd = open(path, O_RDONLY | O_CLOEXEC | O_NOFOLLOW);
	if (fd < 0)
		return false;
	enum status status = ERR_NOT_FOUND;
	if (!has_other_format(fd))
		status = read_file(cache, fd, path, &at, &reason);
	(void)close(fd);
	if (status == OK && at.slot < machine->at.slot) {
		status = image_replay(machine, journal, &at, &replayed, &reason);
		if (status != OK) {
			reason_set(&reason, "%s cannot be updated from the journal: %s", path,
			    status_text(status));
			image_destroy(machine->image);
		}
	}
	if (status == OK) {
		cache->slot = at.slot;
		cache->replay_len = replayed;
		return true;
	}
	/* Remove the unusable file. A power cut may have left it incomplete, and the scrub (the
	 * daily check of the files) would report that as corruption of the disk. */
	zone_cache_remove(cache);
	machine->image = NULL;
	(void)madvise(machine->region, machine->region_len, MADV_DONTNEED);
	if (status == ERR_NOT_FOUND)
		return false;
	if (reason.text[0] == '\0')
		reason_set(&reason, "%s is %s", path, status_text(status));
	log_reason(LOG_ZONE_CACHE_IGNORED, reason.text);
	return false;
}

bool
zone_cache_is_corrupt(const char *path, const uint8_t *key)
{
	uint8_t head[DUMP_HEAD_LEN] = { 0 };
	struct hash chain = { { 0 } };
	struct reason unused;
	uint64_t len = 0;

	int fd = open(path, O_RDONLY | O_CLOEXEC | O_NOFOLLOW);
	if (fd < 0)
		return false;
	enum status status = read_head(head, &len, fd, path, &unused);
	if (status == OK)
		status = dump_read_memory(NULL, &chain, len, fd, path, &hash_ops_sodium, &unused);
	(void)close(fd);
	const struct hash code = head_mac(head, key);
	return status != OK || memcmp(head + CHAIN_AT, &chain, HASH_LEN) != 0 ||
	    memcmp(head + MAC_AT, &code, HASH_LEN) != 0;
}

/* --- writing */

void
zone_cache_cancel(struct zone_cache *cache)
{
	char path[STATE_FILE_MAX];

	dump_cancel(&cache->writer);
	cache->new_slot = 0;
	(void)unlink(state_dir_file(path, cache->dir, "image.new"));
}

void
zone_cache_remove(struct zone_cache *cache)
{
	char path[STATE_FILE_MAX];

	zone_cache_cancel(cache);
	(void)unlink(state_dir_file(path, cache->dir, "image"));
	cache->slot = 0;
	cache->has_begun = false;
}

/* Log why image.new is of no use, and remove it. */
static void
give_up(struct zone_cache *cache, const char *why)
{
	char path[STATE_FILE_MAX];
	struct reason reason;

	reason_set(
	    &reason, "cannot write %s: %s", state_dir_file(path, cache->dir, "image.new"), why);
	log_reason(LOG_ZONE_CACHE_NOT_SAVED, reason.text);
	zone_cache_cancel(cache);
}

/* The make_head callback of struct dump. It describes the current image. */
static void
make_present_head(const void *arg, uint8_t head[DUMP_HEAD_LEN], const struct hash *checksum)
{
	const struct zone_cache *cache = arg;
	const struct state_machine *machine = cache->machine;

	make_head(head, cache, &machine->at, image_memory(machine->image).len, checksum);
}

/* Prepare to write image.new for the current slot.
 * @param path a buffer for the file's path. The result points to it, so it must stay valid. */
static struct dump
prepare_dump(struct zone_cache *cache, char path[STATE_FILE_MAX])
{
	zone_cache_cancel(cache);
	cache->new_slot = cache->machine->at.slot;
	cache->replay_len = 0;
	cache->has_begun = true;
	return (struct dump){ .path = state_dir_file(path, cache->dir, "image.new"),
		.memory = image_memory(cache->machine->image),
		.hash = &hash_ops_sodium,
		.make_head = make_present_head,
		.arg = cache };
}

void
zone_cache_on_slot(struct zone_cache *cache, size_t len)
{
	cache->replay_len += len + cache->machine->n_changed * REPLAY_NAME_BYTES;
	if (cache->machine->n_changed >= BULK_NAMES)
		cache->bulk_until_ms = clock_mono_ms() + BULK_MS;
}

bool
zone_cache_is_due(const struct zone_cache *cache)
{
	if (cache->new_slot != 0 || cache->machine->next.is_open)
		return false;
	const size_t len = image_memory(cache->machine->image).len;
	/* Without a file, all of the image counts as changed. */
	const bool has_no_file = cache->slot == 0 && !cache->has_begun;
	const bool is_bulk = clock_mono_ms() < cache->bulk_until_ms;
	const size_t limit = is_bulk ? len * BULK_FACTOR : len / REPLAY_FRACTION;
	return cache->replay_len + (has_no_file ? len : 0) >= limit + ZONE_CACHE_SLACK_LEN;
}

void
zone_cache_begin(struct zone_cache *cache)
{
	char path[STATE_FILE_MAX];
	const struct dump dump = prepare_dump(cache, path);

	const int error = dump_begin(&cache->writer, &dump);
	if (error != 0)
		give_up(cache, strerror(error));
}

void
zone_cache_step(struct zone_cache *cache)
{
	char from[STATE_FILE_MAX];
	char to[STATE_FILE_MAX];
	struct reason why;

	if (cache->writer != 0 && dump_finish(&cache->writer, false, &why) == ERR_IO)
		give_up(cache, why.text);
	if (cache->writer != 0 || cache->new_slot == 0 ||
	    store_position(cache->machine->store).slot < cache->new_slot)
		return;
	state_dir_file(from, cache->dir, "image.new");
	state_dir_file(to, cache->dir, "image");
	/* Exchange the files if possible. If a rename replaces a file, ext4
	 * flushes the new one at once, and the journal's syncs wait for it. */
	if (renameat2(AT_FDCWD, from, AT_FDCWD, to, RENAME_EXCHANGE) != 0 &&
	    rename(from, to) != 0) {
		give_up(cache, strerror(errno));
		return;
	}
	cache->slot = cache->new_slot;
	zone_cache_cancel(cache); /* after an exchange, image.new is the old cache */
}

void
zone_cache_write(struct zone_cache *cache)
{
	struct state_machine *machine = cache->machine;
	char path[STATE_FILE_MAX];

	if (cache->slot == machine->at.slot)
		return;
	const struct dump dump = prepare_dump(cache, path);
	const int error = dump_write(&dump);
	if (error != 0)
		give_up(cache, strerror(error));
	else if (store_wait_briefly(machine->store, machine->at.slot) == OK)
		zone_cache_step(cache);
}

/*
 * --- replay
 *
 * All replayed slots are applied as one uncommitted change to the image, and committed together.
 * Each changeset names the hash of its predecessor, and the last one must match the store's hash.
 * The image thus gets exactly the changes that produced the store, and there is no need to compare
 * a checksum of all records.
 *
 * The image also tracks how much storage each carrier uses for private (unpublished) records.
 * Finding the carrier to charge takes all records of the changed name, which a change does not
 * include, and the store has only the final state. So the private changes are collected, and then
 * reverted one by one from that state, newest first, to get the records before and after each.
 */

struct private_change {
	struct private_change *older;
	struct name_change change;
};

struct replay {
	struct state_machine *machine;
	struct hash hash;              /* the hash of the last slot that the image has */
	uint64_t len;                  /* work so far, in bytes */
	struct arena arena;            /* holds the changeset that is being replayed */
	struct private_change *newest; /* the list is allocated in machine->next.arena */
};

static enum status
replay_change(struct replay *replay, const struct name_change *change)
{
	struct arena *arena = &replay->machine->next.arena;

	replay->len += REPLAY_NAME_BYTES;
	if (owner_scope(change->owner) == SCOPE_PUBLIC)
		return image_apply(replay->machine->image, change);
	struct private_change *saved = arena_alloc(arena, sizeof *saved);
	*saved = (struct private_change){ replay->newest, *change };
	saved->change.owner = arena_copy_blob(arena, change->owner);
	saved->change.removed = arena_copy_blob(arena, change->removed);
	saved->change.added = arena_copy_blob(arena, change->added);
	replay->newest = saved;
	return OK;
}

static enum status
on_slot(void *arg, uint64_t slot, struct hash hash, struct blob value)
{
	struct replay *replay = arg;
	struct changeset_header header;
	const struct transaction *transactions;
	size_t n_transactions = 0;

	(void)slot; /* the check of header.previous ensures the right order */
	arena_reset(&replay->arena);
	enum status status =
	    changeset_decode(&replay->arena, &header, &transactions, &n_transactions, value);
	if (status != OK)
		return status;
	if (memcmp(&header.previous, &replay->hash, sizeof hash) != 0)
		return ERR_DIVERGED;
	for (size_t i = 0; i < n_transactions; i++)
		for (size_t k = 0; k < transactions[i].n_changes && status == OK; k++)
			status = replay_change(replay, &transactions[i].changes[k]);
	replay->hash = hash;
	replay->len += value.len;
	return status;
}

enum status
image_replay(struct state_machine *machine, const struct journal_config *journal,
    const struct store_position *from, uint64_t *len, struct reason *reason)
{
	struct replay replay = { .machine = machine, .hash = from->hash };

	arena_init(&replay.arena);
	state_machine_begin(machine);
	enum status status =
	    journal_preview(journal, from->slot, machine->at.slot, on_slot, &replay, reason);
	arena_fini(&replay.arena);
	if (status == OK && memcmp(&replay.hash, &machine->at.hash, sizeof replay.hash) != 0)
		status = ERR_DIVERGED;
	for (const struct private_change *saved = replay.newest; saved != NULL && status == OK;
	    saved = saved->older)
		status = state_machine_count_stored(machine, &saved->change);
	if (status != OK) {
		state_machine_abort(machine);
		return status;
	}
	state_machine_commit_image(machine);
	*len = replay.len;
	return OK;
}

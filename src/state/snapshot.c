/*
 * Writes the image to its file in pieces, and reads it back. Nothing here can
 * fail: without the file the next start takes longer, no more. So the file is
 * not synced; the check at the start finds one that a power cut left
 * unfinished. The file becomes the process's memory, so it counts only with a
 * code that nobody can make without the group's secret. The engine thread.
 */
#include "state/snapshot.h"

#include "base/check.h"
#include "sec/hash.h"
#include "sec/seal.h"
#include "sec/sec.h"
#include "state/image_replay.h"
#include "state/replica.h"
#include "state/state_dir.h"
#include "sys/clock.h"
#include "sys/file.h"
#include "sys/log.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>

enum {
	HEAD_LEN = 512, /* bytes in front of the image's memory */
	MAGIC_LEN = 8,
	VERSION_LEN = 32,    /* of the program, with NULs */
	LEN_AT = 8 + 32 + 4, /* offset of the image's length in the head */
	CHAIN_AT = LEN_AT + 8,
	SLOT_AT = CHAIN_AT + HASH_LEN,
	CODE_AT = HEAD_LEN - HASH_LEN,
	PIECE_LEN = 1 << 20,  /* written or read at once */
	REPLAY_MIN = 1 << 20, /* bytes of changesets; see replay_most */
	BULK_MOST = 4 * SNAPSHOT_BULK_NAMES, /* see bulk_left */
	WEAR_BYTES_S = 65536, /* written on average while the registrar runs */
};

static const uint8_t MAGIC[MAGIC_LEN] = "e164img\2";

/* Add a piece to the hash over all pieces. */
static void
add_piece(struct hash *chain, const void *data, size_t len)
{
	struct hash pair[2] = { *chain };

	hash_ops_sodium.blake2b(&pair[1], data, len);
	hash_ops_sodium.blake2b(chain, pair, sizeof pair);
}

/* Bytes of changesets that a start replays at most into an image of this
 * length. They take less time than making the image from the store. */
static uint64_t
replay_most(uint64_t len)
{
	return len > REPLAY_MIN ? len : REPLAY_MIN;
}

/* Make a head. @param out HEAD_LEN bytes. @param at the state that the image
 * shows. @param len of the image's memory. @param chain hash of it. */
static void
make_head(uint8_t *out, const struct snapshot *snapshot,
    const struct store_position *at, size_t len, const struct hash *chain)
{
	uint8_t keyed[SEAL_KEY_LEN + HEAD_LEN];
	char version[VERSION_LEN] = PACKAGE_VERSION;
	struct hash code;

	_Static_assert(sizeof PACKAGE_VERSION <= VERSION_LEN, "it fits");
	memset(out, 0, HEAD_LEN);
	struct writer w = writer_make(out, CODE_AT);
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
	memcpy(keyed, snapshot->key, SEAL_KEY_LEN);
	memcpy(keyed + SEAL_KEY_LEN, out, HEAD_LEN);
	hash_ops_sodium.blake2b(&code, keyed, sizeof keyed);
	sec_wipe(keyed, sizeof keyed);
	memcpy(out + CODE_AT, code.bytes, HASH_LEN);
}

/* --- reading */

/* Read the image's memory. @param chain out: hash of it. */
static enum status
read_memory(struct snapshot *snapshot, int fd, const char *path, size_t len,
    struct hash *chain, struct reason *reason)
{
	uint8_t *region = snapshot->replica->region;

	for (size_t at = 0; at < len; at += PIECE_LEN) {
		size_t want = len - at < PIECE_LEN ? len - at : PIECE_LEN;
		size_t got = 0;
		enum status status = file_read_at(&file_ops_system, fd, path,
		    region + at, want, HEAD_LEN + at, &got, reason);
		if (status != OK)
			return status;
		if (got != want)
			return ERR_DAMAGED;
		add_piece(chain, region + at, want);
	}
	return OK;
}

/* Read the head. @param len out: of the image's memory; the file is as long. */
static enum status
read_head(uint8_t head[HEAD_LEN], uint64_t *len, int fd, const char *path,
    struct reason *reason)
{
	struct stat info;
	size_t got = 0;

	enum status status = file_read_at(&file_ops_system, fd, path, head,
	    HEAD_LEN, 0, &got, reason);
	if (status != OK)
		return status;
	if (fstat(fd, &info) != 0 || got != HEAD_LEN)
		return ERR_DAMAGED;
	struct reader r = reader_make(head + LEN_AT, 8);
	*len = read_u64(&r);
	return (uint64_t)info.st_size - HEAD_LEN == *len ? OK : ERR_DAMAGED;
}

/* The position that a head names. */
static struct store_position
head_position(const uint8_t head[HEAD_LEN])
{
	struct reader r = reader_make(head + SLOT_AT, CODE_AT - SLOT_AT);
	struct store_position at = { .slot = read_u64(&r) };

	at.time_ms = read_u64(&r);
	at.serial = read_u32(&r);
	for (size_t i = 0; i < HASH_LEN; i++)
		at.hash.bytes[i] = read_u8(&r);
	for (size_t i = 0; i < sizeof at.digest.lane / 8; i++)
		at.digest.lane[i] = read_u64(&r);
	return at;
}

/* @param at out: the state that the file shows.
 * @return OK; ERR_NOT_FOUND: the file is of no use for the store's slot, or was
 * written by another version of the program; others: it is damaged. */
static enum status
read_file(struct snapshot *snapshot, int fd, const char *path,
    struct store_position *at, struct reason *reason)
{
	struct replica *replica = snapshot->replica;
	uint8_t head[HEAD_LEN];
	uint8_t wanted[HEAD_LEN];
	struct hash chain = { { 0 } };
	uint64_t len = 0;

	enum status status = read_head(head, &len, fd, path, reason);
	if (status != OK)
		return status;
	if (len > replica->region_len)
		return ERR_NOT_FOUND; /* the image is smaller than it was */
	/* A replay reads the store. If that must be checked first, the image is
	 * made from it in the same pass. */
	*at = head_position(head);
	if (at->slot >= replica->at.slot || !store_is_whole(replica->store))
		*at = replica->at;
	/* Before reading it all, compare the head except for its hashes. */
	make_head(wanted, snapshot, at, (size_t)len, &chain);
	if (memcmp(head, wanted, CHAIN_AT) != 0 ||
	    memcmp(head + SLOT_AT, wanted + SLOT_AT, CODE_AT - SLOT_AT) != 0)
		return ERR_NOT_FOUND;
	status = read_memory(snapshot, fd, path, (size_t)len, &chain, reason);
	if (status != OK)
		return status;
	make_head(wanted, snapshot, at, (size_t)len, &chain);
	if (memcmp(head, wanted, sizeof head) != 0)
		return ERR_DAMAGED;
	snapshot->replay_left = replay_most(len);
	return image_adopt(&replica->image, replica->region,
	    replica->region_len, (size_t)len);
}

bool
snapshot_load(struct snapshot *snapshot, const struct journal_config *journal)
{
	struct replica *replica = snapshot->replica;
	char path[STATE_FILE_MAX];
	struct store_position at = { .slot = 0 };
	struct reason reason = { "" };
	uint64_t replayed = 0;

	state_dir_file(path, snapshot->dir, "image");
	int fd = open(path, O_RDONLY | O_CLOEXEC | O_NOFOLLOW);
	if (fd < 0)
		return false;
	enum status status = read_file(snapshot, fd, path, &at, &reason);
	(void)close(fd);
	if (status == OK && at.slot < replica->at.slot) {
		status = image_replay(replica, journal, &at, &replayed,
		    &reason);
		if (status != OK) {
			reason_set(&reason,
			    "%s cannot be continued with the journal: %s", path,
			    status_text(status));
			image_destroy(replica->image);
		}
	}
	/* The next slot removes a file that is too old, or cannot be used. */
	snapshot->replay_left = status == OK &&
		replayed < snapshot->replay_left ?
	    snapshot->replay_left - replayed :
	    1;
	if (status == OK) {
		snapshot->slot = at.slot;
		return true;
	}
	replica->image = NULL;
	(void)madvise(replica->region, replica->region_len, MADV_DONTNEED);
	if (status == ERR_NOT_FOUND)
		return false;
	if (reason.text[0] == '\0')
		reason_set(&reason, "%s is %s", path, status_text(status));
	log_reason(LOG_IMAGE_IGNORED, reason.text);
	return false;
}

/* --- writing */

void
snapshot_drop(struct snapshot *snapshot)
{
	char path[STATE_FILE_MAX];

	if (!snapshot->is_writing)
		return;
	snapshot->is_writing = false;
	(void)close(snapshot->fd);
	(void)unlink(state_dir_file(path, snapshot->dir, "image.new"));
}

/* Remove the file that a start would use. The next one may begin at once. */
static void
remove_file(struct snapshot *snapshot)
{
	char path[STATE_FILE_MAX];

	(void)unlink(state_dir_file(path, snapshot->dir, "image"));
	snapshot->slot = 0;
	snapshot->replay_left = 0;
	snapshot->bulk_left = 0;
	snapshot->next_ms = 0;
}

void
snapshot_remove(struct snapshot *snapshot)
{
	char path[STATE_FILE_MAX];

	snapshot_drop(snapshot);
	(void)unlink(state_dir_file(path, snapshot->dir, "image.new"));
	snapshot->waiting_slot = 0;
	remove_file(snapshot);
}

void
snapshot_on_slot(struct snapshot *snapshot, size_t len)
{
	const struct replica *replica = snapshot->replica;

	snapshot->n_bulk += replica->n_bulk;
	if (replica->n_bulk > 0 && snapshot->bulk_left >= replica->n_changed) {
		snapshot->bulk_left -= replica->n_changed;
		return;
	}
	len += replica->n_changed * REPLAY_NAME_BYTES;
	if (snapshot->replay_left > len)
		snapshot->replay_left -= len;
	else if (snapshot->replay_left > 0)
		remove_file(snapshot);
}

/* Write the next piece of the memory. After the last one write the head, which
 * says that the rest is there, and close the file.
 * @return true: image.new is complete. */
static bool
write_piece(struct snapshot *snapshot)
{
	struct reason reason = { "" };
	char path[STATE_FILE_MAX];
	uint8_t head[HEAD_LEN];
	struct blob memory = image_memory(snapshot->replica->image);
	size_t left = memory.len - snapshot->offset;
	size_t len = left < PIECE_LEN ? left : PIECE_LEN;
	const uint8_t *data = memory.data + snapshot->offset;

	state_dir_file(path, snapshot->dir, "image.new");
	enum status status = file_write_at(&file_ops_system, snapshot->fd, path,
	    data, len, HEAD_LEN + snapshot->offset, &reason);
	add_piece(&snapshot->chain, data, len);
	snapshot->offset += len;
	if (status == OK && len < left)
		return false;
	if (status == OK) {
		make_head(head, snapshot, &snapshot->replica->at, memory.len,
		    &snapshot->chain);
		status = file_write_at(&file_ops_system, snapshot->fd, path,
		    head, sizeof head, 0, &reason);
	}
	if (status != OK) {
		snapshot_drop(snapshot);
		log_reason(LOG_IMAGE_NOT_KEPT, reason.text);
		return false;
	}
	snapshot->is_writing = false;
	(void)close(snapshot->fd);
	return true;
}

/* Make the complete image.new the file that a start uses.
 * @param slot that it shows.
 * @return false: that failed, and image.new is removed. */
static bool
put_in_place(struct snapshot *snapshot, uint64_t slot)
{
	struct reason reason;
	char path[STATE_FILE_MAX];
	char final[STATE_FILE_MAX];

	/* If a rename replaces a file, ext4 writes the new one to the disk at
	 * once, and the journal's syncs wait for that. */
	remove_file(snapshot);
	snapshot->waiting_slot = 0;
	state_dir_file(path, snapshot->dir, "image.new");
	if (rename(path, state_dir_file(final, snapshot->dir, "image")) != 0) {
		reason_set(&reason, "cannot rename %s: %s", path,
		    strerror(errno));
		log_reason(LOG_IMAGE_NOT_KEPT, reason.text);
		(void)unlink(path);
		return false;
	}
	snapshot->slot = slot;
	snapshot->replay_left = replay_most(snapshot->offset);
	return true;
}

void
snapshot_step(struct snapshot *snapshot)
{
	struct replica *replica = snapshot->replica;

	if (snapshot->waiting_slot != 0 &&
	    store_position(replica->store).slot >= snapshot->waiting_slot &&
	    put_in_place(snapshot, snapshot->waiting_slot))
		snapshot->bulk_left = BULK_MOST;
	if (snapshot->is_writing && write_piece(snapshot) &&
	    put_in_place(snapshot, replica->at.slot))
		snapshot->next_ms = clock_mono_ms() +
		    (uint64_t)snapshot->offset * 1000 / WEAR_BYTES_S;
}

bool
snapshot_is_due(const struct snapshot *snapshot)
{
	return snapshot->n_bulk >= SNAPSHOT_BULK_NAMES &&
	    snapshot->waiting_slot == 0 &&
	    image_memory(snapshot->replica->image).len <= SNAPSHOT_BULK_LEN;
}

void
snapshot_write_ahead(struct snapshot *snapshot)
{
	const uint64_t end_ms = clock_mono_ms() + SNAPSHOT_BULK_MS;

	snapshot_begin(snapshot);
	while (snapshot->is_writing) {
		if (write_piece(snapshot))
			snapshot->waiting_slot = snapshot->replica->at.slot;
		else if (clock_mono_ms() >= end_ms)
			snapshot_drop(snapshot);
	}
}

void
snapshot_begin(struct snapshot *snapshot)
{
	struct reason reason;
	char path[STATE_FILE_MAX];

	if (snapshot->is_writing ||
	    snapshot->slot == snapshot->replica->at.slot)
		return;
	snapshot->n_bulk = 0;
	snapshot->waiting_slot = 0;
	state_dir_file(path, snapshot->dir, "image.new");
	int fd = open(path,
	    O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC | O_NOFOLLOW, 0600);
	if (fd < 0) {
		reason_set(&reason, "cannot write %s: %s", path,
		    strerror(errno));
		log_reason(LOG_IMAGE_NOT_KEPT, reason.text);
		return;
	}
	snapshot->is_writing = true;
	snapshot->fd = fd;
	snapshot->offset = 0;
	snapshot->chain = (struct hash){ { 0 } };
}

void
snapshot_finish(struct snapshot *snapshot)
{
	while (snapshot->is_writing)
		snapshot_step(snapshot);
}

/*
 * See journal_disk.h.
 */
#include "journal_disk.h"

#include "base/check.h"
#include "storage/journal/internal.h"
#include "unit/storage/journal/crashing.h"

#include <dirent.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

enum {
	PATH_CAP = 300,
	SMALL_SEGMENT_LEN = 128 * 1024,
	CALLS = 5, /* an append has two writes and two syncs; 5: complete */
};

struct journal_disk {
	char path[PATH_CAP];
	struct journal_config config;
	struct journal *journal; /* NULL: closed */
	struct arena arena;
	char last[SEGMENT_NAME_CAP]; /* last segment, and the end of its records */
	uint64_t end;
};

struct journal_disk *
journal_disk_create(uint32_t registrar, const char *directory)
{
	struct journal_disk *disk = calloc(1, sizeof *disk);
	struct reason reason;

	require(disk != NULL);
	snprintf(disk->path, sizeof disk->path, "%s/r%u", directory, (unsigned)registrar);
	require(mkdir(disk->path, 0700) == 0);
	disk->config = (struct journal_config){ .directory = disk->path,
		.files = &crashing_files,
		.hash = &sim_hash_ops,
		.registrar = registrar,
		.segment_len = SMALL_SEGMENT_LEN };
	arena_init(&disk->arena);
	require(journal_create(&disk->config, &reason) == OK);
	return disk;
}

static void
stop(struct journal_disk *disk)
{
	if (disk->journal == NULL)
		return;
	(void)segment_name(disk->last, disk->journal->current.number);
	disk->end = disk->journal->offset;
	journal_close(disk->journal);
	disk->journal = NULL;
}

static void
remove_files(const char *path)
{
	DIR *directory = opendir(path);

	require(directory != NULL);
	for (struct dirent *e = readdir(directory); e != NULL; e = readdir(directory)) {
		if (e->d_name[0] != '.')
			(void)unlinkat(dirfd(directory), e->d_name, 0);
	}
	closedir(directory);
	require(rmdir(path) == 0);
}

void
journal_disk_destroy(struct journal_disk *disk)
{
	char path[PATH_CAP + 16];

	stop(disk);
	snprintf(path, sizeof path, "%s/journal", disk->path);
	remove_files(path);
	remove_files(disk->path);
	arena_fini(&disk->arena);
	free(disk);
}

/* The journal's thread must be idle, or runs could differ. */
static void
wait_for_spare(struct journal_disk *disk)
{
	struct reason reason;

	if (journal_bytes_needed(disk->journal) == 0)
		return;
	require(
	    spare_claim(&disk->journal->spare, disk->journal->current.number + 1, &reason) == OK);
}

void
journal_disk_append(struct journal_disk *disk, const struct paxos_write *writes, unsigned n)
{
	struct reason reason = { "" };

	if (journal_append(disk->journal, writes, n, &reason) != OK)
		check_fail("append", reason.text, __FILE__, __LINE__);
	wait_for_spare(disk);
}

static enum status
start(struct journal_disk *disk, uint64_t store_slot, struct reason *reason)
{
	struct paxos_durable durable;

	arena_reset(&disk->arena);
	enum status status = journal_open(
	    &disk->journal, &disk->config, &disk->arena, store_slot, NULL, NULL, &durable, reason);
	if (status == OK)
		wait_for_spare(disk);
	else
		disk->journal = NULL;
	return status;
}

bool
journal_disk_tear(
    struct journal_disk *disk, const struct paxos_write *writes, unsigned n, uint32_t entropy)
{
	struct reason reason = { "" };

	if (disk->journal == NULL)
		return false; /* there is no record */
	uint64_t sequence = disk->journal->state.sequence;
	crashing_begin(entropy);
	crashing_die_at(1 + entropy % CALLS);
	if (journal_append(disk->journal, writes, n, &reason) != OK)
		reason.text[0] = '\0'; /* expected */
	stop(disk);
	crashing_die_at(0);
	crashing_lose(LOSE_SOME);
	/* opening writes one record, so the sequence number shows whether this
	 * one is durable */
	if (start(disk, 0, &reason) != OK)
		check_fail("open", reason.text, __FILE__, __LINE__);
	bool is_there = disk->journal->state.sequence == sequence + 2;
	stop(disk);
	return is_there;
}

bool
journal_disk_corrupt(struct journal_disk *disk, enum corruption corruption)
{
	/* more bytes than the last record has: the mark has a copy of that
	 * one */
	enum { LAST = 600, CUT = 2 * LAST };
	char path[PATH_CAP + 32];
	uint8_t data[CUT];
	size_t flipped = LAST;

	stop(disk);
	if (corruption == CORRUPTION_SILENT || disk->end < HEADER_LEN + CUT)
		return false;
	snprintf(path, sizeof path, "%s/journal/%s", disk->path, disk->last);
	int fd = open(path, O_RDWR);
	off_t at = (off_t)disk->end - CUT;
	require(fd >= 0 && pread(fd, data, CUT, at) == CUT);
	while (data[flipped] == 0) /* skip padding */
		flipped--;
	if (corruption == CORRUPTION_FLIP)
		data[flipped] ^= 0x10;
	else
		memset(data, 0, sizeof data);
	require(pwrite(fd, data, CUT, at) == CUT && close(fd) == 0);
	return true;
}

enum status
journal_disk_open(struct journal_disk *disk, uint64_t store_slot, struct journal_state *now)
{
	struct reason reason = { "" };

	stop(disk);
	enum status status = start(disk, store_slot, &reason);
	if (status == OK)
		*now = disk->journal->state;
	return status;
}

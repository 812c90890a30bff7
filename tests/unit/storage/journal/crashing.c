/*
 * See crashing.h.
 */
#include "unit/storage/journal/crashing.h"

#include "base/check.h"

#include <errno.h>
#include <fcntl.h>
#include <pthread.h>
#include <stdbool.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

enum {
	SECTOR = 512, /* bytes written as one */
	PAGE = 4096,  /* bytes that become clean or dirty as one */
	FDS_MAX = 1024,
	UNSYNCED_MAX = 4096,
};

/* A sector as it was before a write that is not synced yet. */
struct unsynced {
	char path[256];
	off_t offset;
	size_t len;
	bool is_given_up; /* its sync failed: a later one does not write it */
	uint8_t old[SECTOR];
};

static pthread_mutex_t guard = PTHREAD_MUTEX_INITIALIZER;
static char paths[FDS_MAX][256];
static struct unsynced unsynced[UNSYNCED_MAX];
static size_t n_unsynced;
static unsigned calls;
static unsigned fail_at; /* the process is dead from this call on; 0: never */
static unsigned random_state;

void
crashing_begin(unsigned seed)
{
	random_state = seed;
	n_unsynced = 0;
}

unsigned
crashing_dice(void)
{
	random_state = random_state * 1103515245 + 12345;
	return random_state >> 16;
}

void
crashing_die_at(unsigned n)
{
	pthread_mutex_lock(&guard);
	calls = 0;
	fail_at = n;
	pthread_mutex_unlock(&guard);
}

/* Under guard. */
static bool
is_dead(void)
{
	calls++;
	if (fail_at == 0 || calls < fail_at)
		return false;
	errno = EIO;
	return true;
}

static int
crash_open(const char *path, int flags, mode_t mode)
{
	pthread_mutex_lock(&guard);
	int fd = is_dead() ? -1 : file_ops_system.open(path, flags, mode);
	if (fd >= 0) {
		require(fd < FDS_MAX);
		snprintf(paths[fd], sizeof paths[fd], "%s", path);
	}
	pthread_mutex_unlock(&guard);
	return fd;
}

static ssize_t
crash_pread(int fd, void *data, size_t len, off_t offset)
{
	pthread_mutex_lock(&guard);
	ssize_t n = is_dead() ? -1 : pread(fd, data, len, offset);
	pthread_mutex_unlock(&guard);
	return n;
}

/* Keep the sectors that a write is going to change. */
static void
remember(int fd, size_t len, off_t offset)
{
	off_t end = offset + (off_t)len;

	while (offset < end) {
		struct unsynced *u = &unsynced[n_unsynced];
		off_t next = offset / SECTOR * SECTOR + SECTOR;
		if (next > end)
			next = end;
		ssize_t n = pread(fd, u->old, (size_t)(next - offset), offset);
		if (n > 0) {
			require(n_unsynced < UNSYNCED_MAX - 1);
			snprintf(u->path, sizeof u->path, "%s", paths[fd]);
			u->offset = offset;
			u->len = (size_t)n;
			u->is_given_up = false;
			n_unsynced++;
		}
		offset = next;
	}
}

/* A page that is written to again will be written by the next sync. */
static void
roll_back(int fd, size_t len, off_t offset)
{
	off_t begin = offset / PAGE * PAGE;
	off_t end = (offset + (off_t)len + PAGE - 1) / PAGE * PAGE;

	for (size_t i = 0; i < n_unsynced; i++) {
		struct unsynced *u = &unsynced[i];
		if (strcmp(u->path, paths[fd]) == 0 && u->offset >= begin && u->offset < end)
			u->is_given_up = false;
	}
}

/* How much of a write a killed process leaves: whole pages, or nothing. */
static size_t
first_pages(size_t len, off_t offset)
{
	size_t first = PAGE - (size_t)(offset % PAGE);
	size_t pages = len <= first ? 0 : (len - first + PAGE - 1) / PAGE;
	size_t n = crashing_dice() % (pages + 1);

	return n == 0 ? 0 : first + (n - 1) * PAGE;
}

static ssize_t
crash_pwrite(int fd, const void *data, size_t len, off_t offset)
{
	pthread_mutex_lock(&guard);
	ssize_t n = -1;
	bool is_cut = is_dead();
	if (is_cut && calls == fail_at)
		len = first_pages(len, offset);
	if (!is_cut || (calls == fail_at && len > 0)) {
		roll_back(fd, len, offset);
		remember(fd, len, offset);
		n = pwrite(fd, data, len, offset);
	}
	if (is_cut) {
		errno = EIO;
		n = -1;
	}
	pthread_mutex_unlock(&guard);
	return n;
}

static int
crash_sync(int fd)
{
	pthread_mutex_lock(&guard);
	int result = is_dead() ? -1 : 0;
	for (size_t i = 0; i < n_unsynced;) {
		bool is_ours = strcmp(unsynced[i].path, paths[fd]) == 0;
		if (is_ours && result != 0)
			unsynced[i].is_given_up = true;
		if (is_ours && !unsynced[i].is_given_up) {
			memmove(&unsynced[i], &unsynced[i + 1],
			    (n_unsynced - i - 1) * sizeof unsynced[0]);
			n_unsynced--;
		} else {
			i++;
		}
	}
	pthread_mutex_unlock(&guard);
	return result;
}

/* One after the other, in random order. */
static int
crash_sync_both(struct parallel_sync *sync, int fd, int other)
{
	bool is_other_first = crashing_dice() % 2 == 0;

	(void)sync;
	int first = crash_sync(is_other_first ? other : fd);
	int second = crash_sync(is_other_first ? fd : other);
	return first == 0 ? second : first;
}

static int
crash_truncate(int fd, off_t len)
{
	pthread_mutex_lock(&guard);
	int result = is_dead() ? -1 : ftruncate(fd, len);
	pthread_mutex_unlock(&guard);
	return result;
}

static int
crash_rename(const char *from, const char *to)
{
	pthread_mutex_lock(&guard);
	int result = is_dead() ? -1 : rename(from, to);
	pthread_mutex_unlock(&guard);
	return result;
}

static int
crash_unlink(const char *path)
{
	pthread_mutex_lock(&guard);
	int result = is_dead() ? -1 : unlink(path);
	pthread_mutex_unlock(&guard);
	return result;
}

static int
crash_close(int fd)
{
	return close(fd);
}

const struct file_ops crashing_files = {
	.open = crash_open,
	.pread = crash_pread,
	.pwrite = crash_pwrite,
	.fdatasync = crash_sync,
	.sync_both = crash_sync_both,
	.fsync = crash_sync,
	.ftruncate = crash_truncate,
	.rename = crash_rename,
	.unlink = crash_unlink,
	.close = crash_close,
};

void
crashing_lose(enum crashing_loss loss)
{
	while (n_unsynced > 0) {
		struct unsynced *u = &unsynced[--n_unsynced];
		if (loss == LOSE_SOME && crashing_dice() % 2 == 0)
			continue;
		int fd = open(u->path, O_WRONLY);
		if (fd < 0)
			continue; /* renamed or removed since */
		require(pwrite(fd, u->old, u->len, u->offset) == (ssize_t)u->len);
		close(fd);
	}
}

unsigned
crashing_calls(void)
{
	return calls;
}

/*
 * storage/journal/segment: how many bytes the next segment will still take.
 * While it is being made, its bytes must not count twice, as taken and as
 * wanted: a registrar on a small disk would refuse changes.
 */
#include "unit/unit.h"

#include "base/check.h"
#include "storage/journal/internal.h"

#include <fcntl.h>
#include <semaphore.h>
#include <unistd.h>

enum {
	SLICES = 3,
	NUMBER = 2, /* of the segment */
};

static sem_t arrived; /* a slice is written, and its sync has begun */
static sem_t goes;    /* the sync may end */

static int
fake_open(const char *path, int flags, mode_t mode)
{
	(void)path;
	(void)flags;
	(void)mode;
	return open("/dev/null", O_WRONLY);
}

static ssize_t
fake_pwrite(int fd, const void *data, size_t len, off_t offset)
{
	(void)fd;
	(void)data;
	(void)offset;
	return (ssize_t)len;
}

static int
fake_sync_slice(int fd)
{
	(void)fd;
	sem_post(&arrived);
	sem_wait(&goes);
	return 0;
}

static int
fake_sync(int fd)
{
	(void)fd;
	return 0;
}

static int
fake_rename(const char *from, const char *to)
{
	(void)from;
	(void)to;
	return 0;
}

static int
fake_unlink(const char *path)
{
	(void)path;
	return 0;
}

static const struct file_ops files = { .open = fake_open,
	.pwrite = fake_pwrite,
	.fdatasync = fake_sync_slice,
	.fsync = fake_sync,
	.rename = fake_rename,
	.unlink = fake_unlink,
	.close = close };

/* Rule: the number falls with every slice that is written. */
TEST(spare_remaining__while_it_is_made__less_and_less)
{
	const struct journal_config config = {
		.directory = "/nowhere", .files = &files, .segment_len = SLICES * SLICE_LEN
	};
	struct spare spare;
	struct reason reason;

	sem_init(&arrived, 0, 0);
	sem_init(&goes, 0, 0);
	spare_start(&spare, &config);
	assert_int_equal(spare_remaining(&spare, NUMBER), config.segment_len);
	spare_want(&spare, NUMBER);
	for (size_t i = 0; i < SLICES; i++) {
		sem_wait(&arrived);
		assert_int_equal(spare_remaining(&spare, NUMBER), (SLICES - i) * SLICE_LEN);
		sem_post(&goes);
	}
	sem_post(&goes); /* the whole file is synced once more */
	assert_int_equal(spare_claim(&spare, NUMBER, &reason), OK);
	assert_int_equal(spare_remaining(&spare, NUMBER), 0);
	/* the one after it has not been begun */
	assert_int_equal(spare_remaining(&spare, NUMBER + 1), config.segment_len);
	spare_stop(&spare);
}

TEST_MAIN(NULL, NULL)

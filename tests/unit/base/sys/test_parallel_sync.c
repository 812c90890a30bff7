/*
 * base/sys/parallel_sync: syncing two files at the same time.
 */
#include "unit/unit.h"

#include "base/sys/parallel_sync.h"

#include <errno.h>
#include <stdlib.h>
#include <unistd.h>

/* Rule: an error of either sync is reported, with its errno. */
TEST(parallel_sync_files__one_fails__reported)
{
	char path[] = "/tmp/e164d-sync-XXXXXX";
	int fd = mkstemp(path);
	struct parallel_sync *sync = parallel_sync_create();

	assert_true(fd >= 0 && unlink(path) == 0);
	for (int i = 0; i < 3; i++) {
		assert_int_equal(parallel_sync_files(sync, fd, fd), 0);
		assert_int_equal(parallel_sync_files(sync, fd, -1), -1);
		assert_int_equal(errno, EBADF);
		assert_int_equal(parallel_sync_files(sync, -1, fd), -1);
		assert_int_equal(errno, EBADF);
	}
	parallel_sync_destroy(sync);
	parallel_sync_destroy(NULL);
	close(fd);
}

TEST_MAIN(NULL, NULL)

/*
 * base/sys/file: whole reads and writes, replaced files, errors in words.
 */
#include "unit/unit.h"

#include "base/sys/file.h"
#include "unit/temp_dir.h"

#include <errno.h>
#include <fcntl.h>
#include <stdbool.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

static struct temp_dir dir;
static char path[2 * TEMP_PATH_MAX]; /* of a file in it */

static int calls;   /* of any function, so far */
static int fail_at; /* this call fails; 0: none */
static int fail_errno;

static bool
fails(void)
{
	calls++;
	if (calls != fail_at)
		return false;
	errno = fail_errno;
	return true;
}

static int
broken_open(const char *name, int flags, mode_t mode)
{
	return fails() ? -1 : file_ops_system.open(name, flags, mode);
}

/* Read and write at most 3 bytes in a call. */
static ssize_t
broken_pread(int fd, void *data, size_t len, off_t offset)
{
	if (fails())
		return -1;
	return pread(fd, data, len > 3 ? 3 : len, offset);
}

static ssize_t
broken_pwrite(int fd, const void *data, size_t len, off_t offset)
{
	if (fails())
		return -1;
	return pwrite(fd, data, len > 3 ? 3 : len, offset);
}

static int
broken_fsync(int fd)
{
	return fails() ? -1 : fsync(fd);
}

static int
broken_rename(const char *from, const char *to)
{
	return fails() ? -1 : rename(from, to);
}

static int
broken_unlink(const char *name)
{
	return fails() ? -1 : unlink(name);
}

static int
broken_close(int fd)
{
	bool is_bad = fails();
	int result = close(fd);

	if (is_bad)
		errno = fail_errno;
	return is_bad ? -1 : result;
}

static const struct file_ops broken = {
	.open = broken_open,
	.pread = broken_pread,
	.pwrite = broken_pwrite,
	.fdatasync = broken_fsync,
	.fsync = broken_fsync,
	.rename = broken_rename,
	.unlink = broken_unlink,
	.close = broken_close,
};

static int
set_up(void **state)
{
	(void)state;
	calls = 0;
	fail_at = 0;
	temp_dir_make(&dir);
	temp_dir_file(path, &dir, "file");
	return 0;
}

static int
tear_down(void **state)
{
	(void)state;
	temp_dir_remove(&dir);
	return 0;
}

#define FIXTURE set_up, tear_down

/* Rule: all bytes are read and written, also if a call transfers only some. */
TEST(file_write_at__short_counts__whole, FIXTURE)
{
	struct reason reason = { "" };
	char back[16] = "";
	size_t got = 0;
	int fd = open(path, O_RDWR | O_CREAT, 0600);

	assert_int_equal(file_write_at(&broken, fd, path, "0123456789", 10, 5, &reason), OK);
	assert_int_equal(file_read_at(&broken, fd, path, back, 10, 5, &got, &reason), OK);
	assert_int_equal(got, 10);
	assert_string_equal(back, "0123456789");
	assert_int_equal(file_read_at(&broken, fd, path, back, 10, 11, &got, &reason), OK);
	assert_int_equal(got, 4);
	close(fd);
}

/* Rule: a call that a signal interrupted is repeated. */
TEST(file_write_at__interrupted__goes_on, FIXTURE)
{
	struct reason reason = { "" };
	char back[8] = "";
	size_t got = 0;
	int fd = open(path, O_RDWR | O_CREAT, 0600);

	fail_errno = EINTR;
	fail_at = 2;
	assert_int_equal(file_write_at(&broken, fd, path, "abcdefg", 7, 0, &reason), OK);
	fail_at = calls + 2;
	assert_int_equal(file_read_at(&broken, fd, path, back, 7, 0, &got, &reason), OK);
	assert_string_equal(back, "abcdefg");
	close(fd);
}

/* Rule: the status tells what the caller can do, the reason names the path. */
TEST(file_write_at__failures__status_and_words, FIXTURE)
{
	static const struct {
		int error;
		enum status status;
	} rows[] = { { ENOSPC, ERR_FULL }, { EDQUOT, ERR_FULL }, { EMFILE, ERR_BUSY },
		{ ENFILE, ERR_BUSY }, { EIO, ERR_IO }, { EROFS, ERR_IO }, { ENOENT, ERR_IO } };
	int fd = open(path, O_RDWR | O_CREAT, 0600);

	for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
		struct reason reason = { "" };
		fail_errno = rows[i].error;
		fail_at = calls + 1;
		assert_int_equal(
		    file_write_at(&broken, fd, path, "x", 1, 0, &reason), rows[i].status);
		assert_non_null(strstr(reason.text, path));
		assert_non_null(strstr(reason.text, strerror(rows[i].error)));
	}
	close(fd);
}

/* Rule: whichever call fails, the file has the whole old or new content. */
TEST(file_replace__each_call_fails__old_or_new, FIXTURE)
{
	static const char old[] = "old content";
	static const char new[] = "the new content";
	struct reason reason = { "" };

	fail_errno = EIO;
	for (int at = 1;; at++) {
		char back[64] = "";
		size_t len = 0;
		assert_int_equal(
		    file_replace(&file_ops_system, path, old, sizeof old, &reason), OK);
		calls = 0;
		fail_at = at;
		reason.text[0] = '\0';
		enum status status = file_replace(&broken, path, new, sizeof new, &reason);
		bool is_over = calls < at;
		fail_at = 0;
		assert_int_equal(file_load(path, back, sizeof back, &len, &reason), OK);
		if (is_over) {
			assert_int_equal(status, OK);
			assert_string_equal(back, new);
			break;
		}
		/* unlink of a leftover and close of nothing may fail alone */
		if (status != OK)
			assert_true(reason.text[0] != '\0');
		assert_true(strcmp(back, old) == 0 || strcmp(back, new) == 0);
		if (status == OK)
			assert_string_equal(back, new);
		assert_true(at < 100);
	}
}

/* Rule: the file has the caller's mode, whatever an earlier attempt left. */
TEST(file_replace__leftover_and_mode__as_asked, FIXTURE)
{
	struct reason reason = { "" };
	struct stat st;
	char temporary[sizeof path + 4];

	snprintf(temporary, sizeof temporary, "%s.new", path);
	assert_int_equal(symlink("/nonexistent", temporary), 0);
	assert_int_equal(file_replace(&file_ops_system, path, "a", 1, &reason), OK);
	assert_int_equal(stat(path, &st), 0);
	assert_int_equal(st.st_mode & 0777, 0600);
	assert_int_equal(st.st_size, 1);
	assert_int_equal(access(temporary, F_OK), -1);
}

/* Rule: a file of `cap` bytes is read, a longer one is refused. */
TEST(file_load__sizes__limits, FIXTURE)
{
	struct reason reason = { "" };
	char back[8];
	size_t len = 99;

	assert_int_equal(file_load(path, back, sizeof back, &len, &reason), ERR_NOT_FOUND);
	assert_int_equal(len, 99);
	assert_int_equal(file_replace(&file_ops_system, path, "12345678", 8, &reason), OK);
	assert_int_equal(file_load(path, back, sizeof back, &len, &reason), OK);
	assert_int_equal(len, 8);
	assert_int_equal(file_load(path, back, 7, &len, &reason), ERR_TOO_LONG);
	assert_int_equal(file_load(dir.path, back, 7, &len, &reason), ERR_IO);
}

/* Rule: a directory that cannot be synced is an error. */
TEST(file_sync_directory__missing__io, FIXTURE)
{
	struct reason reason = { "" };

	assert_int_equal(file_sync_directory(&file_ops_system, dir.path, &reason), OK);
	assert_int_equal(file_sync_directory(&file_ops_system, "/nonexistent/x", &reason), ERR_IO);
	assert_non_null(strstr(reason.text, "/nonexistent/x"));
}

/* Rule: closed standard descriptors are opened on /dev/null, so that no file
 * gets their numbers. */
TEST(file_open_standard__closed__dev_null, FIXTURE)
{
	int exit_code = -1;
	pid_t child = fork();

	if (child == 0) {
		close(STDIN_FILENO);
		close(STDERR_FILENO);
		_exit(file_open_standard() && file_open_standard() &&
			    open(path, O_RDWR | O_CREAT, 0600) > STDERR_FILENO &&
			    write(STDERR_FILENO, "x", 1) == 1 ?
			42 :
			1);
	}
	assert_int_equal(waitpid(child, &exit_code, 0), child);
	assert_int_equal(WEXITSTATUS(exit_code), 42);
}

/* Rule: a file that other users can write to is refused; one that does not
 * exist is not. */
TEST(file_check_owner__others_may_write__refused, FIXTURE)
{
	struct reason reason = { "" };

	assert_int_equal(file_check_owner(path, &reason), OK);
	assert_int_equal(file_replace(&file_ops_system, path, "a", 1, &reason), OK);
	assert_int_equal(file_check_owner(path, &reason), OK);
	assert_int_equal(chmod(path, 0620), 0);
	assert_int_equal(file_check_owner(path, &reason), ERR_REFUSED);
	assert_non_null(strstr(reason.text, "chmod go-w"));
}

/* Rule: a file of another user is refused, and the reason says who that is. */
TEST(file_check_owner__of_another_user__refused, FIXTURE)
{
	struct reason reason = { "" };

	if (geteuid() != 0)
		SKIP_TEST("needs root, to give a file away");
	assert_int_equal(file_replace(&file_ops_system, path, "a", 1, &reason), OK);
	assert_int_equal(chown(path, 12345, 12345), 0);
	assert_int_equal(file_check_owner(path, &reason), ERR_REFUSED);
	assert_non_null(strstr(reason.text, "belongs to user uid 12345"));
}

TEST_MAIN(NULL, NULL)

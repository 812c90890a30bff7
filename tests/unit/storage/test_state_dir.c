/*
 * storage/state_dir: a directory that belongs to another program or registrar,
 * is locked, corrupt, or has another format is refused and not changed.
 */
#include "model/version.h"
#include "unit/unit.h"

#include "base/sys/file.h"
#include "storage/state_dir.h"
#include "unit/temp_dir.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

static struct temp_dir dir;
static char path[2 * TEMP_PATH_MAX]; /* of the state directory */
static struct reason reason;
static struct state_dir *rival; /* it finishes just before the next lock */
static bool is_sparse;

int
flock(int fd, int operation)
{
	if (rival != NULL) {
		assert_int_equal(state_dir_finish(rival, &reason), OK);
		state_dir_close(rival);
		rival = NULL;
	}
	return (int)syscall(SYS_flock, fd, operation);
}

/* With is_sparse, this reserves nothing, as on OpenZFS. */
int
posix_fallocate(int fd, off_t offset, off_t len)
{
	if (is_sparse)
		return ftruncate(fd, offset + len) == 0 ? 0 : errno;
	return syscall(SYS_fallocate, fd, 0, offset, len) == 0 ? 0 : errno;
}

static int
setup(void **state)
{
	(void)state;
	temp_dir_make(&dir);
	temp_dir_file(path, &dir, "state");
	reason.text[0] = '\0';
	is_sparse = false;
	return 0;
}

static int
teardown(void **state)
{
	(void)state;
	temp_dir_remove(&dir);
	return 0;
}

#define FIXTURE setup, teardown

static struct identity
some_identity(void)
{
	struct identity identity = { .version = VERSION_FIRST, .registrar = "r1", .id = 7 };

	memset(identity.cluster, 0xa5, sizeof identity.cluster);
	assert_int_equal(dname_parse(&identity.zone, "e164.example.", 13, NULL), OK);
	return identity;
}

static void
make(void)
{
	struct identity identity = some_identity();
	struct state_dir state_dir;

	assert_int_equal(state_dir_create(&state_dir, path, &identity, &reason), OK);
	assert_int_equal(state_dir_finish(&state_dir, &reason), OK);
	state_dir_close(&state_dir);
}

static void
write_identity(const char *text, size_t len)
{
	char file[2 * TEMP_PATH_MAX + 16];

	snprintf(file, sizeof file, "%s/identity", path);
	FILE *out = fopen(file, "w");
	assert_int_equal(fwrite(text, 1, len, out), len);
	fclose(out);
}

static size_t
read_identity(char *text, size_t cap)
{
	char file[2 * TEMP_PATH_MAX + 16];

	snprintf(file, sizeof file, "%s/identity", path);
	FILE *in = fopen(file, "r");
	size_t len = fread(text, 1, cap, in);
	fclose(in);
	return len;
}

static unsigned
entries(const char *where)
{
	DIR *open_dir = opendir(where);
	unsigned n = 0;

	while (readdir(open_dir) != NULL)
		n++;
	closedir(open_dir);
	return n - 2;
}

/* Rule: a directory that was made can be opened again, and has the same
 * identity. */
TEST(state_dir_open__created__same_identity, FIXTURE)
{
	struct identity identity = some_identity();
	struct state_dir opened;
	struct stat info;

	make();
	assert_int_equal(state_dir_open(&opened, path, "r1", &reason), OK);
	assert_string_equal(opened.identity.registrar, "r1");
	assert_int_equal(opened.identity.id, 7);
	assert_memory_equal(opened.identity.cluster, identity.cluster, PEER_CLUSTER_LEN);
	assert_true(dname_equal(&opened.identity.zone, &identity.zone));
	assert_int_equal(stat(path, &info), 0);
	assert_int_equal(info.st_mode & 0777, 0700);
	state_dir_close(&opened);
}

/* Rule: one process at a time; another one is told which. */
TEST(state_dir_open__open_already__locked, FIXTURE)
{
	struct state_dir first, second;
	char pid[32];

	make();
	assert_int_equal(state_dir_open(&first, path, "r1", &reason), OK);
	assert_int_equal(state_dir_open(&second, path, "r1", &reason), ERR_LOCKED);
	snprintf(pid, sizeof pid, "process %ld", (long)getpid());
	assert_non_null(strstr(reason.text, pid));
	state_dir_close(&first);
	assert_int_equal(state_dir_open(&second, path, "r1", &reason), OK);
	state_dir_close(&second);
}

/* Rule: for a missing or empty directory the reason names init. */
TEST(state_dir_open__nothing_there__not_found, FIXTURE)
{
	struct state_dir opened;

	assert_int_equal(state_dir_open(&opened, path, "r1", &reason), ERR_NOT_FOUND);
	assert_non_null(strstr(reason.text, "init"));
	assert_int_equal(mkdir(path, 0700), 0);
	assert_int_equal(state_dir_open(&opened, path, "r1", &reason), ERR_NOT_FOUND);
	assert_int_equal(entries(path), 0);
}

/* E4: a directory of another program is refused, and left alone. */
TEST(state_dir_open__other_files__foreign_untouched, FIXTURE)
{
	struct identity identity = some_identity();
	char file[2 * TEMP_PATH_MAX + 16];
	struct state_dir opened;

	assert_int_equal(mkdir(path, 0755), 0);
	snprintf(file, sizeof file, "%s/thesis.tex", path);
	fclose(fopen(file, "w"));
	assert_int_equal(state_dir_open(&opened, path, "r1", &reason), ERR_NOT_OURS);
	assert_int_equal(state_dir_create(&opened, path, &identity, &reason), ERR_NOT_OURS);
	assert_int_equal(entries(path), 1);
	struct stat info;
	assert_int_equal(stat(path, &info), 0);
	assert_int_equal(info.st_mode & 0777, 0755);
}

/* Rule: init does not replace a registrar. */
TEST(state_dir_create__registrar_there__exists, FIXTURE)
{
	struct identity identity = some_identity();
	struct state_dir opened;

	make();
	assert_int_equal(state_dir_create(&opened, path, &identity, &reason), ERR_EXISTS);
}

/* Rule: a directory whose init broke off cannot be opened, and init can be
 * run again. */
TEST(state_dir_open__unfinished__refused_until_made_again, FIXTURE)
{
	struct identity identity = some_identity();
	char file[STATE_FILE_MAX];
	struct state_dir cut, opened;

	assert_int_equal(state_dir_create(&cut, path, &identity, &reason), OK);
	state_dir_file(file, &cut, "left");
	fclose(fopen(file, "w"));
	assert_int_equal(state_dir_open(&opened, path, "r1", &reason), ERR_CORRUPT);
	assert_non_null(strstr(reason.text, "did not finish"));
	assert_int_equal(state_dir_create(&opened, path, &identity, &reason), ERR_LOCKED);
	state_dir_close(&cut); /* as if the process had ended */
	make();
	assert_int_equal(access(file, F_OK), -1);
	assert_int_equal(state_dir_open(&opened, path, "r1", &reason), OK);
	state_dir_close(&opened);
}

static void
make_file(const char *name)
{
	char file[2 * TEMP_PATH_MAX + 16];

	snprintf(file, sizeof file, "%s/%s", path, name);
	fclose(fopen(file, "w"));
}

/* Rule: an unfinished directory can be resumed with the same identity, and
 * keeps only the named files. A finished one cannot. */
TEST(state_dir_resume__interrupted__named_files_there, FIXTURE)
{
	static const char *const kept[] = { "key", "part", NULL };
	struct identity identity = some_identity();
	struct identity other = some_identity();
	char file[2 * TEMP_PATH_MAX + 16];
	struct state_dir cut, opened;

	assert_int_equal(state_dir_resume(&opened, path, &identity, kept, &reason), ERR_NOT_FOUND);
	assert_int_equal(state_dir_create(&cut, path, &identity, &reason), OK);
	make_file("key");
	make_file("other");
	snprintf(file, sizeof file, "%s/sub", path);
	assert_int_equal(mkdir(file, 0700), 0);
	make_file("sub/key");
	assert_int_equal(state_dir_resume(&opened, path, &identity, kept, &reason), ERR_LOCKED);
	state_dir_close(&cut); /* as if the process had ended */
	other.id++;
	assert_int_equal(state_dir_resume(&opened, path, &other, kept, &reason), ERR_NOT_FOUND);
	assert_int_equal(entries(path), 4);
	assert_int_equal(state_dir_resume(&opened, path, &identity, kept, &reason), OK);
	assert_int_equal(entries(path), 2); /* identity.new, key */
	assert_int_equal(opened.identity.id, identity.id);
	assert_int_equal(state_dir_finish(&opened, &reason), OK);
	state_dir_close(&opened);
	assert_int_equal(state_dir_resume(&opened, path, &identity, kept, &reason), ERR_NOT_FOUND);
}

/* Rule: a command does not empty a directory that another command finishes
 * between its first look and its lock. */
TEST(state_dir_create__finished_meanwhile__state_stays, FIXTURE)
{
	static const char *const kept[] = { NULL };
	struct identity identity = some_identity();
	struct state_dir first, second;

	for (int is_join = 0; is_join <= 1; is_join++) {
		assert_int_equal(state_dir_create(&first, path, &identity, &reason), OK);
		make_file("store");
		rival = &first;
		assert_int_equal(is_join ?
			state_dir_resume(&second, path, &identity, kept, &reason) :
			state_dir_create(&second, path, &identity, &reason),
		    ERR_EXISTS);
		assert_int_equal(entries(path), 2); /* identity, store */
		assert_int_equal(state_dir_open(&second, path, "r1", &reason), OK);
		state_dir_discard(&second);
	}
}

static bool is_overtaken; /* a whole other command runs before the next mkdir */

int
mkdir(const char *name, mode_t mode)
{
	if (is_overtaken) {
		const struct identity identity = some_identity();
		struct state_dir other;
		is_overtaken = false;
		assert_int_equal(state_dir_create(&other, path, &identity, &reason), OK);
		make_file("store");
		assert_int_equal(state_dir_finish(&other, &reason), OK);
		state_dir_close(&other);
	}
	return mkdirat(AT_FDCWD, name, mode);
}

/* Rule: that also holds if the directory was missing at the first look. */
TEST(state_dir_create__made_meanwhile__state_stays, FIXTURE)
{
	const struct identity identity = some_identity();
	struct state_dir late;

	is_overtaken = true;
	assert_int_equal(state_dir_create(&late, path, &identity, &reason), ERR_EXISTS);
	assert_int_equal(entries(path), 2); /* identity, store */
}

/* Rule: discard leaves an empty directory, which can be used again. */
TEST(state_dir_discard__made__empty, FIXTURE)
{
	struct identity identity = some_identity();
	struct state_dir cut;

	assert_int_equal(state_dir_create(&cut, path, &identity, &reason), OK);
	state_dir_discard(&cut);
	assert_int_equal(entries(path), 0);
	make();
}

/* Rule: the identity has to be that of the registrar in the configuration. */
TEST(state_dir_open__other_registrar__foreign, FIXTURE)
{
	struct state_dir opened;

	make();
	assert_int_equal(state_dir_open(&opened, path, "r2", &reason), ERR_NOT_OURS);
	assert_non_null(strstr(reason.text, "'r1'"));
}

/* E4: a changed byte anywhere in the identity is noticed. */
TEST(state_dir_open__any_byte_changed__refused, FIXTURE)
{
	struct state_dir opened;
	char text[2048];

	make();
	size_t len = read_identity(text, sizeof text);
	for (size_t i = 0; i < len; i++) {
		text[i] ^= 1;
		write_identity(text, len);
		assert_int_not_equal(state_dir_open(&opened, path, "r1", &reason), OK);
		text[i] ^= 1;
	}
	for (size_t i = 0; i < len; i++) {
		write_identity(text, i);
		assert_int_not_equal(state_dir_open(&opened, path, "r1", &reason), OK);
	}
	write_identity(text, len);
	assert_int_equal(state_dir_open(&opened, path, "r1", &reason), OK);
	state_dir_close(&opened);
}

/* Rule: a newer version is named, whatever else the file holds. A flipped bit
 * is not taken for one. */
TEST(state_dir_open__other_format__refused, FIXTURE)
{
	char text[] = "e164d state 99\nwhatever\ncheck 74fd786bb694fa1a\n";
	struct state_dir opened;

	make();
	write_identity(text, sizeof text - 1);
	assert_int_equal(state_dir_open(&opened, path, "r1", &reason), ERR_NEWER);
	assert_non_null(strstr(reason.text, "identity needs cluster version 99, but"));
	*strchr(text, '9') ^= 1;
	write_identity(text, sizeof text - 1);
	assert_int_equal(state_dir_open(&opened, path, "r1", &reason), ERR_CORRUPT);
}

/* Rule: the ballast file exists after it was made, and not after it was
 * dropped. */
TEST(state_dir_make_ballast__asked_and_dropped__there_and_gone, FIXTURE)
{
	struct state_dir opened;
	char file[STATE_FILE_MAX];

	make();
	assert_int_equal(state_dir_open(&opened, path, "r1", &reason), OK);
	assert_true(state_dir_make_ballast(&opened, 1 << 20));
	state_dir_file(file, &opened, "ballast");
	assert_int_equal(access(file, F_OK), 0);
	state_dir_drop_ballast(&opened);
	assert_int_equal(access(file, F_OK), -1);
	state_dir_close(&opened);
}

/* Rule: the ballast takes its space even where posix_fallocate reserves none, and zeroes would be
 * compressed away. A sparse ballast from an earlier start is replaced. */
TEST(state_dir_make_ballast__sparse_files__filled, FIXTURE)
{
	enum { LEN = (1 << 20) + 3 };
	static uint8_t data[LEN];
	struct state_dir opened;
	char file[STATE_FILE_MAX];
	struct stat info;
	size_t len = 0;

	make();
	assert_int_equal(state_dir_open(&opened, path, "r1", &reason), OK);
	state_dir_file(file, &opened, "ballast");
	is_sparse = true;
	for (int round = 0; round < 2; round++) {
		size_t n_zeroes = 0;
		assert_true(state_dir_make_ballast(&opened, LEN));
		assert_int_equal(file_load(file, data, LEN, &len, &reason), OK);
		assert_int_equal(len, LEN);
		for (size_t i = 0; i < LEN; i++)
			n_zeroes += data[i] == 0;
		assert_true(n_zeroes < LEN / 100);
		assert_int_equal(truncate(file, 0), 0);
		assert_int_equal(truncate(file, LEN), 0);
	}
	/* OpenZFS counts written blocks some seconds late. Such a ballast is not written again. */
	const int fd = open(file, O_WRONLY);
	assert_int_equal(pwrite(fd, "x", 1, LEN - 1), 1);
	assert_int_equal(fstat(fd, &info), 0);
	assert_true(info.st_blocks * 512 < LEN);
	close(fd);
	assert_true(state_dir_make_ballast(&opened, LEN));
	assert_int_equal(file_load(file, data, LEN, &len, &reason), OK);
	assert_memory_equal(data + LEN - 4, "\0\0\0x", 4);
	state_dir_close(&opened);
}

/* E8: the note of lost promises is there at each later start. */
TEST(state_dir_mark_lost__opened_again__noted, FIXTURE)
{
	struct state_dir opened;

	make();
	assert_int_equal(state_dir_open(&opened, path, "r1", &reason), OK);
	assert_string_equal(opened.identity.lost_vote_reason, "");
	state_dir_mark_lost(&opened, "others remember more");
	state_dir_close(&opened);
	assert_int_equal(state_dir_open(&opened, path, "r1", &reason), OK);
	assert_string_equal(opened.identity.lost_vote_reason, "others remember more");
	state_dir_close(&opened);
}

TEST_MAIN(NULL, NULL)

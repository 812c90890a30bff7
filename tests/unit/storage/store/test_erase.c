/*
 * Erasure: deleted data cannot be recovered from the store's files, even with
 * the keys that are there, and live data survive.
 */
#include "unit/unit.h"

#include "dns/rdata.h"
#include "storage/store/internal.h"
#include "unit/temp_dir.h"

#include <dirent.h>
#include <fcntl.h>
#include <stdlib.h>
#include <sys/wait.h>
#include <unistd.h>

enum {
	NAMES = 9000,    /* more than an erasure takes at once */
	MARK_LEN = 8,    /* bytes */
	MARK_WITHIN = 64 /* bytes from the start of a value */
};

static const char former[] = "FORMERLY";
static const char current[] = "STAYSPUT";

struct fixture {
	struct temp_dir dir;
	char path[2 * TEMP_PATH_MAX]; /* of the store */
	struct store *store;
	struct arena arena;
	struct reason reason;
	struct store_position at;
	unsigned n_steps; /* until the erasure is interrupted */
	unsigned n_names;
	bool changes_children; /* of the names, which sort between them */
};

static void
on_fatal(void *arg, const char *why)
{
	(void)arg;
	fprintf(stderr, "fatal: %s\n", why);
	_exit(9);
}

static enum status
refuse_removal(void *arg, bool is_corrupt, const char *why, struct reason *reason)
{
	(void)arg;
	(void)is_corrupt;
	reason_set(reason, "%s", why);
	return ERR_STATE_LOST;
}

static enum status
open_it(struct fixture *f)
{
	const struct store_config config = { .directory = f->path,
		.cache_len = 256 * 1024,
		.remove = refuse_removal,
		.fatal = on_fatal };

	enum status status = store_open(&f->store, &config, &f->reason);
	if (status == OK)
		f->at = store_position(f->store);
	return status;
}

static void
close_it(struct fixture *f)
{
	if (f->store != NULL)
		store_close(f->store);
	f->store = NULL;
}

static int
set_up(void **state)
{
	static struct fixture f;

	f = (struct fixture){ .store = NULL };
	temp_dir_make(&f.dir);
	temp_dir_file(f.path, &f.dir, "store");
	arena_init(&f.arena);
	*state = &f;
	return sec_init() == OK && open_it(&f) == OK ? 0 : -1;
}

static int
tear_down(void **state)
{
	struct fixture *f = *state;

	close_it(f);
	arena_fini(&f->arena);
	temp_dir_remove(&f->dir);
	return 0;
}

#define FIXTURE set_up, tear_down, struct fixture *f

/* A TXT record. @param mark NULL: no record. */
static struct blob
txt(struct fixture *f, const char *mark)
{
	uint8_t rdata[1 + MARK_LEN] = { MARK_LEN };
	struct record record = { .type = TYPE_TXT, .rdata = { rdata, sizeof rdata } };
	struct blob out = { NULL, 0 };

	if (mark != NULL) {
		memcpy(rdata + 1, mark, MARK_LEN);
		assert_int_equal(rrsets_build(&f->arena, &out, &record, 1), OK);
	}
	return out;
}

/* Write a slot that changes n names. Its changeset is the new mark, which is
 * too short for compression to hide it. */
static void
change(struct fixture *f, unsigned first, unsigned n, const char *before, const char *after)
{
	struct name_change *all = arena_alloc(&f->arena, n * sizeof *all);

	for (unsigned i = 0; i < n; i++) {
		struct owner owner = { 0 };
		char label[16];
		snprintf(label, sizeof label, "n%u", first + i);
		assert_int_equal(owner_push(&owner, label, strlen(label)), OK);
		if (f->changes_children)
			assert_int_equal(owner_push(&owner, "c", 1), OK);
		all[i] = (struct name_change){
			.owner = arena_copy_blob(&f->arena, owner_blob(&owner)),
			.removed = txt(f, before),
			.added = txt(f, after),
		};
	}
	f->at.slot++;
	f->at.time_ms += 24 * 3600 * 1000; /* a row of its own */
	store_submit(f->store, &f->at, blob_of_text(after != NULL ? after : before),
	    &(struct transaction){ .changes = all, .n_changes = n }, 1);
	store_wait(f->store, f->at.slot);
}

/* Add names, replace their records, and expire the first changeset. */
static void
leave_residue(struct fixture *f, unsigned n)
{
	change(f, f->n_names, n, NULL, former);
	change(f, f->n_names, n, former, current);
	f->n_names += n;
	assert_int_equal(store_expire(f->store, f->at.slot - 1, 0, &f->reason), OK);
}

/* Search as an examiner would: try to decrypt at every offset. */
static bool
reveals(const struct cipher *cipher, const uint8_t *data, size_t len)
{
	for (size_t i = 0; i + MARK_WITHIN <= len; i++) {
		uint8_t value[MARK_WITHIN];
		struct blob plain;
		if (data[i] < CIPHER_TAG_MIN)
			continue;
		memcpy(value, data + i, sizeof value);
		if (cipher_decrypt(cipher, value, sizeof value, &plain) &&
		    memmem(plain.data, plain.len, former, MARK_LEN) != NULL)
			return true;
	}
	return memmem(data, len, former, MARK_LEN) != NULL;
}

static bool
is_recoverable(struct fixture *f)
{
	static uint8_t data[2 * STORE_LOG_FILE];
	DIR *directory = opendir(f->path);
	struct cipher cipher;
	bool is_found = false;

	assert_non_null(directory);
	assert_int_equal(cipher_load(&cipher, f->path, &f->reason), OK);
	/* a tag is no secret, so try the key on older values too */
	if (cipher.previous.tag == 0) {
		cipher.previous = cipher.current;
		cipher.previous.tag--;
	}
	for (struct dirent *e; (e = readdir(directory)) != NULL;) {
		int fd = openat(dirfd(directory), e->d_name, O_RDONLY);
		ssize_t len = read(fd, data, sizeof data);
		assert_true(len < (ssize_t)sizeof data);
		is_found |= len > 0 && reveals(&cipher, data, (size_t)len);
		close(fd);
	}
	closedir(directory);
	return is_found;
}

static enum status
count_node(void *arg, struct blob owner, const struct node *node)
{
	(void)owner;
	assert_non_null(memmem(node->rrsets.data, node->rrsets.len, current, MARK_LEN));
	++*(unsigned *)arg;
	return OK;
}

/* Reopen the store, and read all records and changesets. */
static void
expect_intact(struct fixture *f)
{
	struct blob value;
	unsigned n = 0;

	close_it(f);
	assert_int_equal(open_it(f), OK);
	assert_int_equal(store_load(f->store, count_node, &n, &f->reason), OK);
	assert_int_equal(n, f->n_names);
	assert_int_equal(store_verify(f->store, NULL, NULL, &f->reason), OK);
	assert_true(store_first_slot(f->store) <= f->at.slot);
	for (uint64_t i = store_first_slot(f->store); i <= f->at.slot; i++) {
		assert_int_equal(store_changeset(f->store, i, &f->arena, &value), OK);
		assert_true(blob_equal(value, blob_of_text(current)));
	}
}

static bool
write_meanwhile(void *arg)
{
	struct fixture *f = arg;

	change(f, f->n_names, 300, NULL, current);
	f->n_names += 300;
	return false;
}

static void
expect_erasure(struct fixture *f)
{
	assert_true(is_recoverable(f));
	assert_int_equal(store_secure_erase(f->store, write_meanwhile, f, &f->reason), OK);
	assert_false(is_recoverable(f));
	expect_intact(f);
}

/* Rule: an erasure takes what was deleted and nothing else, while changes
 * continue. */
TEST(store_secure_erase__while_it_is_written__no_remains, FIXTURE)
{
	leave_residue(f, NAMES);
	expect_erasure(f);
}

static bool
split_rows_at_step(void *arg)
{
	struct fixture *f = arg;

	if (f->n_steps-- == 0) {
		f->changes_children = true;
		change(f, 0, f->n_names, NULL, current);
		f->n_names *= 2;
	}
	return false;
}

/* Rule: no node keeps the old key because it has moved to another row. */
TEST(store_secure_erase__next_row_is_split__nothing_lost, FIXTURE)
{
	leave_residue(f, 2 * NAMES);
	f->n_steps = 1;
	assert_int_equal(store_secure_erase(f->store, split_rows_at_step, f, &f->reason), OK);
	expect_intact(f);
}

static bool
die_at_step(void *arg)
{
	struct fixture *f = arg;

	if (f->n_steps-- == 0)
		_exit(2);
	return false;
}

/* Rule: a kill at any step loses nothing. The next erasure also takes what was
 * deleted in between. */
TEST(store_secure_erase__killed__nothing_lost, FIXTURE)
{
	int wait_status = -1;

	leave_residue(f, NAMES);
	for (f->n_steps = 0; wait_status != 0; f->n_steps++) {
		close_it(f);
		const pid_t pid = fork();
		if (pid == 0)
			_exit(open_it(f) != OK ||
			    store_secure_erase(f->store, die_at_step, f, &f->reason) != OK);
		assert_int_equal(waitpid(pid, &wait_status, 0), pid);
		assert_true(wait_status == 0 || WEXITSTATUS(wait_status) == 2);
		expect_intact(f);
		leave_residue(f, 10);
		expect_erasure(f);
	}
	assert_true(f->n_steps > 3);
}

static void
run_in_store(struct fixture *f, const char *command)
{
	char line[sizeof f->path + 256];

	snprintf(line, sizeof line, "cd %s && %s", f->path, command);
	assert_int_equal(system(line), 0);
}

/* Rule: the store opens only with its own keys, and a failed attempt does not
 * replace them. */
TEST(store_open__wrong_keys__refused, FIXTURE)
{
	static const char *const faults[] = { "cp ../stale KEYS", "truncate -s 97 KEYS", "rm KEYS",
		"cp ../good KEYS && mv meta.db .." };

	leave_residue(f, 10);
	run_in_store(f, "cp KEYS ../stale");
	expect_erasure(f);
	close_it(f);
	run_in_store(f, "cp KEYS ../good");
	for (size_t i = 0; i < sizeof faults / sizeof faults[0]; i++) {
		run_in_store(f, faults[i]);
		assert_int_equal(open_it(f), ERR_STATE_LOST);
	}
	run_in_store(f, "cmp KEYS ../good");
}

/* Rule: a scrub finds damaged keys, a damaged first page, a lost sector and a
 * truncated file, and keeps no file open. */
TEST(store_verify__damage__found, FIXTURE)
{
	static const char *const faults[] = {
		"dd status=none conv=notrunc if=FORMAT of=KEYS",
		"dd status=none conv=notrunc if=FORMAT of=time.db bs=200 seek=1",
		"dd status=none conv=notrunc if=FORMAT of=time.db seek=9",
		("dd status=none conv=notrunc if=/dev/zero of=time.db seek=8 count=1"),
		"truncate --size=4096 time.db",
	};

	leave_residue(f, 10);
	expect_intact(f);
	run_in_store(f, "cp KEYS time.db ..");
	const int lowest_fd = dup(STDERR_FILENO);
	close(lowest_fd);
	for (size_t i = 0; i < sizeof faults / sizeof faults[0]; i++) {
		run_in_store(f, faults[i]);
		assert_int_equal(store_verify(f->store, NULL, NULL, &f->reason), ERR_CORRUPT);
		run_in_store(f, "cp ../KEYS ../time.db .");
		assert_int_equal(store_verify(f->store, NULL, NULL, &f->reason), OK);
	}
	assert_int_equal(fcntl(lowest_fd + 4, F_GETFD), -1);
}

/* Rule: a file that shrinks ahead of its cached meta page does not count as truncated. */
TEST(store_verify__pages_are_freed__intact, FIXTURE)
{
	leave_residue(f, NAMES);
	expect_intact(f);
	for (unsigned i = NAMES; i >= 100; i -= 100)
		change(f, i - 100, 100, current, NULL);
	assert_int_equal(store_expire(f->store, f->at.slot - 1, 0, &f->reason), OK);
	assert_int_equal(store_verify(f->store, NULL, NULL, &f->reason), OK);
}

TEST_MAIN(NULL, NULL)

/*
 * replica/trim, storage/rebuild: old slots leave the journal and the store,
 * neither early nor late, and the store can still be rebuilt.
 */
#include "unit/replica/fixture.h"

#include "storage/snapshot_file.h"
#include "base/check.h"
#include "base/sys/duration.h"
#include "base/sys/file.h"
#include "replica/internal.h"
#include "replica/trim.h"
#include "thorough.h"

#include <fcntl.h>
#include <signal.h>
#include <stdlib.h>
#include <sys/wait.h>

enum {
	SEGMENT_LEN = 4 * 1024 * 1024,
	NAMES = 24, /* of 900 KB each: the first segment and four more */
};

#define MINUTE UINT64_C(60000)
#define DAY (1440 * MINUTE)

static _Atomic uint64_t now_ms;
static _Thread_local unsigned kill_in; /* kill points; 0: never */
static uint64_t extra_len;             /* of the changesets, pretended */
static bool is_disk_full;
static unsigned n_erased;
static struct trim trim;

static void
kill_point(void)
{
	if (kill_in > 0 && --kill_in == 0)
		raise(SIGKILL);
}

uint64_t __wrap_clock_wall_ms(void);
bool __wrap_space_is_enough(const struct store *store);
__typeof__(rename) __real_rename, __wrap_rename;
__typeof__(unlink) __real_unlink, __wrap_unlink;
__typeof__(store_secure_erase) __real_store_secure_erase, __wrap_store_secure_erase;
__typeof__(store_changes_len) __real_store_changes_len, __wrap_store_changes_len;

uint64_t
__wrap_clock_wall_ms(void)
{
	return now_ms;
}

bool
__wrap_space_is_enough(const struct store *store)
{
	(void)store;
	return !is_disk_full;
}

int
__wrap_rename(const char *from, const char *to)
{
	kill_point();
	return __real_rename(from, to);
}

int
__wrap_unlink(const char *path)
{
	if (access(path, F_OK) == 0)
		kill_point();
	return __real_unlink(path);
}

enum status
__wrap_store_secure_erase(
    struct store *store, bool (*should_stop)(void *arg), void *arg, struct reason *why)
{
	kill_point();
	n_erased++;
	return __real_store_secure_erase(store, should_stop, arg, why);
}

uint64_t
__wrap_store_changes_len(struct store *store)
{
	const uint64_t extra = extra_len;

	extra_len = 0;
	return __real_store_changes_len(store) + extra;
}

static int
setup(void **state)
{
	(void)state;
	now_ms = 20000 * DAY;
	n_erased = 0;
	is_disk_full = false;
	fixture_make(1);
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

static bool
never_ends(void *arg)
{
	(void)arg;
	return false;
}

static struct engine *
open_engine(void)
{
	struct engine_config config = fixture_config();

	config.segment_len = SEGMENT_LEN;
	trim = (struct trim){ .engine = fixture_open(&config),
		.journal_bytes = 1 << 30,
		.retention_bytes = 1 << 30,
		.retention_ms = 100 * DAY,
		.should_stop = never_ends };
	return trim.engine;
}

static void
add_much(struct engine *engine, unsigned number)
{
	char name[16];

	snprintf(name, sizeof name, "n%u", number);
	fixture_add_long(engine, name, LONG_RECORDS_MAX);
}

/* Add a slot after some time. */
static void
add_after(uint64_t delay_ms, const char *name)
{
	struct store *store = engine_store(trim.engine);

	now_ms += delay_ms;
	fixture_add(trim.engine, name, 1, 250);
	store_wait(store, store_last_slot(store));
}

/* Do all that is due after some time. @return the first slot. */
static uint64_t
trim_after(uint64_t delay_ms)
{
	enum status status;

	now_ms += delay_ms;
	do {
		if (trim.is_waiting) {
			engine_run(trim.engine);
			(void)trim_on_tick(trim.engine);
			duration_sleep(1); /* a worker makes the next segment */
		}
		trim.engine->clock_ms = now_ms;
		status = trim_step(&trim, &reason);
		if (status == OK)
			kill_point();
		else if (status != ERR_NOT_FOUND)
			fail_msg("%s: %s", status_text(status), reason.text);
	} while (status == OK || trim.is_waiting);
	return trim_first_slot(trim.engine);
}

static char *
state_file(char out[STATE_FILE_MAX], const char *name)
{
	snprintf(out, STATE_FILE_MAX, "%s/%s", conf.state, name);
	return out;
}

/* Do as after a failed write of the last process. */
static void
break_store(void)
{
	char path[STATE_FILE_MAX];

	int fd = open(state_file(path, "store/BROKEN"), O_WRONLY | O_CREAT, 0600);
	assert_true(fd >= 0);
	close(fd);
}

/* Rule: a snapshot replaces old segments. A store that breaks then is rebuilt
 * with the same digest and all changesets. */
TEST(trim_step__long_journal__store_made_again, FIXTURE)
{
	char path[STATE_FILE_MAX];
	struct engine_status before;
	struct engine_status after;
	struct snapshot_header header;

	SLOW_TEST();
	struct engine *engine = open_engine();
	for (unsigned i = 0; i < NAMES; i++)
		add_much(engine, i);
	store_wait(engine_store(engine), 1 + NAMES);
	trim.journal_bytes = 0;
	trim.retention_bytes = 0;
	/* a request of the last hour may be repeated */
	assert_int_equal(trim_after(0), 1);
	assert_int_equal(access(state_file(path, "journal/00000001.seg"), F_OK), -1);
	assert_int_equal(
	    snapshot_file_read_header(&header, state_file(path, "snapshot"), &reason), OK);
	assert_int_equal(header.at.slot, 1 + NAMES);
	add_much(engine, NAMES);
	engine_status(engine, &before);
	engine_close(engine);
	break_store();
	engine = open_engine();
	engine_status(engine, &after);
	assert_int_equal(after.slot_applied, before.slot_applied);
	assert_true(digest_equal(&after.digest, &before.digest));
	assert_int_equal(trim_first_slot(engine), 1);
	engine_close(engine);
}

/* No file has a slot up to this one, and the store has the next. */
static void
expect_purged(uint64_t slot)
{
	char path[STATE_FILE_MAX];
	struct journal_extent extent;
	struct snapshot_header header;

	assert_int_equal(store_first_slot(engine_store(trim.engine)), slot + 1);
	journal_extent(engine_journal(trim.engine), 0, &extent);
	assert_true(extent.after_slot >= slot);
	assert_int_equal(
	    snapshot_file_read_header(&header, state_file(path, "snapshot"), &reason), OK);
	assert_int_equal(header.first_retained, slot + 1);
	assert_true(file_is_missing(state_file(path, "snapshot.new")));
	assert_true(file_is_missing(state_file(path, "image")));
}

/* Purge in a process that is killed at its nth point. @return it was. */
static bool
purge_until_killed(unsigned n)
{
	int how = 0;

	const pid_t child = fork();
	if (child == 0) {
		struct engine *engine = open_engine();
		add_after(0, "old");
		ensure(trim_write_snapshot(&trim, &reason) == OK);
		add_after(50 * DAY, "young");
		zone_cache_write(&engine->zone_cache);
		ensure(engine->zone_cache.slot == 3);
		kill_in = n;
		_exit(trim_after(51 * DAY) != 3);
	}
	assert_int_equal(waitpid(child, &how, 0), child);
	assert_true(how == 0 || WTERMSIG(how) == SIGKILL);
	now_ms += 101 * DAY;
	return how != 0;
}

/* Rule: wherever a purge is killed, the next process completes it, even if the
 * store is lost. The first slot rises only then. */
TEST(trim_step__killed_at_each_point__purge_completes, FIXTURE)
{
	unsigned n = 0;

	/* The everyday run tries every third case, which still has both kinds of restart. */
	for (bool is_killed = true; is_killed; n += is_thorough() ? 1 : 3) {
		is_killed = purge_until_killed(1 + n / 2);
		if (n % 2 == 1)
			break_store();
		struct engine *engine = open_engine();
		/* no purge begins while the store writes expired slots */
		if (engine->purge.first_slot == 0)
			store_wait(engine_store(engine), 3);
		const bool has_ended = trim_first_slot(engine) != 1;
		if (has_ended)
			expect_purged(2);
		assert_int_equal(trim_after(0), 3);
		assert_int_equal(n_erased, !has_ended);
		expect_purged(2);
		assert_int_equal(engine->machine.at.slot, 3);
		engine_close(engine);
		teardown(NULL);
		setup(NULL);
	}
	assert_true(n / 2 >= 10);
}

/* Rule: a slot expires after the retention period, within another quarter. A
 * row that also has a young slot stays, and causes no further purge. */
TEST(trim_step__row_beyond_the_limit__waits, FIXTURE)
{
	open_engine();
	add_after(DAY, "a");
	add_after(2 * MINUTE, "b"); /* in the same row */
	add_after(50 * DAY, "c");
	assert_int_equal(trim_after(49 * DAY - 3 * MINUTE), 1);
	assert_int_equal(n_erased, 0);
	assert_int_equal(trim_after(DAY + 2 * MINUTE), 2);
	assert_int_equal(trim_after(DAY), 2);
	assert_int_equal(n_erased, 1);
	assert_int_equal(trim_after(19 * DAY), 4);
	expect_purged(3);
	assert_int_equal(trim_after(25 * DAY), 4);
	assert_int_equal(n_erased, 2);
	engine_close(trim.engine);
}

/* Rule: what the size limit has deleted is purged when it would have expired. */
TEST(trim_step__deleted_by_size__purged_in_time, FIXTURE)
{
	open_engine();
	trim.retention_bytes = 0;
	add_after(50 * DAY, "a");
	assert_int_equal(trim_after(0), 2);
	assert_int_equal(trim_after(51 * DAY), 2);
	assert_int_equal(n_erased, 1);
	expect_purged(1);
	engine_close(trim.engine);
}

/* Rule: on a full disk, expiry does not block, and segments still go. */
TEST(trim_step__full_disk__only_prunes, FIXTURE)
{
	struct engine *engine = open_engine();
	for (unsigned i = 0; i < NAMES / 2; i++)
		add_much(engine, i);
	add_after(DAY, "a");
	assert_int_equal(trim_write_snapshot(&trim, &reason), OK);
	trim.retention_bytes = 0;
	is_disk_full = true;
	assert_int_equal(trim_step(&trim, &reason), ERR_FULL);
	trim.journal_bytes = 0;
	assert_int_equal(trim_step(&trim, &reason), OK);
	assert_int_equal(trim_first_slot(engine), 1);
	is_disk_full = false;
	assert_int_equal(trim_after(0), 2 + NAMES / 2);
	engine_close(engine);
}

/* Rule: a hold suspends the size limit for its slots, until it lapses or the
 * changesets have grown too much. */
TEST(trim_hold__size_limit__bounded, FIXTURE)
{
	struct engine *engine = open_engine();
	trim.retention_bytes = 0;
	add_after(DAY, "a");
	add_after(DAY, "b");
	add_after(DAY, "c");
	trim_hold(engine, 1);
	trim_hold(engine, 3);
	assert_int_equal(trim_after(59 * MINUTE), 2);
	trim_hold(engine, 2);
	assert_int_equal(trim_after(MINUTE), 3);
	extra_len = 1 << 30;
	assert_int_equal(trim_after(0), 4);
	add_after(DAY, "d");
	trim_hold(engine, 0);
	assert_int_equal(trim_after(0), 4);
	engine_close(engine);
}

/* Rule: a peer that never stops fetching delays a purge by a twentieth of the
 * retention period. */
TEST(trim_hold__renewed_forever__purge_only_delayed, FIXTURE)
{
	struct engine *engine = open_engine();
	add_after(101 * DAY, "a");
	for (int day = 0; day <= 5; day++, now_ms += DAY) {
		trim_hold(engine, 0);
		assert_int_equal(trim_after(0), day < 5 ? 1 : 2);
	}
	engine_close(engine);
}

TEST_MAIN(NULL, NULL)

/*
 * storage/rebuild: a start checks that the journal reaches back to the snapshot
 * (J6). Each test begins with several segments and no snapshot. The directory
 * "old" is the store as it was at slot 1.
 */
#include "unit/replica/fixture.h"

#include "base/sys/log.h"
#include "replica/trim.h"
#include "storage/state_dir.h"

#include <sched.h>

enum { LAST = 5 }; /* slot */

static unsigned n_reported;

void __wrap_log_reason(enum log_id id, const char *text);

void
__wrap_log_reason(enum log_id id, const char *text)
{
	(void)text;
	if (id == LOG_CORRUPTION_FOUND)
		n_reported++;
}

static char *
state_file(char out[STATE_FILE_MAX], const char *name)
{
	snprintf(out, STATE_FILE_MAX, "%s/%s", conf.state, name);
	return out;
}

static void
move(const char *from, const char *to)
{
	char a[STATE_FILE_MAX];
	char b[STATE_FILE_MAX];

	assert_int_equal(rename(state_file(a, from), state_file(b, to)), 0);
}

static bool
never_stop(void *arg)
{
	(void)arg;
	return false;
}

static enum status
never_remove(void *arg, bool is_corrupt, const char *why, struct reason *out)
{
	(void)arg;
	(void)is_corrupt;
	reason_set(out, "%s", why);
	return ERR_CORRUPT;
}

/* Start, expect all slots, and let trim do what is due. */
static void
run_once(void)
{
	const struct engine_config config = fixture_config();
	struct trim trim = { .engine = fixture_open(&config), .should_stop = never_stop };

	assert_int_equal(store_last_slot(engine_store(trim.engine)), LAST);
	while (trim_step(&trim, &reason) == OK)
		continue;
	engine_close(trim.engine);
}

static int
setup(void **state)
{
	(void)state;
	fixture_make(1);
	move("store", "old");
	conf.segment_bytes = 128 * 1024;
	const struct engine_config config = fixture_config();
	struct engine *engine = fixture_open(&config);
	for (uint32_t slot = 2; slot <= LAST; slot++) {
		const char name[] = { (char)('a' + slot), '\0' };
		fixture_add_long(engine, name, 1);
		while (journal_end_segment(engine_journal(engine), slot - 1, &reason) == ERR_BUSY)
			sched_yield();
	}
	engine_close(engine);
	n_reported = 0;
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

/* Rule: if the store has the missing slots, the loss is reported, and a new
 * snapshot repairs it. */
TEST(rebuild_store__oldest_segment_lost__reported_and_repaired, FIXTURE)
{
	move("journal/00000001.seg", "lost");
	run_once();
	assert_int_equal(n_reported, 1);
	move("store", "gone");
	run_once();
	run_once();
	assert_int_equal(n_reported, 1);
}

/* Rule: a store that ends before the journal is replaced only from a snapshot.
 * Without one the start is refused, and the store stays. */
TEST(rebuild_store__old_store_and_no_snapshot__store_kept, FIXTURE)
{
	const struct engine_config config = fixture_config();
	char path[STATE_FILE_MAX];
	const struct store_config store_config = {
		.directory = state_file(path, "store"), .remove = never_remove, .fatal = on_fatal
	};
	struct engine *engine = NULL;
	struct store *store = NULL;

	run_once();
	move("store", "new");
	move("old", "store");
	move("snapshot", "lost");
	assert_int_equal(engine_open(&engine, &config, &reason), ERR_STATE_LOST);
	assert_int_equal(store_open(&store, &store_config, &reason), OK);
	assert_int_equal(store_position(store).slot, 1);
	store_close(store);
	move("lost", "snapshot");
	run_once();
}

TEST_MAIN(NULL, NULL)

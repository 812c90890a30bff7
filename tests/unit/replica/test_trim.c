/*
 * replica/trim, storage/rebuild: old slots leave the journal's directory, and
 * the store can still be rebuilt.
 */
#include "unit/replica/home.h"

#include "storage/snapshot_file.h"
#include "replica/trim.h"

#include <fcntl.h>
#include <stdlib.h>

enum {
	SEGMENT_LEN = 4 * 1024 * 1024,
	NAMES = 24, /* of 900 KB each: the first segment and four more */
};

static int
setup(void **state)
{
	(void)state;
	home_make(1);
	return 0;
}

static int
teardown(void **state)
{
	(void)state;
	temp_dir_remove(&dir);
	return 0;
}

static struct engine *
open_engine(void)
{
	struct engine_config config = home_config();

	config.segment_len = SEGMENT_LEN;
	return home_open(&config);
}

static void
add_much(struct engine *engine, unsigned number)
{
	char name[16];

	snprintf(name, sizeof name, "n%u", number);
	home_add_long(engine, name, LONG_MAX);
}

static bool
never_ends(void *arg)
{
	(void)arg;
	return false;
}

static enum status
changeset(void *arg, uint64_t slot, struct arena *arena, struct blob *value)
{
	return journal_read(engine_journal(arg), slot, arena, value);
}

static void
trim_all(struct engine *engine)
{
	const struct xfr_source history = { .arg = engine,
		.changeset = changeset };
	struct trim trim = {
		.engine = engine, .history = &history, .should_stop = never_ends
	};
	enum status status = OK;

	while (status == OK)
		status = trim_step(&trim, &reason);
	if (status != ERR_NOT_FOUND)
		fail_msg("%s: %s", status_text(status), reason.text);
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

	int fd = open(state_file(path, "store/BROKEN"), O_WRONLY | O_CREAT,
	    0600);
	assert_true(fd >= 0);
	close(fd);
}

/* Rule: trimmed slots are in the archive, and a snapshot eventually replaces
 * them. A store that breaks then is rebuilt with the same digest. */
static void
trim_step__long_journal__store_made_again(void **state)
{
	char path[STATE_FILE_MAX];
	struct engine_status before;
	struct engine_status after;
	struct journal_extent extent;
	struct snapshot_header header;

	(void)state;
	struct engine *engine = open_engine();
	for (unsigned i = 0; i < NAMES; i++)
		add_much(engine, i);
	store_wait(engine_store(engine), 1 + NAMES);
	trim_all(engine);
	journal_extent(engine_journal(engine), 0, &extent);
	assert_true(extent.archived_len > 0);
	/* a signed request of the last minutes may be repeated */
	assert_int_equal(extent.first_slot, 1);
	assert_int_equal(access(state_file(path, "journal/00000001.seg"), F_OK),
	    -1);
	assert_int_equal(snapshot_file_read_header(&header,
			     state_file(path, "snapshot"), &reason),
	    OK);
	assert_int_equal(header.at.slot, 1 + NAMES);
	add_much(engine, NAMES);
	engine_status(engine, &before);
	engine_close(engine);
	for (int i = 0; i < 2; i++) {
		break_store();
		engine = open_engine();
		engine_status(engine, &after);
		assert_int_equal(after.slot_applied, before.slot_applied);
		assert_true(digest_equal(&after.digest, &before.digest));
		engine_close(engine);
		/* the second time from the archive alone */
		(void)unlink(state_file(path, "snapshot"));
	}
	/* nor does a corrupt snapshot stand in the way of a missing store */
	fclose(fopen(state_file(path, "snapshot"), "w"));
	char moved[STATE_FILE_MAX];
	assert_int_equal(rename(state_file(path, "store"),
			     state_file(moved, "moved")),
	    0);
	engine = open_engine();
	engine_status(engine, &after);
	assert_true(digest_equal(&after.digest, &before.digest));
	engine_close(engine);
}

int
main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_setup_teardown(
		    trim_step__long_journal__store_made_again, setup, teardown),
	};

	return cmocka_run_group_tests_name("replica/trim", tests, NULL, NULL);
}

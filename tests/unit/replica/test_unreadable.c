/* replica/batch: a request that needs a record which this build cannot decode. */
#include "unit/replica/fixture.h"

#include "model/slot_gap.h"
#include "replica/setup/offline.h"

static bool are_gaps_readable = true;

bool __wrap_private_records_are_readable(struct blob owner, struct blob rrsets);

bool
__wrap_private_records_are_readable(struct blob owner, struct blob rrsets)
{
	(void)rrsets;
	return are_gaps_readable || !blob_equal(owner, slot_gap_owner);
}

static enum status
add_gap(struct engine *engine, struct slot_gap gap)
{
	struct submission submission = { .status = OK };

	arena_init(&submission.arena);
	const struct request_rr change = slot_gap_change(&submission.arena, gap);
	submission.request = (struct request){ .changes = &change, .n_changes = 1 };
	const enum status status = offline_decide_own(engine, &submission, &reason);
	arena_fini(&submission.arena);
	return status;
}

/* Rule: that request fails and says why. The registrar goes on with others. */
TEST(engine_submit__unreadable_record__only_that_request_fails)
{
	fixture_make(1);
	const struct engine_config config = fixture_config();
	struct engine *engine = fixture_open(&config);

	assert_int_equal(add_gap(engine, (struct slot_gap){ 10, 20 }), OK);
	are_gaps_readable = false;
	assert_int_equal(add_gap(engine, (struct slot_gap){ 30, 40 }), ERR_UNREADABLE);
	assert_non_null(strstr(reason.text, "cannot be decoded"));
	fixture_add(engine, "other", 1, 8);
	/* The version that wrote the record takes the request. */
	are_gaps_readable = true;
	assert_int_equal(add_gap(engine, (struct slot_gap){ 30, 40 }), OK);
	engine_close(engine);
	temp_dir_remove(&dir);
}

TEST_MAIN(NULL, NULL)

/*
 * monitor_is_low: when a disk or an image counts as nearly full. monitor_check: when the largest
 * carrier has reached its quota.
 */
#include "unit/unit.h"

#include "crypto/crypto.h"
#include "replica/internal.h"
#include "replica/monitor.h"
#include "rules/numbering/holder.h"
#include "unit/force.h"
#include "unit/replica/fixture.h"
#include "unit/set_up.h"

/* Rule: low begins below what is needed, and ends with an eighth more. */
TEST(monitor_is_low__too_little__low_until_an_eighth_more)
{
	assert_false(monitor_is_low(false, 800, 800));
	assert_true(monitor_is_low(false, 799, 800));
	assert_true(monitor_is_low(true, 899, 800));
	assert_false(monitor_is_low(true, 900, 800));
}

/* Rule: while changes are refused, less space is needed. That alone does not
 * end the low condition, or it would flap. */
TEST(monitor_is_low__around_the_mark__one_change)
{
	unsigned n_changes = 0;
	bool is_low = false;

	for (unsigned i = 0; i < 100; i++) {
		bool was_low = is_low;
		is_low = monitor_is_low(was_low, 750 + i % 5, was_low ? 700 : 800);
		n_changes += is_low != was_low;
	}
	assert_int_equal(n_changes, 1);
	assert_true(is_low);
}

/* Rule: the current need for space counts, not that at the start of the shortage. */
TEST(monitor_is_low__need_changes__counts)
{
	assert_true(monitor_is_low(true, 900, 1000));
	assert_false(monitor_is_low(true, 1125, 1000));
	assert_false(monitor_is_low(true, 680, 410));
}

/* Let the authority set the quota of 1510. @param rdata of a TXT record. */
static void
set_quota(struct engine *engine, const char *rdata)
{
	const struct owner owner = ocn_owner(blob_of_text("1510"));
	const struct request_rr rr = { owner_blob(&owner), TYPE_TXT, CLASS_IN, 300,
		blob_of_text(rdata) };
	struct submission submission = { .done = on_done,
		.request = { .channel = CHANNEL_CONTROL,
		    .actor = { .role = ROLE_AUTHORITY, .registrar = "r1" },
		    .changes = &rr,
		    .n_changes = 1 } };

	force_request(&submission.request);
	arena_init(&submission.arena);
	engine_submit(engine, &submission);
	while (submission.arg == NULL)
		engine_run(engine);
	assert_int_equal(submission.status, OK);
	assert_int_equal(submission.outcome.rcode, 0);
	arena_fini(&submission.arena);
}

/* Charge 1510 for so many more percent of the free disk space, and return whether that trips the
 * monitor. */
static bool
is_tight_after(struct engine *engine, int64_t percent)
{
	const int64_t bytes = (int64_t)(monitor_space(&engine->monitor) / 100) * percent;

	assert_int_equal(
	    image_count_private(engine->machine.image, blob_of_text("1510"), bytes, 0), OK);
	monitor_check(&engine->monitor, true);
	return engine->monitor.is_disk_tight;
}

/* Rule: the quota that the authority has set counts, whether it is below the default of 25% or
 * above it. */
TEST(monitor_check__quota_percent__replaces_default)
{
	fixture_make(1);
	const struct engine_config config = fixture_config();
	struct engine *engine = fixture_open(&config);
	assert_false(is_tight_after(engine, 5));
	set_quota(engine, "\17quota-percent=1");
	assert_true(is_tight_after(engine, 0));
	set_quota(engine, "\21quota-percent=100");
	assert_false(is_tight_after(engine, 45));
	engine_close(engine);
	temp_dir_remove(&dir);
}

TEST_MAIN(start_crypto, NULL)

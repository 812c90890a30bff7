/* A carrier's unused entries end 90 days after it has lost their block. */
#include "unit/unit.h"

#include "base/text.h"
#include "model/entry_timer.h"
#include "unit/rules/fixture.h"

static void
put(struct fixture *fixture, const char *name, const char *text)
{
	fixture_add_txt(fixture, name, text);
	fixture_done(fixture);
}

static bool
has(struct fixture *fixture, const char *name)
{
	return !fixture_is_empty(fixture, name);
}

/* Let days pass, and on each delete all timers, as if the leader took them to be due. */
static void
wait_days(struct fixture *fixture, unsigned n)
{
	while (n-- > 0) {
		fixture->now_ms += DAY_MS;
		fixture->request.channel = CHANNEL_CONTROL;
		fixture->request.actor = (struct actor){ .role = ROLE_REGISTRAR };
		for (size_t i = 0; i < fixture->fake.n; i++) {
			const struct blob owner = fixture->fake.names[i].owner;
			if (!owner_is_at_or_below(owner, entry_timer_subtree))
				continue;
			fixture_delete_type(fixture, "@", TYPE_TXT);
			fixture->changes[fixture->request.n_changes - 1].owner =
			    arena_copy_blob(&fixture->arena, owner);
		}
		fixture_done(fixture);
	}
	fixture_as_authority(fixture);
}

/* A has the block 12*, with entries for it and for 123*. */
static int
setup(void **state)
{
	struct fixture *fixture = fixture_create();

	fixture_add_txt(fixture, "1._pool", "digits=6");
	fixture_add_txt(fixture, "A._ocn", "name=A");
	fixture_add_txt(fixture, "B._ocn", "name=B");
	put(fixture, "*.2.1", "ocn=A");
	put(fixture, "*.2.1", "lrn=A01");
	put(fixture, "*.3.2.1", "lrn=A02");
	*state = fixture;
	return 0;
}

#define FIXTURE setup, fixture_teardown, struct fixture *fixture

TEST(transfer__90_days_later__only_the_losers_entries_go, FIXTURE)
{
	put(fixture, "*.4.2.1.w", "my-use=test");
	put(fixture, "*.2.1", "ocn=B");
	put(fixture, "*.3.2.1", "lrn=B01");
	wait_days(fixture, 89);
	assert_true(has(fixture, "A._route.2.1") && has(fixture, "4.2.1.A._ocn.w"));
	wait_days(fixture, 1);
	assert_false(has(fixture, "A._route.2.1") || has(fixture, "A._route.3.2.1") ||
	    has(fixture, "4.2.1.A._ocn.w") || has(fixture, "12.A._lost._registry"));
	assert_true(has(fixture, "B._route.3.2.1"));
}

TEST(transfer__loser_has_only_labels__they_go, FIXTURE)
{
	put(fixture, "*.3.1", "ocn=A");
	put(fixture, "*.4.1", "ocn=A");
	put(fixture, "*.3.1.w", "my-use=test");
	put(fixture, "*.3.1", "ocn=B");
	put(fixture, "*.4.1", "ocn=B");
	assert_false(has(fixture, "14.A._lost._registry"));
	wait_days(fixture, 90);
	assert_false(has(fixture, "3.1.A._ocn.w"));
}

TEST(transfer__of_a_part__only_its_entries_go, FIXTURE)
{
	put(fixture, "*.3.2.1", "ocn=B");
	wait_days(fixture, 90);
	assert_false(has(fixture, "A._route.3.2.1"));
	assert_true(has(fixture, "A._route.2.1"));
}

TEST(transfer__block_is_regained__nothing_goes, FIXTURE)
{
	put(fixture, "*.2.1", "ocn=B");
	wait_days(fixture, 89);
	put(fixture, "*.2.1", "ocn=A");
	wait_days(fixture, 200);
	assert_true(has(fixture, "A._route.2.1") && has(fixture, "A._route.3.2.1"));
	assert_false(has(fixture, "12.A._lost._registry"));
}

TEST(transfer__part_is_regained_and_lost_again__its_own_90_days_count, FIXTURE)
{
	put(fixture, "*.2.1", "ocn=B");
	put(fixture, "*.3.2.1", "ocn=A");
	wait_days(fixture, 80);
	put(fixture, "*.3.2.1", "ocn=B");
	wait_days(fixture, 89);
	assert_true(has(fixture, "A._route.3.2.1"));
	wait_days(fixture, 1);
	assert_false(has(fixture, "A._route.3.2.1"));
}

TEST(transfer__of_a_part_and_later_of_the_whole__the_later_loss_counts, FIXTURE)
{
	put(fixture, "*.3.2.1", "ocn=B");
	put(fixture, "*.3.2.1", "status=returned");
	wait_days(fixture, 80);
	put(fixture, "*.2.1", "ocn=B");
	wait_days(fixture, 89);
	assert_true(has(fixture, "A._route.3.2.1"));
	wait_days(fixture, 1);
	assert_false(has(fixture, "A._route.3.2.1"));
}

/* A number that is ported away just before the timer looks can still return to its route. */
TEST(number__stays__keeps_its_entries_until_long_after_it_leaves, FIXTURE)
{
	put(fixture, "1.0.0.4.2.1", "cnam=CLINIC");
	put(fixture, "*.2.1", "ocn=B");
	wait_days(fixture, 269);
	assert_false(has(fixture, "A._route.3.2.1"));
	put(fixture, "1.0.0.4.2.1", "ocn=B");
	wait_days(fixture, 90);
	assert_true(has(fixture, "A._route.2.1"));
	wait_days(fixture, 1);
	assert_false(has(fixture, "A._route.2.1") || has(fixture, "12.A._lost._registry"));
}

TEST(number__in_an_open_plan__keeps_the_entries_that_serve_it, FIXTURE)
{
	put(fixture, "4._pool", "digits=3-8");
	put(fixture, "*.4", "ocn=A");
	put(fixture, "*.1.1.4", "lrn=A02");   /* also serves the unassigned number 411 */
	put(fixture, "*.5.1.2.4", "lrn=A03"); /* serves extensions of 421 */
	put(fixture, "*.2.2.4", "lrn=A04");
	put(fixture, "1.2.4", "cnam=PBX");
	put(fixture, "*.1.1.4", "ocn=B");
	put(fixture, "*.2.4", "ocn=B");
	wait_days(fixture, 90);
	assert_true(has(fixture, "A._route.1.1.4"));
	assert_true(has(fixture, "A._route.5.1.2.4"));
	assert_false(has(fixture, "A._route.2.2.4"));
}

TEST(release__block_ages_for_longer__is_reinstated_with_its_entries, FIXTURE)
{
	put(fixture, "1._pool", "aging=365");
	put(fixture, "*.2.1", "status=released");
	wait_days(fixture, 364);
	assert_true(has(fixture, "A._route.2.1") && has(fixture, "A._route.3.2.1"));
}

TEST(entry__is_written_meanwhile__gets_90_more_days, FIXTURE)
{
	put(fixture, "*.2.1", "ocn=B");
	wait_days(fixture, 85);
	put(fixture, "A._route.3.2.1", "lrn=A03");
	wait_days(fixture, 89);
	assert_true(has(fixture, "A._route.3.2.1"));
	wait_days(fixture, 1);
	assert_false(has(fixture, "A._route.3.2.1"));
}

TEST(entry__is_prepared_for_a_merger__stays, FIXTURE)
{
	put(fixture, "B._route.2.1", "lrn=A01");
	wait_days(fixture, 200);
	assert_true(has(fixture, "B._route.2.1"));
}

TEST(version__1__no_timer_until_it_is_raised, FIXTURE)
{
	fixture->fake.view.version = VERSION_FIRST;
	put(fixture, "*.2.1", "ocn=B");
	assert_int_equal(fixture->out.transaction.n_changes, 1);
	fixture->request.channel = CHANNEL_CONTROL;
	fixture->request.actor = (struct actor){ .role = ROLE_REGISTRAR };
	for (unsigned version = VERSION_FIRST; version <= VERSION_STOCK; version++) {
		assert_false(has(fixture, "_lost._registry"));
		fixture_delete_name(fixture, "_version._registry");
		fixture->changes[fixture->request.n_changes++] =
		    version_change(&fixture->arena, (uint8_t)version);
		fixture_done(fixture);
	}
	assert_true(has(fixture, "_lost._registry"));
}

TEST_MAIN(NULL, NULL)

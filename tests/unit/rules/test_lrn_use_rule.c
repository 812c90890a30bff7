/* The search for the users of a routing number, where it skips names and where it gives up. */
#include "unit/rules/fixture.h"
#include "unit/unit.h"

#include <stdio.h>
#include <string.h>

/* The carrier 1510 holds +1201555* and +1201666*. */
static int
setup(void **state)
{
	struct fixture *fixture = fixture_create();

	fixture_add_txt(fixture, "1._pool", "digits=11");
	fixture_add_txt(fixture, "1510._ocn", "name=One");
	fixture_add_txt(fixture, "2000._ocn", "name=Two");
	fixture_add_txt(fixture, "*.5.5.5.1.0.2.1", "ocn=1510");
	fixture_add_txt(fixture, "*.6.6.6.1.0.2.1", "ocn=1510");
	fixture_done(fixture);
	fixture->is_unforced = true;
	*state = fixture;
	return 0;
}

#define FIXTURE setup, fixture_teardown, struct fixture *fixture

static void
ask_to_transfer(struct fixture *fixture)
{
	fixture_prereq(
	    fixture, "_has.*.6.6.6.1.0.2.1", CLASS_IN, TYPE_TXT, fixture_txt(fixture, "ocn=1510"));
	fixture_add_txt(fixture, "*.6.6.6.1.0.2.1", "ocn=2000");
}

/* Rule: numbers that are their own routing numbers share a template, and are all checked. */
TEST(lrn_use_rule_check__own_digits_as_lrn__each_checked, FIXTURE)
{
	fixture_add_txt(fixture, "1.0.0.0.5.5.5.1.0.2.1", "lrn=+12015550001");
	fixture_add_txt(fixture, "1.0.0.0.6.6.6.1.0.2.1", "lrn=+12016660001");
	fixture_done(fixture);
	ask_to_transfer(fixture);
	fixture_expect(fixture, REFUSED, ERROR_CODE_REROUTES);
}

/* Rule: numbers with the same routing number cost one visit. A search that cannot finish refuses,
 * and force lifts that. */
TEST(lrn_use_rule_check__budget_used_up__refused_unless_forced, FIXTURE)
{
	char name[32];

	for (unsigned i = 100; i < 200; i++) {
		(void)snprintf(name, sizeof name, "%u.%u.1.0.5.5.5.1.0.2.1", i % 10, i / 10 % 10);
		fixture_add_txt(fixture, name, "lrn=+12015559999");
	}
	fixture_done(fixture);
	fixture->fake.held_budget = 50;
	ask_to_transfer(fixture);
	fixture_expect(fixture, REFUSED, ERROR_CODE_REROUTES);
	assert_non_null(strstr(fixture->out.reason.text, "1510 has too many numbers"));
	assert_int_equal(fixture->out.advice, ADVICE_FORCE);
	ask_to_transfer(fixture);
	fixture_force(fixture);
	fixture_prereq(fixture, "_dryrun", CLASS_IN, TYPE_TXT, fixture_txt(fixture, "1"));
	fixture_done(fixture);
	fixture->fake.held_budget = 150;
	ask_to_transfer(fixture);
	fixture_done(fixture);
}

TEST_MAIN(NULL, NULL)

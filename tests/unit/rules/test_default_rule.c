/*
 * Carriers' defaults: which are valid, and how often they may change.
 */
#include "unit/unit.h"

#include "model/carrier_defaults.h"
#include "unit/rules/fixture.h"

enum { HOUR_MS = 3600 * 1000 };

static void
set_route(struct fixture *fixture, unsigned host)
{
	char text[64];

	snprintf(text, sizeof text, "default-route=sip:{number}@h%u.example", host);
	fixture_add_txt(fixture, "1510._ocn", text);
}

/* Set a default route, and change it four times, an hour apart. */
static void
use_up(struct fixture *fixture)
{
	for (unsigned host = 0; host <= 4; host++) {
		fixture->now_ms += HOUR_MS;
		set_route(fixture, host);
		fixture_done(fixture);
	}
}

static void
default__fifth_change__waits_a_day_after_the_first(void **state)
{
	struct fixture *fixture = *state;

	use_up(fixture);
	fixture->now_ms += 21 * HOUR_MS - 1;
	set_route(fixture, 5);
	fixture_expect(fixture, REFUSED, ERROR_CODE_DEFAULT_LIMIT);
	fixture->now_ms++;
	set_route(fixture, 5);
	fixture_done(fixture);
	set_route(fixture, 6);
	fixture_force(fixture);
	fixture_expect(fixture, REFUSED, ERROR_CODE_DEFAULT_LIMIT);
}

static void
default__deleted_and_set_again__counts(void **state)
{
	struct fixture *fixture = *state;

	for (unsigned host = 0; host <= 4; host++) {
		set_route(fixture, host);
		fixture_done(fixture);
		fixture_delete_type(fixture, "1510._ocn", TYPE_TXT);
		if (host < 4)
			fixture_done(fixture);
	}
	fixture_expect(fixture, REFUSED, ERROR_CODE_DEFAULT_LIMIT);
}

/* The limit is for one default of one carrier, and not for the authority. */
static void
default__limit_reached__others_go_on(void **state)
{
	struct fixture *fixture = *state;

	use_up(fixture);
	set_route(fixture, 4);
	fixture_add_txt(fixture, "1510._ocn", "default-lrn=D001");
	fixture_done(fixture);
	fixture_add_txt(fixture, "1510._ocn", "default-lrn=D002");
	fixture_done(fixture);
	fixture_as(fixture, "5678");
	fixture_add_txt(fixture, "5678._ocn", "default-route=sip:a@b.example");
	fixture_done(fixture);
	fixture_add_txt(fixture, "5678._ocn", "default-route=sip:a@c.example");
	fixture_done(fixture);
	fixture_as_authority(fixture);
	use_up(fixture);
}

/* Not even force stores it. */
static void
default__invalid_for_some_numbers__refused(void **state)
{
	static const char *const texts[] = {
		/* too long a URI, but only with 15 digits */
		("default-route=sip:{number}{number}{number}{number}{number}"
		 "{number}{number}{number}{number}{number}{number}{number}"
		 "{number}{number}{number}{number}@a.example"),
		"default-route=!^\\+1(.*)$!sip:\\1@a.example!",
		"default-route=sip:a@a.example?x=1",
		"default-route=",
		"default-lrn=+12015550000123456789",
	};
	struct fixture *fixture = *state;

	fixture_as_authority(fixture);
	for (size_t i = 0; i < sizeof texts / sizeof texts[0]; i++) {
		fixture_force(fixture);
		fixture_add_txt(fixture, "1510._ocn", texts[i]);
		fixture_expect(fixture, REFUSED, ERROR_CODE_INVALID_VALUE);
	}
}

/* A stricter rule in a later release must not cut off a carrier's calls. */
static void
default__stored_but_now_refused__served(void **state)
{
	struct fixture *fixture = *state;
	const struct record record = { TYPE_TXT, 300,
		fixture_txt(fixture, "default-route=sip:a@a.example?x=1") };
	struct carrier_defaults defaults;
	struct blob rrsets;

	assert_int_equal(rrsets_build(&fixture->arena, &rrsets, &record, 1), OK);
	assert_true(carrier_defaults_read(&defaults, rrsets));
	assert_int_not_equal(defaults.route_len, 0);
}

int
main(void)
{
#define TEST(f) cmocka_unit_test_setup_teardown(f, fixture_setup_carriers, fixture_teardown)
	const struct CMUnitTest tests[] = {
		TEST(default__fifth_change__waits_a_day_after_the_first),
		TEST(default__deleted_and_set_again__counts),
		TEST(default__limit_reached__others_go_on),
		TEST(default__invalid_for_some_numbers__refused),
		TEST(default__stored_but_now_refused__served),
	};
#undef TEST
	return cmocka_run_group_tests(tests, NULL, NULL);
}

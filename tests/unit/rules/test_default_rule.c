/*
 * Carriers' defaults: which are valid, and how often they may change.
 */
#include "unit/unit.h"

#include "model/carrier_defaults.h"
#include "unit/rules/fixture.h"

#define FIXTURE fixture_setup_carriers, fixture_teardown, struct fixture *fixture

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

TEST(default__fifth_change__waits_a_day_after_the_first, FIXTURE)
{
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

TEST(default__deleted_and_set_again__counts, FIXTURE)
{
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
TEST(default__limit_reached__others_go_on, FIXTURE)
{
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
TEST(default__invalid_for_some_numbers__refused, FIXTURE)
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

	fixture_as_authority(fixture);
	for (size_t i = 0; i < sizeof texts / sizeof texts[0]; i++) {
		fixture_force(fixture);
		fixture_add_txt(fixture, "1510._ocn", texts[i]);
		fixture_expect(fixture, REFUSED, ERROR_CODE_INVALID_VALUE);
	}
}

/* A stricter rule in a later release must not cut off a carrier's calls. */
TEST(default__stored_but_now_refused__served, FIXTURE)
{
	const struct record record = { TYPE_TXT, 300,
		fixture_txt(fixture, "default-route=sip:a@a.example?x=1") };
	struct carrier_defaults defaults;
	struct blob rrsets;

	assert_int_equal(rrsets_build(&fixture->arena, &rrsets, &record, 1), OK);
	assert_true(carrier_defaults_read(&defaults, rrsets));
	assert_int_not_equal(defaults.route_len, 0);
}

TEST_MAIN(NULL, NULL)

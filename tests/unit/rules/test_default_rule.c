/*
 * Carriers' defaults: which are valid, and how often they may change.
 */
#include "unit/unit.h"

#include "model/carrier_defaults.h"
#include "unit/rules/scene.h"

enum { HOUR_MS = 3600 * 1000 };

static void
set_route(struct scene *scene, unsigned host)
{
	char text[64];

	snprintf(text, sizeof text, "port-route=sip:{number}@h%u.example", host);
	scene_add_txt(scene, "1510._ocn", text);
}

/* Set a default route, and change it four times, an hour apart. */
static void
use_up(struct scene *scene)
{
	for (unsigned host = 0; host <= 4; host++) {
		scene->now_ms += HOUR_MS;
		set_route(scene, host);
		scene_done(scene);
	}
}

static void
default__fifth_change__waits_a_day_after_the_first(void **state)
{
	struct scene *scene = *state;

	use_up(scene);
	scene->now_ms += 21 * HOUR_MS - 1;
	set_route(scene, 5);
	scene_expect(scene, REFUSED, ERROR_CODE_DEFAULT_LIMIT);
	scene->now_ms++;
	set_route(scene, 5);
	scene_done(scene);
	set_route(scene, 6);
	scene_force(scene);
	scene_expect(scene, REFUSED, ERROR_CODE_DEFAULT_LIMIT);
}

static void
default__deleted_and_set_again__counts(void **state)
{
	struct scene *scene = *state;

	for (unsigned host = 0; host <= 4; host++) {
		set_route(scene, host);
		scene_done(scene);
		scene_delete_type(scene, "1510._ocn", TYPE_TXT);
		if (host < 4)
			scene_done(scene);
	}
	scene_expect(scene, REFUSED, ERROR_CODE_DEFAULT_LIMIT);
}

/* The limit is for one default of one carrier, and not for the authority. */
static void
default__limit_reached__others_go_on(void **state)
{
	struct scene *scene = *state;

	use_up(scene);
	set_route(scene, 4);
	scene_add_txt(scene, "1510._ocn", "port-lrn=D001");
	scene_done(scene);
	scene_add_txt(scene, "1510._ocn", "port-lrn=D002");
	scene_done(scene);
	scene_as(scene, "5678");
	scene_add_txt(scene, "5678._ocn", "port-route=sip:a@b.example");
	scene_done(scene);
	scene_add_txt(scene, "5678._ocn", "port-route=sip:a@c.example");
	scene_done(scene);
	scene_as_authority(scene);
	use_up(scene);
}

/* Not even force stores it, and the zone would not serve it. */
static void
default__invalid_for_some_numbers__not_served(void **state)
{
	static const char *const texts[] = {
		/* too long a URI, but only with 15 digits */
		("port-route=sip:{number}{number}{number}{number}{number}"
		 "{number}{number}{number}{number}{number}{number}{number}"
		 "{number}{number}{number}{number}@a.example"),
		"port-route=!^\\+1(.*)$!sip:\\1@a.example!",
		"port-route=",
		"port-lrn=+12015550000123456789",
	};
	struct scene *scene = *state;
	struct carrier_defaults defaults;
	struct blob rrsets;

	scene_as_authority(scene);
	for (size_t i = 0; i < sizeof texts / sizeof texts[0]; i++) {
		const struct record record = { TYPE_TXT, 300, scene_txt(scene, texts[i]) };
		assert_int_equal(rrsets_build(&scene->arena, &rrsets, &record, 1), OK);
		assert_false(carrier_defaults_read(&defaults, rrsets));
		scene_force(scene);
		scene_add_txt(scene, "1510._ocn", texts[i]);
		scene_expect(scene, REFUSED, ERROR_CODE_INVALID_VALUE);
	}
}

int
main(void)
{
#define TEST(f) cmocka_unit_test_setup_teardown(f, scene_setup_carriers, scene_teardown)
	const struct CMUnitTest tests[] = {
		TEST(default__fifth_change__waits_a_day_after_the_first),
		TEST(default__deleted_and_set_again__counts),
		TEST(default__limit_reached__others_go_on),
		TEST(default__invalid_for_some_numbers__not_served),
	};
#undef TEST
	return cmocka_run_group_tests(tests, NULL, NULL);
}

/* A port depends on nothing that the losing carrier stores. */
#include "unit/unit.h"

#include "unit/rules/scene.h"

static void
set(struct scene *scene, const char *ocn, const char *name, const char *text)
{
	if (ocn == NULL)
		scene_as_authority(scene);
	else
		scene_as(scene, ocn);
	scene_add_txt(scene, name, text);
	scene_done(scene);
}

/* Add n attributes whose values have `len` bytes. */
static void
pad(struct scene *scene, const char *name, char letter, int n, int len)
{
	char text[256];

	for (int i = 0; i < n; i++) {
		snprintf(text, sizeof text, "x-%c%d=%0*d", letter, i, len, 0);
		scene_add_txt(scene, name, text);
	}
}

static void
port__number_filled_after_the_order__replaced_until_undone(void **state)
{
	struct scene *scene = *state;

	scene_add_txt(scene, "1.5.2.1", "ocn=5678");
	pad(scene, "1.5.2.1", 'g', 89, 27);
	pad(scene, "1.5.2.1.w", 'g', 90, 1);
	set(scene, "5678", "_port", "order");
	pad(scene, "1.5.2.1", 'l', 89, 1);
	pad(scene, "1.5.2.1.w", 'l', 100, 1);
	set(scene, "1510", "1.5.2.1", "cnam=A RATHER LONG CALLER NAME");
	set(scene, "1510", "_port.1.5.2.1", "approve");
	assert_true(scene_has_txt(scene, "1.5.2.1", "ocn=5678"));
	assert_int_equal(scene_count(scene, "1.5.2.1", TYPE_TXT), 91);
	assert_int_equal(scene_count(scene, "1.5.2.1.w", TYPE_TXT), 90);
	set(scene, NULL, "_undo.1.5.2.1", "last");
	assert_true(scene_has_txt(scene, "1.5.2.1", "x-l0=0"));
	assert_int_equal(scene_count(scene, "1.5.2.1.w", TYPE_TXT), 100);
}

static void
order__no_room_for_a_caller_name__refused(void **state)
{
	struct scene *scene = *state;

	scene_as(scene, "5678");
	scene_add_txt(scene, "_port", "order");
	scene_add_txt(scene, "1.5.2.1", "ocn=5678");
	pad(scene, "1.5.2.1", 'g', 99, 1);
	scene_expect(scene, REFUSED, ERROR_CODE_LIMIT);
}

static void
number__filled_by_its_holder__room_for_the_authority(void **state)
{
	struct scene *scene = *state;

	scene_as(scene, "1510");
	pad(scene, "1.5.2.1", 'l', 90, 1);
	scene_expect(scene, REFUSED, ERROR_CODE_LIMIT);
	pad(scene, "1.5.2.1", 'l', 89, 1);
	set(scene, "1510", "1.5.2.1", "cnam=FULL");
	set(scene, NULL, "1.5.2.1", "lrn=+1259");
	set(scene, NULL, "1.5.2.1", "lock=all");
}

/* A full RRset would show whether the deleted value was there. */
static void
whois__guess_without_an_order__same_refusal(void **state)
{
	struct scene *scene = *state;

	set(scene, "1510", "1.5.2.1.w", "zip=1");
	scene_as(scene, "5678");
	for (int i = 0; i < 2; i++) {
		scene_delete(
		    scene, "1.5.2.1.w", TYPE_TXT, scene_txt(scene, i == 0 ? "zip=1" : "zip=2"));
		pad(scene, "1.5.2.1.w", 'g', 100, 1);
		scene_expect(scene, REFUSED, ERROR_CODE_NOT_HOLDER);
	}
}

static void
order__values_of_some_numbers_differ__each_gets_its_own(void **state)
{
	struct scene *scene = *state;

	scene_add_txt(scene, "1.5.2.1", "ocn=5678");
	scene_add_txt(scene, "2.5.2.1", "ocn=5678");
	scene_add_txt(scene, "3.5.2.1", "ocn=5678");
	scene_add_txt(scene, "1.5.2.1.w", "zip=1");
	scene_add_txt(scene, "3.5.2.1.w", "zip=1");
	scene_set_pin(scene, "1.5.2.1", 1);
	set(scene, "5678", "_port", "order");
	set(scene, "1510", "_port.1.5.2.1", "approve");
	assert_true(scene_is_empty(scene, "2.5.2.1.w"));
	assert_true(scene_has_txt(scene, "3.5.2.1.w", "zip=1"));
	assert_true(scene_has_pin(scene, "1.5.2.1"));
	assert_false(scene_has_pin(scene, "3.5.2.1"));
}

static void
port__successor_is_older_or_routes_elsewhere__to_the_ordering_carrier(void **state)
{
	struct scene *scene = *state;

	scene_add_txt(scene, "1.5.2.1", "ocn=5678");
	set(scene, "5678", "_port", "order");
	set(scene, NULL, "5678._ocn", "successor=9999");
	scene_add_txt(scene, "2.5.2.1", "ocn=5678");
	set(scene, "5678", "_port", "order");
	set(scene, "1510", "_port.2.5.2.1", "approve");
	assert_true(scene_has_txt(scene, "2.5.2.1", "ocn=5678"));
	set(scene, "5678", "5678._ocn", "port-lrn=+124");
	set(scene, "1510", "_port.1.5.2.1", "approve");
	assert_true(scene_has_txt(scene, "1.5.2.1", "ocn=5678"));
}

static void
port__extensions_exceed_a_changeset__closed_then_completed(void **state)
{
	static const char *const tricks[][2] = { { "1.9.2.1", "status=released" },
		{ "1.9.2.1.w", "zip=1" }, { "9.9.9.9.1.9.2.1", "cnam=MORE" } };
	struct scene *scene = *state;
	char name[32];

	scene_add_txt(scene, "1.9.2.1", "digits=4-8");
	scene_set_pin(scene, "1.9.2.1", 1);
	set(scene, NULL, "1.9.2.1", "ocn=1510");
	scene_as(scene, "1510");
	for (int i = 0; i < 2000; i++) {
		snprintf(name, sizeof name, "%d.%d.%d.%d.1.9.2.1", i % 10, i / 10 % 10,
		    i / 100 % 10, i / 1000);
		pad(scene, name, 'l', 12, 240);
		if (i % 500 == 499)
			scene_done(scene);
	}
	scene_pin(scene, "1.9.2.1", true);
	scene_add_txt(scene, "1.9.2.1", "ocn=5678");
	set(scene, "5678", "_port", "order");
	scene_add_txt(scene, "_port.1.9.2.1", "cancel");
	scene_expect(scene, REFUSED, ERROR_CODE_ORDER_STATE);
	scene_as(scene, "1510");
	scene_set_pin(scene, "1.9.2.1", 2);
	scene_expect(scene, REFUSED, ERROR_CODE_ORDER_STATE);
	for (size_t i = 0; i < sizeof tricks / sizeof tricks[0]; i++) {
		scene_add_txt(scene, tricks[i][0], tricks[i][1]);
		scene_expect(scene, REFUSED, ERROR_CODE_ORDER_STATE);
	}
	for (int i = 0; i < 6; i++) {
		scene->request.actor = (struct actor){ .role = ROLE_REGISTRAR };
		scene->request.channel = CHANNEL_CONTROL;
		scene_add_txt(scene, "_port.1.9.2.1", "tick");
		scene_done(scene);
	}
	assert_true(scene_has_txt(scene, name, "ocn=5678"));
	assert_int_equal(scene_count(scene, name, TYPE_TXT), 1);
	set(scene, "5678", "1.9.2.1", "cnam=OURS");
}

int
main(void)
{
#define TEST(f) cmocka_unit_test_setup_teardown(f, scene_setup_carriers, scene_teardown)
	const struct CMUnitTest tests[] = {
		TEST(port__number_filled_after_the_order__replaced_until_undone),
		TEST(order__no_room_for_a_caller_name__refused),
		TEST(number__filled_by_its_holder__room_for_the_authority),
		TEST(whois__guess_without_an_order__same_refusal),
		TEST(order__values_of_some_numbers_differ__each_gets_its_own),
		TEST(port__successor_is_older_or_routes_elsewhere__to_the_ordering_carrier),
		TEST(port__extensions_exceed_a_changeset__closed_then_completed),
	};
#undef TEST
	return cmocka_run_group_tests(tests, NULL, NULL);
}

/*
 * Ports of ranges and of numbers with extensions, and successors.
 */
#include "unit/unit.h"

#include "unit/rules/scene.h"

enum { CODE = 4711, DAY = 86400 };

static void
set(struct scene *scene, const char *name, const char *text)
{
	scene_add_txt(scene, name, text);
	scene_done(scene);
}

/* 1510's block 125* has the range 1257*, with an edited number, a number that
 * has only a PIN, and one of 9999. 5678 has the range's port code. */
static int
setup(void **state)
{
	int failed = scene_setup_carriers(state);
	struct scene *scene = *state;

	scene_as_authority(scene);
	scene_add_txt(scene, "12._pool", "digits=3-6");
	scene_add_txt(scene, "1.7.5.2.1", "cnam=BOB");
	scene_add_txt(scene, "1.7.5.2.1", "lrn=12345");
	scene_set_pin(scene, "2.7.5.2.1", 1);
	scene_add_txt(scene, "3.7.5.2.1", "ocn=9999");
	scene_set_code(scene, "*.7.5.2.1", CODE, DAY);
	scene_done(scene);
	return failed;
}

static void
port_range(struct scene *scene)
{
	scene_as(scene, "5678");
	scene_code(scene, "*.7.5.2.1", CODE);
	scene_add_txt(scene, "*.7.5.2.1", "ocn=5678");
}

/* The loser's numbers go along without its routes and PINs; those of others
 * stay. The message may give them new routes. */
static void
port__range__includes_its_numbers(void **state)
{
	struct scene *scene = *state;

	port_range(scene);
	scene_add_txt(scene, "4.7.5.2.1", "lrn=999");
	scene_done(scene);
	assert_true(scene_has_txt(scene, "1.7.5.2.1", "ocn=5678"));
	assert_true(scene_has_txt(scene, "1.7.5.2.1", "cnam=BOB"));
	assert_int_equal(scene_count(scene, "1.7.5.2.1", TYPE_NAPTR), 0);
	assert_false(scene_has_pin(scene, "2.7.5.2.1"));
	assert_true(scene_has_txt(scene, "3.7.5.2.1", "ocn=9999"));
	assert_true(scene_has_txt(scene, "4.7.5.2.1", "ocn=5678"));
	port_range(scene);
	scene_expect(scene, NXRRSET, ERROR_CODE_PIN_WRONG);
}

/* The code gives no right to a third carrier's number, nor to one outside. */
static void
port__range_and_more__refused(void **state)
{
	struct scene *scene = *state;

	port_range(scene);
	scene_add_txt(scene, "3.7.5.2.1", "ocn=5678");
	scene_expect(scene, REFUSED, ERROR_CODE_NOT_HOLDER);
	port_range(scene);
	scene_add_txt(scene, "1.8.5.2.1", "ocn=5678");
	scene_expect(scene, REFUSED, ERROR_CODE_NOT_HOLDER);
}

/* One frozen number keeps the range where it is. */
static void
port__frozen_number_inside__refused(void **state)
{
	struct scene *scene = *state;

	set(scene, "1.7.5.2.1", "lock=all");
	port_range(scene);
	scene_expect(scene, REFUSED, ERROR_CODE_LOCKED);
}

/* Extensions are their number's, not the block's. */
static void
port__number__extensions_go_along(void **state)
{
	struct scene *scene = *state;

	set(scene, "5.2.7.5.2.1", "cnam=DESK");
	scene_as(scene, "5678");
	scene_pin(scene, "2.7.5.2.1", true);
	set(scene, "2.7.5.2.1", "ocn=5678");
	assert_true(scene_has_txt(scene, "5.2.7.5.2.1", "ocn=5678"));
	set(scene, "6.2.7.5.2.1", "cnam=FAX");
	scene_as(scene, "1510");
	scene_set_pin(scene, "7.2.7.5.2.1", 1);
	scene_expect(scene, REFUSED, ERROR_CODE_NOT_HOLDER);
}

/* A port of the new number would port the other one too. */
static void
allocate__in_front_of_a_number__only_if_holder_forces(void **state)
{
	struct scene *scene = *state;

	scene_as(scene, "1510");
	set(scene, "5.8.7.5.2.1", "cnam=CUSTOMER");
	scene_add_txt(scene, "8.7.5.2.1", "ocn=1510");
	scene_expect(scene, REFUSED, ERROR_CODE_OVERLAP);
	scene_force(scene);
	set(scene, "8.7.5.2.1", "ocn=1510");
}

/* A row of an import speaks for its own name only. */
static void
port__by_import__warns_of_numbers_that_stay(void **state)
{
	struct scene *scene = *state;

	scene_force(scene);
	scene_prereq(scene, "_force", CLASS_IN, TYPE_TXT,
	    scene_txt(scene, "import"));
	set(scene, "*.7.5.2.1", "ocn=5678");
	assert_int_equal(scene->out.n_warnings, 1);
	assert_true(scene_has_txt(scene, "1.7.5.2.1", "ocn=1510"));
}

/* A successor renames whole blocks; routes and PINs stay. Its own successor has
 * no right there. */
static void
successor__writes_its_ocn__all_else_stays(void **state)
{
	struct scene *scene = *state;

	set(scene, "1510._ocn", "successor=5678");
	set(scene, "5678._ocn", "successor=9999");
	scene_as(scene, "9999");
	scene_add_txt(scene, "1.7.5.2.1", "cnam=EVE");
	scene_expect(scene, REFUSED, ERROR_CODE_NOT_HOLDER);
	scene_as(scene, "1510");
	scene_delete_name(scene, "1510._ocn");
	scene_done(scene);
	scene_as(scene, "5678");
	scene_add_txt(scene, "1.7.5.2.1", "ocn=5678");
	scene_expect(scene, REFUSED, ERROR_CODE_IN_USE);
	set(scene, "*.5.2.1", "ocn=5678");
	assert_true(scene_has_txt(scene, "1.7.5.2.1", "ocn=5678"));
	assert_true(scene_has_txt(scene, "1.7.5.2.1", "lrn=12345"));
	assert_true(scene_has_pin(scene, "2.7.5.2.1"));
}

int
main(void)
{
#define TEST(f) cmocka_unit_test_setup_teardown(f, setup, scene_teardown)
	const struct CMUnitTest tests[] = {
		TEST(port__range__includes_its_numbers),
		TEST(port__range_and_more__refused),
		TEST(port__frozen_number_inside__refused),
		TEST(port__number__extensions_go_along),
		TEST(allocate__in_front_of_a_number__only_if_holder_forces),
		TEST(port__by_import__warns_of_numbers_that_stay),
		TEST(successor__writes_its_ocn__all_else_stays),
	};
#undef TEST
	return cmocka_run_group_tests(tests, NULL, NULL);
}

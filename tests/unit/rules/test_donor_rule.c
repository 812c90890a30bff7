/* Donors, status=returned and since=. */
#include "unit/unit.h"

#include "unit/rules/scene.h"

#include <stdio.h>

static void
set(struct scene *scene, const char *name, const char *text)
{
	scene_add_txt(scene, name, text);
	scene_done(scene);
}

static void
refused(struct scene *scene, const char *name, const char *text,
    enum error_code error_code)
{
	scene_add_txt(scene, name, text);
	scene_expect(scene, REFUSED, error_code);
}

/* Port the number 123, which has no block around it. */
static void
port(struct scene *scene, const char *ocn)
{
	char text[32];

	snprintf(text, sizeof text, "ocn=%s", ocn);
	scene_as(scene, ocn);
	scene_pin(scene, "3.2.1", true);
	scene_set_pin(scene, "3.2.1", 7);
	set(scene, "3.2.1", text);
}

/* The first holder is the donor until the number is back, whatever others try. */
static void
port__no_block__leaves_donor(void **state)
{
	struct scene *scene = *state;

	port(scene, "5678");
	port(scene, "9999");
	refused(scene, "3.2.1", "donor=9999", ERROR_CODE_NOT_AUTHORISED);
	scene_delete(scene, "3.2.1", TYPE_TXT, scene_txt(scene, "donor"));
	scene_done(scene);
	scene_add_txt(scene, "3.2.1", "status=released");
	scene_set_pin(scene, "3.2.1", 7);
	set(scene, "3.2.1", "ocn=9999");
	assert_true(scene_has_txt(scene, "3.2.1", "donor=1510"));
	port(scene, "1510");
	assert_int_equal(scene_count(scene, "3.2.1", TYPE_TXT), 1);
}

/* A block makes a donor needless, and the authority's word counts. */
static void
port__by_authority__donor_as_told(void **state)
{
	struct scene *scene = *state;

	scene_as_authority(scene);
	set(scene, "1.5.2.1", "ocn=1510");
	set(scene, "1.5.2.1", "ocn=5678");
	assert_int_equal(scene_count(scene, "1.5.2.1", TYPE_TXT), 1);
	scene_add_txt(scene, "4.2.1", "donor=1510");
	set(scene, "4.2.1", "ocn=1510");
	assert_int_equal(scene_count(scene, "4.2.1", TYPE_TXT), 1);
	scene_add_txt(scene, "4.2.1", "donor=9999");
	set(scene, "4.2.1", "ocn=5678");
	assert_true(scene_has_txt(scene, "4.2.1", "donor=9999"));
	refused(scene, "9.2.1", "donor=1510", ERROR_CODE_NOT_ALLOCATED);
}

/* A number that moves with its block returns to that block, even if a smaller
 * one in between is aging. */
static void
port__with_block__no_donor(void **state)
{
	struct scene *scene = *state;

	scene_as_authority(scene);
	set(scene, "12._pool", "aging=1");
	set(scene, "*.1.9.2.1", "ocn=1510");
	set(scene, "1.1.9.2.1", "ocn=1510");
	set(scene, "*.1.9.2.1", "status=released");
	set(scene, "*.9.2.1", "ocn=1510");
	set(scene, "*.9.2.1", "ocn=5678");
	assert_true(scene_has_txt(scene, "1.1.9.2.1", "ocn=5678"));
	assert_false(scene_has_txt(scene, "1.1.9.2.1", "donor=1510"));
}

/* The donor gets it at once, and with nothing of the last holder. */
static void
release__no_aging__back_to_donor(void **state)
{
	struct scene *scene = *state;

	port(scene, "5678");
	scene_add_txt(scene, "3.2.1", "status=released");
	refused(scene, "3.2.1", "cnam=X", ERROR_CODE_NOT_ALLOCATED);
	set(scene, "3.2.1", "status=released");
	assert_true(scene_has_txt(scene, "3.2.1", "ocn=1510"));
	assert_int_equal(scene_count(scene, "3.2.1", TYPE_TXT), 1);
	assert_true(scene_is_empty(scene, "3.2.1.w"));
}

/* Otherwise it gets it when the aging ends. */
static void
release__aging_ends__back_to_donor(void **state)
{
	struct scene *scene = *state;

	scene->now_ms = 1000;
	scene_as_authority(scene);
	set(scene, "12._pool", "aging=1");
	port(scene, "5678");
	set(scene, "3.2.1", "status=released");
	scene_as_authority(scene);
	scene_delete(scene, "3.2.1", TYPE_TXT,
	    scene_txt(scene, "aging-until=1970-01-02"));
	scene_done(scene);
	assert_true(scene_has_txt(scene, "3.2.1", "ocn=1510"));
	assert_int_equal(scene_count(scene, "3.2.1", TYPE_TXT), 1);
}

/* A return goes to the donor or the block; anything else needs force. */
static void
returned__ported__goes_home(void **state)
{
	struct scene *scene = *state;

	port(scene, "5678");
	refused(scene, "3.2.1", "status=returned", ERROR_CODE_NOT_AUTHORISED);
	scene_as_authority(scene);
	set(scene, "12._pool", "aging=45");
	set(scene, "1.5.2.1", "ocn=5678");
	scene->is_unforced = true;
	set(scene, "1.5.2.1", "status=returned");
	assert_true(scene_is_empty(scene, "1.5.2.1"));
	set(scene, "1.5.2.1", "status=returned");
	set(scene, "3.2.1", "status=returned");
	assert_true(scene_has_txt(scene, "3.2.1", "ocn=1510"));
	assert_true(scene_is_empty(scene, "3.2.1.w"));
	assert_false(scene_has_pin(scene, "3.2.1"));
	refused(scene, "3.2.1", "status=returned", ERROR_CODE_IN_USE);
	set(scene, "3.2.1", "status=released");
	scene->is_unforced = false;
	scene_add_txt(scene, "3.2.1", "status=returned");
	set(scene, "3.2.1", "reserved=x");
	assert_true(scene_has_txt(scene, "3.2.1", "reserved=x"));
	assert_int_equal(scene_count(scene, "3.2.1", TYPE_TXT), 1);
}

/* Private data stay where the holder does. An undo leaves nothing aging. */
static void
returned__block_is_split__keeps_data_of_same_holder(void **state)
{
	struct scene *scene = *state;

	set(scene, "1.1.5.2.1.w", "assignee=Jo");
	set(scene, "1.2.5.2.1.w", "assignee=Al");
	set(scene, "1.3.5.2.1", "cnam=X");
	scene_as_authority(scene);
	set(scene, "12._pool", "aging=45");
	scene_add_txt(scene, "*.5.2.1", "status=returned");
	scene_add_txt(scene, "*.4.5.2.1", "ocn=5678");
	set(scene, "*.1.5.2.1", "ocn=1510");
	assert_true(scene_is_empty(scene, "*.5.2.1"));
	assert_true(scene_has_txt(scene, "1.1.5.2.1.w", "assignee=Jo"));
	assert_true(scene_is_empty(scene, "1.2.5.2.1.w"));
	assert_true(scene_has_txt(scene, "1.3.5.2.1", "cnam=X"));
	scene->is_unforced = true;
	scene_change(scene, "_undo", CLASS_IN, TYPE_TXT, 0,
	    scene_txt(scene, scene_action(scene, scene->n_slots)));
	scene_done(scene);
	assert_true(scene_is_empty(scene, "*.4.5.2.1"));
	assert_true(scene_has_txt(scene, "1.1.5.2.1.w", "assignee=Jo"));
	assert_true(scene_has_txt(scene, "1.2.5.2.1.w", "assignee=Al"));
}

/* Only the authority backdates, and only to the past. Nothing is stored. */
static void
since__future_or_by_carrier__refused(void **state)
{
	struct scene *scene = *state;

	refused(scene, "3.2.1", "since=1970-01-01", ERROR_CODE_NOT_AUTHORISED);
	scene_as_authority(scene);
	refused(scene, "3.2.1", "since=2999-01-01", ERROR_CODE_INVALID_VALUE);
	scene_add_txt(scene, "9.2.1", "since=1970-01-01");
	set(scene, "9.2.1", "ocn=1510");
	assert_int_equal(scene_count(scene, "9.2.1", TYPE_TXT), 1);
}

int
main(void)
{
#define TEST(f)                                                                \
	cmocka_unit_test_setup_teardown(f, scene_setup_carriers, scene_teardown)
	const struct CMUnitTest tests[] = {
		TEST(port__no_block__leaves_donor),
		TEST(port__by_authority__donor_as_told),
		TEST(port__with_block__no_donor),
		TEST(release__no_aging__back_to_donor),
		TEST(release__aging_ends__back_to_donor),
		TEST(returned__ported__goes_home),
		TEST(returned__block_is_split__keeps_data_of_same_holder),
		TEST(since__future_or_by_carrier__refused),
	};
#undef TEST
	return cmocka_run_group_tests(tests, NULL, NULL);
}

/*
 * Restore: names get the records that the request brings along.
 */
#include "unit/unit.h"

#include "judge/restore.h"
#include "unit/judge/scene.h"

static int
setup(void **state)
{
	int failed = scene_setup_carriers(state);
	struct scene *scene = *state;

	scene_as_authority(scene);
	scene->request.door = DOOR_CONTROL;
	scene->is_modest = true;
	return failed;
}

static void
begin(struct scene *scene)
{
	scene_add_txt(scene, "_undo", "restore");
}

/* Name a name, with the mark of its present records or of other ones. */
static void
mark(struct scene *scene, const char *name, bool is_current)
{
	uint8_t *rdata = arena_alloc(&scene->arena, RESTORE_MARK_LEN);
	const struct view *view = &scene->fake.view;
	struct node node;

	assert_int_equal(view->get(view->arg, scene_owner(scene, name),
			     &scene->arena, &node),
	    OK);
	restore_mark(rdata,
	    is_current ? node_explicit(&node) : blob_of_text("other"));
	scene_add(scene, name, TYPE_RESTORE_MARK,
	    (struct blob){ rdata, RESTORE_MARK_LEN });
}

/* The name has exactly these records. Its PIN stays while its holder does. */
static void
restore__same_holder__pin_stays(void **state)
{
	struct scene *scene = *state;

	begin(scene);
	mark(scene, "3.2.1", true);
	scene_add_txt(scene, "3.2.1", "ocn=1510");
	scene_done(scene);
	assert_int_equal(scene_count(scene, "3.2.1", TYPE_TXT), 1);
	assert_int_equal(scene_count(scene, "3.2.1", TYPE_NAPTR), 0);
	assert_true(scene_has_pin(scene, "3.2.1"));

	begin(scene);
	mark(scene, "3.2.1", true);
	scene_add_txt(scene, "3.2.1", "ocn=5678");
	scene_done(scene);
	assert_false(scene_has_pin(scene, "3.2.1"));
}

/* A PIN that the holder of a block has set inside goes with the block. */
static void
restore__block_goes__pins_inside_void(void **state)
{
	struct scene *scene = *state;

	scene_set_pin(scene, "7.5.2.1", 1);
	scene_done(scene);
	assert_true(scene_has_pin(scene, "7.5.2.1"));
	begin(scene);
	mark(scene, "*.5.2.1", true);
	scene_done(scene);
	assert_true(scene_is_empty(scene, "*.5.2.1"));
	assert_false(scene_has_pin(scene, "7.5.2.1"));
}

/* A number that has changed meanwhile stays, with its whois data. */
static void
restore__changed_meanwhile__only_that_number_stays(void **state)
{
	struct scene *scene = *state;

	begin(scene);
	mark(scene, "3.2.1.w", true);
	scene_add_txt(scene, "3.2.1.w", "assignee=Former");
	mark(scene, "3.2.1", false);
	mark(scene, "4.2.1", true);
	scene_done(scene);
	assert_int_equal(scene->out.n_warnings, 1);
	assert_true(scene_has_txt(scene, "3.2.1", "cnam=ACME"));
	assert_false(scene_has_txt(scene, "3.2.1.w", "assignee=Former"));
	assert_true(scene_is_empty(scene, "4.2.1"));
}

/* Keys, PINs, registrars and the apex are out of its reach. */
static void
restore__name_that_stays__refused(void **state)
{
	static const char *const names[] = { "e164.example.",
		"a._key._registry", "3.2.1._pin._registry", "_dnssec._registry",
		"r1._registrar._registry" };
	struct scene *scene = *state;

	for (size_t i = 0; i < sizeof names / sizeof names[0]; i++) {
		begin(scene);
		mark(scene, names[i], true);
		scene_expect(scene, REFUSED, CAUSE_UNDO);
	}
}

static void
restore__records_without_mark__refused(void **state)
{
	struct scene *scene = *state;

	begin(scene);
	scene_add_txt(scene, "3.2.1", "ocn=5678");
	scene_expect(scene, REFUSED, CAUSE_UNDO);
	begin(scene);
	mark(scene, "4.2.1", true);
	scene_add_txt(scene, "3.2.1", "ocn=5678");
	scene_expect(scene, REFUSED, CAUSE_UNDO);
}

/* It passes by the rules, so no key may ask for it. */
static void
restore__by_update__refused(void **state)
{
	struct scene *scene = *state;

	scene->request.door = DOOR_UPDATE;
	begin(scene);
	mark(scene, "4.2.1", true);
	scene_expect(scene, REFUSED, CAUSE_NOT_AUTHORISED);
	scene_as(scene, "1510");
	begin(scene);
	mark(scene, "4.2.1", true);
	assert_int_equal(scene_send(scene), REFUSED);
	assert_true(scene_has_txt(scene, "4.2.1", "ocn=5678"));
}

int
main(void)
{
#define TEST(f) cmocka_unit_test_setup_teardown(f, setup, scene_teardown)
	const struct CMUnitTest tests[] = {
		TEST(restore__same_holder__pin_stays),
		TEST(restore__block_goes__pins_inside_void),
		TEST(restore__changed_meanwhile__only_that_number_stays),
		TEST(restore__name_that_stays__refused),
		TEST(restore__records_without_mark__refused),
		TEST(restore__by_update__refused),
	};
#undef TEST
	return cmocka_run_group_tests(tests, NULL, NULL);
}

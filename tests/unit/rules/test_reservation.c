/* Reserved numbers and blocks. */
#include "unit/unit.h"

#include "model/numbering.h"
#include "unit/rules/scene.h"

static void
set(struct scene *scene, const char *name, const char *text)
{
	scene_add_txt(scene, name, text);
	scene_done(scene);
}

static void
refused(struct scene *scene, const char *name, const char *text, enum error_code error_code)
{
	scene_add_txt(scene, name, text);
	scene_expect(scene, REFUSED, error_code);
}

/* No carrier allocates at, inside or around it, or ends the reservation. */
static void
reserved__carrier__refused(void **state)
{
	struct scene *scene = *state;

	refused(scene, "*.1.9.2.1", "reserved=x", ERROR_CODE_NOT_AUTHORISED);
	scene_as_authority(scene);
	set(scene, "*.1.9.2.1", "reserved=x");
	set(scene, "8.2.1", "reserved=x");
	scene_as(scene, "1510");
	refused(scene, "*.1.9.2.1", "ocn=1510", ERROR_CODE_RESERVED);
	refused(scene, "1.1.9.2.1", "ocn=1510", ERROR_CODE_RESERVED);
	refused(scene, "*.9.2.1", "ocn=1510", ERROR_CODE_RESERVED);
	refused(scene, "1.8.2.1", "ocn=1510", ERROR_CODE_RESERVED);
	refused(scene, "8.2.1", "status=released", ERROR_CODE_RESERVED);
	scene_delete(scene, "8.2.1", TYPE_TXT, scene_txt(scene, "reserved"));
	scene_expect(scene, REFUSED, ERROR_CODE_RESERVED);
	set(scene, "2.9.2.1", "ocn=1510");
}

/* The authority's assignment ends it, and an undo brings it back. */
static void
reserved__assigned__ends(void **state)
{
	struct scene *scene = *state;

	scene_as_authority(scene);
	scene->is_unforced = true;
	set(scene, "8.2.1", "reserved=x");
	set(scene, "8.2.1", "ocn=1510");
	assert_int_equal(scene_count(scene, "8.2.1", TYPE_TXT), 1);
	refused(scene, "8.2.1", "reserved=x", ERROR_CODE_IN_USE);
	scene_change(scene, "_undo", CLASS_IN, TYPE_TXT, 0,
	    scene_txt(scene, scene_action(scene, scene->n_slots - 1)));
	scene_done(scene);
	assert_true(scene_has_txt(scene, "8.2.1", "reserved=x"));
}

/* Inside a carrier's block it needs force, and no transfer takes it along.
 * Assignments in it stay. */
static void
reserved__in_held_block__no_holder(void **state)
{
	struct scene *scene = *state;

	set(scene, "1.1.5.2.1.w", "assignee=Jo");
	scene_as_authority(scene);
	scene->is_unforced = true;
	refused(scene, "*.1.5.2.1", "reserved=x", ERROR_CODE_IN_USE);
	scene->is_unforced = false;
	set(scene, "*.1.5.2.1", "reserved=x");
	assert_true(scene_has_txt(scene, "1.1.5.2.1", "ocn=1510"));
	assert_true(scene_has_txt(scene, "1.1.5.2.1.w", "assignee=Jo"));
	set(scene, "2.1.5.2.1", "ocn=1510");
	set(scene, "*.5.2.1", "ocn=5678");
	assert_int_equal(scene_count(scene, "*.1.5.2.1", TYPE_TXT), 1);
	assert_true(scene_has_txt(scene, "2.1.5.2.1", "ocn=1510"));
	scene_as(scene, "5678");
	refused(scene, "3.1.5.2.1", "cnam=X", ERROR_CODE_RESERVED);
}

/* What ages in a block that was reserved later does not come back. */
static void
reserved__around_aging__not_reinstated(void **state)
{
	struct scene *scene = *state;

	scene_as_authority(scene);
	set(scene, "12._pool", "aging=45");
	scene_as(scene, "1510");
	set(scene, "1.9.2.1", "ocn=1510");
	set(scene, "1.9.2.1", "status=released");
	const size_t release = scene->n_slots;
	scene_as_authority(scene);
	set(scene, "*.9.2.1", "reserved=x");
	scene_as(scene, "1510");
	refused(scene, "1.9.2.1", "status=reinstated", ERROR_CODE_RESERVED);
	scene_change(
	    scene, "_undo", CLASS_IN, TYPE_TXT, 0, scene_txt(scene, scene_action(scene, release)));
	scene_expect(scene, REFUSED, ERROR_CODE_RESERVED);
}

/* A block without a holder is closed for as long as it is frozen. */
static void
lock__no_holder__reserves(void **state)
{
	struct scene *scene = *state;

	scene_as_authority(scene);
	set(scene, "*.9.2.1", "lock=all");
	scene_as(scene, "1510");
	refused(scene, "1.9.2.1", "ocn=1510", ERROR_CODE_RESERVED);
	scene_as_authority(scene);
	scene_delete(scene, "*.9.2.1", TYPE_TXT, scene_txt(scene, "lock=all"));
	scene_done(scene);
	assert_true(scene_is_empty(scene, "*.9.2.1"));
}

/* Another lock does not hide it. */
static void
lock__beside_port_lock__reserves(void **state)
{
	struct scene *scene = *state;

	scene_as_authority(scene);
	set(scene, "9.2.1", "lock=port");
	set(scene, "9.2.1", "lock=all");
	assert_true(scene_has_txt(scene, "9.2.1", "reserved=by lock"));
}

/* So reservation_imply runs before numbering_rule_apply. */
static void
reserved__implied_by_a_lock__is_a_numbering_fact(void **state)
{
	struct scene *scene = *state;

	scene_as_authority(scene);
	set(scene, "*.1.9.2.1", "lock=all");
	assert_true(scene_has_txt(scene, "*.1.9.2.1", "reserved=by lock"));
	const struct node node = fake_view_get(&scene->fake, scene_owner(scene, "*.1.9.2.1"));
	assert_true(rrset_find(node.rrsets, TYPE_NUMBERING, &(struct rrset){ 0 }));
}

int
main(void)
{
#define TEST(f) cmocka_unit_test_setup_teardown(f, scene_setup_carriers, scene_teardown)
	const struct CMUnitTest tests[] = {
		TEST(reserved__carrier__refused),
		TEST(reserved__assigned__ends),
		TEST(reserved__implied_by_a_lock__is_a_numbering_fact),
		TEST(reserved__in_held_block__no_holder),
		TEST(reserved__around_aging__not_reinstated),
		TEST(lock__no_holder__reserves),
		TEST(lock__beside_port_lock__reserves),
	};
#undef TEST
	return cmocka_run_group_tests(tests, NULL, NULL);
}

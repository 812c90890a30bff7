/*
 * DNAME records, which redirect all names below them (RFC 6672).
 */
#include "unit/unit.h"

#include "unit/rules/scene.h"

/* Pool 1; 2.1 is redirected to 3.1; 1510 holds 5.3.1 and *.4.1. */
static int
setup(void **state)
{
	struct scene *scene = scene_create();

	scene_add_txt(scene, "1._pool", "pool=open");
	scene_add(scene, "2.1", TYPE_DNAME, scene_name(scene, "3.1"));
	scene_add_txt(scene, "5.3.1", "ocn=1510");
	scene_add_txt(scene, "*.4.1", "ocn=1510");
	assert_int_equal(scene_send(scene), NOERROR);
	*state = scene;
	return 0;
}

/* RFC 6672 2.4: nothing is below a DNAME. */
static void
add__below_a_dname__refused(void **state)
{
	static const char *const names[] = { "7.2.1", "*.2.1", "ns.2.1",
		"a.ns.2.1", "a.host" };
	struct scene *scene = *state;

	scene_add(scene, "host", TYPE_DNAME, scene_name(scene, "3.1"));
	assert_int_equal(scene_send(scene), NOERROR);
	for (size_t i = 0; i < sizeof names / sizeof names[0]; i++) {
		scene_add(scene, names[i], TYPE_A, scene_a(scene, "\1\2\3\4"));
		if (scene_send(scene) != REFUSED)
			fail_msg("accepted: %s", names[i]);
		assert_int_equal(scene->out.error_code, ERROR_CODE_DELEGATED);
	}
	scene_add_txt(scene, "7.2.1", "ocn=1510");
	assert_int_equal(scene_send(scene), REFUSED);
	scene_add(scene, "hosts", TYPE_A, scene_a(scene, "\1\2\3\4"));
	assert_int_equal(scene_send(scene), NOERROR);
}

/* The same if the DNAME comes later, or both come in one message. */
static void
add_dname__name_below__refused(void **state)
{
	struct scene *scene = *state;

	scene_add(scene, "a.b.host", TYPE_A, scene_a(scene, "\1\2\3\4"));
	assert_int_equal(scene_send(scene), NOERROR);
	scene_add(scene, "host", TYPE_DNAME, scene_name(scene, "x"));
	assert_int_equal(scene_send(scene), REFUSED);
	scene_add(scene, "3.1", TYPE_DNAME, scene_name(scene, "2.1"));
	assert_int_equal(scene_send(scene), REFUSED);
	scene_add(scene, "new", TYPE_DNAME, scene_name(scene, "x"));
	scene_add(scene, "a.new", TYPE_A, scene_a(scene, "\1\2\3\4"));
	assert_int_equal(scene_send(scene), REFUSED);
	/* the net effect counts */
	scene_delete_name(scene, "a.b.host");
	scene_add(scene, "host", TYPE_DNAME, scene_name(scene, "x"));
	assert_int_equal(scene_send(scene), NOERROR);
	scene_add(scene, "a.b.host", TYPE_A, scene_a(scene, "\1\2\3\4"));
	scene_delete_type(scene, "host", TYPE_DNAME);
	assert_int_equal(scene_send(scene), NOERROR);
}

/* 2.4: one DNAME at a name; 5.2: a new one replaces it. 2.3: not beside NS, and
 * a wildcard is no owner. */
static void
add_dname__owner__one_and_alone(void **state)
{
	struct scene *scene = *state;

	scene_add(scene, "2.1", TYPE_DNAME, scene_name(scene, "9.1"));
	assert_int_equal(scene_send(scene), NOERROR);
	assert_int_equal(scene_count(scene, "2.1", TYPE_DNAME), 1);
	assert_true(scene_has(scene, "2.1", TYPE_DNAME,
	    scene_name(scene, "9.1")));
	scene_add(scene, "2.1", TYPE_NS, scene_name(scene, "ns1"));
	assert_int_equal(scene_send(scene), REFUSED);
	scene_add(scene, "*.6.1", TYPE_DNAME, scene_name(scene, "9.1"));
	assert_int_equal(scene_send(scene), REFUSED);
	scene_add(scene, "@", TYPE_DNAME, scene_name(scene, "x"));
	assert_int_equal(scene_send(scene), REFUSED);
}

/* A redirected number inside a block gets no copy of the block below it. */
static void
add_dname__inside_a_block__nothing_derived_below(void **state)
{
	struct scene *scene = *state;

	scene_add(scene, "7.4.1", TYPE_DNAME, scene_name(scene, "3.1"));
	assert_int_equal(scene_send(scene), NOERROR);
	assert_int_equal(scene_count(scene, "*.7.4.1", TYPE_TXT), 0);
	scene_as(scene, "1510");
	scene_delete_name(scene, "7.4.1");
	assert_int_equal(scene_send(scene), REFUSED);
}

#define CASE(f) cmocka_unit_test_setup_teardown(f, setup, scene_teardown)

int
main(void)
{
	const struct CMUnitTest tests[] = {
		CASE(add__below_a_dname__refused),
		CASE(add_dname__name_below__refused),
		CASE(add_dname__owner__one_and_alone),
		CASE(add_dname__inside_a_block__nothing_derived_below),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}

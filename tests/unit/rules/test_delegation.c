/*
 * Prefixes that are delegated to another registry: NS at P.Z.
 */
#include "unit/unit.h"

#include "unit/rules/scene.h"

/* Pool 1; 2.1 is delegated, with glue; 1510 holds 5.3.1 and *.4.1. */
static int
setup(void **state)
{
	struct scene *scene = scene_create();

	scene_add_txt(scene, "1._pool", "pool=open");
	scene_add_txt(scene, "1._pool", "block=1");
	scene_add_txt(scene, "1._pool", "aging=0");
	scene_add(scene, "2.1", TYPE_NS, scene_name(scene, "ns.2.1"));
	scene_add(scene, "ns.2.1", TYPE_A, scene_a(scene, "\1\2\3\4"));
	scene_add_txt(scene, "5.3.1", "ocn=1510");
	scene_add_txt(scene, "*.4.1", "ocn=1510");
	assert_int_equal(scene_send(scene), NOERROR);
	*state = scene;
	return 0;
}

static void
expect(struct scene *scene, int rcode)
{
	assert_int_equal(scene_send(scene), rcode);
	assert_int_equal(
	    scene->out.error_code, rcode == REFUSED ? ERROR_CODE_DELEGATED : ERROR_CODE_NONE);
}

/* Nothing is held below a delegation, not even for the authority. */
static void
allocate__below_a_delegation__refused(void **state)
{
	static const char *const names[] = { "7.2.1", "2.1", "*.7.2.1", "*.2.1" };
	struct scene *scene = *state;

	for (size_t i = 0; i < sizeof names / sizeof names[0]; i++) {
		scene_add_txt(scene, names[i], "ocn=1510");
		expect(scene, REFUSED);
	}
	scene_as(scene, "1510");
	scene_add_txt(scene, "7.2.1", "ocn=1510");
	expect(scene, REFUSED);
	scene_add_txt(scene, "2.2", "x-a=1"); /* no pool: another rule */
	assert_int_equal(scene_send(scene), REFUSED);
	scene_add_txt(scene, "7.3.1", "ocn=1510");
	expect(scene, NOERROR);
}

/* A prefix is not delegated while something below it is held: resolvers would
 * not find it any more. */
static void
delegate__something_held_below__refused(void **state)
{
	static const char *const names[] = { "3.1", "5.3.1", "4.1", "1" };
	struct scene *scene = *state;

	for (size_t i = 0; i < sizeof names / sizeof names[0]; i++) {
		scene_add(scene, names[i], TYPE_NS, scene_name(scene, "ns1"));
		expect(scene, REFUSED);
	}
	scene_add(scene, "6.1", TYPE_NS, scene_name(scene, "ns1"));
	expect(scene, NOERROR);
	/* one more name server for what is delegated */
	scene_add(scene, "2.1", TYPE_NS, scene_name(scene, "ns1"));
	expect(scene, NOERROR);
}

/* One message counts by its net effect, in whatever order it says things. */
static void
delegate__one_message__net_effect(void **state)
{
	struct scene *scene = *state;

	scene_add(scene, "7.1", TYPE_NS, scene_name(scene, "ns1"));
	scene_add_txt(scene, "5.7.1", "ocn=1510");
	expect(scene, REFUSED);
	scene_delete_type(scene, "2.1", TYPE_NS);
	scene_add_txt(scene, "5.2.1", "ocn=1510");
	expect(scene, NOERROR);
	scene_add_txt(scene, "5.3.1", "status=released");
	scene_add(scene, "3.1", TYPE_NS, scene_name(scene, "ns1"));
	expect(scene, NOERROR);
}

/* The holder of a block around a delegation can neither write there nor end
 * it. */
static void
delegated__inside_a_block__holder_refused(void **state)
{
	struct scene *scene = *state;

	scene_add(scene, "7.4.1", TYPE_NS, scene_name(scene, "ns1"));
	expect(scene, NOERROR);
	scene_as(scene, "1510");
	scene_delete_name(scene, "7.4.1");
	expect(scene, REFUSED);
	scene_delete_type(scene, "7.4.1", TYPE_NS);
	expect(scene, REFUSED);
	scene_add_txt(scene, "7.4.1", "status=released");
	expect(scene, REFUSED);
	scene_add_txt(scene, "7.4.1", "cnam=HIDDEN");
	expect(scene, REFUSED);
	scene_add_txt(scene, "*.4.1", "status=released");
	expect(scene, NOERROR);
	assert_int_equal(scene_count(scene, "7.4.1", TYPE_NS), 1);
}

#define CASE(f) cmocka_unit_test_setup_teardown(f, setup, scene_teardown)

/* Aging reserves a number for its last holder, so it is not allowed either. */
static void
release__below_a_delegation__refused(void **state)
{
	struct scene *scene = *state;

	scene_add(scene, "1.4.1", TYPE_NS, scene_name(scene, "ns1"));
	scene_add_txt(scene, "1._pool", "aging=45");
	expect(scene, NOERROR);
	scene_as(scene, "1510");
	scene_add_txt(scene, "2.1.4.1", "status=released");
	expect(scene, REFUSED);
	scene_add_txt(scene, "2.2.4.1", "status=released");
	expect(scene, NOERROR);
}

/* The API and the port list could not follow it. */
static void
dname__even_forced__refused(void **state)
{
	struct scene *scene = *state;

	scene_force(scene);
	scene_add(scene, "9.1", TYPE_DNAME, scene_name(scene, "8.1"));
	scene_expect(scene, REFUSED, ERROR_CODE_TYPE_NOT_ALLOWED);
}

int
main(void)
{
	const struct CMUnitTest tests[] = {
		CASE(allocate__below_a_delegation__refused),
		CASE(delegate__something_held_below__refused),
		CASE(delegate__one_message__net_effect),
		CASE(delegated__inside_a_block__holder_refused),
		CASE(release__below_a_delegation__refused),
		CASE(dname__even_forced__refused),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}

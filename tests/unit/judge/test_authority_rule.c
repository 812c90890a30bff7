/*
 * The authority's changes are checked like everyone's, unless it insists.
 */
#include "unit/unit.h"

#include "unit/judge/scene.h"

static int
setup(void **state)
{
	int failed = scene_setup_carriers(state);

	((struct scene *)*state)->is_modest = true;
	scene_as_authority(*state);
	return failed;
}

static void
insist(struct scene *scene)
{
	scene_prereq(scene, "_force", CLASS_IN, TYPE_TXT,
	    scene_txt(scene, "1"));
}

/* The checks for mistakes of carriers apply to the authority, too. */
static void
authority__mistakes__refused_unless_it_insists(void **state)
{
	static const char *const texts[] = { "status=sold", "lrn=abc",
		"ocn=Deutsche Telekom AG", "colour=red", "no attribute" };
	struct scene *scene = *state;

	for (size_t i = 0; i < sizeof texts / sizeof texts[0]; i++) {
		scene_add_txt(scene, "3.2.1", texts[i]);
		if (scene_send(scene) != REFUSED)
			fail_msg("taken: %s", texts[i]);
		assert_non_null(strstr(scene->out.reason.text, "--force"));
		insist(scene);
		scene_add_txt(scene, "3.2.1", texts[i]);
		scene_done(scene);
		assert_true(scene->out.n_warnings > 0);
	}
}

/* A mistyped OCN would cut the number off from its carrier. */
static void
authority__unknown_ocn__refused(void **state)
{
	struct scene *scene = *state;

	scene_add_txt(scene, "9.2.1", "ocn=5679");
	scene_expect(scene, REFUSED, CAUSE_UNKNOWN_OCN);
	scene_add_txt(scene, "5679._ocn", "name=New");
	scene_add_txt(scene, "9.2.1", "ocn=5679");
	scene_done(scene);
}

/* It names whom it takes a number from. In a block that is the block's
 * holder. */
static void
authority__takes_a_number__names_its_holder(void **state)
{
	struct scene *scene = *state;

	scene_add_txt(scene, "5678._ocn", "name=Two");
	scene_done(scene);
	scene_add_txt(scene, "3.2.1", "ocn=5678");
	scene_expect(scene, REFUSED, CAUSE_NOT_HOLDER);
	scene_prereq(scene, "_has.3.2.1", CLASS_IN, TYPE_TXT,
	    scene_txt(scene, "ocn=5678"));
	scene_add_txt(scene, "3.2.1", "ocn=5678");
	scene_expect(scene, NXRRSET, CAUSE_PREREQ_RRSET_MISSING);
	scene_prereq(scene, "_has.3.2.1", CLASS_IN, TYPE_TXT,
	    scene_txt(scene, "ocn=1510"));
	scene_add_txt(scene, "3.2.1", "ocn=5678");
	scene_done(scene);
	scene_prereq(scene, "_has.7.5.2.1", CLASS_IN, TYPE_TXT,
	    scene_txt(scene, "ocn=1510"));
	scene_add_txt(scene, "7.5.2.1", "ocn=5678");
	scene_done(scene);
	insist(scene);
	scene_add_txt(scene, "3.2.1", "ocn=1510");
	scene_done(scene);
}

/* `_force.N` names whom N may be taken from. It holds as well if nobody has
 * N. */
static void
authority__force_at_a_number__taken_from_this_holder_alone(void **state)
{
	static const struct {
		const char *name;
		const char *prereq;
		const char *from;
		int rcode;
	} rows[] = {
		{ "7.5.2.1", "_force.7.5.2.1", "ocn=5678", REFUSED },
		{ "7.5.2.1", "_force.8.5.2.1", "ocn=1510", REFUSED },
		{ "7.5.2.1", "_force.7.5.2.1", "ocn=1510", NOERROR },
		{ "*.8.5.2.1", "_force.*.8.5.2.1", "ocn=1510", NOERROR },
		{ "3.2.1", "_force.3.2.1", "1", NOERROR },
		{ "7.7.7", "_force.7.7.7", "ocn=1510", NOERROR },
	};
	struct scene *scene = *state;

	scene_add_txt(scene, "5678._ocn", "name=Two");
	scene_done(scene);
	for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
		scene_prereq(scene, rows[i].prereq, CLASS_IN, TYPE_TXT,
		    scene_txt(scene, rows[i].from));
		scene_add_txt(scene, rows[i].name, "ocn=5678");
		if ((int)scene_send(scene) != rows[i].rcode)
			fail_msg("row %zu: %s", i, scene->out.reason.text);
	}
}

/* Callers would follow a record for so long after a port. */
static void
ttl__above_900__refused(void **state)
{
	struct scene *scene = *state;

	scene_change(scene, "3.2.1", CLASS_IN, TYPE_TXT, 901,
	    scene_txt(scene, "cnam=A"));
	scene_expect(scene, REFUSED, CAUSE_INVALID_VALUE);
	scene_as(scene, "1510");
	scene_change(scene, "3.2.1", CLASS_IN, TYPE_TXT, 901,
	    scene_txt(scene, "cnam=A"));
	scene_expect(scene, REFUSED, CAUSE_INVALID_VALUE);
	scene_change(scene, "3.2.1", CLASS_IN, TYPE_TXT, 900,
	    scene_txt(scene, "cnam=A"));
	scene_change(scene, "1510._ocn", CLASS_IN, TYPE_TXT, 86400,
	    scene_txt(scene, "name=A"));
	scene_done(scene);
}

int
main(void)
{
#define TEST(f) cmocka_unit_test_setup_teardown(f, setup, scene_teardown)
	const struct CMUnitTest tests[] = {
		TEST(authority__mistakes__refused_unless_it_insists),
		TEST(authority__unknown_ocn__refused),
		TEST(authority__takes_a_number__names_its_holder),
		TEST(
		    authority__force_at_a_number__taken_from_this_holder_alone),
		TEST(ttl__above_900__refused),
	};
#undef TEST
	return cmocka_run_group_tests(tests, NULL, NULL);
}

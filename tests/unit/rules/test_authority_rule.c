/*
 * The authority's changes are validated like everyone's, unless it forces them.
 */
#include "unit/unit.h"

#include "unit/rules/scene.h"

static int
setup(void **state)
{
	int failed = scene_setup_carriers(state);

	((struct scene *)*state)->is_unforced = true;
	scene_as_authority(*state);
	return failed;
}

static void
force(struct scene *scene)
{
	scene_prereq(scene, "_force", CLASS_IN, TYPE_TXT, scene_txt(scene, "1"));
}

/* The checks for mistakes of carriers apply to the authority, too. */
static void
authority__mistakes__refused_unless_forced(void **state)
{
	static const char *const texts[] = { "status=sold", "lrn=xyz", "ocn=Deutsche Telekom AG",
		"colour=red", "no attribute" };
	struct scene *scene = *state;

	for (size_t i = 0; i < sizeof texts / sizeof texts[0]; i++) {
		scene_add_txt(scene, "3.2.1", texts[i]);
		if (scene_send(scene) != REFUSED)
			fail_msg("accepted: %s", texts[i]);
		assert_non_null(strstr(scene->out.reason.text, "--force"));
		force(scene);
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
	scene_expect(scene, REFUSED, ERROR_CODE_UNKNOWN_OCN);
	scene_add_txt(scene, "5679._ocn", "name=New");
	scene_add_txt(scene, "9.2.1", "ocn=5679");
	scene_done(scene);
}

/* It names the holder that it ports a number from. In a block that is the
 * block's holder. */
static void
authority__ports_a_number__names_its_holder(void **state)
{
	struct scene *scene = *state;

	scene_add_txt(scene, "5678._ocn", "name=Two");
	scene_done(scene);
	scene_add_txt(scene, "3.2.1", "ocn=5678");
	scene_expect(scene, REFUSED, ERROR_CODE_NOT_HOLDER);
	scene_prereq(scene, "_has.3.2.1", CLASS_IN, TYPE_TXT, scene_txt(scene, "ocn=5678"));
	scene_add_txt(scene, "3.2.1", "ocn=5678");
	scene_expect(scene, NXRRSET, ERROR_CODE_PREREQ_RRSET_MISSING);
	scene_prereq(scene, "_has.3.2.1", CLASS_IN, TYPE_TXT, scene_txt(scene, "ocn=1510"));
	scene_add_txt(scene, "3.2.1", "ocn=5678");
	scene_done(scene);
	scene_prereq(scene, "_has.7.5.2.1", CLASS_IN, TYPE_TXT, scene_txt(scene, "ocn=1510"));
	scene_add_txt(scene, "7.5.2.1", "ocn=5678");
	scene_done(scene);
	force(scene);
	scene_add_txt(scene, "3.2.1", "ocn=1510");
	scene_done(scene);
}

/* `_force.N` names whom N may be ported from. It also holds if nobody has N. */
static void
authority__force_at_a_number__only_from_this_holder(void **state)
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
		scene_prereq(
		    scene, rows[i].prereq, CLASS_IN, TYPE_TXT, scene_txt(scene, rows[i].from));
		scene_add_txt(scene, rows[i].name, "ocn=5678");
		if ((int)scene_send(scene) != rows[i].rcode)
			fail_msg("row %zu: %s", i, scene->out.reason.text);
	}
}

/* Rule: whatever can affect a number's route has a TTL of 900 s at most, even
 * with force. Delegations and glue keep theirs. */
static void
ttl__above_its_limit__lowered(void **state)
{
	enum { WEEK = 604800 };
	static const struct {
		const char *name;
		uint16_t type;
		const char *text;
		uint32_t ttl;
	} rows[] = {
		{ "3.2.1", TYPE_TXT, "cnam=A", 900 },
		{ "77._pool", TYPE_TXT, "digits=3-15", 86400 },
		{ "*.7.7", TYPE_TXT, "ocn=1510", 900 },
		{ "4.7.7", TYPE_A, "\1\2\3\4", 900 }, /* no glue */
		{ "*", TYPE_TXT, "all", 900 },
		{ "8.8", TYPE_CNAME, "target", 900 },
		{ "target", TYPE_TXT, "x", 900 },
		{ "5.5", TYPE_NS, "ns", WEEK },
		{ "5.5", TYPE_DS, "\1\1\15\11digest", WEEK },
		{ "ns", TYPE_A, "\1\2\3\4", WEEK },
		{ "1510._ocn", TYPE_TXT, "name=A", 86400 },
		{ "3.2.1.w", TYPE_TXT, "zip=10027", 86400 },
	};
	struct scene *scene = *state;

	for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
		const uint16_t type = rows[i].type;
		struct blob rdata = blob_of_text(rows[i].text);
		if (type == TYPE_TXT)
			rdata = scene_txt(scene, rows[i].text);
		else if (type != TYPE_DS && type != TYPE_A)
			rdata = scene_name(scene, rows[i].text);
		if (i > 0)
			force(scene);
		scene_change(scene, rows[i].name, CLASS_IN, type, WEEK, rdata);
		scene_done(scene);
		assert_int_equal(scene_ttl(scene, rows[i].name, type), rows[i].ttl);
		assert_true(rows[i].ttl == WEEK || scene->out.n_warnings > 0);
	}
	/* ocn=, which the registry has added with the TTL of the address */
	assert_int_equal(scene_ttl(scene, "4.7.7", TYPE_TXT), 900);
}

int
main(void)
{
#define TEST(f) cmocka_unit_test_setup_teardown(f, setup, scene_teardown)
	const struct CMUnitTest tests[] = {
		TEST(authority__mistakes__refused_unless_forced),
		TEST(authority__unknown_ocn__refused),
		TEST(authority__ports_a_number__names_its_holder),
		TEST(authority__force_at_a_number__only_from_this_holder),
		TEST(ttl__above_its_limit__lowered),
	};
#undef TEST
	return cmocka_run_group_tests(tests, NULL, NULL);
}

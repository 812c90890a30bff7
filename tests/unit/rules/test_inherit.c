/*
 * A number says only what differs from its block. test_model compares random
 * requests with a model of the rules; here are the rules one by one.
 */
#include "unit/unit.h"

#include "unit/rules/scene.h"

#define GATEWAY "!^(.*)$!sip:\\1@gw.example!"
#define SMS "!^(.*)$!tel:\\1!"
#define DESK "!^.*$!sip:desk@example.net!"

static const char block[] = "*.6.5.5.1.0.2.1";
static const char number[] = "2.4.0.0.6.5.5.1.0.2.1";
static const char behind[] = "*.2.4.0.0.6.5.5.1.0.2.1";

/* 1510 has a block with a route, in a pool whose numbers have 11 digits. */
static int
setup(void **state)
{
	struct scene *scene = scene_create();

	scene_add_txt(scene, "1201._pool", "pool=open");
	scene_add_txt(scene, "1201._pool", "digits=11");
	scene_add_txt(scene, block, "ocn=1510");
	scene_add_txt(scene, block, "x-site=1");
	scene_add(scene, block, TYPE_NAPTR, scene_naptr(scene, 10, "E2U+sip", GATEWAY));
	scene_done(scene);
	scene_as(scene, "1510");
	*state = scene;
	return 0;
}

static bool
has_gateway(struct scene *scene, const char *name)
{
	return scene_has(scene, name, TYPE_NAPTR, scene_naptr(scene, 10, "E2U+sip", GATEWAY));
}

/* Rule: a number with a caller's name keeps the route of its block, and follows
 * it when it changes. */
static void
inherit__other_category__block_answers(void **state)
{
	struct scene *scene = *state;

	scene_add_txt(scene, number, "cnam=BOB");
	scene_done(scene);
	assert_true(has_gateway(scene, number));
	assert_true(scene_has_txt(scene, number, "x-site=1"));
	assert_true(scene_has_txt(scene, number, "cnam=BOB"));
	assert_int_equal(scene_count(scene, number, TYPE_TXT), 3);
	scene_delete_type(scene, block, TYPE_NAPTR);
	scene_add(scene, block, TYPE_NAPTR, scene_naptr(scene, 20, "E2U+sip", DESK));
	scene_done(scene);
	assert_false(has_gateway(scene, number));
	assert_int_equal(scene_count(scene, number, TYPE_NAPTR), 1);
}

/* Rule: own records take the place of the block's in the same category only,
 * and the block's are back when they go. Deleting inherited ones does
 * nothing. */
static void
inherit__own_route__replaces_calls_only(void **state)
{
	struct scene *scene = *state;

	scene_add(scene, number, TYPE_NAPTR, scene_naptr(scene, 30, "E2U+sms:tel", SMS));
	scene_done(scene);
	assert_true(has_gateway(scene, number));
	assert_int_equal(scene_count(scene, number, TYPE_NAPTR), 2);
	scene_add(scene, number, TYPE_NAPTR, scene_naptr(scene, 10, "E2U+sip", DESK));
	scene_done(scene);
	assert_false(has_gateway(scene, number));
	scene_delete_type(scene, number, TYPE_NAPTR);
	scene_done(scene);
	assert_true(has_gateway(scene, number));
	scene_delete_type(scene, number, TYPE_NAPTR);
	scene_done(scene);
	assert_true(has_gateway(scene, number));
	assert_int_equal(scene->out.transaction.n_changes, 0);
}

/* Rule: a block of longer numbers keeps its route when the number that is its
 * prefix is assigned, and gets none of that number's values. */
static void
inherit__longer_block_below_number__keeps_route(void **state)
{
	struct scene *scene = *state;

	scene_as_authority(scene);
	scene_add_txt(scene, behind, "digits=12");
	scene_done(scene);
	scene_as(scene, "1510");
	scene_add_txt(scene, number, "cnam=BOB");
	scene_done(scene);
	assert_true(has_gateway(scene, behind));
	assert_false(scene_has_txt(scene, behind, "cnam=BOB"));
}

/* Rule: route=own is no route from the block. */
static void
inherit__route_own__no_route(void **state)
{
	struct scene *scene = *state;

	scene_add_txt(scene, number, "route=own");
	scene_done(scene);
	assert_int_equal(scene_count(scene, number, TYPE_NAPTR), 0);
	assert_true(scene_has_txt(scene, number, "x-site=1"));
}

/* Rule: editing a number does not break its call routing by accident. If the
 * client forces it, its own NAPTR wins. */
static void
inherit__own_naptr_hides_call_route__needs_force(void **state)
{
	struct scene *scene = *state;
	static const char *const names[] = { number, "1.0.0.7.6.5.5.1.0.2.1" };

	scene_add_txt(scene, "*.7.6.5.5.1.0.2.1", "cnam=WEST");
	scene_done(scene);
	for (size_t i = 0; i < 2; i++) {
		scene_add(scene, names[i], TYPE_NAPTR, scene_naptr(scene, 10, "E2U+sms:tel", SMS));
		scene_expect(scene, REFUSED, ERROR_CODE_INVALID_VALUE);
		assert_non_null(strstr(scene->out.reason.text, "would hide the call route"));
		scene_force(scene);
		scene_add(scene, names[i], TYPE_NAPTR, scene_naptr(scene, 10, "E2U+sms:tel", SMS));
		scene_done(scene);
		assert_false(has_gateway(scene, names[i]));
		assert_int_equal(scene_count(scene, names[i], TYPE_NAPTR), 1);
		scene_add_txt(scene, names[i], "cnam=ANN");
		scene_done(scene);
	}
}

/* Rule: the same holds if the number gives up its own route, and for the route
 * of a block that names no holder. */
static void
inherit__route_hidden_indirectly__needs_force(void **state)
{
	struct scene *scene = *state;

	scene_add_txt(scene, number, "route=own");
	scene_add(scene, number, TYPE_NAPTR, scene_naptr(scene, 10, "E2U+sms:tel", SMS));
	scene_done(scene);
	scene_delete(scene, number, TYPE_TXT, scene_txt(scene, "route=own"));
	scene_expect(scene, REFUSED, ERROR_CODE_INVALID_VALUE);
	const struct record route = { TYPE_NAPTR, 300, scene_naptr(scene, 30, "E2U+sip", DESK) };
	struct node node = { 0 };
	assert_int_equal(rrsets_build(&scene->arena, &node.rrsets, &route, 1), OK);
	fake_view_put(&scene->fake, scene_owner(scene, "*.7.6.5.5.1.0.2.1"), &node);
	scene_add(
	    scene, "1.0.0.7.6.5.5.1.0.2.1", TYPE_NAPTR, scene_naptr(scene, 30, "E2U+sms:tel", SMS));
	scene_expect(scene, REFUSED, ERROR_CODE_INVALID_VALUE);
}

/* Rule: no answer has two NAPTR of one order and preference: the own one wins.
 * The numbers inside never hold up a change of their block. */
static void
inherit__same_preference__own_wins(void **state)
{
	struct scene *scene = *state;

	scene_add(scene, number, TYPE_NAPTR, scene_naptr(scene, 30, "E2U+sms:tel", SMS));
	scene_done(scene);
	scene_add(scene, block, TYPE_NAPTR, scene_naptr(scene, 30, "E2U+sip", DESK));
	scene_done(scene);
	assert_int_equal(scene_count(scene, number, TYPE_NAPTR), 2);
	assert_true(has_gateway(scene, number));
	assert_true(
	    scene_has(scene, number, TYPE_NAPTR, scene_naptr(scene, 30, "E2U+sms:tel", SMS)));
}

/* Rule: DNS has one TTL for own and inherited records of a type, the lower one;
 * the own ones get theirs back. */
static void
inherit__block_has_lower_ttl__served_with_it(void **state)
{
	struct scene *scene = *state;

	scene_add_txt(scene, number, "cnam=BOB");
	scene_done(scene);
	scene_delete_type(scene, block, TYPE_TXT);
	scene_add_txt(scene, block, "x-site=2");
	scene->changes[scene->request.n_changes - 1].ttl = 60;
	scene_done(scene);
	const struct node node =
	    fake_view_served(&scene->fake, scene_owner(scene, number), &scene->arena);
	struct rrset served;
	assert_true(rrset_find(node_served(&scene->arena, &node), TYPE_TXT, &served));
	assert_int_equal(served.ttl, 60);
	assert_int_equal(scene_ttl(scene, number, TYPE_TXT), 300);
}

/* Rule: longer numbers than those of the block do not exist. Behind a number
 * without extensions, the block's longer numbers answer as the block does. */
static void
inherit__behind_a_number__by_length(void **state)
{
	struct scene *scene = *state;

	scene_add_txt(scene, number, "cnam=BOB");
	scene_done(scene);
	assert_true(scene_is_empty(scene, behind));
	scene_as_authority(scene);
	scene_add_txt(scene, block, "digits=11-13");
	scene_done(scene);
	scene_as(scene, "1510");
	scene_add_txt(scene, number, "cnam=EVE");
	scene_done(scene);
	assert_true(has_gateway(scene, behind));
	assert_false(scene_has_txt(scene, behind, "cnam=EVE"));
}

/* Rule: extensions follow a carrier's number. */
static void
inherit__extensions__follow_the_number(void **state)
{
	struct scene *scene = *state;

	scene_as_authority(scene);
	scene_add_txt(scene, block, "digits=11-13");
	scene_done(scene);
	scene_as(scene, "1510");
	scene_add_txt(scene, number, "cnam=ACME");
	scene_done(scene);
	assert_true(scene_has_txt(scene, behind, "cnam=ACME"));
	assert_true(has_gateway(scene, behind));
}

/* Rule: a smaller block with only a caller's name keeps the larger one's route.
 */
static void
inherit__smaller_block__keeps_route(void **state)
{
	struct scene *scene = *state;

	scene_add_txt(scene, "*.7.6.5.5.1.0.2.1", "cnam=WEST");
	scene_add_txt(scene, "1.0.0.7.6.5.5.1.0.2.1", "x-desk=1");
	scene_done(scene);
	assert_true(has_gateway(scene, "*.7.6.5.5.1.0.2.1"));
	assert_true(has_gateway(scene, "1.0.0.7.6.5.5.1.0.2.1"));
	assert_true(scene_has_txt(scene, "1.0.0.7.6.5.5.1.0.2.1", "cnam=WEST"));
}

/* Rule: a client may test what it has read. */
static void
prereq__inherited_records__are_there(void **state)
{
	struct scene *scene = *state;

	scene_prereq(scene, number, CLASS_ANY, TYPE_NAPTR, none);
	scene_prereq(scene, number, CLASS_NONE, TYPE_ANY, none);
	scene_add_txt(scene, number, "cnam=BOB");
	scene_done(scene);
	scene_prereq(scene, number, CLASS_ANY, TYPE_NAPTR, none);
	scene_prereq(scene, number, CLASS_ANY, TYPE_ANY, none);
	scene_delete_type(scene, number, TYPE_NAPTR);
	scene_done(scene);
}

/* M12: a block changes at one name, and its numbers are not even read. */
static void
inherit__block_changes__one_name(void **state)
{
	enum { NUMBERS = 1000 };
	struct scene *scene = *state;
	char name[64];

	for (unsigned n = 0; n < NUMBERS; n++) {
		snprintf(
		    name, sizeof name, "%u.%u.%u.0.6.5.5.1.0.2.1", n % 10, n / 10 % 10, n / 100);
		scene_add_txt(scene, name, "cnam=BOB");
	}
	scene_done(scene);
	scene_delete_type(scene, block, TYPE_NAPTR);
	scene_add(scene, block, TYPE_NAPTR, scene_naptr(scene, 20, "E2U+sip", DESK));
	scene->fake.n_gets = 0;
	scene->fake.n_walked = 0;
	scene_done(scene);
	assert_int_equal(scene->out.transaction.n_changes, 1);
	assert_in_range(scene->fake.n_gets + scene->fake.n_walked, 1, 30);
	assert_true(scene_has(scene, name, TYPE_NAPTR, scene_naptr(scene, 20, "E2U+sip", DESK)));
}

static void
add_attributes(struct scene *scene, const char *name, char letter, unsigned n)
{
	char text[32];

	for (unsigned i = 0; i < n; i++) {
		snprintf(text, sizeof text, "x-%c%u=1", letter, i);
		scene_add_txt(scene, name, text);
	}
}

/* Rule: own and inherited records of a type are 100 at most. With one more,
 * BIND as a secondary refuses the whole zone (max-records-per-type). */
static void
inherit__too_many_together__type_not_inherited(void **state)
{
	struct scene *scene = *state;

	add_attributes(scene, block, 'a', 48);
	add_attributes(scene, number, 'b', 50);
	scene_done(scene);
	assert_int_equal(scene_count(scene, number, TYPE_TXT), 100);
	add_attributes(scene, number, 'c', 1);
	scene_done(scene);
	assert_int_equal(scene_count(scene, number, TYPE_TXT), 1 + 51);
	assert_true(has_gateway(scene, number));
}

/* R4: the names between a block and a ported number serve the block's records,
 * and go with the number. Only the number is written. A prefix that is too
 * short for a number has none. */
static void
derived__number_in_block__levels_between(void **state)
{
	struct scene *scene = *state;
	const char *prefix = number + 2;

	scene_as_authority(scene);
	scene_add_txt(scene, number, "ocn=7777");
	scene_done(scene);
	assert_int_equal(scene->out.transaction.n_changes, 1);
	assert_false(has_gateway(scene, number));
	assert_true(has_gateway(scene, "*.4.0.0.6.5.5.1.0.2.1"));
	assert_true(has_gateway(scene, "*.0.6.5.5.1.0.2.1"));
	assert_true(scene_is_empty(scene, prefix));
	scene_add_txt(scene, block, "digits=10-11");
	scene_done(scene);
	assert_true(has_gateway(scene, prefix));
	assert_true(scene_is_empty(scene, prefix + 2));
	scene_delete_name(scene, prefix);
	scene_delete_type(scene, "*.0.6.5.5.1.0.2.1", TYPE_NAPTR);
	scene_done(scene);
	assert_int_equal(scene->out.transaction.n_changes, 0);
}

int
main(void)
{
#define TEST(f) cmocka_unit_test_setup_teardown(f, setup, scene_teardown)
	const struct CMUnitTest tests[] = {
		TEST(inherit__other_category__block_answers),
		TEST(inherit__own_route__replaces_calls_only),
		TEST(inherit__longer_block_below_number__keeps_route),
		TEST(inherit__route_own__no_route),
		TEST(inherit__own_naptr_hides_call_route__needs_force),
		TEST(inherit__route_hidden_indirectly__needs_force),
		TEST(inherit__same_preference__own_wins),
		TEST(inherit__block_has_lower_ttl__served_with_it),
		TEST(inherit__behind_a_number__by_length),
		TEST(inherit__extensions__follow_the_number),
		TEST(inherit__smaller_block__keeps_route),
		TEST(derived__number_in_block__levels_between),
		TEST(prereq__inherited_records__are_there),
		TEST(inherit__block_changes__one_name),
		TEST(inherit__too_many_together__type_not_inherited),
	};
#undef TEST
	return cmocka_run_group_tests(tests, NULL, NULL);
}

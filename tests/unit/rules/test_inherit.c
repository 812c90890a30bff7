/*
 * A number says only what differs from its block. test_model compares random
 * requests with a model of the rules; here are the rules one by one.
 */
#include "unit/unit.h"

#include "unit/rules/fixture.h"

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
	struct fixture *fixture = fixture_create();

	fixture_add_txt(fixture, "1201._pool", "pool=open");
	fixture_add_txt(fixture, "1201._pool", "digits=11");
	fixture_add_txt(fixture, block, "ocn=1510");
	fixture_add_txt(fixture, block, "x-site=1");
	fixture_add(fixture, block, TYPE_NAPTR, fixture_naptr(fixture, 10, "E2U+sip", GATEWAY));
	fixture_done(fixture);
	fixture_as(fixture, "1510");
	*state = fixture;
	return 0;
}

#define FIXTURE setup, fixture_teardown, struct fixture *fixture

static bool
has_gateway(struct fixture *fixture, const char *name)
{
	return fixture_has(
	    fixture, name, TYPE_NAPTR, fixture_naptr(fixture, 10, "E2U+sip", GATEWAY));
}

/* Rule: a number with a caller's name keeps the route of its block, and follows
 * it when it changes. */
TEST(inherit__other_category__block_answers, FIXTURE)
{
	fixture_add_txt(fixture, number, "cnam=BOB");
	fixture_done(fixture);
	assert_true(has_gateway(fixture, number));
	assert_true(fixture_has_txt(fixture, number, "x-site=1"));
	assert_true(fixture_has_txt(fixture, number, "cnam=BOB"));
	assert_int_equal(fixture_count(fixture, number, TYPE_TXT), 3);
	fixture_delete_type(fixture, block, TYPE_NAPTR);
	fixture_add(fixture, block, TYPE_NAPTR, fixture_naptr(fixture, 10, "E2U+sip", DESK));
	fixture_done(fixture);
	assert_false(has_gateway(fixture, number));
	assert_int_equal(fixture_count(fixture, number, TYPE_NAPTR), 1);
}

/* Rule: own records take the place of the block's in the same category only,
 * and the block's are back when they go. Deleting inherited ones does
 * nothing. */
TEST(inherit__own_route__replaces_calls_only, FIXTURE)
{
	fixture_add(fixture, number, TYPE_NAPTR, fixture_naptr(fixture, 30, "E2U+sms:tel", SMS));
	fixture_done(fixture);
	assert_true(has_gateway(fixture, number));
	assert_int_equal(fixture_count(fixture, number, TYPE_NAPTR), 2);
	fixture_add(fixture, number, TYPE_NAPTR, fixture_naptr(fixture, 10, "E2U+sip", DESK));
	fixture_done(fixture);
	assert_false(has_gateway(fixture, number));
	fixture_delete_type(fixture, number, TYPE_NAPTR);
	fixture_done(fixture);
	assert_true(has_gateway(fixture, number));
	fixture_delete_type(fixture, number, TYPE_NAPTR);
	fixture_done(fixture);
	assert_true(has_gateway(fixture, number));
	assert_int_equal(fixture->out.transaction.n_changes, 0);
}

/* Rule: a block of longer numbers keeps its route when the number that is its
 * prefix is assigned, and gets none of that number's values. */
TEST(inherit__longer_block_below_number__keeps_route, FIXTURE)
{
	fixture_as_authority(fixture);
	fixture_add_txt(fixture, behind, "digits=12");
	fixture_done(fixture);
	fixture_as(fixture, "1510");
	fixture_add_txt(fixture, number, "cnam=BOB");
	fixture_done(fixture);
	assert_true(has_gateway(fixture, behind));
	assert_false(fixture_has_txt(fixture, behind, "cnam=BOB"));
}

/* Rule: route=none is no route from the block. */
TEST(inherit__route_none__no_route, FIXTURE)
{
	fixture_add_txt(fixture, number, "route=none");
	fixture_done(fixture);
	assert_int_equal(fixture_count(fixture, number, TYPE_NAPTR), 0);
	assert_true(fixture_has_txt(fixture, number, "x-site=1"));
}

/* Rule: a record of another service hides no route, even with its order and preference. That
 * holds at a number and in an entry, whichever record comes first. */
TEST(inherit__same_preference__hides_nothing, FIXTURE)
{
	static const char *const names[] = { number, "*.7.6.5.5.1.0.2.1" };

	for (size_t i = 0; i < 2; i++) {
		fixture_add(
		    fixture, names[i], TYPE_NAPTR, fixture_naptr(fixture, 10, "E2U+sms:tel", SMS));
		fixture_add(fixture, names[i], TYPE_NAPTR,
		    fixture_naptr(fixture, 100, "E2U+email:mailto", "!^.*$!mailto:a@b.example!"));
		fixture_done(fixture);
		assert_int_equal(fixture->out.n_warnings, 0);
		assert_true(has_gateway(fixture, names[i]));
	}
	fixture_add_txt(fixture, block, "lrn=+12015560000");
	fixture_done(fixture);
	for (size_t i = 0; i < 2; i++)
		assert_int_equal(fixture_count(fixture, names[i], TYPE_NAPTR), 4);
}

static struct blob
desk_with_capital_flag(struct fixture *fixture)
{
	const struct blob rdata = fixture_naptr(fixture, 10, "E2U+sip", DESK);
	uint8_t *copy = arena_copy(&fixture->arena, rdata.data, rdata.len);

	assert_int_equal(copy[5], 'u');
	copy[5] = 'U';
	return (struct blob){ copy, rdata.len };
}

/* Rule: the flag U is stored as u, and means u in prerequisites and deletions. */
TEST(naptr__capital_flag__means_the_small_one, FIXTURE)
{
	static const char *const names[] = { number, "*.7.6.5.5.1.0.2.1",
		"1510._route.8.6.5.5.1.0.2.1" };

	for (size_t i = 0; i < 3; i++) {
		fixture_add(fixture, names[i], TYPE_NAPTR, desk_with_capital_flag(fixture));
		fixture_done(fixture);
		assert_true(fixture_has(
		    fixture, names[i], TYPE_NAPTR, fixture_naptr(fixture, 10, "E2U+sip", DESK)));
		fixture_prereq(
		    fixture, names[i], CLASS_IN, TYPE_NAPTR, desk_with_capital_flag(fixture));
		fixture_delete(fixture, names[i], TYPE_NAPTR, desk_with_capital_flag(fixture));
		fixture_done(fixture);
		assert_false(fixture_has(
		    fixture, names[i], TYPE_NAPTR, fixture_naptr(fixture, 10, "E2U+sip", DESK)));
	}
}

/* Rule: DNS has one TTL for own and inherited records of a type, the lower one;
 * the own ones get theirs back. */
TEST(inherit__block_has_lower_ttl__served_with_it, FIXTURE)
{
	fixture_add_txt(fixture, number, "cnam=BOB");
	fixture_done(fixture);
	fixture_delete_type(fixture, block, TYPE_TXT);
	fixture_add_txt(fixture, block, "x-site=2");
	fixture->changes[fixture->request.n_changes - 1].ttl = 60;
	fixture_done(fixture);
	const struct node node =
	    fake_view_served(&fixture->fake, fixture_owner(fixture, number), &fixture->arena);
	struct rrset served;
	assert_true(rrset_find(node_served(&fixture->arena, &node), TYPE_TXT, &served));
	assert_int_equal(served.ttl, 60);
	assert_int_equal(fixture_ttl(fixture, number, TYPE_TXT), 300);
}

/* Rule: longer numbers than those of the block do not exist. Behind a number
 * without extensions, the block's longer numbers answer as the block does. */
TEST(inherit__behind_a_number__by_length, FIXTURE)
{
	fixture_add_txt(fixture, number, "cnam=BOB");
	fixture_done(fixture);
	assert_true(fixture_is_empty(fixture, behind));
	fixture_as_authority(fixture);
	fixture_add_txt(fixture, block, "digits=11-13");
	fixture_done(fixture);
	fixture_as(fixture, "1510");
	fixture_add_txt(fixture, number, "cnam=EVE");
	fixture_done(fixture);
	assert_true(has_gateway(fixture, behind));
	assert_false(fixture_has_txt(fixture, behind, "cnam=EVE"));
}

/* Rule: extensions follow a carrier's number. */
TEST(inherit__extensions__follow_the_number, FIXTURE)
{
	fixture_as_authority(fixture);
	fixture_add_txt(fixture, block, "digits=11-13");
	fixture_done(fixture);
	fixture_as(fixture, "1510");
	fixture_add_txt(fixture, number, "cnam=ACME");
	fixture_done(fixture);
	assert_true(fixture_has_txt(fixture, behind, "cnam=ACME"));
	assert_true(has_gateway(fixture, behind));
}

/* Rule: a smaller block with only a caller's name keeps the larger one's route.
 */
TEST(inherit__smaller_block__keeps_route, FIXTURE)
{
	fixture_add_txt(fixture, "*.7.6.5.5.1.0.2.1", "cnam=WEST");
	fixture_add_txt(fixture, "1.0.0.7.6.5.5.1.0.2.1", "x-desk=1");
	fixture_done(fixture);
	assert_true(has_gateway(fixture, "*.7.6.5.5.1.0.2.1"));
	assert_true(has_gateway(fixture, "1.0.0.7.6.5.5.1.0.2.1"));
	assert_true(fixture_has_txt(fixture, "1.0.0.7.6.5.5.1.0.2.1", "cnam=WEST"));
}

/* R4: the names between a block and a ported number serve the block's records,
 * and go with the number. Only the number is written. A prefix that is too
 * short for a number has none. */
TEST(derived__number_in_block__levels_between, FIXTURE)
{
	const char *prefix = number + 2;

	fixture_as_authority(fixture);
	fixture_add_txt(fixture, number, "ocn=7777");
	fixture_done(fixture);
	assert_int_equal(fixture->out.transaction.n_changes, 1);
	assert_false(has_gateway(fixture, number));
	assert_true(has_gateway(fixture, "*.4.0.0.6.5.5.1.0.2.1"));
	assert_true(has_gateway(fixture, "*.0.6.5.5.1.0.2.1"));
	assert_true(fixture_is_empty(fixture, prefix));
	fixture_add_txt(fixture, block, "digits=10-11");
	fixture_done(fixture);
	assert_true(has_gateway(fixture, prefix));
	assert_true(fixture_is_empty(fixture, prefix + 2));
	fixture_delete_name(fixture, prefix);
	fixture_delete_type(fixture, "*.0.6.5.5.1.0.2.1", TYPE_NAPTR);
	fixture_done(fixture);
	assert_int_equal(fixture->out.transaction.n_changes, 0);
}

/* Rule: a client may test what it has read. */
TEST(prereq__inherited_records__are_there, FIXTURE)
{
	fixture_prereq(fixture, number, CLASS_ANY, TYPE_NAPTR, none);
	fixture_prereq(fixture, number, CLASS_NONE, TYPE_ANY, none);
	fixture_add_txt(fixture, number, "cnam=BOB");
	fixture_done(fixture);
	fixture_prereq(fixture, number, CLASS_ANY, TYPE_NAPTR, none);
	fixture_prereq(fixture, number, CLASS_ANY, TYPE_ANY, none);
	fixture_delete_type(fixture, number, TYPE_NAPTR);
	fixture_done(fixture);
}

/* M12: a block changes at one name, and its numbers are not even read. */
TEST(inherit__block_changes__one_name, FIXTURE)
{
	enum { NUMBERS = 1000 };
	char name[64];

	for (unsigned n = 0; n < NUMBERS; n++) {
		snprintf(
		    name, sizeof name, "%u.%u.%u.0.6.5.5.1.0.2.1", n % 10, n / 10 % 10, n / 100);
		fixture_add_txt(fixture, name, "cnam=BOB");
	}
	fixture_done(fixture);
	fixture_delete_type(fixture, block, TYPE_NAPTR);
	fixture_add(fixture, block, TYPE_NAPTR, fixture_naptr(fixture, 10, "E2U+sip", DESK));
	fixture->fake.n_gets = 0;
	fixture->fake.n_walked = 0;
	fixture_done(fixture);
	assert_int_equal(fixture->out.transaction.n_changes, 1);
	assert_in_range(fixture->fake.n_gets + fixture->fake.n_walked, 1, 30);
	assert_true(
	    fixture_has(fixture, name, TYPE_NAPTR, fixture_naptr(fixture, 10, "E2U+sip", DESK)));
}

static void
add_attributes(struct fixture *fixture, const char *name, char letter, unsigned n)
{
	char text[32];

	for (unsigned i = 0; i < n; i++) {
		snprintf(text, sizeof text, "x-%c%u=1", letter, i);
		fixture_add_txt(fixture, name, text);
	}
}

/* Rule: own and inherited records of a type are 100 at most. With one more,
 * BIND as a secondary refuses the whole zone (max-records-per-type). */
TEST(inherit__too_many_together__type_not_inherited, FIXTURE)
{
	add_attributes(fixture, block, 'a', 48);
	add_attributes(fixture, number, 'b', 50);
	fixture_done(fixture);
	assert_int_equal(fixture_count(fixture, number, TYPE_TXT), 100);
	add_attributes(fixture, number, 'c', 1);
	fixture_done(fixture);
	assert_int_equal(fixture_count(fixture, number, TYPE_TXT), 1 + 51);
	assert_true(has_gateway(fixture, number));
}

TEST_MAIN(NULL, NULL)

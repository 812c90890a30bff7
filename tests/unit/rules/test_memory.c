/*
 * The memory of a request is bounded in bytes. Here every number that the rules read is heavy,
 * so a few hundred reach the limit.
 */
#include "unit/unit.h"

#include "rules/validation.h"
#include "unit/rules/fixture.h"

enum {
	HEAVY = 1 << 20, /* bytes for reading a number */
	TOO_MANY = VALIDATION_MEMORY_MAX / HEAVY + 20,
	FITTING = VALIDATION_MEMORY_MAX / HEAVY * 3 / 4,
};

static struct view light;
static size_t peak; /* of the arena, in bytes */

static enum status
get_heavy(void *arg, struct blob owner, struct arena *arena, struct node *out)
{
	const struct name_class class = name_classify(owner);
	const enum status status = light.get(arg, owner, arena, out);

	if (class.kind == NAME_NUMBER && out->rrsets.len > 0 && tn_count(class.tn) == 6)
		(void)arena_alloc(arena, HEAVY);
	if (arena->total > peak)
		peak = arena->total;
	return status;
}

static const char *
number(unsigned i)
{
	static char name[32];

	snprintf(name, sizeof name, "%u.%u.%u.9.2.1", i % 10, i / 10 % 10, i / 100);
	return name;
}

static void
add_to_each(struct fixture *fixture, unsigned n, const char *text)
{
	for (unsigned i = 0; i < n; i++)
		fixture_add_txt(fixture, number(i), text);
}

static void
make_heavy(struct fixture *fixture)
{
	light = fixture->fake.view;
	fixture->fake.view.get = get_heavy;
	peak = 0;
}

static int
setup(void **state)
{
	fixture_setup_lengths(state);
	struct fixture *fixture = *state;
	add_to_each(fixture, TOO_MANY, "ocn=1510");
	fixture_done(fixture);
	return 0;
}

#define FIXTURE setup, fixture_teardown, struct fixture *fixture

static void
expect_too_large(struct fixture *fixture)
{
	fixture_expect(fixture, REFUSED, ERROR_CODE_TOO_LARGE);
	assert_in_range(peak, VALIDATION_MEMORY_MAX, VALIDATION_MEMORY_MAX + 2 * HEAVY);
	arena_reset(&fixture->arena);
}

TEST(rules_validate__carrier_reads_too_much__refused, FIXTURE)
{
	make_heavy(fixture);
	add_to_each(fixture, TOO_MANY, "cnam=A");
	expect_too_large(fixture);
	for (unsigned i = 0; i < TOO_MANY; i++)
		fixture_prereq(fixture, number(i), CLASS_ANY, TYPE_TXT, none);
	expect_too_large(fixture);
	for (unsigned i = 0; i < TOO_MANY; i++)
		fixture_prereq(
		    fixture, number(i), CLASS_IN, TYPE_TXT, fixture_txt(fixture, "ocn=1510"));
	expect_too_large(fixture);
	add_to_each(fixture, TOO_MANY / 2, "cnam=A"); /* fewer, as the refusal advises */
	fixture_done(fixture);
}

/* The rules read the numbers below a new block without adding them to the write set. */
TEST(rules_validate__one_prefix_has_too_much_below__refused, FIXTURE)
{
	make_heavy(fixture);
	fixture_add_txt(fixture, "*.9.2.1", "ocn=1510");
	expect_too_large(fixture);
}

TEST(rules_validate__carrier_reads_nearly_the_limit__accepted, FIXTURE)
{
	make_heavy(fixture);
	add_to_each(fixture, VALIDATION_MEMORY_MAX / HEAVY - 2, "cnam=A");
	fixture_done(fixture);
}

/* A carrier must not be able to block the authority by what it stores. */
TEST(rules_validate__authority_reads_as_much__accepted, FIXTURE)
{
	make_heavy(fixture);
	fixture_as_authority(fixture);
	add_to_each(fixture, TOO_MANY, "cnam=A");
	fixture_done(fixture);
}

/* The request and the trial of its port each read all numbers. */
TEST(order__trial_takes_most_of_the_limit__placed, FIXTURE)
{
	make_heavy(fixture);
	fixture_as(fixture, "5678");
	add_to_each(fixture, FITTING, "ocn=5678");
	fixture_add_txt(fixture, "_port", "order");
	fixture_done(fixture);
}

/* The losing carrier must not be able to fail a port by what it stores after the order. */
TEST(order__port_exceeds_the_limit__completed_in_parts, FIXTURE)
{
	fixture_as(fixture, "5678");
	add_to_each(fixture, TOO_MANY, "ocn=5678");
	fixture_add_txt(fixture, "_port", "order");
	fixture_done(fixture);
	const size_t slot = fixture->n_slots;
	make_heavy(fixture);
	fixture_as(fixture, "1510");
	for (unsigned i = 0;
	    i < TOO_MANY && !fixture_has_txt(fixture, number(TOO_MANY - 1), "ocn=5678"); i++) {
		fixture_add_txt(fixture, "_port", i == 0 ? "approve" : "tick");
		fixture_add_id(fixture, "_port", slot);
		fixture_done(fixture);
		arena_reset(&fixture->arena);
		fixture->request.channel = CHANNEL_CONTROL;
		fixture->request.actor = (struct actor){ .role = ROLE_REGISTRAR };
	}
	for (unsigned i = 0; i < TOO_MANY; i++)
		assert_true(fixture_has_txt(fixture, number(i), "ocn=5678"));
	assert_in_range(peak, 0, 2 * VALIDATION_MEMORY_MAX);
}

/* Otherwise the limit would let a carrier try PINs without their being counted. */
TEST(pin__limit_is_reached_while_counting__counted, FIXTURE)
{
	for (unsigned i = 0; i < TOO_MANY; i++)
		fixture_set_pin(fixture, number(i), 1);
	fixture_done(fixture);
	make_heavy(fixture);
	fixture_as(fixture, "5678");
	add_to_each(fixture, TOO_MANY, "ocn=5678");
	for (unsigned i = 0; i < TOO_MANY; i++)
		fixture_pin(fixture, number(i), i < TOO_MANY - 1);
	fixture_expect(fixture, NXRRSET, ERROR_CODE_PIN_WRONG);
	assert_int_equal(fixture_attempts(fixture, number(TOO_MANY - 1), "5678"), 1);
}

TEST_MAIN(NULL, NULL)

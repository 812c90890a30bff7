/*
 * Prefixes that are delegated to another registry: NS at P.Z.
 */
#include "unit/unit.h"

#include "unit/rules/fixture.h"

/* Pool 1; 2.1 is delegated, with glue; 1510 holds 5.3.1 and *.4.1. */
static int
setup(void **state)
{
	struct fixture *fixture = fixture_create();

	fixture_add_txt(fixture, "1._pool", "pool=open");
	fixture_add_txt(fixture, "1._pool", "block-digits=1");
	fixture_add_txt(fixture, "1._pool", "aging=0");
	fixture_add(fixture, "2.1", TYPE_NS, fixture_name(fixture, "ns.2.1"));
	fixture_add(fixture, "ns.2.1", TYPE_A, fixture_a(fixture, "\1\2\3\4"));
	fixture_add_txt(fixture, "5.3.1", "ocn=1510");
	fixture_add_txt(fixture, "*.4.1", "ocn=1510");
	assert_int_equal(fixture_send(fixture), NOERROR);
	*state = fixture;
	return 0;
}

#define FIXTURE setup, fixture_teardown, struct fixture *fixture

static void
expect(struct fixture *fixture, int rcode)
{
	assert_int_equal(fixture_send(fixture), rcode);
	assert_int_equal(
	    fixture->out.error_code, rcode == REFUSED ? ERROR_CODE_DELEGATED : ERROR_CODE_NONE);
}

/* Nothing is held below a delegation, not even for the authority. */
TEST(allocate__below_a_delegation__refused, FIXTURE)
{
	static const char *const names[] = { "7.2.1", "2.1", "*.7.2.1", "*.2.1" };

	for (size_t i = 0; i < sizeof names / sizeof names[0]; i++) {
		fixture_add_txt(fixture, names[i], "ocn=1510");
		expect(fixture, REFUSED);
	}
	fixture_as(fixture, "1510");
	fixture_add_txt(fixture, "7.2.1", "ocn=1510");
	expect(fixture, REFUSED);
	fixture_add_txt(fixture, "2.2", "x-a=1"); /* no pool: another rule */
	assert_int_equal(fixture_send(fixture), REFUSED);
	fixture_add_txt(fixture, "7.3.1", "ocn=1510");
	expect(fixture, NOERROR);
}

/* A prefix is not delegated while something below it is held: resolvers would
 * not find it any more. */
TEST(delegate__something_held_below__refused, FIXTURE)
{
	static const char *const names[] = { "3.1", "5.3.1", "4.1", "1" };

	for (size_t i = 0; i < sizeof names / sizeof names[0]; i++) {
		fixture_add(fixture, names[i], TYPE_NS, fixture_name(fixture, "ns1"));
		expect(fixture, REFUSED);
	}
	fixture_add(fixture, "6.1", TYPE_NS, fixture_name(fixture, "ns1"));
	expect(fixture, NOERROR);
	/* one more name server for what is delegated */
	fixture_add(fixture, "2.1", TYPE_NS, fixture_name(fixture, "ns1"));
	expect(fixture, NOERROR);
}

/* One message counts by its net effect, in whatever order it says things. */
TEST(delegate__one_message__net_effect, FIXTURE)
{
	fixture_add(fixture, "7.1", TYPE_NS, fixture_name(fixture, "ns1"));
	fixture_add_txt(fixture, "5.7.1", "ocn=1510");
	expect(fixture, REFUSED);
	fixture_delete_type(fixture, "2.1", TYPE_NS);
	fixture_add_txt(fixture, "5.2.1", "ocn=1510");
	expect(fixture, NOERROR);
	fixture_add_txt(fixture, "5.3.1", "status=released");
	fixture_add(fixture, "3.1", TYPE_NS, fixture_name(fixture, "ns1"));
	expect(fixture, NOERROR);
}

/* The holder of a block around a delegation can neither write there nor end
 * it. */
TEST(delegated__inside_a_block__holder_refused, FIXTURE)
{
	fixture_add(fixture, "7.4.1", TYPE_NS, fixture_name(fixture, "ns1"));
	expect(fixture, NOERROR);
	fixture_as(fixture, "1510");
	fixture_delete_name(fixture, "7.4.1");
	expect(fixture, REFUSED);
	fixture_delete_type(fixture, "7.4.1", TYPE_NS);
	expect(fixture, REFUSED);
	fixture_add_txt(fixture, "7.4.1", "status=released");
	expect(fixture, REFUSED);
	fixture_add_txt(fixture, "7.4.1", "cnam=HIDDEN");
	expect(fixture, REFUSED);
	fixture_as_authority(fixture);
	fixture_add_txt(fixture, "*.4.1", "status=released");
	expect(fixture, NOERROR);
	assert_int_equal(fixture_count(fixture, "7.4.1", TYPE_NS), 1);
}

/* Aging reserves a number for its last holder, so it is not allowed either. */
TEST(release__below_a_delegation__refused, FIXTURE)
{
	fixture_add(fixture, "1.4.1", TYPE_NS, fixture_name(fixture, "ns1"));
	fixture_add_txt(fixture, "1._pool", "aging=45");
	expect(fixture, NOERROR);
	fixture_as(fixture, "1510");
	fixture_add_txt(fixture, "2.1.4.1", "status=released");
	expect(fixture, REFUSED);
	fixture_add_txt(fixture, "2.2.4.1", "status=released");
	expect(fixture, NOERROR);
}

/* The API and the port list could not follow it. */
TEST(dname__even_forced__refused, FIXTURE)
{
	fixture_force(fixture);
	fixture_add(fixture, "9.1", TYPE_DNAME, fixture_name(fixture, "8.1"));
	fixture_expect(fixture, REFUSED, ERROR_CODE_TYPE_NOT_ALLOWED);
}

TEST_MAIN(NULL, NULL)

/* Ports with carriers outside the registry. test_order_model.c covers the life of their orders. */
#include "unit/unit.h"

#include "unit/rules/fixture.h"

#define OWN "3.2.1"
#define RIVALS "4.2.1"
#define STRANGE "2.4.1.0.5.5.5.2.1.3.1"
#define LRN "lrn=+13125550000"

static void
grant(struct fixture *fixture, const char *carrier)
{
	fixture_as_authority(fixture);
	fixture_add_txt(fixture, carrier, "outside-ports=yes");
	fixture_done(fixture);
}

static int
setup(void **state)
{
	(void)fixture_setup_carriers(state);
	grant(*state, "1510._ocn");
	fixture_as(*state, "1510");
	return 0;
}

#define FIXTURE setup, fixture_teardown, struct fixture *fixture

static void
order(struct fixture *fixture, const char *number, const char *ocn)
{
	fixture_add_txt(fixture, "_port", "order");
	fixture_add_txt(fixture, number, ocn);
	fixture_add_txt(fixture, number, LRN);
}

TEST(port_out__by_the_holder__ends_the_pin, FIXTURE)
{
	order(fixture, RIVALS, "ocn=OTHER");
	fixture_expect(fixture, REFUSED, ERROR_CODE_NOT_HOLDER);
	order(fixture, OWN, "ocn=OTHER");
	fixture_done(fixture);
	assert_true(fixture_has_txt(fixture, OWN, "ocn=OTHER"));
	assert_false(fixture_has_pin(fixture, OWN));
}

TEST(port__without_the_right_or_an_order__refused, FIXTURE)
{
	fixture_add_txt(fixture, OWN, "ocn=OTHER");
	fixture_add_txt(fixture, OWN, LRN);
	fixture_expect(fixture, REFUSED, ERROR_CODE_FOREIGN_OCN);
	fixture_add_txt(fixture, STRANGE, "ocn=1510");
	assert_int_equal(fixture_send(fixture), REFUSED);
	fixture_as(fixture, "5678");
	fixture_add_txt(fixture, "5678._ocn", "outside-ports=yes");
	fixture_expect(fixture, REFUSED, ERROR_CODE_NOT_AUTHORIZED);
	order(fixture, RIVALS, "ocn=OTHER");
	fixture_expect(fixture, REFUSED, ERROR_CODE_NOT_AUTHORIZED);
	order(fixture, STRANGE, "ocn=5678");
	fixture_expect(fixture, REFUSED, ERROR_CODE_NOT_ALLOCATED);
}

TEST(leaver__of_a_rival__stays, FIXTURE)
{
	order(fixture, OWN, "ocn=OTHER");
	fixture_done(fixture);
	grant(fixture, "5678._ocn");
	fixture_as(fixture, "5678");
	order(fixture, OWN, "ocn=5678");
	fixture_expect(fixture, REFUSED, ERROR_CODE_NOT_AUTHORIZED);
	fixture_add_txt(fixture, OWN, "lrn=+13125551111");
	fixture_expect(fixture, REFUSED, ERROR_CODE_NOT_AUTHORIZED);
}

TEST(leaver__any_other_value__refused, FIXTURE)
{
	order(fixture, OWN, "ocn=OTHER");
	fixture_done(fixture);
	fixture_delete(fixture, OWN, TYPE_TXT, fixture_txt(fixture, "lrn"));
	fixture_expect(fixture, REFUSED, ERROR_CODE_INVALID_VALUE);
	fixture->is_unforced = true;
	for (int i = 0; i < 2; i++) {
		fixture_add(fixture, OWN, TYPE_NAPTR,
		    fixture_naptr(fixture, 10, "E2U+sip", "!^.*$!sip:a@b.example!"));
		fixture_expect(fixture, REFUSED, ERROR_CODE_NOT_HOLDER);
		fixture_add_txt(fixture, OWN ".w", "assignee=Jo");
		fixture_expect(fixture, REFUSED, ERROR_CODE_NOT_HOLDER);
		fixture_add_txt(fixture, OWN, "status=released");
		fixture_expect(fixture, REFUSED, ERROR_CODE_NOT_HOLDER);
		fixture_add_txt(fixture, OWN, "lrn=+13125551111");
		fixture_done(fixture);
		fixture_as_authority(fixture);
	}
}

TEST(port_in__undone__does_not_age, FIXTURE)
{
	order(fixture, STRANGE, "ocn=1510");
	fixture_done(fixture);
	fixture_add_txt(fixture, "_undo." STRANGE, fixture_action(fixture, fixture->n_slots));
	fixture_done(fixture);
	assert_true(fixture_is_empty(fixture, STRANGE));
}

/* No pool gives the lengths of such a number, and a short one would cover a whole area. */
TEST(port_in__fewer_than_seven_digits__refused, FIXTURE)
{
	order(fixture, "5.5.2.1.3.3", "ocn=1510");
	fixture_expect(fixture, REFUSED, ERROR_CODE_LENGTH);
	order(fixture, "5.5.5.2.1.3.3", "ocn=1510");
	fixture_done(fixture);
}

TEST(other__record_block_or_entry__refused_despite_force, FIXTURE)
{
	static const char *const records[][2] = { { "other._ocn", "name=Other" },
		{ "*.5.2.1", "ocn=OTHER" }, { "other._route.5.2.1", LRN } };

	fixture_as_authority(fixture);
	for (size_t i = 0; i < sizeof records / sizeof records[0]; i++) {
		fixture_add_txt(fixture, records[i][0], records[i][1]);
		fixture_expect(fixture, REFUSED, ERROR_CODE_RESERVED_NAME);
	}
}

/* Both numbers have a holder, so the refusal must not say that there is nothing to port. */
TEST(port__without_the_right__names_the_right, FIXTURE)
{
	fixture_as(fixture, "5678");
	order(fixture, "1.6.2.1", "ocn=OTHER");
	fixture_expect(fixture, REFUSED, ERROR_CODE_NOT_AUTHORIZED);
	fixture_as_authority(fixture);
	order(fixture, "1.6.2.1", "ocn=OTHER");
	fixture_done(fixture);
	fixture_as(fixture, "5678");
	order(fixture, "1.6.2.1", "ocn=5678");
	fixture_expect(fixture, REFUSED, ERROR_CODE_NOT_AUTHORIZED);
	grant(fixture, "5678._ocn");
	fixture_as(fixture, "5678");
	order(fixture, "1.6.2.1", "ocn=5678");
	fixture_done(fixture);
}

/* A reserved block has no holder, but is not nobody's. */
TEST(leaver__in_a_reserved_block__stays, FIXTURE)
{
	fixture_as_authority(fixture);
	fixture_add_txt(fixture, STRANGE, "ocn=OTHER");
	fixture_done(fixture);
	fixture_as(fixture, "1510");
	fixture_add_txt(fixture, STRANGE, LRN);
	fixture_done(fixture);
	fixture_as_authority(fixture);
	fixture_add_txt(fixture, "*.5.5.5.2.1.3.1", "reserved=drama");
	fixture_add_txt(fixture, "*.5.5.5.2.1.3.1", "digits=11");
	fixture_done(fixture);
	fixture_as(fixture, "1510");
	fixture_add_txt(fixture, STRANGE, "lrn=+13125551111");
	fixture_expect(fixture, REFUSED, ERROR_CODE_NOT_AUTHORIZED);
}

TEST(port_in__over_records_of_the_authority__refused, FIXTURE)
{
	fixture_as_authority(fixture);
	fixture_add(fixture, STRANGE, TYPE_NAPTR,
	    fixture_naptr(fixture, 10, "E2U+sip", "!^.*$!sip:a@b.example!"));
	fixture_done(fixture);
	fixture_as(fixture, "1510");
	order(fixture, STRANGE, "ocn=1510");
	fixture_expect(fixture, REFUSED, ERROR_CODE_NOT_AUTHORIZED);
	assert_non_null(strstr(fixture->out.reason.text, "the authority has records there"));
}

/* An open order runs with all of its carrier's rights, so it must not be able to release. */
TEST(order__deletes_its_ocn__number_stays_assigned, FIXTURE)
{
	order(fixture, OWN, "ocn=OTHER");
	fixture_done(fixture);
	order(fixture, OWN, "ocn=1510");
	fixture_add_txt(fixture, "_port", "activation=manual");
	fixture_delete(fixture, OWN, TYPE_TXT, fixture_txt(fixture, "ocn=1510"));
	fixture_delete_name(fixture, OWN);
	fixture_add_txt(fixture, OWN, LRN);
	fixture_done(fixture);
	fixture_add_txt(fixture, "_port." OWN, "activate");
	fixture_done(fixture);
	assert_true(fixture_has_txt(fixture, OWN, "ocn=1510"));
}

TEST_MAIN(NULL, NULL)

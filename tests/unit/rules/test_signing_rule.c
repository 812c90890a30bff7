/*
 * Only signing orders change the DNSSEC keys, and DS is allowed only at a
 * delegation.
 */
#include "unit/unit.h"

#include "model/signing.h"
#include "unit/blob.h"
#include "unit/rules/fixture.h"

#define DS BLOB("\0\1\15\11digest")
#define KEY BLOB("\1\1\3\15key")

static uint16_t
give(struct fixture *fixture, enum signing_verb verb)
{
	struct signing_command order = { .verb = verb, .n_ticks = 1 };
	struct request made;

	order.key.public[0] = (uint8_t)verb;
	signing_request(&fixture->arena, &made, &order);
	fixture_change(
	    fixture, "_dnssec._registry", CLASS_IN, TYPE_SIGNING_COMMAND, 0, made.changes[0].rdata);
	return fixture_send(fixture);
}

static int
setup(void **state)
{
	struct fixture *fixture = fixture_create();

	fixture_add(fixture, "w", TYPE_NS, fixture_name(fixture, "ns"));
	fixture_done(fixture);
	fixture->request.channel = CHANNEL_CONTROL;
	*state = fixture;
	return 0;
}

#define FIXTURE setup, fixture_teardown, struct fixture *fixture

/* Rule: nobody adds DNSKEY, CDS or CDNSKEY, and a delete leaves them. */
TEST(update__key_records__stay_as_the_keys_say, FIXTURE)
{
	assert_int_equal(give(fixture, SIGNING_ENABLE), NOERROR);
	assert_int_equal(give(fixture, SIGNING_DISABLE), NOERROR);
	fixture_add(fixture, "e164.example.", TYPE_DNSKEY, KEY);
	fixture_expect(fixture, REFUSED, ERROR_CODE_TYPE_NOT_ALLOWED);
	fixture_add(fixture, "host", TYPE_CDNSKEY, KEY);
	fixture_expect(fixture, REFUSED, ERROR_CODE_TYPE_NOT_ALLOWED);
	fixture_add(fixture, "e164.example.", TYPE_CDS, DS);
	fixture_expect(fixture, REFUSED, ERROR_CODE_TYPE_NOT_ALLOWED);
	fixture_delete_name(fixture, "e164.example.");
	fixture_done(fixture);
	assert_int_equal(fixture_count(fixture, "e164.example.", TYPE_DNSKEY), 1);
	assert_int_equal(fixture_count(fixture, "e164.example.", TYPE_CDS), 1);
}

/* Rule: the state changes only by an order, from the control socket, once all
 * registrars know the rules. */
TEST(order__wrong_way__refused, FIXTURE)
{
	assert_int_equal(give(fixture, SIGNING_ENABLE), NOERROR);
	fixture_delete_name(fixture, "_dnssec._registry");
	fixture_expect(fixture, REFUSED, ERROR_CODE_DNSSEC);
	fixture->request.channel = CHANNEL_UPDATE;
	assert_int_equal(give(fixture, SIGNING_ROLL), REFUSED);
}

/* Rule: a tick changes signatures, so it moves the serial. */
TEST(tick__time_has_come__serial_moves, FIXTURE)
{
	assert_int_equal(give(fixture, SIGNING_ENABLE), NOERROR);
	assert_int_equal(give(fixture, SIGNING_TICK), NOERROR);
	assert_false(fixture->out.is_public);
	fixture->now_ms += SIGNING_TICK_S * 1000;
	assert_int_equal(give(fixture, SIGNING_TICK), NOERROR);
	assert_true(fixture->out.is_public);
}

/* RFC 4035 2.4: DS stands beside NS, and not at the apex. */
TEST(ds__without_delegation__refused, FIXTURE)
{
	static const char *const wrong[] = { "e164.example.", "w" };

	fixture_add(fixture, "sub", TYPE_DS, DS);
	fixture_expect(fixture, REFUSED, ERROR_CODE_TYPE_NOT_ALLOWED);
	for (size_t i = 0; i < sizeof wrong / sizeof wrong[0]; i++) {
		fixture_add(fixture, wrong[i], TYPE_NS, fixture_name(fixture, "ns"));
		fixture_add(fixture, wrong[i], TYPE_DS, DS);
		fixture_expect(fixture, REFUSED, ERROR_CODE_TYPE_NOT_ALLOWED);
	}
	fixture_add(fixture, "sub", TYPE_DS, DS);
	fixture_add(fixture, "sub", TYPE_NS, fixture_name(fixture, "ns"));
	fixture_done(fixture);
	fixture_delete_type(fixture, "sub", TYPE_NS);
	fixture_expect(fixture, REFUSED, ERROR_CODE_TYPE_NOT_ALLOWED);
	fixture_delete_name(fixture, "sub");
	fixture_done(fixture);
}

/* Rule: in a signed zone w, which has unsigned answers below it, is a zone
 * cut. Its name servers can be replaced. */
TEST(own_cut__last_ns_deleted__refused, FIXTURE)
{
	fixture_delete_name(fixture, "w");
	fixture_done(fixture);
	assert_int_equal(give(fixture, SIGNING_ENABLE), REFUSED);
	fixture_add(fixture, "w", TYPE_NS, fixture_name(fixture, "ns"));
	fixture_done(fixture);
	assert_int_equal(give(fixture, SIGNING_ENABLE), NOERROR);
	fixture_delete_name(fixture, "w");
	fixture_expect(fixture, REFUSED, ERROR_CODE_DNSSEC);
	fixture_delete(fixture, "w", TYPE_NS, fixture_name(fixture, "ns"));
	fixture_expect(fixture, REFUSED, ERROR_CODE_DNSSEC);
	fixture_delete_type(fixture, "w", TYPE_NS);
	fixture_add(fixture, "w", TYPE_NS, fixture_name(fixture, "ns2"));
	fixture_done(fixture);
}

TEST_MAIN(NULL, NULL)

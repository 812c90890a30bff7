/*
 * Locks: who sets and removes them, and what they keep others from.
 */
#include "unit/unit.h"

#include "model/numbering.h"
#include "unit/rules/fixture.h"

#define FIXTURE fixture_setup_carriers, fixture_teardown, struct fixture *fixture

enum { CODE = 77, HOUR = 3600 };

/* 1510's number 3.2.1, locked with its PIN. */
static void
lock_port(struct fixture *fixture)
{
	fixture_pin(fixture, "3.2.1", true);
	fixture_add_txt(fixture, "3.2.1", "lock=port");
	fixture_done(fixture);
}

static void
port(struct fixture *fixture, const char *ocn, const char *text)
{
	fixture_as(fixture, ocn);
	fixture_add_txt(fixture, "3.2.1", text);
}

/* A carrier alone could keep a customer by it. */
TEST(lock_port__without_pin__refused, FIXTURE)
{
	fixture_add_txt(fixture, "3.2.1", "lock=port");
	fixture_expect(fixture, REFUSED, ERROR_CODE_LOCKED);
	fixture_set_code(fixture, "3.2.1", CODE, HOUR);
	fixture_done(fixture);
	fixture_add_txt(fixture, "*.5.2.1", "lock=port");
	fixture_expect(fixture, REFUSED, ERROR_CODE_INVALID_VALUE);
	fixture_add_txt(fixture, "3.2.1", "lock=some");
	fixture_expect(fixture, REFUSED, ERROR_CODE_INVALID_VALUE);
	lock_port(fixture);
	assert_true(fixture_has_txt(fixture, "3.2.1", "lock=port"));
}

/* A thief who knows the PIN gets nothing. A code of the holder ports it, and
 * the lock stays. */
TEST(lock_port__port__by_code_only, FIXTURE)
{
	lock_port(fixture);
	fixture_pin(fixture, "3.2.1", true);
	port(fixture, "5678", "ocn=5678");
	fixture_expect(fixture, REFUSED, ERROR_CODE_LOCKED);
	fixture_as(fixture, "1510");
	fixture_set_code(fixture, "3.2.1", CODE, HOUR);
	fixture_done(fixture);
	fixture_code(fixture, "3.2.1", CODE);
	port(fixture, "5678", "ocn=5678");
	fixture_done(fixture);
	assert_true(fixture_has_txt(fixture, "3.2.1", "ocn=5678"));
	assert_true(fixture_has_txt(fixture, "3.2.1", "lock=port"));
}

/* While the number ages, its subscriber ports it with the PIN alone. */
TEST(lock_port__aging__pin_ports, FIXTURE)
{
	fixture_as_authority(fixture);
	fixture_add_txt(fixture, "12._pool", "aging=45");
	fixture_done(fixture);
	fixture_as(fixture, "1510");
	lock_port(fixture);
	fixture_add_txt(fixture, "3.2.1", "status=released");
	fixture_done(fixture);
	fixture_pin(fixture, "3.2.1", true);
	port(fixture, "5678", "ocn=5678");
	fixture_done(fixture);
	assert_true(fixture_has_txt(fixture, "3.2.1", "lock=port"));
}

/* Only a delete of its very text removes a lock: clients delete and add. */
TEST(lock__deletes__only_by_its_text, FIXTURE)
{
	lock_port(fixture);
	fixture_add_txt(fixture, "3.2.1", "ocn=1510");
	fixture_delete_name(fixture, "3.2.1");
	fixture_delete_type(fixture, "3.2.1", TYPE_TXT);
	fixture_done(fixture);
	assert_true(fixture_has_txt(fixture, "3.2.1", "lock=port"));
	assert_true(fixture_has_txt(fixture, "3.2.1", "ocn=1510"));
	assert_int_equal(fixture_count(fixture, "3.2.1", TYPE_TXT), 2);
	fixture_as(fixture, "5678");
	fixture_delete(fixture, "3.2.1", TYPE_TXT, fixture_txt(fixture, "lock=port"));
	fixture_expect(fixture, REFUSED, ERROR_CODE_NOT_HOLDER);
	fixture_as(fixture, "1510");
	fixture_delete(fixture, "3.2.1", TYPE_TXT, fixture_txt(fixture, "lock=port"));
	fixture_done(fixture);
	assert_false(fixture_has_txt(fixture, "3.2.1", "lock=port"));
}

/* Send what a carrier may do to a number that nobody has frozen. */
static void
expect_frozen(struct fixture *fixture, const char *number, const char *whois)
{
	char pin[32];

	fixture_add_txt(fixture, number, "cnam=X");
	fixture_expect(fixture, REFUSED, ERROR_CODE_LOCKED);
	fixture_add_txt(fixture, number, "status=released");
	fixture_expect(fixture, REFUSED, ERROR_CODE_LOCKED);
	fixture_add_txt(fixture, whois, "zip=1");
	fixture_expect(fixture, REFUSED, ERROR_CODE_LOCKED);
	fixture_set_pin(fixture, number, 3);
	fixture_expect(fixture, REFUSED, ERROR_CODE_LOCKED);
	fixture_set_code(fixture, number, CODE, HOUR);
	fixture_expect(fixture, REFUSED, ERROR_CODE_LOCKED);
	snprintf(pin, sizeof pin, "_pin.%s", number);
	fixture_delete_type(fixture, pin, TYPE_TXT);
	fixture_expect(fixture, REFUSED, ERROR_CODE_LOCKED);
	fixture_delete(fixture, number, TYPE_TXT, fixture_txt(fixture, "frozen=yes"));
	fixture_expect(fixture, REFUSED, ERROR_CODE_LOCKED);
}

/* The authority freezes a number. */
TEST(frozen__number__only_the_authority, FIXTURE)
{
	fixture_add_txt(fixture, "3.2.1", "frozen=yes");
	fixture_expect(fixture, REFUSED, ERROR_CODE_NOT_AUTHORIZED);
	lock_port(fixture);
	fixture_as_authority(fixture);
	fixture_add_txt(fixture, "3.2.1", "frozen=yes");
	fixture_done(fixture);
	fixture_as(fixture, "1510");
	expect_frozen(fixture, "3.2.1", "3.2.1.w");
	fixture_pin(fixture, "3.2.1", true);
	port(fixture, "5678", "ocn=5678");
	fixture_expect(fixture, REFUSED, ERROR_CODE_LOCKED);
	fixture_as_authority(fixture);
	fixture_add_txt(fixture, "3.2.1", "cnam=SEIZED");
	fixture_delete(fixture, "3.2.1", TYPE_TXT, fixture_txt(fixture, "frozen=yes"));
	fixture_done(fixture);
	fixture_as(fixture, "1510");
	fixture_add_txt(fixture, "3.2.1", "cnam=X");
	fixture_done(fixture);
	assert_true(fixture_has_txt(fixture, "3.2.1", "lock=port"));
}

/* At a block it counts for what its holder has inside, not for others. */
TEST(frozen__block__inherited, FIXTURE)
{
	fixture_add_txt(fixture, "1.5.2.1", "cnam=ONE");
	fixture_done(fixture);
	fixture_as_authority(fixture);
	fixture_add_txt(fixture, "2.5.2.1", "ocn=5678");
	fixture_add_txt(fixture, "*.5.2.1", "frozen=yes");
	fixture_done(fixture);
	fixture_as(fixture, "1510");
	expect_frozen(fixture, "1.5.2.1", "1.5.2.1.w");
	expect_frozen(fixture, "9.3.5.2.1", "9.3.5.2.1.w");
	fixture_add_txt(fixture, "*.1.5.2.1", "cnam=PART");
	fixture_expect(fixture, REFUSED, ERROR_CODE_LOCKED);
	fixture_as(fixture, "5678");
	fixture_add_txt(fixture, "2.5.2.1", "cnam=TWO");
	fixture_done(fixture);
}

/* A frozen carrier changes nothing, and its numbers do not move. */
TEST(frozen__carrier__keys_and_numbers, FIXTURE)
{
	fixture_add_txt(fixture, "1510._ocn", "frozen=yes");
	fixture_expect(fixture, REFUSED, ERROR_CODE_NOT_AUTHORIZED);
	fixture_as_authority(fixture);
	fixture_add_txt(fixture, "1510._ocn", "frozen=yes");
	fixture_done(fixture);
	fixture_as(fixture, "1510");
	expect_frozen(fixture, "3.2.1", "3.2.1.w");
	fixture_delete(fixture, "1510._ocn", TYPE_TXT, fixture_txt(fixture, "frozen=yes"));
	fixture_expect(fixture, REFUSED, ERROR_CODE_LOCKED);
	fixture_pin(fixture, "3.2.1", true);
	port(fixture, "5678", "ocn=5678");
	fixture_expect(fixture, REFUSED, ERROR_CODE_LOCKED);
	fixture_as_authority(fixture);
	fixture_delete(fixture, "1510._ocn", TYPE_TXT, fixture_txt(fixture, "frozen=yes"));
	fixture_done(fixture);
	fixture_as(fixture, "1510");
	fixture_add_txt(fixture, "3.2.1", "cnam=X");
	fixture_done(fixture);
}

/* The authority reads only a warning about most bad values. A lock that nothing
 * obeys would let it believe that the number is safe. */
TEST(lock__unknown__refused_for_the_authority, FIXTURE)
{
	static const char *const texts[] = { "lock=some", "lock=", "lock=\303\274", "LOCK=Port",
		"frozen=no" };

	fixture_as_authority(fixture);
	for (size_t i = 0; i < sizeof texts / sizeof texts[0]; i++) {
		fixture_add_txt(fixture, "3.2.1", texts[i]);
		fixture_expect(fixture, REFUSED, ERROR_CODE_INVALID_VALUE);
	}
}

/* The carrier must know what to ask the authority about. */
TEST(frozen__refusal__says_what_is_frozen, FIXTURE)
{
	static const char *const rows[][2] = { { "1510._ocn", "has frozen its carrier" },
		{ "3.2.1", "has frozen it" } };

	for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
		fixture_as_authority(fixture);
		fixture_add_txt(fixture, rows[i][0], "frozen=yes");
		fixture_done(fixture);
		fixture_pin(fixture, "3.2.1", true);
		port(fixture, "5678", "ocn=5678");
		fixture_expect(fixture, REFUSED, ERROR_CODE_LOCKED);
		assert_string_equal(strstr(fixture->out.reason.text, "has frozen"), rows[i][1]);
	}
}

/* The freeze has outlasted its block, and a new block would give the prefix a holder. */
TEST(frozen__prefix_in_an_available_block__block_not_allocated, FIXTURE)
{
	fixture_as_authority(fixture);
	fixture_add_txt(fixture, "12._pool", "digits=6");
	fixture_add_txt(fixture, "*.1.5.2.1", "frozen=yes");
	fixture_done(fixture);
	fixture_add_txt(fixture, "*.5.2.1", "status=released");
	fixture_add_txt(fixture, "*.6.2.1", "status=released");
	fixture_done(fixture);
	fixture_as(fixture, "5678");
	fixture_add_txt(fixture, "*.5.2.1", "ocn=5678");
	fixture_expect(fixture, REFUSED, ERROR_CODE_LOCKED);
	fixture_add_txt(fixture, "*.6.2.1", "ocn=5678");
	fixture_done(fixture);
}

/* Success would let the authority believe that the number is no longer frozen. */
TEST(frozen__lifted_inside_a_frozen_block__refused, FIXTURE)
{
	const struct blob frozen = fixture_txt(fixture, "frozen=yes");

	fixture_as_authority(fixture);
	fixture_add_txt(fixture, "1.5.2.1", "cnam=ONE");
	fixture_add_txt(fixture, "*.5.2.1", "frozen=yes");
	fixture_done(fixture);
	fixture_delete(fixture, "1.5.2.1", TYPE_TXT, frozen);
	fixture_expect(fixture, REFUSED, ERROR_CODE_LOCKED);
	fixture_delete(fixture, "1.5.2.1", TYPE_TXT, frozen);
	fixture_delete(fixture, "*.5.2.1", TYPE_TXT, frozen);
	fixture_done(fixture);
	/* nothing is frozen any more */
	fixture_delete(fixture, "1.5.2.1", TYPE_TXT, frozen);
	fixture_done(fixture);
}

/* --- a frozen range below a main number */

#define FIRM "2.6.5.9.4"
#define SHORTER "6.5.9.4"

/* In the open plan of +49, 1510 has the block +495* and has assigned nothing in it.
 * @param aging of the pool, such as "aging=0". */
static void
open_germany(struct fixture *fixture, const char *aging)
{
	fixture_as_authority(fixture);
	fixture_add_txt(fixture, "49._pool", "pool=open");
	fixture_add_txt(fixture, "49._pool", "digits=4-8");
	fixture_add_txt(fixture, "49._pool", aging);
	fixture_add_txt(fixture, "*.5.9.4", "ocn=1510");
	fixture_done(fixture);
}

static void
freeze_range(struct fixture *fixture)
{
	fixture_as_authority(fixture);
	fixture_add_txt(fixture, "*." FIRM, "frozen=yes");
	fixture_done(fixture);
	fixture_as(fixture, "1510");
}

/* Send 5678's order for a number. */
static void
order(struct fixture *fixture, const char *number)
{
	fixture_as(fixture, "5678");
	fixture_add_txt(fixture, number, "ocn=5678");
	fixture_add_txt(fixture, "_port", "order");
}

/* The refusal names the range, and blames the change that would move it. */
TEST(frozen_range__main_number_released_assigned_or_ordered__refused, FIXTURE)
{
	static const char *const numbers[] = { FIRM, SHORTER };

	open_germany(fixture, "aging=30");
	freeze_range(fixture);
	for (size_t i = 0; i < sizeof numbers / sizeof numbers[0]; i++) {
		fixture_as(fixture, "1510");
		fixture_add_txt(fixture, "3.2.1", "cnam=X");
		fixture_add_txt(fixture, numbers[i], "status=released");
		fixture_expect(fixture, REFUSED, ERROR_CODE_LOCKED);
		assert_int_equal(fixture->out.at, 1);
		assert_non_null(strstr(fixture->out.reason.text, "+49562*"));
		fixture_add_txt(fixture, numbers[i], "route=none");
		fixture_expect(fixture, REFUSED, ERROR_CODE_LOCKED);
		order(fixture, numbers[i]);
		fixture_expect(fixture, REFUSED, ERROR_CODE_LOCKED);
	}
	order(fixture, "3.6.5.9.4");
	fixture_done(fixture);
	fixture_as_authority(fixture);
	fixture_add_txt(fixture, FIRM, "ocn=5678");
	fixture_done(fixture);
}

TEST(frozen_range__order_is_older_than_the_freeze__not_ported, FIXTURE)
{
	open_germany(fixture, "aging=30");
	order(fixture, FIRM);
	fixture_done(fixture);
	freeze_range(fixture);
	fixture_add_txt(fixture, "_port." FIRM, "approve");
	fixture_done(fixture);
	assert_false(fixture_has_txt(fixture, FIRM, "ocn=5678"));
	/* the order has failed, and does not wait for the freeze to end */
	fixture_add_txt(fixture, "_port." FIRM, "approve");
	assert_int_not_equal(fixture_send(fixture), NOERROR);
}

/* A range that has an entry does not become an extension when it is frozen. Without aging, the
 * release would leave it with the same carrier, but take the firm's route from it. */
TEST(frozen_range__main_number_is_assigned__keeps_it, FIXTURE)
{
	open_germany(fixture, "aging=0");
	fixture_as(fixture, "1510");
	fixture_add_txt(fixture, "1510._route." FIRM, "cnam=FIRM");
	fixture_done(fixture);
	fixture_add_txt(fixture, FIRM, "lrn=4955");
	fixture_done(fixture);
	const size_t assignment = fixture->n_slots;
	freeze_range(fixture);
	const struct node range = fake_view_get(&fixture->fake, fixture_owner(fixture, "*." FIRM));
	assert_false(numbering_has_fact(range.rrsets));

	fixture_add_txt(fixture, FIRM, "status=released");
	fixture_expect(fixture, REFUSED, ERROR_CODE_LOCKED);
	fixture_add_txt(fixture, "_undo", fixture_action(fixture, assignment));
	(void)fixture_send(fixture);
	assert_true(fixture_has_txt(fixture, FIRM, "lrn=4955"));
	order(fixture, FIRM);
	fixture_expect(fixture, REFUSED, ERROR_CODE_LOCKED);

	/* the main number itself is not frozen */
	fixture_as(fixture, "1510");
	fixture_add_txt(fixture, FIRM, "cnam=NEW");
	fixture_done(fixture);
}

TEST_MAIN(NULL, NULL)

/* A port depends on nothing that the losing carrier stores. */
#include "unit/unit.h"

#include "unit/rules/fixture.h"

static void
set(struct fixture *fixture, const char *ocn, const char *name, const char *text)
{
	if (ocn == NULL)
		fixture_as_authority(fixture);
	else
		fixture_as(fixture, ocn);
	fixture_add_txt(fixture, name, text);
	fixture_done(fixture);
}

/* Add n attributes whose values have `len` bytes. */
static void
pad(struct fixture *fixture, const char *name, char letter, int n, int len)
{
	char text[256];

	for (int i = 0; i < n; i++) {
		snprintf(text, sizeof text, "x-%c%d=%0*d", letter, i, len, 0);
		fixture_add_txt(fixture, name, text);
	}
}

static void
port__number_filled_after_the_order__replaced_until_undone(void **state)
{
	struct fixture *fixture = *state;

	fixture_add_txt(fixture, "1.5.2.1", "ocn=5678");
	pad(fixture, "1.5.2.1", 'g', 89, 27);
	pad(fixture, "1.5.2.1.w", 'g', 90, 1);
	set(fixture, "5678", "_port", "order");
	pad(fixture, "1.5.2.1", 'l', 89, 1);
	pad(fixture, "1.5.2.1.w", 'l', 90, 1);
	set(fixture, "1510", "1.5.2.1", "cnam=A RATHER LONG CALLER NAME");
	set(fixture, "1510", "_port.1.5.2.1", "approve");
	assert_true(fixture_has_txt(fixture, "1.5.2.1", "ocn=5678"));
	assert_int_equal(fixture_count(fixture, "1.5.2.1", TYPE_TXT), 91);
	assert_int_equal(fixture_count(fixture, "1.5.2.1.w", TYPE_TXT), 90);
	set(fixture, NULL, "_undo.1.5.2.1", "last");
	assert_true(fixture_has_txt(fixture, "1.5.2.1", "x-l0=0"));
	assert_int_equal(fixture_count(fixture, "1.5.2.1.w", TYPE_TXT), 90);
	assert_true(fixture_has_txt(fixture, "1.5.2.1.w", "x-l89=0"));
}

static void
order__no_room_for_a_caller_name__refused(void **state)
{
	struct fixture *fixture = *state;

	fixture_as(fixture, "5678");
	fixture_add_txt(fixture, "_port", "order");
	fixture_add_txt(fixture, "1.5.2.1", "ocn=5678");
	pad(fixture, "1.5.2.1", 'g', 99, 1);
	fixture_expect(fixture, REFUSED, ERROR_CODE_LIMIT);
}

static void
number__filled_by_its_holder__room_for_the_authority(void **state)
{
	struct fixture *fixture = *state;

	fixture_as(fixture, "1510");
	pad(fixture, "1.5.2.1", 'l', 90, 1);
	fixture_expect(fixture, REFUSED, ERROR_CODE_LIMIT);
	pad(fixture, "1.5.2.1", 'l', 89, 1);
	set(fixture, "1510", "1.5.2.1", "cnam=FULL");
	set(fixture, NULL, "1.5.2.1", "lrn=+1259");
	set(fixture, NULL, "1.5.2.1", "frozen=yes");
}

/* A full RRset would show whether the deleted value was there. */
static void
whois__guess_without_an_order__same_refusal(void **state)
{
	struct fixture *fixture = *state;

	set(fixture, "1510", "1.5.2.1.w", "zip=1");
	fixture_as(fixture, "5678");
	for (int i = 0; i < 2; i++) {
		fixture_delete(fixture, "1.5.2.1.w", TYPE_TXT,
		    fixture_txt(fixture, i == 0 ? "zip=1" : "zip=2"));
		pad(fixture, "1.5.2.1.w", 'g', 100, 1);
		fixture_expect(fixture, REFUSED, ERROR_CODE_NOT_HOLDER);
	}
}

static void
order__values_of_some_numbers_differ__each_gets_its_own(void **state)
{
	struct fixture *fixture = *state;

	fixture_add_txt(fixture, "1.5.2.1", "ocn=5678");
	fixture_add_txt(fixture, "2.5.2.1", "ocn=5678");
	fixture_add_txt(fixture, "3.5.2.1", "ocn=5678");
	fixture_add_txt(fixture, "1.5.2.1.w", "zip=1");
	fixture_add_txt(fixture, "3.5.2.1.w", "zip=1");
	fixture_set_pin(fixture, "1.5.2.1", 1);
	set(fixture, "5678", "_port", "order");
	set(fixture, "1510", "_port.1.5.2.1", "approve");
	assert_true(fixture_is_empty(fixture, "2.5.2.1.w"));
	assert_true(fixture_has_txt(fixture, "3.5.2.1.w", "zip=1"));
	assert_true(fixture_has_pin(fixture, "1.5.2.1"));
	assert_false(fixture_has_pin(fixture, "3.5.2.1"));
}

static void
port__extensions_exceed_a_changeset__closed_then_completed(void **state)
{
	static const char *const tricks[][2] = { { "1.9.2.1", "status=released" },
		{ "1.9.2.1.w", "zip=1" }, { "9.9.9.9.1.9.2.1", "cnam=MORE" } };
	struct fixture *fixture = *state;
	char name[32];

	fixture_add_txt(fixture, "1.9.2.1", "digits=4-8");
	fixture_set_pin(fixture, "1.9.2.1", 1);
	set(fixture, NULL, "1.9.2.1", "ocn=1510");
	fixture_as(fixture, "1510");
	for (int i = 0; i < 2000; i++) {
		snprintf(name, sizeof name, "%d.%d.%d.%d.1.9.2.1", i % 10, i / 10 % 10,
		    i / 100 % 10, i / 1000);
		pad(fixture, name, 'l', 12, 240);
		if (i % 500 == 499)
			fixture_done(fixture);
	}
	fixture_pin(fixture, "1.9.2.1", true);
	fixture_add_txt(fixture, "1.9.2.1", "ocn=5678");
	set(fixture, "5678", "_port", "order");
	fixture_add_txt(fixture, "_port.1.9.2.1", "cancel");
	fixture_expect(fixture, REFUSED, ERROR_CODE_ORDER_STATE);
	fixture_as(fixture, "1510");
	fixture_set_pin(fixture, "1.9.2.1", 2);
	fixture_expect(fixture, REFUSED, ERROR_CODE_ORDER_STATE);
	for (size_t i = 0; i < sizeof tricks / sizeof tricks[0]; i++) {
		fixture_add_txt(fixture, tricks[i][0], tricks[i][1]);
		fixture_expect(fixture, REFUSED, ERROR_CODE_ORDER_STATE);
	}
	for (int i = 0; i < 6; i++) {
		fixture->request.actor = (struct actor){ .role = ROLE_REGISTRAR };
		fixture->request.channel = CHANNEL_CONTROL;
		fixture_add_txt(fixture, "_port.1.9.2.1", "tick");
		fixture_done(fixture);
	}
	assert_true(fixture_has_txt(fixture, name, "ocn=5678"));
	assert_int_equal(fixture_count(fixture, name, TYPE_TXT), 1);
	set(fixture, "5678", "1.9.2.1", "cnam=OURS");
}

int
main(void)
{
#define TEST(f) cmocka_unit_test_setup_teardown(f, fixture_setup_carriers, fixture_teardown)
	const struct CMUnitTest tests[] = {
		TEST(port__number_filled_after_the_order__replaced_until_undone),
		TEST(order__no_room_for_a_caller_name__refused),
		TEST(number__filled_by_its_holder__room_for_the_authority),
		TEST(whois__guess_without_an_order__same_refusal),
		TEST(order__values_of_some_numbers_differ__each_gets_its_own),
		TEST(port__extensions_exceed_a_changeset__closed_then_completed),
	};
#undef TEST
	return cmocka_run_group_tests(tests, NULL, NULL);
}

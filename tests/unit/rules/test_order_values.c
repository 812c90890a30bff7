/* A port depends on nothing that the losing carrier stores. */
#include "unit/unit.h"

#include "unit/rules/fixture.h"

#define FIXTURE fixture_setup_carriers, fixture_teardown, struct fixture *fixture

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

TEST(port__number_filled_after_the_order__replaced_until_undone, FIXTURE)
{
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

TEST(order__no_room_for_a_caller_name__refused, FIXTURE)
{
	fixture_as(fixture, "5678");
	fixture_add_txt(fixture, "_port", "order");
	fixture_add_txt(fixture, "1.5.2.1", "ocn=5678");
	pad(fixture, "1.5.2.1", 'g', 99, 1);
	fixture_expect(fixture, REFUSED, ERROR_CODE_LIMIT);
}

TEST(number__filled_by_its_holder__room_for_the_authority, FIXTURE)
{
	fixture_as(fixture, "1510");
	pad(fixture, "1.5.2.1", 'l', 90, 1);
	fixture_expect(fixture, REFUSED, ERROR_CODE_LIMIT);
	pad(fixture, "1.5.2.1", 'l', 89, 1);
	set(fixture, "1510", "1.5.2.1", "cnam=FULL");
	set(fixture, NULL, "1.5.2.1", "lrn=+1259");
	set(fixture, NULL, "1.5.2.1", "frozen=yes");
}

/* A full RRset would show whether the deleted value was there. */
TEST(whois__guess_without_an_order__same_refusal, FIXTURE)
{
	set(fixture, "1510", "1.5.2.1.w", "zip=1");
	fixture_as(fixture, "5678");
	for (int i = 0; i < 2; i++) {
		fixture_delete(fixture, "1.5.2.1.w", TYPE_TXT,
		    fixture_txt(fixture, i == 0 ? "zip=1" : "zip=2"));
		pad(fixture, "1.5.2.1.w", 'g', 100, 1);
		fixture_expect(fixture, REFUSED, ERROR_CODE_NOT_HOLDER);
	}
}

TEST(order__values_of_some_numbers_differ__each_gets_its_own, FIXTURE)
{
	fixture_add_txt(fixture, "1.5.2.1", "ocn=5678");
	fixture_add_txt(fixture, "2.5.2.1", "ocn=5678");
	fixture_add_txt(fixture, "3.5.2.1", "ocn=5678");
	fixture_add_txt(fixture, "1.5.2.1.w", "zip=1");
	fixture_add_txt(fixture, "3.5.2.1.w", "zip=1");
	fixture_set_pin(fixture, "1.5.2.1", 1);
	set(fixture, "5678", "_port", "order");
	fixture_add_id(fixture, "_port.1.5.2.1", fixture->n_slots);
	set(fixture, "1510", "_port.1.5.2.1", "approve");
	assert_true(fixture_is_empty(fixture, "2.5.2.1.w"));
	assert_true(fixture_has_txt(fixture, "3.5.2.1.w", "zip=1"));
	assert_true(fixture_has_pin(fixture, "1.5.2.1"));
	assert_false(fixture_has_pin(fixture, "3.5.2.1"));
}

/* Give 1510 the number 1291, with more extensions than one changeset can port. */
static void
add_large_number(struct fixture *fixture)
{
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
}

static void
tick(struct fixture *fixture, const char *name)
{
	fixture->request.actor = (struct actor){ .role = ROLE_REGISTRAR };
	fixture->request.channel = CHANNEL_CONTROL;
	fixture_add_txt(fixture, name, "tick");
	fixture_done(fixture);
}

TEST(port__extensions_exceed_a_changeset__closed_then_completed, FIXTURE)
{
	static const char *const tricks[][2] = { { "1.9.2.1", "status=released" },
		{ "1.9.2.1.w", "zip=1" }, { "9.9.9.9.1.9.2.1", "cnam=MORE" } };
	const char *name = "9.9.9.1.1.9.2.1"; /* the last extension */

	add_large_number(fixture);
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
	for (int i = 0; i < 6; i++)
		tick(fixture, "_port.1.9.2.1");
	assert_true(fixture_has_txt(fixture, name, "ocn=5678"));
	assert_int_equal(fixture_count(fixture, name, TYPE_TXT), 1);
	set(fixture, "5678", "1.9.2.1", "cnam=OURS");
}

static void
order_with_large_values(struct fixture *fixture, int first, int end)
{
	char name[32];

	fixture_as(fixture, "5678");
	fixture_add_txt(fixture, "_port", "order");
	for (int i = first; i < end; i++) {
		snprintf(name, sizeof name, "%d.%d.%d.5.2.1", i % 10, i / 10 % 10, i / 100);
		fixture_add_txt(fixture, name, "ocn=5678");
		pad(fixture, name, (char)('a' + i % 20), 12, 220 + i / 20); /* no two are equal */
	}
}

TEST(order__values_too_large__refused_until_split, FIXTURE)
{
	order_with_large_values(fixture, 0, 400);
	fixture_expect(fixture, REFUSED, ERROR_CODE_TOO_LARGE);
	assert_non_null(strstr(fixture->out.reason.text, "the values of an order"));
	for (int first = 0; first < 400; first += 200) {
		order_with_large_values(fixture, first, first + 200);
		fixture_done(fixture);
	}
}

TEST(port__approved_order_exceeds_a_changeset__in_parts, FIXTURE)
{
	add_large_number(fixture);
	fixture_add_txt(fixture, "3.2.1", "ocn=5678");
	fixture_add_txt(fixture, "1.9.2.1", "ocn=5678");
	set(fixture, "5678", "_port", "order");
	fixture_add_id(fixture, "_port.3.2.1", fixture->n_slots);
	set(fixture, "1510", "_port.3.2.1", "approve");
	fixture_as(fixture, "5678");
	fixture_add_txt(fixture, "_port.3.2.1", "postpone=1970-02-01T00:00:00Z");
	fixture_expect(fixture, REFUSED, ERROR_CODE_ORDER_STATE);
	tick(fixture, "_port.1.9.2.1");
	assert_true(fixture_has_txt(fixture, "3.2.1", "ocn=5678"));
	assert_true(fixture_has_txt(fixture, "1.9.2.1", "ocn=1510"));
	for (int i = 0; i < 6; i++)
		tick(fixture, "_port.1.9.2.1");
	assert_true(fixture_has_txt(fixture, "1.9.2.1", "ocn=5678"));
}

/* Only extensions can be removed in parts. */
TEST(port__routes_below_exceed_a_changeset__order_fails, FIXTURE)
{
	static uint8_t rdata[60000];
	char name[32];

	memset(rdata, 'a', sizeof rdata);
	fixture_as_authority(fixture);
	for (uint8_t i = 0; i < 80; i++) {
		snprintf(name, sizeof name, "host%u.3.2.1", i);
		rdata[0] = i; /* equal records would be written once */
		fixture_add(fixture, name, TYPE_URI, (struct blob){ rdata, sizeof rdata });
		fixture_done(fixture);
	}
	fixture_add_txt(fixture, "3.2.1", "ocn=5678");
	set(fixture, "5678", "_port", "order");
	set(fixture, "1510", "_port.3.2.1", "approve");
	tick(fixture, "_port.3.2.1");
	assert_true(fixture_has_txt(fixture, "3.2.1", "ocn=1510"));
	assert_int_equal(fixture->out.n_warnings, 1);
	assert_non_null(strstr(fixture->out.warnings[0].reason.text, "too many records below"));
}

TEST_MAIN(NULL, NULL)

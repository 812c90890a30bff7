/*
 * Input checks apply only to new values. Each test plants a value that an earlier release might
 * have accepted, by replacing some bytes of a valid one.
 */
#include "unit/unit.h"

#include "model/country.h"
#include "model/semantic_check.h"
#include "unit/rules/fixture.h"

#include <string.h>

#define FIXTURE fixture_setup_carriers, fixture_teardown, struct fixture *fixture

#define GOOD_ROUTE "!^.*$!sip:a@sbc.example!"

/* Replace a text by another of its length, in everything that is stored. */
static void
plant(struct fixture *fixture, const char *good, const char *bad)
{
	const size_t len = strlen(good);
	size_t n_found = 0;

	assert_int_equal(strlen(bad), len);
	for (size_t i = 0; i < fixture->fake.n; i++) {
		const struct blob rrsets = fixture->fake.names[i].node.rrsets;
		uint8_t *at = memmem(rrsets.data, rrsets.len, good, len);
		if (at != NULL)
			memcpy(at, bad, len);
		n_found += at != NULL;
	}
	assert_true(n_found > 0);
	fake_view_drop_image(&fixture->fake);
}

static void
add_route(struct fixture *fixture, const char *name, unsigned preference, const char *regexp)
{
	fixture_add(
	    fixture, name, TYPE_NAPTR, fixture_naptr(fixture, preference, "E2U+sip", regexp));
}

TEST(text__stored__may_be_repeated_but_not_copied, FIXTURE)
{
	static const struct {
		const char *name;
		const char *other;
		const char *good;
		const char *bad;
	} rows[] = {
		{ "3.2.1", "1.5.2.1", "otc=1234", "otc=12\t4" },
		{ "3.2.1", "1.5.2.1", "cnam=A-B", "cnam=A|B" }, /* not even force stores this */
		{ "3.2.1.w", "1.5.2.1.w", "contact=a@b.example", "contact=a,b.example" },
		{ "*.5.2.1", "2.5.2.1", "cnam=C-D", "cnam=C|D" },
		{ "1510._route.7.5.2.1", "1510._route.8.5.2.1", "cnam=E-F", "cnam=E|F" },
		{ "1510._ocn", NULL, "default-route=sip:a@b.example",
		    "default-route=sip:a@b,example" },
	};

	for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
		fixture_add_txt(fixture, rows[i].name, rows[i].good);
		fixture_done(fixture);
		plant(fixture, rows[i].good, rows[i].bad);
		fixture_delete(fixture, rows[i].name, TYPE_TXT, fixture_txt(fixture, rows[i].bad));
		fixture_add_txt(fixture, rows[i].name, rows[i].bad);
		fixture_done(fixture);
		if (rows[i].other == NULL)
			continue;
		fixture_add_txt(fixture, rows[i].other, rows[i].bad);
		fixture_expect(fixture, REFUSED, ERROR_CODE_INVALID_VALUE);
	}
}

TEST(naptr__stored__may_be_repeated_but_not_changed, FIXTURE)
{
	static const char *const names[] = { "3.2.1", "*.5.2.1", "1510._route.7.5.2.1" };
	static const char *const bad[] = { "!^.*$!sip:a@sbc,example!", "!^.*$!sip:a@sbc example!",
		"!^.*$!xyz:a@sbc.example!" };

	for (size_t i = 0; i < sizeof names / sizeof names[0]; i++) {
		fixture_delete_type(fixture, names[i], TYPE_NAPTR);
		add_route(fixture, names[i], 10, GOOD_ROUTE);
		fixture_done(fixture);
		plant(fixture, GOOD_ROUTE, bad[i]);
		fixture_delete_type(fixture, names[i], TYPE_NAPTR);
		add_route(fixture, names[i], 10, bad[i]);
		fixture_done(fixture);
		add_route(fixture, names[i], 11, bad[i]);
		fixture_expect(fixture, REFUSED, ERROR_CODE_INVALID_VALUE);
	}
}

TEST(naptr__stored_pair_of_one_rank__may_be_repeated, FIXTURE)
{
	for (int i = 0; i < 2; i++) {
		if (i == 0)
			fixture_as_authority(fixture);
		else
			fixture_as(fixture, "1510");
		fixture_delete_type(fixture, "3.2.1", TYPE_NAPTR);
		add_route(fixture, "3.2.1", 10, GOOD_ROUTE);
		add_route(fixture, "3.2.1", 10, "!^.*$!sip:b@sbc.example!");
		fixture_done(fixture);
	}
	add_route(fixture, "3.2.1", 10, "!^.*$!sip:c@sbc.example!");
	fixture_expect(fixture, REFUSED, ERROR_CODE_INVALID_VALUE);
}

TEST(order__open__not_checked_again, FIXTURE)
{
	fixture_as(fixture, "5678");
	fixture_add_txt(fixture, "_port", "order");
	fixture_add_txt(fixture, "1.5.2.1", "ocn=5678");
	fixture_add_txt(fixture, "1.5.2.1", "cnam=A-B");
	add_route(fixture, "1.5.2.1", 10, GOOD_ROUTE);
	fixture_done(fixture);
	plant(fixture, "cnam=A-B", "cnam=A|B");
	plant(fixture, "sbc.example", "sbc,example");
	fixture_as(fixture, "1510");
	fixture_add_txt(fixture, "_port.1.5.2.1", "approve");
	fixture_done(fixture);
	assert_true(fixture_has_txt(fixture, "1.5.2.1", "ocn=5678"));
	assert_true(fixture_has_txt(fixture, "1.5.2.1", "cnam=A|B"));
}

/* Otherwise the answer would tell whether a guess is the stored value. */
TEST(whois__guess_of_another_carrier__same_refusal, FIXTURE)
{
	static const char *const guesses[] = { "contact=a,b.example", "contact=a,c.example" };

	fixture_add_txt(fixture, "3.2.1.w", "contact=a@b.example");
	fixture_done(fixture);
	plant(fixture, "contact=a@b.example", guesses[0]);
	fixture_as(fixture, "5678");
	for (int is_order = 0; is_order < 2; is_order++) {
		enum error_code refusals[2];
		for (size_t i = 0; i < 2; i++) {
			fixture_add_txt(fixture, "3.2.1.w", guesses[i]);
			if (is_order) {
				fixture_add_txt(fixture, "_port", "order");
				fixture_add_txt(fixture, "3.2.1", "ocn=5678");
			}
			assert_int_equal(fixture_send(fixture), REFUSED);
			refusals[i] = fixture->out.error_code;
		}
		assert_int_equal(refusals[0], refusals[1]);
	}
}

/* A later release may know more countries. */
TEST(country__unknown__refused_only_by_the_leader, FIXTURE)
{
	const struct node none_before = { .rrsets.len = 0 };

	fixture_as_authority(fixture);
	fixture_add_txt(fixture, "_country", "QQ");
	fixture_expect(fixture, REFUSED, ERROR_CODE_INVALID_VALUE);
	fixture_add_txt(fixture, "_country", "US");
	fixture_done(fixture);
	plant(fixture, "\2US", "\2QQ");
	const struct node now = fake_view_get(&fixture->fake, country_owner);
	assert_null(semantic_check(country_owner, &none_before, &now));
}

TEST_MAIN(NULL, NULL)

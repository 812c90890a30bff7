/*
 * The vacancy check promises success only where the rules agree.
 */
#include "unit/unit.h"

#include "unit/rules/fixture.h"

#include "dns/message.h"
#include "rules/numbering/import_check.h"

#include <stdio.h>

/* Each first digit has something that may stand in a new number's way. */
static int
setup(void **state)
{
	struct fixture *fixture = fixture_create();

	fixture->now_ms = UINT64_C(1600000000000); /* 2020-09-13 */
	fixture_add_txt(fixture, "1510._ocn", "frozen=yes");
	fixture_add_txt(fixture, "5678._ocn", "frozen=yes");
	fixture_add_txt(fixture, "*.1.1", "ocn=1510");
	fixture_add_txt(fixture, "*.1.1", "digits=3-15");
	fixture_add_txt(fixture, "*.1.1", "frozen=yes");
	fixture_add_txt(fixture, "1.1.1.1", "ocn=1510");
	fixture_add_txt(fixture, "*.1.2", "ocn=1510");
	fixture_add_txt(fixture, "*.1.2", "digits=3-15");
	fixture_add_txt(fixture, "*.1.1.2", "ocn=5678");
	fixture_add_txt(fixture, "2.2", "ocn=1510");
	fixture_add(fixture, "1.3", TYPE_NS, fixture_name(fixture, "ns.test."));
	fixture_add_txt(fixture, "*.2.3", "reserved=test");
	fixture_add(fixture, "3.3", TYPE_CNAME, fixture_name(fixture, "1.1"));
	fixture_add_txt(fixture, "4._pool", "digits=3");
	fixture_add_txt(fixture, "41._pool", "digits=3-4");
	fixture_add_txt(fixture, "1.1.4", "ocn=1510");
	fixture_add_txt(fixture, "2.1.4", "ocn=1510");
	fixture_done(fixture);
	fixture_add_txt(fixture, "*.1.2", "status=released");
	fixture_add_txt(fixture, "2.2", "status=released");
	fixture_add_txt(fixture, "2.1.4", "status=released");
	fixture_done(fixture);
	fixture->is_unforced = true;
	*state = fixture;
	return 0;
}

struct vacancy {
	bool is_vacant;
	struct blob holder;
};

static struct vacancy
find(struct fixture *fixture, const char *number)
{
	const struct subject subject = subject_of(fixture_owner(fixture, number));
	const struct view *view = &fixture->fake.view;
	struct number_state state;

	assert_int_equal(
	    number_state_find(&state, number_reader_make(&fixture->arena, view), subject), OK);
	return (struct vacancy){ import_can_skip_rules(view, subject, &state), state.holder };
}

/* Give a number to 5678 in a dry run, as an import does. @param holder the
 * carrier that it may be ported from. @return the RCODE. */
static uint16_t
rehearse(struct fixture *fixture, const char *number, struct blob holder, bool is_sync)
{
	char name[32];
	char text[32];

	fixture->request.channel = CHANNEL_CONTROL;
	fixture_prereq(fixture, "_dryrun", CLASS_IN, TYPE_TXT, fixture_txt(fixture, "1"));
	fixture_prereq(fixture, "_force", CLASS_IN, TYPE_TXT,
	    fixture_txt(fixture, is_sync ? "sync" : "import"));
	if (holder.len > 0) {
		snprintf(name, sizeof name, "_force.%s", number);
		snprintf(text, sizeof text, "ocn=%.4s", (const char *)holder.data);
		fixture_prereq(fixture, name, CLASS_IN, TYPE_TXT, fixture_txt(fixture, text));
	}
	snprintf(name, sizeof name, "%s.w", number);
	fixture_add_txt(fixture, number, "ocn=5678");
	fixture_add_txt(fixture, number, is_sync ? "list=ports" : "lrn=+12012000000");
	fixture_add_txt(fixture, number, "since=2019-03-01");
	fixture_add_txt(fixture, name, "assignee=A");
	return fixture_send(fixture);
}

/* Rule: the rules accept every vacant number. Tried for all numbers of up to
 * five digits from 1 to 4. */
static void
import_can_skip_rules__vacant__rules_accept(void **state)
{
	struct fixture *fixture = *state;
	unsigned n_vacant = 0;
	unsigned n_refused = 0;

	for (unsigned i = 1; i <= 4 + 16 + 64 + 256 + 1024; i++) {
		char number[16];
		size_t len = 0;
		for (unsigned rest = i; rest > 0; rest = (rest - 1) / 4) {
			number[len++] = (char)('1' + (rest - 1) % 4);
			number[len++] = '.';
		}
		number[len - 1] = '\0';
		const struct vacancy vacancy = find(fixture, number);
		const bool is_refused =
		    rehearse(fixture, number, vacancy.holder, i % 3 == 0) != NOERROR;
		if (vacancy.is_vacant && is_refused)
			fail_msg("%s: %s", number, fixture->out.reason.text);
		for (size_t k = 0; vacancy.is_vacant && k < fixture->out.n_warnings; k++)
			assert_true(vacancy_may_warn(fixture->out.warnings[k].code));
		n_vacant += vacancy.is_vacant;
		n_refused += is_refused;
	}
	assert_true(n_vacant > 500 && n_refused > 500);
}

/* Rule: a new number in a block is vacant and has the block's holder. Blocks,
 * and numbers above or below another, are left to the rules. */
static void
import_can_skip_rules__kinds_of_names__only_plain_numbers(void **state)
{
	struct fixture *fixture = *state;

	assert_true(find(fixture, "2.1.1.1").is_vacant);
	assert_true(blob_is(find(fixture, "2.1.1.1").holder, "1510"));
	assert_false(find(fixture, "*.2.1.1").is_vacant);
	assert_true(blob_is(find(fixture, "*.2.1.1").holder, "1510"));
	assert_false(find(fixture, "1.1.1.1").is_vacant);
	assert_false(find(fixture, "1.1.1").is_vacant);
	assert_false(find(fixture, "1.1.1.4").is_vacant);
	assert_true(find(fixture, "3.1.4").is_vacant);
	assert_true(find(fixture, "1.3.1.4").is_vacant);
}

/* Rule: a reader that caches pools gives each number its own pool's
 * digits. */
static void
import_can_skip_rules__one_reader__each_pool_counts(void **state)
{
	static const char *const numbers[] = { "2.2.2.4", "2.2.2.5", "3.2.2.4" };
	struct fixture *fixture = *state;
	const struct view *view = &fixture->fake.view;
	struct number_reader *reader = number_reader_make(&fixture->arena, view);
	struct number_state found;

	for (size_t i = 0; i < 3; i++) {
		const struct subject subject = subject_of(fixture_owner(fixture, numbers[i]));
		assert_int_equal(number_state_find(&found, reader, subject), OK);
		assert_int_equal(import_can_skip_rules(view, subject, &found), i == 1);
	}
}

/* Rule: a reader loads nothing for further unassigned numbers of a block, but
 * notices an assigned one among them, and the next block. */
static void
number_state_find__neighbors__one_load(void **state)
{
	static const struct {
		const char *number;
		enum number_status status;
		bool loads;
	} rows[] = {
		{ "2.1.1.1", NUMBER_ALLOCATED, true },
		{ "3.1.1.1", NUMBER_ALLOCATED, false },
		{ "1.1.1.1", NUMBER_ASSIGNED, true },
		{ "9.9.1.1", NUMBER_ALLOCATED, false },
		{ "9.9.2.3", NUMBER_RESERVED, true },
	};
	struct fixture *fixture = *state;
	struct number_reader *reader = number_reader_make(&fixture->arena, &fixture->fake.view);
	struct number_state found;

	for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
		const struct blob owner = fixture_owner(fixture, rows[i].number);
		const size_t n_gets = fixture->fake.n_gets;
		assert_int_equal(number_state_find(&found, reader, subject_of(owner)), OK);
		assert_int_equal(found.status, rows[i].status);
		assert_int_equal(fixture->fake.n_gets > n_gets, rows[i].loads);
	}
}

/* Rule: only valid attributes without side effects need no dry run. */
static void
vacancy_accepts__changes__only_plain_attributes(void **state)
{
	static const struct {
		const char *name;
		const char *text;
		bool is_plain;
	} rows[] = {
		{ "9", "ocn=1510", true },
		{ "9", "lrn=+12012000000", true },
		{ "9", "lrn=D2701", false },
		{ "7", "lrn=D2701", true },
		{ "9.w", "zip=00476", true },
		{ "9", "since=2020-09-13", true },
		{ "9", "since=2020-09-14", false },
		{ "9", "since=2020-02-30", false },
		{ "9.w", "since=2020-09-13", false },
		{ "9", "lrn=12", false },
		{ "9", "zip=00476", false },
		{ "9", "status=released", false },
		{ "9", "aging-until=2030-01-01", false },
		{ "9", "no attribute", false },
		{ "*.9", "ocn=1510", false },
	};
	struct fixture *fixture = *state;

	for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
		fixture_add_txt(fixture, rows[i].name, rows[i].text);
		assert_int_equal(
		    vacancy_accepts(&fixture->changes[i], fixture->now_ms), rows[i].is_plain);
	}

	fixture->changes[1].rclass = CLASS_NONE;
	fixture->changes[2].type = TYPE_URI;
	for (size_t i = 1; i < 3; i++)
		assert_false(vacancy_accepts(&fixture->changes[i], fixture->now_ms));
}

/* Rule: where no pool has an offset, the day of a since= begins at midnight UTC. */
static void
since__no_offset__due_at_utc(void **state)
{
	static const uint64_t midnight_ms = 1600041600000;
	struct fixture *fixture = *state;

	for (uint64_t now_ms = midnight_ms - 1; now_ms <= midnight_ms; now_ms++) {
		fixture->now_ms = now_ms;
		fixture_as_authority(fixture);
		fixture_add_txt(fixture, "4.4.4", "ocn=5678");
		fixture_add_txt(fixture, "4.4.4", "since=2020-09-14");
		if (now_ms < midnight_ms)
			fixture_expect(fixture, REFUSED, ERROR_CODE_INVALID_VALUE);
		else
			fixture_done(fixture);
	}
}

/* Rule: only the authority's sync writes the fingerprints of a list, and only as TXT. */
static void
synced_file__other_writer_or_type__refused(void **state)
{
	static const char name[] = "ports._synced._registry";
	struct fixture *fixture = *state;

	fixture_add_txt(fixture, name, "0123");
	fixture_expect(fixture, RCODE_REFUSED, ERROR_CODE_RESERVED_NAME);
	fixture_prereq(fixture, "_force", CLASS_IN, TYPE_TXT, fixture_txt(fixture, "sync"));
	fixture_add(fixture, name, TYPE_CNAME, fixture_name(fixture, "1.1"));
	fixture_expect(fixture, RCODE_REFUSED, ERROR_CODE_RESERVED_NAME);
	fixture_prereq(fixture, "_force", CLASS_IN, TYPE_TXT, fixture_txt(fixture, "sync"));
	fixture_add_txt(fixture, name, "0123");
	fixture_done(fixture);

	fixture_add_txt(fixture, "9031._ocn", "name=Third");
	fixture_done(fixture);
	fixture_as(fixture, "9031");
	fixture_prereq(fixture, "_force", CLASS_IN, TYPE_TXT, fixture_txt(fixture, "sync"));
	fixture_add_txt(fixture, name, "4567");
	assert_int_not_equal(fixture_send(fixture), RCODE_NOERROR);
}

int
main(void)
{
#define TEST(function) cmocka_unit_test_setup_teardown(function, setup, fixture_teardown)
	const struct CMUnitTest tests[] = {
		TEST(import_can_skip_rules__vacant__rules_accept),
		TEST(import_can_skip_rules__kinds_of_names__only_plain_numbers),
		TEST(import_can_skip_rules__one_reader__each_pool_counts),
		TEST(number_state_find__neighbors__one_load),
		TEST(vacancy_accepts__changes__only_plain_attributes),
		TEST(synced_file__other_writer_or_type__refused),
		TEST(since__no_offset__due_at_utc),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}

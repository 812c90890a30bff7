/*
 * The vacancy check promises success only where the rules agree.
 */
#include "unit/unit.h"

#include "unit/rules/fixture.h"

#include "dns/message.h"
#include "model/attribute.h"
#include "rules/numbering/import_check.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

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

#define FIXTURE setup, fixture_teardown, struct fixture *fixture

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

/* Begin a dry run of a number, as an import does. @param holder the carrier that it may be
 * ported from. */
static void
begin_row(struct fixture *fixture, const char *number, struct blob holder, bool is_sync)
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
	if (is_sync)
		fixture_add_txt(fixture, number, "list=ports");
}

/* Fail unless the last outcome is one that the shortcut has promised. */
static void
expect_promised(const struct fixture *fixture, const char *what)
{
	const struct outcome *out = &fixture->out;

	if (out->rcode != NOERROR)
		fail_msg(
		    "%s: import_check.c accepts what the rules refuse: %s", what, out->reason.text);
	for (size_t i = 0; i < out->n_warnings; i++) {
		if (!vacancy_may_warn(out->warnings[i].code))
			fail_msg("%s: import_check.c does not know the warning: %s", what,
			    out->warnings[i].reason.text);
	}
}

/* Give a number to 5678 in a dry run. @return the RCODE. */
static uint16_t
rehearse(struct fixture *fixture, const char *number, struct blob holder, bool is_sync)
{
	char name[32];

	begin_row(fixture, number, holder, is_sync);
	snprintf(name, sizeof name, "%s.w", number);
	fixture_add_txt(fixture, number, "ocn=5678");
	if (!is_sync)
		fixture_add_txt(fixture, number, "lrn=+12012000000");
	fixture_add_txt(fixture, number, "since=2019-03-01");
	fixture_add_txt(fixture, name, "assignee=A");
	return fixture_send(fixture);
}

/* Rule: the rules accept every vacant number. Tried for all numbers of up to
 * five digits from 1 to 4. */
TEST(import_can_skip_rules__vacant__rules_accept, FIXTURE)
{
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
		if (vacancy.is_vacant)
			expect_promised(fixture, number);
		n_vacant += vacancy.is_vacant;
		n_refused += is_refused;
	}
	assert_true(n_vacant > 500 && n_refused > 500);
}

enum { VALUE_CAP = 224, VALUES_MAX = 8192 };

struct values {
	char texts[VALUES_MAX][VALUE_CAP];
	size_t n;
};

static char *
next_value(struct values *values)
{
	assert_true(values->n < VALUES_MAX);
	return values->texts[values->n++];
}

/* Add the string literals of a source file. Like a fuzzer's dictionary, they reach a rule about
 * one particular word. */
static void
add_literals(struct values *values, const char *file)
{
	const char *top = getenv("top_srcdir");
	char text[4096];

	snprintf(text, sizeof text, "%s/src/%s", top != NULL ? top : ".", file);
	FILE *source = fopen(text, "r");
	if (source == NULL)
		fail_msg("cannot read %s: set top_srcdir", text);
	while (fgets(text, sizeof text, source) != NULL) {
		for (char *rest = text; strsep(&rest, "\"") != NULL && rest != NULL;) {
			const char *word = strsep(&rest, "\"");
			snprintf(next_value(values), VALUE_CAP, "%s", word);
			snprintf(next_value(values), VALUE_CAP, "%s5550100", word);
		}
	}
	fclose(source);
}

/* Values of every length, with every character at every end, and of each special form. */
static void
make_values(struct values *values)
{
	static const char *const samples[] = { "+12012000000", "+442079460000", "+1111", "D2701",
		"1970-01-01", "2019-03-01", "2020-09-13", "M\xc3\x9cLLER, JO", "jo@a.example" };
	static const char *const runs[] = { "AA", "aa", "00", "11", "+1", "  " }; /* first, rest */

	for (size_t i = 0; i < sizeof samples / sizeof samples[0]; i++)
		strcpy(next_value(values), samples[i]);
	for (size_t i = 0; i < sizeof runs / sizeof runs[0]; i++) {
		for (size_t len = 1; len < VALUE_CAP; len++) {
			char *text = memset(next_value(values), runs[i][1], len);
			text[0] = runs[i][0];
		}
	}
	for (int c = 1; c <= UINT8_MAX; c++) {
		snprintf(next_value(values), VALUE_CAP, "%c11", c);
		snprintf(next_value(values), VALUE_CAP, "1%c1", c);
		snprintf(next_value(values), VALUE_CAP, "11%c", c);
	}
	add_literals(values, "model/attribute.c");
	add_literals(values, "rules/update/change_rule.c");
}

/* If the shortcut accepts a value at a vacant number, ask the rules too, for an import and for a
 * sync. @param suffix ".w" for the whois name, or "". @return whether it accepts the value. */
static bool
compare(struct fixture *fixture, const char *number, const char *suffix, enum attribute_id id,
    const char *value)
{
	char name[64];
	char text[ATTRIBUTE_RDATA_MAX];

	snprintf(name, sizeof name, "%s%s", number, suffix);
	snprintf(text, sizeof text, "%s%s=%s", attribute_name(id), id == ATTRIBUTE_OWN ? "a" : "",
	    value);
	fixture_add_txt(fixture, name, text);
	const bool is_accepted = vacancy_accepts(&fixture->changes[0], fixture->now_ms);
	fixture_begin(fixture);
	if (!is_accepted)
		return false;
	if (id == ATTRIBUTE_OCN) {
		char carrier[32];
		snprintf(carrier, sizeof carrier, "%.16s._ocn", value);
		fixture_add_txt(fixture, carrier, "name=New");
		fixture_done(fixture);
	}
	for (int is_sync = 0; is_sync <= 1; is_sync++) {
		const struct vacancy vacancy = find(fixture, number);
		assert_true(vacancy.is_vacant);
		begin_row(fixture, number, vacancy.holder, is_sync);
		if (id != ATTRIBUTE_OCN)
			fixture_add_txt(fixture, number, "ocn=5678");
		fixture_add_txt(fixture, name, text);
		(void)fixture_send(fixture);
		expect_promised(fixture, text);
	}
	return true;
}

/* Rule: the rules refuse no value that the shortcut accepts, and give no warning that an import
 * would lose. Tried for every attribute, at ported and new numbers of several countries. */
TEST(vacancy_accepts__any_attribute__rules_agree, FIXTURE)
{
	static const char *const numbers[] = { "0.0.1.0.5.5.5.1.0.1.1", "3.1.4",
		"6.5.4.3.2.1.0.0.9.9.7" };
	static struct values values;

	SLOW_TEST();
	make_values(&values);
	for (enum attribute_id id = 0; id < ATTRIBUTE_COUNT; id++) {
		size_t n_accepted = 0;
		for (size_t i = 0; i < values.n; i++) {
			for (size_t k = 0; k < sizeof numbers / sizeof numbers[0]; k++) {
				n_accepted += compare(fixture, numbers[k], "", id, values.texts[i]);
				n_accepted +=
				    compare(fixture, numbers[k], ".w", id, values.texts[i]);
			}
		}
		if (n_accepted == 0 && attribute_has(id, CHECKED_ALONE))
			fail_msg(
			    "add a valid %s to the samples of make_values", attribute_name(id));
	}
}

/* Rule: a new number in a block is vacant and has the block's holder. Blocks,
 * and numbers above or below another, are left to the rules. */
TEST(import_can_skip_rules__kinds_of_names__only_plain_numbers, FIXTURE)
{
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
TEST(import_can_skip_rules__one_reader__each_pool_counts, FIXTURE)
{
	static const char *const numbers[] = { "2.2.2.4", "2.2.2.5", "3.2.2.4" };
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
TEST(number_state_find__neighbors__one_load, FIXTURE)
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
TEST(vacancy_accepts__changes__only_plain_attributes, FIXTURE)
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

/* Rule: only the authority's sync writes the fingerprints of a list, and only as TXT. */
TEST(synced_file__other_writer_or_type__refused, FIXTURE)
{
	static const char name[] = "ports._synced._registry";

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

/* Rule: where no pool has an offset, the day of a since= begins at midnight UTC. */
TEST(since__no_offset__due_at_utc, FIXTURE)
{
	static const uint64_t midnight_ms = 1600041600000;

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

TEST_MAIN(NULL, NULL)

/*
 * Which fact a written name stands for, its lengths, its list and its origin;
 * and requests that try to get around these rules.
 */
#include "unit/unit.h"

#include "unit/rules/fixture.h"

#include "model/numbering.h"

static const char block[] = "*.5.2.1";
static const char part[] = "*.7.5.2.1";
static const char number[] = "1.7.5.2.1";
static const char behind[] = "*.1.7.5.2.1";
static const char extension[] = "2.1.7.5.2.1";

static void
set(struct fixture *fixture, const char *name, const char *text)
{
	fixture_add_txt(fixture, name, text);
	fixture_done(fixture);
}

static void
refused(struct fixture *fixture, const char *name, const char *text, enum error_code error_code)
{
	fixture_add_txt(fixture, name, text);
	fixture_expect(fixture, REFUSED, error_code);
}

/* A port or transfer by the authority. */
static void
move(struct fixture *fixture, const char *name, const char *ocn)
{
	char prereq[64];

	snprintf(prereq, sizeof prereq, "_force.%s", name);
	fixture_prereq(fixture, prereq, CLASS_IN, TYPE_TXT, fixture_txt(fixture, "1"));
	set(fixture, name, ocn);
}

static struct numbering
fact(struct fixture *fixture, const char *name)
{
	const struct node node = fake_view_get(&fixture->fake, fixture_owner(fixture, name));

	return numbering_in(node.rrsets, name[0] == '*');
}

static bool
has_digits(struct fixture *fixture, const char *name, unsigned min, unsigned max)
{
	const struct digits_range digits = fact(fixture, name).digits;

	return digits.min == min && digits.max == max;
}

/* 1510 holds the block, in a pool of 5 to 7 digits without aging. The authority
 * acts, and does not force. */
static int
setup(void **state)
{
	struct fixture *fixture = fixture_create();

	fixture->is_unforced = true;
	fixture_add_txt(fixture, "12._pool", "pool=open");
	fixture_add_txt(fixture, "12._pool", "digits=5-7");
	fixture_add_txt(fixture, "12._pool", "block-digits=3");
	fixture_add_txt(fixture, "12._pool", "aging=0");
	fixture_add_txt(fixture, "1510._ocn", "name=One");
	fixture_add_txt(fixture, "5678._ocn", "name=Two");
	set(fixture, block, "ocn=1510");
	*state = fixture;
	return 0;
}

#define FIXTURE setup, fixture_teardown, struct fixture *fixture

/* Any value, whois datum, PIN or port code assigns a number. A delete does
 * not. */
TEST(kind__first_datum_at_a_number__assignment, FIXTURE)
{
	fixture_as(fixture, "1510");
	fixture_add_txt(fixture, "1.1.5.2.1", "cnam=A");
	fixture_add_txt(fixture, "2.1.5.2.1.w", "zip=1");
	fixture_set_pin(fixture, "3.1.5.2.1", 1);
	fixture_set_code(fixture, "4.1.5.2.1", 1, 60);
	fixture_delete_name(fixture, "5.1.5.2.1");
	fixture_delete_name(fixture, "5.1.5.2.1.w");
	fixture_done(fixture);
	for (char name[] = "1.1.5.2.1"; name[0] <= '4'; name[0]++)
		assert_int_equal(fact(fixture, name).kind, NUMBERING_ASSIGNMENT);
	assert_int_equal(fact(fixture, "5.1.5.2.1").kind, NUMBERING_NONE);
}

/* Only the authority's ocn=, digits= or list= makes an allocation inside a
 * block. */
TEST(kind__block_in_a_block__entry_unless_stated, FIXTURE)
{
	set(fixture, part, "locality=HERE");
	assert_int_equal(fact(fixture, part).kind, NUMBERING_NONE);
	set(fixture, part, "cnam=A");
	assert_int_equal(fact(fixture, part).kind, NUMBERING_NONE);
	assert_true(fixture_has_txt(fixture, "1510._route.7.5.2.1", "cnam=A"));
	set(fixture, part, "list=plan");
	assert_int_equal(fact(fixture, part).kind, NUMBERING_ALLOCATION);
	set(fixture, "*.1.5.2.1", "ocn=1510");
	assert_int_equal(fact(fixture, "*.1.5.2.1").kind, NUMBERING_ALLOCATION);
	set(fixture, "*.2.5.2.1", "digits=6");
	assert_int_equal(fact(fixture, "*.2.5.2.1").kind, NUMBERING_ALLOCATION);
	fixture_as(fixture, "1510");
	set(fixture, "*.3.5.2.1", "ocn=1510");
	assert_true(fixture_is_empty(fixture, "*.3.5.2.1"));
	set(fixture, part, "ocn=1510");
	assert_int_equal(fact(fixture, part).kind, NUMBERING_ALLOCATION);
	fixture_as_authority(fixture);
	move(fixture, "*.3.5.2.1", "ocn=5678");
	assert_int_equal(fact(fixture, "*.3.5.2.1").kind, NUMBERING_ALLOCATION);
}

/* Names below an assignment are its extensions, in whichever order the request
 * has them. They have no PIN and no port of their own. */
TEST(kind__below_an_assignment__extension, FIXTURE)
{
	fixture_add_txt(fixture, extension, "cnam=DESK");
	fixture_add_txt(fixture, behind, "cnam=ALL");
	set(fixture, number, "cnam=MAIN");
	assert_int_equal(fact(fixture, extension).kind, NUMBERING_EXTENSION);
	assert_int_equal(fact(fixture, behind).kind, NUMBERING_EXTENSION);
	fixture_set_pin(fixture, extension, 1);
	fixture_expect(fixture, REFUSED, ERROR_CODE_INVALID_VALUE);
	fixture_prereq(
	    fixture, "_force.2.1.7.5.2.1", CLASS_IN, TYPE_TXT, fixture_txt(fixture, "1"));
	refused(fixture, extension, "ocn=5678", ERROR_CODE_OVERLAP);
}

/* A port may add an extension below one that only moves along. */
TEST(extension__written_during_a_port__gaining_carriers, FIXTURE)
{
	fixture_add_txt(fixture, number, "cnam=MAIN");
	set(fixture, behind, "cnam=ALL");
	fixture_add_txt(fixture, extension, "cnam=DESK");
	move(fixture, number, "ocn=5678");
	assert_true(fixture_has_txt(fixture, behind, "ocn=5678"));
	assert_true(fixture_has_txt(fixture, extension, "ocn=5678"));
}

/* An export with an aging number and its extensions can be loaded again. */
TEST(extension__imported_aging__extension, FIXTURE)
{
	set(fixture, "1.1.9.2.1", "aging-until=1970-02-01");
	set(fixture, "1.1.1.9.2.1", "aging-until=1970-02-01");
	assert_int_equal(fact(fixture, "1.1.1.9.2.1").kind, NUMBERING_EXTENSION);
}

/* An allocation takes the lengths of the innermost allocation or pool, and
 * keeps them. */
TEST(digits__new_allocation__fixed_from_the_innermost, FIXTURE)
{
	set(fixture, "12._pool", "digits=9");
	move(fixture, block, "ocn=5678");
	assert_true(has_digits(fixture, block, 5, 7));
	set(fixture, behind, "ocn=5678");
	assert_true(has_digits(fixture, behind, 6, 7));
	set(fixture, "1258._pool", "digits=8");
	set(fixture, "*.8.5.2.1", "ocn=5678");
	assert_true(has_digits(fixture, "*.8.5.2.1", 8, 8));
	refused(fixture, "1.5.2.1", "cnam=SHORT", ERROR_CODE_LENGTH);
	refused(fixture, "1.1.1.1.1.5.2.1", "cnam=LONG", ERROR_CODE_LENGTH);
}

/* Outside pools, a carrier's block needs digits=. */
TEST(digits__unknown__only_reserved, FIXTURE)
{
	refused(fixture, "*.9", "ocn=1510", ERROR_CODE_LENGTH);
	set(fixture, "*.9", "reserved=x");
	refused(fixture, "*.9", "ocn=1510", ERROR_CODE_LENGTH);
	fixture_force(fixture);
	refused(fixture, "*.9", "ocn=1510", ERROR_CODE_LENGTH);
}

/* The allocation *.N with the length of N has the number N. */
TEST(digits__length_of_the_prefix__one_number, FIXTURE)
{
	fixture_add_txt(fixture, behind, "digits=5");
	move(fixture, behind, "ocn=5678");
	fixture_as(fixture, "1510");
	refused(fixture, number, "cnam=A", ERROR_CODE_NOT_HOLDER);
	fixture_as(fixture, "5678");
	set(fixture, number, "cnam=A");
	assert_int_equal(fact(fixture, number).kind, NUMBERING_ASSIGNMENT);
	assert_int_equal(fact(fixture, behind).kind, NUMBERING_ALLOCATION);
	refused(fixture, extension, "cnam=A", ERROR_CODE_LENGTH);
}

/* Otherwise the extension would stay behind at the next port. */
TEST(digits__too_few_for_an_extension__refused, FIXTURE)
{
	fixture_add_txt(fixture, number, "cnam=MAIN");
	set(fixture, extension, "cnam=DESK");
	set(fixture, number, "digits=5-6");
	fixture_force(fixture);
	refused(fixture, number, "digits=5", ERROR_CODE_LENGTH);
	fixture_add_txt(fixture, extension, "status=released");
	set(fixture, number, "digits=5");
}

/* digits=, list= and origin= are the authority's, need a fact, and are not
 * served. */
TEST(give__attributes__authority_only, FIXTURE)
{
	static const char *const texts[] = { "digits=5", "list=plan", "origin=1510" };

	for (size_t i = 0; i < 3; i++) {
		fixture_as(fixture, "1510");
		refused(fixture, number, texts[i], ERROR_CODE_NOT_AUTHORIZED);
		fixture_as_authority(fixture);
		refused(fixture, "1.1.9.2.1", texts[i], ERROR_CODE_NOT_ALLOCATED);
		set(fixture, number, texts[i]);
		assert_int_equal(fixture_count(fixture, number, TYPE_TXT), 1);
	}
	refused(fixture, number, "list=Plan", ERROR_CODE_INVALID_VALUE);
	refused(fixture, block, "digits=2", ERROR_CODE_LENGTH);
}

/* An edit keeps the list; a port leaves it. */
TEST(list__port__leaves_it, FIXTURE)
{
	set(fixture, number, "list=ports");
	assert_false(fact(fixture, number).is_edited);
	fixture_as(fixture, "1510");
	set(fixture, number, "cnam=A");
	assert_true(fact(fixture, number).is_edited);
	assert_true(blob_is(fact(fixture, number).list, "ports"));
	assert_false(fact(fixture, number).is_by_port);
	fixture_as_authority(fixture);
	move(fixture, number, "ocn=5678");
	assert_int_equal(fact(fixture, number).list.len, 0);
	assert_true(fact(fixture, number).is_by_port);
}

/* An aging number counts as ported only if the request returns it, as the import of a late port
 * does. The correction of an undone assignment is no port, and so does not outrank a list. */
TEST(list__aging_number_assigned__by_port_only_if_returned, FIXTURE)
{
	static const char *const numbers[] = { "1.1.9.2.1", "2.1.9.2.1" };

	set(fixture, "12._pool", "aging=45");
	for (size_t i = 0; i < 2; i++) {
		const bool is_returned = i == 1;
		set(fixture, numbers[i], "ocn=1510");
		set(fixture, "_undo", fixture_action(fixture, fixture->n_slots));
		if (is_returned) {
			fixture_force(fixture);
			fixture_add_txt(fixture, numbers[i], "status=returned");
		}
		set(fixture, numbers[i], "ocn=5678");
		assert_int_equal(fact(fixture, numbers[i]).is_by_port, is_returned);
	}
}

/* The next sync could not withdraw a block that had left its list. */
TEST(list__carrier__cannot_leave_it, FIXTURE)
{
	set(fixture, block, "list=plan");
	fixture_as(fixture, "1510");
	fixture_delete(fixture, block, TYPE_TXT, fixture_txt(fixture, "list"));
	fixture_expect(fixture, REFUSED, ERROR_CODE_NOT_AUTHORIZED);
	fixture_delete_name(fixture, block);
	fixture_add_txt(fixture, block, "cnam=A");
	fixture_done(fixture);
	fixture_add_txt(fixture, block, "status=released");
	refused(fixture, block, "ocn=1510", ERROR_CODE_NOT_AUTHORIZED);
	assert_int_equal(fact(fixture, block).kind, NUMBERING_ALLOCATION);
	assert_true(blob_is(fact(fixture, block).list, "plan"));
}

/* Only a number that is taken outside any block has an origin. */
TEST(origin__outside_blocks__survives_a_port, FIXTURE)
{
	fixture_add_txt(fixture, number, "ocn=1510");
	set(fixture, "1.1.9.2.1", "ocn=1510");
	move(fixture, "1.1.9.2.1", "ocn=5678");
	assert_true(blob_is(fact(fixture, "1.1.9.2.1").origin, "1510"));
	assert_int_equal(fact(fixture, number).origin.len, 0);
}

/* One port would take both. */
TEST(nesting__assignment_above_a_fact__refused, FIXTURE)
{
	set(fixture, extension, "cnam=A");
	refused(fixture, number, "cnam=A", ERROR_CODE_OVERLAP);
	set(fixture, "*.1.2.7.5.2.1", "cnam=A");
	refused(fixture, "2.7.5.2.1", "cnam=A", ERROR_CODE_OVERLAP);
	refused(fixture, "*.2.1.7.5.2.1", "list=plan", ERROR_CODE_OVERLAP);
	/* a reserved number would cut them off from their block */
	fixture_prereq(fixture, "_force", CLASS_IN, TYPE_TXT, fixture_txt(fixture, "import"));
	refused(fixture, number, "reserved=x", ERROR_CODE_OVERLAP);
}

/* A carrier cannot turn one ported number into several numbers, or a block,
 * inside another carrier's block. */
TEST(release__keeping_an_extension__refused, FIXTURE)
{
	move(fixture, number, "ocn=5678");
	fixture_as(fixture, "5678");
	fixture_add_txt(fixture, number, "status=released");
	refused(fixture, extension, "ocn=5678", ERROR_CODE_NOT_HOLDER);
	fixture_add_txt(fixture, number, "status=released");
	refused(fixture, behind, "ocn=5678", ERROR_CODE_NOT_ALLOCATED);
	set(fixture, extension, "cnam=DESK");
	fixture_add_txt(fixture, number, "status=released");
	refused(fixture, extension, "ocn=5678", ERROR_CODE_NOT_ALLOCATED);
}

/* A carrier cannot make another the last holder of what it releases. */
TEST(release__with_foreign_ocn__refused, FIXTURE)
{
	set(fixture, "12._pool", "aging=9");
	fixture_as(fixture, "1510");
	set(fixture, number, "cnam=A");
	fixture_add_txt(fixture, number, "ocn=5678");
	refused(fixture, number, "status=released", ERROR_CODE_INVALID_VALUE);
	fixture_add_txt(fixture, block, "ocn=5678");
	refused(fixture, block, "status=released", ERROR_CODE_NOT_AUTHORIZED);
}

/* A frozen name does not go along with the number or block around it. */
TEST(release__frozen_name_inside__refused, FIXTURE)
{
	fixture_add_txt(fixture, number, "cnam=MAIN");
	fixture_add_txt(fixture, behind, "frozen=yes");
	set(fixture, "*.1.5.2.1", "frozen=yes");
	fixture_as(fixture, "1510");
	refused(fixture, number, "status=released", ERROR_CODE_LOCKED);
	refused(fixture, block, "status=released", ERROR_CODE_NOT_AUTHORIZED);
}

TEST(inherit__at_a_block__refused_even_by_force, FIXTURE)
{
	fixture_force(fixture);
	refused(fixture, block, "inherit=table", ERROR_CODE_INVALID_VALUE);
}

TEST(since_or_return__by_a_carrier__refused, FIXTURE)
{
	fixture_as(fixture, "1510");
	set(fixture, number, "cnam=A");
	refused(fixture, number, "since=1970-01-01", ERROR_CODE_NOT_AUTHORIZED);
	refused(fixture, number, "status=returned", ERROR_CODE_NOT_AUTHORIZED);
}

TEST(lengths__block_of_15_digits_without_a_pool__refused, FIXTURE)
{
	refused(fixture, "*.5.4.3.2.1.0.9.8.7.6.5.4.3.9.9", "ocn=1510", ERROR_CODE_LENGTH);
	assert_non_null(strstr(fixture->out.reason.text, "1 to 15 digits"));
}

TEST(lrn__national_without_a_country_code__refused, FIXTURE)
{
	fixture_force(fixture);
	refused(fixture, "4", "lrn=D123", ERROR_CODE_INVALID_VALUE);
	assert_non_null(strstr(fixture->out.reason.text, "no complete country code"));
}

TEST(status__at_an_entry__value_but_no_command, FIXTURE)
{
	static const char entry[] = "1510._route.5.2.1";

	set(fixture, block, "status=assigned");
	assert_true(fixture_has_txt(fixture, entry, "status=assigned"));
	refused(fixture, entry, "status=released", ERROR_CODE_INVALID_VALUE);
	refused(fixture, entry, "status=returned", ERROR_CODE_INVALID_VALUE);
	refused(fixture, entry, "status=reinstated", ERROR_CODE_INVALID_VALUE);
}

TEST_MAIN(NULL, NULL)

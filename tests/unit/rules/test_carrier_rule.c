/*
 * Rules for carriers: every operation of doc/reference/update.md, and every refusal.
 */
#include "unit/unit.h"

#include "unit/rules/fixture.h"

#include "base/text.h"
#include "rules/numbering/holder.h"

#define FIXTURE fixture_setup_lengths, fixture_teardown, struct fixture *fixture

/* "allocate": prereq nxdomain N.Z / add ocn=. */
TEST(allocate__available_number_in_pool__held, FIXTURE)
{
	fixture_prereq(fixture, "9.2.1", CLASS_NONE, TYPE_ANY, none);
	fixture_add_txt(fixture, "9.2.1", "ocn=1510");
	fixture_add_txt(fixture, "9.2.1", "cnam=NINE");
	fixture_done(fixture);
	assert_true(fixture_has_txt(fixture, "9.2.1", "ocn=1510"));
	/* without the prerequisite, and what is exactly the pool's prefix */
	fixture_add_txt(fixture, "8.2.1", "ocn=1510");
	fixture_add_txt(fixture, "4.4", "ocn=1510");
	fixture_add_txt(fixture, "0.0.0.0.0.0.0.0.0.0.0.0.0.4.4", "ocn=1510");
	fixture_done(fixture);
}

/* "[YXDOMAIN] allocated", even by the same carrier. */
TEST(allocate__allocated__yxdomain, FIXTURE)
{
	fixture_prereq(fixture, "4.2.1", CLASS_NONE, TYPE_ANY, none);
	fixture_add_txt(fixture, "4.2.1", "ocn=1510");
	fixture_expect(fixture, YXDOMAIN, ERROR_CODE_PREREQ_NAME_IN_USE);
	fixture_prereq(fixture, "3.2.1", CLASS_NONE, TYPE_ANY, none);
	fixture_add_txt(fixture, "3.2.1", "ocn=1510");
	fixture_expect(fixture, YXDOMAIN, ERROR_CODE_PREREQ_NAME_IN_USE);
	fixture_prereq(fixture, "*.6.2.1", CLASS_NONE, TYPE_ANY, none);
	fixture_add_txt(fixture, "*.6.2.1", "ocn=1510");
	fixture_expect(fixture, YXDOMAIN, ERROR_CODE_PREREQ_NAME_IN_USE);
}

/* Reasons name numbers and blocks as people write them, not reversed. */
TEST(refused__anothers__said_in_numbers, FIXTURE)
{
	fixture_add_txt(fixture, "*.2.1", "ocn=1510");
	fixture_expect(fixture, REFUSED, ERROR_CODE_OVERLAP);
	assert_string_equal(fixture->out.reason.text, "+12*: 5678 holds +124");
	fixture_add_txt(fixture, "4.2.1.w", "zip=00476");
	fixture_expect(fixture, REFUSED, ERROR_CODE_NOT_HOLDER);
	assert_string_equal(fixture->out.reason.text, "+124: 5678 holds it");
}

/* Pools limit number lengths and block sizes, so that nobody allocates a whole
 * pool with one name. The longest prefix wins. */
TEST(allocate__digits_and_block_of_the_pool__kept, FIXTURE)
{
	static const struct {
		const char *name;
		const char *text;
		enum error_code error_code;
	} rows[] = {
		{ "1.0.7.1", "ocn=1510", ERROR_CODE_NONE },
		{ "0.7.1", "ocn=1510", ERROR_CODE_LENGTH },
		{ "1.1.1.0.7.1", "ocn=1510", ERROR_CODE_LENGTH },
		{ "2.1.1.0.7.1", "cnam=A", ERROR_CODE_LENGTH },
		{ "*.7.1", "ocn=1510", ERROR_CODE_LENGTH },
		{ "*.2.7.1", "ocn=1510", ERROR_CODE_NONE },
		{ "5.2.7.1", "cnam=A", ERROR_CODE_NONE },
		{ "1.1.5.2.7.1", "cnam=A", ERROR_CODE_LENGTH }, /* in its block */
		{ "1.1.5.2.7.1.w", "zip=1", ERROR_CODE_LENGTH },
		{ "*.1.5.2.7.1", "ocn=1510", ERROR_CODE_LENGTH },
		/* inside this pool another one says something else */
		{ "1.1.1.3.7.1", "ocn=1510", ERROR_CODE_NONE },
		{ "1.3.7.1", "ocn=1510", ERROR_CODE_LENGTH },
		/* no pool says anything */
		{ "6.5.4.3.2.8.1", "ocn=1510", ERROR_CODE_NONE },
		{ "5.4.3.2.8.1", "ocn=1510", ERROR_CODE_LENGTH },
		{ "*.6.6.4.3.2.8.1", "ocn=1510", ERROR_CODE_LENGTH },
		/* only the length of numbers */
		{ "*.6.6.4.3.2.6.1", "ocn=1510", ERROR_CODE_NONE },
		{ "*.6.4.3.2.6.1", "ocn=1510", ERROR_CODE_LENGTH },
		/* no blocks, but numbers */
		{ "6.5.4.3.2.9.1", "ocn=1510", ERROR_CODE_NONE },
		{ "5.4.3.2.9.1", "ocn=1510", ERROR_CODE_LENGTH },
		{ "*.8.7.6.6.4.3.2.9.1", "ocn=1510", ERROR_CODE_LENGTH },
	};

	fixture_as_authority(fixture);
	fixture_add_txt(fixture, "17._pool", "pool=open");
	fixture_add_txt(fixture, "17._pool", "digits=4-5");
	fixture_add_txt(fixture, "17._pool", "block-digits=3");
	fixture_add_txt(fixture, "173._pool", "digits=6");
	fixture_add_txt(fixture, "173._pool", "pool=open");
	fixture_add_txt(fixture, "16._pool", "pool=open");
	fixture_add_txt(fixture, "16._pool", "digits=11");
	fixture_add_txt(fixture, "18._pool", "pool=open");
	fixture_add_txt(fixture, "19._pool", "pool=open");
	fixture_add_txt(fixture, "19._pool", "block-digits=16");
	fixture_add_txt(fixture, "0.7.7.1", "ocn=5678"); /* the authority may */
	fixture_done(fixture);
	fixture_as(fixture, "1510");
	for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
		fixture_add_txt(fixture, rows[i].name, rows[i].text);
		fixture_expect(fixture, rows[i].error_code == ERROR_CODE_NONE ? 0 : REFUSED,
		    rows[i].error_code);
	}
	fixture_set_pin(fixture, "1.1.5.2.7.1", 3);
	fixture_expect(fixture, REFUSED, ERROR_CODE_LENGTH);
	/* a name that has records stays as it is when the rule changes */
	fixture_as_authority(fixture);
	fixture_add_txt(fixture, "17._pool", "digits=5");
	fixture_done(fixture);
	fixture_as(fixture, "1510");
	fixture_add_txt(fixture, "1.0.7.1", "cnam=B");
	fixture_done(fixture);
}

/* "[REFUSED] not in an open pool". */
TEST(allocate__outside_of_pools__refused, FIXTURE)
{
	fixture_add_txt(fixture, "9.3.1", "ocn=1510");
	fixture_expect(fixture, REFUSED, ERROR_CODE_NO_POOL);
	fixture_add_txt(fixture, "1", "ocn=1510");
	fixture_expect(fixture, REFUSED, ERROR_CODE_NO_POOL);
	fixture_add_txt(fixture, "*.1", "ocn=1510");
	fixture_expect(fixture, REFUSED, ERROR_CODE_NO_POOL);
	/* a closed pool */
	fixture_as_authority(fixture);
	fixture_delete_name(fixture, "44._pool");
	fixture_done(fixture);
	fixture_as(fixture, "1510");
	fixture_add_txt(fixture, "7.4.4", "ocn=1510");
	fixture_expect(fixture, REFUSED, ERROR_CODE_NO_POOL);
	/* closed by another word: the authority may write any */
	fixture_as_authority(fixture);
	fixture_add_txt(fixture, "12._pool", "pool=closed");
	fixture_done(fixture);
	fixture_as(fixture, "1510");
	fixture_add_txt(fixture, "9.2.1", "ocn=1510");
	fixture_expect(fixture, REFUSED, ERROR_CODE_NO_POOL);
}

/* "[REFUSED] inside another OCN's block", and allocated without a
 * prerequisite. */
TEST(allocate__anothers__refused, FIXTURE)
{
	fixture_add_txt(fixture, "1.6.2.1", "ocn=1510");
	fixture_expect(fixture, REFUSED, ERROR_CODE_NOT_HOLDER);
	fixture_add_txt(fixture, "4.2.1", "ocn=1510");
	fixture_expect(fixture, REFUSED, ERROR_CODE_NOT_HOLDER);
	assert_true(fixture_has_txt(fixture, "4.2.1", "ocn=5678"));
}

/* A caller who dials 12345 has dialed 1234 on the way. So neither is available
 * while another carrier holds the other. */
TEST(allocate__overlap_of_numbers__refused, FIXTURE)
{
	fixture_add_txt(fixture, "0.4.2.1", "ocn=1510");
	fixture_expect(fixture, REFUSED, ERROR_CODE_OVERLAP);
	fixture_add_txt(fixture, "0.0.0.4.2.1", "ocn=1510");
	fixture_expect(fixture, REFUSED, ERROR_CODE_OVERLAP);
	fixture_add_txt(fixture, "0.3.2.1", "ocn=1510"); /* nor below its own */
	fixture_expect(fixture, REFUSED, ERROR_CODE_OVERLAP);
	fixture_add_txt(fixture, "0.9.2.1", "ocn=1510");
	fixture_done(fixture);
	fixture_as(fixture, "5678");
	fixture_add_txt(fixture, "9.2.1", "ocn=5678");
	fixture_expect(fixture, REFUSED, ERROR_CODE_OVERLAP);
	/* as this very message leaves it */
	fixture_add_txt(fixture, "4.2.1", "status=released");
	fixture_add_txt(fixture, "0.4.2.1", "ocn=5678");
	fixture_done(fixture);
}

/* A carrier writes its own OCN and no other. */
TEST(allocate__for_another__refused, FIXTURE)
{
	fixture_add_txt(fixture, "9.2.1", "ocn=5678");
	fixture_expect(fixture, REFUSED, ERROR_CODE_FOREIGN_OCN);
	fixture_add_txt(fixture, "3.2.1", "ocn=5678");
	fixture_expect(fixture, REFUSED, ERROR_CODE_FOREIGN_OCN);
	fixture_add_txt(fixture, "1.5.2.1", "ocn=5678");
	fixture_expect(fixture, REFUSED, ERROR_CODE_FOREIGN_OCN);
	fixture_add_txt(fixture, "*.5.2.1", "ocn=5678");
	fixture_expect(fixture, REFUSED, ERROR_CODE_FOREIGN_OCN);
	/* nor with the PIN: who hears "5678 holds it" would try another one */
	fixture_set_pin(fixture, "3.2.1", 7);
	fixture_done(fixture);
	fixture_as(fixture, "5678");
	fixture_pin(fixture, "3.2.1", true);
	fixture_add_txt(fixture, "3.2.1", "ocn=9ABC");
	fixture_expect(fixture, REFUSED, ERROR_CODE_FOREIGN_OCN);
}

/* Records without ocn= at an available number allocate nothing. */
TEST(available_number__without_ocn__refused, FIXTURE)
{
	fixture_add_txt(fixture, "9.2.1", "cnam=NINE");
	fixture_expect(fixture, REFUSED, ERROR_CODE_NOT_ALLOCATED);
	fixture_delete_name(fixture, "9.2.1");
	fixture_expect(fixture, REFUSED, ERROR_CODE_NOT_ALLOCATED);
	fixture_add_txt(fixture, "9.2.1", "status=released");
	fixture_expect(fixture, REFUSED, ERROR_CODE_NOT_ALLOCATED);
	fixture_add_txt(fixture, "*.9.2.1", "cnam=NINE");
	fixture_expect(fixture, REFUSED, ERROR_CODE_NOT_ALLOCATED);
}

/* A number with records of the authority is not available. */
TEST(allocate__authoritys_records__refused, FIXTURE)
{
	fixture_as_authority(fixture);
	fixture_add_txt(fixture, "9.2.1", "cnam=NINE");
	fixture_done(fixture);
	fixture_as(fixture, "1510");
	fixture_add_txt(fixture, "9.2.1", "ocn=1510");
	fixture_expect(fixture, REFUSED, ERROR_CODE_NOT_ALLOCATED);
}

/* "allocate block". */
TEST(allocate_block__available__held, FIXTURE)
{
	fixture_prereq(fixture, "*.9.2.1", CLASS_NONE, TYPE_ANY, none);
	fixture_add_txt(fixture, "*.9.2.1", "ocn=1510");
	fixture_done(fixture);
	/* over own numbers, and inside an own block */
	fixture_add_txt(fixture, "1.7.2.1", "ocn=1510");
	fixture_done(fixture);
	fixture_add_txt(fixture, "*.7.2.1", "ocn=1510");
	fixture_add_txt(fixture, "*.1.5.2.1", "ocn=1510");
	fixture_done(fixture);
}

/* "[REFUSED] anything at, above or below is held by somebody else". */
TEST(allocate_block__overlap__refused, FIXTURE)
{
	static const char *const blocks[] = { "*.2.1", "*.4.2.1", "*.3.4.2.1" };

	for (size_t i = 0; i < sizeof blocks / sizeof blocks[0]; i++) {
		fixture_add_txt(fixture, blocks[i], "ocn=1510");
		fixture_expect(fixture, REFUSED, ERROR_CODE_OVERLAP);
	}
	fixture_add_txt(fixture, "*.1.6.2.1", "ocn=1510");
	fixture_expect(fixture, REFUSED, ERROR_CODE_NOT_HOLDER);
	fixture_add_txt(fixture, "*.6.2.1", "ocn=1510");
	fixture_expect(fixture, REFUSED, ERROR_CODE_NOT_HOLDER);
}

/* The same if it is below a smaller block of another carrier. */
TEST(allocate_block__over_anothers_block__refused, FIXTURE)
{
	fixture_as(fixture, "9999");
	fixture_add_txt(fixture, "*.1.1.4.4", "ocn=9999");
	fixture_done(fixture);
	fixture_as(fixture, "1510");
	fixture_add_txt(fixture, "*.1.4.4", "ocn=1510");
	fixture_expect(fixture, REFUSED, ERROR_CODE_OVERLAP);
	fixture_add_txt(fixture, "*.2.4.4", "ocn=1510");
	fixture_done(fixture);
}

/* A smaller block inside one's own takes nothing from anybody: numbers that
 * were ported out of it stay where they are. */
TEST(allocate_block__inside_own_over_ported__done, FIXTURE)
{
	fixture_as_authority(fixture);
	fixture_add_txt(fixture, "1.1.5.2.1", "ocn=5678");
	fixture_done(fixture);
	fixture_as(fixture, "1510");
	fixture_add_txt(fixture, "*.1.5.2.1", "cnam=ONE");
	fixture_done(fixture);
	assert_true(fixture_has_txt(fixture, "*.1.5.2.1", "ocn=1510"));
	assert_true(fixture_has_txt(fixture, "1.1.5.2.1", "ocn=5678"));
	fixture_add_txt(fixture, "1.1.5.2.1", "cnam=MINE");
	fixture_expect(fixture, REFUSED, ERROR_CODE_NOT_HOLDER);
	/* nor does it when it goes, or the one around it */
	fixture_add_txt(fixture, "*.1.5.2.1", "status=released");
	fixture_done(fixture);
	fixture_as_authority(fixture);
	fixture_add_txt(fixture, "*.5.2.1", "status=released");
	fixture_done(fixture);
	assert_true(fixture_has_txt(fixture, "1.1.5.2.1", "ocn=5678"));
}

/* Extensions of a ported number are dialed through it. So the losing carrier
 * may not add one, although its block is around both. An assignment that the
 * authority has forced to nest stays. */
TEST(add__inside_own_behind_ported__refused, FIXTURE)
{
	fixture_add_txt(fixture, "0.1.1.5.2.1", "cnam=OLD");
	fixture_done(fixture);
	fixture_as_authority(fixture);
	fixture_add_txt(fixture, "1.1.5.2.1", "ocn=5678");
	fixture_done(fixture);
	fixture_as(fixture, "1510");
	fixture_add_txt(fixture, "2.1.1.5.2.1", "cnam=NEW");
	fixture_expect(fixture, REFUSED, ERROR_CODE_NOT_HOLDER);
	fixture_add_txt(fixture, "*.1.1.5.2.1", "cnam=NEW");
	fixture_expect(fixture, REFUSED, ERROR_CODE_NOT_HOLDER);
	fixture_add_txt(fixture, "0.1.1.5.2.1", "cnam=SAME");
	fixture_done(fixture);
	/* nor for another to whom it gives a PIN, but for what was there */
	fixture_set_pin(fixture, "2.1.1.5.2.1", 9);
	fixture_expect(fixture, REFUSED, ERROR_CODE_NOT_HOLDER);
	fixture_set_pin(fixture, "0.1.1.5.2.1", 9);
	fixture_done(fixture);
	fixture_as(fixture, "9999");
	fixture_pin(fixture, "0.1.1.5.2.1", true);
	fixture_add_txt(fixture, "0.1.1.5.2.1", "ocn=9999");
	fixture_done(fixture);
}

/* "number inside own block: ocn= is added by the registry". */
TEST(number_in_own_block__gets_ocn, FIXTURE)
{
	fixture_add(fixture, "1.5.2.1", TYPE_NAPTR,
	    fixture_naptr(fixture, 10, "E2U+sip", "!^.*$!sip:1251@example.net!"));
	fixture_done(fixture);
	assert_true(fixture_has_txt(fixture, "1.5.2.1", "ocn=1510"));
	fixture_add_txt(fixture, "1.6.2.1", "cnam=X");
	fixture_expect(fixture, REFUSED, ERROR_CODE_NOT_HOLDER);
}

/* A block and numbers inside it in one message, in any order. */
TEST(number_in_own_block__same_message__gets_ocn, FIXTURE)
{
	fixture_add_txt(fixture, "1.9.2.1", "cnam=ONE");
	fixture_add_txt(fixture, "*.9.2.1", "ocn=1510");
	fixture_done(fixture);
	assert_true(fixture_has_txt(fixture, "1.9.2.1", "ocn=1510"));
}

/* Resolvers keep what a carrier wrote as long as it said, also when the number
 * is another's. */
TEST(ttl__of_a_carrier__900_s_at_most, FIXTURE)
{
	struct blob text = fixture_txt(fixture, "cnam=A");

	fixture_change(fixture, "3.2.1", CLASS_IN, TYPE_TXT, 900, text);
	fixture_done(fixture);
	fixture_change(fixture, "3.2.1", CLASS_IN, TYPE_TXT, 3600, fixture_txt(fixture, "cnam=B"));
	fixture_done(fixture);
	assert_int_equal(fixture_ttl(fixture, "3.2.1", TYPE_TXT), 900);
	fixture_change(
	    fixture, "1510._ocn", CLASS_IN, TYPE_TXT, 86400, fixture_txt(fixture, "contact=A"));
	fixture_done(fixture);
}

/* "change an attribute". */
TEST(attribute__holder__changed, FIXTURE)
{
	fixture_add_txt(fixture, "3.2.1", "cnam=NEW");
	fixture_delete_type(fixture, "3.2.1", TYPE_NAPTR);
	fixture_add(fixture, "3.2.1", TYPE_NAPTR,
	    fixture_naptr(fixture, 10, "E2U+sip", "!^.*$!sip:new@example.net!"));
	fixture_done(fixture);
	assert_true(fixture_has_txt(fixture, "3.2.1", "cnam=NEW"));
	assert_false(fixture_has_txt(fixture, "3.2.1", "cnam=ACME"));
	assert_int_equal(fixture_count(fixture, "3.2.1", TYPE_NAPTR), 1);
	/* no form of delete silently removes the holder */
	fixture_add_txt(fixture, "3.2.1", "ocn=1510");
	fixture_delete_name(fixture, "3.2.1");
	fixture_delete(fixture, "3.2.1", TYPE_TXT, fixture_txt(fixture, "ocn=1510"));
	fixture_done(fixture);
	assert_true(fixture_has_txt(fixture, "3.2.1", "ocn=1510"));
	assert_int_equal(fixture_count(fixture, "3.2.1", TYPE_TXT), 1);
}

/* A delete never passes for a release, but may be part of a rewrite. */
TEST(delete__held_name__needs_an_addition, FIXTURE)
{
	static const char *const names[] = { "3.2.1", "*.5.2.1" };

	for (size_t i = 0; i < 2; i++) {
		fixture_as_authority(fixture);
		fixture_delete_name(fixture, names[i]);
		fixture_expect(fixture, REFUSED, ERROR_CODE_INVALID_VALUE);
		fixture_as(fixture, "1510");
		fixture_delete_name(fixture, names[i]);
		fixture_add_txt(fixture, names[1 - i], "cnam=ELSEWHERE");
		fixture_expect(fixture, REFUSED, ERROR_CODE_INVALID_VALUE);
		fixture_delete_name(fixture, names[i]);
		fixture_add_txt(fixture, names[i], "cnam=NEW");
		fixture_done(fixture);
	}
}

/* M9. "[REFUSED] not the holder, or invalid value". */
TEST(attribute__not_holder_or_invalid__refused, FIXTURE)
{
	fixture_add_txt(fixture, "4.2.1", "cnam=X");
	fixture_expect(fixture, REFUSED, ERROR_CODE_NOT_HOLDER);
	fixture_delete_name(fixture, "4.2.1");
	fixture_expect(fixture, REFUSED, ERROR_CODE_NOT_HOLDER);
	fixture_add_txt(fixture, "*.6.2.1", "cnam=X");
	fixture_expect(fixture, REFUSED, ERROR_CODE_NOT_HOLDER);
	fixture_add_txt(fixture, "3.2.1", "status=unknown");
	fixture_expect(fixture, REFUSED, ERROR_CODE_INVALID_VALUE);
	fixture_add_txt(fixture, "3.2.1", "color=red");
	fixture_expect(fixture, REFUSED, ERROR_CODE_UNKNOWN_ATTRIBUTE);
	fixture_add_txt(fixture, "3.2.1", "assignee=Jo");
	fixture_expect(fixture, REFUSED, ERROR_CODE_UNKNOWN_ATTRIBUTE);
	fixture_add(fixture, "3.2.1", TYPE_A, fixture_a(fixture, "\1\2\3\4"));
	fixture_expect(fixture, REFUSED, ERROR_CODE_TYPE_NOT_ALLOWED);
	fixture_add(fixture, "3.2.1", TYPE_CNAME, fixture_name(fixture, "ns1"));
	fixture_expect(fixture, REFUSED, ERROR_CODE_TYPE_NOT_ALLOWED);
	fixture_add(fixture, "3.2.1", TYPE_NAPTR,
	    fixture_naptr(fixture, 20, "E2U+sip", "!^.*$!urn:nonsense!"));
	fixture_expect(fixture, REFUSED, ERROR_CODE_INVALID_VALUE);
}

/* Other kinds of names are the authority's. */
TEST(names_of_the_authority__refused, FIXTURE)
{
	static const char *const names[] = { "@", "ns1", "new", "77._pool", "x.3.2.1", "5678._ocn",
		"_ocn", "w" };

	for (size_t i = 0; i < sizeof names / sizeof names[0]; i++) {
		fixture_add_txt(fixture, names[i], "pool=open");
		fixture_expect(fixture, REFUSED, ERROR_CODE_NOT_AUTHORIZED);
		fixture_delete_name(fixture, names[i]);
		fixture_expect(fixture, REFUSED, ERROR_CODE_NOT_AUTHORIZED);
	}
	fixture_add_txt(fixture, "x._key._registry", "a=b");
	fixture_expect(fixture, REFUSED, ERROR_CODE_RESERVED_NAME);
	fixture_add_txt(fixture, "_has.3.2.1", "ocn=1510");
	fixture_expect(fixture, REFUSED, ERROR_CODE_RESERVED_NAME);
	/* a PIN at a block would be public; not even the authority may */
	fixture_as_authority(fixture);
	fixture_add_txt(fixture, "_pin.*.5.2.1", "493821");
	fixture_expect(fixture, REFUSED, ERROR_CODE_RESERVED_NAME);
	fixture_as(fixture, "1510");
	fixture_add_txt(fixture, "_dryrun", "1");
	fixture_expect(fixture, REFUSED, ERROR_CODE_RESERVED_NAME);
}

/* "only if I still hold it". */
TEST(has__holder_is_tested, FIXTURE)
{
	fixture_prereq(fixture, "_has.3.2.1", CLASS_IN, TYPE_TXT, fixture_txt(fixture, "ocn=1510"));
	fixture_add_txt(fixture, "3.2.1", "cnam=NEW");
	fixture_done(fixture);
	fixture_prereq(fixture, "_has.4.2.1", CLASS_IN, TYPE_TXT, fixture_txt(fixture, "ocn=1510"));
	fixture_add_txt(fixture, "3.2.1", "cnam=OTHER");
	fixture_expect(fixture, NXRRSET, ERROR_CODE_PREREQ_RRSET_MISSING);
	/* a block has a holder, too */
	fixture_prereq(
	    fixture, "_has.*.5.2.1", CLASS_IN, TYPE_TXT, fixture_txt(fixture, "ocn=1510"));
	fixture_done(fixture);
	fixture_prereq(
	    fixture, "_has.*.6.2.1", CLASS_IN, TYPE_TXT, fixture_txt(fixture, "ocn=1510"));
	fixture_expect(fixture, NXRRSET, ERROR_CODE_PREREQ_RRSET_MISSING);
	assert_true(fixture_has_txt(fixture, "3.2.1", "cnam=NEW"));
}

/* Which names a carrier may test: all public ones, whois of its own. */
TEST(prereq__whois__own_only, FIXTURE)
{
	fixture_prereq(fixture, "3.2.1.w", CLASS_ANY, TYPE_TXT, none);
	fixture_prereq(fixture, "ns1", CLASS_ANY, TYPE_A, none);
	fixture_prereq(fixture, "12._pool", CLASS_ANY, TYPE_ANY, none);
	fixture_prereq(fixture, "1.5.2.1.w", CLASS_NONE, TYPE_ANY, none);
	fixture_done(fixture);
	fixture_prereq(fixture, "4.2.1.w", CLASS_NONE, TYPE_ANY, none);
	fixture_expect(fixture, REFUSED, ERROR_CODE_NOT_HOLDER);
	fixture_prereq(fixture, "9.2.1.w", CLASS_NONE, TYPE_ANY, none);
	fixture_expect(fixture, REFUSED, ERROR_CODE_NOT_ALLOCATED);
	fixture_prereq(fixture, "host.w", CLASS_NONE, TYPE_ANY, none);
	fixture_expect(fixture, REFUSED, ERROR_CODE_RESERVED_NAME);
	fixture_prereq(fixture, "3.2.1._pin._registry", CLASS_NONE, TYPE_ANY, none);
	fixture_expect(fixture, REFUSED, ERROR_CODE_RESERVED_NAME);
	/* permission before the test: a failing one in front tells nothing */
	fixture_prereq(fixture, "ns1", CLASS_NONE, TYPE_ANY, none);
	fixture_prereq(fixture, "4.2.1.w", CLASS_NONE, TYPE_ANY, none);
	fixture_expect(fixture, REFUSED, ERROR_CODE_NOT_HOLDER);
}

/* "whois data: holder". */
TEST(whois__holder_only, FIXTURE)
{
	fixture_same_subscriber(fixture, "3.2.1");
	fixture_add_txt(fixture, "3.2.1.w", "assignee=Jo at Example University");
	fixture_done(fixture);
	assert_true(fixture_has_txt(fixture, "3.2.1.w", "assignee=Jo at Example University"));
	/* they change nothing public */
	assert_false(fixture->out.is_public);
	fixture_add_txt(fixture, "4.2.1.w", "zip=00476");
	fixture_expect(fixture, REFUSED, ERROR_CODE_NOT_HOLDER);
	fixture_delete_name(fixture, "4.2.1.w");
	fixture_expect(fixture, REFUSED, ERROR_CODE_NOT_HOLDER);
	fixture_add_txt(fixture, "9.2.1.w", "zip=00476");
	fixture_expect(fixture, REFUSED, ERROR_CODE_NOT_ALLOCATED);
	fixture_add_txt(fixture, "*.5.2.1.w", "zip=00476");
	fixture_expect(fixture, REFUSED, ERROR_CODE_RESERVED_NAME);
	fixture_add_txt(fixture, "1.6.2.1.w", "zip=00476");
	fixture_expect(fixture, REFUSED, ERROR_CODE_NOT_HOLDER);
}

/* One message allocates a number and writes its whois data; none leaves whois
 * data behind at a number that it releases. */
TEST(whois__with_the_number, FIXTURE)
{
	fixture_add_txt(fixture, "9.2.1.w", "zip=00476");
	fixture_add_txt(fixture, "9.2.1", "ocn=1510");
	fixture_done(fixture);
	fixture_add_txt(fixture, "9.2.1", "status=released");
	fixture_add_txt(fixture, "9.2.1.w", "zip=00476");
	fixture_expect(fixture, REFUSED, ERROR_CODE_NOT_ALLOCATED);
	fixture_delete_name(fixture, "9.2.1.w");
	fixture_add_txt(fixture, "9.2.1", "status=released");
	fixture_done(fixture);
	assert_true(fixture_is_empty(fixture, "9.2.1.w"));
}

/* "OCN information: the OCN's administrators". */
TEST(ocn_information__own_only, FIXTURE)
{
	fixture_add_txt(fixture, "1510._ocn", "name=First Telephone");
	fixture_expect(fixture, REFUSED, ERROR_CODE_NOT_AUTHORIZED);
	fixture_add_txt(fixture, "1510._OCN", "contact=noc@example.net");
	fixture_add_txt(fixture, "1510._ocn", "contact=billing@example.net");
	fixture_done(fixture);
	assert_int_equal(fixture_count(fixture, "1510._ocn", TYPE_TXT), 3);
	fixture_add_txt(fixture, "5678._ocn", "contact=noc@example.net");
	fixture_expect(fixture, REFUSED, ERROR_CODE_NOT_AUTHORIZED);
}

/* "An OCN's administrator may add and revoke keys of its own OCN." */
TEST(keys__own_ocn__added_and_revoked, FIXTURE)
{
	fixture_add_key(fixture, "second.1510", "1510");
	fixture_done(fixture);
	assert_true(fixture_has_key(fixture, "second.1510", "1510", 1));
	assert_false(fixture->out.is_public);
	/* it is there already */
	fixture_add_key(fixture, "second.1510", "1510");
	fixture_expect(fixture, REFUSED, ERROR_CODE_KEY_EXISTS);
	/* another secret: both in one request */
	fixture_delete_name(fixture, "second.1510._key.1510._ocn");
	fixture_add_key(fixture, "second.1510", "1510");
	fixture_done(fixture);
	assert_true(fixture_has_key(fixture, "second.1510", "1510", 2));
	fixture_delete_type(fixture, "second.1510._key.1510._ocn", TYPE_TXT);
	fixture_done(fixture);
	assert_false(fixture_has_key(fixture, "second.1510", "1510", 2));
	fixture_delete_name(fixture, "second.1510._key.1510._ocn");
	fixture_expect(fixture, REFUSED, ERROR_CODE_KEY_UNKNOWN);
	/* no version comes twice */
	fixture_add_key(fixture, "second.1510", "1510");
	fixture_done(fixture);
	assert_true(fixture_has_key(fixture, "second.1510", "1510", 3));
	/* its own key, by which it acts */
	fixture_force(fixture);
	fixture_delete_name(fixture, "admin.1510._key.1510._ocn");
	fixture_done(fixture);
	fixture_add_txt(fixture, "9.2.1", "ocn=1510");
	fixture_expect(fixture, REFUSED, ERROR_CODE_KEY_UNKNOWN);
}

/* Names of keys stay in the state for ever, so an OCN gets a hundred a day. */
TEST(keys__too_many_names__refused, FIXTURE)
{
	char name[32];

	for (unsigned i = 0; i < 100; i++) {
		snprintf(name, sizeof name, "k%u.1510", i);
		fixture_add_key(fixture, name, "1510");
		fixture_done(fixture);
		snprintf(name, sizeof name, "k%u.1510._key.1510._ocn", i);
		fixture_delete_name(fixture, name);
		fixture_done(fixture);
	}
	fixture_add_key(fixture, "k100.1510", "1510");
	fixture_expect(fixture, REFUSED, ERROR_CODE_LIMIT);
	fixture_add_key(fixture, "k7.1510", "1510");
	fixture_done(fixture);
	fixture_as(fixture, "5678");
	fixture_add_key(fixture, "k100.5678", "5678");
	fixture_done(fixture);
}

/* After a day only active keys count, and a revocation still finds them. */
TEST(keys__revoked_and_a_day_old__no_longer_count, FIXTURE)
{
	char name[32];

	for (unsigned i = 0; i < 100; i++) {
		snprintf(name, sizeof name, "k%u.1510", i);
		fixture_add_key(fixture, name, "1510");
		fixture_done(fixture);
	}
	fixture_delete_name(fixture, "k0.1510._key.1510._ocn");
	fixture_done(fixture);
	fixture->now_ms += DAY_MS;
	/* a key in the middle of its rotation keeps its place */
	fixture_delete_name(fixture, "k1.1510._key.1510._ocn");
	fixture_add_key(fixture, "k100.1510", "1510");
	fixture_add_key(fixture, "k1.1510", "1510");
	fixture_done(fixture);
	fixture_add_key(fixture, "k101.1510", "1510");
	fixture_expect(fixture, REFUSED, ERROR_CODE_LIMIT);
	fixture_force(fixture);
	fixture_delete_name(fixture, "admin.1510._key.1510._ocn");
	fixture_done(fixture);
	assert_false(fixture_has_key(fixture, "k1.1510", "1510", 2));
	assert_false(fixture_has_key(fixture, "k100.1510", "1510", 1));
}

/* A name reads the same in an event, a URL and a command. */
TEST(keys__name_is_not_plain__refused, FIXTURE)
{
	static const char *const names[] = { "-a.1510", "a~.1510", "a/b.1510", "*.1510",
		"a\\.b.1510", "a\\032b.1510" };

	for (size_t i = 0; i < sizeof names / sizeof names[0]; i++) {
		fixture_add_key(fixture, names[i], "1510");
		fixture_expect(fixture, REFUSED, ERROR_CODE_INVALID_VALUE);
	}
	fixture_add_key(fixture, "A_b-2.1510", "1510");
	fixture_done(fixture);
}

/* Nobody else's: not by the OCN in the name, nor by the key's name. */
TEST(keys__of_others__refused, FIXTURE)
{
	fixture_add_key(fixture, "second.5678", "5678");
	fixture_expect(fixture, REFUSED, ERROR_CODE_NOT_AUTHORIZED);
	/* the authority has given 5678 a key of this name */
	fixture_use_key(fixture, "second.1510", ROLE_CARRIER, "5678");
	fixture_as(fixture, "1510");
	fixture_delete_name(fixture, "second.1510._key.1510._ocn");
	fixture_expect(fixture, REFUSED, ERROR_CODE_KEY_UNKNOWN);
	fixture_delete_name(fixture, "second.1510._key.5678._ocn");
	fixture_expect(fixture, REFUSED, ERROR_CODE_NOT_AUTHORIZED);
	fixture_add_key(fixture, "second.1510", "1510");
	fixture_expect(fixture, REFUSED, ERROR_CODE_KEY_EXISTS);
	fixture_delete_name(fixture, "authority._key.1510._ocn");
	fixture_expect(fixture, REFUSED, ERROR_CODE_KEY_UNKNOWN);
	fixture_add_key(fixture, "authority", "1510");
	fixture_expect(fixture, REFUSED, ERROR_CODE_KEY_EXISTS);
	/* nor a name that was another's once */
	fixture_as(fixture, "5678");
	fixture_delete_name(fixture, "second.1510._key.5678._ocn");
	fixture_done(fixture);
	fixture_as(fixture, "1510");
	fixture_add_key(fixture, "second.1510", "1510");
	fixture_expect(fixture, REFUSED, ERROR_CODE_KEY_EXISTS);
	/* a key in the clear never comes here */
	fixture_add_txt(fixture, "x._key.1510._ocn", "hmac-sha256:AAAA");
	fixture_expect(fixture, REFUSED, ERROR_CODE_INVALID_VALUE);
	fixture_add_txt(fixture, "_key.1510._ocn", "hmac-sha256:AAAA");
	fixture_expect(fixture, REFUSED, ERROR_CODE_RESERVED_NAME);
	assert_true(fixture_has_key(fixture, "admin.1510", "1510", 1));
}

/* Names that a carrier gives its keys end in its OCN, so that it takes none
 * that the authority or another carrier will want. */
TEST(keys__name_without_own_ocn__refused, FIXTURE)
{
	static const char *const names[] = { "second", "transfer", "admin.5678", "1510.second",
		"x1510" };

	for (size_t i = 0; i < sizeof names / sizeof names[0]; i++) {
		fixture_add_key(fixture, names[i], "1510");
		fixture_expect(fixture, REFUSED, ERROR_CODE_NOT_AUTHORIZED);
	}
	fixture_add_key(fixture, "a.long.name.1510", "1510");
	fixture_done(fixture);
	/* a name from the authority can get another secret */
	fixture_use_key(fixture, "clerk", ROLE_CARRIER, "1510");
	fixture_delete_name(fixture, "clerk._key.1510._ocn");
	fixture_add_key(fixture, "clerk", "1510");
	fixture_done(fixture);
}

/* "bulk: all or nothing". */
TEST(bulk__one_refused__nothing_done, FIXTURE)
{
	char name[32];

	for (unsigned i = 0; i < 1000; i++) {
		snprintf(name, sizeof name, "%u.%u.%u.7.2.1", i % 10, i / 10 % 10, i / 100);
		fixture_add_txt(fixture, name, "ocn=1510");
	}
	fixture_add_txt(fixture, "4.2.1", "ocn=1510");
	fixture_expect(fixture, REFUSED, ERROR_CODE_NOT_HOLDER);
	assert_true(fixture_is_empty(fixture, "0.0.0.7.2.1"));
	for (unsigned i = 0; i < 1000; i++) {
		snprintf(name, sizeof name, "%u.%u.%u.7.2.1", i % 10, i / 10 % 10, i / 100);
		fixture_add_txt(fixture, name, "ocn=1510");
	}
	fixture_done(fixture);
	assert_int_equal(fixture->out.transaction.n_changes, 1000);
}

/* A dry run is validated like a real request, and changes nothing. */
TEST(dry_run__validated__nothing_changed, FIXTURE)
{
	uint32_t serial = fixture->fake.view.serial;

	fixture_prereq(fixture, "_dryrun", CLASS_IN, TYPE_TXT, fixture_txt(fixture, "1"));
	fixture_add_txt(fixture, "9.2.1", "ocn=1510");
	fixture_done(fixture);
	assert_true(fixture->out.is_dry);
	assert_true(fixture_is_empty(fixture, "9.2.1"));
	assert_int_equal(fixture->fake.view.serial, serial);
	fixture_prereq(fixture, "_dryrun", CLASS_IN, TYPE_TXT, fixture_txt(fixture, "1"));
	fixture_add_txt(fixture, "4.2.1", "ocn=1510");
	fixture_expect(fixture, REFUSED, ERROR_CODE_NOT_HOLDER);
	fixture_prereq(fixture, "_dryrun", CLASS_IN, TYPE_TXT, fixture_txt(fixture, "2"));
	fixture_add_txt(fixture, "9.2.1", "ocn=1510");
	fixture_expect(fixture, NXRRSET, ERROR_CODE_PREREQ_RRSET_MISSING);
	/* an SOA's serial, too */
	fixture_as_authority(fixture);
	fixture_prereq(fixture, "_dryrun", CLASS_IN, TYPE_TXT, fixture_txt(fixture, "1"));
	fixture_add(fixture, "@", TYPE_SOA, fixture_soa(fixture, "update", 77));
	fixture_done(fixture);
	assert_int_equal(fixture->fake.view.serial, serial);
}

/* Everybody may send _force; it gives a carrier no rights. */
TEST(force__by_a_carrier__overrules_nothing, FIXTURE)
{
	fixture_prereq(fixture, "_force", CLASS_IN, TYPE_TXT, fixture_txt(fixture, "1"));
	fixture_add_txt(fixture, "3.2.1", "cnam=A");
	fixture_done(fixture);
	fixture_prereq(fixture, "_force", CLASS_IN, TYPE_TXT, fixture_txt(fixture, "1"));
	fixture_add_txt(fixture, "4.2.1", "cnam=A");
	fixture_expect(fixture, REFUSED, ERROR_CODE_NOT_HOLDER);
}

/* Holders' rights and pools do not bind the authority. */
TEST(authority__overrules, FIXTURE)
{
	fixture_as_authority(fixture);
	fixture_add_txt(fixture, "9.9.9", "ocn=5678");
	fixture_add_txt(fixture, "*.2.1", "ocn=9999");
	fixture_add_txt(fixture, "3.2.1", "ocn=5678");
	fixture_add_txt(fixture, "4.2.1.w", "zip=00476");
	fixture_add_txt(fixture, "5678._ocn", "name=Second");
	fixture_add_txt(fixture, "77._pool", "pool=open");
	fixture_done(fixture);
	/* but a port is a port */
	assert_int_equal(fixture_count(fixture, "3.2.1", TYPE_NAPTR), 0);
	assert_false(fixture_has_pin(fixture, "3.2.1"));
	/* and a PIN that it shows must be right, without being counted */
	fixture_pin(fixture, "3.2.1", false);
	fixture_expect(fixture, NXRRSET, ERROR_CODE_PIN_WRONG);
	assert_int_equal(fixture->out.transaction.n_changes, 0);
}

/* Overlap, seen from the number: none is allocated that numbers or blocks of
 * others begin with. */
TEST(allocate__number_above_others__refused, FIXTURE)
{
	fixture_add_txt(fixture, "2.1", "ocn=1510");
	fixture_expect(fixture, REFUSED, ERROR_CODE_OVERLAP);
	fixture_as(fixture, "5678");
	fixture_add_txt(fixture, "1.1.7.2.1", "ocn=5678");
	fixture_add_txt(fixture, "*.1.1.8.2.1", "ocn=5678");
	fixture_done(fixture);
	fixture_as(fixture, "1510");
	fixture_add_txt(fixture, "7.2.1", "ocn=1510");
	fixture_expect(fixture, REFUSED, ERROR_CODE_OVERLAP);
	fixture_add_txt(fixture, "1.8.2.1", "ocn=1510");
	fixture_expect(fixture, REFUSED, ERROR_CODE_OVERLAP);
	/* nor above one's own */
	fixture_as(fixture, "5678");
	fixture_add_txt(fixture, "7.2.1", "ocn=5678");
	fixture_expect(fixture, REFUSED, ERROR_CODE_OVERLAP);
	fixture_add_txt(fixture, "1.8.2.1", "ocn=5678");
	fixture_expect(fixture, REFUSED, ERROR_CODE_OVERLAP);
}

/* A block cannot be allocated around a number with records of the authority. */
TEST(allocate_block__around_authoritys_number__refused, FIXTURE)
{
	fixture_as_authority(fixture);
	fixture_add_txt(fixture, "1.1.9.2.1", "status=administrative");
	fixture_add_txt(fixture, "*.1.9.2.1", "locality=NEWARK NJ");
	fixture_add_txt(fixture, "*.8.8.2.1", "locality=NEWARK NJ");
	fixture_done(fixture);
	fixture_as(fixture, "1510");
	fixture_add_txt(fixture, "*.9.2.1", "ocn=1510");
	fixture_expect(fixture, REFUSED, ERROR_CODE_OVERLAP);
	fixture_add_txt(fixture, "9.2.1", "ocn=1510");
	fixture_expect(fixture, REFUSED, ERROR_CODE_OVERLAP);
	/* numbers with only a locality are available */
	fixture_add_txt(fixture, "*.8.2.1", "ocn=1510");
	fixture_done(fixture);
}

/* A delegated range is another server's, so nothing is allocated there. */
TEST(allocate__below_a_delegation__refused, FIXTURE)
{
	static const char *const names[] = { "1.9.2.1", "*.9.2.1", "*.1.1.9.2.1",
		"1.3.5.2.1" /* in an own block */ };

	fixture_as_authority(fixture);
	fixture_add(fixture, "9.2.1", TYPE_NS, fixture_name(fixture, "ns.example."));
	fixture_add(fixture, "3.5.2.1", TYPE_NS, fixture_name(fixture, "ns.example."));
	fixture_done(fixture);
	fixture_as(fixture, "1510");
	for (size_t i = 0; i < 4; i++) {
		fixture_add_txt(fixture, names[i], "ocn=1510");
		fixture_expect(fixture, REFUSED, ERROR_CODE_DELEGATED);
	}
}

/* The registry repeats a block's records beside the names in it: with much at
 * its block a carrier could keep a number from being ported out of it, as that
 * would not fit into a changeset. */
TEST(block__much_data__refused, FIXTURE)
{
	char text[260];

	for (unsigned i = 0; i < 15; i++) {
		snprintf(text, sizeof text, "x-%02u=%0245u", i, i);
		fixture_add_txt(fixture, "*.5.2.1", text);
	}
	fixture_done(fixture);
	for (unsigned i = 15; i < 17; i++) {
		snprintf(text, sizeof text, "x-%02u=%0245u", i, i);
		fixture_add_txt(fixture, "*.5.2.1", text);
	}
	fixture_expect(fixture, REFUSED, ERROR_CODE_LIMIT);
}

/* A block inside an own block is its holder's by an ocn= of its own, as a
 * number is; the authority's records there stay what they are. */
TEST(block_in_own_block__gets_ocn, FIXTURE)
{
	fixture_add_txt(fixture, "*.1.5.2.1", "cnam=ONE");
	fixture_done(fixture);
	assert_true(fixture_has_txt(fixture, "*.1.5.2.1", "ocn=1510"));
	fixture_as_authority(fixture);
	fixture_add_txt(fixture, "*.2.5.2.1", "locality=NEWARK NJ");
	fixture_done(fixture);
	struct node node = fake_view_get(&fixture->fake, fixture_owner(fixture, "*.2.5.2.1"));
	assert_false(numbering_has_fact(node.rrsets));
}

/* ocn= names no holder among whois data, where the authority can force it. */
TEST(whois__foreign_ocn_among_them__holder_writes, FIXTURE)
{
	fixture_as_authority(fixture);
	fixture_add_txt(fixture, "3.2.1.w", "ocn=5678");
	fixture_done(fixture);
	fixture_as(fixture, "1510");
	fixture_add_txt(fixture, "3.2.1.w", "zip=00476");
	fixture_done(fixture);
}

/* Only an assigned number of a carrier in the registry can have a PIN. */
TEST(take__without_proof__pin_suggested_only_if_there_can_be_one, FIXTURE)
{
	static const char *const rows[][2] = {
		{ "4.2.1",
		    "5678 holds it: port it (in an UPDATE, with 'prereq yxrrset _pin.NAME TXT "
		    "PIN')" },
		{ "1.6.2.1", "5678 holds it, by a block" },
		{ "7.2.1", "OTHER holds it" },
	};

	fixture_as_authority(fixture);
	fixture_add_txt(fixture, "7.2.1", "ocn=OTHER");
	fixture_done(fixture);
	fixture_as(fixture, "1510");
	for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
		fixture_add_txt(fixture, rows[i][0], "ocn=1510");
		fixture_expect(fixture, REFUSED, ERROR_CODE_NOT_HOLDER);
		assert_string_equal(strchr(fixture->out.reason.text, ' ') + 1, rows[i][1]);
	}
}

TEST(allocate__block_over_records_without_a_holder__names_the_authority, FIXTURE)
{
	fixture_as_authority(fixture);
	fixture_add_txt(fixture, "12._pool", "digits=4");
	fixture_add(fixture, "1.7.2.1", TYPE_NAPTR,
	    fixture_naptr(fixture, 10, "E2U+sip", "!^.*$!sip:a@b.example!"));
	fixture_done(fixture);
	fixture_as(fixture, "1510");
	fixture_add_txt(fixture, "*.7.2.1", "ocn=1510");
	fixture_expect(fixture, REFUSED, ERROR_CODE_OVERLAP);
	assert_non_null(strstr(fixture->out.reason.text, "the authority has records at +1271"));
}

/* In an open numbering plan, the block +4956* also contains the number +4956. */
TEST(allocate__block_whose_prefix_is_taken__refused, FIXTURE)
{
	fixture_as_authority(fixture);
	fixture_add_txt(fixture, "49._pool", "pool=open");
	fixture_add_txt(fixture, "49._pool", "block-digits=4");
	fixture_add_txt(fixture, "49._pool", "digits=4-6");
	fixture_add(fixture, "6.5.9.4", TYPE_NAPTR,
	    fixture_naptr(fixture, 10, "E2U+sip", "!^.*$!sip:a@b.example!"));
	fixture_done(fixture);
	fixture_as(fixture, "1510");
	fixture_add_txt(fixture, "*.6.5.9.4", "ocn=1510");
	fixture_expect(fixture, REFUSED, ERROR_CODE_OVERLAP);
	fixture_add_txt(fixture, "*.7.5.9.4", "ocn=1510");
	fixture_done(fixture);
}

/* In its own block, a carrier may release a number and assign a former extension in its place. */
TEST(carrier_check__extension_detached_in_own_block__assigned, FIXTURE)
{
	fixture_add_txt(fixture, "7.5.2.1", "cnam=FIRM");
	fixture_done(fixture);
	fixture_add_txt(fixture, "7.5.2.1", "status=released");
	fixture_add_txt(fixture, "1.7.5.2.1", "ocn=1510");
	fixture_add_txt(fixture, "1.7.5.2.1", "cnam=OWN");
	fixture_done(fixture);
	assert_true(fixture_has_txt(fixture, "1.7.5.2.1", "cnam=OWN"));
	assert_true(fixture_has_txt(fixture, "1.7.5.2.1", "ocn=1510"));
}

TEST_MAIN(NULL, NULL)

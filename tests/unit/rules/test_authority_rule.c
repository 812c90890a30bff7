/*
 * The authority's changes are validated like everyone's, unless it forces them.
 */
#include "unit/unit.h"

#include "unit/rules/fixture.h"

static int
setup(void **state)
{
	int failed = fixture_setup_carriers(state);

	((struct fixture *)*state)->is_unforced = true;
	fixture_as_authority(*state);
	return failed;
}

#define FIXTURE setup, fixture_teardown, struct fixture *fixture

static void
force(struct fixture *fixture)
{
	fixture_prereq(fixture, "_force", CLASS_IN, TYPE_TXT, fixture_txt(fixture, "1"));
}

/* The checks for mistakes of carriers apply to the authority, too. */
TEST(authority__mistakes__refused_unless_forced, FIXTURE)
{
	static const char *const texts[] = { "status=sold", "otc=longer than 16 bytes",
		"ocn=Deutsche Telekom AG", "color=red", "no attribute" };

	for (size_t i = 0; i < sizeof texts / sizeof texts[0]; i++) {
		fixture_add_txt(fixture, "3.2.1", texts[i]);
		if (fixture_send(fixture) != REFUSED)
			fail_msg("accepted: %s", texts[i]);
		assert_int_equal(fixture->out.advice, ADVICE_FORCE);
		force(fixture);
		fixture_add_txt(fixture, "3.2.1", texts[i]);
		fixture_done(fixture);
		assert_true(fixture->out.n_warnings > 0);
	}
}

/* A mistyped OCN would cut the number off from its carrier. */
TEST(authority__unknown_ocn__refused, FIXTURE)
{
	fixture_add_txt(fixture, "9.2.1", "ocn=5679");
	fixture_expect(fixture, REFUSED, ERROR_CODE_UNKNOWN_OCN);
	fixture_add_txt(fixture, "5679._ocn", "name=New");
	fixture_add_txt(fixture, "9.2.1", "ocn=5679");
	fixture_done(fixture);
}

/* It names the holder that it ports a number from. In a block that is the
 * block's holder. */
TEST(authority__ports_a_number__names_its_holder, FIXTURE)
{
	fixture_add_txt(fixture, "5678._ocn", "name=Two");
	fixture_done(fixture);
	fixture_add_txt(fixture, "3.2.1", "ocn=5678");
	fixture_expect(fixture, REFUSED, ERROR_CODE_NOT_HOLDER);
	fixture_prereq(fixture, "_has.3.2.1", CLASS_IN, TYPE_TXT, fixture_txt(fixture, "ocn=5678"));
	fixture_add_txt(fixture, "3.2.1", "ocn=5678");
	fixture_expect(fixture, NXRRSET, ERROR_CODE_PREREQ_RRSET_MISSING);
	fixture_prereq(fixture, "_has.3.2.1", CLASS_IN, TYPE_TXT, fixture_txt(fixture, "ocn=1510"));
	fixture_add_txt(fixture, "3.2.1", "ocn=5678");
	fixture_done(fixture);
	fixture_prereq(
	    fixture, "_has.7.5.2.1", CLASS_IN, TYPE_TXT, fixture_txt(fixture, "ocn=1510"));
	fixture_add_txt(fixture, "7.5.2.1", "ocn=5678");
	fixture_done(fixture);
	force(fixture);
	fixture_add_txt(fixture, "3.2.1", "ocn=1510");
	fixture_done(fixture);
}

/* `_force.N` names whom N may be ported from. It also holds if nobody has N. */
TEST(authority__force_at_a_number__only_from_this_holder, FIXTURE)
{
	static const struct {
		const char *name;
		const char *prereq;
		const char *from;
		int rcode;
	} rows[] = {
		{ "7.5.2.1", "_force.7.5.2.1", "ocn=5678", REFUSED },
		{ "7.5.2.1", "_force.8.5.2.1", "ocn=1510", REFUSED },
		{ "7.5.2.1", "_force.7.5.2.1", "ocn=1510", NOERROR },
		{ "*.8.5.2.1", "_force.*.8.5.2.1", "ocn=1510", NOERROR },
		{ "3.2.1", "_force.3.2.1", "1", NOERROR },
		{ "7.7.7", "_force.7.7.7", "ocn=1510", NOERROR },
	};

	fixture_add_txt(fixture, "5678._ocn", "name=Two");
	fixture_done(fixture);
	for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
		fixture_prereq(fixture, rows[i].prereq, CLASS_IN, TYPE_TXT,
		    fixture_txt(fixture, rows[i].from));
		fixture_add_txt(fixture, rows[i].name, "ocn=5678");
		if ((int)fixture_send(fixture) != rows[i].rcode)
			fail_msg("row %zu: %s", i, fixture->out.reason.text);
	}
}

/* Rule: whatever can affect a number's route has a TTL of 900 s at most, even
 * with force. Delegations and glue keep theirs. */
TEST(ttl__above_its_limit__lowered, FIXTURE)
{
	enum { WEEK = 604800 };
	static const struct {
		const char *name;
		uint16_t type;
		const char *text;
		uint32_t ttl;
	} rows[] = {
		{ "3.2.1", TYPE_TXT, "cnam=A", 900 },
		{ "77._pool", TYPE_TXT, "digits=3-15", 86400 },
		{ "*.7.7", TYPE_TXT, "ocn=1510", 900 },
		{ "4.7.7", TYPE_A, "\1\2\3\4", 900 }, /* no glue */
		{ "*", TYPE_TXT, "all", 900 },
		{ "8.8", TYPE_CNAME, "target", 900 },
		{ "target", TYPE_TXT, "x", 900 },
		{ "5.5", TYPE_NS, "ns", WEEK },
		{ "5.5", TYPE_DS, "\1\1\15\11digest", WEEK },
		{ "ns", TYPE_A, "\1\2\3\4", WEEK },
		{ "1510._ocn", TYPE_TXT, "name=A", 86400 },
		{ "3.2.1.w", TYPE_TXT, "zip=10027", 86400 },
	};

	for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
		const uint16_t type = rows[i].type;
		struct blob rdata = blob_of_text(rows[i].text);
		if (type == TYPE_TXT)
			rdata = fixture_txt(fixture, rows[i].text);
		else if (type != TYPE_DS && type != TYPE_A)
			rdata = fixture_name(fixture, rows[i].text);
		if (i > 0)
			force(fixture);
		fixture_change(fixture, rows[i].name, CLASS_IN, type, WEEK, rdata);
		fixture_done(fixture);
		assert_int_equal(fixture_ttl(fixture, rows[i].name, type), rows[i].ttl);
		assert_true(rows[i].ttl == WEEK || fixture->out.n_warnings > 0);
	}
	/* ocn=, which the registry has added with the TTL of the address */
	assert_int_equal(fixture_ttl(fixture, "4.7.7", TYPE_TXT), 900);
}

/* Lengths that end at 15 let a number be shortened in any country, not only in an open plan. */
TEST(authority_check__record_at_a_shortened_number__refused, FIXTURE)
{
	fixture_add_txt(fixture, "0.0.7.2.2.5.3", "ocn=1510");
	fixture_add_txt(fixture, "0.0.7.2.2.5.3", "digits=7-15");
	fixture_done(fixture);
	fixture_add_txt(fixture, "0.7.2.2.5.3", "cnam=X");
	fixture_expect(fixture, REFUSED, ERROR_CODE_LENGTH);
	fixture_add_txt(fixture, "1.7.2.2.5.3", "cnam=X");
	fixture_done(fixture);
}

/* The checks are for what the authority stores. A delete that finds nothing is ignored, as in
 * RFC 2136 3.4.2, even at a name that has the wrong length for a number. */
TEST(authority_check__delete_at_an_empty_name__length_not_checked, FIXTURE)
{
	fixture_add_txt(fixture, "44._pool", "digits=4");
	fixture_done(fixture);
	fixture_add_txt(fixture, "1.4.4", "ocn=1510");
	fixture_expect(fixture, REFUSED, ERROR_CODE_LENGTH);
	fixture_delete_type(fixture, "1.4.4", TYPE_NAPTR);
	fixture_done(fixture);
}

TEST_MAIN(NULL, NULL)

/*
 * Registry names, for the authority: attributes, the holder,
 * release, port, lrn, numbers in blocks; what refuses a carrier is a warning.
 */
#include "unit/unit.h"

#include "model/etag.h"
#include "unit/rules/fixture.h"

#include "model/lrn.h"
#include "rules/numbering/holder.h"
#include "model/scope.h"

static int
setup(void **state)
{
	fixture_setup(state);
	fixture_no_aging(*state);
	return 0;
}

#define FIXTURE setup, fixture_teardown, struct fixture *fixture

static struct blob
lrn_at(struct fixture *fixture, const char *lrn)
{
	uint8_t *rdata = arena_alloc(&fixture->arena, LRN_RDATA_MAX);
	struct blob value = { (const uint8_t *)lrn, strlen(lrn) };

	return (
	    struct blob){ rdata, lrn_naptr(rdata, value, name_classify(blob_of_text("\0011")).tn) };
}

static struct blob
sip(struct fixture *fixture, unsigned preference)
{
	return fixture_naptr(fixture, preference, "E2U+sip", "!^.*$!sip:a@example.com!");
}

/* Adding a single-valued attribute replaces its old value; contact is a list;
 * at other names RFC 2136 alone rules. */
TEST(attribute__added__replaces_its_old_value, FIXTURE)
{
	fixture_add_txt(fixture, "3.2.1", "cnam=A");
	fixture_add_txt(fixture, "3.2.1", "x-mine=1");
	fixture_add_txt(fixture, "1510._ocn", "contact=a");
	fixture_add_txt(fixture, "1510._ocn", "name=Zo\303\253");
	fixture_add_txt(fixture, "host", "cnam=A");
	assert_int_equal(fixture_send(fixture), NOERROR);
	fixture_add_txt(fixture, "3.2.1", "CNAM=B");
	fixture_add_txt(fixture, "3.2.1", "x-mine=2");
	fixture_add_txt(fixture, "1510._ocn", "contact=b");
	fixture_add_txt(fixture, "1510._ocn", "name=Other");
	fixture_add_txt(fixture, "host", "cnam=B");
	assert_int_equal(fixture_send(fixture), NOERROR);
	assert_int_equal(fixture->out.n_warnings, 0);
	assert_int_equal(fixture_count(fixture, "3.2.1", TYPE_TXT), 2);
	assert_true(fixture_has_txt(fixture, "3.2.1", "cnam=B"));
	assert_true(fixture_has_txt(fixture, "3.2.1", "x-mine=2"));
	assert_int_equal(fixture_count(fixture, "1510._ocn", TYPE_TXT), 3);
	assert_int_equal(fixture_count(fixture, "host", TYPE_TXT), 2);
}

/* The name of an attribute may be written in capitals, but is kept in lower
 * case: readers look for it there. */
TEST(attribute__in_capitals__kept_in_lower_case, FIXTURE)
{
	fixture_add_txt(fixture, "3.2.1", "OCN=1510");
	fixture_add_txt(fixture, "3.2.1", "X-Mine=A");
	fixture_add_txt(fixture, "host", "OCN=1510");
	assert_int_equal(fixture_send(fixture), NOERROR);
	assert_true(fixture_has_txt(fixture, "3.2.1", "ocn=1510"));
	assert_true(fixture_has_txt(fixture, "3.2.1", "x-mine=A"));
	assert_true(fixture_has_txt(fixture, "host", "OCN=1510"));
	/* prerequisites and deletes name the same records in capitals */
	fixture_prereq(fixture, "3.2.1", CLASS_IN, TYPE_TXT, fixture_txt(fixture, "OCN=1510"));
	fixture_prereq(fixture, "3.2.1", CLASS_IN, TYPE_TXT, fixture_txt(fixture, "X-MINE=A"));
	fixture_delete(fixture, "3.2.1", TYPE_TXT, fixture_txt(fixture, "X-MINE=A"));
	assert_int_equal(fixture_send(fixture), NOERROR);
	assert_int_equal(fixture_count(fixture, "3.2.1", TYPE_TXT), 1);
}

struct row {
	const char *name;
	const char *text;
	unsigned warnings;
};

/* The attribute table: place and value. The authority is warned, and obeyed. */
TEST(attribute__table__authority_warned, FIXTURE)
{
	static const struct row rows[] = {
		{ "3.2.1", "ocn=1510", 0 },
		{ "5.2.1", "ocn=15-1", 1 },
		{ "6.2.1", "ocn=151a", 1 },
		{ "1510._ocn", "ocn=1510", 1 },
		{ "3.2.1", "cnam=123456789012345", 0 },
		{ "3.2.1", "cnam=1234567890123456", 1 }, /* telephones cut */
		{ "3.2.1", "cnam=", 1 },
		{ "3.2.1", "otc=1234567890123456", 0 },
		{ "3.2.1", "otc=12345678901234567", 1 },
		{ "3.2.1", "lrn=123", 0 },
		{ "4.2.1", "lrn=12", 0 },
		{ "3.2.1", "status=aging", 0 },
		{ "3.2.1", "status=gone", 1 },
		{ "*.9", "locality=here", 0 },
		{ "3.2.1.w", "location=here", 0 },
		{ "3.2.1.w", "assignee=Zo\303\253", 0 },
		{ "3.2.1.w", "assignee=\303", 1 },
		{ "9.w", "zip=10027", 0 },
		{ "3.2.1", "zip=10027", 1 },
		{ "3.2.1", "name=x", 1 },
		{ "130._pool", "pool=open", 1 }, /* it lacks digits= */
		{ "13._pool", "digits=5", 0 },
		{ "131._pool", "pool=open", 0 },
		{ "13111._pool", "pool=open", 0 },
		{ "131111._pool", "pool=open", 1 }, /* no number fits */
		{ "120._pool", "pool=shut", 1 },
		{ "3.2.1", "pool=open", 1 },
		{ "3.2.1", "x-anything=", 0 },
		{ "3.2.1", "y-anything=", 1 },
		{ "3.2.1", "x-=", 1 },
		{ "3.2.1", "x-two words=", 1 },
		{ "3.2.1", "x-\033[2j=", 1 },
		{ "3.2.1", "no attribute", 1 },
		{ "3.2.1", "=", 1 },
		{ "host", "anything", 0 },
	};

	for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
		fixture_add_txt(fixture, rows[i].name, rows[i].text);
		assert_int_equal(fixture_send(fixture), NOERROR);
		if (fixture->out.n_warnings != rows[i].warnings)
			fail_msg(
			    "row %zu, %s: %zu warnings", i, rows[i].text, fixture->out.n_warnings);
		if (!fixture_has_txt(fixture, rows[i].name, rows[i].text))
			fail_msg("row %zu, %s: not there", i, rows[i].text);
		if (rows[i].warnings > 0)
			assert_string_not_equal(fixture->out.warnings[0].reason.text, "");
	}
}

/* An open pool does not lose the length that an enclosing pool gives it. */
TEST(pool__outer_length_deleted__violation, FIXTURE)
{
	fixture_add_txt(fixture, "13._pool", "digits=7");
	fixture_add_txt(fixture, "130._pool", "aging=1");
	fixture_add_txt(fixture, "131._pool", "pool=open");
	fixture_add_txt(fixture, "132._pool", "digits=8");
	fixture_add_txt(fixture, "1321._pool", "pool=open");
	fixture_add_txt(fixture, "13400._pool", "pool=open");
	assert_int_equal(fixture_send(fixture), NOERROR);
	assert_int_equal(fixture->out.n_warnings, 0);

	fixture_delete_type(fixture, "13._pool", TYPE_TXT);
	fixture_add_txt(fixture, "13._pool", "digits=6");
	assert_int_equal(fixture_send(fixture), NOERROR);
	assert_int_equal(fixture->out.n_warnings, 0);

	fixture_delete_type(fixture, "13._pool", TYPE_TXT);
	assert_int_equal(fixture_send(fixture), NOERROR);
	assert_int_equal(fixture->out.n_warnings, 2); /* 131 and 13400 */
}

/* Each warning has a code and a subject. Beyond the limit, they are summarized
 * by code. */
TEST(attribute__many_warnings__counted, FIXTURE)
{
	char name[32];

	for (unsigned i = 0; i < OUTCOME_WARNINGS_LISTED + 5; i++) {
		snprintf(name, sizeof name, "%u.%u.%u.%u.5", i % 10, i / 10 % 10, i / 100 % 10,
		    i / 1000);
		fixture_add_txt(fixture, name, "ocn=bad");
	}
	fixture_add_txt(fixture, name, "cnam=LONGER THAN A DISPLAY");
	assert_int_equal(fixture_send(fixture), NOERROR);
	assert_int_equal(fixture->out.n_warnings, OUTCOME_WARNINGS_LISTED + 2);
	const struct warning *last = &fixture->out.warnings[OUTCOME_WARNINGS_LISTED - 1];
	assert_int_equal(last->change, OUTCOME_WARNINGS_LISTED - 1);
	assert_string_equal(subject_format(name, last->subject), "+50999");
	assert_int_equal(last[1].code, WARNING_CODE_FORCED);
	assert_int_equal(last[1].count, 5);
	assert_int_equal(last[2].code, WARNING_CODE_LONG_VALUE);
	assert_int_equal(last[2].count, 1);
}

/* Types that are not kept at a number: the authority is warned; a wildcard NS
 * nobody may write. */
TEST(type__at_registry_name__authority_warned, FIXTURE)
{
	fixture_add(fixture, "3.2.1", TYPE_A, fixture_a(fixture, "\1\2\3\4"));
	assert_int_equal(fixture_send(fixture), NOERROR);
	assert_int_equal(fixture->out.n_warnings, 1);
	fixture_add(fixture, "4.2.1", TYPE_CNAME, fixture_name(fixture, "3.2.1"));
	assert_int_equal(fixture_send(fixture), NOERROR);
	assert_int_equal(fixture->out.n_warnings, 1);
	assert_int_equal(fixture_count(fixture, "4.2.1", TYPE_CNAME), 1);
	fixture_add(fixture, "*.2.1", TYPE_NS, fixture_name(fixture, "ns.other."));
	assert_int_equal(fixture_send(fixture), REFUSED);
	assert_int_equal(fixture->out.error_code, ERROR_CODE_TYPE_NOT_ALLOWED);
}

/* A NAPTR outside the rules is a warning for the authority, too. */
TEST(naptr__outside_the_rules__authority_warned, FIXTURE)
{
	fixture_add(fixture, "3.2.1", TYPE_NAPTR, sip(fixture, 10));
	assert_int_equal(fixture_send(fixture), NOERROR);
	assert_int_equal(fixture->out.n_warnings, 0);
	fixture_add(fixture, "3.2.1", TYPE_NAPTR,
	    fixture_naptr(fixture, 10, "E2U+sip", "!^.*$!sip:b@example.com!"));
	assert_int_equal(fixture_send(fixture), NOERROR);
	assert_int_equal(fixture->out.n_warnings, 1); /* same preference */
	fixture_add(fixture, "*.2.1", TYPE_NAPTR,
	    fixture_naptr(fixture, 10, "E2U+sip", "!^.*$!urn:nonsense!"));
	assert_int_equal(fixture_send(fixture), NOERROR);
	assert_int_equal(fixture->out.n_warnings, 1);
	/* at other names it is just a record */
	fixture_add(fixture, "host", TYPE_NAPTR, fixture_naptr(fixture, 10, "x", "!.*!y:z!"));
	assert_int_equal(fixture_send(fixture), NOERROR);
	assert_int_equal(fixture->out.n_warnings, 0);
	/* but none outside the grammar */
	fixture_add(fixture, "host", TYPE_NAPTR, fixture_naptr(fixture, 10, "x", "y"));
	assert_int_equal(fixture_send(fixture), REFUSED);
}

/* R2: No form of delete removes the holder, silently. */
TEST(holder__every_delete__stays, FIXTURE)
{
	fixture_add_txt(fixture, "3.2.1", "ocn=1510");
	fixture_add_txt(fixture, "3.2.1", "cnam=A");
	fixture_add_txt(fixture, "*.5", "ocn=1510");
	assert_int_equal(fixture_send(fixture), NOERROR);
	fixture_add_txt(fixture, "3.2.1", "ocn=1510");
	fixture_delete_name(fixture, "3.2.1");
	fixture_delete_type(fixture, "3.2.1", TYPE_TXT);
	fixture_delete(fixture, "3.2.1", TYPE_TXT, fixture_txt(fixture, "ocn=1510"));
	fixture_add_txt(fixture, "*.5", "ocn=1510");
	fixture_delete_name(fixture, "*.5");
	assert_int_equal(fixture_send(fixture), NOERROR);
	assert_int_equal(fixture_count(fixture, "3.2.1", TYPE_TXT), 1);
	assert_true(fixture_has_txt(fixture, "3.2.1", "ocn=1510"));
	assert_true(fixture_has_txt(fixture, "*.5", "ocn=1510"));
	/* delete and add in one message are a change */
	fixture_delete(fixture, "3.2.1", TYPE_TXT, fixture_txt(fixture, "ocn=1510"));
	fixture_add_txt(fixture, "3.2.1", "ocn=1511");
	assert_int_equal(fixture_send(fixture), NOERROR);
	assert_int_equal(fixture_count(fixture, "3.2.1", TYPE_TXT), 1);
	assert_true(fixture_has_txt(fixture, "3.2.1", "ocn=1511"));
}

/* At other names it holds nothing, so the authority can delete one that it put
 * there by mistake. */
TEST(ocn__at_no_number__deleted, FIXTURE)
{
	static const char *const names[] = { "host", "1510._ocn", "12._pool", "3.2.1.w" };

	for (size_t i = 0; i < sizeof names / sizeof names[0]; i++) {
		fixture_add_txt(fixture, names[i], "ocn=1510");
		assert_int_equal(fixture_send(fixture), NOERROR);
		assert_true(fixture_has_txt(fixture, names[i], "ocn=1510"));
		fixture_delete_name(fixture, names[i]);
		assert_int_equal(fixture_send(fixture), NOERROR);
		assert_true(fixture_is_empty(fixture, names[i]));
	}
}

/* Everything at and below N and N.w goes; longer numbers are numbers
 * of their own, held or not; the status itself is not kept. */
TEST(release__number__all_that_belongs_to_it, FIXTURE)
{
	fixture_add_txt(fixture, "3.2.1", "ocn=1510");
	fixture_add(fixture, "3.2.1", TYPE_NAPTR, sip(fixture, 10));
	fixture_add_txt(fixture, "3.2.1", "lrn=12345");
	fixture_add(fixture, "_sip._tcp.3.2.1", TYPE_A, fixture_a(fixture, "\1\1\1\1"));
	fixture_add_txt(fixture, "3.2.1.w", "assignee=X");
	fixture_add_txt(fixture, "4.3.2.1", "ocn=1511");
	fixture_add_txt(fixture, "_x.4.3.2.1", "hello");
	fixture_add_txt(fixture, "*.5.3.2.1", "ocn=1512");
	fixture_add(fixture, "6.3.2.1", TYPE_A, fixture_a(fixture, "\1\1\1\1"));
	assert_int_equal(fixture_send(fixture), NOERROR);
	fixture_add_txt(fixture, "3.2.1", "status=released");
	assert_int_equal(fixture_send(fixture), NOERROR);
	assert_true(fixture_is_empty(fixture, "3.2.1"));
	assert_true(fixture_is_empty(fixture, "_sip._tcp.3.2.1"));
	assert_true(fixture_is_empty(fixture, "3.2.1.w"));
	assert_false(fixture_is_empty(fixture, "6.3.2.1"));
	assert_true(fixture_has_txt(fixture, "4.3.2.1", "ocn=1511"));
	assert_true(fixture_has_txt(fixture, "_x.4.3.2.1", "hello"));
	assert_true(fixture_has_txt(fixture, "*.5.3.2.1", "ocn=1512"));
	fixture->is_unforced = true;
	/* nobody's number: a mistake, unless the authority forces it */
	fixture_add_txt(fixture, "9.9.9", "status=released");
	fixture_expect(fixture, REFUSED, ERROR_CODE_NOT_ALLOCATED);
	fixture_force(fixture);
	fixture_add_txt(fixture, "9.9.9", "status=released");
	fixture_done(fixture);
	assert_int_equal(fixture->out.transaction.n_changes, 0);
}

/* A block's release keeps the numbers in it. */
TEST(release__block__numbers_stay, FIXTURE)
{
	fixture_add_txt(fixture, "*.2.1", "ocn=1510");
	fixture_add_txt(fixture, "_x.*.2.1", "hello");
	fixture_add_txt(fixture, "4.3.2.1", "ocn=1511");
	assert_int_equal(fixture_send(fixture), NOERROR);
	assert_false(fixture_is_empty(fixture, "3.2.1"));
	fixture_add_txt(fixture, "*.2.1", "status=released");
	assert_int_equal(fixture_send(fixture), NOERROR);
	assert_true(fixture_is_empty(fixture, "*.2.1"));
	assert_true(fixture_is_empty(fixture, "_x.*.2.1"));
	assert_true(fixture_is_empty(fixture, "3.2.1"));
	assert_true(fixture_has_txt(fixture, "4.3.2.1", "ocn=1511"));
}

/* Released and reallocated in one message: only the new records remain. Changes
 * of the holder come first, wherever they are in the message. */
TEST(release__then_add__only_the_new, FIXTURE)
{
	fixture_add_txt(fixture, "3.2.1", "ocn=1510");
	fixture_add_txt(fixture, "3.2.1", "cnam=A");
	assert_int_equal(fixture_send(fixture), NOERROR);
	fixture_add_txt(fixture, "_x.3.2.1", "before");
	assert_int_equal(fixture_send(fixture), NOERROR);
	fixture_add_txt(fixture, "3.2.1", "x-a=new");
	fixture_add_txt(fixture, "3.2.1", "status=released");
	fixture_add_txt(fixture, "3.2.1", "ocn=1511");
	assert_int_equal(fixture_send(fixture), NOERROR);
	assert_int_equal(fixture_count(fixture, "3.2.1", TYPE_TXT), 2);
	assert_true(fixture_has_txt(fixture, "3.2.1", "ocn=1511"));
	assert_true(fixture_has_txt(fixture, "3.2.1", "x-a=new"));
	assert_true(fixture_is_empty(fixture, "_x.3.2.1"));
}

/* The losing carrier's NAPTR, CERT, URI go, consumer data stays. */
TEST(port__ocn_changes__routing_of_the_loser_goes, FIXTURE)
{
	const struct blob uri = { (const uint8_t *)"\0\1\0\1sip:a", 9 };
	const struct blob cert = { (const uint8_t *)"\0\1\0\0\0x", 6 };

	fixture_add_txt(fixture, "3.2.1", "ocn=1510");
	fixture_add_txt(fixture, "3.2.1", "cnam=A");
	fixture_add_txt(fixture, "3.2.1", "lrn=12345");
	fixture_add(fixture, "3.2.1", TYPE_NAPTR, sip(fixture, 10));
	fixture_add(fixture, "3.2.1", TYPE_URI, uri);
	fixture_add(fixture, "3.2.1", TYPE_CERT, cert);
	fixture_add(fixture, "_sip.3.2.1", TYPE_URI, uri);
	fixture_add_txt(fixture, "3.2.1.w", "assignee=X");
	assert_int_equal(fixture_send(fixture), NOERROR);
	assert_int_equal(fixture_count(fixture, "3.2.1", TYPE_NAPTR), 2);
	fixture_add_txt(fixture, "3.2.1", "ocn=1511");
	fixture_add(fixture, "3.2.1", TYPE_URI, uri); /* the gaining one's too */
	fixture_add(fixture, "3.2.1", TYPE_NAPTR, sip(fixture, 20));
	assert_int_equal(fixture_send(fixture), NOERROR);
	assert_int_equal(fixture_count(fixture, "3.2.1", TYPE_NAPTR), 1);
	assert_true(fixture_has(fixture, "3.2.1", TYPE_NAPTR, sip(fixture, 20)));
	assert_int_equal(fixture_count(fixture, "3.2.1", TYPE_URI), 1);
	assert_int_equal(fixture_count(fixture, "3.2.1", TYPE_CERT), 0);
	assert_true(fixture_is_empty(fixture, "_sip.3.2.1"));
	assert_int_equal(fixture_count(fixture, "3.2.1", TYPE_TXT), 2);
	assert_true(fixture_has_txt(fixture, "3.2.1", "cnam=A"));
	assert_false(fixture_has_txt(fixture, "3.2.1.w", "assignee=X"));
	/* the same holder again is no port */
	fixture_add_txt(fixture, "3.2.1", "ocn=1511");
	assert_int_equal(fixture_send(fixture), NOERROR);
	assert_int_equal(fixture_count(fixture, "3.2.1", TYPE_NAPTR), 1);
}

/* The NAPTR of lrn= is added, changed, preserved and removed with it. */
TEST(lrn__comes_changes_goes__naptr_follows, FIXTURE)
{
	static const char *const names[] = { "3.2.1", "*.2.1" };

	for (size_t i = 0; i < 2; i++) {
		const char *name = names[i];
		fixture_add_txt(fixture, name, "lrn=12345");
		assert_int_equal(fixture_send(fixture), NOERROR);
		assert_int_equal(fixture->out.n_warnings, 0);
		assert_true(fixture_has(fixture, name, TYPE_NAPTR, lrn_at(fixture, "12345")));
		assert_int_equal(fixture_ttl(fixture, name, TYPE_NAPTR), 300);
		fixture_add_txt(fixture, name, "lrn=54321");
		assert_int_equal(fixture_send(fixture), NOERROR);
		assert_int_equal(fixture_count(fixture, name, TYPE_NAPTR), 1);
		assert_true(fixture_has(fixture, name, TYPE_NAPTR, lrn_at(fixture, "54321")));
		fixture_delete_type(fixture, name, TYPE_NAPTR);
		assert_int_equal(fixture_send(fixture), NOERROR);
		assert_int_equal(fixture_count(fixture, name, TYPE_NAPTR), 1);
		fixture_delete(fixture, name, TYPE_TXT, fixture_txt(fixture, "lrn=54321"));
		assert_int_equal(fixture_send(fixture), NOERROR);
		assert_true(fixture_is_empty(fixture, name));
	}
}

/* The record that comes back by itself is nothing that the number gets: it is
 * not given a holder by a delete. */
TEST(lrn__naptr_deleted_inside_block__no_ocn, FIXTURE)
{
	fixture_add_txt(fixture, "3.2.1", "lrn=12345");
	assert_int_equal(fixture_send(fixture), NOERROR);
	fixture_add_txt(fixture, "*.2.1", "ocn=1510");
	assert_int_equal(fixture_send(fixture), NOERROR);
	fixture_delete_type(fixture, "3.2.1", TYPE_NAPTR);
	assert_int_equal(fixture_send(fixture), NOERROR);
	assert_int_equal(fixture_count(fixture, "3.2.1", TYPE_NAPTR), 1);
	struct node node = fake_view_get(&fixture->fake, fixture_owner(fixture, "3.2.1"));
	assert_false(numbering_has_fact(node.rrsets));
}

/* A number inside a block that gets records gets the ocn= too. */
TEST(block__number_without_ocn__gets_the_blocks, FIXTURE)
{
	fixture_add_txt(fixture, "*.1", "ocn=1510");
	fixture_add_txt(fixture, "*.2.1", "cnam=NO HOLDER HERE");
	fixture_add_txt(fixture, "*.3.1", "ocn=1511");
	assert_int_equal(fixture_send(fixture), NOERROR);
	fixture_change(fixture, "4.2.1", CLASS_IN, TYPE_NAPTR, 60, sip(fixture, 10));
	fixture_add_txt(fixture, "4.3.1", "cnam=A");
	fixture_add_txt(fixture, "5.3.1", "ocn=7777");
	fixture_add(fixture, "6.3.1", TYPE_NS, fixture_name(fixture, "ns.other."));
	fixture_add(fixture, "4.9", TYPE_NAPTR, sip(fixture, 10));
	fixture_add(fixture, "_sip.7.3.1", TYPE_A, fixture_a(fixture, "\1\1\1\1"));
	assert_int_equal(fixture_send(fixture), NOERROR);
	assert_true(fixture_has_txt(fixture, "4.2.1", "ocn=1510"));
	assert_int_equal(fixture_ttl(fixture, "4.2.1", TYPE_TXT), 60);
	assert_true(fixture_has_txt(fixture, "4.3.1", "ocn=1511"));
	assert_int_equal(fixture_count(fixture, "5.3.1", TYPE_TXT), 1);
	assert_int_equal(fixture_count(fixture, "6.3.1", TYPE_TXT), 0);
	assert_int_equal(fixture_count(fixture, "4.9", TYPE_TXT), 0);
	assert_int_equal(fixture_count(fixture, "_sip.7.3.1", TYPE_TXT), 0);
}

/* R6: Whois data is written, not public, and moves no serial. */
TEST(whois__written__not_public, FIXTURE)
{
	uint32_t serial = fixture->fake.view.serial;

	fixture_add_txt(fixture, "3.2.1.w", "assignee=X");
	assert_int_equal(fixture_send(fixture), NOERROR);
	assert_int_equal(fixture->out.transaction.n_changes, 1);
	assert_false(fixture->out.is_public);
	assert_int_equal(fixture->fake.view.serial, serial);
	/* the cut itself is public */
	fixture_add(fixture, "w", TYPE_NS, fixture_name(fixture, "ns1"));
	assert_int_equal(fixture_send(fixture), NOERROR);
	assert_true(fixture->out.is_public);
}

static void
delete_by_name(struct fixture *fixture, const char *name, const char *attribute)
{
	fixture_delete(fixture, name, TYPE_TXT, fixture_txt(fixture, attribute));
	fixture_done(fixture);
}

/* The holder and the locks stay, as with a delete of the type. */
TEST(attribute__deleted_by_name__goes, FIXTURE)
{
	fixture_add_txt(fixture, "7.7.7", "ocn=1510");
	fixture_add_txt(fixture, "7.7.7", "cnam=A");
	fixture_add_txt(fixture, "7.7.7", "x-a=1");
	fixture_add_txt(fixture, "7.7.7", "frozen=yes");
	fixture_done(fixture);
	delete_by_name(fixture, "7.7.7", "CNAM");
	delete_by_name(fixture, "7.7.7", "ocn");
	delete_by_name(fixture, "7.7.7", "frozen");
	delete_by_name(fixture, "7.7.7", "x-");
	assert_false(fixture_has_txt(fixture, "7.7.7", "cnam=A"));
	assert_int_equal(fixture_count(fixture, "7.7.7", TYPE_TXT), 3);
}

static void
add_three_naptrs(struct fixture *fixture)
{
	fixture_add(fixture, "7.7.7", TYPE_NAPTR,
	    fixture_naptr(fixture, 30, "E2U+sip", "!^.*$!sip:b@a.test!"));
	fixture_add(fixture, "7.7.7", TYPE_NAPTR,
	    fixture_naptr(fixture, 10, "E2U+sip", "!^.*$!sip:a@a.test!"));
	fixture_add(fixture, "7.7.7", TYPE_NAPTR,
	    fixture_naptr(fixture, 5, "E2U+sms:tel", "!^.*$!tel:+123!"));
}

TEST(naptr__deleted_by_name__the_others_stay, FIXTURE)
{
	add_three_naptrs(fixture);
	delete_by_name(fixture, "7.7.7", "route");
	assert_int_equal(fixture_count(fixture, "7.7.7", TYPE_NAPTR), 1);
	assert_true(fixture_has(fixture, "7.7.7", TYPE_NAPTR,
	    fixture_naptr(fixture, 5, "E2U+sms:tel", "!^.*$!tel:+123!")));
	add_three_naptrs(fixture);
	delete_by_name(fixture, "7.7.7", "naptr");
	assert_int_equal(fixture_count(fixture, "7.7.7", TYPE_NAPTR), 1);
	assert_true(fixture_has(fixture, "7.7.7", TYPE_NAPTR,
	    fixture_naptr(fixture, 10, "E2U+sip", "!^.*$!sip:a@a.test!")));
}

TEST(contact__several_in_a_request__replace_the_old, FIXTURE)
{
	fixture_add_txt(fixture, "7.7.7.w", "contact=a@a.net");
	fixture_done(fixture);
	fixture_add_txt(fixture, "7.7.7.w", "contact=b@a.net");
	fixture_add_txt(fixture, "7.7.7.w", "contact=c@a.net");
	fixture_done(fixture);
	assert_false(fixture_has_txt(fixture, "7.7.7.w", "contact=a@a.net"));
	assert_int_equal(fixture_count(fixture, "7.7.7.w", TYPE_TXT), 2);
}

/* Write "etag=TAG" for 7.7.7, which has no PIN. */
static void
read_etag(char *out, struct fixture *fixture, bool is_private)
{
	const struct view *view = &fixture->fake.view;
	struct node answer;
	struct node whois;

	view->get_answer(view->arg, fixture_owner(fixture, "7.7.7"), &fixture->arena, &answer);
	assert_int_equal(
	    view->get(view->arg, fixture_owner(fixture, "7.7.7.w"), &fixture->arena, &whois), OK);
	const struct etag_private private = { .whois = whois.rrsets };
	etag_format(stpcpy(out, "etag="), &answer, false, is_private ? &private : NULL);
}

static void
expect_etag(struct fixture *fixture, const char *text, bool is_current)
{
	fixture_prereq(fixture, "_has.7.7.7", CLASS_IN, TYPE_TXT, fixture_txt(fixture, text));
	if (is_current)
		fixture_done(fixture);
	else
		fixture_expect(fixture, NXRRSET, ERROR_CODE_ETAG);
}

/* Nobody learns anything about private values from a tag or by testing one. */
TEST(etag__change__only_for_those_who_see_it, FIXTURE)
{
	char public[8 + ETAG_TEXT];
	char private[8 + ETAG_TEXT];

	fixture_add_txt(fixture, "7.7.7", "ocn=1510");
	fixture_done(fixture);
	read_etag(public, fixture, false);
	read_etag(private, fixture, true);
	fixture_as(fixture, "5678");
	expect_etag(fixture, private, false);
	fixture_as(fixture, "1510");
	expect_etag(fixture, private, true);
	fixture_add_txt(fixture, "7.7.7.w", "zip=1");
	fixture_change(fixture, "7.7.7", CLASS_IN, TYPE_TXT, 60, fixture_txt(fixture, "ocn=1510"));
	fixture_done(fixture);
	expect_etag(fixture, private, false);
	expect_etag(fixture, public, true);
	fixture_add_txt(fixture, "7.7.7", "cnam=A");
	fixture_done(fixture);
	expect_etag(fixture, public, false);
}

/* A SIP route whose URI has the parameter rn is still a route, and not the routing number. */
TEST(lrn__deleted_by_name__sip_route_with_rn_stays, FIXTURE)
{
	const struct blob route =
	    fixture_naptr(fixture, 10, "E2U+sip", "!^.*$!sip:+123;rn=+12012000000@example.com!");

	fixture_add_txt(fixture, "3.2.1", "ocn=1510");
	fixture_add_txt(fixture, "3.2.1", "lrn=+12012000000");
	fixture_add(fixture, "3.2.1", TYPE_NAPTR, route);
	fixture_done(fixture);
	delete_by_name(fixture, "3.2.1", "lrn");
	assert_true(fixture_has(fixture, "3.2.1", TYPE_NAPTR, route));
	assert_int_equal(fixture_count(fixture, "3.2.1", TYPE_NAPTR), 1);
}

TEST_MAIN(NULL, NULL)

/*
 * RFC 2136 as the rules apply it to the authority, section by section; who may
 * ask; limits; the content of a transaction.
 */
#include "unit/unit.h"

#include "model/soa.h"
#include "unit/rules/fixture.h"

#include "base/check.h"
#include "dns/name.h"

enum { SERIAL = 7 };

/* A zone with SOA, one NS, a host with two addresses, an alias, and a number
 * that 1510 holds. */
static int
setup(void **state)
{
	struct fixture *fixture = fixture_create();
	struct actor actor = fixture->request.actor;

	fixture->request.channel = CHANNEL_BOOTSTRAP;
	fixture->request.actor = (struct actor){ .role = ROLE_REGISTRAR };
	fixture_add(fixture, "@", TYPE_SOA, fixture_soa(fixture, "update", SERIAL));
	fixture_add(fixture, "@", TYPE_NS, fixture_name(fixture, "ns1"));
	fixture_add(fixture, "ns1", TYPE_A, fixture_a(fixture, "\1\2\3\4"));
	fixture_add(fixture, "ns1", TYPE_A, fixture_a(fixture, "\1\2\3\5"));
	fixture_add(fixture, "alias", TYPE_CNAME, fixture_name(fixture, "ns1"));
	fixture_add_txt(fixture, "3.2.1", "ocn=1510");
	fixture_add_txt(fixture, "3.2.1", "cnam=ACME");
	require(fixture_send(fixture) == 0);
	fixture->request.actor = actor;
	fixture->request.channel = CHANNEL_UPDATE;
	*state = fixture;
	return 0;
}

#define FIXTURE setup, fixture_teardown, struct fixture *fixture

/* init --serial starts the serial. */
TEST(rules_validate__bootstrap__serial_as_given, FIXTURE)
{
	assert_int_equal(fixture->fake.view.serial, SERIAL);
	assert_int_equal(fixture_count(fixture, "@", TYPE_SOA), 1);
}

struct presence {
	const char *name;
	uint16_t rclass;
	uint16_t type;
	int rcode;
};

/* 3.2.1, 3.2.2, 3.2.4, 3.2.5: the forms without a value. */
TEST(prereq__without_value__table_of_3_2, FIXTURE)
{
	static const struct presence rows[] = {
		{ "ns1", CLASS_ANY, TYPE_A, NOERROR },
		{ "ns1", CLASS_ANY, TYPE_TXT, NXRRSET },
		{ "nobody", CLASS_ANY, TYPE_A, NXRRSET },
		{ "ns1", CLASS_NONE, TYPE_TXT, NOERROR },
		{ "nobody", CLASS_NONE, TYPE_TXT, NOERROR },
		{ "ns1", CLASS_NONE, TYPE_A, YXRRSET },
		{ "ns1", CLASS_ANY, TYPE_ANY, NOERROR },
		{ "nobody", CLASS_ANY, TYPE_ANY, NXDOMAIN },
		{ "2.1", CLASS_ANY, TYPE_ANY, NXDOMAIN }, /* empty: not used */
		{ "ns1", CLASS_NONE, TYPE_ANY, YXDOMAIN },
		{ "nobody", CLASS_NONE, TYPE_ANY, NOERROR },
		{ "2.1", CLASS_NONE, TYPE_ANY, NOERROR },
		{ "NS1", CLASS_ANY, TYPE_A, NOERROR }, /* case */
		{ "@", CLASS_ANY, TYPE_SOA, NOERROR },
		{ "alias", CLASS_ANY, TYPE_CNAME, NOERROR },
		{ "alias", CLASS_ANY, TYPE_A, NXRRSET },
		/* 3.2 forbids no type */
		{ "ns1", CLASS_ANY, 65535, NXRRSET },
		{ "ns1", CLASS_NONE, 65535, NOERROR },
		{ "ns1", CLASS_ANY, TYPE_AXFR, NXRRSET },
		{ "ns1", CLASS_CH, TYPE_A, FORMERR },
		{ "_pin.3.2.1", CLASS_ANY, TYPE_ANY, NXDOMAIN },
		{ "_pin.3.2.1", CLASS_NONE, TYPE_TXT, NOERROR },
		{ "_key._registry", CLASS_ANY, TYPE_ANY, REFUSED },
	};

	for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
		const struct presence *row = &rows[i];
		fixture_prereq(fixture, row->name, row->rclass, row->type, none);
		fixture_add(fixture, "new", TYPE_A, fixture_a(fixture, "\1\1\1\1"));
		int rcode = fixture_send(fixture);
		if (rcode != row->rcode)
			fail_msg("row %zu: %d, not %d", i, rcode, row->rcode);
		if (fixture_is_empty(fixture, "new") != (rcode != NOERROR))
			fail_msg("row %zu: all or nothing", i);
		fixture_delete_name(fixture, "new");
		assert_int_equal(fixture_send(fixture), NOERROR);
	}
}

/* 3.2.3: an RRset equal to the given one: no record more, none less. */
TEST(prereq__with_value__whole_rrset, FIXTURE)
{
	struct blob four = fixture_a(fixture, "\1\2\3\4");
	struct blob five = fixture_a(fixture, "\1\2\3\5");
	struct blob six = fixture_a(fixture, "\1\2\3\6");

	fixture_prereq(fixture, "ns1", CLASS_IN, TYPE_A, five);
	fixture_prereq(fixture, "ns1", CLASS_IN, TYPE_A, four);
	fixture_prereq(fixture, "ns1", CLASS_IN, TYPE_A, four);
	assert_int_equal(fixture_send(fixture), NOERROR);
	fixture_prereq(fixture, "ns1", CLASS_IN, TYPE_A, four);
	assert_int_equal(fixture_send(fixture), NXRRSET);
	fixture_prereq(fixture, "ns1", CLASS_IN, TYPE_A, four);
	fixture_prereq(fixture, "ns1", CLASS_IN, TYPE_A, five);
	fixture_prereq(fixture, "ns1", CLASS_IN, TYPE_A, six);
	assert_int_equal(fixture_send(fixture), NXRRSET);
	fixture_prereq(fixture, "nobody", CLASS_IN, TYPE_A, four);
	assert_int_equal(fixture_send(fixture), NXRRSET);
	/* names in rdata without case (1.1.1) */
	fixture_prereq(fixture, "@", CLASS_IN, TYPE_NS, fixture_name(fixture, "NS1"));
	assert_int_equal(fixture_send(fixture), NOERROR);
	fixture_prereq(fixture, "ns1", CLASS_IN, TYPE_ANY, four);
	assert_int_equal(fixture_send(fixture), FORMERR);
}

/* 5.7: the SOA as prerequisite is a lock on the version of the zone. */
TEST(prereq__soa__serial_of_the_zone, FIXTURE)
{
	uint32_t serial = fixture->fake.view.serial;

	fixture_prereq(fixture, "@", CLASS_IN, TYPE_SOA, fixture_soa(fixture, "update", serial));
	fixture_add(fixture, "new", TYPE_A, fixture_a(fixture, "\1\1\1\1"));
	assert_int_equal(fixture_send(fixture), NOERROR);
	assert_int_equal(fixture->fake.view.serial, serial + 1);
	fixture_prereq(fixture, "@", CLASS_IN, TYPE_SOA, fixture_soa(fixture, "update", serial));
	assert_int_equal(fixture_send(fixture), NXRRSET);
}

TEST(prereq__two_types_at_a_name__each_compared, FIXTURE)
{
	fixture_prereq(fixture, "@", CLASS_IN, TYPE_SOA, fixture_soa(fixture, "update", SERIAL));
	fixture_prereq(fixture, "@", CLASS_IN, TYPE_NS, fixture_name(fixture, "ns1"));
	fixture_done(fixture);
}

/* _has.N is true when N has that one string. */
TEST(prereq__has__one_string_of_the_number, FIXTURE)
{
	fixture_prereq(fixture, "_has.3.2.1", CLASS_IN, TYPE_TXT, fixture_txt(fixture, "ocn=1510"));
	fixture_prereq(
	    fixture, "_has.3.2.1", CLASS_IN, TYPE_TXT, fixture_txt(fixture, "CNAM=ACME"));
	assert_int_equal(fixture_send(fixture), NOERROR);
	fixture_prereq(fixture, "_has.3.2.1", CLASS_IN, TYPE_TXT, fixture_txt(fixture, "ocn=1511"));
	assert_int_equal(fixture_send(fixture), NXRRSET);
	fixture_prereq(fixture, "_has.4.2.1", CLASS_IN, TYPE_TXT, fixture_txt(fixture, "ocn=1510"));
	assert_int_equal(fixture_send(fixture), NXRRSET);
	/* no PIN is set: answered like a wrong one */
	fixture_prereq(fixture, "_pin.3.2.1", CLASS_IN, TYPE_TXT, fixture_txt(fixture, "493821"));
	assert_int_equal(fixture_send(fixture), NXRRSET);
}

/* Both are only for numbers and blocks, and _force.N takes only "1" or a holder. */
TEST(prereq__etag_or_force_misused__fails, FIXTURE)
{
	static const char *const rows[][2] = { { "_has", "etag=*" },
		{ "_force.3.2.1", "cnam=ACME" }, { "_force._has.3.2.1", "1" } };

	for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
		fixture_prereq(
		    fixture, rows[i][0], CLASS_IN, TYPE_TXT, fixture_txt(fixture, rows[i][1]));
		fixture_expect(fixture, NXRRSET, ERROR_CODE_PREREQ_RRSET_MISSING);
	}
}

/* The parent of a name such as _force._has.N must not reach the write set, which would abort. */
TEST(pseudo_name__below_another__refused, FIXTURE)
{
	static const char *const labels[] = { "_has", "_pin", "_code", "_dryrun", "_force", "_undo",
		"_port" };
	static const char *const parents[] = { "", ".3.2.1", ".*.2.1", "._key.1510._ocn" };
	static const char *const texts[] = { "1", "ocn=OTHER", "etag=*" };
	const size_t n = sizeof labels / sizeof labels[0];
	char name[64];

	fixture_as(fixture, "1510");
	for (size_t i = 0; i < n * n * (sizeof parents / sizeof parents[0]); i++) {
		snprintf(name, sizeof name, "%s.%s%s", labels[i % n], labels[i / n % n],
		    parents[i / n / n]);
		for (size_t k = 0; k < sizeof texts / sizeof texts[0]; k++) {
			fixture_prereq(
			    fixture, name, CLASS_IN, TYPE_TXT, fixture_txt(fixture, texts[k]));
			assert_int_equal(fixture_send(fixture), NXRRSET);
			fixture_add_txt(fixture, name, texts[k]);
			assert_int_equal(fixture_send(fixture), REFUSED);
		}
		fixture_prereq(fixture, name, CLASS_ANY, TYPE_ANY, none);
		assert_int_equal(fixture_send(fixture), NXDOMAIN);
	}
}

/* 2.4: TTL must be zero; 2.4.1: no rdata. */
TEST(prereq__ttl_or_rdata__formerr, FIXTURE)
{
	fixture_prereq(fixture, "ns1", CLASS_ANY, TYPE_A, none);
	fixture->prereqs[0].ttl = 1;
	assert_int_equal(fixture_send(fixture), FORMERR);
	fixture_prereq(fixture, "ns1", CLASS_ANY, TYPE_A, fixture_a(fixture, "\1\2\3\4"));
	assert_int_equal(fixture_send(fixture), FORMERR);
	fixture_prereq(fixture, "ns1", CLASS_NONE, TYPE_A, fixture_a(fixture, "\1\2\3\4"));
	assert_int_equal(fixture_send(fixture), FORMERR);
}

struct form {
	uint16_t rclass;
	uint16_t type;
	uint32_t ttl;
	bool has_rdata;
	int rcode;
};

/* 3.4.1.3: the prescan; and nothing is done when one line fails it. */
TEST(prescan__forms__table_of_3_4_1, FIXTURE)
{
	static const struct form rows[] = {
		{ CLASS_IN, TYPE_A, 300, true, NOERROR },
		{ CLASS_IN, TYPE_ANY, 300, true, FORMERR },
		{ CLASS_IN, TYPE_AXFR, 300, true, FORMERR },
		{ CLASS_IN, TYPE_MAILA, 300, true, FORMERR },
		{ CLASS_ANY, TYPE_A, 0, false, NOERROR },
		{ CLASS_ANY, TYPE_ANY, 0, false, NOERROR },
		{ CLASS_ANY, TYPE_A, 1, false, FORMERR },
		{ CLASS_ANY, TYPE_A, 0, true, FORMERR },
		{ CLASS_ANY, TYPE_AXFR, 0, false, FORMERR },
		{ CLASS_NONE, TYPE_A, 0, true, NOERROR },
		{ CLASS_NONE, TYPE_A, 1, true, FORMERR },
		{ CLASS_NONE, TYPE_ANY, 0, true, FORMERR },
		{ CLASS_CH, TYPE_A, 0, true, FORMERR },
	};

	for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
		const struct form *row = &rows[i];
		char name[8];
		snprintf(name, sizeof name, "n%zu", i);
		fixture_add(fixture, name, TYPE_A, fixture_a(fixture, "\1\1\1\1"));
		fixture_change(fixture, "host", row->rclass, row->type, row->ttl,
		    row->has_rdata ? fixture_a(fixture, "\1\1\1\2") : none);
		int rcode = fixture_send(fixture);
		if (rcode != row->rcode)
			fail_msg("row %zu: %d, not %d", i, rcode, row->rcode);
		if (fixture_is_empty(fixture, name) != (rcode != NOERROR))
			fail_msg("row %zu: all or nothing", i);
	}
}

/* Nobody may add signatures and denial: the signer makes them. */
TEST(prescan__types_not_allowed__refused_with_reason, FIXTURE)
{
	static const uint16_t types[] = { TYPE_RRSIG, TYPE_NSEC, TYPE_NSEC3, TYPE_NSEC3PARAM };

	for (size_t i = 0; i < sizeof types / sizeof types[0]; i++) {
		fixture_add(fixture, "host", types[i], fixture_name(fixture, "x"));
		assert_int_equal(fixture_send(fixture), REFUSED);
		assert_int_equal(fixture->out.error_code, ERROR_CODE_TYPE_NOT_ALLOWED);
		assert_string_not_equal(fixture->out.reason.text, "");
	}
}

/* RFC 5936 2.2: what fits into no message could not be transferred, and with it
 * the whole zone. */
TEST(prescan__record_longer_than_messages__refused, FIXTURE)
{
	static const uint8_t bytes[RDATA_SENT_MAX + 1];

	fixture_add(fixture, "host", 65280, (struct blob){ bytes, RDATA_SENT_MAX });
	assert_int_equal(fixture_send(fixture), NOERROR);
	fixture_add(fixture, "host", 65280, (struct blob){ bytes, RDATA_SENT_MAX + 1 });
	assert_int_equal(fixture_send(fixture), REFUSED);
	assert_int_equal(fixture->out.error_code, ERROR_CODE_LIMIT);
}

/* Names that the registry keeps for itself. */
TEST(prescan__reserved_names__refused, FIXTURE)
{
	static const char *const names[] = { "x._registry", "_registry", "_has.3.2.1", "_has",
		"_pin", "_dryrun", "_force", "x.w", "_x.3.2.1.w",
		/* slips, at which secrets would be public */
		"_pin.0.9.8.7.6.5.4.3.2.1.0.9.8.7.6.5", "_pin.x.3.2.1", "_code.host",
		"k._key.15-10._ocn", "k._key.1510" };

	for (size_t i = 0; i < sizeof names / sizeof names[0]; i++) {
		fixture_add_txt(fixture, names[i], "x-a=b");
		if (fixture_send(fixture) != REFUSED)
			fail_msg("accepted: %s", names[i]);
		assert_int_equal(fixture->out.error_code, ERROR_CODE_RESERVED_NAME);
	}
	fixture->request.channel = CHANNEL_CONTROL;
	fixture_add_txt(fixture, "x._registry", "x-a=b");
	assert_int_equal(fixture_send(fixture), NOERROR);
	assert_false(fixture->out.is_public);
	fixture->request.channel = CHANNEL_UPDATE;
	fixture_add_txt(fixture, "x._registry", "x-a=b");
	assert_int_equal(fixture_send(fixture), REFUSED);
}

TEST(prescan__pool_outside_the_prefix__refused, FIXTURE)
{
	assert_int_equal(dname_parse(&fixture->apex, "1.e164.example.", 15, NULL), OK);
	fixture->apex.n_digits = 1;
	fixture_add_txt(fixture, "12._pool", "aging=1");
	fixture_done(fixture);
	fixture_add_txt(fixture, "44._pool", "aging=1");
	assert_int_not_equal(fixture_send(fixture), NOERROR);
	assert_int_equal(fixture->out.error_code, ERROR_CODE_OUTSIDE_ZONE);
}

TEST(prescan__numbering_record__neither_added_nor_deleted, FIXTURE)
{
	fixture_add(fixture, "3.2.1", TYPE_NUMBERING, fixture_txt(fixture, "x"));
	fixture_expect(fixture, REFUSED, ERROR_CODE_TYPE_NOT_ALLOWED);
	fixture_delete_type(fixture, "3.2.1", TYPE_NUMBERING);
	fixture_expect(fixture, REFUSED, ERROR_CODE_TYPE_NOT_ALLOWED);
}

/* 3.4.2.2: an equal record is replaced, and its TTL is the RRset's. */
TEST(update__add_equal__ttl_of_the_rrset, FIXTURE)
{
	fixture_change(fixture, "ns1", CLASS_IN, TYPE_A, 60, fixture_a(fixture, "\1\2\3\4"));
	assert_int_equal(fixture_send(fixture), NOERROR);
	assert_int_equal(fixture_count(fixture, "ns1", TYPE_A), 2);
	assert_int_equal(fixture_ttl(fixture, "ns1", TYPE_A), 60);
	assert_true(fixture->out.is_public);
	/* RFC 2181 8: the top bit makes it 0 */
	fixture_change(
	    fixture, "ns1", CLASS_IN, TYPE_A, 0x80000001u, fixture_a(fixture, "\1\2\3\4"));
	assert_int_equal(fixture_send(fixture), NOERROR);
	assert_int_equal(fixture_ttl(fixture, "ns1", TYPE_A), 0);
}

/* R3: Nothing changes: the transaction is empty, and the serial stays. */
TEST(update__no_effect__serial_stays, FIXTURE)
{
	uint32_t serial = fixture->fake.view.serial;

	fixture_add(fixture, "ns1", TYPE_A, fixture_a(fixture, "\1\2\3\4"));
	fixture_add(fixture, "new", TYPE_A, fixture_a(fixture, "\1\2\3\4"));
	fixture_delete_name(fixture, "new");
	fixture_delete_type(fixture, "nobody", TYPE_A);
	fixture_delete(fixture, "ns1", TYPE_A, fixture_a(fixture, "\7\7\7\7"));
	assert_int_equal(fixture_send(fixture), NOERROR);
	assert_int_equal(fixture->out.transaction.n_changes, 0);
	assert_false(fixture->out.is_public);
	assert_int_equal(fixture->fake.view.serial, serial);
}

/* 3.4.2.2: a CNAME and other data exclude each other, silently. */
TEST(update__cname__alone_or_not_at_all, FIXTURE)
{
	fixture_add(fixture, "ns1", TYPE_CNAME, fixture_name(fixture, "x"));
	assert_int_equal(fixture_send(fixture), NOERROR);
	assert_int_equal(fixture_count(fixture, "ns1", TYPE_CNAME), 0);
	fixture_add(fixture, "alias", TYPE_A, fixture_a(fixture, "\1\1\1\1"));
	assert_int_equal(fixture_send(fixture), NOERROR);
	assert_int_equal(fixture_count(fixture, "alias", TYPE_A), 0);
	fixture_add(fixture, "alias", TYPE_CNAME, fixture_name(fixture, "other"));
	assert_int_equal(fixture_send(fixture), NOERROR);
	assert_int_equal(fixture_count(fixture, "alias", TYPE_CNAME), 1);
	assert_true(fixture_has(fixture, "alias", TYPE_CNAME, fixture_name(fixture, "other")));
	/* in one message, in its order */
	fixture_delete_name(fixture, "alias");
	fixture_add(fixture, "alias", TYPE_A, fixture_a(fixture, "\1\1\1\1"));
	assert_int_equal(fixture_send(fixture), NOERROR);
	assert_int_equal(fixture_count(fixture, "alias", TYPE_A), 1);
	assert_int_equal(fixture_count(fixture, "alias", TYPE_CNAME), 0);
}

/* Registrars of other releases send these texts. A request has one kind. */
TEST(prereq__kinds_of_import__one_at_a_time, FIXTURE)
{
	static const char *const kinds[] = { "import", "sync", "sheet", "relabel" };

	for (size_t i = 0; i < 4; i++) {
		for (size_t k = 0; k < 4; k++) {
			fixture_prereq(
			    fixture, "_force", CLASS_IN, TYPE_TXT, fixture_txt(fixture, kinds[i]));
			fixture_prereq(
			    fixture, "_force", CLASS_IN, TYPE_TXT, fixture_txt(fixture, kinds[k]));
			assert_int_equal(fixture_send(fixture), i == k ? NOERROR : NXRRSET);
		}
	}
}

/* An import is told: exit 0 means that all of the file is there. */
TEST(update__beside_cname_in_import__refused, FIXTURE)
{
	fixture_prereq(fixture, "_force", CLASS_IN, TYPE_TXT, fixture_txt(fixture, "import"));
	fixture_add(fixture, "alias", TYPE_A, fixture_a(fixture, "\1\2\3\4"));
	assert_int_equal(fixture_send(fixture), REFUSED);
	assert_int_equal(fixture->out.error_code, ERROR_CODE_CNAME_CONFLICT);
	assert_string_equal(fixture->out.reason.text,
	    "alias.e164.example.: a CNAME cannot coexist with other records");
	fixture_prereq(fixture, "_force", CLASS_IN, TYPE_TXT, fixture_txt(fixture, "import"));
	fixture_add(fixture, "ns1", TYPE_CNAME, fixture_name(fixture, "alias"));
	assert_int_equal(fixture_send(fixture), REFUSED);
	assert_int_equal(fixture->out.error_code, ERROR_CODE_CNAME_CONFLICT);
}

/* R3: 3.4.2.2: the SOA is replaced only by one with a newer serial, which
 * becomes the zone's. Elsewhere than at the apex an SOA is ignored. */
TEST(update__soa__newer_serial_only, FIXTURE)
{
	fixture_add(fixture, "@", TYPE_SOA, fixture_soa(fixture, "other", SERIAL - 1));
	fixture_add(fixture, "ns1", TYPE_SOA, fixture_soa(fixture, "other", 99));
	assert_int_equal(fixture_send(fixture), NOERROR);
	assert_int_equal(fixture->out.transaction.n_changes, 0);
	assert_int_equal(fixture->out.serial_wanted, 0);
	fixture_add(fixture, "@", TYPE_SOA, fixture_soa(fixture, "other", 1000));
	assert_int_equal(fixture_send(fixture), NOERROR);
	assert_int_equal(fixture->out.serial_wanted, 1000);
	assert_true(fixture->out.is_public);
	assert_int_equal(fixture_count(fixture, "@", TYPE_SOA), 1);
	/* only the serial: no record differs, but the zone is a new one */
	fixture_add(fixture, "@", TYPE_SOA, fixture_soa(fixture, "other", 2000));
	assert_int_equal(fixture_send(fixture), NOERROR);
	assert_int_equal(fixture->out.transaction.n_changes, 0);
	assert_true(fixture->out.is_public);
	assert_int_equal(fixture->fake.view.serial, 2000);
	/* the same serial: the record is ignored */
	fixture_add(fixture, "@", TYPE_SOA, fixture_soa(fixture, "third", 2000));
	assert_int_equal(fixture_send(fixture), NOERROR);
	assert_int_equal(fixture->out.transaction.n_changes, 0);
	assert_int_equal(fixture->fake.view.serial, 2000);
	/* two steps in one request do not lead back to an older serial */
	fixture_add(fixture, "@", TYPE_SOA, fixture_soa(fixture, "far", 0x70000000));
	fixture_add(fixture, "@", TYPE_SOA, fixture_soa(fixture, "round", 0xe0000000));
	assert_int_equal(fixture_send(fixture), NOERROR);
	assert_int_equal(fixture->fake.view.serial, 0x70000000);
}

static struct blob
soa_with_minimum(struct fixture *fixture, uint32_t serial, uint32_t minimum)
{
	const struct blob soa = fixture_soa(fixture, "ns1", serial);
	uint8_t *rdata = arena_copy(&fixture->arena, soa.data, soa.len);

	put_u32(rdata + soa.len - 4, minimum);
	return (struct blob){ rdata, soa.len };
}

/* Rule: a denial, whose TTL comes from the SOA, is cached for 900 s at most. */
TEST(update__soa__ttl_and_minimum_lowered, FIXTURE)
{
	fixture_change(
	    fixture, "@", CLASS_IN, TYPE_SOA, 86400, soa_with_minimum(fixture, 1000, 86400));
	fixture_done(fixture);
	assert_int_equal(fixture->out.n_warnings, 1);
	assert_int_equal(fixture_ttl(fixture, "@", TYPE_SOA), 900);
	assert_true(fixture_has(fixture, "@", TYPE_SOA, soa_with_minimum(fixture, 0, 900)));
}

/* R2: 3.4.2.3, 3.4.2.4: SOA and last NS of the apex are never deleted. */
TEST(update__delete_apex__soa_and_ns_stay, FIXTURE)
{
	fixture_add(fixture, "@", TYPE_MX, fixture_name(fixture, "x"));
	fixture->changes[0].rdata = (struct blob){ (const uint8_t *)"\0\1\0", 3 };
	assert_int_equal(fixture_send(fixture), NOERROR);
	fixture_delete_type(fixture, "@", TYPE_SOA);
	fixture_delete_type(fixture, "@", TYPE_NS);
	fixture_delete(fixture, "@", TYPE_NS, fixture_name(fixture, "ns1"));
	fixture_delete(fixture, "@", TYPE_SOA, fixture_soa(fixture, "update", SERIAL));
	fixture_delete_name(fixture, "@");
	assert_int_equal(fixture_send(fixture), NOERROR);
	assert_int_equal(fixture_count(fixture, "@", TYPE_SOA), 1);
	assert_int_equal(fixture_count(fixture, "@", TYPE_NS), 1);
	assert_int_equal(fixture_count(fixture, "@", TYPE_MX), 0);
	fixture_add(fixture, "@", TYPE_NS, fixture_name(fixture, "ns2"));
	fixture_delete(fixture, "@", TYPE_NS, fixture_name(fixture, "ns1"));
	fixture_delete(fixture, "@", TYPE_NS, fixture_name(fixture, "ns2"));
	assert_int_equal(fixture_send(fixture), NOERROR);
	assert_int_equal(fixture_count(fixture, "@", TYPE_NS), 1);
	assert_true(fixture_has(fixture, "@", TYPE_NS, fixture_name(fixture, "ns2")));
}

/* 3.4.2.3, 3.4.2.4 at other names: name, RRset, record. */
TEST(update__deletes__name_rrset_record, FIXTURE)
{
	fixture_delete(fixture, "ns1", TYPE_A, fixture_a(fixture, "\1\2\3\4"));
	assert_int_equal(fixture_send(fixture), NOERROR);
	assert_int_equal(fixture_count(fixture, "ns1", TYPE_A), 1);
	fixture_add_txt(fixture, "ns1", "hello");
	fixture_delete_type(fixture, "ns1", TYPE_A);
	assert_int_equal(fixture_send(fixture), NOERROR);
	assert_int_equal(fixture_count(fixture, "ns1", TYPE_A), 0);
	assert_int_equal(fixture_count(fixture, "ns1", TYPE_TXT), 1);
	fixture_delete_name(fixture, "ns1");
	assert_int_equal(fixture_send(fixture), NOERROR);
	assert_true(fixture_is_empty(fixture, "ns1"));
}

/* The authority, registrars and carriers may change something; others not. */
TEST(rules_validate__role__others_refused, FIXTURE)
{
	fixture_use_key(fixture, "transfer.", ROLE_TRANSFER, "");
	fixture_add_txt(fixture, "4.2.1", "ocn=1510");
	assert_int_equal(fixture_send(fixture), REFUSED);
	assert_int_equal(fixture->out.error_code, ERROR_CODE_NOT_AUTHORIZED);
	fixture->request.actor.key.len = 0;
	fixture->request.actor.role = ROLE_NONE;
	fixture_add_txt(fixture, "4.2.1", "ocn=1510");
	assert_int_equal(fixture_send(fixture), REFUSED);
	assert_int_equal(fixture->out.error_code, ERROR_CODE_NOT_AUTHORIZED);
}

/* The key is still active at that version, with that role. */
TEST(rules_validate__key_not_active__refused, FIXTURE)
{
	struct actor *actor = &fixture->request.actor;

	actor->key_version = 2;
	assert_int_equal(fixture_send(fixture), REFUSED);
	assert_int_equal(fixture->out.error_code, ERROR_CODE_KEY_UNKNOWN);
	actor->key_version = 1;
	assert_int_equal(fixture_send(fixture), NOERROR);
	actor->key.len = 0;
	assert_int_equal(fixture_send(fixture), REFUSED);
	assert_int_equal(fixture->out.error_code, ERROR_CODE_NOT_AUTHORIZED);
	require(dname_parse(&actor->key, "other.", 6, NULL) == OK);
	assert_int_equal(fixture_send(fixture), REFUSED);
	assert_int_equal(fixture->out.error_code, ERROR_CODE_KEY_UNKNOWN);
}

/* An error of the view is returned. */
TEST(rules_validate__view_fails__status_passed_on, FIXTURE)
{
	const struct rules_env env = { .view = &fixture->fake.view, .apex = &fixture->apex };

	fixture_add_txt(fixture, "4.2.1", "ocn=1510");
	fixture->fake.fail = ERR_IO;
	assert_int_equal(
	    rules_validate(&fixture->arena, &env, &fixture->request, &fixture->out), ERR_IO);
	fixture->fake.fail = ERR_CORRUPT;
	assert_int_equal(
	    rules_validate(&fixture->arena, &env, &fixture->request, &fixture->out), ERR_CORRUPT);
}

/* The import planner validates without a history. */
TEST(rules_validate__undo_without_history__refused, FIXTURE)
{
	const struct rules_env env = { .view = &fixture->fake.view, .apex = &fixture->apex };

	fixture_add_txt(fixture, "_undo.3.2.1", "last");
	assert_int_equal(
	    rules_validate(&fixture->arena, &env, &fixture->request, &fixture->out), OK);
	assert_string_equal(fixture->out.reason.text, "no history is available here");
}

/* 100 records an RRset. */
TEST(rules_validate__101_records__refused, FIXTURE)
{
	for (unsigned i = 0; i < 101; i++) {
		char address[5] = { 1, 1, 1, (char)(i + 1) };
		fixture_add(fixture, "host", TYPE_A, fixture_a(fixture, address));
	}
	assert_int_equal(fixture_send(fixture), REFUSED);
	assert_int_equal(fixture->out.error_code, ERROR_CODE_LIMIT);
	assert_int_equal(fixture->out.at, 100);
	for (unsigned i = 0; i < 100; i++) {
		char address[5] = { 1, 1, 1, (char)(i + 1) };
		fixture_add(fixture, "host", TYPE_A, fixture_a(fixture, address));
	}
	assert_int_equal(fixture_send(fixture), NOERROR);
	fixture_add(fixture, "host", TYPE_A, fixture_a(fixture, "\2\2\2\2"));
	assert_int_equal(fixture_send(fixture), REFUSED);
}

TEST(rules_validate__no_room_for_the_naptr_of_lrn__refused, FIXTURE)
{
	for (unsigned i = 0; i < RRSET_RECORDS_MAX; i++)
		fixture_add(fixture, "3.2.1", TYPE_NAPTR,
		    fixture_naptr(fixture, i, "E2U+email:mailto", "!^.*$!mailto:a@example.net!"));
	fixture_done(fixture);
	fixture_add_txt(fixture, "3.2.1", "lrn=+1290");
	fixture_expect(fixture, REFUSED, ERROR_CODE_LIMIT);
	assert_non_null(strstr(fixture->out.reason.text, "goes with lrn="));
}

/* 100 types a name. */
TEST(rules_validate__101_types__refused, FIXTURE)
{
	for (unsigned i = 0; i < 101; i++)
		fixture_add(fixture, "host", (uint16_t)(1000 + i), fixture_a(fixture, "\1\1\1\1"));
	assert_int_equal(fixture_send(fixture), REFUSED);
	assert_int_equal(fixture->out.error_code, ERROR_CODE_LIMIT);
}

/* Rule: one change can replace all of a name, and one frame carry it to who
 * joins. */
TEST(rules_validate__name_too_long__refused, FIXTURE)
{
	static const uint8_t rdata[60000];
	uint16_t type = 1000;
	uint16_t rcode = NOERROR;

	for (; rcode == NOERROR && type < 1000 + NODE_TYPES_MAX; type++) {
		fixture_add(fixture, "host", type, (struct blob){ rdata, sizeof rdata });
		rcode = fixture_send(fixture);
	}
	assert_int_equal(rcode, REFUSED);
	assert_int_equal(fixture->out.error_code, ERROR_CODE_LIMIT);
	assert_int_equal(type - 1001, NODE_LEN_MAX / sizeof rdata);
	fixture_delete_name(fixture, "host");
	assert_int_equal(fixture_send(fixture), NOERROR);
}

/* Rule: each RRset fits into an answer. A BIND secondary accepts no change
 * after a larger one. */
TEST(rules_validate__rrset_too_long__refused, FIXTURE)
{
	static uint8_t rdatas[3][30000] = { { 1 }, { 2 }, { 3 } };

	for (unsigned i = 0; i < 3; i++) {
		fixture_add(fixture, "host", 1000, (struct blob){ rdatas[i], sizeof rdatas[i] });
		assert_int_equal(fixture_send(fixture), i < 2 ? NOERROR : REFUSED);
	}
	assert_int_equal(fixture->out.error_code, ERROR_CODE_LIMIT);
}

/* 4 MiB a changeset; nothing is left of the changes. */
TEST(rules_validate__changes_too_large__refused, FIXTURE)
{
	static uint8_t rdatas[80][60000];
	char name[16];

	for (uint8_t i = 0; i < 80; i++) {
		snprintf(name, sizeof name, "host%u", i);
		rdatas[i][0] = i; /* equal records would be written once */
		fixture_add(fixture, name, 65400, (struct blob){ rdatas[i], sizeof rdatas[i] });
	}
	assert_int_equal(fixture_send(fixture), REFUSED);
	assert_int_equal(fixture->out.error_code, ERROR_CODE_TOO_LARGE);
	assert_int_equal(fixture->out.transaction.n_changes, 0);
	assert_false(fixture->out.is_public);
}

/* M5: The transaction: owner order, whole RRsets when the TTL changes, cached
 * reply. */
TEST(rules_validate__transaction__owner_order_and_cached_reply, FIXTURE)
{
	fixture->request.id.bytes[3] = 42;
	fixture->request.time_signed_s = 77;
	fixture->now_ms = 77999;
	fixture_add(fixture, "z", TYPE_A, fixture_a(fixture, "\1\1\1\1"));
	fixture_add(fixture, "9.1", TYPE_A, fixture_a(fixture, "\1\1\1\1"));
	fixture_add(fixture, "a", TYPE_A, fixture_a(fixture, "\1\1\1\1"));
	fixture_delete_name(fixture, "ns1");
	assert_int_equal(fixture_send(fixture), NOERROR);
	const struct transaction *transaction = &fixture->out.transaction;
	assert_int_equal(transaction->n_changes, 4);
	assert_int_equal(transaction->cached_reply.id.bytes[3], 42);
	assert_int_equal(transaction->cached_reply.time_signed_s, 77);
	assert_int_equal(transaction->actor.key_version, 1);
	assert_int_equal(transaction->channel, CHANNEL_UPDATE);
	for (size_t i = 1; i < transaction->n_changes; i++)
		assert_true(owner_compare(transaction->changes[i - 1].owner,
				transaction->changes[i].owner) < 0);
}

struct time_row {
	uint64_t signed_s;
	uint16_t fudge_s;
	uint16_t rcode;
};

/* RFC 8945 5.2.3 against slot time, and a fudge counts 300 s at most. What is
 * too late is not recorded. */
TEST(rules_validate__time_signed__within_fudge, FIXTURE)
{
	enum { NOW_S = 10000, NOTAUTH = 9 };
	static const struct time_row rows[] = {
		{ NOW_S, 0, NOERROR },
		{ NOW_S - 1, 0, NOTAUTH },
		{ NOW_S - 300, 300, NOERROR },
		{ NOW_S - 301, 300, NOTAUTH },
		{ NOW_S + 300, 300, NOERROR },
		{ NOW_S + 301, 300, NOTAUTH },
		{ NOW_S - 300, 65535, NOERROR },
		{ NOW_S - 301, 65535, NOTAUTH },
		{ NOW_S + 301, 65535, NOTAUTH },
		{ UINT64_C(0xffffffffffff), 65535, NOTAUTH },
		{ 1, 65535, NOTAUTH },
	};

	fixture->now_ms = NOW_S * 1000 + 999;
	for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
		fixture->request.time_signed_s = rows[i].signed_s;
		fixture->request.fudge_s = rows[i].fudge_s;
		fixture_add(fixture, "new", TYPE_A, fixture_a(fixture, "\1\1\1\1"));
		if (fixture_send(fixture) != rows[i].rcode)
			fail_msg("row %zu: %d", i, fixture->out.rcode);
		bool is_late = rows[i].rcode != NOERROR;
		assert_int_equal(fixture->out.validated, is_late ? VALIDATED_DROPPED : VALIDATED);
		assert_int_equal(
		    fixture->out.error_code, is_late ? ERROR_CODE_BAD_TIME : ERROR_CODE_NONE);
	}
}

static bool
find_refused(void *arg, const struct cached_reply *wanted, struct cached_reply *out, uint64_t *slot)
{
	(void)arg;
	if (wanted->id.bytes[0] != 42)
		return false;
	*out = *wanted;
	out->error_code = (uint16_t)(wanted->id.bytes[1] == 0 ? ERROR_CODE_NONE : ERROR_CODE_LIMIT);
	out->rcode = error_code_rcode((enum error_code)out->error_code);
	*slot = 77;
	return true;
}

/* R7: A repeat gets the first result and changes nothing, also when
 * it is late by now; but not when its key is revoked, and only signed ones. */
TEST(rules_validate__repeat__first_result, FIXTURE)
{
	fixture->reply_cache.find = find_refused;
	fixture->request.id.bytes[0] = 42;
	fixture->request.time_signed_s = 1;
	fixture_add(fixture, "new", TYPE_A, fixture_a(fixture, "\1\1\1\1"));
	assert_int_equal(fixture_send(fixture), NOERROR);
	assert_int_equal(fixture->out.validated, VALIDATED_REPEAT);
	assert_int_equal(fixture->out.slot, 77);
	assert_true(fixture_is_empty(fixture, "new"));
	fixture->request.id.bytes[1] = 1;
	fixture_add(fixture, "new", TYPE_A, fixture_a(fixture, "\1\1\1\1"));
	assert_int_equal(fixture_send(fixture), REFUSED);
	assert_int_equal(fixture->out.validated, VALIDATED_REPEAT);
	assert_int_equal(fixture->out.error_code, ERROR_CODE_LIMIT);
	fixture->request.actor.key_version = 2;
	assert_int_equal(fixture_send(fixture), REFUSED);
	assert_int_equal(fixture->out.validated, VALIDATED);
	assert_int_equal(fixture->out.error_code, ERROR_CODE_KEY_UNKNOWN);
	fixture->request.actor.key_version = 1;
	fixture->request.time_signed_s = 0;
	fixture_add(fixture, "new", TYPE_A, fixture_a(fixture, "\1\1\1\1"));
	assert_int_equal(fixture_send(fixture), NOERROR);
	assert_int_equal(fixture->out.validated, VALIDATED);
}

/* R1: A thousand numbers in one request are one request. */
TEST(rules_validate__bulk__all_or_nothing, FIXTURE)
{
	char name[32];

	for (unsigned i = 0; i < 1000; i++) {
		snprintf(name, sizeof name, "%u.%u.%u.5", i % 10, i / 10 % 10, i / 100);
		fixture_add_txt(fixture, name, "ocn=1510");
	}
	fixture_add(fixture, "x._registry", TYPE_A, none);
	assert_int_equal(fixture_send(fixture), REFUSED);
	assert_int_equal(fixture->out.at, 1000);
	assert_true(fixture_is_empty(fixture, "0.0.0.5"));
	for (unsigned i = 0; i < 1000; i++) {
		snprintf(name, sizeof name, "%u.%u.%u.5", i % 10, i / 10 % 10, i / 100);
		fixture_add_txt(fixture, name, "ocn=1510");
	}
	assert_int_equal(fixture_send(fixture), NOERROR);
	assert_int_equal(fixture->out.transaction.n_changes, 1000);
}

/* A refusal says which name it is about, also after warnings. */
TEST(rules_validate__refused_after_warnings__names_number, FIXTURE)
{
	char name[16];

	for (unsigned i = 0; i < 32; i++) {
		snprintf(name, sizeof name, "%u.%u.5", i % 10, i / 10);
		fixture_add_txt(fixture, name, "no attribute");
	}
	fixture_add(fixture, "*.9.5", TYPE_NS, fixture_name(fixture, "ns1"));
	fixture_expect(fixture, REFUSED, ERROR_CODE_TYPE_NOT_ALLOWED);
	assert_int_equal(fixture->out.n_warnings, 32);
	assert_non_null(strstr(fixture->out.warnings[0].reason.text, "+500: "));
	char number[SUBJECT_TEXT];
	assert_string_equal(subject_format(number, fixture->out.subject), "+59*");
	assert_ptr_equal(strstr(fixture->out.reason.text, "+59*: "), fixture->out.reason.text);
}

/* RFC 1982 3.2, and 0 is skipped. */
TEST(serial__arithmetic__rfc1982)
{
	assert_int_equal(serial_next(1), 2);
	assert_int_equal(serial_next(0xffffffffu), 1);
	assert_true(serial_newer(2, 1));
	assert_false(serial_newer(1, 1));
	assert_false(serial_newer(1, 2));
	assert_true(serial_newer(1, 0xffffffffu));
	assert_false(serial_newer(0x80000001u, 1));
	assert_false(serial_newer(1, 0x80000001u));
	assert_true(serial_newer(0x80000000u, 1));
}

/* RFC 2136 allows an empty update section, and then there is no first change to read. */
TEST(rules_validate__no_changes__none_is_read, FIXTURE)
{
	fixture->request.changes = NULL;
	fixture_done(fixture);
	assert_int_equal(fixture->out.transaction.n_changes, 0);
}

TEST_MAIN(NULL, NULL)

/*
 * Names that belong to a number or block go with it, others below it stay, and
 * the search for them is bounded.
 */
#include "unit/unit.h"

#include "unit/rules/fixture.h"

#include "rules/validation.h"
#include "model/pin.h"
#include "model/failed_attempts.h"
#include "model/last_release.h"

#define FIXTURE fixture_setup_carriers, fixture_teardown, struct fixture *fixture
#define LENGTHS fixture_setup_lengths, fixture_teardown, struct fixture *fixture

/* Digit i of a number with 4 digits below a name. */
static const char *
inside(char *out, size_t cap, unsigned i, const char *subtree)
{
	snprintf(out, cap, "%u.%u.%u.%u.%s", i % 10, i / 10 % 10, i / 100 % 10, i / 1000, subtree);
	return out;
}

/* n numbers of 5678 in its block, with records and whois data. */
static void
fill(struct fixture *fixture, unsigned n)
{
	char name[64];

	fixture_as(fixture, "5678");
	for (unsigned i = 0; i < n; i++) {
		fixture_add_txt(fixture, inside(name, sizeof name, i, "6.2.1"), "ocn=5678");
		fixture_add_txt(fixture, inside(name, sizeof name, i, "6.2.1.w"), "zip=00476");
	}
	fixture_done(fixture);
	fixture_as(fixture, "1510");
}

/* M12. The holder is checked before the work. Lines that can only be refused
 * cost no walk, however many they are and whatever lies below. */
TEST(foreign_names__many_lines__no_walk, FIXTURE)
{
	static const struct {
		const char *name;
		const char *text;
	} lines[] = {
		{ "*.6.2.1", "status=released" },
		{ "*.6.2.1", "ocn=1510" },
		{ "*.2.1", "status=released" }, /* nobody's */
		{ "2.1", "status=released" },
		{ "1", "status=released" },
		{ "4.2.1", "status=released" },
	};

	fill(fixture, 1000);
	for (size_t i = 0; i < sizeof lines / sizeof lines[0]; i++) {
		size_t n_walked = fixture->fake.n_walked;
		size_t n_gets = fixture->fake.n_gets;
		for (unsigned j = 0; j < 500; j++)
			fixture_add_txt(fixture, lines[i].name, lines[i].text);
		assert_int_equal(fixture_send(fixture), REFUSED);
		assert_true(fixture->fake.n_walked - n_walked < 500 * 16);
		/* a name that does not exist is looked up for each line */
		assert_true(fixture->fake.n_gets - n_gets < 500 * 4);
	}
}

/* Longer numbers and blocks are independent, with or without ocn=: releasing a
 * short number releases none of them. */
TEST(release__short_number__longer_ones_stay, FIXTURE)
{
	fixture_as_authority(fixture);
	fixture_add_txt(fixture, "2.1", "ocn=1510"); /* it may */
	fixture_add_txt(fixture, "_sip.2.1", "below");
	fixture_add_txt(fixture, "z.2.1", "below");
	fixture_add_txt(fixture, "*.7.2.1", "locality=NEWARK NJ");
	fixture_add_txt(fixture, "*.1.6.2.1", "locality=NEWARK NJ");
	fixture_add_txt(fixture, "9.9.2.1", "status=administrative");
	fixture_add_txt(fixture, "x.9.9.2.1", "below");
	fixture_done(fixture);
	fixture_as(fixture, "1510");
	fixture_add_txt(fixture, "2.1", "status=released");
	fixture_done(fixture);
	assert_true(
	    fixture_is_empty(fixture, "2.1") || !fixture_has_txt(fixture, "2.1", "ocn=1510"));
	assert_true(fixture_is_empty(fixture, "_sip.2.1"));
	assert_true(fixture_is_empty(fixture, "z.2.1"));
	assert_true(fixture_has_txt(fixture, "*.7.2.1", "locality=NEWARK NJ"));
	assert_true(fixture_has_txt(fixture, "*.1.6.2.1", "locality=NEWARK NJ"));
	assert_true(fixture_has_txt(fixture, "9.9.2.1", "status=administrative"));
	assert_true(fixture_has_txt(fixture, "x.9.9.2.1", "below"));
	assert_true(fixture_has_txt(fixture, "4.2.1", "ocn=5678"));
}

/* The same for a port: the routing of longer numbers is not the losing
 * carrier's. */
TEST(port__short_number__longer_ones_keep_routing, FIXTURE)
{
	fixture_as_authority(fixture);
	fixture_add_txt(fixture, "2.1", "ocn=1510");
	fixture_add(fixture, "_sip.2.1", TYPE_URI, fixture_txt(fixture, "aaaaaa"));
	fixture_add(fixture, "9.9.2.1", TYPE_NAPTR,
	    fixture_naptr(fixture, 10, "E2U+sip", "!^.*$!sip:99@example.net!"));
	fixture_add(fixture, "*.7.2.1", TYPE_NAPTR,
	    fixture_naptr(fixture, 10, "E2U+sip", "!^.*$!sip:7@example.net!"));
	fixture_done(fixture);
	fixture_add_txt(fixture, "2.1", "ocn=5678");
	fixture_done(fixture);
	assert_int_equal(fixture_count(fixture, "_sip.2.1", TYPE_URI), 0);
	assert_int_equal(fixture_count(fixture, "9.9.2.1", TYPE_NAPTR), 1);
	assert_int_equal(fixture_count(fixture, "*.7.2.1", TYPE_NAPTR), 1);
}

/* Records that the authority wrote before there was a block around them are its
 * holder's, too: they do not route a number that has left it. */
TEST(port__records_older_than_the_block__routing_goes, FIXTURE)
{
	const char *regexp = "!^.*$!sip:a@example.net!";

	fixture_as_authority(fixture);
	fixture_add(fixture, "1.9.2.1", TYPE_NAPTR, fixture_naptr(fixture, 10, "E2U+sip", regexp));
	fixture_add_txt(fixture, "1.9.2.1", "cnam=ONE");
	fixture_done(fixture);
	fixture_add_txt(fixture, "*.9.2.1", "ocn=1510");
	fixture_done(fixture);
	fixture_as(fixture, "1510");
	fixture_set_pin(fixture, "1.9.2.1", 9);
	fixture_done(fixture);
	fixture_as(fixture, "5678");
	fixture_pin(fixture, "1.9.2.1", true);
	fixture_add_txt(fixture, "1.9.2.1", "ocn=5678");
	fixture_done(fixture);
	assert_int_equal(fixture_count(fixture, "1.9.2.1", TYPE_NAPTR), 0);
	assert_true(fixture_has_txt(fixture, "1.9.2.1", "cnam=ONE"));
}

/* The authority hears that routing goes, whoever wrote it: an ocn= that comes
 * later than the rest of a name may be meant for all of it. */
TEST(port__part_of_a_block_by_the_authority__warned, FIXTURE)
{
	fixture_as_authority(fixture);
	fixture_add_txt(fixture, "*.9.2.1", "ocn=1510");
	fixture_done(fixture);
	fixture_add(fixture, "*.1.9.2.1", TYPE_NAPTR,
	    fixture_naptr(fixture, 10, "E2U+sip", "!^.*$!sip:a@example.net!"));
	fixture_done(fixture);
	assert_int_equal(fixture->out.n_warnings, 0);
	fixture_add_txt(fixture, "*.1.9.2.1", "ocn=5678");
	fixture_done(fixture);
	assert_int_equal(fixture_count(fixture, "*.1.9.2.1", TYPE_NAPTR), 0);
	assert_int_equal(fixture->out.n_warnings, 1);
	/* nothing was there */
	fixture_add_txt(fixture, "*.2.9.2.1", "ocn=5678");
	fixture_done(fixture);
	assert_int_equal(fixture->out.n_warnings, 0);
}

/* Every kind of name below a released one. */
TEST(release__written_below__only_its_own_go, FIXTURE)
{
	fixture_as_authority(fixture);
	fixture_add_txt(fixture, "9.2.1", "ocn=1510");
	fixture_add_txt(fixture, "!.9.2.1", "below");
	fixture_add_txt(fixture, "1.9.2.1", "cnam=LONGER");
	fixture_add_txt(fixture, "*.9.2.1", "cnam=BLOCK");
	fixture_add_txt(fixture, "x.9.2.1", "below");
	fixture_done(fixture);
	fixture_add_txt(fixture, "9.2.1", "status=released");
	fixture_done(fixture);
	assert_true(fixture_is_empty(fixture, "!.9.2.1"));
	assert_true(fixture_is_empty(fixture, "x.9.2.1"));
	assert_true(fixture_has_txt(fixture, "1.9.2.1", "cnam=LONGER"));
	assert_true(fixture_has_txt(fixture, "*.9.2.1", "cnam=BLOCK"));
}

/* Whois data below an entry stay when it is released: the block gives their
 * numbers a holder. */
TEST(release__entry__whois_data_stay, LENGTHS)
{
	fixture_add_txt(fixture, "*.9.2.1", "ocn=1510");
	fixture_add_txt(fixture, "*.1.9.2.1", "cnam=PART");
	fixture_done(fixture);
	fixture_add_txt(fixture, "1.1.9.2.1.w", "zip=2");
	fixture_add_txt(fixture, "2.9.2.1.w", "zip=3");
	fixture_add_txt(fixture, "*.1.9.2.1", "status=released");
	fixture_add_txt(fixture, "2.1.9.2.1.w", "zip=4");
	fixture_done(fixture);
	assert_true(fixture_has_txt(fixture, "1.1.9.2.1.w", "zip=2"));
	assert_true(fixture_has_txt(fixture, "2.9.2.1.w", "zip=3"));
	assert_true(fixture_has_txt(fixture, "2.1.9.2.1.w", "zip=4"));
}

/* M12. A request that releases a block over and over walks through it no more
 * often than one release: once for its entries, and once for its numbers. */
TEST(release__own_block_again_and_again__no_further_walk, FIXTURE)
{
	char name[64];

	fixture_as_authority(fixture);
	for (unsigned i = 0; i < 2000; i++) {
		fixture_add_txt(fixture, inside(name, sizeof name, i, "5.2.1"), "ocn=5678");
		fixture_add_txt(fixture, inside(name, sizeof name, i, "5.2.1.w"), "zip=00476");
	}
	fixture_done(fixture);
	size_t n_walked = fixture->fake.n_walked;
	for (unsigned i = 0; i < 2000; i++) {
		fixture_add_txt(fixture, "*.5.2.1", "ocn=1510");
		fixture_add_txt(fixture, "*.5.2.1", "status=released");
	}
	fixture_expect(fixture, REFUSED, ERROR_CODE_INVALID_VALUE);
	assert_true(fixture->fake.n_walked - n_walked < 3 * 2000);
	assert_true(fixture_has_txt(fixture, "0.0.0.0.5.2.1.w", "zip=00476"));
}

/* Send two changes in turn at a name above another carrier's entries. @return the names walked. */
static size_t
walks_of_pair(const char *name, const char *first, const char *second, const char *aging)
{
	void *state;
	char entry[64];

	assert_int_equal(fixture_setup_lengths(&state), 0);
	struct fixture *fixture = state;
	fixture_as_authority(fixture);
	fixture_add_txt(fixture, "12._pool", aging);
	for (unsigned i = 0; i < 100; i++) {
		snprintf(entry, sizeof entry, "5678._route.%u.%u.1.7.2.1", i % 10, i / 10);
		fixture_add_txt(fixture, entry, "cnam=LEFT");
	}
	fixture_done(fixture);
	fixture_as(fixture, "1510");
	fixture_add_txt(fixture, name, "ocn=1510");
	fixture_done(fixture);
	fixture->fake.n_walked = 0;
	for (unsigned i = 0; i < 200; i++) {
		const char *text = i % 2 == 0 ? first : second;
		if (text == NULL)
			fixture_delete_name(fixture, name);
		else
			fixture_add_txt(fixture, name, text);
	}
	(void)fixture_send(fixture);
	const size_t n = fixture->fake.n_walked;
	fixture_destroy(fixture);
	return n;
}

/* Other carriers' entries are outside the budget, so no pair of changes may repeat their walk. */
TEST(changes__repeated_above_foreign_entries__few_walks)
{
	static const char *const texts[] = { NULL, "ocn=1510", "ocn=5678", "status=released",
		"status=reinstated", "inherit=table", "lock=port", "lrn=D01", "route=none" };
	const size_t n = sizeof texts / sizeof texts[0];

	SLOW_TEST();
	for (size_t i = 0; i < 4 * n * n; i++) {
		const size_t n_walked = walks_of_pair(i % 2 == 0 ? "7.2.1" : "*.7.2.1",
		    texts[i / 4 % n], texts[i / 4 / n], i % 4 < 2 ? "aging=0" : "aging=30");
		if (n_walked > 10 * 100)
			fail_msg("case %zu walks %zu names", i, n_walked);
	}
}

/* Anybody may be wrong about a PIN at any number of a block. That does not
 * prevent its withdrawal, however often it was. */
TEST(release__wrong_pins_of_others_inside__done, FIXTURE)
{
	enum { N = WORK_MAX / WORK_PRIVATE_NAME + 1 };
	const struct attempts_record attempts = { .ocn = "5678", .wrong = 1, .last_ms = 1000000 };
	uint8_t rdata[ATTEMPTS_RDATA_LEN];
	const struct record record = { .type = TYPE_ATTEMPTS_RECORD,
		.rdata = { rdata, sizeof rdata } };
	struct node node = { 0 };

	attempts_encode(rdata, &attempts);
	assert_int_equal(rrsets_build(&fixture->arena, &node.rrsets, &record, 1), OK);
	for (unsigned i = 0; i < N; i++) {
		struct owner owner;
		char name[64];
		char below[16];
		snprintf(below, sizeof below, "%u.5.2.1", i / 10000);
		attempts_owner(
		    &owner, fixture_owner(fixture, inside(name, sizeof name, i % 10000, below)));
		fake_view_put(&fixture->fake, owner_blob(&owner), &node);
	}
	assert_int_equal(fixture_attempts(fixture, "0.0.0.0.0.5.2.1", "5678"), 1);
	fixture_as_authority(fixture);
	fixture_add_txt(fixture, "*.5.2.1", "status=released");
	fixture_done(fixture);
	assert_true(fixture_is_empty(fixture, "*.5.2.1"));
}

/* Derived records: what a smaller block inside answers for does not change
 * with the larger one, and is not looked at. */
TEST(derived__smaller_block_inside__passed_over, FIXTURE)
{
	fill(fixture, 1000);
	fixture_as_authority(fixture);
	fixture_add_txt(fixture, "*.2.1", "locality=NEW JERSEY");
	fixture_done(fixture);
	size_t n_walked = fixture->fake.n_walked;
	fixture_add_txt(fixture, "*.2.1", "locality=NEWARK NJ");
	fixture_done(fixture);
	assert_true(fixture->fake.n_walked - n_walked < 100);
	assert_true(fixture_has_txt(fixture, "6.2.1", "locality=NEWARK NJ"));
	assert_true(fixture_has_txt(fixture, "*.0.6.2.1", "ocn=5678"));
}

/* "release": everything at and below N and N.w, and all private data. */
TEST(release__number__nothing_left, FIXTURE)
{
	fixture_as(fixture, "5678");
	fixture_pin(fixture, "3.2.1", false);
	fixture_expect(fixture, NXRRSET, ERROR_CODE_PIN_WRONG);
	fixture_as(fixture, "1510");
	fixture_add_txt(fixture, "3.2.1", "status=released");
	fixture_done(fixture);
	assert_true(fixture_is_empty(fixture, "3.2.1"));
	assert_true(fixture_is_empty(fixture, "3.2.1.w"));
	assert_false(fixture_has_pin(fixture, "3.2.1"));
	assert_int_equal(fixture_attempts(fixture, "3.2.1", "5678"), 0);
	/* available again, and without the old PIN */
	fixture_as(fixture, "5678");
	fixture_prereq(fixture, "3.2.1", CLASS_NONE, TYPE_ANY, none);
	fixture_add_txt(fixture, "3.2.1", "ocn=5678");
	fixture_done(fixture);
	assert_false(fixture_has_pin(fixture, "3.2.1"));
	fixture_add_txt(fixture, "*.5.2.1", "status=released");
	fixture_expect(fixture, REFUSED, ERROR_CODE_NOT_HOLDER);
}

/* A PIN is deleted where the number is released, but not set there. */
TEST(release__with_its_pin__nothing_left, FIXTURE)
{
	fixture_delete_type(fixture, "_pin.3.2.1", TYPE_TXT);
	fixture_add_txt(fixture, "3.2.1", "status=released");
	fixture_done(fixture);
	assert_false(fixture_has_pin(fixture, "3.2.1"));
	fixture_add_txt(fixture, "3.2.1", "ocn=1510");
	fixture_done(fixture);
	fixture_set_pin(fixture, "3.2.1", 9);
	fixture_add_txt(fixture, "3.2.1", "status=released");
	fixture_expect(fixture, REFUSED, ERROR_CODE_NOT_ALLOCATED);
	fixture_delete_type(fixture, "_pin.4.2.1", TYPE_TXT);
	fixture_expect(fixture, REFUSED, ERROR_CODE_NOT_HOLDER);
}

/* A number inside a block falls back to the block: its holder's again. */
TEST(release__inside_block__falls_back, FIXTURE)
{
	fixture_set_pin(fixture, "1.5.2.1", 9);
	fixture_done(fixture);
	fixture_as(fixture, "5678");
	fixture_pin(fixture, "1.5.2.1", true);
	fixture_add_txt(fixture, "1.5.2.1", "ocn=5678");
	fixture_done(fixture);
	fixture_add_txt(fixture, "1.5.2.1", "status=released");
	fixture_done(fixture);
	fixture_add_txt(fixture, "1.5.2.1", "ocn=5678");
	fixture_expect(fixture, REFUSED, ERROR_CODE_NOT_HOLDER);
	fixture_as(fixture, "1510");
	fixture_add_txt(fixture, "1.5.2.1", "cnam=BACK");
	fixture_done(fixture);
	assert_true(fixture_has_txt(fixture, "1.5.2.1", "ocn=1510"));
}

/* Releasing a block keeps its assignments with their private data, ported or
 * not. */
TEST(release__block__assignments_stay, FIXTURE)
{
	fixture_set_pin(fixture, "1.5.2.1", 9);
	fixture_set_pin(fixture, "2.5.2.1", 9);
	fixture_add_txt(fixture, "3.5.2.1.w", "assignee=Three");
	fixture_done(fixture);
	fixture_as(fixture, "5678");
	fixture_pin(fixture, "1.5.2.1", true);
	fixture_add_txt(fixture, "1.5.2.1", "ocn=5678");
	fixture_set_pin(fixture, "1.5.2.1", 9);
	fixture_add_txt(fixture, "1.5.2.1.w", "assignee=One");
	fixture_done(fixture);
	fixture_as_authority(fixture);
	fixture_add_txt(fixture, "*.5.2.1", "status=released");
	fixture_done(fixture);
	assert_true(fixture_is_empty(fixture, "*.5.2.1"));
	assert_true(fixture_has_txt(fixture, "1.5.2.1", "ocn=5678"));
	assert_true(fixture_has_pin(fixture, "1.5.2.1"));
	assert_true(fixture_has_txt(fixture, "1.5.2.1.w", "assignee=One"));
	assert_true(fixture_has_txt(fixture, "2.5.2.1", "ocn=1510"));
	assert_true(fixture_has_pin(fixture, "2.5.2.1"));
	assert_true(fixture_has_txt(fixture, "3.5.2.1", "ocn=1510"));
	assert_true(fixture_has_txt(fixture, "3.5.2.1.w", "assignee=Three"));
}

/* Two thousand releases, and what belongs to them, in one request. */
TEST(release__many__no_quadratic_work, FIXTURE)
{
	char name[32];
	enum { N = 2000 };

	SLOW_TEST();
	for (unsigned i = 0; i < N; i++) {
		snprintf(name, sizeof name, "%u.%u.%u.%u.7.2.1", i % 10, i / 10 % 10, i / 100 % 10,
		    i / 1000);
		fixture_add_txt(fixture, name, "ocn=1510");
	}
	fixture_done(fixture);
	size_t n_gets = fixture->fake.n_gets;
	fixture_as_authority(fixture);
	for (unsigned i = 0; i < N; i++) {
		snprintf(name, sizeof name, "x.%u.%u.%u.%u.7.2.1", i % 10, i / 10 % 10,
		    i / 100 % 10, i / 1000);
		fixture_add_txt(fixture, name, "below");
	}
	fixture_done(fixture);
	for (unsigned i = 0; i < N; i++) {
		snprintf(name, sizeof name, "%u.%u.%u.%u.7.2.1", i % 10, i / 10 % 10, i / 100 % 10,
		    i / 1000);
		fixture_add_txt(fixture, name, "status=released");
	}
	fixture_done(fixture);
	assert_true(fixture_is_empty(fixture, "x.0.0.0.0.7.2.1"));
	assert_true(fixture_is_empty(fixture, "0.0.0.0.7.2.1"));
	assert_true(fixture->fake.n_gets - n_gets < 30 * N);
}

static bool
has_last_release(struct fixture *fixture, const char *name)
{
	const struct owner owner = owner_join(last_release_subtree, fixture_owner(fixture, name));

	return last_release_date(fake_view_get(&fixture->fake, owner_blob(&owner)).rrsets).len > 0;
}

/* The numbers of a block stay in service if the block around it has the same holder. */
TEST(last_release_rule_note__block_inside_its_holders__no_date, FIXTURE)
{
	fixture_as_authority(fixture);
	fixture_add_txt(fixture, "*.1.5.2.1", "ocn=1510");
	fixture_add_txt(fixture, "*.1.5.2.1", "digits=6");
	fixture_add_txt(fixture, "*.2.5.2.1", "ocn=5678");
	fixture_add_txt(fixture, "*.2.5.2.1", "digits=6");
	fixture_done(fixture);
	fixture_add_txt(fixture, "*.1.5.2.1", "status=released");
	fixture_add_txt(fixture, "*.2.5.2.1", "status=released");
	fixture_done(fixture);
	assert_false(has_last_release(fixture, "*.1.5.2.1"));
	assert_true(has_last_release(fixture, "*.2.5.2.1"));
}

TEST_MAIN(NULL, NULL)

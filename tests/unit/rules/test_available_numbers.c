/*
 * Available numbers: a number is unavailable if its allocation would be
 * refused.
 */
#include "unit/unit.h"

#include "unit/rules/fixture.h"

#include "rules/numbering/available_numbers.h"
#include "rules/numbering/number_state.h"

static int
setup(void **state)
{
	struct fixture *fixture = fixture_create();

	fixture_add_txt(fixture, "12._pool", "pool=open");
	assert_int_equal(fixture_send(fixture), NOERROR);
	*state = fixture;
	return 0;
}

#define FIXTURE setup, fixture_teardown, struct fixture *fixture

static struct tn
tn(const char *text)
{
	struct tn out = { 0 };

	assert_int_equal(tn_parse(&out, text, strlen(text), NULL), OK);
	return out;
}

/* Search, and compare with the numbers as text: "120 121", or the reason.
 * @return where the search stopped. */
static struct tn
expect_of(struct fixture *fixture, struct available_numbers_query order, const char *want)
{
	struct available_numbers found = { .n = 0 };
	struct reason reason = { "" };
	struct arena arena;
	struct arena work;
	char text[1024] = "";
	char number[TN_DIGITS_MAX + 1];

	arena_init(&arena);
	arena_init(&work);
	enum status status =
	    available_numbers_find(&found, &arena, &work, &fixture->fake.view, &order, &reason);
	assert_true((status == OK) == (found.n + tn_count(found.last) > 0));
	for (size_t i = 0; i < found.n; i++) {
		(void)tn_digits(number, found.numbers[i]);
		snprintf(text + strlen(text), sizeof text - strlen(text), "%s%s", i > 0 ? " " : "",
		    number);
	}
	arena_fini(&work);
	arena_fini(&arena);
	if (status != OK)
		assert_int_equal(status, ERR_NOT_FOUND);
	assert_string_equal(status == OK ? text : reason.text, want);
	return found.last;
}

static void
expect(struct fixture *fixture, const char *prefix, unsigned digits, size_t count, const char *want)
{
	(void)expect_of(fixture,
	    (struct available_numbers_query){
		.prefix = tn(prefix), .digits = digits, .count = count },
	    want);
}

static void
put(struct fixture *fixture, const char *name, const char *text)
{
	fixture_add_txt(fixture, name, text);
	assert_int_equal(fixture_send(fixture), NOERROR);
}

/* A released number is not offered while it ages, nor one in an aging block. */
TEST(available_numbers_find__aging__passed, FIXTURE)
{
	put(fixture, "1.2.1", "ocn=1510");
	put(fixture, "*.2.2.1", "ocn=1510");
	expect(fixture, "12", 3, 3, "120 123 124");
	put(fixture, "1.2.1", "status=released");
	put(fixture, "*.2.2.1", "status=released");
	expect(fixture, "12", 3, 3, "120 123 124");
}

/* The lowest first, and no more than asked for. */
TEST(available_numbers_find__empty_pool__lowest, FIXTURE)
{
	expect(fixture, "12", 4, 3, "1200 1201 1202");
	expect(fixture, "12", 3, 100, "120 121 122 123 124 125 126 127 128 129");
	expect(fixture, "12", 2, 100, "12");
}

/* A number with any record is unavailable, even if it is only the
 * authority's. */
TEST(available_numbers_find__numbers__between_them, FIXTURE)
{
	put(fixture, "0.2.1", "ocn=1510");
	put(fixture, "3.2.1", "status=reserved");
	fixture_add(fixture, "4.2.1", TYPE_A, fixture_a(fixture, "\1\2\3\4"));
	assert_int_equal(fixture_send(fixture), NOERROR);
	put(fixture, "9.2.1", "ocn=1510");
	expect(fixture, "12", 3, 100, "121 122 125 126 127 128");
}

/* Nothing is available inside a held block, wherever the search begins. */
TEST(available_numbers_find__block_with_holder__passed, FIXTURE)
{
	put(fixture, "*.1.2.1", "ocn=1510");
	put(fixture, "7.3.1.2.1", "ocn=1510"); /* in it: derived records */
	expect(fixture, "12", 4, 12,
	    "1200 1201 1202 1203 1204 1205 1206 1207 "
	    "1208 1209 1220 1221");
	expect(fixture, "121", 4, 5,
	    "+121 is unavailable: it or an enclosing block is held, aging, reserved or delegated");
	expect(fixture, "1213", 5, 5,
	    "+1213 is unavailable: it or an enclosing block is held, aging, reserved or delegated");
}

/* A block that nobody holds (a locality) occupies nothing. */
TEST(available_numbers_find__unheld_block__ignored, FIXTURE)
{
	put(fixture, "*.2.1", "locality=Here");
	put(fixture, "0.2.1", "ocn=1510");
	expect(fixture, "12", 3, 2, "121 122");
}

/* A number that longer names begin with is not offered. */
TEST(available_numbers_find__longer_names__not_offered, FIXTURE)
{
	put(fixture, "5.0.2.1", "ocn=1510");
	put(fixture, "*.1.2.1", "ocn=1510");
	fixture_add(fixture, "_sip._tcp.2.2.1", TYPE_A, fixture_a(fixture, "\1\2\3\4"));
	assert_int_equal(fixture_send(fixture), NOERROR);
	expect(fixture, "12", 3, 2, "123 124");
}

/* Nor are numbers that begin with a held one. */
TEST(available_numbers_find__shorter_number_held__passed, FIXTURE)
{
	put(fixture, "0.2.1", "ocn=1510");
	put(fixture, "1.2.1", "cnam=X");
	expect(fixture, "12", 4, 2, "1210 1211");
	expect(fixture, "120", 5, 2,
	    "+120 is unavailable: it or an enclosing block is held, aging, reserved or delegated");
}

/* Delegated numbers are not available. */
TEST(available_numbers_find__delegated__passed, FIXTURE)
{
	fixture_add(fixture, "0.2.1", TYPE_NS, fixture_name(fixture, "ns1"));
	assert_int_equal(fixture_send(fixture), NOERROR);
	expect(fixture, "12", 4, 2, "1210 1211");
	expect(fixture, "1205", 5, 2,
	    "+1205 is unavailable: it or an enclosing block is held, aging, reserved or delegated");
}

/* Inside a pool, around one, around several, and where there is none. */
TEST(available_numbers_find__pools__at_around_below, FIXTURE)
{
	put(fixture, "139._pool", "pool=open");
	put(fixture, "1255._pool", "pool=open"); /* inside 12 */
	expect(fixture, "128", 4, 2, "1280 1281");
	expect(fixture, "1", 3, 100, "120 121 122 123 124 126 127 128 129 139");
	expect(fixture, "13", 4, 2, "1390 1391");
	expect(fixture, "14", 4, 2, "no pool is open at +14, around or below it");
	fixture_delete(fixture, "12._pool", TYPE_TXT, fixture_txt(fixture, "pool=open"));
	assert_int_equal(fixture_send(fixture), NOERROR);
	expect(fixture, "12", 5, 2, "12550 12551");
	expect(fixture, "128", 4, 2, "no pool is open at +128, around or below it");
	put(fixture, "12._pool", "pool=closed");
	expect(fixture, "128", 4, 2, "no pool is open at +128, around or below it");
}

/* The authority may store a digits= that no number can have: it is ignored. */
TEST(available_numbers_find__pool_says_16_digits__ignored, FIXTURE)
{
	put(fixture, "12._pool", "digits=4");
	put(fixture, "123._pool", "pool=open");
	put(fixture, "1234._pool", "pool=open");
	put(fixture, "123._pool", "digits=16");
	put(fixture, "1234._pool", "digits=10-16");
	expect(fixture, "123", 0, 1, "1230");
	expect(fixture, "1234", 0, 1, "1234");
}

/* A pool with nothing left says so. */
TEST(available_numbers_find__full__said, FIXTURE)
{
	char name[] = "0.2.1";

	for (char d = '0'; d <= '9'; d++) {
		name[0] = d;
		put(fixture, name, "ocn=1510");
	}
	expect(fixture, "12", 3, 1, "no number is available in the open pools at +12");
	expect(fixture, "125", 3, 1,
	    "+125 is unavailable: it or an enclosing block is held, aging, reserved or delegated");
}

/* The search jumps from match to match, however large the pool is. */
TEST(available_numbers_find__pattern__whole_prefix, FIXTURE)
{
	struct available_numbers_query order = { .prefix = tn("12"),
		.digits = 15,
		.count = 2,
		.steps_max = 1000,
		.pattern = "*777777777777" };

	put(fixture, "*.1.2.1", "ocn=1510");
	(void)expect_of(fixture, order, "120777777777777 122777777777777");
	order.digits = 5;
	order.pattern = "?2*3*3?";
	(void)expect_of(fixture, order, "12330 12331");
	order.pattern = "2*";
	(void)expect_of(fixture, order, "no such number is available in the open pools at +12");
}

/* A block is available if it is empty, and as small as its pool demands. */
TEST(available_numbers_find__size__empty_blocks, FIXTURE)
{
	struct available_numbers_query order = {
		.prefix = tn("12"), .digits = 5, .count = 2, .size = 100
	};

	put(fixture, "12._pool", "block-digits=3");
	put(fixture, "9.9.0.2.1", "ocn=1510");
	put(fixture, "*.1.2.1", "locality=Here");
	put(fixture, "*.5.2.2.1", "ocn=1510");
	(void)expect_of(fixture, order, "121 123");
	order.size = 1000;
	(void)expect_of(fixture, order,
	    "a carrier's block begins with at least 3 digits at +12: ask for a smaller size");
}

/* A carrier cannot take a frozen number, so the search goes on behind a frozen part of a block. It
 * also passes a number or block that has a frozen part below it. */
TEST(available_numbers_find__frozen_part__passed, FIXTURE)
{
	struct available_numbers_query order = {
		.prefix = tn("121"), .digits = 5, .count = 2, .holder = "1510"
	};

	put(fixture, "*.1.2.1", "ocn=1510");
	put(fixture, "*.0.1.2.1", "frozen=yes");
	put(fixture, "*.0.1.1.2.1", "frozen=yes");
	put(fixture, "*.7.1.1.1.2.1", "frozen=yes");
	(void)expect_of(fixture, order, "12112 12113");
	order.size = 10;
	(void)expect_of(fixture, order, "1212 1213");
}

/* Only its holder finds numbers in a block: those without any values. */
TEST(available_numbers_find__own_block__unused, FIXTURE)
{
	struct available_numbers_query order = {
		.prefix = tn("121"), .digits = 4, .count = 2, .holder = "1510"
	};

	put(fixture, "*.1.2.1", "ocn=1510");
	put(fixture, "0.1.2.1", "cnam=USED");
	put(fixture, "2.1.2.1.w", "assignee=Jo");
	(void)expect_of(fixture, order, "1211 1213");
	order.holder = "5678";
	(void)expect_of(fixture, order,
	    "+121 is unavailable: it or an enclosing block is held, aging, reserved or delegated");
}

/* Equal letters are equal digits, and the search jumps from match to match as with digits. */
TEST(available_numbers_find__letters__equal_digits, FIXTURE)
{
	struct available_numbers_query order = {
		.prefix = tn("12"), .digits = 15, .count = 2, .steps_max = 1000
	};

	order.pattern = "*1AAAAAAAAAAAA";
	(void)expect_of(fixture, order, "121000000000000 121111111111111");
	order.digits = 6;
	order.pattern = "*ABAB";
	order.after = tn("120808");
	(void)expect_of(fixture, order, "120909 121010");
	order.pattern = "A*B*AB";
	order.after = (struct tn){ 0 };
	(void)expect_of(fixture, order, "120010 120012");
	order.pattern = "AA*";
	(void)expect_of(fixture, order, "no such number is available in the open pools at +12");
}

static bool
may_have_block(void *arg, struct tn prefix)
{
	(void)arg;
	return tn_count(prefix) < 5;
}

static void
put_block(struct fixture *fixture, const char *name, const char *holder)
{
	fixture_add_txt(fixture, name, "digits=6");
	put(fixture, name, holder);
}

/* Without an open pool, the holder's blocks are searched, even inside another carrier's. A block
 * may be a result as a whole. */
TEST(available_numbers_find__no_pool__own_blocks, FIXTURE)
{
	struct available_numbers_query query = { .prefix = tn("13"),
		.count = 3,
		.size = 100,
		.holder = "1510",
		.may_have_block = may_have_block };

	put_block(fixture, "*.1.3.1", "ocn=5678");
	put_block(fixture, "*.5.1.3.1", "ocn=1510");
	put_block(fixture, "*.7.3.1", "ocn=1510");
	put(fixture, "9.9.0.7.3.1", "ocn=1510");
	(void)expect_of(fixture, query, "1315 1371 1372");
	query.prefix = tn("1");
	query.digits = 6;
	query.size = 1;
	(void)expect_of(fixture, query, "120000 120001 120002");
	query.pattern = "13*";
	(void)expect_of(fixture, query, "no such number is available in the open pools at +1");
}

/* A run needs only its own numbers, may span two blocks but no gap, and survives any cursor. */
TEST(available_numbers_find__any_size__runs, FIXTURE)
{
	struct available_numbers_query query = { .prefix = tn("13"),
		.count = 9,
		.size = 35,
		.holder = "1510",
		.may_have_block = may_have_block };

	put_block(fixture, "*.0.1.3.1", "ocn=1510");
	put_block(fixture, "*.1.1.3.1", "ocn=1510");
	put_block(fixture, "*.3.1.3.1", "ocn=1510");
	put(fixture, "4.3.0.1.3.1", "ocn=1510");
	put(fixture, "5.7.0.1.3.1", "ocn=1510");
	(void)expect_of(fixture, query, "131040 131080 131120 131160 131300 131340");
	query.pattern = "*90";
	(void)expect_of(fixture, query, "131090");
	query.pattern = NULL;
	query.steps_max = 1;
	query.after = tn("131079");
	assert_int_equal(expect_of(fixture, query, "131080").packed, tn("131114").packed);
	assert_int_equal(available_numbers_of(tn("131080"), 35).last.packed, tn("131114").packed);
}

/* Numbers of 15 digits, the most there are. */
TEST(available_numbers_find__15_digits__found, FIXTURE)
{
	expect(fixture, "12999999999999", 15, 2, "129999999999990 129999999999991");
	expect(fixture, "129999999999999", 15, 2, "129999999999999");
}

/* Lengths and counts that cannot be. */
TEST(available_numbers_find__out_of_range__refused, FIXTURE)
{
	static const struct available_numbers_query orders[] = {
		{ .digits = 16, .count = 1 },
		{ .digits = 1, .count = 1 },
		{ .digits = 5, .count = 0 },
		{ .digits = 5, .count = 1, .size = 50 },
		{ .digits = 5, .count = 1, .size = 100000 },
		{ .digits = 5, .count = 1, .pattern = "1x" },
		{ .digits = 5, .count = 1, .pattern = "" },
		{ .digits = 5, .count = AVAILABLE_NUMBERS_MAX + 1 },
	};
	struct available_numbers found;
	struct reason reason;

	for (size_t i = 0; i < sizeof orders / sizeof orders[0]; i++) {
		struct available_numbers_query order = orders[i];
		order.prefix = tn("12");
		reason.text[0] = '\0';
		assert_int_equal(available_numbers_find(&found, &fixture->arena, &fixture->arena,
				     &fixture->fake.view, &order, &reason),
		    ERR_BAD_VALUE);
		assert_true(reason.text[0] != '\0');
	}
}

/* An error of the view is returned. */
TEST(available_numbers_find__view_fails__its_status, FIXTURE)
{
	const struct available_numbers_query order = {
		.prefix = tn("12"), .digits = 4, .count = 1
	};
	struct available_numbers found;
	struct reason reason;
	struct arena work;

	arena_init(&work);
	fixture->fake.fail = ERR_IO;
	assert_int_equal(available_numbers_find(
			     &found, &fixture->arena, &work, &fixture->fake.view, &order, &reason),
	    ERR_IO);
	arena_fini(&work);
}

static void
put_pool(struct fixture *fixture, const char *name, const char *digits)
{
	fixture_add_txt(fixture, name, "pool=open");
	put(fixture, name, digits);
}

TEST(available_numbers_find__digits_not_given__least_of_the_pool, FIXTURE)
{
	put(fixture, "0.0.0.2.1", "ocn=1510");
	expect(fixture, "12", 0, 1,
	    "no pool or block at +12 has numbers of a suitable length: check the prefix, the "
	    "digits and the size");
	put(fixture, "12._pool", "digits=4-6");
	expect(fixture, "12", 0, 1, "1201");
	expect(fixture, "12", 5, 1, "12001");
}

/* The search finds exactly the numbers whose state is available, even if it
 * runs out of steps all the time. */
TEST(available_numbers_find__nested_pools__agrees_with_number_state, FIXTURE)
{
	struct available_numbers_query query = { .prefix = tn("1"), .count = 1, .steps_max = 1 };
	struct available_numbers found;
	struct number_state number;
	struct reason reason;
	struct arena work;
	bool is_found[14000] = { false };
	char digits[TN_DIGITS_MAX + 1];

	put(fixture, "12._pool", "digits=4");
	put(fixture, "121._pool", "pool=closed");
	put_pool(fixture, "1213._pool", "digits=5");
	put_pool(fixture, "122._pool", "digits=5");
	put(fixture, "126._pool", "aging=3");
	put_pool(fixture, "139._pool", "digits=4");
	put(fixture, "*.3.2.1", "ocn=1510");
	put(fixture, "*.4.2.1", "reserved=Later");
	put(fixture, "1.5.2.1", "ocn=1510");
	fixture_add_txt(fixture, "*.2.5.2.1", "digits=4");
	put(fixture, "*.2.5.2.1", "ocn=1510");
	arena_init(&work);
	while (available_numbers_find(
		   &found, &fixture->arena, &work, &fixture->fake.view, &query, &reason) == OK) {
		(void)tn_digits(digits, found.last);
		is_found[atoi(digits) % 14000] = found.n > 0;
		query.after = found.last;
	}
	arena_fini(&work);
	struct number_reader *reader = number_reader_make(&fixture->arena, &fixture->fake.view);
	for (unsigned i = 1; i < 14000; i++) {
		snprintf(digits, sizeof digits, "%u", i);
		assert_int_equal(
		    number_state_find(&number, reader, (struct subject){ .tn = tn(digits) }), OK);
		if (is_found[i] != (number.status == NUMBER_AVAILABLE))
			fail_msg("%u is %s", i, number_status_name(number.status));
	}
	assert_true(is_found[12130] && !is_found[1210]);
}

/* Its allocation gives the length. Numbers with a PIN or an order are in use,
 * and so are the blocks around them. */
TEST(available_numbers_find__own_block__nothing_in_use, FIXTURE)
{
	struct available_numbers_query query = {
		.prefix = tn("131"), .count = 1, .holder = "1510"
	};

	fixture_add_txt(fixture, "*.1.3.1", "digits=5");
	put(fixture, "*.1.3.1", "ocn=1510");
	fixture_add_txt(fixture, "*.2.3.1", "digits=3");
	fixture_set_pin(fixture, "3.1.1.3.1", 7);
	put(fixture, "*.2.3.1", "ocn=1510");
	fixture_as(fixture, "5678");
	fixture_add_txt(fixture, "_port", "order");
	put(fixture, "0.0.1.3.1", "ocn=5678");
	(void)expect_of(fixture, query, "13101");
	query.size = 10;
	(void)expect_of(fixture, query, "1312");
	query.size = 1;
	query.prefix = tn("132");
	(void)expect_of(fixture, query, "132");
}

TEST(available_numbers_find__cursor_of_another_prefix__refused, FIXTURE)
{
	const struct available_numbers_query query = {
		.prefix = tn("12"), .after = tn("130"), .digits = 3, .count = 1
	};
	struct available_numbers found;
	struct reason reason;

	assert_int_equal(available_numbers_find(&found, &fixture->arena, &fixture->arena,
			     &fixture->fake.view, &query, &reason),
	    ERR_BAD_VALUE);
	assert_string_equal(reason.text, "the cursor does not belong to the prefix");
}

TEST(available_numbers_find__pool_of_one_15_digit_number__found, FIXTURE)
{
	put(fixture, "139999999999999._pool", "pool=open");
	expect(fixture, "13", 15, 2, "139999999999999");
}

/* The exception is the entry of an allocation that includes its prefix as a number. */
TEST(available_numbers_find__entry_for_longer_numbers__prefix_not_offered, FIXTURE)
{
	struct available_numbers_query query = {
		.prefix = tn("1310"), .count = 1, .holder = "1510"
	};

	fixture_add_txt(fixture, "*.1.3.1", "digits=4-5");
	put(fixture, "*.1.3.1", "ocn=1510");
	put(fixture, "*.0.1.3.1", "cnam=PBX");
	fixture_add_txt(fixture, "*.1.1.3.1", "digits=4-5");
	fixture_add_txt(fixture, "*.1.1.3.1", "ocn=1510");
	put(fixture, "*.1.1.3.1", "cnam=BLOCK");
	(void)expect_of(fixture, query, "no number is available in the block at +1310");
	query.prefix = tn("1311");
	(void)expect_of(fixture, query, "1311");
}

/* In an open numbering plan, a block below a number would become its extensions. */
TEST(available_numbers_find__block_below_in_an_open_plan__not_offered, FIXTURE)
{
	put(fixture, "49._pool", "pool=open");
	put(fixture, "*.5.0.0.3.9.4", "ocn=1510");
	expect(fixture, "4930", 5, 2, "49301 49302");
}

TEST_MAIN(NULL, NULL)

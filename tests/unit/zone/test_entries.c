/*
 * Entries of routing tables in the image (zone/entries.h): their limits, how
 * walks find them, and what they cost. test_derived.c checks what they serve.
 */
#include "unit/zone/zone.h"

#include "model/attribute.h"
#include "zone/rewind.h"
#include "zone/sieve.h"
#include "zone/tally.h"
#include "zone/walk.h"

#include <stdlib.h>

enum { REGION = 16 << 20 };

struct fixture {
	struct arena arena;
	void *region;
	struct image *image; /* its candidate stays open */
};

static int
setup(void **state)
{
	struct fixture *f = calloc(1, sizeof *f);

	f->region = malloc(REGION);
	arena_init(&f->arena);
	assert_int_equal(image_create(&f->image, f->region, REGION), OK);
	tally_enable(f->image);
	image_begin(f->image);
	*state = f;
	return 0;
}

static int
teardown(void **state)
{
	struct fixture *f = *state;

	(void)image_commit(f->image, 1, 1);
	assert_valid(f->image, image_current(f->image));
	image_destroy(f->image);
	arena_fini(&f->arena);
	free(f->region);
	free(f);
	return 0;
}

#define FIXTURE setup, teardown, struct fixture *f

static struct tn
tn_of(const char *digits)
{
	struct tn tn;

	assert_int_equal(tn_parse(&tn, digits, strlen(digits), NULL), OK);
	return tn;
}

static struct owner
number(const char *digits)
{
	return numbers_owner(tn_of(digits), false);
}

static struct owner
block(const char *digits)
{
	return numbers_owner(tn_of(digits), true);
}

static struct owner
entry(const char *digits, const char *ocn)
{
	return entry_owner(tn_of(digits), blob_of_text(ocn));
}

static struct name_change
put_node(struct fixture *f, struct owner owner, struct node after)
{
	struct node before;

	image_get(image_candidate(f->image), owner_blob(&owner), &f->arena, &before);
	const struct name_change change = change_of(&f->arena, owner_blob(&owner), &before, &after);
	assert_int_equal(image_apply(f->image, &change), OK);
	return change;
}

/* Give a name a holder and one more attribute. */
static struct name_change
put(struct fixture *f, struct owner owner, const char *holder, const char *other)
{
	const struct record records[] = { record_txt(&f->arena, holder),
		record_txt(&f->arena, other) };

	return put_node(f, owner, node_of(&f->arena, records, 2));
}

/* Give a name a holder and n RRsets of private types, from one type on. */
static void
put_types(struct fixture *f, struct owner owner, unsigned first, unsigned n)
{
	struct record records[NODE_TYPES_MAX] = { record_txt(&f->arena, "ocn=A") };

	for (unsigned i = 0; i < n; i++)
		records[1 + i] = (struct record){ (uint16_t)(first + i), 300, blob_of_text("x") };
	put_node(f, owner, node_of(&f->arena, records, 1 + n));
}

static struct blob
answer(struct fixture *f, const char *digits)
{
	const struct owner owner = number(digits);
	struct node node;

	image_get_answer(image_candidate(f->image), owner_blob(&owner), &f->arena, &node);
	return node_served(&f->arena, &node);
}

/* How many numbers image_skip_alike passes over. `last` must be the last of them. */
static uint64_t
skipped(struct fixture *f, const char *first, unsigned n_shared, const char *last)
{
	struct tn tn = tn_of(first);

	const uint64_t n = image_skip_alike(image_candidate(f->image), &tn, n_shared);
	assert_int_equal(tn.packed, tn_of(last).packed);
	return n;
}

/* Rule: alike numbers are skipped only while the same names are around them. */
TEST(image_skip_alike__other_names_around__stops, FIXTURE)
{
	static const char *const numbers[] = { "12100", "12101", "12200", "12300", "12301", "12400",
		"12401", "12402", "12500", "12501", "12502", "13000" };

	for (size_t i = 0; i < sizeof numbers / sizeof *numbers; i++)
		put(f, number(numbers[i]), "ocn=A", i % 2 == 0 ? "locality=X" : "locality=Y");
	assert_int_equal(skipped(f, "12100", 1, "13000"), 11);
	assert_int_equal(skipped(f, "12100", 2, "12502"), 10);
	assert_int_equal(skipped(f, "12100", 5, "12100"), 0);
	put(f, entry("123", "A"), "ocn=A", "lrn=+1");
	assert_int_equal(skipped(f, "12100", 1, "12200"), 2);
	assert_int_equal(skipped(f, "12300", 1, "12301"), 1);
	put(f, block("12402"), "ocn=A", "lrn=+1");
	assert_int_equal(skipped(f, "12400", 1, "12401"), 1);
	assert_int_equal(skipped(f, "12402", 1, "12402"), 0);
	put(f, number("125011"), "ocn=A", "locality=X");
	assert_int_equal(skipped(f, "12500", 1, "12501"), 1);
}

/* Rule: a number with another holder, another origin or its own routing number is not alike. */
TEST(image_skip_alike__other_number__stops, FIXTURE)
{
	static const char *const origins[] = { "B", "B", "C" };
	static const char *const numbers[] = { "140", "141", "142" };

	put(f, number("120"), "ocn=A", "cnam=X");
	put(f, number("121"), "ocn=B", "cnam=X");
	put(f, number("122"), "ocn=B", "lrn=+1201");
	put(f, number("123"), "ocn=B", "lrn=+1201");
	assert_int_equal(skipped(f, "120", 1, "120"), 0);
	assert_int_equal(skipped(f, "121", 1, "121"), 0);
	assert_int_equal(skipped(f, "122", 1, "122"), 0);
	for (size_t i = 0; i < sizeof numbers / sizeof *numbers; i++) {
		const struct record records[] = { record_txt(&f->arena, "ocn=A"),
			record_numbering(&f->arena,
			    (struct numbering){ .kind = NUMBERING_ASSIGNMENT,
				.origin = blob_of_text(origins[i]) }) };
		put_node(f, number(numbers[i]), node_of(&f->arena, records, 2));
	}
	assert_int_equal(skipped(f, "140", 1, "141"), 1);
}

/* What a walk finds, as in "12* 123". With a sieve, only what it marks. */
static const char *
found(struct fixture *f, struct selection selection)
{
	char *out = arena_alloc(&f->arena, 1000);
	struct image_number name;
	struct numbers_walk walk;
	size_t len = 0;

	numbers_begin(&walk, image_candidate(f->image), &selection);
	while (numbers_find_next(&walk, &name)) {
		if (selection.sieve != NULL && !name.is_marked)
			continue;
		if (len > 0)
			out[len++] = ' ';
		len += tn_digits(out + len, name.tn);
		if (name.is_block)
			out[len++] = '*';
	}
	out[len] = '\0';
	return out;
}

/* --- limits */

/* The longest number has an entry, a block and a number at each of its prefixes,
 * and serves a value of every one. */
TEST(entries__sources_at_every_length__all_served, FIXTURE)
{
	const char *const digits = "123456789012345";
	struct rrset txt;

	for (unsigned n = 1; n <= TN_DIGITS_MAX; n++) {
		const struct tn tn = tn_prefix(tn_of(digits), n);
		const struct owner owners[] = { entry_owner(tn, blob_of_text("A")),
			numbers_owner(tn, true), numbers_owner(tn, false) };
		const struct numbering facts[] = { { .kind = NUMBERING_ENTRY },
			{ .kind = NUMBERING_ALLOCATION, .digits = { n, TN_DIGITS_MAX } },
			{ .kind = NUMBERING_ASSIGNMENT, .digits = { n, TN_DIGITS_MAX } } };
		for (unsigned i = 0; i < 3; i++) {
			char text[32];
			snprintf(text, sizeof text, "x-%u-%u=1", n, i);
			const struct record records[] = { record_txt(&f->arena, "ocn=A"),
				record_txt(&f->arena, text),
				record_numbering(&f->arena, facts[i]) };
			put_node(f, owners[i], node_of(&f->arena, records, 3));
		}
	}
	assert_true(rrset_find(answer(f, digits), TYPE_TXT, &txt));
	assert_int_equal(txt.count, 1 + 3 * TN_DIGITS_MAX);
}

/* No name serves more types than a name can have, whatever its entries hold. */
TEST(entries__too_many_types__not_served, FIXTURE)
{
	struct rrset rrset;

	put_types(f, block("12"), 1000, NODE_TYPES_MAX / 2 - 1);
	put_types(f, entry("1", "A"), 2000, NODE_TYPES_MAX / 2 - 1);
	assert_true(rrset_find(answer(f, "123"), 2000, &rrset));
	put_types(f, entry("1", "A"), 2000, NODE_TYPES_MAX - 1);
	assert_false(rrset_find(answer(f, "123"), 2000, &rrset));
	assert_true(rrset_find(answer(f, "123"), 1000, &rrset));
}

/* An entry counts against its carrier's quota, even in another's block. It is
 * no number of anybody. */
TEST(entries__in_another_block__charged_to_their_carrier, FIXTURE)
{
	put(f, block("12"), "ocn=A", "locality=X");
	put(f, entry("12", "B"), "ocn=B", "cnam=B");
	put(f, entry("123", "B"), "ocn=B", "cnam=B");
	(void)image_commit(f->image, 1, 1);
	image_begin(f->image);
	assert_string_equal(image_largest_carrier(f->image).ocn, "B");
	assert_int_equal(image_usage(f->image).numbers, 0);
}

/* --- walks */

/* A prefix is found once, if it has a block or an entry of the selected carrier.
 * Other names below _route are no entries. */
TEST(numbers_walk__has_entries__each_prefix_once, FIXTURE)
{
	put(f, block("12"), "ocn=A", "locality=X");
	put(f, entry("1", "B"), "ocn=B", "cnam=B");
	put(f, entry("12", "A"), "ocn=A", "cnam=A");
	put(f, entry("12", "B"), "ocn=B", "cnam=B");
	put(f, entry("123", "A"), "ocn=A", "cnam=A");
	put(f, number("123"), "ocn=B", "cnam=B");
	put(f, entry("1234567", "C"), "ocn=C", "cnam=C");
	put(f, owner_of("-._route.2.1"), "x-a=1", "x-b=1");
	put(f, owner_of("x.a._route.4.1"), "ocn=A", "cnam=A");
	assert_string_equal(found(f, (struct selection){ .holder = "" }), "12* 123");
	struct selection selection = { .has_entries = true };
	assert_string_equal(found(f, selection), "1* 12* 123 123* 1234567*");
	strcpy(selection.holder, "A");
	assert_string_equal(found(f, selection), "12* 123*");
	strcpy(selection.holder, "B");
	assert_string_equal(found(f, selection), "1* 12* 123");
	strcpy(selection.holder, "C");
	selection.trait = TRAIT_BLOCK;
	assert_string_equal(found(f, selection), "1234567*");
	put(f, block("13"), "ocn=A", "locality=X");
	selection = (struct selection){ .trait = TRAIT_ENTRY, .has_entries = true };
	assert_string_equal(found(f, selection), "1* 12* 123* 1234567*");
}

/* A node with many children gets a second filter, which must know the carriers
 * of the entries that are there already. */
TEST(numbers_walk__node_becomes_wide__entry_still_found, FIXTURE)
{
	char digits[16];

	put(f, entry("1200001", "B"), "ocn=B", "cnam=B");
	for (unsigned i = 0; i < 100; i++) {
		snprintf(digits, sizeof digits, "120%03u1", i);
		put(f, block(digits), "ocn=A", "locality=X");
	}
	assert_string_equal(
	    found(f, (struct selection){ .holder = "B", .has_entries = true }), "1200001*");
}

/* The traits of entries are exact: a walk for one reads the path to such an
 * entry, and only the root before it is written and after it has gone. */
TEST(numbers_walk__trait_of_an_entry__comes_and_goes, FIXTURE)
{
	const struct selection selection = { .trait = TRAIT_OWN_ATTRIBUTE, .has_entries = true };
	struct image_number name;
	struct numbers_walk walk;

	put(f, block("1201555"), "ocn=B", "locality=X");
	put(f, entry("1201555", "A"), "ocn=A", "cnam=A");
	for (unsigned i = 0; i < 2; i++) {
		numbers_begin(&walk, image_candidate(f->image), &selection);
		assert_false(numbers_find_next(&walk, &name));
		assert_int_equal(walk.n_read, 1);
		put(f, entry("1201555", "B"), "ocn=B", "x-a=1");
		assert_string_equal(found(f, selection), "1201555*");
		put_node(f, entry("1201555", "B"), (struct node){ 0 });
	}
}

static bool
has_cnam(void *arg, struct blob rrsets, const char *holder)
{
	struct blob cnam;

	(void)arg;
	(void)holder;
	return attribute_in(rrsets, ATTRIBUTE_CNAM, &cnam);
}

/* An entry that passes the sieve marks what it may serve, its own prefix too. */
TEST(numbers_walk__entry_passes_the_sieve__marks_its_numbers, FIXTURE)
{
	static struct sieve sieve = { .test = has_cnam };
	static const char *const numbers[] = { "122", "123", "1234567", "124", "1245", "1246" };

	for (unsigned i = 0; i < 6; i++)
		put(f, number(numbers[i]), "ocn=A", "locality=X");
	put(f, entry("123", "A"), "ocn=A", "cnam=A");
	put(f, entry("1245", "A"), "ocn=A", "cnam=A");
	put(f, entry("12", "B"), "ocn=B", "cnam=B");
	const struct selection selection = { .holder = "A", .has_entries = true, .sieve = &sieve };
	assert_string_equal(found(f, selection), "123 123* 1234567 1245 1245*");
	arena_fini(&sieve.arena);
}

/* --- IXFR */

/* An entry above a whole country changes only its carrier's names, and the diff
 * does not visit those of the others. */
TEST(rewind__entry_above_other_carriers__skips_their_names, FIXTURE)
{
	struct rewind_name name;
	unsigned n_names = 0;
	char digits[16];

	for (unsigned i = 0; i < 5000; i++) {
		snprintf(digits, sizeof digits, "12015%02u%04u", i % 50, i);
		put(f, number(digits), "ocn=A", "locality=X");
	}
	put(f, block("1302555"), "ocn=B", "locality=X");
	put(f, number("13025550100"), "ocn=A", "locality=X");
	const struct name_change change = put(f, entry("1", "B"), "ocn=B", "cnam=B");
	struct rewind *rewind = rewind_create(image_candidate(f->image), REGION);
	assert_int_equal(rewind_change(rewind, &change), OK);
	enum rewind_result result;
	while ((result = rewind_next(rewind, &f->arena, &name)) == REWIND_FOUND)
		n_names++;
	assert_int_equal(result, REWIND_END); /* without a pause */
	/* the entry, the block, and three prefixes with their '*' above the port */
	assert_int_equal(n_names, 8);
	rewind_destroy(rewind);
}

TEST_MAIN(NULL, NULL)

/*
 * zone/tally: after any changes, the tallies equal a count of the names that
 * compares each of them with all others.
 */
#include "unit/zone/zone.h"

#include "zone/tally.h"
#include "zone/walk.h"
#include "unit/random.h"

#include <stdlib.h>

enum {
	REGION = 1 << 20,
	DEPTH = 5, /* digits, each 0 or 1 */
	SEEDS = 40,
	SLOTS = 40,
	NAMES_MAX = 3 << (DEPTH + 1),
};

/* A name of the model. Along a prefix, names apply in the order of `rank`. */
struct fact {
	enum name_kind kind;
	struct tn tn;
	unsigned rank;
	char holder; /* 'A', 'B'; 'a'ging, 'r'eserved, 'l'ocation only */
	bool is_counted;
	bool is_origin_a;
};

struct model {
	struct fact facts[NAMES_MAX];
};

static struct tn
tn_at(unsigned index)
{
	struct tn tn = { 0 };

	if (index > 1) {
		tn = tn_at(index / 2);
		assert_true(tn_push(&tn, index % 2));
	}
	return tn;
}

static struct node
random_node(struct fact *fact, struct random *random, struct arena *arena)
{
	static const char *const texts[] = { "ocn=A", "ocn=B", "aging-until=2027-01-01",
		"reserved=x", "locality=X" };
	const unsigned which = random_below(random, 5);
	const unsigned n = tn_count(fact->tn);
	struct numbering numbering = { .kind = NUMBERING_ASSIGNMENT };
	struct record records[2] = { record_txt(arena, texts[which]) };

	fact->holder = "ABarl"[which];
	fact->rank = 4 * n + (fact->kind == NAME_POOL ? 0 : 2);
	fact->is_counted = fact->kind != NAME_BLOCK || fact->holder != 'l';
	if (fact->kind == NAME_POOL || fact->holder == 'l')
		return node_of(arena, records, 1);
	fact->is_origin_a = random_below(random, 2) == 0;
	numbering.origin = blob_of_text(fact->is_origin_a ? "A" : "");
	if (fact->kind == NAME_BLOCK) {
		numbering.kind = NUMBERING_ALLOCATION;
		numbering.digits.min = n + random_below(random, 2);
		numbering.digits.max = DEPTH + 1;
		fact->rank = 4 * n + (numbering.digits.min == n ? 1 : 3);
	}
	if (random_below(random, 6) == 0) {
		numbering = (struct numbering){ .kind = NUMBERING_EXTENSION };
		fact->is_counted = false;
	}
	records[1] = record_numbering(arena, numbering);
	return node_of(arena, records, 2);
}

static enum status
change(struct image *image, struct model *model, struct random *random)
{
	static const enum name_kind kinds[] = { NAME_POOL, NAME_BLOCK, NAME_NUMBER };
	const unsigned index = 2 + random_below(random, (2 << DEPTH) - 2);
	const unsigned kind = random_below(random, 3);
	struct fact *fact = &model->facts[3 * index + kind];
	struct node before = { 0 };
	struct node after = { 0 };
	struct arena arena;

	arena_init(&arena);
	*fact = (struct fact){ .kind = kinds[kind], .tn = tn_at(index) };
	struct owner owner = numbers_owner(fact->tn, fact->kind == NAME_BLOCK);
	if (fact->kind == NAME_POOL)
		owner = pool_owner(fact->tn);
	if (random_below(random, 4) <= kind)
		after = random_node(fact, random, &arena);
	image_get(image_candidate(image), owner_blob(&owner), &arena, &before);
	const struct name_change one = change_of(&arena, owner_blob(&owner), &before, &after);
	const enum status status = image_apply(image, &one);
	arena_fini(&arena);
	return status;
}

/* The last name of one of two kinds that applies before a name. */
static const struct fact *
around(const struct model *model, const struct fact *name, enum name_kind a, enum name_kind b)
{
	const struct fact *found = NULL;

	for (const struct fact *at = model->facts; at < model->facts + NAMES_MAX; at++) {
		if (at->is_counted && (at->kind == a || at->kind == b) && at->rank < name->rank &&
		    tn_is_prefix(at->tn, name->tn) && (found == NULL || found->rank < at->rank))
			found = at;
	}
	return found;
}

static void
count_slowly(struct pool_tally *ranges, struct tally carriers[2], const struct model *model,
    const struct fact *number)
{
	const struct fact *range = around(model, number, NAME_POOL, NAME_BLOCK);
	const struct fact *block = around(model, number, NAME_BLOCK, NAME_BLOCK);
	const struct fact *cover = number;
	struct pool_tally *tally = &ranges[range ? range - model->facts : 0];
	const unsigned n = tn_count(number->tn);
	bool is_ported = number->holder != 'A' || !number->is_origin_a;

	if (block != NULL && block->holder <= 'B')
		is_ported = number->holder != block->holder;
	if (number->holder <= 'B') {
		tally->numbers.n_assigned++;
		tally->numbers.n_ported += is_ported;
		carriers[number->holder - 'A'].n_assigned++;
		carriers[number->holder - 'A'].n_ported += is_ported;
	}
	tally->numbers.n_aging += number->holder == 'a';
	tally->numbers.n_reserved += number->holder == 'r';
	do
		cover = around(model, cover, NAME_NUMBER, NAME_NUMBER);
	while (cover != NULL && cover->holder == 'l' && block != NULL);
	if (range == NULL || (cover != NULL && cover->rank > range->rank))
		return;
	if (number->holder != 'l') {
		tally->numbers.space += numbering_space(n);
		tally->n_of_length[n] += range->kind == NAME_POOL;
	} else if (block == NULL) {
		tally->authority_space += numbering_space(n);
	}
}

static void
add_carrier(void *arg, const char *ocn, const struct tally *tally)
{
	struct tally *carriers = arg;

	carriers[ocn[0] - 'A'].n_assigned += tally->n_assigned;
	carriers[ocn[0] - 'A'].n_ported += tally->n_ported;
}

static void
assert_tallies(const struct image_version *version, const struct model *model)
{
	struct pool_tally ranges[NAMES_MAX] = { 0 };
	struct tally carriers[3][2] = { 0 };
	struct tally_range range = { .is_block = false };
	unsigned n_ranges = 0;

	for (size_t i = 0; i < NAMES_MAX; i++) {
		const struct fact *fact = &model->facts[i];
		if (fact->is_counted && fact->kind == NAME_NUMBER)
			count_slowly(ranges, carriers[0], model, fact);
		else
			n_ranges += fact->is_counted;
	}
	for (; tally_next(version, &range); n_ranges--) {
		unsigned index = 1;
		for (unsigned i = 0; i < tn_count(range.prefix); i++)
			index = 2 * index + tn_digit(range.prefix, i);
		index = 3 * index + range.is_block;
		assert_true(model->facts[index].is_counted);
		range.tally.numbers.generation = 0;
		assert_memory_equal(&range.tally, &ranges[index], sizeof range.tally);
	}
	assert_int_equal(n_ranges, 0);
	tally_carriers(version, tn_at(1), add_carrier, carriers[1]);
	tally_carriers(version, tn_at(2), add_carrier, carriers[2]);
	tally_carriers(version, tn_at(3), add_carrier, carriers[2]);
	assert_memory_equal(carriers[0], carriers[1], sizeof carriers[0]);
	assert_memory_equal(carriers[0], carriers[2], sizeof carriers[0]);
}

/* @return how many slots did not fit. */
static unsigned
play(unsigned seed, size_t region_len)
{
	void *region = malloc(region_len);
	struct random random = random_make(seed);
	struct model model = { 0 };
	struct image *image;
	unsigned n_full = 0;

	assert_int_equal(image_create(&image, region, region_len), OK);
	tally_enable(image);
	for (unsigned slot = 1; slot <= SLOTS; slot++) {
		struct model next = model;
		enum status status = OK;
		image_begin(image);
		for (unsigned i = 0; i < 8 && status == OK; i++)
			status = change(image, &next, &random);
		assert_true(status == OK || status == ERR_FULL);
		n_full += status == ERR_FULL;
		assert_tallies(image_current(image), &model);
		if (status != OK || random_below(&random, 5) == 0) {
			image_abort(image);
		} else {
			(void)image_commit(image, slot, slot);
			model = next;
		}
		image_release(image, slot);
		assert_valid(image, image_current(image));
	}
	image_destroy(image);
	free(region);
	return n_full;
}

/* Rule: a version's tallies are exact, whatever its candidate does. */
TEST(tally__random_changes__equals_slow_count)
{
	for (unsigned seed = 1; seed <= SEEDS; seed++)
		assert_int_equal(play(seed, REGION), 0);
}

/* Rule: a change whose tallies do not fit fails, and leaks nothing. */
TEST(tally__region_full__change_refused)
{
	unsigned n_full = 0;

	for (unsigned seed = 1; seed <= SEEDS; seed++)
		n_full += play(seed, 12000 + 320 * seed);
	assert_in_range(n_full, SEEDS, SEEDS * (SLOTS - 5));
}

TEST_MAIN(NULL, NULL)

/*
 * zone/chain: canonical order (RFC 4034 6.1), compared with a sorted list.
 */
#include "unit/unit.h"

#include "dns/rdata.h"
#include "zone/chain.h"
#include "unit/blob.h"
#include "unit/random.h"

#include <stdlib.h>

enum { ZONES = 400, NAMES_MAX = 40, REGION = 1 << 20 };

/* A name as a message has it below the apex, and as the image has it. */
struct name {
	struct owner plain;
	struct owner owner;
	bool is_cut;
};

static struct dname apex;
static struct name names[NAMES_MAX];
static size_t n_names;

/* The order of RFC 4034 6.1: label by label, from the apex outwards. */
static int
compare(const void *left, const void *right)
{
	const struct owner *a = left;
	const struct owner *b = right;

	for (size_t at = 0; at < a->len && at < b->len; at += 1u + a->bytes[at]) {
		const struct blob x = { a->bytes + at + 1, a->bytes[at] };
		const struct blob y = { b->bytes + at + 1, b->bytes[at] };
		if (!blob_equal(x, y))
			return blob_compare(x, y);
	}
	return a->len - b->len;
}

static struct name
random_name(struct random *random, struct blob alphabet, unsigned depth)
{
	struct name name = { .is_cut = random_below(random, 8) == 0 };
	uint8_t label[3];

	for (unsigned n = 1 + random_below(random, depth); n > 0; n--) {
		size_t len = random_below(random, depth) < 3 ? 1 + random_below(random, 3) : 1;
		for (size_t i = 0; i < len; i++)
			label[i] = alphabet.data[random_below(random, (uint32_t)alphabet.len)];
		/* directly below the apex, this label belongs to the apex's digits */
		if (name.plain.len == 0 && random_below(random, 10) == 0)
			assert_int_equal(owner_push(&name.plain, "_route", 6), OK);
		assert_int_equal(owner_push(&name.plain, label, len), OK);
	}
	name.owner = name.plain;
	name.owner.len = (uint8_t)owner_add_digits(name.owner.bytes, name.owner.len, &apex);
	name.is_cut = name.is_cut && chain_may_occlude(owner_blob(&name.plain));
	return name;
}

static bool
is_occluded(const struct name *name)
{
	for (size_t i = 0; i < n_names; i++) {
		if (names[i].is_cut && names[i].plain.len < name->plain.len &&
		    owner_is_at_or_below(owner_blob(&name->plain), owner_blob(&names[i].plain)))
			return true;
	}
	return false;
}

static void
check_name(const struct image_version *version, const struct name *name, bool is_cut)
{
	const struct blob owner = owner_blob(&name->owner);
	struct blob previous = { .data = NULL };
	struct blob next = { .data = NULL };
	struct owner found;

	assert_int_equal(chain_is_occluded(version, owner), is_occluded(name));
	if (is_occluded(name))
		return;
	for (size_t i = 0; i < n_names; i++) {
		const struct blob other = owner_blob(&names[i].owner);
		int order = compare(&names[i], name);
		assert_int_equal(chain_compare(&apex, other, owner) < 0, order < 0);
		if (order < 0 && !is_occluded(&names[i]))
			previous = other;
		if (order > 0 && !is_occluded(&names[i]) && next.len == 0)
			next = other;
	}
	chain_previous(version, &apex, owner, &found);
	assert_true(blob_equal(owner_blob(&found), previous));
	chain_next(version, &apex, owner, is_cut, &found);
	assert_true(blob_equal(owner_blob(&found), next));
}

static void
load(struct image *image, struct arena *arena, const struct name *name)
{
	/* A block with NS passes nothing on: test_derived.c has derived
	 * names. */
	const bool has_ns = name->is_cut || !chain_may_occlude(owner_blob(&name->owner));
	const struct record record = { has_ns ? TYPE_NS : TYPE_TXT, 60, BLOB("\0") };
	struct node node = { 0 };

	assert_int_equal(rrsets_build(arena, &node.rrsets, &record, 1), OK);
	if (image_load(image, owner_blob(&name->owner), &node) == OK)
		names[n_names++] = *name;
}

static void
check_zones(void)
{
	const struct blob alphabets[] = { BLOB("01"), BLOB("0*a"), BLOB("019_-"), BLOB("\0\377*5"),
		BLOB("7") };
	void *region = calloc(1, REGION);
	struct image *image;
	struct arena arena;

	for (unsigned seed = 1; seed <= ZONES; seed++) {
		struct random random = random_make(seed);
		const struct blob alphabet = alphabets[seed % 5];
		/* digits after the 15th are in a trie */
		unsigned depth = alphabet.len < 3 && seed % 2 == 0 ? 30 : 4;
		arena_init(&arena);
		assert_int_equal(image_create(&image, region, REGION), OK);
		image_begin(image);
		n_names = 0;
		for (unsigned n = random_below(&random, NAMES_MAX); n > 0; n--) {
			const struct name name = random_name(&random, alphabet, depth);
			load(image, &arena, &name);
		}
		const struct image_version *version = image_commit(image, 1, 1);
		qsort(names, n_names, sizeof *names, compare);
		for (size_t i = 0; i < n_names; i++)
			check_name(version, &names[i], names[i].is_cut);
		for (unsigned n = 0; n < 20; n++) {
			const struct name name = random_name(&random, alphabet, depth);
			check_name(version, &name, chain_is_cut(version, owner_blob(&name.owner)));
		}
		image_destroy(image);
		arena_fini(&arena);
		memset(region, 0, REGION);
	}
	free(region);
}

/* Rule: the names before and after any name are those of a sorted list without
 * the names below cuts. */
TEST(chain__random_zones__as_a_sorted_list)
{
	assert_int_equal(dname_parse(&apex, "example.", 8, NULL), OK);
	check_zones();
}

/* Rule: the digits that stand in the apex do not count. */
TEST(chain__zone_with_prefix__as_a_sorted_list)
{
	assert_int_equal(dname_parse(&apex, "1.0.example.", 12, NULL), OK);
	assert_int_equal(apex_set_digits(&apex, "01"), OK);
	check_zones();
}

TEST_MAIN(NULL, NULL)

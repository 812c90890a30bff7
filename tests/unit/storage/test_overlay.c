/*
 * storage/overlay: the private names that a candidate state has read or
 * changed.
 */
#include "unit/unit.h"

#include "storage/overlay.h"

static struct blob
name(char *text, int i)
{
	int len = snprintf(text, 16, "%06d", i);

	return (struct blob){ .data = (const uint8_t *)text, .len = (size_t)len };
}

/* Rule: a name has the node that was put last; others are absent. */
TEST(overlay_put__many_names_twice__last_counts)
{
	struct overlay overlay = { 0 };
	struct arena arena;
	char text[16], data[16];
	struct node node;

	arena_init(&arena);
	for (int round = 0; round < 2; round++) {
		for (int i = 0; i < 1000; i++) {
			int len = snprintf(data, sizeof data, "%d.%d", round, i);
			node = (struct node){ .rrsets = { (const uint8_t *)data, (size_t)len } };
			overlay_put(&overlay, &arena, name(text, i), &node);
		}
	}
	for (int i = 0; i < 1000; i++) {
		snprintf(data, sizeof data, "1.%d", i);
		assert_true(overlay_get(&overlay, name(text, i), &node));
		assert_int_equal(node.rrsets.len, strlen(data));
		assert_memory_equal(node.rrsets.data, data, strlen(data));
	}
	assert_false(overlay_get(&overlay, name(text, 1000), &node));
	assert_int_equal(overlay.n, 1000);
	arena_fini(&arena);
}

struct visits {
	struct overlay *overlay;
	struct arena *arena;
	int n_given;
	int n_kept;
};

/* Read ten other names for each. */
static enum status
visit(void *arg, struct blob owner)
{
	struct visits *visits = arg;
	const struct node node = { 0 };
	char text[16];

	assert_int_equal(owner.data[0], 1);
	visits->n_given++;
	for (int i = 0; i < 10; i++)
		overlay_cache(visits->overlay, visits->arena, name(text, visits->n_kept++), &node);
	return OK;
}

/* Rule: a walk gives all changed names, and none that was only read, even
 * during the walk. */
TEST(overlay_walk__read_meanwhile__changed_ones)
{
	struct overlay overlay = { 0 };
	struct arena arena;
	struct visits visits = { .overlay = &overlay, .arena = &arena };
	const struct node node = { 0 };

	arena_init(&arena);
	for (int i = 0; i < 100; i++) {
		uint8_t owner[2] = { 1, (uint8_t)i };
		overlay_put(&overlay, &arena, (struct blob){ owner, sizeof owner }, &node);
	}
	assert_int_equal(overlay_walk(&overlay, (struct blob){ 0 }, visit, &visits), OK);
	assert_int_equal(visits.n_given, 100);
	assert_int_equal(overlay.n, 1100);
	arena_fini(&arena);
}

/* Rule: an empty overlay has no name. */
TEST(overlay_get__empty__false)
{
	struct overlay overlay = { 0 };
	struct node node;
	char text[16];

	assert_false(overlay_get(&overlay, name(text, 1), &node));
}

TEST_MAIN(NULL, NULL)

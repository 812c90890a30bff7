/*
 * base/list_sort
 */
#include "unit/unit.h"

#include "base/list_sort.h"

#include <stddef.h>

struct item {
	int key;
	int position; /* in the input */
	struct item *next;
};

static int
compare_keys(const void *a, const void *b)
{
	return ((const struct item *)a)->key - ((const struct item *)b)->key;
}

/* Rule: every item is there once, keys ascend, and items with equal keys keep
 * their order. */
TEST(list_sort__any_length__sorted_and_stable)
{
	static struct item items[1000];
	unsigned draw = 1;

	for (int n = 0; n <= 1000; n = n * 3 / 2 + 1) {
		struct item *first = n == 0 ? NULL : items;
		for (int i = 0; i < n; i++) {
			draw = draw * 1103515245 + 12345;
			items[i] = (struct item){ .key = (int)(draw >> 16) % 50,
				.position = i,
				.next = i + 1 < n ? &items[i + 1] : NULL };
		}
		const struct item *item =
		    list_sort(first, offsetof(struct item, next), compare_keys);
		int count = 0;
		for (; item != NULL; item = item->next, count++) {
			const struct item *next = item->next;
			if (next == NULL)
				continue;
			assert_true(item->key < next->key ||
			    (item->key == next->key && item->position < next->position));
		}
		assert_int_equal(count, n);
	}
}

/* Rule: items may come one by one, whatever their links hold. */
TEST(list_sorter_add__stale_links__sorted_and_stable)
{
	struct item items[7];
	static const int sorted[] = { 2, 5, 1, 4, 0, 3, 6 };
	struct list_sorter sorter = { .next = offsetof(struct item, next),
		.compare = compare_keys };

	assert_null(list_sorter_end(&(struct list_sorter){ .next = sorter.next }));
	for (int i = 0; i < 7; i++) {
		items[i] = (struct item){ .key = -(i % 3), .next = items };
		list_sorter_add(&sorter, &items[i]);
	}
	const struct item *item = list_sorter_end(&sorter);
	for (int i = 0; i < 7; i++, item = item->next)
		assert_ptr_equal(item, &items[sorted[i]]);
	assert_null(item);
}

TEST_MAIN(NULL, NULL)

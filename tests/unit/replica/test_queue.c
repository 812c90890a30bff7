/*
 * queue: submissions stay in the order in which they came.
 */
#include "unit/unit.h"

#include "replica/submission.h"

enum { N = 5 };

static struct submission all[N];

static struct queue
filled(unsigned first, unsigned n)
{
	struct queue queue = { .first = NULL };

	for (unsigned i = first; i < first + n; i++) {
		all[i].tag = i + 1;
		queue_append(&queue, &all[i]);
	}
	return queue;
}

/* Take all out and compare their tags. */
static void
assert_tags(struct queue *queue, const char *tags)
{
	assert_int_equal(queue->n, strlen(tags));
	for (; *tags != '\0'; tags++)
		assert_int_equal(queue_pop(queue)->tag, *tags - '0');
	assert_null(queue_pop(queue));
	assert_int_equal(queue->n, 0);
}

/* Rule: requests that come back are older, so they go first. */
TEST(queue_push_all__two__older_in_front)
{
	struct queue newer = filled(3, 2);
	struct queue older = filled(0, 3);

	queue_push_all(&newer, &older);
	assert_null(older.first);
	assert_tags(&newer, "12345");
	older = filled(0, 3);
	queue_push_all(&newer, &older);
	queue_append(&newer, &all[4]);
	assert_tags(&newer, "1235");
}

/* Rule: a request can be removed anywhere, and the others stay in order. */
TEST(queue_remove_tag__each_position__others_in_order)
{
	static const char *const remaining[] = { "234", "134", "124", "123" };

	for (unsigned i = 0; i < 4; i++) {
		struct queue queue = filled(0, 4);
		assert_null(queue_remove_tag(&queue, 9));
		assert_ptr_equal(queue_remove_tag(&queue, i + 1), &all[i]);
		assert_int_equal(queue.n, 3);
		queue_append(&queue, &all[4]);
		char rest[8];
		snprintf(rest, sizeof rest, "%s5", remaining[i]);
		assert_tags(&queue, rest);
	}
}

TEST(queue_push__popped__first_again)
{
	struct queue queue = filled(0, 1);

	struct submission *popped = queue_pop(&queue);
	queue_push(&queue, popped);
	queue_append(&queue, &all[1]);
	all[1].tag = 2;
	assert_tags(&queue, "12");
}

TEST_MAIN(NULL, NULL)

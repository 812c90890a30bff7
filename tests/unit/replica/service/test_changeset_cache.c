/*
 * service/changeset_cache: the changesets of the newest slots.
 */
#include "unit/unit.h"

#include "replica/service/changeset_cache.h"

#include <stdlib.h>

static struct changeset_cache *cache;
static struct arena arena;

static int
setup(void **state)
{
	(void)state;
	cache = changeset_cache_create();
	arena_init(&arena);
	return 0;
}

static int
teardown(void **state)
{
	(void)state;
	changeset_cache_destroy(cache);
	arena_fini(&arena);
	return 0;
}

static void
put(uint64_t slot, uint32_t serial, size_t len)
{
	uint8_t *bytes = calloc(1, len);

	assert_non_null(bytes);
	bytes[0] = (uint8_t)slot;
	changeset_cache_put(cache, slot, serial, (struct blob){ bytes, len });
	free(bytes);
}

/* Tell whether the oldest changeset in the cache is that of slot. */
static bool
begins_at(uint64_t slot)
{
	struct blob value;

	return !changeset_cache_read(cache, slot - 1, &arena, &value) &&
	    changeset_cache_read(cache, slot, &arena, &value);
}

/* Rule: a changeset is found by its slot. A serial finds the last slot that had
 * it. */
static void
changeset_cache_read__put__found(void **state)
{
	struct blob value;
	uint64_t slot = 0;

	(void)state;
	assert_false(changeset_cache_read(cache, 1, &arena, &value));
	put(7, 100, 10);
	put(8, 101, 11);
	put(9, 101, 12); /* no public change: same serial */
	assert_true(begins_at(7));
	assert_true(changeset_cache_read(cache, 8, &arena, &value));
	assert_int_equal(value.len, 11);
	assert_int_equal(value.data[0], 8);
	assert_false(changeset_cache_read(cache, 6, &arena, &value));
	assert_false(changeset_cache_read(cache, 10, &arena, &value));
	assert_true(changeset_cache_slot_of(cache, 101, &slot));
	assert_int_equal(slot, 9);
	assert_false(changeset_cache_slot_of(cache, 99, &slot));
}

/* Rule: the cache is bounded in number and bytes, but always has the newest. */
static void
changeset_cache_put__too_many__oldest_go(void **state)
{
	(void)state;
	for (uint64_t slot = 1; slot <= CHANGESET_CACHE_SLOTS + 5; slot++)
		put(slot, (uint32_t)slot, 1);
	assert_true(begins_at(6));
	put(CHANGESET_CACHE_SLOTS + 6, 1, CHANGESET_CACHE_BYTES - 10);
	assert_true(begins_at(CHANGESET_CACHE_SLOTS - 4));
	put(CHANGESET_CACHE_SLOTS + 7, 1, CHANGESET_CACHE_BYTES + 1);
	assert_true(begins_at(CHANGESET_CACHE_SLOTS + 7));
}

/* Rule: a gap empties the cache. It occurs when the state was fetched from
 * another registrar. */
static void
changeset_cache_put__gap__begins_again(void **state)
{
	struct blob value;

	(void)state;
	put(1, 1, 1);
	put(50, 9, 1);
	assert_true(begins_at(50));
	assert_false(changeset_cache_read(cache, 1, &arena, &value));
}

#define CASE(f) cmocka_unit_test_setup_teardown(f, setup, teardown)

int
main(void)
{
	const struct CMUnitTest tests[] = {
		CASE(changeset_cache_read__put__found),
		CASE(changeset_cache_put__too_many__oldest_go),
		CASE(changeset_cache_put__gap__begins_again),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}

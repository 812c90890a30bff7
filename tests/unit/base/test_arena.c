/*
 * base/arena: region memory.
 */
#include "unit/unit.h"

#include "base/arena.h"

/* Rule: every allocation is zeroed, aligned and apart from the others. */
TEST(arena_alloc__many_sizes__apart_and_zero)
{
	struct arena arena;
	uint8_t *last = NULL;

	arena_init(&arena);
	for (size_t len = 1; len < 3000; len += 7) {
		uint8_t *p = arena_alloc(&arena, len);
		assert_int_equal((uintptr_t)p % _Alignof(max_align_t), 0);
		for (size_t i = 0; i < len; i++)
			assert_int_equal(p[i], 0);
		memset(p, 0xff, len);
		assert_true(p != last);
		last = p;
	}
	arena_fini(&arena);
}

/* Rule: memory after a reset is zeroed again. */
TEST(arena_reset__used_memory__zero_again)
{
	struct arena arena;

	arena_init(&arena);
	memset(arena_alloc(&arena, 100), 0xff, 100);
	arena_reset(&arena);
	assert_int_equal(arena.total, 0);
	const uint8_t *p = arena_alloc(&arena, 100);
	for (size_t i = 0; i < 100; i++)
		assert_int_equal(p[i], 0);
	arena_fini(&arena);
}

/* Rule: one allocation may be larger than any chunk. */
TEST(arena_alloc__larger_than_chunk__whole)
{
	static const uint8_t zeros[10];
	const size_t len = 5u << 20;
	struct arena arena;

	arena_init(&arena);
	uint8_t *large = arena_alloc(&arena, len);
	memset(arena_alloc(&arena, 10), 1, 10);
	assert_true(large[0] == 0 && memcmp(large, large + 1, len - 1) == 0);
	memset(large, 1, len);
	arena_reset(&arena);
	assert_memory_equal(arena_alloc(&arena, sizeof zeros), zeros, sizeof zeros);
	arena_fini(&arena);
}

int __asan_address_is_poisoned(const volatile void *address) __attribute__((weak));

/* Rule: a rewind releases only what came after its mark, children included. */
TEST(arena_rewind__later_allocations__released)
{
	struct arena arena;

	arena_init(&arena);
	struct arena *older = arena_create_child(&arena);
	const char *kept = arena_copy(older, "kept", 5);
	const struct arena_mark mark = arena_mark(&arena);
	const void *first = arena_alloc(&arena, 100);
	(void)arena_alloc(arena_create_child(&arena), 100);
	(void)arena_alloc(&arena, 5u << 20);
	arena_rewind(&arena, &mark);
	assert_int_equal(arena.total, mark.arena.total);
	assert_ptr_equal(arena.children, older);
	assert_string_equal(kept, "kept");
	assert_ptr_equal(arena_alloc(&arena, 100), first);
	arena_reset(&arena);
	assert_null(arena.children);
	arena_fini(&arena);
}

TEST(arena_grow__appending__keeps_the_items_and_rarely_moves)
{
	struct arena arena;
	size_t *items = NULL;
	size_t cap = 0;
	unsigned n_moves = 0;

	arena_init(&arena);
	for (size_t n = 0; n < 1024; n++) {
		size_t *before = items;
		items = arena_grow(&arena, items, &cap, n + 1, sizeof *items);
		n_moves += items != before;
		items[n] = n;
	}
	for (size_t n = 0; n < 1024; n++)
		assert_int_equal(items[n], n);
	assert_int_equal(n_moves, 11);
	arena_fini(&arena);
}

/* Rule: AddressSanitizer sees the byte after an allocation, and a use after a reset. */
TEST(arena_alloc__with_asan__only_its_bytes_are_valid)
{
	struct arena arena;

	if (__asan_address_is_poisoned == NULL)
		SKIP_TEST("needs AddressSanitizer");
	arena_init(&arena);
	for (size_t len = 1; len <= 32; len++) {
		const uint8_t *bytes = arena_alloc(&arena, len);
		(void)arena_alloc(&arena, len);
		assert_false(__asan_address_is_poisoned(bytes + len - 1));
		assert_true(__asan_address_is_poisoned(bytes + len));
	}
	const uint8_t *stale = arena_alloc(&arena, 8);
	arena_reset(&arena);
	assert_true(__asan_address_is_poisoned(stale));
	arena_fini(&arena);
}

TEST_MAIN(NULL, NULL)

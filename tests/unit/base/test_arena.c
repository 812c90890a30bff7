/*
 * base/arena: region memory.
 */
#include "unit/unit.h"

#include "base/arena.h"

/* Rule: every allocation is zeroed, aligned and apart from the others. */
static void
arena_alloc__many_sizes__apart_and_zero(void **state)
{
	struct arena arena;
	uint8_t *last = NULL;

	(void)state;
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
static void
arena_reset__used_memory__zero_again(void **state)
{
	struct arena arena;

	(void)state;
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
static void
arena_alloc__larger_than_chunk__whole(void **state)
{
	struct arena arena;

	(void)state;
	arena_init(&arena);
	memset(arena_alloc(&arena, 5u << 20), 1, 5u << 20);
	arena_reset(&arena);
	memset(arena_alloc(&arena, 10), 1, 10);
	arena_fini(&arena);
}

int __asan_address_is_poisoned(const volatile void *address) __attribute__((weak));

/* Rule: a rewind releases only what came after its mark, children included. */
static void
arena_rewind__later_allocations__released(void **state)
{
	struct arena arena;

	(void)state;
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

/* Rule: AddressSanitizer sees the byte after an allocation, and a use after a reset. */
static void
arena_alloc__with_asan__only_its_bytes_are_valid(void **state)
{
	struct arena arena;

	(void)state;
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

static void
arena_grow__appending__keeps_the_items_and_rarely_moves(void **state)
{
	struct arena arena;
	size_t *items = NULL;
	size_t cap = 0;
	unsigned n_moves = 0;

	(void)state;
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

int
main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(arena_alloc__many_sizes__apart_and_zero),
		cmocka_unit_test(arena_reset__used_memory__zero_again),
		cmocka_unit_test(arena_alloc__larger_than_chunk__whole),
		cmocka_unit_test(arena_rewind__later_allocations__released),
		cmocka_unit_test(arena_grow__appending__keeps_the_items_and_rarely_moves),
		cmocka_unit_test(arena_alloc__with_asan__only_its_bytes_are_valid),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}

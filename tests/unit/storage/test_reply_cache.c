/*
 * storage/reply_cache: the tables that find repeated requests.
 */
#include "unit/unit.h"

#include "storage/reply_cache.h"

#include <string.h>

enum { NOW_S = 1000000 };

static struct reply_cache reply_cache;

static int
setup(void **state)
{
	(void)state;
	reply_cache_init(&reply_cache);
	reply_cache_advance(&reply_cache, NOW_S * UINT64_C(1000));
	return 0;
}

static int
teardown(void **state)
{
	(void)state;
	reply_cache_fini(&reply_cache);
	return 0;
}

#define FIXTURE setup, teardown

/* Cached reply number i of a second. */
static struct cached_reply
make(uint32_t i, uint64_t second)
{
	struct cached_reply cached_reply = { .time_signed_s = second,

		.error_code = (uint16_t)(i % 17) };

	for (size_t k = 0; k < HASH_LEN; k += 4) {
		uint32_t word = (i + 1) * 2654435761u + (uint32_t)k;
		memcpy(cached_reply.id.bytes + k, &word, sizeof word);
	}
	return cached_reply;
}

static bool
has(uint32_t i, uint64_t second, uint64_t slot)
{
	struct cached_reply wanted = make(i, second);
	struct cached_reply found;
	uint64_t at = 0;

	if (!reply_cache_find(&reply_cache, &wanted, &found, &at))
		return false;
	assert_int_equal(found.rcode, error_code_rcode(i % 17));
	assert_int_equal(found.error_code, i % 17);
	assert_int_equal(at, slot);
	return true;
}

static void
add(uint32_t i, uint64_t second, uint64_t slot)
{
	struct cached_reply cached_reply = make(i, second);

	reply_cache_add(&reply_cache, &cached_reply, NULL, slot);
}

/* Rule: a cached reply is found with its result and slot; nothing else is
 * found. */
TEST(reply_cache_find__many__each_found, FIXTURE)
{
	enum { N = 20000 };

	for (uint32_t i = 0; i < N; i++)
		add(i, NOW_S - i % 7, 500 + i / 100);
	assert_int_equal(reply_cache.n, N);
	for (uint32_t i = 0; i < N; i++) {
		assert_true(has(i, NOW_S - i % 7, 500 + i / 100));
		assert_false(has(i + N, NOW_S - i % 7, 0));
		assert_false(has(i, NOW_S - 8, 0));
	}
}

/* Rule: a cached reply is kept until 360 s of slot time after the time signed,
 * whatever the fudge. */
TEST(reply_cache_advance__360_s_later__forgotten, FIXTURE)
{
	add(1, NOW_S - 300, 5);
	add(2, NOW_S + 300, 5);
	reply_cache_advance(&reply_cache, (NOW_S + 60) * UINT64_C(1000));
	assert_true(has(1, NOW_S - 300, 5));
	reply_cache_advance(&reply_cache, (NOW_S + 61) * UINT64_C(1000));
	assert_false(has(1, NOW_S - 300, 5));
	reply_cache_advance(&reply_cache, (NOW_S + 660) * UINT64_C(1000));
	assert_true(has(2, NOW_S + 300, 5));
	reply_cache_advance(&reply_cache, (NOW_S + 661) * UINT64_C(1000));
	assert_false(has(2, NOW_S + 300, 5));
	assert_int_equal(reply_cache.n, 0);
	assert_int_equal(reply_cache.bytes, 0);
}

/* Rule: an idempotent request is found for an hour by the start of its id, and
 * the original's time and fingerprint are returned. */
TEST(reply_cache_find__idempotent__for_an_hour, FIXTURE)
{
	struct cached_reply first = make(1, NOW_S - FUDGE_MAX_S);
	struct cached_reply repeat = make(1, NOW_S + 3600);
	struct cached_reply found;
	uint64_t slot = 0;

	first.is_idempotent = repeat.is_idempotent = true;
	repeat.id.bytes[REPLY_CACHE_KEY_LEN] ^= 1;
	reply_cache_add(&reply_cache, &first, NULL, 5);
	assert_false(has(1, first.time_signed_s, 0));
	reply_cache_advance(&reply_cache, (NOW_S + 3600) * UINT64_C(1000));
	assert_true(reply_cache_find(&reply_cache, &repeat, &found, &slot));
	assert_int_equal(slot, 5);
	assert_int_equal(found.time_signed_s, first.time_signed_s);
	assert_memory_equal(found.id.bytes, first.id.bytes, 12);
	reply_cache_advance(&reply_cache, (NOW_S + 3700) * UINT64_C(1000));
	assert_false(reply_cache_find(&reply_cache, &repeat, &found, &slot));
	assert_int_equal(reply_cache.bytes, 0);
}

/* Rule: a small step back is ignored; a jump ahead forgets everything; after a
 * jump back, cached replies are kept again, and the gap is known. */
TEST(reply_cache_advance__jumps__consistent, FIXTURE)
{
	add(1, NOW_S, 5);
	reply_cache_advance(&reply_cache, (NOW_S - 60) * UINT64_C(1000));
	assert_int_equal(reply_cache.now_s, NOW_S);
	assert_true(has(1, NOW_S, 5));
	reply_cache_advance(&reply_cache, UINT64_C(1) << 50);
	assert_false(has(1, NOW_S, 5));
	assert_int_equal(reply_cache.bytes, 0);
	assert_false(reply_cache.has_gap);
	reply_cache_advance(&reply_cache, NOW_S * UINT64_C(1000));
	add(2, NOW_S, 6);
	assert_true(has(2, NOW_S, 6));
	assert_true(reply_cache.has_gap);
}

/* Rule: no cached reply is kept of a request that was not signed, or is too old
 * or too far ahead. */
TEST(reply_cache_add__outside_of_the_window__not_kept, FIXTURE)
{
	add(1, 0, 5);
	add(1, NOW_S - 361, 5);
	add(1, NOW_S + 301, 5);
	assert_int_equal(reply_cache.n, 0);
	add(1, NOW_S - 360, 5);
	add(1, NOW_S + 300, 5);
	assert_int_equal(reply_cache.n, 2);
}

/* Rule: when a batch is dropped, its cached replies go, and others stay. */
TEST(reply_cache_remove__half__other_half_stays, FIXTURE)
{
	enum { N = 3000 };

	for (uint32_t i = 0; i < N; i++)
		add(i, NOW_S, i);
	for (uint32_t i = 0; i < N; i += 2) {
		struct cached_reply cached_reply = make(i, NOW_S);
		reply_cache_remove(&reply_cache, &cached_reply);
		reply_cache_remove(&reply_cache, &cached_reply);
	}
	assert_int_equal(reply_cache.n, N / 2);
	for (uint32_t i = 0; i < N; i++)
		assert_int_equal(has(i, NOW_S, i), i % 2 == 1);
	/* they can be added again */
	for (uint32_t i = 0; i < N; i += 2)
		add(i, NOW_S, i);
	for (uint32_t i = 0; i < N; i++)
		assert_true(has(i, NOW_S, i));
}

/* Rule: at 20,000 requests a second of one carrier, a cached reply takes at
 * most 24 bytes once its second is over. */
TEST(reply_cache__20000_a_second__memory_bounded, FIXTURE)
{
	enum { SECONDS = 400, RATE = 20000 };
	const struct actor carrier = { .role = ROLE_CARRIER, .ocn = "1510" };
	uint32_t i = 0;

	SLOW_TEST();
	for (uint64_t s = 0; s < SECONDS; s++) {
		reply_cache_advance(&reply_cache, (NOW_S + s) * 1000);
		for (unsigned k = 0; k < RATE; k++) {
			struct cached_reply cached_reply = make(i++, NOW_S + s);
			reply_cache_add(&reply_cache, &cached_reply, &carrier, s);
		}
	}
	/* 361 seconds of them */
	assert_int_equal(reply_cache.n, 361 * RATE);
	assert_true(reply_cache.bytes <= reply_cache.n * 24);
	assert_true(reply_cache_has_space(&reply_cache, &carrier));
	print_message("%zu replies in %zu MB\n", reply_cache.n, reply_cache.bytes / 1000000);
	assert_true(has(i - 1, NOW_S + SECONDS - 1, SECONDS - 1));
	assert_true(has(i - 361 * RATE, NOW_S + SECONDS - 361, SECONDS - 361));
	assert_false(has(i - 361 * RATE - 1, NOW_S + SECONDS - 362, 0));
}

/* Rule: a carrier that signs 300 s ahead leaves cached replies for eleven
 * minutes. At 26,000 a second (scaled down by 1,000 here) they would fill the
 * tables; others still have space, and later this carrier has, too. */
TEST(reply_cache_has_space__one_ocn_floods__space_for_others, FIXTURE)
{
	enum { SECONDS = 700, RATE = 26 };
	const struct actor one = { .role = ROLE_CARRIER, .ocn = "5678" };
	const struct actor two = { .role = ROLE_CARRIER, .ocn = "1510" };
	const struct actor authority = { .role = ROLE_AUTHORITY };
	uint32_t i = 0;

	reply_cache.max = REPLY_CACHE_MAX / 1000;
	for (uint64_t s = 0; s < SECONDS; s++) {
		reply_cache_advance(&reply_cache, (NOW_S + s) * 1000);
		for (unsigned k = 0; k < RATE; k++) {
			struct cached_reply cached_reply = make(i++, NOW_S + s + 300);
			if (reply_cache_has_space(&reply_cache, &one))
				reply_cache_add(&reply_cache, &cached_reply, &one, s);
		}
		assert_true(reply_cache_has_space(&reply_cache, &two));
		assert_true(reply_cache_has_space(&reply_cache, &authority));
	}
	assert_in_range(reply_cache.n, reply_cache.max * 3 / 4, reply_cache.max * 4 / 5 + 1);
	/* removed and expired cached replies give their space back */
	while (reply_cache_has_space(&reply_cache, &one)) {
		struct cached_reply cached_reply = make(i++, NOW_S + SECONDS);
		reply_cache_add(&reply_cache, &cached_reply, &one, 1);
	}
	struct cached_reply last = make(i++, NOW_S + SECONDS);
	reply_cache_add(&reply_cache, &last, &one, 1);
	reply_cache_remove(&reply_cache, &last);
	reply_cache_advance(&reply_cache, (NOW_S + SECONDS + 10) * UINT64_C(1000));
	assert_true(reply_cache_has_space(&reply_cache, &one));
	reply_cache_advance(&reply_cache, (NOW_S + 2 * SECONDS) * UINT64_C(1000));
	assert_int_equal(reply_cache.n, 0);
	for (uint32_t k = 0; k < 1 << 16; k++)
		assert_int_equal(reply_cache.n_ocn[k], 0);
}

TEST_MAIN(NULL, NULL)

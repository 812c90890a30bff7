/* The list of sign-outs is bounded, yet forgets no session that could live. */
#include "unit/unit.h"

#include "model/sign_outs.h"

static const uint64_t start_ms = 1800000000000;

TEST(sign_outs_add__more_than_fit__none_comes_back)
{
	enum { N = 101, GAP_MS = 60000 };
	struct sign_outs list = { .n = 0 };
	const uint64_t now_ms = start_ms + N * GAP_MS;
	uint64_t ids[N];

	for (unsigned i = 0; i < N; i++) {
		ids[i] = session_id(start_ms + i * 37 % N * GAP_MS, i);
		if (i <= SIGN_OUTS_MAX)
			assert_false(sign_outs_has(&list, 1, ids[i]));
		sign_outs_add(&list, 1, ids[i], now_ms);
		for (unsigned k = 0; k <= i; k++)
			assert_true(sign_outs_has(&list, 1, ids[k]));
	}
	assert_false(sign_outs_has(&list, 1, session_id(now_ms, 0)));
	assert_false(sign_outs_has(&list, 2, ids[0]));
}

TEST(sign_outs_add__in_a_loop__one_a_second)
{
	struct sign_outs list = { .n = 0 };
	unsigned n = 0;

	for (uint64_t ms = start_ms; ms < start_ms + 60000; ms += 5) {
		n += !sign_outs_has(&list, 1, session_id(ms, 1));
		sign_outs_add(&list, 1, session_id(ms, 1), ms);
	}
	assert_in_range(n, SIGN_OUTS_MAX + 60, SIGN_OUTS_MAX + 62);
}

TEST(sign_outs_add__a_day_later__drops_only_the_expired)
{
	struct sign_outs list = { .n = 0 };

	for (uint64_t hours = 0; hours <= 26; hours += 13) {
		const uint64_t ms = start_ms + hours * 3600000;
		sign_outs_add(&list, 1, session_id(ms, 0), ms);
	}
	assert_int_equal(list.n, 2);
	assert_false(sign_outs_has(&list, 1, session_id(start_ms, 0)));
}

TEST_MAIN(NULL, NULL)

/*
 * The lock-free tables of the rate limit. Each counter is one word, so that one atomic operation
 * updates it. The upper half holds a time in seconds, and the lower half the number of answers in
 * that second.
 *
 * A budget of DNSSEC signatures is also one word (the generic cell rate algorithm). It holds the
 * time at which the budget will be full again, multiplied by the rate. Each signature increments
 * it.
 *
 * To detect replays, Bloom filters remember the TSIG signatures that were seen. Each filter covers
 * SPAN_S seconds of Time Signed, and the filters are reused in a cycle. All bits of a signature are
 * in one word, whose top bits hold the number of the cycle. A word from another cycle counts as
 * empty, so the filters never need clearing.
 */
#include "e164d/rate_limit.h"

#include "base/xalloc.h"

#include <stdatomic.h>
#include <stdlib.h>

enum {
	TABLE_BITS = 18, /* `counts` has 2 MiB, untouched while the limit is off */
	IPV4_LEN = 3,    /* the bytes of an address that identify its network */
	IPV6_LEN = 7,
	IPV6_SITE_LEN = 6,
	BUDGET_BITS = 16, /* `budgets` has 1 MiB, touched only in a signed zone */
	SPAN_S = 64,
	FILTERS = 16,
	FILTER_WORDS = 1 << 15, /* `seen` has 4 MiB, touched only by messages with TSIG */
	WORD_BITS = 48,         /* the filter's bits in a word; the rest hold the cycle */
	MAC_BITS = 4,           /* bits set per TSIG signature */
};

_Static_assert((FILTERS - 1) * SPAN_S > 2 * TSIG_FUDGE_S,
    "a filter is reused only when its signatures have expired");

struct rate_limit {
	_Atomic unsigned answers;
	_Atomic unsigned slip;
	_Atomic unsigned signatures;
	uint64_t factor; /* the multiplier of the hash function; it is odd */
	_Atomic uint64_t counts[1 << TABLE_BITS];
	_Atomic uint64_t budgets[2][1 << BUDGET_BITS]; /* indexed first by is_proven */
	_Atomic uint64_t unproven_budget;
	_Atomic uint64_t seen[FILTERS][FILTER_WORDS];
};

struct rate_limit *
rate_limit_create(uint64_t seed)
{
	struct rate_limit *limit = xcalloc(1, sizeof *limit);

	limit->factor = seed | 1;
	return limit;
}

void
rate_limit_destroy(struct rate_limit *limit)
{
	free(limit);
}

void
rate_limit_set(struct rate_limit *limit, unsigned answers, unsigned slip, unsigned signatures)
{
	limit->signatures = signatures;
	limit->slip = slip;
	limit->answers = answers;
}

bool
rate_limit_is_on(const struct rate_limit *limit)
{
	return limit->answers > 0;
}

bool
rate_limit_exempt(struct rate_limit *limit, const struct tsig_state *tsig)
{
	/* The MAC is as good as a keyed hash, so its bytes select the word and the bits
	 * directly. */
	const uint64_t span = tsig->time_signed_s / SPAN_S;
	_Atomic uint64_t *word = &limit->seen[span % FILTERS][get_u16(tsig->mac) % FILTER_WORDS];
	const uint64_t cycle = span / FILTERS << WORD_BITS;
	uint64_t bits = cycle;

	for (unsigned i = 0; i < MAC_BITS; i++)
		bits |= UINT64_C(1) << tsig->mac[2 + i] % WORD_BITS;
	uint64_t old = atomic_load(word);
	uint64_t next;
	do {
		next = (old ^ cycle) >> WORD_BITS == 0 ? old | bits : bits;
	} while (next != old && !atomic_compare_exchange_weak(word, &old, next));
	return next != old;
}

/* Increment a counter. @return this second's answers, including this one. */
static uint32_t
count_up(_Atomic uint64_t *count, uint32_t second)
{
	uint64_t old = atomic_load_explicit(count, memory_order_relaxed);

	/* Restart the count if it belongs to another second. The exception is the next second,
	 * which another thread may already have reached. */
	if ((uint32_t)(old >> 32) - second > 1 &&
	    atomic_compare_exchange_strong(count, &old, (uint64_t)second << 32 | 1))
		return 1;
	return (uint32_t)atomic_fetch_add(count, 1) + 1;
}

enum rrl_action
rate_limit_count(struct rate_limit *limit, const struct client_key *client, uint64_t now_s)
{
	const unsigned answers = limit->answers;
	const unsigned slip = limit->slip;
	/* This is the multiply-shift hash of Dietzfelbinger et al., 1997. */
	uint64_t hash = client_key_prefix(client, IPV4_LEN, IPV6_LEN) * limit->factor;

	uint32_t n = count_up(&limit->counts[hash >> (64 - TABLE_BITS)], (uint32_t)now_s);
	if (answers == 0 || n <= answers)
		return RRL_PASS;
	return slip > 0 && (n - answers - 1) % slip == 0 ? RRL_SLIP : RRL_DROP;
}

/* Spend one token of a budget that refills at `rate` per second. */
static bool
spend(_Atomic uint64_t *budget, uint64_t rate, uint64_t now_s)
{
	const uint64_t full = now_s * rate;
	const uint64_t empty = full + RATE_BURST_S * rate;
	uint64_t old = atomic_load(budget);
	uint64_t spent;

	do {
		/* A value beyond `empty` is normal if another thread's clock is a second ahead. If
		 * it is further beyond, the clock was set back or the rate was lowered, so start
		 * again with a full budget. */
		spent = old < full || old > empty + rate ? full : old;
		if (spent >= empty)
			return false;
	} while (!atomic_compare_exchange_weak(budget, &old, spent + 1));
	return true;
}

bool
rate_limit_sign(
    struct rate_limit *limit, const struct client_key *client, bool is_proven, uint64_t now_s)
{
	const uint64_t rate = limit->signatures;
	const uint64_t hash = client_key_prefix(client, IPV4_LEN, IPV6_SITE_LEN) * limit->factor;

	if (rate == 0)
		return true;
	return spend(&limit->budgets[is_proven][hash >> (64 - BUDGET_BITS)], rate, now_s) &&
	    (is_proven || spend(&limit->unproven_budget, RATE_UNPROVEN_FACTOR * rate, now_s));
}

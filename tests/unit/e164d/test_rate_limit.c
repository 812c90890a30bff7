/*
 * e164d/rate_limit: who counts together, and what happens above the limit.
 */
#include "unit/unit.h"

#include "e164d/rate_limit.h"
#include "net/net.h"

#include <stdio.h>
#include <string.h>

static struct rate_limit *limit;

static int
set_up(void **state)
{
	(void)state;
	limit = rate_limit_create(UINT64_C(0x9e3779b97f4a7c15));
	return 0;
}

static int
tear_down(void **state)
{
	(void)state;
	rate_limit_destroy(limit);
	return 0;
}

#define FIXTURE set_up, tear_down

/* Count n answers. @return a letter for each: answer, slip, drop. */
static const char *
count(const char *host, uint64_t now_s, size_t n)
{
	static char letters[16];
	struct net_address address;

	assert_true(net_address_parse_host(&address, host, strlen(host)));
	const struct client_key key = client_key_of(&address.storage);
	for (size_t i = 0; i < n; i++)
		letters[i] = "asd"[rate_limit_count(limit, &key, now_s)];
	letters[n] = '\0';
	return letters;
}

/* Rule: above the limit one answer of `slip` slips, until the next second. */
TEST(rate_limit_count__above_the_limit__slips_and_drops, FIXTURE)
{
	assert_false(rate_limit_is_on(limit));
	rate_limit_set(limit, 3, 2, 0);
	assert_true(rate_limit_is_on(limit));
	assert_string_equal(count("192.0.2.1", 100, 8), "aaasdsds");
	rate_limit_set(limit, 3, 0, 0);
	assert_string_equal(count("192.0.2.1", 101, 6), "aaaddd");
	rate_limit_set(limit, 3, 1, 0);
	assert_string_equal(count("192.0.2.1", 102, 6), "aaasss");
}

/* Rule: a /24 or a /56 counts as one, and limits no other. */
TEST(rate_limit_count__networks__count_apart, FIXTURE)
{
	rate_limit_set(limit, 1, 0, 0);
	assert_string_equal(count("192.0.2.1", 100, 1), "a");
	assert_string_equal(count("192.0.2.254", 100, 1), "d");
	assert_string_equal(count("192.0.3.1", 100, 1), "a");
	assert_string_equal(count("2001:db8:0:100::1", 100, 1), "a");
	assert_string_equal(count("2001:db8:0:1ff::2", 100, 1), "d");
	assert_string_equal(count("2001:db8:0:200::1", 100, 1), "a");
}

/* Present 6,400 signatures of one second. @return how many are exempt. */
static unsigned
exempt(uint64_t time_s)
{
	struct tsig_state tsig = { .time_signed_s = time_s };
	uint64_t random = 1;
	unsigned n = 0;

	for (unsigned i = 0; i < 6400; i++) {
		for (unsigned k = 0; k < 8; k++) {
			random = random * 6364136223846793005u + 1;
			tsig.mac[k] = (uint8_t)(random >> 56);
		}
		n += rate_limit_exempt(limit, &tsig);
	}
	return n;
}

/* Rule: a signature is exempt once. No other one that is valid at the same time
 * makes the limit forget it, and expired ones take no space. */
TEST(rate_limit_exempt__replayed__not_again, FIXTURE)
{
	const uint64_t now_s = 1800000000;

	assert_int_equal(exempt(now_s), 6400);
	for (uint64_t s = 0; s <= 2 * TSIG_FUDGE_S; s += 50) {
		(void)exempt(now_s + s);
		(void)exempt(now_s - s);
		assert_int_equal(exempt(now_s), 0);
	}
	assert_int_equal(exempt(now_s + 1024), 6400);
}

/* Ask for many signatures. @return how many are granted. */
static unsigned
sign(const char *host, bool is_proven, uint64_t now_s)
{
	struct net_address address;
	unsigned n = 0;

	assert_true(net_address_parse_host(&address, host, strlen(host)));
	const struct client_key key = client_key_of(&address.storage);
	for (unsigned i = 0; i < 1000; i++)
		n += rate_limit_sign(limit, &key, is_proven, now_s);
	return n;
}

/* Rule: a /24 or /48 gets a burst of signatures, and then the rate. Neither a
 * clock that is set back nor a lower rate shuts it out. */
TEST(rate_limit_sign__one_network__burst_then_rate, FIXTURE)
{
	assert_int_equal(sign("192.0.2.1", true, 100), 1000);
	rate_limit_set(limit, 0, 0, 3);
	assert_int_equal(sign("192.0.2.1", true, 100), 3 * RATE_BURST_S);
	assert_int_equal(sign("192.0.2.2", true, 102), 3 * 2);
	assert_int_equal(sign("192.0.2.1", true, 101), 0);
	assert_int_equal(sign("192.0.2.1", true, 50), 3 * RATE_BURST_S);
	rate_limit_set(limit, 0, 0, 1);
	assert_int_equal(sign("192.0.2.1", true, 50), RATE_BURST_S);
	assert_int_equal(sign("2001:db8:1:100::1", true, 50), RATE_BURST_S);
	assert_int_equal(sign("2001:db8:1:200::1", true, 50), 0);
	assert_int_equal(sign("2001:db8:2::1", true, 50), RATE_BURST_S);
}

/* Rule: forged addresses get few signatures however many there are, and spend
 * none of those that their owners get with a proof. */
TEST(rate_limit_sign__forged_addresses__victim_served, FIXTURE)
{
	char host[32];
	unsigned n = 0;

	rate_limit_set(limit, 0, 0, 1);
	for (unsigned i = 0; i < 20; i++) {
		snprintf(host, sizeof host, "192.0.%u.1", i);
		n += sign(host, false, 100);
	}
	assert_int_equal(n, RATE_UNPROVEN_FACTOR * RATE_BURST_S);
	assert_int_equal(sign("192.0.2.1", true, 100), RATE_BURST_S);
}

/* Rule: a thread that is a moment late starts no new count; a clock that was
 * set back does. */
TEST(rate_limit_count__clock_goes_back__still_limits, FIXTURE)
{
	rate_limit_set(limit, 2, 0, 0);
	assert_string_equal(count("192.0.2.1", 100, 3), "aad");
	assert_string_equal(count("192.0.2.1", 99, 1), "d");
	assert_string_equal(count("192.0.2.1", 100, 1), "d");
	assert_string_equal(count("192.0.2.1", 50, 3), "aad");
}

TEST_MAIN(NULL, NULL)

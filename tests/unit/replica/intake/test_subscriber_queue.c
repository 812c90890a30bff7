/*
 * A client that guesses PINs has few attempts, and locks out only itself.
 */
#include "unit/unit.h"

#include "replica/intake/subscriber_queue.h"
#include "net/net.h"

#include <stdio.h>

enum { MINUTE = 60000, HOUR = 60 * MINUTE, DAY = 24 * HOUR };

static struct subscriber_queue *queue;

static int
setup(void **state)
{
	(void)state;
	queue = subscriber_queue_create(1);
	return 0;
}

static int
teardown(void **state)
{
	(void)state;
	subscriber_queue_destroy(queue);
	return 0;
}

#define FIXTURE setup, teardown

/* The client whose address has a number in the middle. */
static struct client_key
client(const char *front, unsigned i, const char *back)
{
	char text[NET_ADDRESS_TEXT];
	struct net_address address;
	struct reason reason;

	snprintf(text, sizeof text, "%s%u%s@1", front, i, back);
	assert_int_equal(net_address_parse(&address, text, &reason), OK);
	return client_key_of(&address.storage);
}

/* @return whether the PIN is checked. */
static bool
try_pin(struct client_key key, bool is_right, uint64_t now_ms)
{
	struct subscriber_job job = { .client = key };

	if (subscriber_queue_add(queue, &job, now_ms) != NULL)
		return false;
	assert_ptr_equal(subscriber_queue_next(queue), &job);
	if (!is_right)
		subscriber_queue_charge(queue, &key, now_ms);
	return true;
}

/* The right PIN of an own number buys no guesses, and costs none. */
TEST(subscriber_queue__wrong_pins__backoff_doubles, FIXTURE)
{
	const struct client_key key = client("192.0.2.", 1, "");

	for (unsigned i = 0; i < SUBSCRIBER_ATTEMPTS; i++) {
		assert_true(try_pin(key, true, 0));
		assert_true(try_pin(key, false, 0));
	}
	assert_false(try_pin(key, true, MINUTE - 1));
	assert_true(try_pin(client("192.0.2.", 2, ""), true, 0));
	assert_true(try_pin(key, true, MINUTE));
	assert_true(try_pin(key, false, MINUTE));
	assert_false(try_pin(key, false, 3 * MINUTE - 1));
	assert_true(try_pin(key, false, 3 * MINUTE));
	for (unsigned i = 0; i < SUBSCRIBER_ATTEMPTS; i++)
		assert_true(try_pin(key, false, 7 * DAY));
}

/* More addresses in one network give a bounded number of attempts. */
TEST(subscriber_queue__one_network__counted_together, FIXTURE)
{
	unsigned n[4] = { 0 };

	for (unsigned i = 10; i < 100; i++) {
		n[0] += try_pin(client("192.0.2.", i, ""), false, 0);
		n[1] += try_pin(client("2001:db8:1:", i, "::1"), false, 0);
		n[2] += try_pin(client("2001:db8:2:", i, "00::1"), false, 0);
		n[3] += try_pin(client("2001:db8:", i, "::1"), false, 0);
	}
	assert_int_equal(n[0], SUBSCRIBER_NETWORK_ATTEMPTS);
	assert_int_equal(n[1], SUBSCRIBER_ATTEMPTS);
	assert_int_equal(n[2], SUBSCRIBER_NETWORK_ATTEMPTS);
	assert_int_equal(n[3], 90);
}

/* The newest job is next, the oldest makes space, and a client has one. */
TEST(subscriber_queue__flood__newest_first, FIXTURE)
{
	struct subscriber_job jobs[SUBSCRIBER_JOBS_MAX + 1];

	for (unsigned i = 0; i <= SUBSCRIBER_JOBS_MAX; i++) {
		jobs[i].client = client("10.0.", i, ".1");
		assert_ptr_equal(subscriber_queue_add(queue, &jobs[i], i),
		    i < SUBSCRIBER_JOBS_MAX ? NULL : jobs);
	}
	assert_int_equal(jobs[0].result, SUBSCRIBER_BUSY);
	assert_int_equal(subscriber_queue_ask(queue, &jobs[5].client, 99), SUBSCRIBER_BUSY);
	assert_ptr_equal(subscriber_queue_unchecked(queue, SUBSCRIBER_WAIT_MS + 2), &jobs[1]);
	assert_null(subscriber_queue_unchecked(queue, SUBSCRIBER_WAIT_MS + 2));
	for (unsigned i = SUBSCRIBER_JOBS_MAX; i > 1; i--)
		assert_ptr_equal(subscriber_queue_next(queue), &jobs[i]);
}

/* A PIN that was dropped unchecked does not count. */
TEST(subscriber_queue__dropped_unchecked__no_backoff, FIXTURE)
{
	struct subscriber_job job = { .client = client("10.0.", 1, ".1") };
	uint64_t now_ms = 0;

	for (unsigned i = 0; i < 2 * SUBSCRIBER_NETWORK_ATTEMPTS; i++) {
		assert_null(subscriber_queue_add(queue, &job, now_ms));
		now_ms += SUBSCRIBER_WAIT_MS + 1;
		assert_ptr_equal(subscriber_queue_unchecked(queue, now_ms), &job);
		assert_int_equal(job.result, SUBSCRIBER_BUSY);
	}
	for (unsigned i = 0; i < SUBSCRIBER_ATTEMPTS; i++)
		assert_true(try_pin(job.client, false, now_ms));
}

/* Guesses that are queued before a backoff begins do not escape it. */
TEST(subscriber_queue__backoff_begins__waiting_job_not_checked, FIXTURE)
{
	struct subscriber_job job = { .client = client("10.0.0.", 200, "") };

	assert_null(subscriber_queue_add(queue, &job, 0));
	for (unsigned i = 0; i < SUBSCRIBER_NETWORK_ATTEMPTS; i++) {
		const struct client_key other = client("10.0.0.", i, "");
		assert_null(subscriber_queue_unchecked(queue, 0));
		subscriber_queue_charge(queue, &other, 0);
	}
	assert_ptr_equal(subscriber_queue_unchecked(queue, 0), &job);
	assert_int_equal(job.result, SUBSCRIBER_BACKOFF);
}

/* A client cannot monopolize the queue with the right PIN of its own number. */
TEST(subscriber_queue__many_right_pins__others_first, FIXTURE)
{
	struct subscriber_job eager = { .client = client("10.0.", 1, ".1") };
	struct subscriber_job other = { .client = client("10.0.", 2, ".1") };

	for (unsigned i = 0; i < SUBSCRIBER_FLOOD_RATE; i++)
		assert_true(try_pin(eager.client, true, 0));
	assert_null(subscriber_queue_add(queue, &other, 1));
	assert_null(subscriber_queue_add(queue, &eager, 2));
	assert_ptr_equal(subscriber_queue_next(queue), &other);
	assert_ptr_equal(subscriber_queue_next(queue), &eager);
}

/* The holder hears of the first wrong PIN, and of the others an hour later. */
TEST(subscriber_queue_wrong__many__once_an_hour, FIXTURE)
{
	assert_int_equal(subscriber_queue_wrong(queue, 7, 0), 1);
	assert_int_equal(subscriber_queue_wrong(queue, 7, HOUR - 1), 0);
	assert_int_equal(subscriber_queue_wrong(queue, 8, HOUR - 1), 1);
	assert_int_equal(subscriber_queue_wrong(queue, 7, HOUR), 2);
}

TEST_MAIN(NULL, NULL)

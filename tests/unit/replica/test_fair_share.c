/*
 * replica/fair_share: a carrier that has used more than its share waits for
 * others.
 */
#include "unit/unit.h"

#include "replica/submission.h"
#include "model/account.h"
#include "replica/fair_share.h"

#include <string.h>

static struct submission submissions[6];

static void
fill(struct queue *queue)
{
	static const char *const ocns[] = { "5678", "5678", "1510", "5678", "1510", "" };

	*queue = (struct queue){ .n = 0 };
	memset(submissions, 0, sizeof submissions);
	for (size_t i = 0; i < 6; i++) {
		struct actor *actor = &submissions[i].request.actor;
		memcpy(actor->ocn, ocns[i], strlen(ocns[i]) + 1);
		actor->role = ocns[i][0] == '\0' ? ROLE_AUTHORITY : ROLE_CARRIER;
		queue_append(queue, &submissions[i]);
	}
}

/* @param order the requests that are dequeued, '|', those that are set
 * aside. */
static void
expect(const struct fair_share *fair_share, uint64_t now_ms, const char *order)
{
	struct queue queue;
	struct queue aside = { .first = NULL };
	unsigned n = 0;

	fill(&queue);
	for (; *order != '|'; order++) {
		const unsigned at = (unsigned)(*order - '0');
		assert_ptr_equal(
		    fair_share_pop(fair_share, &queue, &aside, now_ms), &submissions[at]);
		/* none is looked at twice */
		assert_int_equal(aside.n, at - n++);
	}
	assert_null(fair_share_pop(fair_share, &queue, &aside, now_ms));
	assert_int_equal(queue.n, 0);
	while (*++order != '\0')
		assert_ptr_equal(queue_pop(&aside), &submissions[*order - '0']);
	assert_int_equal(aside.n, 0);
}

/* Rule: requests keep their order, but those of a carrier with much debt
 * come last until the debt is paid. */
TEST(fair_share_pop__much_time__others_first)
{
	enum { FREE_MS = FAIR_SHARE_BURST_MS / FAIR_SHARE_DIVISOR }; /* of validation */
	struct fair_share fair_share = { .accounts = { { .paid_ms = 0 } } };
	const struct actor one = { .role = ROLE_CARRIER, .ocn = "5678" };
	const struct actor two = { .role = ROLE_CARRIER, .ocn = "1510" };
	const struct actor authority = { .role = ROLE_AUTHORITY };

	expect(&fair_share, 1000, "012345|");
	for (unsigned i = 0; i < FREE_MS; i++)
		fair_share_charge(&fair_share, account_of_actor(&one), 1, 1000);
	fair_share_charge(&fair_share, account_of_actor(&two), 0, 1000);
	fair_share_charge(&fair_share, account_of_actor(&authority), 100000, 1000);
	expect(&fair_share, 1000, "012345|");
	fair_share_charge(&fair_share, account_of_actor(&one), 1, 1000);
	expect(&fair_share, 1000, "245|013");
	expect(&fair_share, 1000 + FAIR_SHARE_DIVISOR, "012345|");
	fair_share_charge(&fair_share, account_of_actor(&two), 100000, 2000);
	expect(&fair_share, 2000, "0135|24");
	fair_share_charge(&fair_share, account_of_actor(&one), 100000, 3000);
	expect(&fair_share, 3000, "5|01234");
	expect(&fair_share, 2000 + FAIR_SHARE_DEBT_MS - FAIR_SHARE_BURST_MS, "245|013");
	expect(&fair_share, 3000 + FAIR_SHARE_DEBT_MS - FAIR_SHARE_BURST_MS, "012345|");
}

/* Rule: others hardly notice the start of a flood. A carrier that was idle
 * yields within a tenth of a second, although its debt drains meanwhile. */
TEST(fair_share_yields__flood_after_a_rest__soon)
{
	enum { REQUEST_MS = 10 };
	struct fair_share fair_share = { .accounts = { { .paid_ms = 0 } } };
	const struct submission request = {
		.request.actor = { .role = ROLE_CARRIER, .ocn = "5678" },
	};

	for (uint64_t begun_ms = 1000; begun_ms < 200000; begun_ms += 60000) {
		uint64_t now_ms = begun_ms;
		while (!fair_share_yields(&fair_share, &request, now_ms)) {
			now_ms += REQUEST_MS;
			assert_true(now_ms - begun_ms <= 100);
			fair_share_charge(
			    &fair_share, account_of_request(&request.request), REQUEST_MS, now_ms);
		}
		assert_true(now_ms - begun_ms > REQUEST_MS);
	}
}

/* Rule: with more carriers than fit, the one with the least debt is
 * forgotten. */
TEST(fair_share_charge__many__least_forgotten)
{
	struct fair_share fair_share = { .accounts = { { .paid_ms = 0 } } };
	struct actor actor = { .role = ROLE_CARRIER, .ocn = "5678" };

	fair_share_charge(&fair_share, account_of_actor(&actor), 1000, 1);
	memcpy(actor.ocn, "A000", 5);
	for (unsigned i = 1; i < FAIR_SHARE_ACCOUNTS_MAX; i++) {
		actor.ocn[3] = (char)('A' + i);
		fair_share_charge(&fair_share, account_of_actor(&actor), 1001, 1);
	}
	expect(&fair_share, 100, "245|013");
	actor.ocn[3] = 'Z';
	fair_share_charge(&fair_share, account_of_actor(&actor), 1, 100);
	expect(&fair_share, 100, "012345|");
}

static bool
is_paused(const struct fair_share *fair_share, const struct actor *actor, uint64_t now_ms)
{
	return fair_share_resume_ms(fair_share, account_of_actor(actor)) > now_ms;
}

/* Rule: slow requests pause a carrier that is over its budget, but only while
 * somebody else needs the leader. Quick requests never do. */
TEST(fair_share_charge__slow_requests__only_beside_others)
{
	struct fair_share fair_share = { .accounts = { { .paid_ms = 0 } } };
	const struct actor one = { .role = ROLE_CARRIER, .ocn = "5678" };
	const struct actor two = { .role = ROLE_CARRIER, .ocn = "1510" };
	uint64_t now_ms = 0;

	while (now_ms < 60000) {
		fair_share_charge(&fair_share, account_of_actor(&one), 100, now_ms += 100);
		assert_false(is_paused(&fair_share, &one, now_ms));
	}
	fair_share_charge(&fair_share, account_of_actor(&two), 200, now_ms += 200);
	assert_false(is_paused(&fair_share, &two, now_ms));
	fair_share_charge(&fair_share, account_of_actor(&one), FAIR_SHARE_SLOW_MS - 1, now_ms);
	assert_false(is_paused(&fair_share, &one, now_ms));
	fair_share_charge(&fair_share, account_of_actor(&one), 100, now_ms += 100);
	assert_true(is_paused(&fair_share, &one, now_ms + 299));
	assert_false(is_paused(&fair_share, &two, now_ms));
	assert_false(is_paused(&fair_share, &one, now_ms + 300));
	now_ms += FAIR_SHARE_OTHERS_MS;
	fair_share_charge(&fair_share, account_of_actor(&one), 100, now_ms += 100);
	assert_false(is_paused(&fair_share, &one, now_ms));
	/* however slow the machine is, a pause is short */
	fair_share_charge(&fair_share, account_of_actor(&two), 0, now_ms);
	fair_share_charge(&fair_share, account_of_actor(&one), 3000, now_ms += 3000);
	assert_int_equal(fair_share_resume_ms(&fair_share, account_of_actor(&one)),
	    now_ms + FAIR_SHARE_PAUSE_MS);
}

TEST_MAIN(NULL, NULL)

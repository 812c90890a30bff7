/*
 * model/rollover_schedule: no resolver ever holds a chain of trust that is
 * broken.
 */
#include "unit/unit.h"

#include "model/rollover_schedule.h"
#include "thorough.h"
#include "unit/random.h"

enum {
	START = 3000000, /* ticks */
	TICKS = 30000,   /* of a history: 7 months */
	/* Independent of the rollover schedule: how old what a resolver holds
	 * may be. */
	ZONE_AGE = 8 * 144,
	DS_AGE = 2 * 144,
};

static struct signing signing;
static uint16_t last_tag;

static enum status
give(enum signing_verb verb, uint32_t now)
{
	struct signing_command order = { .verb = verb, .n_ticks = 1 };

	order.key.tag = last_tag + 1;
	enum status status = rollover_apply(&signing, &order, now, NULL);
	if (signing.n_keys > 0)
		last_tag = signing.keys[signing.n_keys - 1].tag;
	return status;
}

static void
catch_up(uint32_t now)
{
	while (signing.n_keys > 0 && signing.clock != now)
		assert_int_equal(give(SIGNING_TICK, now), OK);
}

static int
setup(void **state)
{
	(void)state;
	signing = (struct signing){ .n_keys = 0 };
	last_tag = 0;
	assert_int_equal(give(SIGNING_ENABLE, START), OK);
	return 0;
}

#define FIXTURE setup, NULL

/* The tags that were served at a moment; they rise with each key. */
struct moment {
	uint16_t published[2]; /* lowest and highest in DNSKEY */
	uint16_t signers[2];   /* of data */
	uint16_t ds;
};

static struct moment history[TICKS];

/* Months with outages, and an operator who is quick or slow. */
static void
make_history(struct random *random)
{
	uint32_t up = 0;
	uint32_t wish = 0;
	uint32_t delay = 0;
	uint16_t ds = last_tag;

	for (uint32_t i = 0; i < TICKS; i++) {
		if (i >= up && random_below(random, 1500) == 0)
			up = i + random_below(random, 1440);
		for (unsigned n = 0; i >= up && n < 60; n++)
			assert_int_equal(give(SIGNING_TICK, START + i), OK);
		if (i >= up && i >= wish && give(SIGNING_ROLL, START + i) == OK) {
			wish = i + random_below(random, 6000);
			delay = random_below(random, 2) * random_below(random, 4000);
		}
		const struct signing_key *key = rollover_parent_key(&signing);
		if (i >= up && key != NULL && key->tag != ds &&
		    signing.clock >= key->ready + delay) {
			ds = key->tag;
			assert_int_equal(give(SIGNING_DS_SEEN, START + i), OK);
		}
		history[i] = (struct moment){ { signing.keys[0].tag, last_tag },
			{ rollover_key(&signing, signing.clock - (SIGNING_ROUND - 1))->tag,
			    rollover_key(&signing, signing.clock)->tag },
			ds };
	}
}

/* Rule: whatever DNSKEY set, DS and signatures a resolver has from different
 * times, the keys of the last two are in the first. */
TEST(roll__outages_and_old_caches__chain_whole, FIXTURE)
{
	for (unsigned seed = 1; seed <= sample_size(2, 12, 12); seed++) {
		struct random random = random_make(seed);
		setup(NULL);
		make_history(&random);
		assert_true(last_tag > 3);
		for (uint32_t i = ZONE_AGE; i < TICKS; i++) {
			const struct moment *old = &history[i - ZONE_AGE];
			const struct moment *now = &history[i];
			assert_true(old->signers[0] >= now->published[0]);
			assert_true(now->signers[1] <= old->published[1]);
			assert_true(history[i - DS_AGE].ds >= now->published[0]);
			assert_true(now->ds <= old->published[1]);
		}
	}
}

/* Rule: each bucket is signed anew once in a round, and never ahead of time. */
TEST(turn__any_bucket__within_the_last_round, FIXTURE)
{
	for (unsigned bucket = 0; bucket < SIGNING_ROUND; bucket++) {
		uint32_t turn = rollover_turn(&signing, bucket);
		assert_in_range(turn, START - SIGNING_ROUND + 1, START);
		assert_int_equal(turn % SIGNING_ROUND, bucket);
	}
}

/*
 * Rule: in an emergency rollover the new key signs all names after 2 hours,
 * even if the rollover began as a regular one. The old key waits for the
 * parent.
 */
TEST(roll_now__rollover_under_way__becomes_emergency, FIXTURE)
{
	assert_int_equal(give(SIGNING_ROLL, START), OK);
	assert_int_equal(give(SIGNING_ROLL_NOW, START), OK);
	assert_int_equal(give(SIGNING_ROLL_NOW, START), ERR_REFUSED);
	catch_up(START + 12);
	assert_int_equal(rollover_key(&signing, signing.clock)->tag, 1);
	assert_int_equal(give(SIGNING_DS_SEEN, START + 12), ERR_REFUSED);
	catch_up(START + 13);
	assert_int_equal(rollover_key(&signing, START - 900)->tag, 2);
	assert_int_equal(give(SIGNING_DS_SEEN, START + 13), OK);
	catch_up(START + 13 + DS_AGE);
	assert_int_equal(signing.n_keys, 2);
	catch_up(START + 14 + DS_AGE);
	assert_int_equal(signing.n_keys, 1);
	assert_int_equal(signing.keys[0].tag, 2);
}

/* Rule: the clock does not follow a jump of more than 28 days by itself. It
 * does follow the cluster's time back, and no wait is longer then than anew. */
TEST(tick__time_jumps__stalls_or_goes_back, FIXTURE)
{
	const uint32_t far = START + 1000000;

	assert_int_equal(give(SIGNING_TICK, START + 4033), ERR_REFUSED);
	assert_int_equal(give(SIGNING_RESIGN, far), OK);
	assert_int_equal(give(SIGNING_ROLL, far), OK);
	assert_int_equal(give(SIGNING_TICK, START), OK);
	assert_int_equal(signing.clock, START);
	assert_int_equal(signing.inception_s, rollover_inception_s(START));
	assert_int_equal(signing.keys[1].ready, START + 1 + ZONE_AGE);
}

/* Rule: `enable` cancels `disable`, and keeps the key. */
TEST(enable__while_leaving__stays_signed, FIXTURE)
{
	assert_int_equal(give(SIGNING_ENABLE, START), ERR_REFUSED);
	assert_int_equal(give(SIGNING_DISABLE, START), OK);
	assert_int_equal(give(SIGNING_DS_NONE, START), OK);
	assert_int_equal(give(SIGNING_ROLL, START), ERR_REFUSED);
	assert_int_equal(give(SIGNING_ENABLE, START), OK);
	catch_up(START + 2 * DS_AGE);
	assert_int_equal(signing.n_keys, 1);
	assert_int_equal(signing.keys[0].tag, 1);
}

/* The DNSKEY, CDS and CDNSKEY sets, as a number. */
static uint64_t
key_sets(void)
{
	const struct signing_key *parent = rollover_parent_key(&signing);
	uint64_t sets = signing.is_going_insecure;

	for (unsigned i = 0; i < signing.n_keys; i++)
		sets = sets << 16 | signing.keys[i].tag;
	return sets << 16 | (parent != NULL ? parent->tag : 0);
}

/* RFC 7344 6.2: whatever the operator does, also within one tick, the inception
 * never falls, and it rises with each change. It is never in the future. */
TEST(inception__key_sets_change__rises, FIXTURE)
{
	uint32_t last_s = signing.inception_s;
	uint64_t last_sets = key_sets();
	uint32_t now = START;
	struct random random = random_make(1);

	for (unsigned i = 0; i < 5000; i++) {
		if (random_below(&random, 4) == 0) {
			now += random_below(&random, 400);
			catch_up(now);
		} else {
			(void)give(SIGNING_RESIGN + random_below(&random, 7), now);
		}
		if (signing.n_keys == 0)
			continue;
		assert_in_range(
		    signing.inception_s, last_s + (key_sets() != last_sets), now * SIGNING_TICK_S);
		last_s = signing.inception_s;
		last_sets = key_sets();
	}
}

TEST_MAIN(NULL, NULL)

/*
 * nameserver/xfr/signed: transfers of a signed zone, as a strict secondary
 * receives them. A hash stands for the signature; tests/system/nameserver/test_dnssec.py
 * has real ones checked.
 */
#include "unit/unit.h"

#include "base/quick_hash.h"
#include "dns/rdata.h"
#include "model/rollover_schedule.h"
#include "crypto/crypto.h"
#include "unit/blob.h"
#include "unit/packet.h"
#include "unit/random.h"
#include "unit/nameserver/xfr/secondary.h"
#include "unit/nameserver/xfr/world.h"
#include "unit/set_up.h"

enum { NOW = 3000000 /* ticks */, SETS = 16 };

static struct world world;
static struct secondary secondary;
static struct signing signing;
static struct signature_set sets[SETS];
static struct signature_cache cache;
static struct tsig_key key;
static bool can_sign;
static uint64_t n_signatures; /* in the last transfer */

static bool
sign(void *arg, const struct sign_job *jobs, size_t n)
{
	(void)arg;
	for (size_t i = 0; i < n; i++) {
		assert_memory_equal(jobs[i].data.data, jobs[i].key->public, SIGNING_PUBLIC_LEN);
		memset(jobs[i].signature, 0, RRSIG_SIGNATURE);
		put_u64(jobs[i].signature, fnv_add(FNV_START, jobs[i].data));
	}
	return can_sign;
}

static enum xfr_result
transfer(struct secondary *to, uint16_t type)
{
	static uint8_t out[MESSAGE_MAX];
	static struct packet p;
	const struct tsig_env env = { .mac = &mac_ops_openssl };
	const struct xfr_source source = world_source(&world);
	struct signer signer = { .ops.sign = sign, .hash = &hash_ops_sodium, .cache = &cache };
	struct message m;
	const struct xfr_config config = { .message = &m,
		.apex = &world.apex,
		.is_incremental = type == TYPE_IXFR,
		.serial = to->serial,
		.version = image_current(world.image),
		.signing = signing.n_keys > 0 ? &signing : NULL,
		.signer = &signer,
		.source = &source,
		.diffs = &world.diffs,
		.env = &env,
		.tsig = { .key = &key, .mac_len = 32, .mac_full_len = 32 } };
	enum xfr_result result = XFR_WORKING;
	struct arena arena;
	size_t len = 0;

	arena_init(&arena);
	packet_query(&p, "e164.example.", type);
	assert_int_equal(message_parse(&m, p.bytes, p.len), OK);
	struct xfr *xfr = xfr_create(&arena, &config);
	while (result == XFR_WORKING || result == XFR_MESSAGE) {
		assert_true(signing.n_keys == 0 || xfr_is_reading(xfr));
		result = xfr_step(xfr, 1700000000, out, &len);
		if (result == XFR_MESSAGE || result == XFR_LAST)
			secondary_receive(to, out, len);
	}
	xfr_destroy(xfr);
	arena_fini(&arena);
	if (result == XFR_LAST)
		secondary_apply(to);
	n_signatures = counter_read(&signer.n_made) + counter_read(&signer.n_cached);
	return result;
}

/* Follow by IXFR, and have the same as an AXFR gives. */
static void
follow(void)
{
	struct secondary newcomer = { .serial = 0 };

	assert_int_equal(transfer(&newcomer, TYPE_AXFR), XFR_LAST);
	assert_int_equal(transfer(&secondary, TYPE_IXFR), XFR_LAST);
	secondary_assert_equal(&secondary, &newcomer);
	secondary_fini(&newcomer);
}

static struct blob
signing_records(void)
{
	struct blob rrsets = { .data = NULL };

	if (signing.n_keys == 0)
		return rrsets;
	const struct record record = { TYPE_SIGNING_RECORD, 0,
		signing_encode(&world.arena, &signing) };
	assert_int_equal(rrsets_build(&world.arena, &rrsets, &record, 1), OK);
	return rrsets;
}

/* A slot with an order. @param n_ticks pass before it. */
static void
give_order(enum signing_verb verb, uint32_t n_ticks)
{
	struct name_change *change = arena_alloc(&world.arena, sizeof *change);
	struct signing_command order = { .verb = verb, .n_ticks = n_ticks };
	const struct blob before = signing_records();

	put_u32(order.key.public, (uint32_t)world.slot);
	if (rollover_apply(
		&signing, &order, (signing.n_keys > 0 ? signing.clock : NOW) + n_ticks, NULL) != OK)
		return;
	const struct blob after = signing_records();
	assert_true(signing_read(&signing, after));
	if (blob_equal(before, after))
		return;
	change->owner = signing_owner;
	rrsets_diff(&world.arena, before, after, &change->removed, &change->added);
	world_begin(&world);
	world.transactions[world.n_transactions++] =
	    (struct transaction){ .channel = CHANNEL_CONTROL,
		    .actor = { .role = ROLE_AUTHORITY, .registrar = "r1" },
		    .changes = change,
		    .n_changes = 1 };
	world.is_public = true;
	world_end(&world);
}

static void
set(struct blob owner, const struct record *records, size_t n)
{
	world_begin(&world);
	world_set(&world, owner, records, n);
	world_end(&world);
}

static int
setup(void **state)
{
	static const uint8_t secret[32] = { 1 };

	(void)state;
	assert_int_equal(dname_parse(&key.name, "transfer.", 9, NULL), OK);
	key.algorithm = MAC_SHA256;
	key.mac = mac_ops_openssl.prepare(MAC_SHA256, secret, sizeof secret);
	world_init(&world, 1);
	secondary = (struct secondary){ .serial = 0 };
	signing = (struct signing){ .n_keys = 0 };
	memset(sets, 0, sizeof sets);
	cache.sets = sets;
	cache.n_sets = SETS;
	can_sign = true;
	follow();
	give_order(SIGNING_ENABLE, 0);
	follow();
	assert_true(secondary.was_full);
	return 0;
}

static int
teardown(void **state)
{
	(void)state;
	secondary_fini(&secondary);
	world_fini(&world);
	mac_ops_openssl.release(key.mac);
	return 0;
}

#define FIXTURE setup, teardown

/* Give a name other records or none; some become cuts, and some are entries. */
static void
change_at_random(struct random *random)
{
	static const char *const labels[] = { "0", "1", "1", "*", "a", "10" };
	const struct blob texts[] = { BLOB("\1a"), BLOB("\10ocn=1510"), BLOB("\10ocn=5678") };
	const struct record records[] = { { TYPE_NS, 60, BLOB("\1A\0") },
		{ TYPE_DS, 60, BLOB("\0\1\2\3x") },
		{ TYPE_TXT, 60 + random_below(random, 2), texts[random_below(random, 3)] },
		{ TYPE_A, 60, BLOB("\1\2\3\4") } };
	struct owner owner = { .len = 0 };

	/* some are longer than the cell that chooses the bucket */
	if (random_below(random, 4) == 0)
		owner_set(&owner, BLOB("\0011\0012\0013\0014\0015\0016\0017\0018"));
	for (unsigned n = 1 + random_below(random, 3); n > 0; n--) {
		const char *label = labels[random_below(random, 6)];
		assert_int_equal(owner_push(&owner, label, strlen(label)), OK);
	}
	if (random_below(random, 5) == 0) {
		const struct record entry[] = { { TYPE_TXT, 60, texts[1] },
			{ TYPE_A, 60 + random_below(random, 2), records[3].rdata } };
		assert_int_equal(owner_push(&owner, "_route", 6), OK);
		assert_int_equal(owner_push(&owner, "1510", 4), OK);
		set(owner_blob(&owner), entry, 2 * random_below(random, 2));
		return;
	}
	unsigned first = random_below(random, 4) == 0 ? 0 : 2;
	set(owner_blob(&owner), records + first,
	    random_below(random, 2) * (1 + random_below(random, 4 - first)));
}

/* Rule: an IXFR removes only what the secondary has, and leaves it with what an
 * AXFR has: through ticks, rollovers, and cuts that come and go. */
TEST(ixfr__random_changes__same_as_axfr, FIXTURE)
{
	static const enum signing_verb verbs[] = { SIGNING_ROLL, SIGNING_ROLL_NOW, SIGNING_DS_SEEN,
		SIGNING_DS_SEEN };
	struct random random = random_make(1);
	unsigned n_incremental = 0;

	SLOW_TEST();
	for (unsigned round = 0; round < 300; round++) {
		for (unsigned n = random_below(&random, 12); n > 0; n--)
			change_at_random(&random);
		for (unsigned n = random_below(&random, 3); n > 0; n--)
			give_order(SIGNING_TICK, random_below(&random, 200));
		if (random_below(&random, 10) == 0)
			give_order(verbs[random_below(&random, 4)], 0);
		follow();
		n_incremental += secondary.n_differences;
	}
	assert_true(n_incremental > 270);
}

/* Rule: a new number costs at most 10 signatures, also in a large zone. */
TEST(ixfr__one_number__few_signatures, FIXTURE)
{
	const struct record records[] = { { TYPE_TXT, 60, BLOB("\1a") },
		{ TYPE_NAPTR, 60, BLOB("\0\0\0\0\0\0\0\0") } };
	uint8_t owner[] = "\0011\0010\0010\0010";

	for (unsigned i = 0; i < 200; i++) {
		owner[3] = (uint8_t)('0' + i / 100);
		owner[5] = (uint8_t)('0' + i / 10 % 10);
		owner[7] = (uint8_t)('0' + i % 10);
		set((struct blob){ owner, 8 }, records, i != 55 ? 2 : 0);
	}
	follow();
	set(BLOB("\0011\0010\0015\0015"), records, 2);
	follow();
	assert_int_equal(n_signatures, 7);
}

/* Rule: where nearly all differs, the secondary gets the whole zone. */
TEST(ixfr__all_signatures_differ__whole_zone, FIXTURE)
{
	const struct record apex[] = { { TYPE_NS, 60, BLOB("\0") },
		{ TYPE_SOA, 7, BLOB("\0\0aaaabbbbccccdddd\0\0\1\0") } };

	give_order(SIGNING_TICK, SIGNING_ROUND / 2);
	follow();
	assert_true(secondary.was_full);
	set(BLOB(""), apex, 2); /* another TTL for all NSEC */
	follow();
	assert_true(secondary.was_full);
	give_order(SIGNING_DISABLE, 0);
	give_order(SIGNING_DS_NONE, 0);
	follow();
	assert_false(secondary.was_full);
	give_order(SIGNING_TICK, SIGNING_PARENT + 1);
	follow();
	assert_true(secondary.was_full);
	assert_int_equal(secondary.zone.n, 2);
}

/* Rule: no transfer ends well without its signatures. */
TEST(ixfr__key_cannot_be_opened__fails, FIXTURE)
{
	give_order(SIGNING_TICK, 1);
	can_sign = false;
	assert_int_equal(transfer(&secondary, TYPE_IXFR), XFR_FAILED);
}

TEST_MAIN(start_crypto, NULL)

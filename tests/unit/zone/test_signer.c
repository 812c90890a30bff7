/*
 * zone/signer with its cache, and crypto/sign behind it.
 */
#include "unit/unit.h"

#include "crypto/crypto.h"
#include "crypto/sign.h"
#include "unit/set_up.h"

enum { JOBS = 200, SETS = 64, DATA_LEN = SIGNING_PUBLIC_LEN + 4 };

static struct cluster_secrets secrets;
static struct sign_env env = { .secrets = &secrets, .n_threads = 3 };
static struct signing_key key;
static struct signature_set sets[SETS];
static struct signature_cache cache;
static struct signer signer;
static uint8_t signatures[JOBS][RRSIG_SIGNATURE];

static int
setup(void **state)
{
	const struct dname root = { .len = 1 };

	(void)state;
	secrets_generate(&secrets);
	sign_key_generate(&key, &root, &secrets);
	memset(sets, 0, sizeof sets);
	cache = (struct signature_cache){ .sets = sets, .n_sets = SETS };
	signer = (struct signer){
		.ops = sign_ops_sodium(&env), .hash = &hash_ops_sodium, .cache = &cache
	};
	return 0;
}

#define FIXTURE setup, NULL

/* Sign the numbers from `first` on. */
static bool
sign(unsigned first, unsigned n, bool should_cache)
{
	static uint8_t data[JOBS][DATA_LEN];
	struct sign_job jobs[JOBS];

	for (unsigned i = 0; i < n; i++) {
		memcpy(data[i], key.public, SIGNING_PUBLIC_LEN);
		put_u32(data[i] + SIGNING_PUBLIC_LEN, first + i);
		jobs[i] = (struct sign_job){
			.key = &key, .data = { data[i], DATA_LEN }, .signature = signatures[i]
		};
	}
	memset(signatures, 0, sizeof signatures);
	struct sign_batch batch = { .jobs = jobs, .n = n, .should_cache = should_cache };
	signer_look_up(&signer, &batch);
	if (n == 1)
		return signer_end(&signer, &batch);
	signer_begin(&signer, &batch);
	assert_non_null(batch.work);
	return signer_end(&signer, &batch);
}

/* Rule: several threads, one thread, and a cache that is too small all give the
 * same signatures. */
TEST(sign__threads_or_cache__same_signatures, FIXTURE)
{
	static uint8_t first[JOBS][RRSIG_SIGNATURE];

	assert_true(sign(0, JOBS, false));
	memcpy(first, signatures, sizeof first);
	assert_int_equal(cache.n_entries, 0);
	cache.n_sets = 2;
	for (unsigned i = 0; i < JOBS; i++) {
		assert_true(sign(i, 1, true));
		assert_memory_equal(signatures[0], first[i], RRSIG_SIGNATURE);
	}
	assert_int_equal(cache.n_entries, 2 * SIGNATURE_WAYS);
	assert_true(sign(0, JOBS, true));
	assert_memory_equal(signatures, first, sizeof first);
	assert_int_equal(counter_read(&signer.n_cached), 2 * SIGNATURE_WAYS);
}

/* Rule: an entry that another thread has half written is not believed. */
TEST(cache__torn_entry__signed_again, FIXTURE)
{
	uint8_t first[RRSIG_SIGNATURE];

	cache.n_sets = 1;
	assert_true(sign(7, 1, true));
	memcpy(first, signatures[0], sizeof first);
	for (unsigned i = 0; i < SIGNATURE_WORDS; i++) {
		sets[0].entries[0].words[i] ^= 1;
		assert_true(sign(7, 1, true));
		assert_memory_equal(signatures[0], first, sizeof first);
	}
	assert_int_equal(counter_read(&signer.n_cached), 0);
}

/* Rule: a key signs only with its cluster's secrets and its own public key. */
TEST(sign__foreign_key__fails, FIXTURE)
{
	key.public[0] ^= 1;
	assert_false(sign(0, 1, true));
	key.public[0] ^= 1;
	assert_true(sign_key_is_usable(&key, &secrets));
	secrets_generate(&secrets);
	assert_false(sign(0, JOBS, true));
	assert_int_equal(cache.n_entries, 0);
}

TEST_MAIN(start_crypto, NULL)

/*
 * crypto/renewal: who can read renewed secrets, and what old versions still
 * open.
 */
#include "unit/unit.h"

#include "crypto/pin_hash.h"
#include "crypto/renewal.h"
#include "crypto/crypto.h"
#include "unit/blob.h"
#include "unit/set_up.h"

static struct arena arena;
static struct cluster_secrets member, other; /* both begin with version 0 */
static struct wrapping_key member_key, other_key;
static struct secrets_record record;
static uint8_t wrapped[WRAPPED_KEY_LEN];

static int
setup(void **state)
{
	(void)state;
	arena_init(&arena);
	secrets_generate(&member);
	other = member;
	wrapping_key_derive(&member_key, &(struct hash){ { 1 } });
	wrapping_key_derive(&other_key, &(struct hash){ { 2 } });
	record.version = 0;
	return 0;
}

static int
teardown(void **state)
{
	(void)state;
	renewal_forget(&member);
	renewal_forget(&other);
	arena_fini(&arena);
	return 0;
}

#define FIXTURE setup, teardown

static bool
adopt(struct cluster_secrets *known, const struct wrapping_key *key)
{
	return renewal_adopt(known, &record, (struct blob){ wrapped, sizeof wrapped }, key);
}

static void
renew(void)
{
	struct cluster_secrets fresh;

	secrets_generate(&fresh);
	fresh.version = ++record.version;
	arena_reset(&arena);
	record.list = renewal_list(&arena, &member, &fresh);
	assert_true(renewal_wrap(wrapped, &fresh, member_key.public));
	assert_true(adopt(&member, &member_key));
}

/* Rule: the old secrets and the records open nothing that is sealed anew. */
TEST(renewal_adopt__not_a_member__reads_nothing, FIXTURE)
{
	uint8_t old[4 + SEAL_EXTRA], sealed[sizeof old], opened[4];
	const struct blob was = { old, sizeof old };

	secret_seal(old, (const uint8_t *)"tsig", 4, &member);
	assert_false(secret_reseal(sealed, was, &member));
	renew();
	assert_true(secret_reseal(sealed, was, &member));
	assert_false(adopt(&other, &other_key));
	assert_int_equal(secret_open(opened, sealed, sizeof sealed, &other), ERR_CORRUPT);
	assert_int_equal(secret_open(opened, old, sizeof old, &member), OK);
	assert_int_equal(secret_open(opened, sealed, sizeof sealed, &member), OK);
	assert_memory_equal(opened, "tsig", 4);
}

/* Rule: a PIN keeps its pepper, also for a registrar that missed that renewal.
 * One that lacks the pepper does not call the PIN wrong. */
TEST(pin_verifier_check__older_pepper__right, FIXTURE)
{
	struct pin_record pin;
	bool is_right = false;

	renew();
	assert_int_equal(pin_verifier_make(&pin, BLOB("493821"), &member, NULL), OK);
	renew();
	assert_int_equal(
	    pin_verifier_check(&is_right, &pin, BLOB("493821"), &other, NULL), ERR_CORRUPT);
	assert_true(adopt(&other, &member_key));
	assert_int_equal(pin_verifier_check(&is_right, &pin, BLOB("493821"), &other, NULL), OK);
	assert_true(is_right);
}

/* Rule: a thief cannot choose the next version in advance. */
TEST(renewal_adopt__planted_version__ignored, FIXTURE)
{
	uint8_t plain[2][4 + SEAL_KEY_LEN + PEPPER_LEN] = { { 0, 0, 0, 1 }, { 0, 0, 0, 2 } };
	uint8_t list[sizeof plain + SEAL_EXTRA];
	const struct cluster_secrets thief = { .version = 1 };

	record = (struct secrets_record){ .version = 1,
		.list = { list, secret_seal(list, (uint8_t *)plain, sizeof plain, &thief) } };
	assert_true(renewal_wrap(wrapped, &thief, member_key.public));
	assert_true(adopt(&member, &member_key));
	assert_null(secrets_find(&member, 2));
}

/* Rule: a thief cannot use up the versions. */
TEST(renewal_list__very_many__keeps_the_newest, FIXTURE)
{
	renew();
	record.version = SECRETS_KEPT - 1;
	renew();
	assert_true(adopt(&other, &member_key));
	assert_non_null(secrets_find(&other, 1));
	renewal_forget(&other);
	renew();
	assert_true(adopt(&other, &member_key));
	assert_null(secrets_find(&other, 1));
	assert_non_null(secrets_find(&other, SECRETS_KEPT));
}

TEST_MAIN(start_crypto, NULL)

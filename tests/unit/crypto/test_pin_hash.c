/*
 * crypto/pin_hash: verifiers of PINs, and ids of port codes.
 */
#include "unit/unit.h"

#include "crypto/key_file.h"
#include "crypto/pin_hash.h"
#include "crypto/crypto.h"
#include "unit/blob.h"

#include <sched.h>
#include <signal.h>
#include <string.h>

static struct cluster_secrets secrets;
static struct hasher *hasher; /* NULL: hashed in this process */

static int
setup(void **state)
{
	(void)state;
	assert_int_equal(sec_init(), OK);
	secrets_generate(&secrets);
	return 0;
}

static bool
check(const struct pin_record *verifier, struct blob pin, const struct cluster_secrets *by)
{
	bool is_right = true;

	assert_int_equal(pin_verifier_check(&is_right, verifier, pin, by, hasher), OK);
	return is_right;
}

/* Rule: only the right PIN is accepted, and only with the pepper of the
 * cluster. Two verifiers of one PIN differ. */
TEST(pin_verifier_check__right_and_wrong)
{
	struct cluster_secrets other = secrets;
	struct pin_record verifier;
	struct pin_record again;

	assert_int_equal(pin_verifier_make(&verifier, BLOB("493821"), &secrets, hasher), OK);
	assert_int_equal(verifier.memory_kib, 19456);
	assert_int_equal(verifier.passes, 2);
	assert_true(check(&verifier, BLOB("493821"), &secrets));
	assert_false(check(&verifier, BLOB("493822"), &secrets));
	assert_false(check(&verifier, BLOB("49382"), &secrets));
	other.pepper[0] ^= 1;
	assert_false(check(&verifier, BLOB("493821"), &other));
	assert_int_equal(pin_verifier_make(&again, BLOB("493821"), &secrets, hasher), OK);
	assert_memory_not_equal(again.salt, verifier.salt, PIN_SALT_LEN);
	assert_memory_not_equal(again.hash, verifier.hash, PIN_HASH_LEN);
}

/* Rule: a verifier tells whether its PIN is too long to be found by trying. */
TEST(pin_verifier_make__ten_characters__long)
{
	struct pin_record verifier;

	assert_int_equal(pin_verifier_make(&verifier, BLOB("493821773"), &secrets, hasher), OK);
	assert_false(pin_is_long(&verifier));
	assert_int_equal(pin_verifier_make(&verifier, BLOB("4938217730"), &secrets, hasher), OK);
	assert_true(pin_is_long(&verifier));
	assert_true(check(&verifier, BLOB("4938217730"), &secrets));
}

/* Rule: for a number without a PIN, every PIN is wrong. */
TEST(pin_verifier_check__no_verifier__wrong)
{
	assert_false(check(NULL, BLOB("493821"), &secrets));
}

/* Rule: a verifier that needs too much memory or time is corrupt. */
TEST(pin_verifier_check__too_costly__corrupt)
{
	struct pin_record verifier = {
		.memory_kib = PIN_MEMORY_KIB_MAX + 1, .passes = 1, .salt = { 1 }
	};
	bool is_right = false;

	assert_int_equal(pin_verifier_check(&is_right, &verifier, BLOB("493821"), &secrets, hasher),
	    ERR_CORRUPT);
	verifier.memory_kib = 1024;
	verifier.passes = PIN_PASSES_MAX + 1;
	assert_int_equal(pin_verifier_check(&is_right, &verifier, BLOB("493821"), &secrets, hasher),
	    ERR_CORRUPT);
	assert_false(is_right);
}

/* Rule: the id depends on code, OCN and cluster. */
TEST(code_id__anything_else__another)
{
	struct cluster_secrets other = secrets;
	struct blob code = BLOB("7Q2M-XK90-11ZP-0G");

	uint64_t id = code_id("5678", code, &secrets);
	assert_true(code_id("5678", code, &secrets) == id);
	assert_true(code_id("5679", code, &secrets) != id);
	assert_true(code_id("5678", BLOB("7Q2M-XK90-11ZP-0H"), &secrets) != id);
	assert_true(code_id("", BLOB("56787Q2M-XK90-11ZP-0G"), &secrets) != id);
	other.pepper[0] ^= 1;
	assert_true(code_id("5678", code, &other) != id);
}

/* Rule: the child process computes the same hash, at our priority. If it is
 * stopped, it is continued. If it is killed, this process does the work. */
TEST(hasher_run__own_process__same_and_survived)
{
	struct pin_record verifier;

	assert_int_equal(pin_verifier_make(&verifier, BLOB("493821"), &secrets, NULL), OK);
	hasher = hasher_create();
	assert_non_null(hasher);
	assert_true(check(&verifier, BLOB("493821"), &secrets));
	assert_false(check(&verifier, BLOB("493822"), &secrets));
	assert_int_equal(sched_getscheduler(hasher_process(hasher)), sched_getscheduler(0));
	assert_int_equal(kill(hasher_process(hasher), SIGSTOP), 0);
	assert_true(check(&verifier, BLOB("493821"), &secrets));
	assert_int_equal(kill(hasher_process(hasher), SIGKILL), 0);
	assert_true(check(&verifier, BLOB("493821"), &secrets));
	assert_false(check(&verifier, BLOB("493822"), &secrets));
	hasher_destroy(hasher);
	hasher = NULL;
}

static enum status
parse(struct key_file *file, const char *text)
{
	return key_secret_parse(file, text, strlen(text));
}

/* Rule: a secret is "algorithm:base64" with 16 to 64 bytes. */
TEST(key_secret_parse__forms)
{
	struct key_file file;

	assert_int_equal(parse(&file, "hmac-sha512:MDEyMzQ1Njc4OTAxMjM0NQ=="), OK);
	assert_int_equal(file.algorithm, MAC_SHA512);
	assert_int_equal(file.len, 16);
	assert_memory_equal(file.secret, "0123456789012345", 16);
	assert_int_equal(parse(&file, "hmac-sha512:MDEyMzQ1Njc4OTAxMjM0"), ERR_MALFORMED);
	assert_int_equal(parse(&file, "hmac-sha512"), ERR_MALFORMED);
	assert_int_equal(parse(&file, ""), ERR_MALFORMED);
	assert_int_equal(parse(&file, "hmac-sha512:***"), ERR_MALFORMED);
	assert_int_equal(parse(&file, "hmac-rot13:MDEyMzQ1Njc4OTAxMjM0NQ=="), ERR_UNSUPPORTED);
}

TEST_MAIN(setup, NULL)

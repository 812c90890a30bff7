/*
 * crypto/seal: the file of secrets, and encrypted TSIG secrets.
 */
#include "unit/unit.h"

#include "crypto/seal.h"
#include "crypto/crypto.h"
#include "unit/set_up.h"
#include "unit/temp_dir.h"

#include <sys/stat.h>

static struct temp_dir dir;
static char path[2 * TEMP_PATH_MAX];

static int
setup(void **state)
{
	(void)state;
	temp_dir_make(&dir);
	temp_dir_file(path, &dir, "secrets");
	return 0;
}

static int
teardown(void **state)
{
	(void)state;
	temp_dir_remove(&dir);
	return 0;
}

#define FIXTURE setup, teardown

/* Rule: saved secrets are loaded again, and only the owner can read the
 * file. */
TEST(secrets_load__saved__same, FIXTURE)
{
	struct cluster_secrets saved, loaded;
	struct stat info;

	secrets_generate(&saved);
	assert_int_equal(secrets_save(&saved, path, NULL), OK);
	assert_int_equal(secrets_load(&loaded, path, NULL), OK);
	assert_memory_equal(saved.seal_key, loaded.seal_key, SEAL_KEY_LEN);
	assert_memory_equal(saved.pepper, loaded.pepper, PEPPER_LEN);
	assert_int_equal(stat(path, &info), 0);
	assert_int_equal(info.st_mode & 0777, 0600);
}

/* Rule: a changed byte anywhere is noticed. */
TEST(secrets_load__any_byte_changed__corrupt, FIXTURE)
{
	struct cluster_secrets saved, loaded;
	char text[512];

	secrets_generate(&saved);
	assert_int_equal(secrets_save(&saved, path, NULL), OK);
	FILE *file = fopen(path, "r");
	size_t len = fread(text, 1, sizeof text, file);
	fclose(file);
	for (size_t i = 0; i < len; i++) {
		text[i] ^= 1;
		file = fopen(path, "w");
		assert_int_equal(fwrite(text, 1, len, file), len);
		fclose(file);
		assert_int_equal(secrets_load(&loaded, path, NULL), ERR_CORRUPT);
		text[i] ^= 1;
	}
}

/* Rule: a file that others can read is not used. */
TEST(secrets_load__readable_by_others__corrupt, FIXTURE)
{
	struct cluster_secrets saved, loaded;
	struct reason reason = { "" };

	secrets_generate(&saved);
	assert_int_equal(secrets_save(&saved, path, NULL), OK);
	assert_int_equal(chmod(path, 0640), 0);
	assert_int_equal(secrets_load(&loaded, path, &reason), ERR_CORRUPT);
	assert_non_null(strstr(reason.text, "other users can read"));
}

/* Rule: a missing file is not the same as a corrupt one. */
TEST(secrets_load__no_file__not_found, FIXTURE)
{
	struct cluster_secrets loaded;

	assert_int_equal(secrets_load(&loaded, path, NULL), ERR_NOT_FOUND);
}

/* Rule: a sealed secret can be opened only with its key, and only unchanged. */
TEST(secret_open__changed_or_other_key__corrupt)
{
	static const uint8_t secret[32] = "0123456789abcdef0123456789abcde";
	struct cluster_secrets ours, other;
	uint8_t sealed[sizeof secret + SEAL_EXTRA];
	uint8_t opened[sizeof secret];

	secrets_generate(&ours);
	secrets_generate(&other);
	size_t len = secret_seal(sealed, secret, sizeof secret, &ours);
	assert_int_equal(len, sizeof sealed);
	assert_int_equal(secret_open(opened, sealed, len, &ours), OK);
	assert_memory_equal(opened, secret, sizeof secret);
	assert_int_equal(secret_open(opened, sealed, len, &other), ERR_CORRUPT);
	for (size_t i = 0; i < len; i++) {
		sealed[i] ^= 0x80;
		assert_int_equal(secret_open(opened, sealed, len, &ours), ERR_CORRUPT);
		sealed[i] ^= 0x80;
	}
	for (size_t i = 0; i < len; i++)
		assert_int_not_equal(secret_open(opened, sealed, i, &ours), OK);
}

TEST_MAIN(start_crypto, NULL)

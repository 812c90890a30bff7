/* Sign-in tokens: who accepts them, and for how long. */
#include "unit/unit.h"

#include "crypto/token.h"

#include "crypto/crypto.h"
#include "unit/set_up.h"

#include <string.h>

enum { NOW_S = 1800000000 };

TEST(token_verify__renewed__until_twelve_hours)
{
	struct token token = { .version = 7, .key = { 3, "\1a", 0 } };
	struct cluster_secrets secrets;
	char text[TOKEN_TEXT];
	uint64_t now_s = NOW_S;

	secrets_generate(&secrets);
	token_issue(text, &token, &secrets, now_s);
	assert_false(token_verify(&token, blob_of_text(text), &secrets, now_s + 1800));
	for (; now_s < NOW_S + 12 * 3600; now_s += 1200) {
		assert_true(token_verify(&token, blob_of_text(text), &secrets, now_s));
		token_issue(text, &token, &secrets, now_s);
	}
	assert_false(token_verify(&token, blob_of_text(text), &secrets, now_s));
	assert_int_equal(token.version, 7);
	assert_memory_equal(token.key.bytes, "\1a", 3);
}

TEST(token_verify__altered_or_other_secrets__refused)
{
	struct token token = { .version = 7, .number.packed = 99 };
	struct cluster_secrets secrets;
	struct cluster_secrets newer;
	char text[TOKEN_TEXT];

	secrets_generate(&secrets);
	secrets_generate(&newer);
	token_issue(text, &token, &secrets, NOW_S);
	for (size_t i = 0; text[i] != '\0'; i++) {
		const char was = text[i];
		text[i] = was == 'A' ? 'Q' : 'A';
		assert_false(token_verify(&token, blob_of_text(text), &secrets, NOW_S));
		text[i] = '\0';
		assert_false(token_verify(&token, blob_of_text(text), &secrets, NOW_S));
		text[i] = was;
	}
	assert_true(token_verify(&token, blob_of_text(text), &secrets, NOW_S));
	secrets.newer = &newer;
	assert_false(token_verify(&token, blob_of_text(text), &secrets, NOW_S));
}

TEST_MAIN(start_crypto, NULL)

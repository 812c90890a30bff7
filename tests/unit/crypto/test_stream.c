/*
 * crypto/crypto: the stream cipher that encrypts the store's values.
 */
#include "unit/unit.h"

#include "crypto/crypto.h"
#include "unit/random.h"

#include <sodium.h>

/* Rule: the stream is that of one plain call of ChaCha20, however the data are split and padded.
 * Otherwise stored values could not be decrypted. */
TEST(sec_stream_xor__every_length__plain_chacha20)
{
	uint8_t key[SEC_KEY_LEN];
	uint8_t nonce[SEC_NONCE_LEN];
	uint8_t got[800];
	uint8_t want[sizeof got];

	assert_int_equal(sec_init(), OK);
	random_fill(key, sizeof key, 1);
	random_fill(nonce, sizeof nonce, 2);
	for (size_t len = 0; len < sizeof got; len++) {
		random_fill(got, sizeof got, len);
		memcpy(want, got, sizeof want);
		assert_int_equal(crypto_stream_chacha20_xor(want, want, len, nonce, key), 0);
		sec_stream_xor(got, len, nonce, key);
		assert_memory_equal(got, want, sizeof got);
	}
}

TEST_MAIN(NULL, NULL)

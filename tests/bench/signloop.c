/*
 * signloop: the CPU time that libsodium alone takes for an Ed25519 signature.
 * No signed transfer can be cheaper. Prints microseconds.
 */
#include <sodium.h>
#include <stdio.h>
#include <time.h>

enum {
	N_SIGNATURES = 100000,
	DATA_LEN = 200, /* bytes, as of a number's NAPTR records */
};

int
main(void)
{
	unsigned char public[crypto_sign_PUBLICKEYBYTES];
	unsigned char private[crypto_sign_SECRETKEYBYTES];
	unsigned char data[DATA_LEN] = { 0 };

	if (sodium_init() < 0 || crypto_sign_keypair(public, private) != 0)
		return 1;
	const clock_t began = clock();
	for (unsigned i = 0; i < N_SIGNATURES; i++) {
		unsigned char signature[crypto_sign_BYTES];
		data[i % DATA_LEN]++;
		crypto_sign_detached(signature, NULL, data, DATA_LEN, private);
	}
	printf("%.2f\n", (double)(clock() - began) / CLOCKS_PER_SEC * 1e6 / (double)N_SIGNATURES);
	return 0;
}

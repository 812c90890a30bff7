/*
 * Random numbers, comparing and wiping of secrets, by libsodium.
 */
#include "sec/sec.h"

#include <sodium.h>

#include <malloc.h> /* glibc: malloc_usable_size */
#include <stdlib.h>

enum status
sec_init(void)
{
	return sodium_init() < 0 ? ERR_UNSUPPORTED : OK;
}

void
sec_random(void *out, size_t len)
{
	randombytes_buf(out, len);
}

void
sec_wipe(void *data, size_t len)
{
	sodium_memzero(data, len);
}

void
sec_free(void *data)
{
	if (data != NULL)
		sec_wipe(data, malloc_usable_size(data));
	free(data);
}

bool
sec_equal(const void *a, const void *b, size_t len)
{
	return sodium_memcmp(a, b, len) == 0;
}

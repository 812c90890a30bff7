/*
 * Random numbers, and secrets in memory. Any thread may call these functions
 * after sec_init.
 */
#ifndef SEC_SEC_H
#define SEC_SEC_H

#include "base/status.h"

#include <stdbool.h>
#include <stddef.h>

/* Initialise libsodium. Every program that uses sec/ calls this first.
 * @return OK; ERR_UNSUPPORTED: end the program. */
MUST_CHECK enum status sec_init(void);

/* Fill memory with random bytes, good enough for keys. */
void sec_random(void *out, size_t len);

/* Compare two secrets in constant time. */
bool sec_equal(const void *a, const void *b, size_t len);

/* Overwrite a secret with zeroes, also where a compiler would leave that
 * out. */
void sec_wipe(void *data, size_t len);

/* Wipe and free a block from malloc that may hold a secret. NULL is allowed. */
void sec_free(void *data);

#endif

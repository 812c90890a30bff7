/*
 * Set-up functions for TEST_MAIN that several programs share.
 */
#ifndef UNIT_SET_UP_H
#define UNIT_SET_UP_H

#include "base/sys/log.h"
#include "crypto/crypto.h"

/* Initialize the cryptographic library, as each program does when it starts. */
static inline int
start_crypto(void **state)
{
	(void)state;
	return sec_init() == OK ? 0 : -1;
}

/* Keep all log entries but errors out of the tests' output. */
static inline int
log_only_errors(void **state)
{
	(void)state;
	log_configure(LOG_FORMAT_TEXT, LOG_LEVEL_ERROR);
	return 0;
}

#endif

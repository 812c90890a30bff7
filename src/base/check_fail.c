/*
 * Aborts after a failed assertion. No other file of the pure modules writes to
 * stderr. Thread-safe.
 */
#include "base/check.h"

#include <stdio.h>
#include <stdlib.h>

void
check_fail(const char *kind, const char *what, const char *file, int line)
{
	fprintf(stderr, "fatal: %s failed: %s (%s:%d)\n", kind, what, file, line);
	abort();
}

/*
 * Allocation that cannot fail: out of memory, the process aborts through
 * check_fail. Release the result with free. Thread-safe.
 *
 * Code that can recover from the failure of a large allocation, for example by
 * refusing one client, calls malloc and checks the result.
 */
#ifndef BASE_XALLOC_H
#define BASE_XALLOC_H

#include <stddef.h>

/* Allocate n zeroed items of len bytes. @return never NULL. */
void *xcalloc(size_t n, size_t len) __attribute__((returns_nonnull));

/* Allocate or resize a buffer, without zeroing it. @return never NULL. */
void *xmalloc(size_t len) __attribute__((returns_nonnull));
void *xrealloc(void *old, size_t len) __attribute__((returns_nonnull));

#endif

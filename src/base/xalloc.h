/*
 * Allocation that cannot fail: without memory the process ends through
 * check_fail. Give the result to free. Any thread may call these functions.
 *
 * Code that has a useful way to go on without a large block, such as refusing
 * one client, calls malloc and checks the result.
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

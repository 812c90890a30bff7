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

/*
 * Make room for at least `n` items in a growing array. The capacity doubles when it runs out, so
 * appending takes constant time on average:
 *
 *	list->rows = xgrow(list->rows, &list->cap, list->n + 1, sizeof *list->rows);
 *	list->rows[list->n++] = row;
 *
 * @param cap in and out: the capacity, in items. Begin with NULL and 0.
 * @return the array, which may have moved. New items are not zeroed.
 */
void *xgrow(void *items, size_t *cap, size_t n, size_t item_len);

#endif

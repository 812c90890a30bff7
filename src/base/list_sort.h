/*
 * Sort a singly linked list of any struct.
 */
#ifndef BASE_LIST_SORT_H
#define BASE_LIST_SORT_H

#include <stddef.h>

/*
 * Stable merge sort, in place and O(n log n) in the worst case.
 * @param first first item, or NULL.
 * @param next the offset, within an item, of the pointer to the next item.
 * @param compare returns negative, 0 or positive, as for qsort.
 * @return the new first item.
 */
void *list_sort(void *first, size_t next, int (*compare)(const void *a, const void *b));

enum { LIST_SORTER_RUNS = 64 };

/* An incremental form of the sort, in which no call needs more than linear
 * time. The caller sets the first two members and zeroes the others. */
struct list_sorter {
	size_t next;
	int (*compare)(const void *a, const void *b);
	void *runs[LIST_SORTER_RUNS]; /* runs[i] is NULL, or a sorted list of 2^i items */
	size_t n_runs;                /* runs[i] is NULL for every i >= n_runs */
};

/* Add an item. Its link is overwritten. */
void list_sorter_add(struct list_sorter *sorter, void *item);

/* Finish the sort. @return the first item. */
void *list_sorter_end(struct list_sorter *sorter);

#endif

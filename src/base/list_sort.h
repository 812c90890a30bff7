/*
 * Sort a singly linked list of any struct.
 */
#ifndef BASE_LIST_SORT_H
#define BASE_LIST_SORT_H

#include <stddef.h>

/*
 * Stable merge sort: n log n comparisons whatever the order of the input, and
 * no memory beside the list itself.
 * @param first first item, or NULL. @param next offsetof the member that points
 * to the next item. @param compare negative, 0 or positive as item a comes
 * before, is equal to or comes after item b.
 * @return the new first item.
 */
void *list_sort(void *first, size_t next,
    int (*compare)(const void *a, const void *b));

enum { LIST_SORTER_RUNS = 64 };

/* The same sort for items that come one by one. No call takes more than linear
 * time. The caller sets the first two members, and the others to zero. */
struct list_sorter {
	size_t next;
	int (*compare)(const void *a, const void *b);
	void *runs[LIST_SORTER_RUNS]; /* [i]: none, or 2^i sorted items */
	size_t n_runs;                /* of them, that have been used */
};

/* Add an item. Its link is overwritten. */
void list_sorter_add(struct list_sorter *sorter, void *item);

/* End the sort. @return the first item. */
void *list_sorter_end(struct list_sorter *sorter);

#endif

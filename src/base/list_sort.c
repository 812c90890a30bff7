/*
 * Merge sort of linked lists, without recursion. Links are copied with memcpy,
 * because their type differs from list to list.
 */
#include "base/list_sort.h"

#include <string.h>

/* Merge two sorted lists. On a tie, the item from a comes first. */
static void *
merge(void *a, void *b, size_t next, int (*compare)(const void *, const void *))
{
	void *first = NULL;
	char *link = (char *)&first;

	while (a != NULL && b != NULL) {
		void **from = compare(a, b) <= 0 ? &a : &b;
		memcpy(link, from, sizeof *from);
		link = (char *)*from + next;
		memcpy(from, link, sizeof *from);
	}
	memcpy(link, a != NULL ? &a : &b, sizeof a);
	return first;
}

void
list_sorter_add(struct list_sorter *sorter, void *item)
{
	size_t i = 0;

	memset((char *)item + sorter->next, 0, sizeof item);
	for (; sorter->runs[i] != NULL; i++) {
		item = merge(sorter->runs[i], item, sorter->next, sorter->compare);
		sorter->runs[i] = NULL;
	}
	sorter->runs[i] = item;
	if (i == sorter->n_runs)
		sorter->n_runs++;
}

void *
list_sorter_end(struct list_sorter *sorter)
{
	void *sorted = NULL;

	for (size_t i = 0; i < sorter->n_runs; i++)
		sorted = merge(sorter->runs[i], sorted, sorter->next, sorter->compare);
	return sorted;
}

void *
list_sort(void *first, size_t next, int (*compare)(const void *, const void *))
{
	struct list_sorter sorter = { .next = next, .compare = compare };

	while (first != NULL) {
		void *item = first;
		memcpy(&first, (char *)item + next, sizeof first);
		list_sorter_add(&sorter, item);
	}
	return list_sorter_end(&sorter);
}

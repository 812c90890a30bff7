/*
 * Finds the differences between the file of a list and the registry. Rows and
 * stored names have the same order, so one merge compares them, without the
 * rules and without the store. It runs on the import's thread.
 */
#ifndef API_IMPORT_LIST_DIFF_H
#define API_IMPORT_LIST_DIFF_H

#include "api/import/planner.h"

/* The differences among allocations, or among assignments. Both are sorted. */
struct list_changes {
	struct file_names rows; /* that may differ, as in import->names */
	struct file_names gone; /* in the list, and not in the file */
};

struct list_diff {
	struct list_changes blocks;
	struct list_changes numbers;
	uint64_t n_held; /* numbers to which the list gives a holder so far */
};

/* Compare, and count the unchanged rows as done. The dry run of a list of
 * assignments also reports the ported numbers that no list has. */
void list_diff_find(struct list_diff *out, struct planner *planner);

/* Free the memory. */
void list_diff_clear(struct list_diff *diff);

#endif

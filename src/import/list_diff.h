/*
 * Finds the differences between the registry and the file of a sync. A sync imports the current
 * file of a list that another system maintains, such as a database of ported numbers. A stored name
 * is "in" the list that wrote it.
 *
 * Rows and stored names have the same order, so one merge compares them, without the rules. The
 * merge reads the database on disk only for subscriber data and aging (recently released) numbers.
 * It runs on the import's thread.
 */
#ifndef IMPORT_LIST_DIFF_H
#define IMPORT_LIST_DIFF_H

#include "import/planner.h"

/* The result of the comparison. Each index is sorted. */
struct list_diff {
	struct subject_index blocks; /* the rows of blocks that may differ */
	/* The names that are in the list, but not in the file. They have no row, so the value of
	 * each element repeats its key. */
	struct subject_index gone_blocks;
	struct subject_index gone_numbers;
	/* The numbers without a row that this registry has ported or relabeled to the carrier of
	 * their block. The file agrees with such a port back, since it does not list the number as
	 * ported. They are collected only with `take_over`. */
	struct subject_index ports_back;
	uint64_t n_held; /* how many numbers the list gives a holder before this sync */
};

/*
 * Compare the file with the registry, and count the unchanged rows as done. This removes the
 * unchanged numbers from import->names, but leaves all blocks there.
 *
 * If the file allocates blocks, this also warns of held blocks that are in no list. If the file
 * assigns numbers, it warns of ported numbers that are in no list; a dry run reports those as
 * differences instead.
 */
void list_diff_find(struct list_diff *out, struct planner *planner);

/* Whether a name joins the sync's list as soon as a row names its present holder, even without the
 * option `take_over`. That is so for an assigned number that is in no list yet. */
static inline bool
list_diff_may_join(const struct numbering *stored)
{
	return stored->kind == NUMBERING_ASSIGNMENT && stored->list.len == 0;
}

/* Whether an aging number was in the sync's list, and was released by a carrier other than the
 * block's holder. The subscriber may have ported back, so the number returns to the block when the
 * row leaves the file. */
bool list_diff_is_released_port(
    struct planner *planner, struct subject number, const struct number_state *state);

/* Free the memory. */
void list_diff_clear(struct list_diff *diff);

#endif

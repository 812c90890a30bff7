/*
 * The state of an undo (undo.h), and its access to earlier slots. The engine
 * thread calls this.
 */
#ifndef RULES_UNDO_HISTORY_H
#define RULES_UNDO_HISTORY_H

#include "rules/validation.h"

struct undo {
	struct validation *validation;
	uint64_t slot;
	struct dname key;   /* of a whole slot: whose changes; len 0: those
			     * without a key */
	bool is_whole_slot; /* not only some names */
	const struct transaction *transactions;
	size_t n_transactions;
	struct undone *names;
	size_t n_staying;
	size_t bytes_left; /* of changesets that may still be read */
	bool is_indexed;   /* read only the slots that the index names */
};

/* A walk through earlier slots, the newest first. */
struct undo_walk {
	struct undo *undo;
	enum status (*visit)(struct undo_walk *walk,
	    const struct transaction *transactions, size_t n_transactions);
	struct blob subtree; /* whose last change is sought; or empty */
	bool is_found;       /* ends the walk */
	struct arena arena;
	enum status status;
};

/* Refuse the undo of undo->slot. @return ERR_REFUSED. */
MUST_CHECK enum status undo_refuse(struct undo *undo, const char *text);

/* Read a changeset. @param arena holds the transactions. @return see
 * validation.h. */
MUST_CHECK enum status undo_read_slot(struct undo *undo, uint64_t slot,
    struct arena *arena, const struct transaction **transactions,
    size_t *n_transactions);

/* Visit the slots after undo->slot that may have changed the numbers.
 * @return what `visit` returned; see validation.h. */
MUST_CHECK enum status undo_walk_back(struct undo_walk *walk,
    const struct tn *numbers, size_t n_numbers);

#endif

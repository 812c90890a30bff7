/*
 * An undo (undo.h) reverts a number and each of its extensions separately, but they have one
 * subscriber. So it leaves an extension alone whose old values were those of another subscriber
 * than the number will have. And it does not give a number back to an earlier subscriber together
 * with the present one's extensions.
 *
 * These functions return as described in validation.h. The engine thread calls them.
 */
#ifndef RULES_HISTORY_UNDO_FAMILY_H
#define RULES_HISTORY_UNDO_FAMILY_H

#include "rules/history/undo_history.h"

/* The history of an assigned number that can have extensions. */
struct family {
	struct write_set_name *number;
	const struct name_step *earliest; /* the changes of the subscriber's name (opaque) */
	bool is_handed_over;              /* by the action */
	/* The position of the latest hand-over or new assignment after the action that has not been
	 * undone, or 0. */
	uint64_t last_successor;
	/* How many undos of such changes have been seen without the changes themselves, and the
	 * position of the latest one. */
	uint32_t n_returns;
	uint64_t last_return;
	/* The undo would change the subscriber, and leave some of the extensions as they are. */
	bool is_in_doubt;
};

/* If a subject is or extends an assigned number that can have extensions, set its `family`. Call
 * this before the history is read, which must then include that of the number. */
enum status undo_family_watch(struct undo *undo, struct undone *subject);

/* Note what a transaction did to the watched numbers. Call this for the latest one first. */
void undo_family_note(struct undo *undo, const struct transaction *transaction, uint64_t position);

/* Set is_changed_since in the subjects that must stay. Call this after undo_values_narrow. */
enum status undo_family_check(struct undo *undo);

#endif

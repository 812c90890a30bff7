/*
 * Finds in the history what a carrier had at a number when an import took the number from it. A
 * sync needs this to repair a wrong file (give_back.h). All functions run on the import's thread.
 */
#ifndef IMPORT_TAKINGS_H
#define IMPORT_TAKINGS_H

#include "import/planner.h"

/* A number that a row returns to a carrier within this many days has the same subscriber. */
enum { TAKINGS_DAYS = 7 };

/* A search of the recent history. Its members are private. */
struct takings {
	struct planner *planner;
	uint64_t too_old; /* no slot up to this one is recent */
	/* The changeset that was read last. Neighboring rows mostly need the same one. */
	struct arena arena;
	uint64_t slot;
	const struct transaction *transactions;
	size_t n_transactions;
};

/* Begin a search, which the caller must end with takings_end. */
void takings_begin(struct takings *out, struct planner *planner);

/* End a search, and free its memory. */
void takings_end(struct takings *takings);

/*
 * Find the transaction in which an import took a number from the carrier `ocn`. It counts only if
 * that carrier had assigned the number, has not had it since, and lost it in the last TAKINGS_DAYS.
 * Nor does it count if the carrier has been removed since, because its code may now be another
 * company's. A failure of the store interrupts the import.
 * @return the transaction, which is valid until the next call; or NULL if there is none.
 */
const struct transaction *takings_find(struct takings *takings, struct tn number, struct blob ocn);

/* Whether the carrier `ocn` has lost a block around this number in the last TAKINGS_DAYS. A failure
 * of the store interrupts the import. */
bool takings_has_block(struct takings *takings, struct tn number, struct blob ocn);

/* Add to `out` each number with this prefix that the authority has taken from the carrier `ocn` in
 * the last TAKINGS_DAYS. A number may be added twice. A failure of the store interrupts the
 * import. */
void takings_list(
    struct subject_index *out, struct takings *takings, struct tn prefix, struct blob ocn);

#endif

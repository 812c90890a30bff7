/*
 * Refuses a sheet that lists a number, but would end its calls by leaving out the row of its block
 * or entry. A plain list of customers is such a file. The planner (sheet.c) notes the rows that
 * each such entry serves, rehearses its removals, and then checks what is left for those rows.
 * These functions run on the import's thread, and call planner_next_row.
 */
#ifndef IMPORT_SHEET_CALLS_H
#define IMPORT_SHEET_CALLS_H

#include "import/planner.h"

/* To initialize this, set `planner` and zero the rest. */
struct sheet_calls {
	struct planner *planner;
	/* private: the names with a row that inherit a call route, or else a routing number. Each
	 * value is the key of the entry that supplies it. */
	struct subject_index by_route;
	struct subject_index by_lrn;
};

/* Note the rows that are served by the carrier's entry for a prefix, which has no row. Call this
 * after all rows are planned, and before any such entry is removed.
 * @param marked the entry's values that stay because a list supplies them (marks.h). */
void sheet_calls_note(struct sheet_calls *calls, struct tn prefix, unsigned marked);

/* For each noted entry, refuse the first row that has lost its calls. Then free the memory. */
void sheet_calls_check(struct sheet_calls *calls);

#endif

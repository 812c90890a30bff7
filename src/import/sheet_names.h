/*
 * Finds the stored names that a sheet may have to change although they have no row. Its carrier may
 * have millions of synced numbers. Most of them have nothing that the sheet could empty, and the
 * search skips those without looking up their state. It runs on the import's thread.
 */
#ifndef IMPORT_SHEET_NAMES_H
#define IMPORT_SHEET_NAMES_H

#include "import/planner.h"

/* Both are sorted. They may have more than what will change, including names with a row. */
struct sheet_names {
	/* The carrier's numbers, extensions and allocations; aging names near a row; and for a sole
	 * carrier, the names without a holder. */
	struct subject_index stored;
	struct subject_index entries; /* the prefixes of its entries, as blocks */
};

/* Search the published zone. A failure interrupts the import. */
void sheet_names_find(struct sheet_names *out, struct planner *planner);

/* Free the memory. */
void sheet_names_clear(struct sheet_names *names);

#endif

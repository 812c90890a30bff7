/*
 * Finds the stored names that a sheet may have to change although they have no row. Its carrier may
 * have millions of synced numbers. Most of them have nothing that the sheet could empty, and the
 * search skips those without looking up their state. It runs on the import's thread.
 */
#ifndef IMPORT_SHEET_NAMES_H
#define IMPORT_SHEET_NAMES_H

#include "import/planner.h"

/* Both indexes are sorted. They may include names that will not change, and names that have a
 * row. */
struct sheet_names {
	/* The carrier's numbers, extensions and allocations, and the aging names that lie around or
	 * inside a row. If the carrier is the registry's only one, the names without a holder are
	 * here too. */
	struct subject_index stored;
	struct subject_index entries; /* the prefixes of its entries, as blocks */
};

/* Search the published zone. A failure interrupts the import. */
void sheet_names_find(struct sheet_names *out, struct planner *planner);

/* Free the memory. */
void sheet_names_clear(struct sheet_names *names);

#endif

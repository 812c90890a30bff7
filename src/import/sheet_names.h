/*
 * A sheet is a file with everything that one carrier holds, so its import also changes stored names
 * that have no row. This module finds those names.
 *
 * The carrier may have millions of synced numbers, which come from a list that another system
 * maintains. A missing row only empties the values of such a number. Most have no value to empty,
 * and the search skips those without looking up their state. It runs on the import's thread.
 */
#ifndef IMPORT_SHEET_NAMES_H
#define IMPORT_SHEET_NAMES_H

#include "import/planner.h"

/* Both indexes are sorted. They may include names that will not change. Most numbers that have a
 * row are left out. */
struct sheet_names {
	/* The carrier's numbers, extensions and allocations, and the aging names that lie around or
	 * inside a row. If the carrier is the registry's only one, the names without a holder are
	 * here too. */
	struct subject_index stored;
	/* The prefixes of the entries in the carrier's routing table, with the keys of blocks. If
	 * the file has labels, those of its private table are here too. */
	struct subject_index entries;
};

/* Search the published zone. A failure interrupts the import. */
void sheet_names_find(struct sheet_names *out, struct planner *planner);

/* Free the memory. */
void sheet_names_clear(struct sheet_names *names);

#endif

/*
 * Detects inherited and derived records in a zone that was dumped from a DNS
 * server, where nothing marks them. If they were imported as explicit records,
 * they would go stale when their block changes.
 *
 * A record counts as derived if the rules of zone/inheritance.h regenerate it
 * from the other records of the file, which may come in any order. In doubt a
 * record counts as explicit, so the imported zone serves exactly what the file
 * contains, provided that its allocations get their old lengths again. Any
 * thread.
 */
#ifndef E164CTL_ZONEFILE_DERIVED_H
#define E164CTL_ZONEFILE_DERIVED_H

#include "api/csv/file_names.h"
#include "model/request.h"

#include <stdbool.h>

/* TTLs of the RRsets of one type. Only those that differ from the first are
 * stored. */
struct derived_ttls {
	bool has_first;
	uint32_t first;
	struct file_names others;
};

/* A zeroed struct is empty. */
struct derived {
	/* after derived_find: only the derived ones */
	struct file_names records;
	struct file_names pools; /* pools that have digits= */
	struct derived_ttls txt;
	struct derived_ttls naptr;
};

/* Add a record of the file. */
void derived_add(struct derived *derived, const struct request_rr *rr);

/* Classify the records. Call it after the last derived_add. */
void derived_find(struct derived *derived);

/* Whether a record of the file is derived. Valid after derived_find. */
bool derived_has(const struct derived *derived, const struct request_rr *rr);

/* Free the memory. No record counts as derived afterwards. */
void derived_clear(struct derived *derived);

#endif

/*
 * Refuses the rows of a zone file whose calls would go elsewhere than the file says, because of
 * what the registry holds already. Rows of a CSV file always pass. The import's thread calls these
 * functions.
 */
#ifndef IMPORT_ZONE_ROW_H
#define IMPORT_ZONE_ROW_H

#include "import/target.h"

/* Read a row, as planner_row does. The records of one name may be scattered over a zone file, and
 * the rules must see them together. So the first row of a name also gets the records of that name's
 * later rows. */
struct row zone_row_join(struct planner *planner, struct subject_entry name);

/*
 * A zone file only adds records. So refuse a row with a route if its name already has a route that
 * the file lacks, because the name would end up with both. That happens if +12015550123 has moved
 * to another host since an earlier version of the file.
 * @param stored the name's own records.
 * @return false after refusing the row.
 */
bool zone_row_check_routes(struct planner *planner, const struct row *row, struct blob stored);

/* Refuse a wildcard of a zone file that would not route the calls that it routes in standard DNS.
 * Allocated numbers inherit only from their holder's routing table. So if +1201555* has no holder,
 * it would not answer for the allocated block +12015551*. A bare * is refused too, because any
 * number would hide it.
 * @return false after refusing the row. */
bool zone_row_check_wildcard(struct planner *planner, const struct row *row);

/* In standard DNS, a wildcard does not match in a branch that has names of its own, so zone files
 * repeat the wildcard inside such branches (RFC 4592 2.2.1). Warn if a row is such a copy, and
 * could be removed without rerouting any call. Call this after the row has been planned. */
void zone_row_warn_of_copy(struct planner *planner, const struct target *target);

#endif

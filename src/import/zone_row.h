/*
 * Refuses the rows of a zone file whose calls would go elsewhere than the file says, because of
 * what the registry holds already. Rows of a CSV file always pass. The import's thread calls these
 * functions.
 */
#ifndef IMPORT_ZONE_ROW_H
#define IMPORT_ZONE_ROW_H

#include "import/target.h"

/* Read a row. The records of one name may be scattered over a zone file, and the rules must see
 * them together. So the name's first row gets those of its later rows too. */
struct row zone_row_join(struct planner *planner, struct subject_entry name);

/* A zone file only adds records. Refuse a row whose routes would join routes that the file lacks,
 * as when +12015550123 has moved to another host since an earlier version of the file.
 * @param stored the name's own records.
 * @return false after refusing the row. */
bool zone_row_check_routes(struct planner *planner, const struct row *row, struct blob stored);

/* Allocated numbers follow only their holder's table. So refuse a zone file's wildcard, such
 * as +1201555*, that has no holder and by the file alone would answer for the block +12015551*.
 * Also refuse a bare *, which any number would hide.
 * @return false after refusing the row. */
bool zone_row_check_wildcard(struct planner *planner, const struct row *row);

/* In standard DNS, a name hides the wildcard around it from its neighbors, so zones repeat that
 * wildcard (RFC 4592 2.2.1). Once a row is planned, warn if it is such a copy, and removing it
 * would move no call. */
void zone_row_warn_of_copy(struct planner *planner, const struct target *target);

#endif

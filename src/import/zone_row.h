/*
 * Refuses the rows of a zone file whose calls would go elsewhere than the file says, because of
 * what the registry holds already. Rows of a CSV file always pass. The import's thread calls these
 * functions.
 */
#ifndef IMPORT_ZONE_ROW_H
#define IMPORT_ZONE_ROW_H

#include "import/planner.h"

/* A zone file only adds records. Refuse a row whose routes would join routes that the file lacks,
 * as when +12015550123 has moved to another host since an earlier version of the file.
 * @param stored the name's own records.
 * @return false after refusing the row. */
bool zone_row_check_routes(struct planner *planner, const struct row *row, struct blob stored);

/* Allocated numbers follow only their holder's table. So refuse a zone file's wildcard, such
 * as +1201555*, that has no holder and by the file alone would answer for the block +12015551*.
 * Also refuse a bare * that stored names would hide.
 * @return false after refusing the row. */
bool zone_row_check_wildcard(struct planner *planner, const struct row *row);

#endif

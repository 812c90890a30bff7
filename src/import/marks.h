/*
 * A route or lrn that a sync writes is marked (rules/numbering/list_rule.h). A sync removes only
 * marked values, and outside its list it replaces no others. A sheet leaves marked values alone.
 * The mark of a route covers its backups. The values of a block's row are in its carrier's entry.
 *
 * Sets of routing values are those of model/numbering.h. All functions run on the import's thread.
 */
#ifndef IMPORT_MARKS_H
#define IMPORT_MARKS_H

#include "import/planner.h"

/* The routing value that a change sets or deletes, or 0. Adding a backup sets the route. */
unsigned marks_routing_of(const struct request_rr *rr);

/* The routing values for which the file has a column. */
unsigned marks_columns(const struct import *import);

/* The routing values that a row sets. */
unsigned marks_filled(const struct import *import, const struct row *row);

/* Find a backup that no mark would cover, because its row sets no route. @return it, or NULL. */
const struct row_record *marks_find_lone_backup(const struct import *import, const struct row *row);

/* Whether a row leaves the marks of a name as they are, given that the name has its values.
 * @param is_listed the name is in the file's list. */
bool marks_are_current(
    const struct import *import, const struct row *row, unsigned marked, bool is_listed);

/* Whether the row of a sync has an empty cell for a backup_route that these records have, and that
 * the mark of their route covers. */
bool marks_drop_backup(
    const struct import *import, const struct row *row, unsigned marked, struct blob records);

/* Whether a row sets one of some routing values to anything but what these records have. */
bool marks_contradict(const struct row *row, unsigned routing, struct blob records);

#endif

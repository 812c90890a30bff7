/*
 * A sync imports a list that another system maintains. A route or lrn (routing number) that a sync
 * writes is "marked" as coming from that list (rules/numbering/list_rule.h). A sync removes only
 * marked values. At a name outside its list, it also replaces only marked values. A sheet (a
 * carrier's own complete file) leaves marked values alone. The mark of a route also covers the
 * route's backups. The values of a block's row are stored in the routing table entry of the block's
 * carrier.
 *
 * A set of routing values is a mask of ROUTING_ROUTE and ROUTING_LRN (model/numbering.h). All
 * functions run on the import's thread.
 */
#ifndef IMPORT_MARKS_H
#define IMPORT_MARKS_H

#include "import/planner.h"

/* Return the routing value that a change sets or deletes, or 0 if there is none. A change that adds
 * a backup route gives ROUTING_ROUTE. */
unsigned marks_routing_of(const struct request_rr *rr);

/* The routing values for which the file has a column. */
unsigned marks_columns(const struct import *import);

/* The routing values that a row sets. */
unsigned marks_filled(const struct import *import, const struct row *row);

/* Find a backup in a row that sets no route. No mark would cover such a backup.
 * @return the backup's record, or NULL. */
const struct row_record *marks_find_lone_backup(const struct import *import, const struct row *row);

/* Whether a row would leave a name's marks unchanged, provided that the name already has the row's
 * values.
 * @param marked the routing values that are marked now.
 * @param is_listed whether the name is in the file's list. */
bool marks_are_current(
    const struct import *import, const struct row *row, unsigned marked, bool is_listed);

/* Whether a sync must delete a stored backup_route. That is so if `records` have one, their route
 * is among the `marked` values, and the row's cell backup_route is empty. */
bool marks_drop_backup(
    const struct import *import, const struct row *row, unsigned marked, struct blob records);

/* Whether a row differs from the stored `records` in a routing value of the mask `routing`: the row
 * adds a record for that value, and `records` do not have it. */
bool marks_contradict(const struct row *row, unsigned routing, struct blob records);

#endif

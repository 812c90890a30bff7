/*
 * Where lengths vary, N* is an entry if it was written before the number N was assigned, and
 * otherwise has the values of N's extensions (doc/concepts/blocks.md). These functions find the
 * rows of a sheet that would get the wrong one of these meanings. They run on the import's
 * thread.
 */
#ifndef IMPORT_STAR_ROW_H
#define IMPORT_STAR_ROW_H

#include "import/target.h"

/* Whether the rows N and N* have a route each, and change one of them. The second is meant for the
 * extensions. In an entry it would serve nobody, because they would follow N's own route. */
bool star_row_routes_extensions(struct planner *planner, struct tn tn);

/* Refuse to give values to a block of one number that is assigned, and has no entry yet. The rules
 * would store them for its extensions. @return false after refusing the row. */
bool star_row_check_edge(struct planner *planner, const struct target *block);

#endif

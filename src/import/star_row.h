/*
 * Where numbers vary in length, a row N*, such as +49305550123*, can have two meanings
 * (doc/reference/number-rules.md). If it was written before the number N was assigned, it is an
 * entry in the carrier's routing table. Otherwise it has the values of N's extensions.
 *
 * These functions find the rows of a sheet (a file with everything that one carrier holds) that
 * would get the wrong meaning. They run on the import's thread.
 */
#ifndef IMPORT_STAR_ROW_H
#define IMPORT_STAR_ROW_H

#include "import/target.h"

/* Whether the row N* is meant for N's extensions, although N* is stored as an entry. That is
 * assumed if N can have extensions, both rows have a route, and one of these routes changes. In the
 * entry the route would serve nobody, because the extensions would follow N's own route. */
bool star_row_routes_extensions(struct planner *planner, struct tn tn);

/* Refuse a row that gives values to a one-number block N*, if N is assigned and N* has no entry
 * yet. The rules would store the values for N's extensions instead.
 * @return false after refusing the row. */
bool star_row_check_edge(struct planner *planner, const struct target *block);

#endif

/*
 * Importing a zone file without ocn= leaves routes at names that have no holder (no carrier that
 * serves them). A later row that gives such a name its first holder "adopts" those records.
 * Adoption must not change where any call goes.
 *
 * The order matters if the same file allocates the block around the name. Once +4930555* belongs
 * to carrier A:
 *
 * - a row for carrier B inside the block is a port or block transfer, which ends the routes;
 * - +49305551230* is an entry in A's routing table, and no longer routes the extensions of
 *   +49305551230.
 *
 * Such rows are therefore planned before the block. All functions run on the import's thread.
 */
#ifndef IMPORT_ADOPTION_H
#define IMPORT_ADOPTION_H

#include "import/target.h"

/* Whether a row must be planned before the row that allocates the block around it. This is false
 * for a row with `from` or a future date, because such a row really asks for a port or transfer. */
bool adoption_precedes_block(struct planner *planner, const struct target *target);

/* Add the rows for which adoption_precedes_block holds to a sorted index, which stays sorted.
 * Extensions are left out, because their main number must be planned first. */
void adoption_find_early(struct subject_index *early, struct planner *planner);

/* Return the lengths (digits=) that must be written for a number that is planned before its block,
 * and so cannot inherit the block's lengths.
 * @return a range with max 0 for any other row, and if the file states no lengths. */
struct digits_range adoption_lengths(struct planner *planner, const struct target *target);

/* Check that a number is adopted together with its stored extensions. An extension without a
 * holder would keep its route after a port, and a prefix with lengths would become a block.
 * @return false after refusing the row. */
bool adoption_check_extensions(struct planner *planner, const struct target *target);

#endif

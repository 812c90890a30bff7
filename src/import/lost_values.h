/*
 * Works out which of its values a carrier lost when an import took a number from it, and adds them
 * to the step that returns the number (give_back.h). This runs on the import's thread.
 */
#ifndef IMPORT_LOST_VALUES_H
#define IMPORT_LOST_VALUES_H

#include "import/planner.h"

/*
 * Add to a number's step the records that a transaction removed from the number, its extensions,
 * and the subscriber data of both. This leaves out the values that a list had supplied, and those
 * that the step sets itself.
 * @param taking the transaction that took the number (takings.h). Its records are copied.
 * @return whether the carrier had anything of its own there, even just an assignment.
 */
bool lost_values_add(struct row *step, struct arena *arena, const struct transaction *taking);

#endif

/*
 * The reader cleans each cell (csv/clean.h), but a stored value may not be clean. It may end with a
 * blank, for example. An unedited export must still change nothing, so a cell counts as no change
 * if it equals the stored value once both are cleaned. This runs on the import's thread.
 */
#ifndef IMPORT_STORED_SPELLING_H
#define IMPORT_STORED_SPELLING_H

#include "csv/row.h"
#include "model/changeset.h"

/*
 * Find the records of a step that would only clean a stored value, and give them that value
 * instead.
 * @param records those of the step, which this changes. New data is allocated in `arena`.
 * @param transaction what the rules have made of the step.
 * @return whether a record has changed, so that the step must be validated again.
 */
bool stored_spelling_keep(struct row_record *records, size_t n, struct arena *arena,
    const struct transaction *transaction);

#endif

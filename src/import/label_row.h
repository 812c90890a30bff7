/*
 * Recognizes rows that have no values but labels (model/label.h), such as those of an invoice that
 * somebody tags. In most files the reader adds the carrier to each row, which would turn such a row
 * into an assignment or allocation. The planners use these functions to prevent that. They run on
 * the import's thread.
 */
#ifndef IMPORT_LABEL_ROW_H
#define IMPORT_LABEL_ROW_H

#include "import/target.h"

/* Whether a row of a CSV file sets or removes labels, and sets nothing else but its carrier. */
bool label_row_is_bare(const struct import *import, const struct row *row);

/* Whether a bare row sets a label, and does not only remove some. */
bool label_row_only_tags(const struct import *import, const struct row *row);

/* Whether a row names its carrier in a cell of its own. */
bool label_row_names_carrier(const struct import *import, const struct target *target);

/* Whether a bare row concerns only the private table of the block around it, because its prefix has
 * no public records. The prefix may be a whole number, even one that is assigned or ported. */
bool label_row_is_private_entry(const struct import *import, const struct target *target);

/* Check that the row of an ordinary import does not assign a number by its labels alone.
 * @return false after refusing the row. */
bool label_row_check_number(struct import *import, const struct target *target);

#endif

/*
 * Lets the type of each column read its cell. A spelling that has only one meaning becomes the one
 * that the registry stores, so "Mobile" becomes "mobile", and 25.03.2021 becomes 2021-03-25. This
 * is private to the reader (csv.h), and runs on its thread.
 */
#ifndef CSV_TYPED_H
#define CSV_TYPED_H

#include "csv/csv.h"

/* Return the type of the column with this name. */
enum cell_type typed_column(const char *name);

/* Respell the cells of the reader's current line. A cell that cannot be read stays as it is, and
 * gets an entry in reader->problems. */
void typed_read(struct csv_reader *reader);

#endif

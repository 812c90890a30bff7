/*
 * Reads pipe-separated blocks, one `prefix|carrier name` per line, as printed
 * by contrib/real-blocks. A new carrier gets an OCN (carriers.h), and a carrier
 * record in the row where it first appears.
 */
#ifndef E164CTL_ZONEFILE_PSV_H
#define E164CTL_ZONEFILE_PSV_H

#include "e164ctl/zonefile/carriers.h"
#include "api/csv/row.h"
#include "api/csv/source.h"
#include "api/csv/fields.h"

/*
 * Read the next line. @param out the line's records, in arena. @return as
 * csv_read_row.
 */
MUST_CHECK enum status psv_read_row(struct row *out, struct arena *arena,
    struct carriers *carriers, struct tn country, struct fields_record *work,
    struct source *source, struct row_error *error);

#endif

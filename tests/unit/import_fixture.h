/*
 * Reads import files and writes rows and faults as text. Call it inside
 * temp_dir_enter.
 */
#ifndef UNIT_IMPORT_FIXTURE_H
#define UNIT_IMPORT_FIXTURE_H

#include "unit/temp_dir.h"
#include "csv/csv.h"
#include "dns/name.h"

enum import_format { IMPORT_CSV, IMPORT_ZONE };

/* The zone of all tests: e164.example. */
extern const struct dname test_apex;

/* Write a file of the directory. */
void fixture_write(const char *name, const void *text, size_t len);

/*
 * Read a whole file, continuing after faults.
 *
 * @return text to be freed, a line for each row or fault: "line: owner ttl type
 * rdata | ..." with the owner relative to the zone, "line:column! reason", and
 * "end" at the end.
 */
char *fixture_read(enum import_format format, const char *name);

/* Do the same with a text, and compare the result. */
void fixture_expect(enum import_format format, const char *text, const char *want);

/* Read the next subject of a CSV file, and make its row. */
enum status fixture_csv_row(
    struct csv_reader *reader, struct row *out, struct arena *arena, struct row_error *error);

#endif

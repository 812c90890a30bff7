/*
 * Prints whole lists from the API, and raw records as a zone file.
 */
#ifndef E164CTL_EXPORT_H
#define E164CTL_EXPORT_H

#include "e164ctl/rest.h"

/* Print the answer of /v1/records to standard output, with types and data in
 * their usual form. @param query consumed. @return the exit code. */
int export_records(const struct tool *tool, json_t *query, uint64_t *n_records);

/* Make the query for [PREFIX], --ocn and --search.
 * @return NULL after printing an error. */
json_t *export_query(const struct tool *tool);

/* Print a whole list as CSV to standard output. If it is cut off, a last line
 * makes the output invalid. @param call has a path, and may have a query.
 * @return the exit code. */
int export_csv(const struct tool *tool, struct rest_call *call);

#endif

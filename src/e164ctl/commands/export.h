/*
 * Downloads complete lists from the API, and prints them as CSV or as a zone file.
 */
#ifndef E164CTL_COMMANDS_EXPORT_H
#define E164CTL_COMMANDS_EXPORT_H

#include "e164ctl/client/rest.h"

/*
 * Print the answer of /v1/records to standard output, as a zone file with type mnemonics and rdata
 * in presentation format.
 * @param query is consumed.
 * @return the exit code.
 */
int export_records(const struct tool *tool, json_t *query, uint64_t *n_records);

/* Build the query parameters of an API call from the command's PREFIX argument, --ocn, --search
 * and --where.
 * @return NULL after printing an error. */
json_t *export_query(const struct tool *tool);

/*
 * Print a whole list as CSV to standard output. If the download is cut off, a malformed line is
 * appended, so that nobody can import the partial list by mistake.
 * @param call the caller sets its path, and may set its query.
 * @return the exit code.
 */
int export_csv(const struct tool *tool, struct rest_call *call);

/* Warn that n rows of CSV do not show that their numbers are suspended, unless n is 0. */
void export_warn_of_suspended(uint64_t n);

/* End an incomplete list so that it cannot be imported. This prints an unclosed quote, which is a
 * syntax error both in CSV and in a zone file. */
void export_mark_cut(void);

/* Like export_csv, but pass each line to `visit`, which returns false to stop after printing the
 * reason. If the list is cut off, standard output gets the mark of export_mark_cut. */
int export_visit_csv(const struct tool *tool, struct rest_call *call,
    bool (*visit)(void *arg, const char *line), void *arg);

#endif

/*
 * Prints what an import would do: the plan of a sheet, and the differences of a
 * sync. Their lines are those of the type `difference` in the API's Progress.
 */
#ifndef E164CTL_IMPORT_PLAN_H
#define E164CTL_IMPORT_PLAN_H

#include "e164ctl/terminal.h"

#include <jansson.h>

#include <stdint.h>

enum { PLAN_SECTIONS = 2 }; /* flagged lines come last, right above the question */

/* The plan of a sheet or restore. Only the result says whether it is valid, and whether the
 * user has seen it already, so its text waits in a temporary file. */
struct import_plan {
	struct terminal sections[PLAN_SECTIONS]; /* files, with the colors of standard output */
	uint64_t n_lines;
	uint64_t n_kept; /* names */
};

/* Begin an empty plan. @return false after printing an error. */
bool import_plan_open(struct import_plan *out);

/* Free a plan, which may also be zeroed. */
void import_plan_close(struct import_plan *plan);

/* Add a line. A failure to store it is reported by import_plan_print. */
void import_plan_add(struct import_plan *plan, const json_t *line);

/* Print the lines, and the totals from the result, to standard output. An empty plan has neither.
 * @return false after printing an error. */
bool import_plan_print(struct import_plan *plan, const json_t *result);

/* Print a difference of a sync to standard output, in one line:
 * "plan.csv:7: +1201555*: it would be changed; cnam: "A" -> (empty)". */
void import_plan_print_difference(const char *path, const json_t *line);

#endif

/*
 * Prints what an import would do: the plan of a sheet, and the differences of a
 * sync. Their lines are those of the type `difference` in the API's Progress.
 */
#ifndef E164CTL_IMPORT_PLAN_H
#define E164CTL_IMPORT_PLAN_H

#include "e164ctl/terminal.h"

#include <jansson.h>

#include <stdint.h>

/* The sections of a plan, in the order in which they are printed. */
enum plan_section_id {
	PLAN_KEPT,
	PLAN_REMOVED,
	PLAN_CHANGED,
	PLAN_ADDED,
	PLAN_FLAGGED, /* a restore's lines that need a decision, just above the question */
	PLAN_SECTIONS
};

struct plan_section {
	json_t *groups;       /* arrays of lines, keyed by the change */
	size_t n_grouped;     /* lines in `groups` */
	struct terminal rest; /* a temporary file, with the colors of standard output */
};

/* The plan of a sheet or restore. Printing waits for the result, which alone says whether the plan
 * is valid, and whether the user has seen the plan already. */
struct import_plan {
	struct plan_section sections[PLAN_SECTIONS];
	uint64_t n_lines;
	uint64_t n_kept; /* names */
};

/* Begin an empty plan. The caller closes the plan even after a failure.
 * @return false after printing an error. */
bool import_plan_open(struct import_plan *out);

/* Free a plan, which may also be zeroed. */
void import_plan_close(struct import_plan *plan);

/* Add a line. A failure to store it is reported by import_plan_print. */
void import_plan_add(struct import_plan *plan, const json_t *line);

/* Print the lines, and the totals from the result, to standard output. An empty plan has neither.
 * In each section, lines that make the same change are joined, and the rarest come first.
 * @return false after printing an error. */
bool import_plan_print(struct import_plan *plan, const json_t *result);

/* Print a difference of a sync to standard output, in one line:
 * "plan.csv:7: +1201555*: it would be changed; cnam: "A" -> (empty)". */
void import_plan_print_difference(const char *path, const json_t *line);

#endif

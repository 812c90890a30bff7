/*
 * Prints the changes that a command would make. The registrar streams them as JSON objects of the
 * type "difference" (the API's schema Progress), which are called lines here.
 *
 * A sheet (`import --sheet`) is a CSV file with all that one carrier holds. Its lines are collected
 * and printed as a plan, and so are those of an undo by key, which reverts the changes of a stolen
 * key. A sync (`import --sync`) makes the registry match a file that another system maintains. Its
 * lines are printed as they arrive.
 */
#ifndef E164CTL_OUTPUT_IMPORT_PLAN_H
#define E164CTL_OUTPUT_IMPORT_PLAN_H

#include "e164ctl/output/terminal.h"

#include <jansson.h>

#include <stdint.h>

/* The sections of a plan, in the order in which they are printed. */
enum plan_section_id {
	PLAN_KEPT,
	PLAN_REMOVED,
	PLAN_CHANGED,
	PLAN_ADDED,
	/* The lines of an undo by key that the user should check. They come last, so that they are
	 * close to the prompt for confirmation. */
	PLAN_FLAGGED,
	PLAN_SECTIONS
};

struct plan_section {
	json_t *groups;   /* arrays of lines, keyed by the change */
	size_t n_grouped; /* lines in `groups` */
	/* Lines that are not grouped are formatted into this temporary file at once. It uses colors
	 * if standard output does. */
	struct terminal rest;
};

/* The plan of a sheet, or of an undo by key. It is printed only after the registrar's final result
 * has arrived, because only that shows whether the plan is valid, and whether the user has already
 * seen it. */
struct import_plan {
	struct plan_section sections[PLAN_SECTIONS];
	uint64_t n_lines;
	/* How many numbers and blocks the lines with the code "kept" cover. */
	uint64_t n_kept;
};

/* Begin an empty plan. The caller closes the plan even after a failure.
 * @return false after printing an error. */
bool import_plan_open(struct import_plan *out);

/* Free a plan, which may also be a zeroed struct that was never opened. */
void import_plan_close(struct import_plan *plan);

/* Add a line. A failure to store it is reported by import_plan_print. */
void import_plan_add(struct import_plan *plan, const json_t *line);

/*
 * Print the plan's lines to standard output, followed by the totals in the registrar's result. An
 * empty plan prints nothing. In each section, lines that make the same change are grouped, and the
 * smallest groups come first.
 * @return false after printing an error.
 */
bool import_plan_print(struct import_plan *plan, const json_t *result);

/* Print a difference of a sync to standard output, in one line:
 * "plan.csv:7: +1201555*: it would be changed; cnam: "A" -> (empty)". */
void import_plan_print_difference(const char *path, const json_t *line);

#endif

/*
 * The plan of a sheet has a line for each name that changes, with its old and new values. What the
 * user reads, what the guard counts and hashes, and what is sent all come from that one line, so
 * the import changes nothing that its plan does not show. It runs on the import's thread.
 */
#ifndef IMPORT_SHEET_PLAN_H
#define IMPORT_SHEET_PLAN_H

#include "import/plan_run.h"
#include "import/target.h"

/* Set `planner`, and zero the rest. */
struct sheet_plan {
	struct planner *planner;
	/* private: */
	struct plan_run run;
	struct position at; /* of the run's first line */
};

/* What the planner says about a step. */
struct plan_line {
	enum effect effect;
	/* What the step does, in words; NULL if it only adds the name or changes its values. */
	const char *text;
	json_t *loses;  /* see outside_data.h; may be NULL; consumed */
	bool is_plain;  /* the step only adds, edits or releases, and so may run unattended */
	bool is_routed; /* the step begins or ends the aging of a number that a block would route */
};

/* Rehearse a step. If it is accepted and changes anything, add it to the plan. */
void sheet_plan_add(struct sheet_plan *plan, const struct row *step, struct plan_line line);

/* Report a row that is skipped. @param why a complete explanation. */
void sheet_plan_keep(
    struct sheet_plan *plan, const struct target *target, const char *why, enum advice advice);

/* End the plan, and report its last run of lines (plan_run.h), which is still held back. */
void sheet_plan_end(struct sheet_plan *plan);

#endif

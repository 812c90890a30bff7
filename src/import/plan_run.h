/*
 * A plan lists what would happen to each number or block, one line for each. Consecutive numbers or
 * blocks whose lines are otherwise equal are joined into one "run", such as
 * "+12015550110..+12015550119". A run belongs to one thread.
 */
#ifndef IMPORT_PLAN_RUN_H
#define IMPORT_PLAN_RUN_H

#include "model/subject.h"

#include <jansson.h>

/* A zeroed struct is empty. */
struct plan_run {
	json_t *members; /* the JSON members that the lines share; NULL in an empty run */
	struct subject first;
	struct subject last;
	uint64_t count;
};

/* Add the next line of the plan. The line either extends the run, or ends it and begins a new one.
 * @param members the line without `number`; consumed.
 * @return the line of the run that has ended, as from plan_run_end; otherwise NULL. */
json_t *plan_run_add(struct plan_run *run, struct subject subject, json_t *members);

/* End the run.
 * @return the run's line, which the caller owns, or NULL if the run was empty. The line has
 * `number`, and also `count` if the run has several names. */
json_t *plan_run_end(struct plan_run *run);

#endif

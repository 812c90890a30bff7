/*
 * A plan joins neighbors with equal lines into one run, such as "+12015550110..+12015550119". A run
 * belongs to one thread.
 */
#ifndef IMPORT_PLAN_RUN_H
#define IMPORT_PLAN_RUN_H

#include "model/subject.h"

#include <jansson.h>

/* A zeroed struct is empty. */
struct plan_run {
	json_t *members; /* the members that the lines share; NULL: the run is empty */
	struct subject first;
	struct subject last;
	uint64_t count;
};

/* Add the next line. @param members the line without `number`; consumed.
 * @return as plan_run_end if the line begins a new run, otherwise NULL. */
json_t *plan_run_add(struct plan_run *run, struct subject subject, json_t *members);

/* End the run.
 * @return the run's line, with `number` and `count`, for the caller; NULL: the run was empty. */
json_t *plan_run_end(struct plan_run *run);

#endif

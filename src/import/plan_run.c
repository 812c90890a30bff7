/* Joins the equal lines of consecutive numbers or blocks. */
#include "import/plan_run.h"

#include "model/range.h"

/* Whether a number follows another, or a block begins where another ends. */
static bool
is_next(struct subject last, struct subject next)
{
	if (last.is_block != next.is_block)
		return false;
	struct range range = { last.tn, last.tn, false };
	if (last.is_block) {
		range = range_of_block(last.tn, TN_DIGITS_MAX);
		next = (struct subject){ .tn = range_of_block(next.tn, TN_DIGITS_MAX).first };
	}
	return range_extend(&range, next);
}

json_t *
plan_run_add(struct plan_run *run, struct subject subject, json_t *members)
{
	if (run->members != NULL && is_next(run->last, subject) &&
	    json_equal(run->members, members)) {
		json_decref(members);
		run->last = subject;
		run->count++;
		return NULL;
	}
	json_t *line = plan_run_end(run);
	*run = (struct plan_run){ members, subject, subject, .count = 1 };
	return line;
}

json_t *
plan_run_end(struct plan_run *run)
{
	char first[SUBJECT_TEXT];
	char last[SUBJECT_TEXT];

	if (run->members == NULL)
		return NULL;
	json_t *line = json_pack("{ss}", "number", subject_format(first, run->first));
	if (run->count > 1)
		json_object_update_new(line,
		    json_pack("{so sI}", "number",
			json_sprintf("%s..%s", first, subject_format(last, run->last)), "count",
			(json_int_t)run->count));
	json_object_update_new(line, run->members);
	run->members = NULL;
	return line;
}

/* Sends the numbers of a selection, guarded by its conditions (job_selection.h). */
#include "e164ctl/client/job_selection.h"

#include "base/xalloc.h"
#include "e164ctl/client/job_call.h"
#include "e164ctl/client/job_report.h"
#include "e164ctl/client/line_batch.h"
#include "e164ctl/input/interrupt.h"
#include "e164ctl/output/answer.h"
#include "nameserver/update_pins.h"

#include <stdlib.h>

enum {
	/* How often a call is sent if a selected number keeps changing during the call. */
	GUARD_TRIES = 3,
	/* If so many selected numbers are refused in a row, the command is probably wrong. */
	REFUSALS_IN_ROW_MAX = 100,
};

/* Move the numbers that a refusal of the guard names from `texts` to `stale`.
 * @return whether there were any. */
static bool
move_stale(json_t *texts, json_t *stale, const json_t *problem)
{
	const size_t n_before = json_array_size(stale);

	for (size_t i = 0; i < json_array_size(texts);) {
		json_t *text = json_array_get(texts, i);
		if (rest_has_text(problem, "numbers", json_string_value(text))) {
			json_array_append(stale, text);
			json_array_remove(texts, i);
		} else {
			i++;
		}
	}
	return json_array_size(stale) > n_before;
}

/* Make a call for selected numbers, and repeat it without those that no longer match. These move
 * from `texts` to `stale`.
 * @param out the last call. It has no answer if no number is left. */
static int
send_guarded(struct job *job, struct rest_call *out, json_t *texts, json_t *stale)
{
	for (unsigned n_tries = 0; json_array_size(texts) > 0;) {
		*out = job_make_call(job, texts, "");
		const int code = job_send_call(job, out);
		if (out->status != 412 || job->has_fatal_error ||
		    (!move_stale(texts, stale, out->answer) && ++n_tries == GUARD_TRIES))
			return code;
		json_decref(out->answer);
	}
	*out = (struct rest_call){ .answer = NULL };
	return EXIT_DONE;
}

/* Report the numbers that were left alone because they no longer match. */
static void
report_stale(struct job *job, json_t *stale)
{
	char text[RANGE_TEXT];
	struct range run;

	if (json_array_size(stale) == 0)
		return;
	json_t *problem = json_pack("{ss,ss,sO}", "code", "etag-mismatch", "detail",
	    "these numbers no longer match, and are left alone", "numbers", stale);
	for (size_t at = 0; answer_next_run(problem, &at, &run);)
		(void)fprintf(stderr, "e164ctl: %s %s left alone\n", range_format(text, run),
		    range_size(run) > 1 ? "no longer match, and are" : "no longer matches, and is");
	job_print_answer(job, problem, EXIT_REFUSED);
	json_decref(problem);
	job_count_lines(job, json_array_size(stale), 0, EXIT_REFUSED);
}

/* Whether a call was refused for the state of one number, such as a freeze. Any other refusal, such
 * as that of a malformed value, would recur in every call. */
static bool
is_about_one_number(const struct rest_call *call)
{
	return (call->status == 409 || call->status == 412) &&
	    json_object_get(call->answer, "number") != NULL;
}

/* Print and count the result of a call for selected numbers. */
static void
report_selected(struct job *job, json_t *texts, const struct rest_call *call, int code)
{
	if (!is_about_one_number(call) || !selection_summary_fold(job->summary, call->answer))
		job_print_error(call);
	if (call->answer != NULL)
		job_print_answer(job, call->answer, code);
	(void)fflush(stdout);
	if (job->has_fatal_error)
		job_print_failed(job, texts);
	job->n_refused_in_row = code == EXIT_DONE ? 0 : job->n_refused_in_row + 1;
	if (code != EXIT_DONE &&
	    (!is_about_one_number(call) || job->n_refused_in_row == REFUSALS_IN_ROW_MAX))
		job->has_fatal_error = true;
	job_count_lines(job, json_array_size(texts), 0, code);
}

/* Send the selected numbers of a batch, which is empty afterwards unless the job must stop. */
static void
call_selected(struct job *job, struct line_batch *batch)
{
	json_t *texts;

	for (; json_array_size(texts = line_batch_next(batch)) > 0 && !job_must_stop(job);
	    json_decref(texts)) {
		const size_t n = json_array_size(texts);
		json_t *stale = json_array();
		struct rest_call call;
		const int code = send_guarded(job, &call, texts, stale);
		if (json_array_size(texts) > 1 && is_about_one_number(&call) &&
		    !job->has_fatal_error) {
			line_batch_narrow(batch, n, rest_text(call.answer, "number"));
		} else {
			report_stale(job, stale);
			report_selected(job, texts, &call, code);
			line_batch_advance(batch, n, code == EXIT_DONE);
		}
		json_decref(call.answer);
		json_decref(stale);
		progress_show(&job->progress, job->n_tried, job->n_tried, job->n_lines);
	}
	json_decref(texts);
}

int
job_send_selection(struct job *job)
{
	struct line_batch *batch = xcalloc(1, sizeof *batch);
	struct selection_summary summary = { .n_refusals = 0 };

	job->summary = &summary;
	batch->cap = job->prints_secrets ? UPDATE_PINS_MAX : 0;
	job->is_split = true;
	interrupt_defer();
	for (size_t i = 0; i < job->n_lines && !job_must_stop(job); i++) {
		const char *text = text_spool_next(&job->lines);
		if (text != NULL && line_batch_add(batch, text, 0))
			continue;
		call_selected(job, batch);
		if (!job_must_stop(job) && (text == NULL || !line_batch_add(batch, text, 0))) {
			job->has_fatal_error = true;
			job->failure = EXIT_REFUSED;
		}
	}
	call_selected(job, batch);
	free(batch);
	progress_clear(&job->progress);
	selection_summary_print(&summary, job->done, job->is_dry_run);
	job->summary = NULL;
	return job_report_lines(job);
}

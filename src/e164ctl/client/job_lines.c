/* Sends the lines of a list, each of which gets its own result (job_lines.h). */
#include "e164ctl/client/job_lines.h"

#include "base/xalloc.h"
#include "e164ctl/client/job_call.h"
#include "e164ctl/client/job_parts.h"
#include "e164ctl/client/job_report.h"
#include "e164ctl/client/line_batch.h"
#include "e164ctl/input/interrupt.h"
#include "nameserver/update_pins.h"

#include <stdlib.h>

/* Whether lines may share a call. An order, a port code and a given PIN cover all numbers of their
 * call, and a wrong PIN would count as a failed attempt again in each repeat of a refused call. A
 * random PIN is drawn for each number or range. */
static bool
may_share_calls(const struct job *job)
{
	return !job->is_port && !tool_flag(job->tool, "new-pin-file") &&
	    json_object_get(job->body, "current_pin") == NULL;
}

/* Print each line's share of the answer to an accepted call. */
static void
print_shares(struct job *job, const struct line_batch *batch, json_t *texts, json_t *answer)
{
	json_t *shares = line_batch_divide(batch, json_array_size(texts), answer);
	json_t *found = NULL;
	struct reason unused;

	/* If this fails, job_look_up asks for each number. */
	if (job->looks_up && !job->is_dry_run && !tool_flag(job->tool, "json") &&
	    rest_try(job->tool, &found, "POST", json_pack("{sO}", "numbers", texts), "/v1/lookups",
		&unused) != OK)
		found = NULL;
	for (size_t i = 0; i < json_array_size(shares); i++) {
		job->state =
		    json_object_get(json_array_get(json_object_get(found, "items"), i), "result");
		job_print_answer(job, json_array_get(shares, i), EXIT_DONE);
	}
	job->state = NULL;
	json_decref(found);
	json_decref(shares);
}

/* Print that a call for these lines has failed. It has several only if none of them is at fault. */
static void
print_failure(struct job *job, json_t *texts, const struct rest_call *call, int code)
{
	job_print_error(call);
	for (size_t i = 0; i < json_array_size(texts); i++)
		job_print_answer(job, call->answer, code);
	if (json_array_size(texts) > 1 || job->has_fatal_error)
		job_print_failed(job, texts);
}

/* Send the lines of a batch, which is empty afterwards unless the job must stop. */
static void
call_batch(struct job *job, struct line_batch *batch)
{
	json_t *texts;

	for (; json_array_size(texts = line_batch_next(batch)) > 0 && !job_must_stop(job);
	    json_decref(texts)) {
		const size_t n = json_array_size(texts);
		job->is_split = false;
		struct rest_call call = job_make_call(job, texts, "");
		const int code = job_send_call(job, &call);
		if (n > 1 && call.status / 100 == 4 && !job->has_fatal_error) {
			line_batch_narrow(batch, n, rest_text(call.answer, "number"));
			json_decref(call.answer);
			progress_show(&job->progress, job->n_sent, job->n_sent, job->n_numbers);
			continue;
		}
		if (code == EXIT_DONE) {
			for (size_t i = 0; i < n; i++)
				job_note_spent(job, json_string_value(json_array_get(texts, i)),
				    line_batch_place(batch, i));
			print_shares(job, batch, texts, call.answer);
		} else {
			print_failure(job, texts, &call, code);
		}
		(void)fflush(stdout);
		json_decref(call.answer);
		job_count_lines(job, n, line_batch_place(batch, n - 1), code);
		line_batch_advance(batch, n, code == EXIT_DONE);
		job_count_sent(job, texts);
	}
	json_decref(texts);
}

/* Add a line to the batch, unless it is a duplicate, which job_call_for refuses. */
static bool
add_to_batch(const struct job *job, struct line_batch *batch, const char *text)
{
	char unused[SUBJECT_TEXT];

	return number_set_find(&job->spent, text, unused) == NULL &&
	    line_batch_add(batch, text, job->place);
}

/* Add a line to the batch, or else send it alone after the lines that wait there. */
static void
call_line(struct job *job, struct line_batch *batch, const struct parts *line)
{
	const json_t *texts = json_array_get(line->calls, 0);
	const char *text = json_string_value(json_array_get(texts, 0));
	const bool may_share = may_share_calls(job) && json_array_size(line->calls) == 1 &&
	    json_array_size(texts) == 1;

	if (may_share && add_to_batch(job, batch, text))
		return;
	call_batch(job, batch);
	if (!job_must_stop(job) && !(may_share && add_to_batch(job, batch, text)))
		job_count_lines(job, 1, job->place, job_send_parts(job, line));
}

int
job_send_lines(struct job *job)
{
	const size_t n = job->n_lines;

	if (n > 1 && !job_check_claimant(job))
		return EXIT_USAGE;
	struct line_batch *batch = xcalloc(1, sizeof *batch);
	batch->cap = job->prints_secrets ? UPDATE_PINS_MAX : 0;
	if (n > 1)
		interrupt_defer();
	for (size_t i = 0; i < n && !job_must_stop(job); i++) {
		struct parts line = { .calls = json_array() };
		if (parts_read_line(&line, job)) {
			call_line(job, batch, &line);
		} else {
			job->has_fatal_error = true;
			job->failure = EXIT_REFUSED;
		}
		parts_free(&line);
	}
	call_batch(job, batch);
	free(batch);
	return job_report_lines(job);
}

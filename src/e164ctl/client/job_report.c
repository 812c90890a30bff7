/* Counts the results of a job, and says how far it has got (job_report.h). */
#include "e164ctl/client/job_report.h"

#include "e164ctl/client/job_call.h"
#include "e164ctl/client/ledger.h"
#include "e164ctl/input/confirmation.h"
#include "e164ctl/input/interrupt.h"

#include <inttypes.h>
#include <string.h>

/* Whether the action has changed nothing, so that the registrar would refuse to undo it. The
 * answer to a change does not tell. If the registrar cannot be asked, assume a change. */
static bool
is_action_empty(const struct job *job)
{
	if (job->has_fatal_error)
		return false;
	struct rest_call call = { .path = "/v1/events",
		.query = json_pack("{ss,si}", "action_id", job->action_id, "limit", 1),
		.is_quiet = true };
	const bool is_empty = rest_run(job->tool, &call) == EXIT_DONE &&
	    json_array_size(json_object_get(call.answer, "items")) == 0 &&
	    !rest_flag(call.answer, "more");
	json_decref(call.answer);
	return is_empty;
}

void
job_print_undo(const struct job *job)
{
	const bool is_wanted = !tool_flag(job->tool, "json") &&
	    (job->tells_undo || (job_may_take_several_calls(job) && !job->prints_secrets));

	if (job->action_id[0] == '\0' || !(is_wanted || job_must_stop(job)) || is_action_empty(job))
		return;
	(void)fflush(stdout);
	confirmation_print_undo(job->tool, job->action_id);
}

void
job_print_parts(const char *label, const json_t *calls, size_t from, size_t to)
{
	(void)fprintf(stderr, "  %s:%s", label, from == to ? " none" : "");
	for (size_t i = from; i < to; i++) {
		const json_t *numbers = json_array_get(calls, i);
		for (size_t k = 0; k < json_array_size(numbers); k++) {
			const char *text = json_string_value(json_array_get(numbers, k));
			const char *quote = strpbrk(text, " (*") != NULL ? "'" : "";
			(void)fprintf(stderr, " %s%s%s", quote, text, quote);
		}
	}
	(void)putc('\n', stderr);
}

void
job_print_failed(const struct job *job, json_t *texts)
{
	json_t *calls = json_pack("[O]", texts);

	job_print_parts(ledger_has_doubt(job->tool) ? "unknown" : "not done", calls, 0, 1);
	json_decref(calls);
}

bool
job_must_stop(const struct job *job)
{
	return job->has_fatal_error || interrupt_is_pending();
}

void
job_count_lines(struct job *job, size_t n, uint64_t place, int code)
{
	if (place > 0)
		job->last_place = place;
	job->n_tried += n;
	job->has_fatal_error |= code == EXIT_NOT_RUNNING || code == EXIT_NO_QUORUM;
	if (code == EXIT_DONE)
		return;
	if (ledger_has_doubt(job->tool))
		job->n_unknown += n;
	else
		job->n_failed += n;
	job->failure = code;
}

int
job_report_lines(struct job *job)
{
	const size_t n_untried = job->n_lines - job->n_tried;
	const bool is_interrupted = interrupt_is_pending() && n_untried > 0;

	progress_clear(&job->progress);
	if (!is_interrupted && (job->failure == EXIT_DONE || job->n_lines == 1))
		return job->failure;
	if (is_interrupted || job->n_unknown > 0) {
		(void)fprintf(stderr, "e164ctl: interrupted after %zu of %zu numbers", job->n_tried,
		    job->n_lines);
		if (job->last_place > 0)
			(void)fprintf(stderr, ", up to line %" PRIu64, job->last_place);
		(void)fprintf(stderr, "; failed: %zu", job->n_failed);
	} else {
		(void)fprintf(
		    stderr, "e164ctl: %zu of %zu numbers failed", job->n_failed, job->n_lines);
	}
	(void)fprintf(stderr, "; not tried: %zu", n_untried);
	if (!job->is_dry_run && (n_untried > 0 || job->n_unknown > 0))
		(void)fprintf(stderr, "; done: %zu", job->n_tried - job->n_failed - job->n_unknown);
	if (job->n_unknown > 0)
		(void)fprintf(stderr, "; unknown: %zu", job->n_unknown);
	(void)putc('\n', stderr);
	return job->failure != EXIT_DONE ? job->failure : EXIT_REFUSED;
}

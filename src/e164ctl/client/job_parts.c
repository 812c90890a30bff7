/* Sends numbers that share one result, in parts if they are too many (job_parts.h). */
#include "e164ctl/client/job_parts.h"

#include "base/check.h"
#include "e164ctl/client/job_call.h"
#include "e164ctl/client/job_report.h"
#include "e164ctl/client/ledger.h"
#include "e164ctl/input/interrupt.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

static void
add_to_parts(struct parts *parts, const char *text, uint64_t n)
{
	if (n > parts->room) {
		json_array_append_new(parts->calls, json_array());
		parts->room = RANGE_NUMBERS_MAX;
	}
	json_array_append_new(
	    json_array_get(parts->calls, json_array_size(parts->calls) - 1), json_string(text));
	parts->room -= n < parts->room ? n : parts->room;
	parts->n_numbers += n;
}

bool
parts_read_line(struct parts *parts, struct job *job)
{
	const char *text = text_spool_next(&job->lines);

	if (text != NULL && parts->port_code == NULL) {
		parts->port_code = strdup(text);
		ensure(parts->port_code != NULL);
	}
	if ((text = text_spool_next(&job->lines)) != NULL)
		job->place = strtoull(text, NULL, 10);
	/* The lines of a command line share their calls, so none of them stands for a call. */
	if ((text = text_spool_next(&job->lines)) != NULL && tool_flag(job->tool, "list"))
		(void)snprintf(job->plain, sizeof job->plain, "%s", text);
	while ((text = text_spool_next(&job->lines)) != NULL && text[0] != '\0') {
		const uint64_t n = strtoull(text, NULL, 10);
		if ((text = text_spool_next(&job->lines)) != NULL)
			add_to_parts(parts, text, n);
	}
	return text != NULL;
}

void
parts_free(struct parts *parts)
{
	json_decref(parts->calls);
	free(parts->port_code);
}

bool
job_check_claimant(const struct job *job)
{
	if (json_object_get(job->body, "claimant") == NULL || tool_flag(job->tool, "from"))
		return true;
	tool_usage(job->tool,
	    "a claimant for several orders needs --from, so that no other carrier sees "
	    "the claimant's details");
	return false;
}

int
job_send_parts(struct job *job, const struct parts *parts)
{
	const char *port_code = parts->port_code;
	const size_t n = json_array_size(parts->calls);
	int code = EXIT_DONE;
	size_t n_tried = 0;

	job->is_split = n > 1;
	if (job->is_split)
		progress_clear(&job->progress);
	if (job->is_split && (port_code[0] != '\0' || tool_flag(job->tool, "code")))
		return tool_usage(job->tool,
		    "a port code covers at most %d numbers: give the lines that 'port-code' "
		    "printed to --list",
		    RANGE_NUMBERS_MAX);
	if (job->is_split && !job_check_claimant(job))
		return EXIT_USAGE;
	if (job->is_split)
		(void)fprintf(stderr,
		    "note: these %" PRIu64
		    " numbers are split into %zu parts, each a change of its own\n",
		    parts->n_numbers, n);
	if (job->is_split)
		interrupt_defer();
	while (n_tried < n && code == EXIT_DONE && (n_tried == 0 || !interrupt_is_pending())) {
		json_t *numbers = json_array_get(parts->calls, n_tried++);
		code = job_call_for(job, numbers, port_code);
		job_count_sent(job, numbers);
	}
	if (!job->is_split && ledger_has_doubt(job->tool)) {
		progress_clear(&job->progress);
		job_print_failed(job, json_array_get(parts->calls, 0));
	}
	if ((code == EXIT_DONE && n_tried == n) || !job->is_split)
		return code;
	progress_clear(&job->progress);
	if (code == EXIT_DONE) {
		(void)fprintf(stderr, "e164ctl: interrupted after part %zu of %zu\n", n_tried, n);
		job_print_parts(
		    job->is_dry_run ? "would be done" : "done", parts->calls, 0, n_tried);
		job_print_parts("not tried", parts->calls, n_tried, n);
		return EXIT_REFUSED;
	}
	(void)fprintf(stderr, "e164ctl: part %zu of %zu failed\n", n_tried, n);
	job_print_parts(job->is_dry_run ? "would be done" : "done", parts->calls, 0, n_tried - 1);
	if (code == EXIT_REFUSED && !job->has_fatal_error)
		job_print_parts("refused", parts->calls, n_tried - 1, n_tried);
	else
		job_print_failed(job, json_array_get(parts->calls, n_tried - 1));
	job_print_parts("not tried", parts->calls, n_tried, n);
	return code;
}

int
job_send_together(struct job *job)
{
	struct parts parts = { .calls = json_array() };
	bool is_read = true;

	for (size_t i = 0; i < job->n_lines && is_read; i++)
		is_read = parts_read_line(&parts, job);
	const int code = is_read ? job_send_parts(job, &parts) : EXIT_REFUSED;
	parts_free(&parts);
	return code;
}

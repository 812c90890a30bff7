/* Makes one call of a job, and prints its answer (job_call.h). */
#include "e164ctl/client/job_call.h"

#include "e164ctl/client/route_question.h"
#include "e164ctl/input/confirmation.h"
#include "e164ctl/input/subscriber_answer.h"
#include "e164ctl/output/answer.h"
#include "model/warning_code.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

void
job_print_numbers(const struct job *job, const json_t *answer)
{
	const json_t *pins = json_object_get(answer, "pins");
	/* If there is only one PIN, print it without its number, so that it can be redirected to
	 * a file. */
	const bool omits_number = job->n_lines == 1 && !job->is_split &&
	    !tool_flag(job->tool, "list") && !tool_flag(job->tool, "count");
	char text[RANGE_TEXT];
	struct reason done;
	struct range run;

	for (size_t at = 0; answer_next_run(answer, &at, &run);) {
		const bool is_range = range_size(run) > 1;
		const char *verb = is_range ? "are" : "is";
		const char *result =
		    run.is_block && job->block_done != NULL ? job->block_done : job->done;
		range_format(text, run);
		reason_set(&done, "%s %s", job->is_dry_run ? "would be" : verb, result);
		if (pins != NULL)
			answer_print_line(stdout, omits_number ? "" : text,
			    rest_text(pins, rest_text_at(answer, "numbers", at - 1)));
		else if (is_range || run.is_block)
			answer_print_line(stdout, text, done.text);
		else
			answer_print_line(
			    stdout, rest_text_at(answer, "formatted", at - 1), done.text);
	}
}

json_t *
job_look_up(const struct job *job, const json_t *answer)
{
	const json_t *numbers = json_object_get(answer, "numbers");
	const char *text = json_string_value(json_array_get(numbers, 0));
	json_t *number = NULL;

	if (json_array_size(numbers) != 1 || text == NULL || job->is_dry_run)
		return NULL;
	/* An extension may also inherit private values. */
	if (job->state != NULL && json_object_get(job->state, "extension_of") == NULL)
		return json_incref(job->state);
	(void)rest_json(job->tool, &number, "GET", NULL, NULL, "/v1/numbers/%s", text);
	return number;
}

/* Send DELETE for a number or range.
 * @return the exit code, as do all functions below that return an int. */
static int
delete_at(struct job *job, const char *text)
{
	const char *verb = strstr(text, "..") != NULL ? "are" : "is";
	struct reason done;

	progress_clear(&job->progress);
	const int code = rest_json(job->tool, NULL, "DELETE",
	    json_pack("{sb}", "dry_run", job->is_dry_run), NULL, "%s/%s", job->path, text);
	reason_set(&done, "%s %s", job->is_dry_run ? "would be" : verb, job->done);
	if (code == EXIT_DONE && !tool_flag(job->tool, "json"))
		answer_print_line(stdout, text, done.text);
	return code;
}

/* Whether a call may be made. The user is asked at most once for the whole command. */
static bool
is_confirmed(struct job *job, const struct rest_call *call)
{
	if (!job->asks_for_route || !confirmation_may_ask(job->tool))
		return true;
	progress_clear(&job->progress);
	const enum route_answer answer = route_question_ask(job->tool, call);
	job->asks_for_route = answer == ROUTE_NOT_ASKED;
	return answer != ROUTE_DECLINED;
}

bool
job_may_take_several_calls(const struct job *job)
{
	return job->is_split || tool_flag(job->tool, "list");
}

struct rest_call
job_make_call(const struct job *job, json_t *numbers, const char *port_code)
{
	struct rest_call call = { .method = job->method,
		.path = job->path,
		.query = json_copy(job->query),
		.body = json_copy(job->body),
		.action = job_may_take_several_calls(job) && !job->is_port ? job->token : NULL,
		.is_quiet = true };

	if (!tool_flag(job->tool, "count"))
		json_object_set(call.body, "numbers", numbers);
	if (port_code[0] != '\0')
		json_object_set_new(call.body, "code", json_string(port_code));
	if (job->is_dry_run)
		json_object_set_new(call.query, "dry_run", json_true());
	return call;
}

int
job_send_call(struct job *job, struct rest_call *call)
{
	json_t *body = json_copy(call->body); /* rest_run consumes the call's */
	const struct rest_call unsent = *call;
	int code = rest_run(job->tool, call);

	/* One answer must not cover numbers that the user has not seen. */
	const char *answer =
	    job_may_take_several_calls(job) || job->summary != NULL || code != EXIT_REFUSED ?
	    NULL :
	    subscriber_answer_ask(job->tool, call->answer);
	if (answer != NULL) {
		json_object_set_new(job->query, "subscriber", json_string(answer));
		json_decref(call->answer);
		*call = unsent;
		call->query = json_copy(job->query);
		call->body = json_incref(body);
		code = rest_run(job->tool, call);
	}
	json_decref(body);
	progress_clear(&job->progress);
	job->has_fatal_error = call->status == 0 || call->status == 401 || call->status >= 500 ||
	    code == EXIT_NOT_RUNNING || code == EXIT_NO_QUORUM;
	return code;
}

void
job_print_error(const struct rest_call *call)
{
	if (call->error[0] != '\0')
		answer_print_line(stderr, "e164ctl:", call->error);
}

/* Whether a warning names a foreign routing number that an earlier one has named. The registrar
 * warns of each such number once in a call, and a command may make many calls. */
static bool
is_repeated(struct job *job, const json_t *warning)
{
	const char *text = strchr(rest_text(warning, "detail"), ':'); /* what follows the number */

	if (text == NULL ||
	    strcmp(rest_text(warning, "code"), warning_code_id(WARNING_CODE_FOREIGN_LRN)) != 0)
		return false;
	if (json_object_get(job->foreign_lrns, text) != NULL)
		return true;
	if (job->foreign_lrns == NULL)
		job->foreign_lrns = json_object();
	json_object_set_new(job->foreign_lrns, text, json_true());
	return false;
}

static void
print_warnings(struct job *job, const json_t *warnings)
{
	for (size_t i = 0; i < json_array_size(warnings); i++) {
		if (is_repeated(job, json_array_get(warnings, i)))
			continue;
		(void)fflush(stdout);
		answer_print_warning(json_array_get(warnings, i));
	}
}

void
job_print_answer(struct job *job, const json_t *answer, int code)
{
	const char *action_id = rest_text(answer, "action_id");

	if (code == EXIT_DONE && action_id[0] != '\0' && !job->is_dry_run && !job->is_port)
		(void)snprintf(job->action_id, sizeof job->action_id, "%s", action_id);
	if (tool_flag(job->tool, "json")) {
		if (answer != NULL)
			rest_print(answer);
		return;
	}
	if (code != EXIT_DONE)
		return;
	if (job->summary != NULL && job->n_lines > SUMMARY_RUNS_MAX && !job->prints_secrets)
		selection_summary_add(job->summary, answer);
	else
		(job->print != NULL ? job->print : job_print_numbers)(job, answer);
	print_warnings(job, json_object_get(answer, "warnings"));
}

void
job_note_spent(struct job *job, const char *text, uint64_t place)
{
	if (job->prints_secrets || (job->is_dry_run && strcmp(job->method, "POST") == 0))
		number_set_add(&job->spent, text, place);
}

/* Refuse a call that names a number that job_note_spent has remembered.
 * @return whether the call was refused. */
static bool
refuse_duplicate(struct job *job, const json_t *texts)
{
	char number[SUBJECT_TEXT];
	struct reason detail;
	const struct number_entry *first = number_set_find(&job->spent, job->plain, number);

	for (size_t i = 0; first == NULL && i < json_array_size(texts); i++)
		first = number_set_find(
		    &job->spent, json_string_value(json_array_get(texts, i)), number);
	if (first == NULL)
		return false;
	if (job->place > 0)
		reason_set(&detail,
		    "line %" PRIu64 " repeats %s of line %" PRIu64
		    ", and is left out: remove the duplicate",
		    job->place, number, first->line);
	else
		reason_set(&detail, "%s is named twice: remove the duplicate", number);
	progress_clear(&job->progress);
	(void)fprintf(stderr, "e164ctl: refused: %s [invalid-value]\n", detail.text);
	json_t *problem = json_pack(
	    "{ss,ss,ss}", "code", "invalid-value", "detail", detail.text, "number", number);
	job_print_answer(job, problem, EXIT_REFUSED);
	(void)fflush(stdout);
	json_decref(problem);
	return true;
}

int
job_call_for(struct job *job, json_t *numbers, const char *port_code)
{
	if (strcmp(job->method, "DELETE") == 0)
		return delete_at(job, json_string_value(json_array_get(numbers, 0)));
	if (refuse_duplicate(job, numbers))
		return EXIT_REFUSED;
	struct rest_call call = job_make_call(job, numbers, port_code);
	if (!is_confirmed(job, &call)) {
		json_decref(call.query);
		json_decref(call.body);
		job->has_fatal_error = true;
		return EXIT_REFUSED;
	}
	const int code = job_send_call(job, &call);
	if (code == EXIT_DONE) {
		job_note_spent(job, job->plain, job->place);
		for (size_t i = 0; i < json_array_size(numbers); i++)
			job_note_spent(
			    job, json_string_value(json_array_get(numbers, i)), job->place);
	}
	job_print_error(&call);
	job_print_answer(job, call.answer, code);
	(void)fflush(stdout);
	json_decref(call.answer);
	return code;
}

void
job_count_sent(struct job *job, const json_t *texts)
{
	for (size_t i = 0; i < json_array_size(texts); i++) {
		const char *text = json_string_value(json_array_get(texts, i));
		const char *dots = strstr(text, "..");
		job->n_sent++;
		if (dots != NULL)
			job->n_sent += strtoull(dots + 2, NULL, 10) - strtoull(text, NULL, 10);
	}
	progress_show(&job->progress, job->n_sent, job->n_sent, job->n_numbers);
}

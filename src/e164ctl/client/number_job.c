/*
 * Divides the numbers of a command into calls, and reports what was done.
 */
#include "e164ctl/client/number_job.h"

#include "e164ctl/client/route_question.h"
#include "e164ctl/output/answer.h"
#include "e164ctl/output/secret_output.h"

#include <inttypes.h>
#include <string.h>

/* The API calls into which the numbers of a command line, or of one line of --list, are divided.
 * Each call is a "part". */
struct parts {
	json_t *calls; /* an array that has an array of numbers for each call */
	uint64_t room; /* how many more numbers fit into the last call */
	uint64_t n_numbers;
};

/* --- one call */

void
job_print_numbers(const struct job *job, const json_t *answer)
{
	const json_t *pins = json_object_get(answer, "pins");
	/* If there is only one PIN, print it without its number, so that it can be redirected to
	 * a file. */
	const bool omits_number = json_array_size(job->numbers) == 1 && !job->is_split &&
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

/* Send DELETE for a number or range.
 * @return the exit code, as do all functions below that return an int. */
static int
delete_at(struct job *job, const char *text)
{
	const char *verb = strstr(text, "..") != NULL ? "are" : "is";
	struct reason done;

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
	if (!job->asks_for_route)
		return true;
	const enum route_answer answer = route_question_ask(job->tool, call);
	job->asks_for_route = answer == ROUTE_NOT_ASKED;
	return answer != ROUTE_DECLINED;
}

/* Make one call for some numbers, and print its answer.
 * @param port_code the port code on the numbers' line in the file of --list, or "". */
static int
call_for(struct job *job, json_t *numbers, const char *port_code)
{
	if (strcmp(job->method, "DELETE") == 0)
		return delete_at(job, json_string_value(json_array_get(numbers, 0)));
	struct rest_call call = { .method = job->method,
		.path = job->path,
		.query = json_copy(job->query),
		.body = json_copy(job->body) };
	if (!tool_flag(job->tool, "count"))
		json_object_set(call.body, "numbers", numbers);
	if (port_code[0] != '\0')
		json_object_set_new(call.body, "code", json_string(port_code));
	if (job->is_dry_run)
		json_object_set_new(call.query, "dry_run", json_true());
	if (!is_confirmed(job, &call)) {
		json_decref(call.query);
		json_decref(call.body);
		job->has_fatal_error = true;
		return EXIT_REFUSED;
	}
	const int code = rest_run(job->tool, &call);
	if (code == EXIT_NO_QUORUM && !job->is_dry_run)
		fputs("the change may have been made anyway: check with 'e164ctl show' "
		      "before you repeat it\n",
		    stderr);
	if (tool_flag(job->tool, "json")) {
		if (call.answer != NULL)
			rest_print(call.answer);
	} else if (code == EXIT_DONE) {
		(job->print != NULL ? job->print : job_print_numbers)(job, call.answer);
		fflush(stdout);
		answer_print_warnings(call.answer);
	}
	json_decref(call.answer);
	job->has_fatal_error = call.status == 0 || call.status == 401 || call.status >= 500;
	return code;
}

/* --- parts */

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

static void
add_item(struct parts *parts, const struct job *job, const json_t *item)
{
	const json_t *sizes = json_object_get(item, "sizes");
	const char *number = rest_text(item, "number");

	if (!job->is_port && strchr(number, '*') != NULL) {
		add_to_parts(parts, number, 1);
		return;
	}
	/* Send a number that may be a range as the user wrote it, because the registrar decides
	 * which calls accept it. A path could not hold every such text. */
	if (json_object_get(item, "suggestion") != NULL && strcmp(job->method, "DELETE") != 0) {
		add_to_parts(parts, rest_text(item, "text"), 1);
		return;
	}
	for (size_t i = 0; i < json_array_size(sizes); i++)
		add_to_parts(parts, rest_text_at(item, "parts", i),
		    (uint64_t)json_integer_value(json_array_get(sizes, i)));
}

/* Print the numbers of calls[from] to calls[to - 1], so that they can be pasted into another
 * command. */
static void
print_parts(const char *label, const json_t *calls, size_t from, size_t to)
{
	fprintf(stderr, "  %s:%s", label, from == to ? " none" : "");
	for (size_t i = from; i < to; i++) {
		const json_t *numbers = json_array_get(calls, i);
		for (size_t k = 0; k < json_array_size(numbers); k++) {
			const char *text = json_string_value(json_array_get(numbers, k));
			const char *quote = strpbrk(text, " (*") != NULL ? "'" : "";
			fprintf(stderr, " %s%s%s", quote, text, quote);
		}
	}
	putc('\n', stderr);
}

/*
 * Call this if the command makes several port orders. If it names a claimant (the customer who asks
 * for the port), it must also name the losing carrier with --from. The orders could otherwise go to
 * different carriers, and all of those would see the customer's account details.
 * @return false after printing an error.
 */
static bool
check_claimant(const struct job *job)
{
	if (json_object_get(job->body, "claimant") == NULL || tool_flag(job->tool, "from"))
		return true;
	tool_usage(job->tool,
	    "a claimant for several orders needs --from, so that no other carrier sees "
	    "the claimant's details");
	return false;
}

static int
call_parts(struct job *job, const struct parts *parts, const char *port_code)
{
	const size_t n = json_array_size(parts->calls);
	int code = EXIT_DONE;
	size_t n_tried = 0;

	job->is_split = n > 1;
	if (job->is_split && (port_code[0] != '\0' || tool_flag(job->tool, "code")))
		return tool_usage(job->tool,
		    "a port code covers at most %d numbers: give the lines that 'port-code' "
		    "printed to --list",
		    RANGE_NUMBERS_MAX);
	if (job->is_split && !check_claimant(job))
		return EXIT_USAGE;
	if (job->is_split)
		fprintf(stderr,
		    "note: these %" PRIu64
		    " numbers are split into %zu parts, each a change of its own\n",
		    parts->n_numbers, n);
	while (n_tried < n && code == EXIT_DONE)
		code = call_for(job, json_array_get(parts->calls, n_tried++), port_code);
	if (code == EXIT_DONE || !job->is_split)
		return code;
	fprintf(stderr, "e164ctl: part %zu of %zu failed\n", n_tried, n);
	print_parts(job->is_dry_run ? "would be done" : "done", parts->calls, 0, n_tried - 1);
	print_parts(code == EXIT_REFUSED && !job->has_fatal_error ? "refused" : "not confirmed",
	    parts->calls, n_tried - 1, n_tried);
	print_parts("not tried", parts->calls, n_tried, n);
	return code;
}

/* --- the job */

/* Make the calls for n items of job->numbers, starting at the index `first`. */
static int
call_together(struct job *job, size_t first, size_t n)
{
	struct parts parts = { .calls = json_array() };
	const char *port_code = "";

	if (strcmp(job->path, "/v1/ports") == 0)
		port_code = rest_text_at(json_array_get(job->numbers, first), "cells", 0);
	for (size_t i = first; i < first + n; i++)
		add_item(&parts, job, json_array_get(job->numbers, i));
	const int code = call_parts(job, &parts, port_code);
	json_decref(parts.calls);
	job->has_fatal_error |= code == EXIT_NOT_RUNNING || code == EXIT_NO_QUORUM;
	return code;
}

static int
call_all(struct job *job)
{
	const size_t n = json_array_size(job->numbers);
	size_t n_failed = 0;
	size_t n_tried = 0;
	int result = EXIT_DONE;

	if (!tool_flag(job->tool, "list") && strcmp(job->method, "DELETE") != 0)
		return call_together(job, 0, n);
	if (n > 1 && !check_claimant(job))
		return EXIT_USAGE;
	while (n_tried < n && !job->has_fatal_error) {
		const int code = call_together(job, n_tried++, 1);
		n_failed += code != EXIT_DONE;
		result = code != EXIT_DONE ? code : result;
	}
	if (n_failed > 0 && n > 1)
		fprintf(stderr, "e164ctl: %zu of %zu numbers failed; not tried: %zu\n", n_failed, n,
		    n - n_tried);
	return result;
}

static int
read_and_call(struct job *job)
{
	const struct tool *tool = job->tool;
	int code = EXIT_DONE;

	job->numbers = json_array();
	if (tool_flag(tool, "list"))
		code = number_list_of_option(tool, job->numbers);
	if (code == EXIT_DONE)
		code = number_list_of_args(tool, job->numbers, (size_t)(job->words - tool->args));
	/* Show the synopsis, because one of the words may not have been meant as a number. */
	if (code == EXIT_USAGE && job->words - tool->args > 1)
		fprintf(stderr, "usage: e164ctl %s %s\n", tool->verb, tool->arguments);
	if (code == EXIT_DONE && json_array_size(job->numbers) == 0)
		code = tool_usage(tool, "the list has no numbers");
	for (size_t i = 0; code == EXIT_DONE && i < json_array_size(job->numbers); i++) {
		const json_t *item = json_array_get(job->numbers, i);
		const char *ambiguity = rest_text(item, "ambiguity");
		const char *warning = rest_text(item, "warning");
		if (ambiguity[0] != '\0')
			code = tool_usage(tool, "'%.80s': %s", rest_text(item, "text"), ambiguity);
		else if (warning[0] != '\0')
			answer_print_line(stderr, "warning:", warning);
	}
	return code == EXIT_DONE ? call_all(job) : code;
}

int
job_finish(struct job *job, int code)
{
	if (code == EXIT_DONE && job->prints_secrets && !job->is_dry_run &&
	    !secret_output_protect())
		code = EXIT_REFUSED;
	if (code == EXIT_DONE && tool_flag(job->tool, "count"))
		code = call_for(job, NULL, "");
	else if (code == EXIT_DONE)
		code = read_and_call(job);
	json_decref(job->numbers);
	json_decref(job->query);
	json_decref(job->body);
	return code;
}

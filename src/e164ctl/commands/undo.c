/*
 * The command `undo`. It reverts an action (one request, or all requests of an import or undo), or
 * the last change of a number. With --by and --since, it reverts all that stolen keys have changed.
 * That is an "undo by key", which identifiers and the API call "restore"; it has nothing to do with
 * backups. An undo by key first produces a plan of its changes, which the user confirms.
 *
 * The registrar does the work (api/history/undo.c, api/history/restore.h).
 */
#include "e164ctl/client/rest.h"

#include "e164ctl/input/confirmation.h"
#include "e164ctl/input/interrupt.h"
#include "e164ctl/input/number_list.h"
#include "e164ctl/output/answer.h"
#include "e164ctl/output/import_plan.h"
#include "model/action.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

/* The body of an undo by key. Its member `numbers` may be long, so that is kept in a file, which
 * begins with {"numbers":["+12015550100","+12015550107" and gets the rest for each call. */
struct undo_body {
	json_t *members; /* all but `numbers` */
	FILE *file;      /* NULL if there are no numbers */
	size_t n_numbers;
	off_t numbers_end;
};

/* Handle a line of the registrar's answer: print an error or warning, or add a change to the plan.
 * @param plan NULL except in an undo by key. */
static bool
on_line(void *plan, json_t *line)
{
	const char *type = rest_text(line, "type");

	if (strcmp(type, "difference") == 0 && plan != NULL)
		import_plan_add(plan, line);
	else if (strcmp(type, "warning") == 0)
		answer_print_line(stderr, "warning:", rest_text(line, "detail"));
	else if (strcmp(type, "error") == 0 && strcmp(rest_text(line, "code"), "unconfirmed") != 0)
		answer_print_line(stderr, "error:", rest_text(line, "detail"));
	return true;
}

/*
 * Call POST /v1/undo.
 * @param result out: the result line, which the caller frees, or NULL if there is none.
 * @param body is consumed; NULL if `file` has the body.
 * @return the exit code.
 */
static int
call_undo(
    json_t **result, const struct tool *tool, json_t *body, FILE *file, struct import_plan *plan)
{
	struct rest_call call = { .method = "POST",
		.path = "/v1/undo",
		.query = json_pack("{sb,sb}", "dry_run", tool_flag(tool, "dry-run"), "force",
		    tool_flag(tool, "force")),
		.body = body,
		.upload = file,
		.upload_type = "application/json",
		/* A second undo of the last change would undo the first. */
		.must_not_repeat = rest_flag(body, "last"),
		.line = on_line,
		.arg = plan };

	const int code = rest_progress(tool, &call);
	*result = call.answer;
	return code;
}

static uint64_t
count_undone(const json_t *result)
{
	return rest_number(result, "added") + rest_number(result, "changed") +
	    rest_number(result, "removed");
}

static void
print_action(const json_t *result)
{
	if (count_undone(result) > 0 && rest_text(result, "action_id")[0] != '\0')
		printf("this undo is action %s\n", rest_text(result, "action_id"));
	fflush(stdout);
}

/* --- one action */

static int
undo_action(const struct tool *tool)
{
	const char *action = NULL;
	const char *number = NULL;
	struct action unused;
	json_t *result;

	for (size_t i = 0; i < tool->n_args; i++) {
		if (action_parse(&unused, blob_of_text(tool->args[i])))
			action = tool->args[i];
		else
			number = tool->args[i];
	}
	if (tool->n_args != (size_t)(action != NULL) + (number != NULL) || tool->n_args == 0)
		return tool_usage(
		    tool, "expected an action id, a number, or both; or else --by and --since");
	json_t *body = json_pack(
	    "{ss*,ss*,sb}", "action_id", action, "number", number, "last", action == NULL);
	if (body == NULL)
		return tool_usage(tool, "an argument is not UTF-8");
	int code = call_undo(&result, tool, body, NULL, NULL);
	if (result != NULL && !tool_flag(tool, "json")) {
		printf("numbers and blocks %s: %" PRIu64 "; already undone: %" PRIu64
		       "; left as they are: %" PRIu64 "\n",
		    tool_flag(tool, "dry-run") ? "to undo" : "undone", count_undone(result),
		    rest_number(result, "unchanged"), rest_number(result, "refused"));
		print_action(result);
	}
	if (rest_number(result, "refused") > 0 && code == EXIT_DONE) {
		fputs("e164ctl: the undo is incomplete: check the history of what is left; if a "
		      "later change is in the way, undo that, and then repeat this undo by its "
		      "action id\n",
		    stderr);
		code = EXIT_REFUSED;
	}
	json_decref(result);
	return code;
}

/* --- stolen keys */

static int
fail_to_write(void)
{
	fprintf(stderr, "e164ctl: cannot keep the list in a temporary file: %s\n", strerror(errno));
	return EXIT_REFUSED;
}

static int
write_numbers(void *arg, const json_t *items)
{
	struct undo_body *body = arg;

	for (size_t i = 0; i < json_array_size(items); i++) {
		if (body->n_numbers++ > 0)
			putc(',', body->file);
		if (json_dumpf(json_object_get(json_array_get(items, i), "number"), body->file,
			JSON_ENCODE_ANY) != 0)
			return fail_to_write();
	}
	return EXIT_DONE;
}

/* Complete the file with the present members. @return the exit code. */
static int
write_members(const struct undo_body *body)
{
	char *text = json_dumps(body->members, JSON_COMPACT);
	const bool is_written = text != NULL &&
	    fseeko(body->file, body->numbers_end, SEEK_SET) == 0 &&
	    ftruncate(fileno(body->file), body->numbers_end) == 0 &&
	    fprintf(body->file, "],%s", text + 1) > 0 && fflush(body->file) == 0 &&
	    ferror(body->file) == 0;

	free(text);
	return is_written ? EXIT_DONE : fail_to_write();
}

static int
add_exceptions(json_t *members, const struct tool *tool)
{
	json_t *numbers = json_array();

	json_object_set_new(members, "except", numbers);
	for (size_t i = 0; tool_value_at(tool, "except", i) != NULL; i++) {
		if (json_array_append_new(numbers, json_string(tool_value_at(tool, "except", i))) !=
		    0)
			return tool_usage(tool, "an argument is not UTF-8");
	}
	return EXIT_DONE;
}

/* Add the numbers to which an undo by key is limited, or those that --except leaves out, to the
 * request body.
 * @return the exit code. */
static int
add_numbers(struct undo_body *body, const struct tool *tool)
{
	int code = EXIT_DONE;

	if (tool->n_args == 0 && !tool_flag(tool, "list"))
		return tool_flag(tool, "except") ? add_exceptions(body->members, tool) : EXIT_DONE;
	/* Refuse numbers together with --except. In "--except A B", the user may mean to leave out
	 * both, but B would be read as the only number to undo. */
	if (tool_flag(tool, "except"))
		return tool_usage(
		    tool, "give either numbers or --except, and repeat --except for each");
	if ((body->file = tmpfile()) == NULL)
		return fail_to_write();
	fputs("{\"numbers\":[", body->file);
	json_t *items = json_array();
	if (tool_flag(tool, "list"))
		code = number_list_of_option(tool, write_numbers, body);
	if (code == EXIT_DONE)
		code = number_list_of_args(tool, items, tool->n_args);
	if (code == EXIT_DONE)
		code = write_numbers(body, items);
	body->numbers_end = ftello(body->file);
	json_decref(items);
	return code;
}

/* Print the plan or the result of an undo by key. @return false after printing an error. */
static bool
print_undo_by_key(
    const struct tool *tool, struct import_plan *plan, const json_t *result, bool is_confirmed)
{
	const json_t *totals = json_object_get(result, "restore");
	const bool is_pending = rest_flag(result, "stopped");

	for (size_t i = 0; i < json_array_size(json_object_get(totals, "keys")); i++)
		answer_print_line(stderr, "key:", rest_text_at(totals, "keys", i));
	if (is_pending && is_confirmed)
		puts("That id belongs to another plan. This is the current plan:\n");
	if (!import_plan_print(plan, result))
		return false;
	if (is_pending)
		printf("Assignments ended: %" PRIu64 "; ports reversed: %" PRIu64
		       "; releases reversed: %" PRIu64 "; subscriber data put back: %" PRIu64 "\n",
		    rest_number(totals, "assignments_ended"), rest_number(totals, "ports_reversed"),
		    rest_number(totals, "releases_reversed"),
		    rest_number(totals, "subscribers_restored"));
	if (rest_number(totals, "left_out") > 0)
		printf("Names that the keys have changed, and that you have left out: %" PRIu64
		       "\n",
		    rest_number(totals, "left_out"));
	if (rest_number(result, "affected") == 0)
		puts("There is nothing to undo.");
	else if (!is_pending && !tool_flag(tool, "dry-run"))
		printf("undone: %" PRIu64 "; left as they are: %" PRIu64 "\n", count_undone(result),
		    rest_number(result, "refused"));
	print_action(result);
	return true;
}

/* Make one call of an undo by key, and print its plan or result.
 * @param pending out: the id of a plan that needs a confirmation, or "".
 * @return the exit code. */
static int
call_undo_by_key(char pending[PLAN_ID_CAP], const struct tool *tool, const struct undo_body *body)
{
	const bool is_confirmed = json_object_get(body->members, "confirm") != NULL;
	struct import_plan plan;
	json_t *result = NULL;
	int code = EXIT_REFUSED;

	pending[0] = '\0';
	if (body->file != NULL && write_members(body) != EXIT_DONE)
		return EXIT_REFUSED;
	if (import_plan_open(&plan))
		code = call_undo(&result, tool,
		    body->file == NULL ? json_incref(body->members) : NULL, body->file, &plan);
	if (result != NULL && !tool_flag(tool, "json") &&
	    !print_undo_by_key(tool, &plan, result, is_confirmed))
		/* The plan could not be printed, so do not offer to confirm it. */
		code = EXIT_REFUSED;
	else if (rest_flag(result, "stopped"))
		snprintf(pending, PLAN_ID_CAP, "%s", rest_text(result, "plan_id"));
	import_plan_close(&plan);
	json_decref(result);
	return code;
}

static int
undo_by_key(const struct tool *tool)
{
	static char since[RFC3339_TEXT]; /* static, because tool->options will point here */
	const bool is_pipe = tool_flag(tool, "list") && strcmp(tool_value(tool, "list"), "-") == 0;
	char pending[PLAN_ID_CAP] = "";

	if (!tool_time(tool, "since", TOOL_SINCE, since))
		return EXIT_USAGE;
	/* Replace a duration such as "1h" with the absolute time. The command that confirms the
	 * plan repeats the options, and must mean the same time. */
	for (size_t i = 0; i < tool->n_options; i++) {
		if (strcmp(tool->options[i].name, "since") == 0)
			tool->options[i].value = since;
	}
	struct undo_body body = { .members = json_pack("{ss,ss,ss*}", "key", tool_value(tool, "by"),
				      "since", since, "confirm", tool_value(tool, "confirm")) };
	int code = body.members != NULL ? add_numbers(&body, tool) :
					  tool_usage(tool, "an argument is not UTF-8");
	if (code == EXIT_DONE)
		code = call_undo_by_key(pending, tool, &body);
	if (pending[0] != '\0' && !is_pipe && confirmation_may_ask(tool) &&
	    confirmation_ask(false)) {
		json_object_set_new(body.members, "confirm", json_string(pending));
		code = call_undo_by_key(pending, tool, &body);
	}
	if (pending[0] != '\0') {
		fputs("e164ctl: nothing was changed\n", stderr);
		confirmation_print(tool, pending, is_pipe);
	}
	if (body.file != NULL)
		fclose(body.file);
	json_decref(body.members);
	return code;
}

int
run_undo(const struct tool *tool)
{
	static const char *const options[] = { "by", "since", "except", "list", "confirm" };

	interrupt_expect_change();
	if (tool_flag(tool, "by") && tool_flag(tool, "since"))
		return undo_by_key(tool);
	for (size_t i = 0; i < sizeof options / sizeof options[0]; i++) {
		if (tool_flag(tool, options[i]))
			return tool_usage(tool,
			    "--%s is for stolen keys: expected both --by and --since", options[i]);
	}
	return undo_action(tool);
}

/*
 * `undo`: names an action, the actions of a key, or the last change of a
 * number. The registrar does the work (api/history/undo.c).
 */
#include "e164ctl/rest.h"

#include "e164ctl/terminal.h"
#include "model/action.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

/* @return the body of the call; NULL after printing an error. */
static json_t *
read_arguments(const struct tool *tool)
{
	const char *key = tool_value(tool, "by");
	const char *action = NULL;
	const char *number = NULL;
	char since[RFC3339_TEXT];
	struct action unused;

	if (!tool_time(tool, "since", TOOL_SINCE, since))
		return NULL;
	for (size_t i = 0; i < tool->n_args; i++) {
		if (action_parse(&unused, blob_of_text(tool->args[i])))
			action = tool->args[i];
		else
			number = tool->args[i];
	}
	if (tool->n_args != (size_t)(action != NULL) + (number != NULL) ||
	    (key != NULL) != (since[0] != '\0') || (key != NULL) == (tool->n_args > 0)) {
		tool_usage(
		    tool, "expected an action id, a number, or both; or else --by and --since");
		return NULL;
	}
	json_t *body = json_pack("{ss*,ss*,ss*,ss*,sb}", "action_id", action, "number", number,
	    "key", key, "since", key != NULL ? since : NULL, "last", action == NULL && key == NULL);
	if (body == NULL)
		tool_usage(tool, "an argument is not UTF-8");
	return body;
}

static void
print_text(const char *prefix, const char *text)
{
	const struct terminal errors = terminal_of(stderr);

	fputs(prefix, stderr);
	terminal_plain(&errors, text);
	putc('\n', stderr);
}

/* Print an error or warning, and below it the commands that set the change back. */
static bool
print_line(void *arg, json_t *line)
{
	const char *type = rest_text(line, "type");
	const size_t n_updates = json_array_size(json_object_get(line, "updates"));

	(void)arg;
	if (strcmp(type, "progress") == 0)
		return true;
	fputs(type, stderr);
	print_text(": ", rest_text(line, "detail"));
	if (json_object_get(line, "command") != NULL)
		print_text("  To set it back, run:\n    ", rest_text(line, "command"));
	if (n_updates > 0)
		fputs("  To set it back, send this with nsupdate:\n", stderr);
	for (size_t i = 0; i < n_updates; i++)
		print_text("    ", rest_text_at(line, "updates", i));
	return true;
}

static void
print_result(const struct tool *tool, const json_t *result)
{
	const uint64_t n = rest_number(result, "added") + rest_number(result, "changed") +
	    rest_number(result, "removed");

	printf("%s: %" PRIu64 "; already undone: %" PRIu64 "; left as they are: %" PRIu64 "\n",
	    tool_flag(tool, "dry-run") ? "numbers and blocks to undo" : "numbers and blocks undone",
	    n, rest_number(result, "unchanged"), rest_number(result, "refused"));
	if (n > 0 && rest_text(result, "action_id")[0] != '\0')
		printf("this undo is action %s\n", rest_text(result, "action_id"));
}

int
run_undo(const struct tool *tool)
{
	struct rest_call call = { .method = "POST",
		.path = "/v1/undo",
		.body = read_arguments(tool),
		.line = print_line };

	if (call.body == NULL)
		return EXIT_USAGE;
	call.query = json_pack(
	    "{sb,sb}", "dry_run", tool_flag(tool, "dry-run"), "force", tool_flag(tool, "force"));
	int code = rest_progress(tool, &call);
	if (call.status == 200 && call.answer != NULL && !tool_flag(tool, "json"))
		print_result(tool, call.answer);
	/* such a dry run also counts what only the key has changed since */
	const bool is_estimate = tool_flag(tool, "by") && tool_flag(tool, "dry-run");
	const bool has_left_some = !is_estimate && rest_number(call.answer, "refused") > 0;
	fflush(stdout);
	if (has_left_some && code == EXIT_DONE) {
		fputs(
		    "e164ctl: the undo is incomplete: check the history of what is left\n", stderr);
		code = EXIT_REFUSED;
	}
	if (has_left_some && tool_flag(tool, "by"))
		fputs("If the key was stolen, the thief may have ported these numbers, or know "
		      "their PINs.\n"
		      "Check who holds them, and replace the PINs. To get back a number that the "
		      "thief has\n"
		      "ported, the authority runs 'e164ctl undo ACTION_ID NUMBER --force' with the "
		      "id of that\n"
		      "port from the number's history, and then repeats this undo.\n",
		    stderr);
	json_decref(call.answer);
	return code;
}

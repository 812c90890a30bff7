/*
 * Reads an answer that is streamed as lines of JSON (the API's schema Progress). Progress lines
 * move the bar, the result line is kept, and the other lines go to the caller's callback.
 */
#include "e164ctl/client/rest.h"

#include "e164ctl/output/progress.h"

#include <stdlib.h>
#include <string.h>

struct follower {
	const struct tool *tool;
	struct progress bar;
	bool is_json;
	bool has_begun;
	bool knows_cause; /* an error line has said why the work failed */
	json_t *result;
	rest_item_fn *line; /* the caller's callback */
	void (*observe)(void *arg, const json_t *line);
	void *arg;
};

static bool
on_progress_line(void *arg, json_t *line)
{
	struct follower *follower = arg;
	const char *type = rest_text(line, "type");
	const bool is_progress = strcmp(type, "progress") == 0;
	const bool is_result = strcmp(type, "result") == 0;
	const uint64_t done = rest_number(line, "done");

	if (is_result && follower->result == NULL)
		follower->result = json_incref(line);
	follower->knows_cause |= strcmp(rest_text(line, "code"), "failed") == 0;
	if (follower->observe != NULL)
		follower->observe(follower->arg, line);
	if (follower->is_json)
		return json_dumpf(line, stdout, 0) == 0 && putchar('\n') != EOF;
	if (is_progress && follower->has_begun) {
		progress_show(&follower->bar, done, done, rest_number(line, "total"));
		return true;
	}
	follower->has_begun |= is_progress;
	progress_clear(&follower->bar);
	char *detail = rest_explain(follower->tool, line, "detail");
	(void)json_string_set(json_object_get(line, "detail"), detail);
	free(detail);
	return is_result || follower->line == NULL || follower->line(follower->arg, line);
}

int
rest_progress(const struct tool *tool, struct rest_call *call)
{
	struct follower follower = { .tool = tool,
		.is_json = tool_flag(tool, "json"),
		.line = call->line,
		.observe = call->observe,
		.arg = call->arg };

	progress_start(&follower.bar, "numbers");
	call->accept = "application/x-ndjson";
	call->line = on_progress_line;
	call->arg = &follower;
	const int code = rest_run(tool, call);
	progress_clear(&follower.bar);
	call->line = follower.line;
	call->arg = follower.arg;
	json_decref(call->answer);
	call->answer = follower.result;
	if (follower.result == NULL && call->status == 200)
		fprintf(stderr, "e164ctl: the work was interrupted: run the command again%s\n",
		    follower.knows_cause ? " when that cause is removed" : "");
	if (code != EXIT_DONE)
		return code;
	return json_is_true(json_object_get(follower.result, "ok")) ? EXIT_DONE : EXIT_REFUSED;
}

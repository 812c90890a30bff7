/*
 * Reads an answer that is streamed as lines of JSON (the API's schema Progress). Progress lines
 * move the bar, the result line is kept, and the other lines go to the caller's callback.
 */
#include "e164ctl/client/rest.h"

#include "e164ctl/client/ledger.h"
#include "e164ctl/input/confirmation.h"
#include "e164ctl/output/progress.h"
#include "model/action.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

struct follower {
	const struct tool *tool;
	struct rest_call *call;
	struct progress bar;
	bool is_json;
	bool has_begun;
	bool knows_cause;  /* an error line has said why the work failed */
	bool is_undecided; /* an error line has said that the outcome of a request is unknown */
	/* What the last progress line has said: */
	char action[ACTION_TEXT];
	uint64_t n_done;
	uint64_t n_total;
	json_t *result;
	rest_item_fn *line; /* the caller's callback */
	void (*observe)(void *arg, const json_t *line);
	void *arg;
};

static void
note_progress(struct follower *follower, const json_t *line)
{
	snprintf(follower->action, sizeof follower->action, "%s", rest_text(line, "action_id"));
	follower->n_done = rest_number(line, "done");
	follower->n_total = rest_number(line, "total");
	/* The registrar stops the work when we hang up, and we can now say how to undo it. */
	follower->call->may_hang_up = true;
}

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
	follower->is_undecided |= strcmp(rest_text(line, "code"), "not-decided") == 0;
	if (is_progress)
		note_progress(follower, line);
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

/* Say what is known of work whose answer has begun, but has no result. */
static void
report_break(const struct follower *follower)
{
	const struct rest_call *call = follower->call;

	fflush(stdout);
	fputs("e164ctl: the work was interrupted", stderr);
	if (!call->is_change || !call->must_not_repeat)
		fprintf(stderr, ": run the command again%s",
		    follower->knows_cause ? " when that cause is removed" : "");
	putc('\n', stderr);
	if (!call->is_change)
		return;
	if (follower->n_done > 0)
		fprintf(stderr,
		    "  done: %" PRIu64 " of %" PRIu64 " numbers\n  unknown: the others\n",
		    follower->n_done, follower->n_total);
	else
		fputs("  unknown: how much of it is done\n", stderr);
	if (follower->action[0] != '\0')
		confirmation_print_undo(follower->tool, follower->action);
}

/* Judge what the work has done to the registry. */
static enum ledger_entry
judge(const struct follower *follower)
{
	const struct rest_call *call = follower->call;
	const json_t *result = follower->result;

	if (!call->is_change)
		return LEDGER_NOTHING;
	if (result == NULL && call->status == 200)
		return call->must_not_repeat ? LEDGER_UNKNOWN : LEDGER_UNFINISHED;
	if (follower->is_undecided || (call->was_lost && !rest_flag(result, "ok")))
		return LEDGER_UNKNOWN;
	const uint64_t n_changed = rest_number(result, "added") + rest_number(result, "changed") +
	    rest_number(result, "removed");
	return result == NULL || (rest_flag(result, "stopped") && n_changed == 0) ? LEDGER_NOTHING :
										    LEDGER_MADE;
}

int
rest_progress(const struct tool *tool, struct rest_call *call)
{
	struct follower follower = { .tool = tool,
		.call = call,
		.is_json = tool_flag(tool, "json"),
		.line = call->line,
		.observe = call->observe,
		.arg = call->arg };

	progress_start(&follower.bar, "numbers");
	call->accept = "application/x-ndjson";
	call->line = on_progress_line;
	call->arg = &follower;
	const int code = rest_send(tool, call);
	progress_clear(&follower.bar);
	call->line = follower.line;
	call->arg = follower.arg;
	json_decref(call->answer);
	call->answer = follower.result;
	if (follower.result == NULL && call->status == 200)
		report_break(&follower);
	ledger_enter(tool, judge(&follower), call->path);
	if (follower.is_undecided || ledger_has_doubt(tool))
		return EXIT_NO_QUORUM;
	if (code != EXIT_DONE && follower.result == NULL)
		return code;
	return json_is_true(json_object_get(follower.result, "ok")) ? EXIT_DONE : EXIT_REFUSED;
}

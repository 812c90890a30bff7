/*
 * Finds out by a dry run whether a port order lacks a route, and asks the user if it does.
 */
#include "e164ctl/client/route_question.h"

#include "e164ctl/input/confirmation.h"
#include "e164ctl/output/answer.h"
#include "model/warning_code.h"

#include <string.h>

/* Make a dry run of the order. A refusal is not printed, because the real call will get it too.
 * @param body is consumed.
 * @return the answer, which the caller frees, or NULL if the order is refused. */
static json_t *
try_order(const struct tool *tool, const struct rest_call *order, json_t *body)
{
	struct rest_call call = { .method = order->method,
		.path = order->path,
		.query = json_copy(order->query),
		.body = body,
		.is_quiet = true };

	json_object_set_new(call.query, "dry_run", json_true());
	if (rest_run(tool, &call) == EXIT_DONE)
		return call.answer;
	json_decref(call.answer);
	return NULL;
}

/* A wrong PIN or port code counts as a failed attempt even in a dry run. So leave it out, unless
 * the order cannot be placed without it.
 * @return as try_order. */
static json_t *
preview_order(const struct tool *tool, const struct rest_call *order)
{
	json_t *unproven = json_copy(order->body);

	json_object_del(unproven, "pin");
	json_object_del(unproven, "code");
	const bool has_proof = json_object_size(unproven) < json_object_size(order->body);
	json_t *answer = try_order(tool, order, unproven);
	if (answer == NULL && has_proof)
		answer = try_order(tool, order, json_copy(order->body));
	return answer;
}

enum route_answer
route_question_ask(const struct tool *tool, const struct rest_call *order)
{
	bool lacks_route = false;

	if (!confirmation_may_ask(tool))
		return ROUTE_NOT_ASKED;
	json_t *answer = preview_order(tool, order);
	const json_t *warnings = json_object_get(answer, "warnings");
	for (size_t i = 0; i < json_array_size(warnings); i++) {
		const json_t *warning = json_array_get(warnings, i);
		if (strcmp(rest_text(warning, "code"), warning_code_id(WARNING_CODE_NO_ROUTE)) != 0)
			continue;
		answer_print_line(stdout, "", rest_text(warning, "detail"));
		lacks_route = true;
	}
	json_decref(answer);
	if (!lacks_route)
		return ROUTE_NOT_ASKED;
	if (confirmation_ask_question("Without a route, calls will fail. Port anyway?"))
		return ROUTE_ACCEPTED;
	(void)fputs(
	    "e164ctl: not ordered: repeat the command with route=URI or lrn=NUMBER\n", stderr);
	return ROUTE_DECLINED;
}

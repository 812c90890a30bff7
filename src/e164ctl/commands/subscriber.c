/*
 * The command `subscriber`. The customer who uses a number signs in with its PIN, and then reads or
 * changes the number through the same API calls that a carrier uses.
 */
#include "e164ctl/client/rest.h"

#include "crypto/crypto.h"
#include "csv/values.h"
#include "e164ctl/commands/port_orders.h"
#include "e164ctl/input/pin_file.h"
#include "e164ctl/output/secret_output.h"
#include "model/subject.h"

#include <strings.h>

/* Sign in with the number's PIN, so that later calls carry the subscriber's token.
 * @param number out: the number in E.164 format.
 * @return the exit code. */
static int
sign_in(const struct tool *tool, char number[SUBJECT_TEXT])
{
	const char *path = tool_value(tool, "pin-file");
	struct reason reason = { "" };
	json_t *login = NULL;
	char pin[PIN_TEXT];

	enum status status = pin_file_read(pin, path != NULL ? path : "-", &reason);
	if (status != OK)
		return tool_fail(status, &reason);
	const int code = rest_json(tool, &login, "POST", NULL,
	    json_pack("{ss,ss}", "number", tool->args[0], "pin", pin), "/v1/login");
	if (code == EXIT_DONE)
		rest_use_token(tool, rest_text(login, "token"));
	snprintf(number, SUBJECT_TEXT, "%s", rest_text(login, "number"));
	sec_wipe(pin, sizeof pin);
	json_decref(login);
	return code;
}

/* Add the address in "contact=ADDRESS" to a JSON array.
 * @return false if the word has another form. */
static bool
read_contact(json_t *contacts, const char *word)
{
	static const char start[] = "contact=";

	if (strncasecmp(word, start, sizeof start - 1) != 0)
		return false;
	const char *value = word + sizeof start - 1;
	json_t *list = value_from_text(FORM_ATTRIBUTES, blob_of_text(value));
	const bool is_valid = value[0] == '\0' || json_array_extend(contacts, list) == 0;
	json_decref(list);
	return is_valid;
}

/* Put the changes of the command line into an object of the schema Values.
 * @return the exit code. */
static int
read_values(const struct tool *tool, json_t *values)
{
	const char *path = tool_value(tool, "new-pin-file");
	char pin[PIN_TEXT] = "random";
	struct reason reason = { "" };
	json_t *contacts = NULL;

	if (tool->n_args > 1)
		json_object_set_new(values, "contact", contacts = json_array());
	for (size_t i = 1; i < tool->n_args; i++) {
		if (!read_contact(contacts, tool->args[i]))
			return tool_usage(tool,
			    "expected contact= with an e-mail address, or a telephone number that "
			    "begins with +");
	}
	if (tool_flag(tool, "lock"))
		json_object_set_new(values, "locks", json_pack("{sb}", "port", true));
	if (path != NULL && pin_file_read(pin, path, &reason) != OK)
		return tool_fail(ERR_IO, &reason);
	if (path != NULL || tool_flag(tool, "new-pin"))
		json_object_set_new(values, "pin", json_string(pin));
	sec_wipe(pin, sizeof pin);
	return EXIT_DONE;
}

/* Make the change, and print its new PIN or port code, if it has one. @return the exit code. */
static int
change(const struct tool *tool, const char *number, json_t *values, uint64_t hours)
{
	json_t *answer = NULL;
	int code;

	if (tool_flag(tool, "cancel-port"))
		return port_order_step(tool, "cancel", NULL);
	if ((tool_flag(tool, "code-for") || tool_flag(tool, "new-pin")) && !secret_output_protect())
		return EXIT_REFUSED;
	if (tool_flag(tool, "cancel-code"))
		code = rest_json(tool, &answer, "DELETE", NULL, NULL, "/v1/port-codes/%s", number);
	else if (tool_flag(tool, "code-for"))
		code = rest_json(tool, &answer, "POST", NULL,
		    json_pack("{s[s],ss,si}", "numbers", number, "for",
			tool_value(tool, "code-for"), "hours", (int)hours),
		    "/v1/port-codes");
	else
		code = rest_json(
		    tool, &answer, "PATCH", NULL, json_incref(values), "/v1/numbers/%s", number);
	const char *secret = tool_flag(tool, "code-for") ?
	    rest_text(answer, "code") :
	    rest_text(json_object_get(answer, "pins"), number);
	if (answer != NULL && tool_flag(tool, "json"))
		rest_print(answer);
	else if (secret[0] != '\0')
		puts(secret);
	else if (code == EXIT_DONE && !tool_flag(tool, "json"))
		printf("%s is changed\n", number);
	json_decref(answer);
	return code;
}

int
run_subscriber(const struct tool *tool)
{
	char number[SUBJECT_TEXT];
	uint64_t hours = 24;

	if (!tool_expect(tool, 1, SIZE_MAX, "a number") ||
	    !tool_integer(tool, "hours", &hours, 1, CODE_TTL_MAX / 3600))
		return EXIT_USAGE;
	json_t *values = json_object();
	int code = read_values(tool, values);
	const int n_changes = (json_object_size(values) > 0) + tool_flag(tool, "code-for") +
	    tool_flag(tool, "cancel-code") + tool_flag(tool, "cancel-port");
	if (code == EXIT_DONE && n_changes > 1)
		code = tool_usage(tool,
		    "--code-for, --cancel-code and --cancel-port cannot be combined with other "
		    "changes");
	if (code == EXIT_DONE)
		code = sign_in(tool, number);
	if (code == EXIT_DONE && n_changes > 0)
		code = change(tool, number, values, hours);
	else if (code == EXIT_DONE)
		code = run_show(tool);
	if (code == EXIT_DONE && n_changes == 0) {
		putchar('\n');
		code = run_history(tool);
	}
	json_decref(values);
	return code;
}

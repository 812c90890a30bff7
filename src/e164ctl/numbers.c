/*
 * The commands that change numbers: allocate, set, unset, lock, unlock,
 * reserve, release, reinstate, port-code and port. The numbers on the command
 * line make one call, so all change or none. With --list each number is a call
 * of its own, and a refusal does not stop the others.
 */
#include "e164ctl/number_list.h"
#include "e164ctl/pin_file.h"
#include "e164ctl/port_orders.h"
#include "e164ctl/rest.h"
#include "e164ctl/table.h"
#include "e164ctl/terminal.h"

#include "base/sys/clock.h"
#include "base/sys/file.h"
#include "crypto/crypto.h"

#include <ctype.h>
#include <string.h>

enum {
	COUNT_MAX = 1000,
	CERTIFICATE_MAX = 16384, /* bytes of PEM */
	LATE_MS = 60 * 1000,     /* --due may name the present minute */
};

/* One run of a command. */
struct job {
	const struct tool *tool;
	const char *method;
	const char *path;
	const char *done; /* what has happened if it succeeds */
	/* Prints an answer. NULL: a line for each number says `done`. */
	void (*print)(const struct job *job, const json_t *answer);
	struct number_list numbers;
	char **words; /* the arguments behind the numbers */
	json_t *query;
	json_t *body; /* without the numbers */
	bool is_dry_run;
	bool is_hopeless; /* further calls would fail as the last one did */
};

/* --- the command line */

/* Get a member that is an object or array, and add it if it is missing.
 * @param empty is consumed. */
static json_t *
member_of(json_t *object, const char *name, json_t *empty)
{
	json_object_update_missing_new(object, json_pack("{so}", name, empty));
	return json_object_get(object, name);
}

static json_t *
values_of(struct job *job)
{
	return member_of(job->body, "set", json_object());
}

/* Copy an option, if it is given, into a member of the body. */
static void
copy_option(struct job *job, const char *option, const char *member)
{
	if (tool_flag(job->tool, option))
		json_object_set_new(job->body, member,
		    json_string(tool_value(job->tool, option)));
}

static bool
copy_integer(const struct tool *tool, json_t *object, const char *option,
    uint64_t min, uint64_t max)
{
	uint64_t value = 0;

	return !tool_flag(tool, option) ||
	    (tool_integer(tool, option, &value, min, max) &&
		json_object_set_new(object, option,
		    json_integer((json_int_t)value)) == 0);
}

/* Copy the PIN from the file that an option names. @return the exit code. */
static int
copy_pin(struct job *job, const char *option, json_t *object,
    const char *member)
{
	const char *path = tool_value(job->tool, option);
	struct reason reason = { "" };
	char pin[PIN_TEXT];

	if (path == NULL)
		return EXIT_DONE;
	enum status status = pin_file_read(pin, path, &reason);
	if (status == OK)
		json_object_set_new(object, member, json_string(pin));
	sec_wipe(pin, sizeof pin);
	return status == OK ? EXIT_DONE : tool_fail(status, &reason);
}

/* Read the numbers, and the options that all commands share. The words behind
 * the numbers begin with a letter. @return the exit code. */
static int
begin(struct job *job, bool has_words)
{
	const struct tool *tool = job->tool;
	const char *list = tool_value(tool, "list");
	struct reason reason = { "" };

	job->body = json_object();
	job->query = json_object();
	job->is_dry_run = tool_flag(tool, "dry-run");
	if (tool_flag(tool, "force"))
		json_object_set_new(job->query, "force", json_true());
	if (!copy_integer(tool, job->query, "ttl", 0, 86400))
		return EXIT_USAGE;
	if (list != NULL &&
	    number_list_read(&job->numbers, list, &reason) != OK)
		return tool_usage(tool, "%s", reason.text);
	for (job->words = tool->args; *job->words != NULL; job->words++) {
		const char *word = *job->words;
		if (number_list_add(&job->numbers, word, &reason) == OK)
			continue;
		if (has_words && job->numbers.n > 0 &&
		    isalpha((uint8_t)word[0]))
			break;
		return tool_usage(tool, "'%.100s': %s", word, reason.text);
	}
	if (job->numbers.n > 0)
		return EXIT_DONE;
	return tool_usage(tool,
	    "expected a number such as +12015550123, or a block such as "
	    "'1201555*'");
}

/* The object in which an attribute belongs. A block's location is public. */
static json_t *
group_of(struct job *job, const char *name)
{
	const bool is_private = strcmp(name, "assignee") == 0 ||
	    strcmp(name, "zip") == 0 || strcmp(name, "contact") == 0 ||
	    strcmp(name, "coordinates") == 0 ||
	    (strcmp(name, "location") == 0 &&
		strchr(job->numbers.items[0].text, '*') == NULL);

	return member_of(values_of(job),
	    is_private ? "subscriber" : "properties", json_object());
}

/* @return NULL, with reason, if the text is not such a value. */
static json_t *
parse_value(const char *name, const char *text, struct reason *reason)
{
	char pem[CERTIFICATE_MAX];
	double north;
	double east;
	size_t len;
	char more;

	if (strcmp(name, "coordinates") == 0) {
		reason_set(reason,
		    "expected degrees, such as 40.8615,-73.9882");
		return sscanf(text, "%lf,%lf%c", &north, &east, &more) == 2 ?
		    json_pack("[ff]", north, east) :
		    NULL;
	}
	reason_set(reason, "the value is not UTF-8");
	if (strcmp(name, "certificate") != 0 || text[0] != '@')
		return json_string(text);
	return file_load(text + 1, pem, sizeof pem, &len, reason) == OK ?
	    json_stringn(pem, len) :
	    NULL;
}

/* Add NAME=VALUE to the values. @return the exit code. */
static int
read_value(struct job *job, char *word)
{
	char *text = strchr(word, '=');
	struct reason reason;

	if (text == NULL)
		return tool_usage(job->tool, "'%.100s': expected NAME=VALUE",
		    word);
	*text++ = '\0';
	const char *name = strcmp(word, "naptr_sip") == 0 ? "route" : word;
	if (strcmp(name, "pin") == 0)
		return tool_usage(job->tool,
		    "use --new-pin-file FILE for a PIN: others on this machine "
		    "can read the command line");
	json_t *group = group_of(job, name);
	json_t *value = parse_value(name, text, &reason);
	if ((strcmp(name, "naptr") == 0 || strcmp(name, "contact") == 0 ?
		    json_array_append_new(member_of(group, name, json_array()),
			value) :
		    json_object_set_new(group, name, value)) != 0)
		return tool_usage(job->tool, "%.100s: %s", name, reason.text);
	return EXIT_DONE;
}

/* Read the command line of a command that sets values. */
static int
begin_with_values(struct job *job)
{
	int code = begin(job, true);

	while (code == EXIT_DONE && *job->words != NULL)
		code = read_value(job, *job->words++);
	if (code != EXIT_DONE)
		return code;
	if (!tool_flag(job->tool, "new-pin"))
		return copy_pin(job, "new-pin-file", values_of(job), "pin");
	json_object_set_new(values_of(job), "pin", json_string("random"));
	return !tool_flag(job->tool, "new-pin-file") ?
	    EXIT_DONE :
	    tool_usage(job->tool,
		"expected --new-pin or --new-pin-file, not both");
}

/* --- answers */

/* Print a line from the registrar without its control characters. */
static void
print_line(FILE *out, const char *front, const char *text)
{
	const struct terminal terminal = terminal_of(out);

	terminal_plain(&terminal, front);
	fputs(front[0] != '\0' ? " " : "", out);
	terminal_plain(&terminal, text);
	putc('\n', out);
}

/* Print a line for each number. A secret stands alone if the user has named
 * only one number, so that it can go into a file. */
static void
print_numbers(const struct job *job, const json_t *answer)
{
	const json_t *numbers = json_object_get(answer, "numbers");
	const json_t *pins = json_object_get(answer, "pins");
	const bool is_alone = json_array_size(numbers) == 1 &&
	    !tool_flag(job->tool, "list") && !tool_flag(job->tool, "count");
	struct reason done;

	reason_set(&done, "%s %s", job->is_dry_run ? "would be" : "is",
	    job->done);
	for (size_t i = 0; i < json_array_size(numbers); i++) {
		const char *plain = rest_text_at(answer, "numbers", i);
		if (pins != NULL)
			print_line(stdout, is_alone ? "" : plain,
			    rest_text(pins, plain));
		else
			print_line(stdout,
			    strchr(plain, '*') != NULL ?
				plain :
				rest_text_at(answer, "formatted", i),
			    done.text);
	}
}

/* Look up the number of an answer, if it has only one.
 * @return NULL: there is nothing to say. */
static json_t *
look_up(const struct job *job, const json_t *answer)
{
	const json_t *numbers = json_object_get(answer, "numbers");
	const char *text = json_string_value(json_array_get(numbers, 0));
	json_t *number = NULL;

	if (json_array_size(numbers) == 1 && text != NULL && !job->is_dry_run)
		(void)rest_json(job->tool, &number, "GET", NULL, NULL,
		    "/v1/numbers/%s", text);
	return number;
}

/* --- calls */

/* Call the API for n numbers of the list. @return the exit code. */
static int
call_for(struct job *job, const struct listed_number *first, size_t n)
{
	json_t *numbers = json_array();
	struct rest_call call = { .method = job->method,
		.path = job->path,
		.query = json_copy(job->query),
		.body = json_copy(job->body) };

	for (size_t i = 0; i < n; i++)
		json_array_append_new(numbers, json_string(first[i].text));
	if (!tool_flag(job->tool, "count"))
		json_object_set(call.body, "numbers", numbers);
	if (first->code[0] != '\0' && strcmp(job->path, "/v1/ports") == 0)
		json_object_set_new(call.body, "code",
		    json_string(first->code));
	if (job->is_dry_run)
		json_object_set_new(call.query, "dry_run", json_true());
	const int code = rest_run(job->tool, &call);
	const json_t *warnings = json_object_get(call.answer, "warnings");
	if (code == EXIT_NO_QUORUM && !job->is_dry_run)
		fputs("the change may have been made all the same: check with "
		      "'e164ctl show' before you repeat it\n",
		    stderr);
	if (tool_flag(job->tool, "json")) {
		if (call.answer != NULL)
			rest_print(call.answer);
	} else if (code == EXIT_DONE) {
		(job->print != NULL ? job->print : print_numbers)(job,
		    call.answer);
		for (size_t i = 0; i < json_array_size(warnings); i++) {
			const json_t *warning = json_array_get(warnings, i);
			struct reason text;
			reason_set(&text, "%.440s [%s]",
			    rest_text(warning, "message"),
			    rest_text(warning, "code"));
			print_line(stderr, "warning:", text.text);
		}
	}
	json_decref(call.answer);
	json_decref(numbers);
	job->is_hopeless = call.status == 0 || call.status == 401 ||
	    call.status >= 500;
	return code;
}

/* Cancel the port code of each part of a range. @return the exit code. */
static int
cancel_codes(struct job *job, const char *text)
{
	json_t *parts = NULL;
	int code = rest_spelling(job->tool, &parts, text);
	const size_t n = json_array_size(json_object_get(parts, "numbers"));

	for (size_t i = 0; i < n && code == EXIT_DONE; i++)
		code = rest_json(job->tool, NULL, "DELETE",
		    json_pack("{sb}", "dry_run", job->is_dry_run), NULL,
		    "%s/%s", job->path, rest_text_at(parts, "numbers", i));
	if (code == EXIT_DONE && !tool_flag(job->tool, "json"))
		print_numbers(job, parts);
	json_decref(parts);
	job->is_hopeless = code == EXIT_NOT_RUNNING || code == EXIT_NO_QUORUM;
	return code;
}

/* Make the command's calls. @return the exit code. */
static int
call_all(struct job *job)
{
	const struct number_list *list = &job->numbers;
	const bool cancels = tool_flag(job->tool, "cancel") &&
	    strcmp(job->path, "/v1/port-codes") == 0;
	size_t n_failed = 0;
	size_t n_tried = 0;
	int result = EXIT_DONE;

	if (!tool_flag(job->tool, "list") && !cancels)
		return call_for(job, list->items, list->n);
	while (n_tried < list->n && !job->is_hopeless) {
		const int code = cancels ?
		    cancel_codes(job, list->items[n_tried].text) :
		    call_for(job, &list->items[n_tried], 1);
		n_tried++;
		n_failed += code != EXIT_DONE;
		result = code != EXIT_DONE ? code : result;
	}
	if (n_failed > 0 && list->n > 1)
		fprintf(stderr,
		    "e164ctl: %zu of %zu numbers failed; not tried: %zu\n",
		    n_failed, list->n, list->n - n_tried);
	return result;
}

/* Make the calls unless `code` says that the command has failed, and free the
 * job. @return the exit code. */
static int
finish(struct job *job, int code)
{
	if (code == EXIT_DONE)
		code = call_all(job);
	number_list_fini(&job->numbers);
	json_decref(job->query);
	json_decref(job->body);
	return code;
}

/* --- allocate, set, unset, lock, unlock */

int
run_allocate(const struct tool *tool)
{
	struct job job = { .tool = tool,
		.method = "POST",
		.path = "/v1/numbers",
		.done = "allocated" };

	int code = begin_with_values(&job);
	copy_option(&job, "ocn", "carrier");
	if (code != EXIT_DONE ||
	    (!tool_flag(tool, "count") && !tool_flag(tool, "size")))
		return finish(&job, code);
	if (job.numbers.n > 1 || !tool_flag(tool, "count"))
		return finish(&job,
		    tool_usage(tool, "expected one prefix and --count N"));
	json_object_set_new(job.body, "prefix",
	    json_string(job.numbers.items[0].text));
	return finish(&job,
	    copy_integer(tool, job.body, "count", 1, COUNT_MAX) &&
		    copy_integer(tool, job.body, "size", 1, 10000) ?
		EXIT_DONE :
		EXIT_USAGE);
}

static struct job
patch_job(const struct tool *tool, const char *done)
{
	return (struct job){ .tool = tool,
		.method = "PATCH",
		.path = "/v1/numbers",
		.done = done };
}

int
run_set(const struct tool *tool)
{
	struct job job = patch_job(tool, "changed");

	int code = begin_with_values(&job);
	if (code == EXIT_DONE && json_object_size(values_of(&job)) == 0)
		code = tool_usage(tool,
		    "expected NAME=VALUE, such as cnam=ACME");
	return finish(&job, code);
}

/* Without a value of its own, a number shows that of its block. */
static void
print_unset(const struct job *job, const json_t *answer)
{
	json_t *number = look_up(job, answer);

	print_numbers(job, answer);
	for (char **word = job->words; *word != NULL; word++) {
		if (json_object_get(json_object_get(number, "properties"),
			*word) != NULL ||
		    json_object_get(json_object_get(number, "subscriber"),
			*word) != NULL)
			fprintf(stderr, "note: the %s of its block applies\n",
			    *word);
	}
	json_decref(number);
}

int
run_unset(const struct tool *tool)
{
	struct job job = patch_job(tool, "changed");

	job.print = print_unset;
	int code = begin(&job, true);
	if (code == EXIT_DONE && *job.words == NULL)
		code = tool_usage(tool, "expected a name, such as cnam");
	for (char **word = job.words; code == EXIT_DONE && *word != NULL;
	     word++) {
		if (strchr(*word, '=') != NULL ||
		    json_object_set_new(strcmp(*word, "pin") == 0 ?
			    values_of(&job) :
			    group_of(&job, *word),
			*word, json_null()) != 0)
			code = tool_usage(tool,
			    "'%.100s': expected a name without a value", *word);
	}
	return finish(&job, code);
}

static int
set_lock(const struct tool *tool, bool is_locked)
{
	struct job job = patch_job(tool, is_locked ? "locked" : "unlocked");

	int code = begin(&job, false);
	json_object_set_new(values_of(&job), "locks",
	    json_pack("{sb}", tool_flag(tool, "all") ? "all" : "port",
		is_locked));
	if (code == EXIT_DONE)
		code = copy_pin(&job, "pin-file", values_of(&job),
		    "current_pin");
	return finish(&job, code);
}

int
run_lock(const struct tool *tool)
{
	return set_lock(tool, true);
}

int
run_unlock(const struct tool *tool)
{
	return set_lock(tool, false);
}

int
run_reserve(const struct tool *tool)
{
	const char *reason = tool_value(tool, "reason");
	const bool cancels = tool_flag(tool, "cancel");
	json_t *value = cancels ? json_null() : json_string(reason);

	if (value == NULL || (cancels && reason != NULL))
		return tool_usage(tool,
		    "expected either --reason with a text in UTF-8, or "
		    "--cancel");
	struct job job = patch_job(tool,
	    cancels ? "without a reservation of its own" : "reserved");
	const int code = begin(&job, false);
	json_object_set_new(values_of(&job), "reserved", value);
	return finish(&job, code);
}

/* --- release, reinstate */

/* A released number ages, belongs to its block again, or is available. */
static void
print_release(const struct job *job, const json_t *answer)
{
	json_t *number = look_up(job, answer);
	const char *status = rest_text(number, "status");
	struct job result = *job;
	char done[64];

	result.done = done;
	if (strcmp(status, "aging") == 0)
		snprintf(done, sizeof done, "released, and is aging until %.*s",
		    (int)strspn(rest_text(number, "aging_until"),
			"0123456789-"),
		    rest_text(number, "aging_until"));
	else
		snprintf(done, sizeof done, "released%s",
		    strcmp(status, "assigned") != 0 ?
			"" :
			json_is_true(json_object_get(number, "stored")) ?
			", and belongs to its donor again" :
			", and belongs to its block again");
	print_numbers(&result, answer);
	/* `reinstate` would bring back only what it names */
	if (tool_flag(job->tool, "force") && !job->is_dry_run)
		print_line(stderr, "to undo it: e164ctl undo",
		    rest_text(answer, "action_id"));
	json_decref(number);
}

int
run_release(const struct tool *tool)
{
	struct job job = { .tool = tool,
		.method = "POST",
		.path = "/v1/numbers/release",
		.print = print_release };

	const int code = begin(&job, false);
	if (json_object_del(job.query, "force") == 0)
		json_object_update_new(job.body,
		    json_pack("{sb,sb}", "force", true, "inside", true));
	return finish(&job, code);
}

int
run_reinstate(const struct tool *tool)
{
	struct job job = { .tool = tool,
		.method = "POST",
		.path = "/v1/numbers/reinstate",
		.done = "reinstated" };

	return finish(&job, begin(&job, false));
}

/* --- port-code, port */

/* With --list, print the lines that `port --list` reads. */
static void
print_code(const struct job *job, const json_t *answer)
{
	const bool is_list = tool_flag(job->tool, "list");
	const size_t n = is_list ?
	    json_array_size(json_object_get(answer, "numbers")) :
	    1;

	for (size_t i = 0; i < n; i++)
		print_line(stdout,
		    is_list ? rest_text_at(answer, "numbers", i) : "",
		    rest_text(answer, "code"));
}

int
run_port_code(const struct tool *tool)
{
	const bool cancels = tool_flag(tool, "cancel");
	struct job job = { .tool = tool,
		.method = "POST",
		.path = "/v1/port-codes",
		.done = cancels ? "without a port code" : "given a port code",
		.print = cancels || tool_flag(tool, "dry-run") ? NULL :
								 print_code };

	int code = begin(&job, false);
	copy_option(&job, "for", "for");
	if (code == EXIT_DONE && cancels == tool_flag(tool, "for"))
		code = tool_usage(tool,
		    "expected --for with the gaining carrier's OCN, or "
		    "--cancel");
	if (code == EXIT_DONE &&
	    !copy_integer(tool, job.body, "hours", 1, CODE_TTL_MAX / 3600))
		code = EXIT_USAGE;
	return finish(&job, code);
}

int
run_port_code_list(const struct tool *tool)
{
	return !tool_expect(tool, 0, 0, "no arguments") ?
	    EXIT_USAGE :
	    table_list(tool, "/v1/port-codes", NULL,
		"NUMBER=number,FOR=for,EXPIRES=expires,MADE BY=by");
}

static void
print_port(const struct job *job, const json_t *order)
{
	const bool is_open = strcmp(rest_text(order, "state"), "completed") !=
	    0;
	struct job result = *job;

	result.done = is_open ? "ordered, not yet ported" : "ported";
	print_numbers(&result, order);
	/* new PINs stand alone, so that they can go into a file */
	if (is_open)
		port_order_print_state(tool_flag(job->tool, "new-pin") ?
			stderr :
			stdout,
		    order);
}

/* The rules allow for an order that arrives a day late. A typed time that has
 * passed is a mistake, and must not port at once. @return the exit code. */
static int
copy_due(struct job *job)
{
	char text[RFC3339_TEXT];
	uint64_t due_ms = 0;

	if (!tool_time(job->tool, "due", TOOL_FUTURE, text))
		return EXIT_USAGE;
	if (!rfc3339_parse(&due_ms, text) ||
	    due_ms + LATE_MS <= clock_wall_ms())
		return tool_usage(job->tool, "--due: %s is in the past", text);
	json_object_set_new(job->body, "due", json_string(text));
	return EXIT_DONE;
}

int
run_port(const struct tool *tool)
{
	struct job job = { .tool = tool,
		.method = "POST",
		.path = "/v1/ports",
		.print = print_port };

	int code = begin_with_values(&job);
	copy_option(&job, "code", "code");
	copy_option(&job, "from", "from");
	copy_option(&job, "ocn", "to");
	copy_option(&job, "reference", "reference");
	if (tool_flag(tool, "manual"))
		json_object_set_new(job.body, "activation",
		    json_string("manual"));
	if (code == EXIT_DONE && tool_flag(tool, "code") &&
	    tool_flag(tool, "pin-file"))
		code = tool_usage(tool,
		    "expected --pin-file or --code, not both");
	if (code == EXIT_DONE)
		code = copy_pin(&job, "pin-file", job.body, "pin");
	if (code == EXIT_DONE && tool_flag(tool, "due"))
		code = copy_due(&job);
	return finish(&job, code);
}

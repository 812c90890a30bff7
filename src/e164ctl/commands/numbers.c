/*
 * The commands that change numbers: allocate, set, unset, lock, unlock, reserve, release,
 * reinstate, transfer, port-code and port. Each command turns the command line into a job
 * (number_job.h), which makes the calls:
 *
 *	e164ctl set 12015550123 cnam=ACME --ttl 60
 *	            numbers     words     option
 *
 *	PATCH /v1/numbers?ttl=60  {"numbers": [...], "cnam": "ACME"}
 *
 * Functions that return an int return an exit code, and have printed the error. A command passes
 * the code to job_finish even after an error, because job_finish frees the job.
 */
#include "e164ctl/client/number_job.h"
#include "e164ctl/commands/port_orders.h"
#include "e164ctl/input/certificates.h"
#include "e164ctl/input/pin_file.h"
#include "e164ctl/output/answer.h"
#include "e164ctl/output/listing.h"

#include "crypto/crypto.h"
#include "csv/values.h"

#include <ctype.h>
#include <string.h>
#include <strings.h>

/* --- the command line */

/* Return the JSON object that takes the numbers' values (the API's schema Values). That is the body
 * itself, or its member "set" in a port or transfer. */
static json_t *
values_of(struct job *job)
{
	if (strcmp(job->path, "/v1/numbers") == 0)
		return job->body;
	json_object_update_missing_new(job->body, json_pack("{s{}}", "set"));
	return json_object_get(job->body, "set");
}

/* Copy an option, if it is given, into a member of the body. */
static void
copy_option(struct job *job, const char *option, const char *member)
{
	if (tool_flag(job->tool, option))
		json_object_set_new(job->body, member, json_string(tool_value(job->tool, option)));
}

/* Copy a numeric option, if it is given, into the member of the same name. */
static int
copy_integer(const struct tool *tool, json_t *object, const char *option, uint64_t min)
{
	uint64_t value = 0;

	if (!tool_flag(tool, option))
		return EXIT_DONE;
	if (!tool_integer(tool, option, &value, min, INT32_MAX) ||
	    json_object_set_new(object, option, json_integer((json_int_t)value)) != 0)
		return EXIT_USAGE;
	return EXIT_DONE;
}

/* Copy the PIN from the file that an option names. */
static int
copy_pin(struct job *job, const char *option, json_t *object, const char *member)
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

/* Whether an argument is NAME or NAME=VALUE, rather than part of the numbers. A leading letter does
 * not settle that, because a number may be a URI such as tel:+12015550123, and a range may be
 * written "A to B". */
static bool
is_name(const char *word)
{
	return isalpha((uint8_t)word[0]) && word[strcspn(word, ":=")] != ':' &&
	    strcmp(word, "to") != 0;
}

static bool
is_sip_uri(const char *word)
{
	return strncasecmp(word, "sip:", 4) == 0 || strncasecmp(word, "sips:", 5) == 0;
}

enum arguments { ONLY_NUMBERS, NUMBERS_AND_WORDS };

/* Initialize the job: find where the numbers end among the arguments, and read the options that all
 * of these commands share. */
static int
begin_job(struct job *job, enum arguments arguments)
{
	const struct tool *tool = job->tool;

	job->body = json_object();
	job->query = json_object();
	job->is_dry_run = tool_flag(tool, "dry-run");
	if (tool_flag(tool, "force"))
		json_object_set_new(job->query, "force", json_true());
	if (copy_integer(tool, job->query, "ttl", 0) != EXIT_DONE)
		return EXIT_USAGE;
	job->words = tool->args;
	for (; *job->words != NULL && (arguments == ONLY_NUMBERS || !is_name(*job->words));
	    job->words++) {
		/* A bare SIP URI could be read as a second number. */
		if (arguments == NUMBERS_AND_WORDS && is_sip_uri(*job->words) &&
		    !is_sip_uri(tool->args[0]))
			return tool_usage(tool, "for a route, write route=%.200s", *job->words);
	}
	if (job->words > tool->args || tool_flag(tool, "list"))
		return EXIT_DONE;
	return tool_usage(tool,
	    "expected a number such as +12015550123, or a block such as '1201555*'%s",
	    arguments == NUMBERS_AND_WORDS ? "; the numbers come first, before any NAME=VALUE" :
					     "");
}

/* Return a value as a JSON string. For certificate=@FILE, that is the first certificate in the
 * file.
 * @return NULL on failure, with `reason` set. */
static json_t *
load_value(const char *name, const char *text, struct reason *reason)
{
	reason_set(reason, "the value is not UTF-8");
	if (strcmp(name, "certificate") != 0 || text[0] != '@')
		return json_string(text);
	return certificates_load_first(text + 1, reason);
}

static int
read_frozen(struct job *job, const char *text)
{
	json_t *values = values_of(job);

	if (json_object_get(values, "frozen") != NULL ||
	    json_object_set_new(values, "frozen", rest_parse_flag(text)) != 0)
		return tool_usage(job->tool, "expected either frozen=yes or frozen=no");
	return EXIT_DONE;
}

static int
refuse_name(const struct tool *tool, const char *name)
{
	struct reason names[2] = { { "" }, { "" } }; /* public and private */

	for (const struct value_type *t = NULL; (t = value_type_next(t)) != NULL;) {
		const struct reason before = names[value_is_private(t)];
		reason_set(&names[value_is_private(t)], "%s %s", before.text, t->name);
	}
	return tool_usage(tool,
	    "unknown attribute '%.60s'; expected one of these\n  public: %sNAME\n  private:%s\n"
	    "Calls go to route=sip:USER@HOST. The caller name is cnam, the subscriber is\n"
	    "assignee, and --ocn names a carrier. See also 'port', 'release' and 'lock'.",
	    name, names[0].text, names[1].text);
}

/* Convert a text to JSON. A malformed text is passed on, for the registrar to refuse.
 * @param text is consumed; may be NULL. */
static json_t *
convert_text(enum value_form form, json_t *text)
{
	json_t *value =
	    text == NULL ? NULL : value_from_text(form, blob_of_text(json_string_value(text)));

	if (value == NULL)
		return text;
	json_decref(text);
	return value;
}

/* Add a value to the request. Only a value that is a list, such as contact=, may be given more than
 * once.
 * @param heading the value's name, or another spelling of it such as "Caller name". */
static int
add_value(struct job *job, const char *heading, const char *text)
{
	const char *name = value_name_of(heading);
	const struct value_type *type = value_type_find(name);
	json_t *earlier = json_object_get(values_of(job), name);
	struct reason reason;

	if (type == NULL)
		return refuse_name(job->tool, heading);
	if (text[0] == '\0' && !text_begins_with(name, "x-"))
		return tool_usage(job->tool,
		    "%s is empty; to remove it, use 'e164ctl unset NUMBER %s'", name, name);
	if (earlier != NULL && !value_is_list(type->form))
		return tool_usage(job->tool, "%.100s takes one value, not several", name);
	json_t *value = convert_text(type->form, load_value(name, text, &reason));
	int result; /* jansson fails if the value is NULL, or the name is not UTF-8 */
	if (earlier == NULL) {
		result = json_object_set(values_of(job), name, value);
	} else {
		reason_set(&reason, "expected the elements of a list, in UTF-8");
		result = json_array_extend(earlier, value);
	}
	json_decref(value);
	return result == 0 ? EXIT_DONE : tool_usage(job->tool, "%.100s: %s", name, reason.text);
}

/* Read NAME=VALUE. */
static int
read_value(struct job *job, char *word)
{
	char *text = strchr(word, '=');

	if (text == NULL)
		return tool_usage(job->tool,
		    "'%.100s': expected NAME=VALUE after the numbers, with quotes around any "
		    "spaces, as in cnam='ACME INC'",
		    word);
	*text++ = '\0';
	if (strcasecmp(word, "pin") == 0)
		return tool_usage(job->tool,
		    "use %s FILE for a PIN, or - to type it: others on this machine can read the "
		    "command line",
		    job->is_port ? "--pin-file" : "--new-pin-file");
	if (strcmp(word, "frozen") == 0)
		return read_frozen(job, text);
	return add_value(job, word, text);
}

/* Read the command line of a command that sets values. */
static int
begin_with_values(struct job *job)
{
	int code = begin_job(job, NUMBERS_AND_WORDS);

	for (char **word = job->words; code == EXIT_DONE && *word != NULL; word++)
		code = read_value(job, *word);
	if (code != EXIT_DONE)
		return code;
	if (!tool_flag(job->tool, "new-pin"))
		return copy_pin(job, "new-pin-file", values_of(job), "pin");
	json_object_set_new(values_of(job), "pin", json_string("random"));
	job->prints_secrets = true;
	if (tool_flag(job->tool, "new-pin-file"))
		return tool_usage(job->tool, "expected --new-pin or --new-pin-file, not both");
	return EXIT_DONE;
}

/* --- allocate, set, unset, lock, unlock, reserve */

/* With --count, the only argument is a prefix, and the registrar chooses the numbers. */
static int
copy_quantity(struct job *job)
{
	const struct tool *tool = job->tool;

	if (job->words != tool->args + 1 || tool_flag(tool, "list") || !tool_flag(tool, "count"))
		return tool_usage(tool, "expected one prefix and --count N");
	json_object_set_new(job->body, "prefix", json_string(tool->args[0]));
	int code = copy_integer(tool, job->body, "count", 1);
	if (code == EXIT_DONE)
		code = copy_integer(tool, job->body, "size", 1);
	return code;
}

int
run_allocate(const struct tool *tool)
{
	struct job job = { .tool = tool,
		.method = "POST",
		.path = "/v1/numbers",
		.done = "assigned",
		.block_done = "allocated" };

	int code = begin_with_values(&job);
	copy_option(&job, "ocn", "carrier");
	copy_option(&job, "digits", "digits");
	if (code == EXIT_DONE && (tool_flag(tool, "count") || tool_flag(tool, "size")))
		code = copy_quantity(&job);
	return job_finish(&job, code);
}

static struct job
patch_job(const struct tool *tool, const char *done)
{
	return (struct job){ .tool = tool, .method = "PATCH", .path = "/v1/numbers", .done = done };
}

int
run_set(const struct tool *tool)
{
	struct job job = patch_job(tool, "changed");

	int code = begin_with_values(&job);
	if (code == EXIT_DONE && json_object_size(values_of(&job)) == 0)
		code = tool_usage(
		    tool, "expected NAME=VALUE, such as route=sip:desk@pbx.example or cnam=ACME");
	copy_option(&job, "ocn", "carrier");
	return job_finish(&job, code);
}

/* Print the result of `unset`, with a note for each removed value that the number now inherits. */
static void
print_unset(const struct job *job, const json_t *answer)
{
	json_t *number = job_look_up(job, answer);

	job_print_numbers(job, answer);
	for (char **word = job->words; *word != NULL; word++) {
		const char *name = value_name_of(*word);
		if (value_type_find(name) != NULL && json_object_get(number, name) != NULL) {
			fflush(stdout);
			fprintf(stderr, "note: an inherited %s applies\n", *word);
		}
	}
	json_decref(number);
}

int
run_unset(const struct tool *tool)
{
	struct job job = patch_job(tool, "changed");

	job.looks_up = !tool_flag(tool, "ocn");
	if (job.looks_up)
		job.print = print_unset;
	int code = begin_job(&job, NUMBERS_AND_WORDS);
	copy_option(&job, "ocn", "carrier");
	if (code == EXIT_DONE && *job.words == NULL)
		code = tool_usage(tool, "expected a name, such as cnam");
	for (char **word = job.words; code == EXIT_DONE && *word != NULL; word++) {
		if (strcmp(*word, "frozen") == 0) {
			code = read_frozen(&job, "no");
			continue;
		}
		const char *name = strcasecmp(*word, "pin") == 0 ? "pin" : value_name_of(*word);
		if (strchr(name, '=') != NULL ||
		    json_object_set_new(values_of(&job), name, json_null()) != 0)
			code = tool_usage(tool, "'%.100s': expected a name without a value", name);
		else if (value_type_find(name) == NULL && strcmp(name, "pin") != 0)
			code = refuse_name(tool, name);
	}
	return job_finish(&job, code);
}

static int
set_lock(const struct tool *tool, bool is_locked)
{
	struct job job = patch_job(tool, is_locked ? "locked" : "unlocked");

	int code = begin_job(&job, ONLY_NUMBERS);
	json_object_set_new(values_of(&job), "locks", json_pack("{sb}", "port", is_locked));
	if (code == EXIT_DONE)
		code = copy_pin(&job, "pin-file", values_of(&job), "current_pin");
	return job_finish(&job, code);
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
		return tool_usage(
		    tool, "expected either --reason with a text in UTF-8, or --cancel");
	struct job job = patch_job(tool, cancels ? "without a reservation of its own" : "reserved");
	const int code = begin_job(&job, ONLY_NUMBERS);
	json_object_set_new(values_of(&job), "reserved", value);
	return job_finish(&job, code);
}

/* --- release, reinstate */

/* Print the result of `release`. For a single number, also say if it is now aging (held back from
 * reuse for a while), or belongs to its block again. */
static void
print_release(const struct job *job, const json_t *answer)
{
	json_t *number = job_look_up(job, answer);
	const char *status = rest_text(number, "status");
	struct job result = *job;
	char done[64];

	result.done = done;
	if (strcmp(status, "aging") == 0)
		snprintf(done, sizeof done, "released, and is aging until %.*s",
		    (int)strspn(rest_text(number, "aging_until"), "0123456789-"),
		    rest_text(number, "aging_until"));
	else
		snprintf(done, sizeof done, "released%s",
		    strcmp(status, "allocated") == 0 ? ", and belongs to its block again" : "");
	job_print_numbers(&result, answer);
	json_decref(number);
}

int
run_release(const struct tool *tool)
{
	struct job job = { .tool = tool,
		.method = "POST",
		.path = "/v1/numbers/release",
		.print = print_release,
		.looks_up = true,
		/* A block that does not age cannot be reinstated. */
		.tells_undo = tool_flag(tool, "force") };

	return job_finish(&job, begin_job(&job, ONLY_NUMBERS));
}

int
run_reinstate(const struct tool *tool)
{
	struct job job = { .tool = tool,
		.method = "POST",
		.path = "/v1/numbers/reinstate",
		.done = "reinstated" };

	return job_finish(&job, begin_job(&job, ONLY_NUMBERS));
}

/* --- transfer, port-code, port */

int
run_transfer(const struct tool *tool)
{
	struct job job = {
		.tool = tool, .method = "POST", .path = "/v1/transfers", .done = "transferred"
	};

	if (!tool_flag(tool, "from") || !tool_flag(tool, "to"))
		return tool_usage(
		    tool, "expected --from with the present carrier, and --to with the new one");
	const int code = begin_with_values(&job);
	copy_option(&job, "from", "from");
	copy_option(&job, "to", "to");
	return job_finish(&job, code);
}

/* Print a new port code. If the command makes several codes, print each after its numbers, in the
 * format that `port --list` reads. */
static void
print_code(const struct job *job, const json_t *answer)
{
	char text[RANGE_TEXT];
	struct range run;

	if (!tool_flag(job->tool, "list") && !job->is_split) {
		answer_print_line(stdout, "", rest_text(answer, "code"));
		return;
	}
	for (size_t at = 0; answer_next_run(answer, &at, &run);)
		answer_print_line(stdout, range_format(text, run), rest_text(answer, "code"));
}

int
run_port_code(const struct tool *tool)
{
	const bool cancels = tool_flag(tool, "cancel");
	struct job job = { .tool = tool,
		.method = cancels ? "DELETE" : "POST",
		.path = "/v1/port-codes",
		.is_port = true,
		.prints_secrets = !cancels,
		.done = cancels ? "without a port code" : "given a port code",
		.print = cancels || tool_flag(tool, "dry-run") ? NULL : print_code };

	int code = begin_job(&job, ONLY_NUMBERS);
	copy_option(&job, "for", "for");
	if (code == EXIT_DONE && cancels == tool_flag(tool, "for"))
		code =
		    tool_usage(tool, "expected --for with the gaining carrier's OCN, or --cancel");
	if (code == EXIT_DONE)
		code = copy_integer(tool, job.body, "hours", 1);
	return job_finish(&job, code);
}

int
run_port_code_list(const struct tool *tool)
{
	if (!tool_expect(tool, 0, 0, "no arguments"))
		return EXIT_USAGE;
	return listing_print_pages(
	    tool, "/v1/port-codes", NULL, "NUMBER=number,FOR=for,EXPIRES=expires,ISSUED BY=by");
}

static void
print_port(const struct job *job, const json_t *order)
{
	const bool is_open = strcmp(rest_text(order, "state"), "completed") != 0;
	struct job result = *job;

	result.done = is_open ? "ordered, not yet ported" : "ported";
	job_print_numbers(&result, order);
	/* With --new-pin, keep standard output for the PINs, so that it can be redirected to a
	 * file. */
	if (is_open)
		port_order_print_state(tool_flag(job->tool, "new-pin") ? stderr : stdout, order);
	if (strcmp(rest_text(order, "state"), "pending") == 0 && !tool_flag(job->tool, "list")) {
		(void)fflush(stdout);
		fputs("no PIN was read: if you have one, repeat with --pin-file FILE (- is "
		      "standard input)\n",
		    stderr);
	}
}

static int
copy_due(struct job *job)
{
	char text[RFC3339_TEXT];

	if (!tool_time(job->tool, "due", TOOL_DUE, text))
		return EXIT_USAGE;
	json_object_set_new(job->body, "due", json_string(text));
	return EXIT_DONE;
}

int
run_port(const struct tool *tool)
{
	struct job job = { .tool = tool,
		.method = "POST",
		.path = "/v1/ports",
		.is_port = true,
		.print = print_port };

	int code = begin_with_values(&job);
	/* The user who writes a route has not forgotten it, even if it is route=none. */
	job.asks_for_route = json_object_get(json_object_get(job.body, "set"), "route") == NULL;
	copy_option(&job, "code", "code");
	copy_option(&job, "from", "from");
	copy_option(&job, "to", "to");
	copy_option(&job, "reference", "reference");
	if (tool_flag(tool, "manual"))
		json_object_set_new(job.body, "activation", json_string("manual"));
	if (code == EXIT_DONE && tool_flag(tool, "code") && tool_flag(tool, "pin-file"))
		code = tool_usage(tool, "expected --pin-file or --code, not both");
	if (code == EXIT_DONE)
		code = copy_pin(&job, "pin-file", job.body, "pin");
	if (code == EXIT_DONE)
		code = port_order_add_texts(tool, job.body);
	if (code == EXIT_DONE && tool_flag(tool, "due"))
		code = copy_due(&job);
	return job_finish(&job, code);
}

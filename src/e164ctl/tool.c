/*
 * Arguments, errors and connections of the commands.
 */
#include "e164ctl/tool.h"

#include "base/arena.h"
#include "crypto/crypto.h"
#include "model/attribute.h"
#include "model/error_code.h"
#include "model/request.h"
#include "net/net.h"

#include <getopt.h>
#include <inttypes.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

static char tool_title[64];

int
tool_usage(const struct tool *tool, const char *format, ...)
{
	va_list args;

	fprintf(stderr, "e164ctl: %s: ", tool->verb);
	va_start(args, format);
	vfprintf(stderr, format, args);
	va_end(args);
	fprintf(stderr, "\ntry 'e164ctl %s --help'\n", tool->verb);
	return EXIT_USAGE;
}

int
tool_fail(enum status status, const struct reason *reason)
{
	fprintf(stderr, "e164ctl: %s\n",
	    reason != NULL && reason->text[0] != '\0' ? reason->text :
							status_text(status));
	if (status == ERR_NOT_RUNNING)
		return EXIT_NOT_RUNNING;
	return status == ERR_NO_QUORUM ? EXIT_NO_QUORUM : EXIT_REFUSED;
}

void
tool_refusal(struct reason *out, const struct answer *answer)
{
	enum error_code error_code = (enum error_code)answer->error_code;

	if (error_code == ERROR_CODE_NONE) {
		reason_set(out, "refused: %s", answer->reason.text);
		return;
	}
	reason_set(out, "refused: %s [%s]",
	    answer->reason.text[0] != '\0' ? answer->reason.text :
					     error_code_text(error_code),
	    error_code_id(error_code));
}

bool
tool_only_reads(const struct tool *tool)
{
	return access(tool->conf->control, W_OK) != 0 &&
	    access(tool->conf->status, F_OK) == 0;
}

static enum status
name_person(struct client *client, const char *person, struct reason *reason)
{
	struct json_message *call = message_create();
	struct json_message *reply = NULL;
	struct reason why = { "" };

	message_set_text(call, "verb", "person");
	message_set_text(call, "name", person);
	enum status status = client_call(client, call, &reply, &why);
	message_destroy(call);
	message_destroy(reply);
	if (status == OK)
		return OK;
	reason_set(reason, "%s", why.text);
	return status;
}

enum status
tool_connect(const struct tool *tool, struct client **out,
    struct reason *reason)
{
	const char *person = getenv("SUDO_USER");

	if (tool_only_reads(tool)) {
		enum status status = client_connect(out, tool->conf->status,
		    reason);
		if (status == ERR_REFUSED)
			reason_set(reason,
			    "%s: only the members of its cluster may use it: "
			    "join that cluster, or try sudo",
			    tool->conf->status);
		return status;
	}
	char path[CONF_PATH_MAX];
	snprintf(path, sizeof path, "%s", tool->conf->control);
	path[strlen(path) - 1] = '~';
	enum status status = client_connect(out, path, reason);
	if (status != OK || person == NULL)
		return status;
	status = name_person(*out, person, reason);
	if (status != OK) {
		client_close(*out);
		*out = NULL;
	}
	return status;
}

enum status
tool_call(const struct tool *tool, const struct json_message *call,
    struct json_message **reply, struct reason *reason)
{
	struct client *client = NULL;

	enum status status = tool_connect(tool, &client, reason);
	if (status != OK)
		return status;
	status = client_call(client, call, reply, reason);
	client_close(client);
	return status;
}

enum status
tool_ask(const struct tool *tool, const char *verb, struct json_message **reply,
    struct reason *reason)
{
	struct json_message *call = message_create();

	message_set_text(call, "verb", verb);
	enum status status = tool_call(tool, call, reply, reason);
	message_destroy(call);
	return status;
}

int
tool_report(const struct tool *tool, const char *verb,
    void (*print)(const struct json_message *reply))
{
	struct json_message *reply = NULL;
	struct reason reason = { "" };
	bool is_json = false;

	if (!tool_is_plain(tool, "json", &is_json))
		return EXIT_USAGE;
	enum status status = tool_ask(tool, verb, &reply, &reason);
	if (status != OK)
		return tool_fail(status, &reason);
	if (is_json)
		message_print(reply, stdout);
	else
		print(reply);
	message_destroy(reply);
	return EXIT_DONE;
}

enum status
tool_stream(const struct tool *tool, const struct json_message *call,
    const struct client_sink *sink, struct reason *reason)
{
	struct client *client = NULL;

	enum status status = tool_connect(tool, &client, reason);
	if (status != OK)
		return status;
	status = client_stream(client, call, sink, reason);
	client_close(client);
	return status;
}

bool
tool_read_apex(struct dname *out, const struct json_message *reply)
{
	const char *zone = message_text(reply, "zone");
	const char *digits = message_text(reply, "prefix");

	return zone != NULL &&
	    dname_parse(out, zone, strlen(zone), NULL) == OK &&
	    apex_set_digits(out, digits != NULL ? digits : "") == OK;
}

enum status
tool_change(const struct tool *tool, const struct request_rr *prereq,
    const struct request_rr *rrs, size_t n, struct answer *answer,
    struct reason *reason)
{
	struct request request = { .channel = CHANNEL_CONTROL,
		.changes = rrs,
		.n_changes = n,
		.prereqs = prereq,
		.n_prereqs = prereq != NULL };
	struct client *client = NULL;
	struct arena arena;
	struct blob bytes;

	request.actor.role = ROLE_AUTHORITY;
	sec_random(request.id.bytes, sizeof request.id.bytes);
	arena_init(&arena);
	enum status status = request_encode(&arena, &bytes, &request);
	if (status == OK)
		status = tool_connect(tool, &client, reason);
	if (status == OK)
		status = client_send_request(client, 0, bytes, reason);
	if (status == OK)
		status = client_answer(client, answer, reason);
	client_close(client);
	arena_fini(&arena);
	return status;
}

enum status
tool_zone(const struct tool *tool, struct dname *apex, uint32_t *serial,
    struct reason *reason)
{
	struct json_message *reply = NULL;
	uint64_t number = 0;

	enum status status = tool_ask(tool, "status", &reply, reason);
	if (status != OK)
		return status;
	if (!message_number(reply, "serial", &number) ||
	    !tool_read_apex(apex, reply)) {
		reason_set(reason, "e164d did not name its zone");
		status = ERR_MALFORMED;
	}
	*serial = (uint32_t)number;
	message_destroy(reply);
	return status;
}

/* Whether commands.def lists this option for the command; commands share code
 * that reads more options. */
static bool
option_is_listed(const struct tool *tool, const char *option)
{
	size_t len = strlen(option);
	const char *at = tool->arguments;

	while ((at = strstr(at, "--")) != NULL) {
		at += 2;
		if (strncmp(at, option, len) == 0 &&
		    strchr(" ]", at[len]) != NULL)
			return true;
	}
	return false;
}

int
tool_option(const struct tool *tool, const struct option *options)
{
	int at = 0;
	int opt;

	if (optind == 0) { /* getopt_long prints argv[0] before its errors */
		snprintf(tool_title, sizeof tool_title, "e164ctl: %s",
		    tool->verb);
		tool->argv[0] = tool_title;
	}
	opt = getopt_long(tool->argc, tool->argv, "", options, &at);
	if (opt == '?') {
		fprintf(stderr, "try 'e164ctl %s --help'\n", tool->verb);
	} else if (opt != -1 && !option_is_listed(tool, options[at].name)) {
		(void)tool_usage(tool, "takes no --%s", options[at].name);
		return '?';
	}
	return opt;
}

/* Read the flag. @return false after printing an error. */
static bool
read_flag(const struct tool *tool, const char *flag, bool *has_flag)
{
	const struct option options[] = {
		{ flag, no_argument, NULL, 'f' },
		{ NULL, 0, NULL, 0 },
	};
	int opt;

	while ((opt = tool_option(tool,
		    flag == NULL ? &options[1] : options)) != -1) {
		if (opt == '?')
			return false;
		*has_flag = true;
	}
	return true;
}

bool
tool_is_over(const struct tool *tool)
{
	if (optind == tool->argc)
		return true;
	(void)tool_usage(tool, "too many arguments: '%.100s'",
	    tool->argv[optind]);
	return false;
}

bool
tool_is_plain(const struct tool *tool, const char *flag, bool *has_flag)
{
	return read_flag(tool, flag, has_flag) && tool_is_over(tool);
}

char *
tool_argument(const struct tool *tool, const char *flag, bool *has_flag,
    const char *what)
{
	if (!read_flag(tool, flag, has_flag))
		return NULL;
	if (optind + 1 == tool->argc)
		return tool->argv[optind];
	(void)tool_usage(tool, "expected %s", what);
	return NULL;
}

char **
tool_rest(const struct tool *tool, int *n)
{
	*n = tool->argc - optind;
	return tool->argv + optind;
}

bool
tool_prefix(const struct tool *tool, const char *text, struct tn *out)
{
	struct reason reason;
	size_t len = strlen(text);

	if (len > 0 && text[len - 1] == '*')
		len--;
	if (tn_parse(out, text, len, &reason) == OK)
		return true;
	(void)tool_usage(tool, "'%.40s' is not a prefix of 1 to 15 digits",
	    text);
	return false;
}

bool
tool_ocn(const struct tool *tool, const char *text, char out[OCN_TEXT])
{
	if (!ocn_is_valid(blob_of_text(text))) {
		(void)tool_usage(tool,
		    "'%.40s' is not an OCN: four characters, 0-9 and A-Z",
		    text);
		return false;
	}
	memcpy(out, text, OCN_TEXT);
	return true;
}

bool
tool_number(uint64_t *out, const char *text, uint64_t min, uint64_t max)
{
	char *end = NULL;
	unsigned long long number = strtoull(text, &end, 10);

	if (text[0] < '0' || text[0] > '9' || *end != '\0' || number < min ||
	    number > max)
		return false;
	*out = number;
	return true;
}

bool
tool_option_number(const struct tool *tool, const char *option, uint64_t *out,
    uint64_t min, uint64_t max)
{
	if (tool_number(out, optarg, min, max))
		return true;
	(void)tool_usage(tool,
	    "--%s: expected %" PRIu64 " to %" PRIu64 ", found '%.40s'", option,
	    min, max, optarg);
	return false;
}

bool
tool_since(const char *text, uint64_t *slot, uint64_t *time_ms)
{
	static const char *const forms[] = { "%Y-%m-%dT%H:%M:%SZ",
		"%Y-%m-%dT%H:%MZ", "%Y-%m-%d" };

	*time_ms = 0;
	if (tool_number(slot, text, 0, UINT64_MAX))
		return true;
	for (size_t i = 0; i < sizeof forms / sizeof forms[0]; i++) {
		struct tm utc = { .tm_mday = 1 };
		const char *rest = strptime(text, forms[i], &utc);
		if (rest == NULL || *rest != '\0')
			continue;
		time_t s = timegm(&utc);
		*time_ms = s > 0 ? (uint64_t)s * 1000 : 1;
		return true;
	}
	return false;
}

bool
tool_country(const struct tool *tool, const char *text, struct tn *out)
{
	if (text[0] == '+')
		text++;
	for (const char *c = text; *c != '\0'; c++) {
		if (*c < '0' || *c > '9' || tn_count(*out) == 3 ||
		    !tn_push(out, (unsigned)(*c - '0')))
			*out = (struct tn){ 0 };
	}
	if (tn_count(*out) > 0 && tn_count(*out) == strlen(text) &&
	    text[0] != '0')
		return true;
	(void)tool_usage(tool,
	    "--country: expected a country code such as 49, found '%.40s'",
	    text);
	return false;
}

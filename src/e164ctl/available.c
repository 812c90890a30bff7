/*
 * `free`: lists numbers that a carrier may allocate now.
 */
#include "e164ctl/remote_available.h"
#include "e164ctl/tool.h"

#include "rules/available_numbers.h"

#include <getopt.h>
#include <stdbool.h>
#include <stdio.h>

enum { AVAILABLE_COUNT = 10 }; /* without --count */

struct available_options {
	struct available_wanted wanted;
	bool is_json;
};

static int
parse_options(const struct tool *tool, struct available_options *out)
{
	static const struct option long_options[] = {
		{ "count", required_argument, NULL, 'c' },
		{ "digits", required_argument, NULL, 'd' },
		{ "like", required_argument, NULL, 'l' },
		{ "own", no_argument, NULL, 'o' },
		{ "json", no_argument, NULL, 'j' },
		{ NULL, 0, NULL, 0 },
	};
	int n_rest = 0;
	int opt;

	while ((opt = tool_option(tool, long_options)) != -1) {
		if (opt == '?')
			return EXIT_USAGE;
		if (opt == 'j')
			out->is_json = true;
		if (opt == 'o')
			out->wanted.is_own = true;
		if (opt == 'l')
			out->wanted.like = optarg;
		if (opt == 'c' &&
		    !tool_option_number(tool, "count", &out->wanted.count, 1,
			AVAILABLE_NUMBERS_MAX))
			return EXIT_USAGE;
		if (opt == 'd' &&
		    !tool_option_number(tool, "digits", &out->wanted.digits, 1,
			TN_DIGITS_MAX))
			return EXIT_USAGE;
	}
	char **rest = tool_rest(tool, &n_rest);
	if (n_rest != 1)
		return tool_usage(tool, "expected one prefix");
	return tool_prefix(tool, rest[0], &out->wanted.prefix) ? EXIT_DONE :
								 EXIT_USAGE;
}

static enum status
on_numbers(void *arg, struct blob payload)
{
	struct json_message **found = arg;
	struct reason reason;

	message_destroy(*found);
	*found = NULL;
	return message_decode(found, payload, &reason);
}

static enum status
ask(const struct tool *tool, const struct available_options *options,
    struct json_message **found, struct reason *reason)
{
	const struct client_sink sink = { .arg = found, .data = on_numbers };
	struct json_message *call = message_create();
	char digits[TN_DIGITS_MAX + 1];

	(void)tn_digits(digits, options->wanted.prefix);
	message_set_text(call, "verb", "available");
	message_set_text(call, "prefix", digits);
	message_set_number(call, "digits", options->wanted.digits);
	message_set_number(call, "count", options->wanted.count);
	enum status status = tool_stream(tool, call, &sink, reason);
	message_destroy(call);
	return status;
}

int
run_available(const struct tool *tool)
{
	struct available_options options = { .wanted.count = AVAILABLE_COUNT };
	struct json_message *found = NULL;
	struct reason reason = { "" };

	int code = parse_options(tool, &options);
	if (code != EXIT_DONE)
		return code;
	if (tool->server == NULL && options.wanted.like != NULL)
		return tool_usage(tool, "--like needs --server");
	if (tool->key == NULL && options.wanted.is_own)
		return tool_usage(tool, "--own needs --server and --key");
	enum status status;
	if (tool->server != NULL) {
		found = message_create();
		message_set_list(found, "numbers");
		status = remote_available(tool, &options.wanted, found,
		    &reason);
	} else {
		status = ask(tool, &options, &found, &reason);
	}
	if (status != OK || found == NULL) {
		code = tool_fail(status == OK ? ERR_MALFORMED : status,
		    &reason);
	} else if (options.is_json) {
		message_print(found, stdout);
	} else {
		for (size_t i = 0; i < message_count(found, "numbers"); i++)
			puts(message_item(found, "numbers", i));
		if (message_flag(found, "partial") &&
		    message_count(found, "numbers") < options.wanted.count)
			fputs("note: only a part of this prefix was searched; "
			      "use a longer prefix for the rest\n",
			    stderr);
	}
	message_destroy(found);
	return code;
}

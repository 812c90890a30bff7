/*
 * `edition`: shows which edition of the registry's rules is in force, and
 * begins the newest one.
 */
#include "cmd/tool.h"

#include <getopt.h>
#include <inttypes.h>
#include <stdio.h>

static void
print_edition(const struct message *reply)
{
	uint64_t in_force = 0;
	uint64_t newest = 0;
	uint64_t routes = 0;

	(void)message_number(reply, "edition", &in_force);
	(void)message_number(reply, "newest", &newest);
	printf("edition %" PRIu64 " of the rules is in force", in_force);
	if (in_force == newest) {
		puts(", the newest");
		if (message_text(reply, "sweep") != NULL)
			printf("the leader is bringing the numbers into line, "
			       "and has come to %s\n",
			    message_text(reply, "sweep"));
		return;
	}
	printf("; the newest is %" PRIu64 "\n", newest);
	for (size_t i = 0; i < message_count(reply, "news"); i++)
		printf("  new: %s\n", message_item(reply, "news", i));
	if (message_number(reply, "routes", &routes))
		printf("%" PRIu64 " numbers without a route of their own will "
		       "get that of their block%s\n",
		    routes, routes > 0 ? ": --list shows them" : "");
	for (size_t i = 0; i < message_count(reply, "behind"); i++) {
		const struct message *one = message_member(reply, "behind", i);
		printf("%s %s\n", message_text(one, "name"),
		    message_flag(one, "connected") ?
			"is too old" :
			"is not connected: its version is not known");
	}
	const char *obstacle = message_text(reply, "obstacle");
	if (obstacle != NULL)
		printf("it cannot begin now: %s\n", obstacle);
	else
		puts("'e164ctl edition --begin' begins it");
}

static void
print_list(const struct message *reply)
{
	size_t n = message_count(reply, "numbers");
	uint64_t routes = 0;

	for (size_t i = 0; i < n; i++)
		puts(message_item(reply, "numbers", i));
	if (message_number(reply, "routes", &routes) && routes > n)
		fprintf(stderr,
		    "warning: these are only the first %zu of %" PRIu64
		    " numbers\n",
		    n, routes);
}

int
run_edition(const struct tool *tool)
{
	static const struct option long_options[] = {
		{ "begin", no_argument, NULL, 'b' },
		{ "list", no_argument, NULL, 'l' },
		{ "json", no_argument, NULL, 'j' },
		{ NULL, 0, NULL, 0 },
	};
	struct message *reply = NULL;
	struct reason reason = { "" };
	bool has_list = false;
	bool is_json = false;
	int opt;

	struct message *call = message_create();
	message_set_text(call, "verb", "edition");
	while ((opt = tool_option(tool, long_options)) != -1) {
		if (opt == '?') {
			message_destroy(call);
			return EXIT_USAGE;
		}
		is_json |= opt == 'j';
		has_list |= opt == 'l';
		if (opt == 'b')
			message_set_flag(call, "begin", true);
	}
	if (has_list)
		message_set_flag(call, "list", true);
	if (!tool_is_over(tool)) {
		message_destroy(call);
		return EXIT_USAGE;
	}
	enum status status = tool_call(tool, call, &reply, &reason);
	message_destroy(call);
	if (status != OK)
		return tool_fail(status, &reason);
	if (is_json)
		message_print(reply, stdout);
	else if (has_list)
		print_list(reply);
	else
		print_edition(reply);
	message_destroy(reply);
	return EXIT_DONE;
}

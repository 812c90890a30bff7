/*
 * `dnssec`: signs the zone, changes its key, and says what happens next.
 */
#include "e164ctl/tool.h"

#include "base/text.h"
#include "model/signing.h"

#include <getopt.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>

static const char *
text_of(const struct json_message *message, const char *key)
{
	const char *text = message_text(message, key);

	return text != NULL ? text : "";
}

static uint64_t
number_of(const struct json_message *message, const char *key)
{
	uint64_t number = 0;

	(void)message_number(message, key, &number);
	return number;
}

/* Print the state, the keys and the next steps. */
static void
print_plan(const struct json_message *reply)
{
	const char *next = message_text(reply, "next");
	const char *at = message_text(reply, "next_at");
	const char *todo = message_text(reply, "todo");

	printf("%-11s %s\n", "state", text_of(reply, "state"));
	if (!message_flag(reply, "dnssec"))
		return;
	for (size_t i = 0; i < message_count(reply, "keys"); i++) {
		const struct json_message *key = message_member(reply, "keys",
		    i);
		printf("%-11s %" PRIu64 " %s%s\n", "key", number_of(key, "tag"),
		    text_of(key, "state"),
		    message_flag(key, "ds_seen") ? ", DS seen" : "");
	}
	if (next != NULL)
		printf("%-11s %s: %s\n", "next",
		    at != NULL ? at : "after your step", next);
	printf("%-11s %s\n", "your step", todo != NULL ? todo : "none now");
	for (size_t i = 0; i < message_count(reply, "warnings"); i++)
		fprintf(stderr, "e164ctl: warning: %s\n",
		    message_item(reply, "warnings", i));
}

static void
print_status(const struct json_message *reply)
{
	const double day_s = 86400;
	char time[TIME_TEXT];

	print_plan(reply);
	if (!message_flag(reply, "dnssec"))
		return;
	printf("%-11s %s\n", "clock",
	    time_format(time, number_of(reply, "dnssec_clock_s") * 1000));
	printf("%-11s is %.1f days old, and expires in %.1f days\n", "oldest",
	    (double)number_of(reply, "dnssec_oldest_age_s") / day_s,
	    (double)number_of(reply, "dnssec_expires_in_s") / day_s);
	printf("%-11s %" PRIu64 " made, %" PRIu64 " from the cache\n",
	    "signatures", number_of(reply, "dnssec_signatures_made"),
	    number_of(reply, "dnssec_signatures_cached"));
	printf("%-11s %" PRIu64 " of %" PRIu64 " signatures\n", "cache",
	    number_of(reply, "dnssec_cache_entries"),
	    number_of(reply, "dnssec_cache_max"));
}

/* Give an order, and print what follows from it. */
static int
give_order(const struct tool *tool, enum signing_verb verb)
{
	struct json_message *call = message_create();
	struct json_message *reply = NULL;
	struct reason reason = { "" };

	message_set_text(call, "verb", "dnssec");
	message_set_number(call, "order", verb);
	enum status status = tool_call(tool, call, &reply, &reason);
	message_destroy(call);
	if (status != OK)
		return tool_fail(status, &reason);
	print_plan(reply);
	message_destroy(reply);
	return EXIT_DONE;
}

static int
give_plain_order(const struct tool *tool, enum signing_verb verb)
{
	return tool_is_plain(tool, NULL, NULL) ? give_order(tool, verb) :
						 EXIT_USAGE;
}

int
run_dnssec_enable(const struct tool *tool)
{
	return give_plain_order(tool, SIGNING_ENABLE);
}

int
run_dnssec_resign(const struct tool *tool)
{
	return give_plain_order(tool, SIGNING_RESIGN);
}

int
run_dnssec_disable(const struct tool *tool)
{
	return give_plain_order(tool, SIGNING_DISABLE);
}

int
run_dnssec_roll(const struct tool *tool)
{
	bool is_now = false;

	if (!tool_is_plain(tool, "now", &is_now))
		return EXIT_USAGE;
	return give_order(tool, is_now ? SIGNING_ROLL_NOW : SIGNING_ROLL);
}

int
run_dnssec_status(const struct tool *tool)
{
	return tool_report(tool, "dnssec", print_status);
}

/* Print the DS of the newest key. @return the exit code. */
static int
print_ds(const struct json_message *reply)
{
	size_t n = message_count(reply, "keys");

	if (n == 0 || strcmp(text_of(reply, "state"), "leaving") == 0) {
		fprintf(stderr,
		    "e164ctl: the zone is %s, so the parent should have no "
		    "DS\n",
		    n == 0 ? "not signed" : "leaving DNSSEC");
		return EXIT_REFUSED;
	}
	const struct json_message *key = message_member(reply, "keys", n - 1);
	printf("%s %d IN DS %s\n", text_of(reply, "zone"), SIGNING_KEY_TTL_S,
	    text_of(key, "ds"));
	if (!message_flag(key, "ds_ready"))
		fprintf(stderr,
		    "note: do not give this to the parent before %s: "
		    "secondaries and caches may lack the key until then\n",
		    text_of(key, "ds_from"));
	return EXIT_DONE;
}

int
run_dnssec_ds(const struct tool *tool)
{
	static const struct option no_options[] = { { NULL, 0, NULL, 0 } };
	struct json_message *reply = NULL;
	struct reason reason = { "" };
	int n = 0;

	if (tool_option(tool, no_options) != -1)
		return EXIT_USAGE;
	char **rest = tool_rest(tool, &n);
	if (n == 1 && strcmp(rest[0], "seen") == 0)
		return give_order(tool, SIGNING_DS_SEEN);
	if (n == 1 && strcmp(rest[0], "none") == 0)
		return give_order(tool, SIGNING_DS_NONE);
	if (n > 0)
		return tool_usage(tool, "expected seen, none or nothing");
	enum status status = tool_ask(tool, "dnssec", &reply, &reason);
	if (status != OK)
		return tool_fail(status, &reason);
	int code = print_ds(reply);
	message_destroy(reply);
	return code;
}

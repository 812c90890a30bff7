/*
 * The `dnssec` commands. They tell the registrar to sign the zone or to roll its key, and print
 * what happens next.
 */
#include "e164ctl/client/rest.h"

#include "base/text.h"
#include "model/signing.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

/* Print the state, the keys and the next steps. */
static void
print_plan(const json_t *reply)
{
	const char *next = rest_text(reply, "next");
	const char *at = rest_text(reply, "next_at");
	const char *todo = rest_text(reply, "todo");
	const json_t *item;
	size_t i;

	printf("%-11s %s\n", "state", rest_text(reply, "state"));
	if (!rest_flag(reply, "dnssec"))
		return;
	json_array_foreach(json_object_get(reply, "keys"), i, item)
	    printf("%-11s %" PRIu64 " %s%s\n", "key", rest_number(item, "tag"),
		rest_text(item, "state"), rest_flag(item, "ds_seen") ? ", DS seen" : "");
	if (next[0] != '\0')
		printf("%-11s %s: %s\n", "next", at[0] != '\0' ? at : "after your step", next);
	printf("%-11s %s\n", "your step", todo[0] != '\0' ? todo : "none now");
	json_array_foreach(json_object_get(reply, "warnings"), i, item)
	    fprintf(stderr, "e164ctl: warning: %s\n", json_string_value(item));
}

static void
print_status(const json_t *reply)
{
	const double day_s = 86400;
	char time[TIME_TEXT];

	print_plan(reply);
	if (!rest_flag(reply, "dnssec"))
		return;
	printf(
	    "%-11s %s\n", "clock", time_format(time, rest_number(reply, "dnssec_clock_s") * 1000));
	printf("%-11s is %.1f days old, and expires in %.1f days\n", "oldest",
	    (double)rest_number(reply, "dnssec_oldest_age_s") / day_s,
	    (double)rest_number(reply, "dnssec_expires_in_s") / day_s);
	printf("%-11s %" PRIu64 " made, %" PRIu64 " from the cache\n", "signatures",
	    rest_number(reply, "dnssec_signatures_made"),
	    rest_number(reply, "dnssec_signatures_cached"));
	printf("%-11s %" PRIu64 " of %" PRIu64 " signatures\n", "cache",
	    rest_number(reply, "dnssec_cache_entries"), rest_number(reply, "dnssec_cache_max"));
}

int
run_dnssec_enable(const struct tool *tool)
{
	return rest_show(tool, "POST", "/v1/dnssec/enable", print_plan);
}

int
run_dnssec_resign(const struct tool *tool)
{
	return rest_show(tool, "POST", "/v1/dnssec/resign", print_plan);
}

int
run_dnssec_disable(const struct tool *tool)
{
	return rest_show(tool, "POST", "/v1/dnssec/disable", print_plan);
}

int
run_dnssec_roll(const struct tool *tool)
{
	return rest_show(tool, "POST",
	    tool_flag(tool, "now") ? "/v1/dnssec/roll-now" : "/v1/dnssec/roll", print_plan);
}

int
run_dnssec_status(const struct tool *tool)
{
	return rest_show(tool, "GET", "/v1/dnssec", print_status);
}

/* Print the DS of the newest key. @return the exit code. */
static int
print_ds(const json_t *reply)
{
	const json_t *keys = json_object_get(reply, "keys");
	const size_t n = json_array_size(keys);

	if (n == 0 || strcmp(rest_text(reply, "state"), "going-insecure") == 0) {
		fprintf(stderr, "e164ctl: the zone is %s, so the parent should have no DS\n",
		    n == 0 ? "not signed" : "going insecure");
		return EXIT_REFUSED;
	}
	const json_t *key = json_array_get(keys, n - 1);
	printf(
	    "%s %d IN DS %s\n", rest_text(reply, "zone"), SIGNING_KEY_TTL_S, rest_text(key, "ds"));
	if (!rest_flag(key, "ds_ready"))
		fprintf(stderr,
		    "note: do not give this to the parent before %s: secondaries and caches may "
		    "lack the key until then\n",
		    rest_text(key, "ds_from"));
	return EXIT_DONE;
}

int
run_dnssec_ds(const struct tool *tool)
{
	const char *word = tool->args[0];
	json_t *reply = NULL;

	if (tool->n_args > 1 ||
	    (word != NULL && strcmp(word, "seen") != 0 && strcmp(word, "none") != 0))
		return tool_usage(tool, "expected 'seen', 'none', or no argument");
	int code;
	if (word == NULL)
		code = rest_json(tool, &reply, "GET", NULL, NULL, "/v1/dnssec");
	else
		code = rest_json(tool, &reply, "POST", NULL, NULL, "/v1/dnssec/ds-%s", word);
	if (code == EXIT_DONE && word == NULL)
		code = print_ds(reply);
	else if (code == EXIT_DONE)
		print_plan(reply);
	json_decref(reply);
	return code;
}

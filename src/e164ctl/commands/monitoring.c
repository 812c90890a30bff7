/*
 * `check` and `metrics`, for monitoring systems. `check` follows the rules for plugins of Nagios
 * and Icinga: one line on standard output, and the result in the exit code. The registrar runs the
 * checks (api/operations/checks.def). The command adds one check that the registrar cannot make: it
 * sends DNS queries to the registrar.
 */
#include "e164ctl/client/rest.h"

#include "api/operations/checks.h"
#include "base/sys/clock.h"
#include "e164ctl/client/soa_probe.h"
#include "net/sockets.h"

#include <string.h>

enum {
	TIMEOUT_S = 5,
	LEVEL_UNKNOWN = 3,
};

static bool has_printed;

/* A level that we do not know counts as critical. */
static enum health_level
level_of(const json_t *object)
{
	const json_t *level = json_object_get(object, "level");

	if (!json_is_integer(level) || rest_number(object, "level") >= HEALTH_CRITICAL)
		return HEALTH_CRITICAL;
	return (enum health_level)json_integer_value(level);
}

/* Print a part of the status line. Replace '|', because it starts the performance data in a
 * plugin's output. */
static void
print_text(const char *text)
{
	for (; *text != '\0'; text++)
		putchar(*text == '|' ? '/' : *text);
}

/* Print what is wrong, the worst first. If nothing is, print the registrar's summary, and any
 * remarks of the checks that have passed. */
static void
print_line(const json_t *reply)
{
	static const char *const names[] = { "OK", "WARNING", "CRITICAL" };
	const enum health_level worst = level_of(reply);
	const int min = worst == HEALTH_OK ? HEALTH_OK : HEALTH_WARNING;
	const char *between = worst == HEALTH_OK ? "; " : "";
	const json_t *check;
	size_t i;

	printf("E164D %s - ", names[worst]);
	if (worst == HEALTH_OK)
		print_text(rest_text(reply, "summary"));
	for (int level = (int)worst; level >= min; level--) {
		json_array_foreach(json_object_get(reply, "checks"), i, check)
		{
			const char *text = rest_text(check, "text");
			if ((int)level_of(check) != level || text[0] == '\0')
				continue;
			fputs(between, stdout);
			between = "; ";
			if (level != HEALTH_OK)
				printf("[%s] ", rest_text(check, "name"));
			print_text(text);
		}
	}
	putchar('\n');
}

/* Add a check of our own.
 * @param problem a JSON string, which is consumed; or NULL if the check has passed. */
static void
add_check(json_t *reply, const char *name, json_t *problem)
{
	const int level = problem == NULL ? HEALTH_OK : HEALTH_CRITICAL;

	json_array_append_new(json_object_get(reply, "checks"),
	    json_pack("{ss,si,so}", "name", name, "level", level, "text",
		problem != NULL ? problem : json_string("")));
	if (level == HEALTH_CRITICAL)
		json_object_set_new(reply, "level", json_integer(level));
}

/* Ask for the SOA at each address at which the registrar says that it listens. An answer from
 * the API is not enough, because the API works even while the query threads hang. */
static void
check_queries(json_t *reply, uint64_t end_ms)
{
	const json_t *serving = json_array_get(json_object_get(reply, "checks"), 0);
	const json_t *addresses = json_object_get(reply, "listen_dns");
	const char *name = rest_text(reply, "zone");
	json_t *problem = NULL;
	struct dname zone;
	uint32_t serial;

	if (level_of(serving) != HEALTH_OK || dname_parse(&zone, name, strlen(name), NULL) != OK)
		return;
	for (size_t i = 0; i < json_array_size(addresses) && problem == NULL; i++) {
		const char *text = json_string_value(json_array_get(addresses, i));
		struct net_address address;
		struct reason unused;
		if (text == NULL || net_address_parse(&address, text, &unused) != OK)
			continue;
		const struct net_address own = sockets_own_address(&address);
		if (sockets_is_wildcard(&address) && !sockets_is_local(&own))
			continue; /* IPv6 is switched off */
		if (!soa_probe(&serial, &address, &zone, end_ms))
			problem = json_sprintf(
			    "queries get no answer at %s: look at the firewall, and restart e164d",
			    text);
	}
	add_check(reply, "queries", problem);
}

static void
print_unknown(const char *why)
{
	printf("E164D UNKNOWN - %s\n", why);
	has_printed = true;
}

int
run_check(const struct tool *tool)
{
	static const int codes[] = { EXIT_DONE, EXIT_WARNING, EXIT_CRITICAL };
	struct rest_call call = { .path = "/v1/checks", .is_quiet = true };
	uint64_t timeout_s = TIMEOUT_S;

	if (!tool_expect(tool, 0, 0, "") || !tool_integer(tool, "timeout", &timeout_s, 1, 3600))
		return EXIT_USAGE;
	call.timeout_ms = 1000 * (unsigned)timeout_s;
	const uint64_t end_ms = clock_mono_ms() + call.timeout_ms;
	const int code = rest_run(tool, &call);
	json_t *reply = call.answer;
	if (code != EXIT_DONE) {
		json_decref(reply);
		if (call.status / 100 == 4)
			print_unknown(call.error);
		if (call.status / 100 == 4 || call.error[0] == '\0')
			return code;
		reply = json_pack("{s[]}", "checks");
		add_check(reply, "serving",
		    json_sprintf("%s: %s", call.error,
			code == EXIT_NOT_RUNNING ? "start it, and read its log" :
						   "see whether its disk hangs, and restart it"));
	} else if (tool->conf != NULL) {
		check_queries(reply, end_ms);
	}
	/* The configuration file has errors, which the registrar does not know of because no reload
	 * was tried. Do not report that all is well. */
	if (tool->has_conf_errors && level_of(reply) == HEALTH_OK) {
		json_decref(reply);
		return EXIT_REFUSED;
	}
	(tool_flag(tool, "json") ? rest_print : print_line)(reply);
	const enum health_level worst = level_of(reply);
	json_decref(reply);
	return codes[worst];
}

int
check_exit_code(int code)
{
	if (code == EXIT_DONE)
		return HEALTH_OK;
	if (code == EXIT_WARNING || code == EXIT_CRITICAL)
		return code == EXIT_WARNING ? HEALTH_WARNING : HEALTH_CRITICAL;
	if (!has_printed)
		print_unknown(
		    "the command line or the configuration is wrong: run the command by hand");
	return LEVEL_UNKNOWN;
}

int
run_metrics(const struct tool *tool)
{
	struct rest_call call = { .path = "/metrics", .accept = "text/plain", .out = stdout };

	if (!tool_expect(tool, 0, 0, ""))
		return EXIT_USAGE;
	const int code = rest_run(tool, &call);
	json_decref(call.answer);
	return code;
}

/*
 * `check` and `metrics`, for monitoring systems. `check` follows the rules for
 * plugins of Nagios and Icinga: one line on standard output, and the result in
 * the exit code. The registrar does the judging (api/checks.def). The
 * command adds one check that the registrar cannot make: it sends queries.
 */
#include "e164ctl/tool.h"

#include "api/checks.h"
#include "base/sys/clock.h"
#include "e164ctl/soa_probe.h"

#include <getopt.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

enum {
	TIMEOUT_S = 5,
	LEVEL_UNKNOWN = 3,
};

static const char *const level_names[] = { "OK", "WARNING", "CRITICAL" };

/* The output of on_alarm, made beforehand. */
static char *late_text;
static size_t late_len;
static bool has_printed;

/* The level of check number i. One that we do not know counts as critical. */
static enum health_level
level_of(const struct json_message *reply, size_t i)
{
	uint64_t level = HEALTH_CRITICAL;

	(void)message_number(message_member(reply, "checks", i), "level",
	    &level);
	return level < HEALTH_CRITICAL ? (enum health_level)level :
					 HEALTH_CRITICAL;
}

/* Print a member on the line. Plugins put figures behind a '|'. */
static void
print_text(FILE *out, const struct json_message *message, const char *key)
{
	const char *text = message_text(message, key);

	for (; text != NULL && *text != '\0'; text++)
		putc(*text == '|' ? '/' : *text, out);
}

/* Print what is wrong, the worst first. If nothing is, print the summary and
 * the remarks. */
static void
print_line(FILE *out, const struct json_message *reply, enum health_level worst)
{
	const int min = worst == HEALTH_OK ? HEALTH_OK : HEALTH_WARNING;
	const char *between = worst == HEALTH_OK ? "; " : "";

	fprintf(out, "E164D %s - ", level_names[worst]);
	if (worst == HEALTH_OK)
		print_text(out, reply, "summary");
	for (int level = (int)worst; level >= min; level--) {
		for (size_t i = 0; i < message_count(reply, "checks"); i++) {
			const struct json_message *check = message_member(reply,
			    "checks", i);
			const char *text = message_text(check, "text");
			if ((int)level_of(reply, i) != level || text == NULL ||
			    text[0] == '\0')
				continue;
			fputs(between, out);
			between = "; ";
			if (level != HEALTH_OK) {
				putc('[', out);
				print_text(out, check, "name");
				fputs("] ", out);
			}
			print_text(out, check, "text");
		}
	}
	putc('\n', out);
}

/* Print a reply, and destroy it. @return the worst level in it. */
static enum health_level
print_reply(FILE *out, struct json_message *reply, bool is_json)
{
	enum health_level worst = HEALTH_OK;

	for (size_t i = 0; i < message_count(reply, "checks"); i++)
		worst = level_of(reply, i) > worst ? level_of(reply, i) : worst;
	message_set_number(reply, "level", worst);
	if (is_json)
		message_print(reply, out);
	else
		print_line(out, reply, worst);
	message_destroy(reply);
	return worst;
}

/* Make the reply of a registrar that cannot give one. */
static struct json_message *
make_outage(const char *what, const char *action)
{
	struct json_message *reply = message_create();
	struct json_message *check = message_append(reply, "checks");
	struct reason text;

	reason_set(&text, "%s: %s", what, action);
	message_set_text(check, "name", "serving");
	message_set_number(check, "level", HEALTH_CRITICAL);
	message_set_text(check, "text", text.text);
	return reply;
}

/* Ask for the SOA at each address of listen.dns, and add the result to the
 * reply. The control socket also works while the query threads hang. */
static void
add_queries(struct json_message *reply, const struct conf *conf,
    uint64_t end_ms)
{
	char address[NET_ADDRESS_TEXT];
	struct reason text = { "" };
	struct dname zone;
	uint32_t serial;

	/* The first check is `serving`. */
	if (level_of(reply, 0) != HEALTH_OK || !tool_read_apex(&zone, reply))
		return;
	for (size_t i = 0; i < conf->n_dns && text.text[0] == '\0'; i++) {
		if (!soa_probe(&serial, &conf->dns[i], &zone, end_ms))
			reason_set(&text,
			    "queries get no answer at %s: reload e164d if "
			    "listen.dns has changed, else look at the firewall "
			    "and restart it",
			    net_address_format(address, sizeof address,
				&conf->dns[i]));
	}
	struct json_message *check = message_append(reply, "checks");
	message_set_text(check, "name", "queries");
	message_set_number(check, "level",
	    text.text[0] == '\0' ? HEALTH_OK : HEALTH_CRITICAL);
	message_set_text(check, "text", text.text);
}

static void
on_alarm(int number)
{
	(void)number;
	(void)!write(STDOUT_FILENO, late_text, late_len);
	_exit(HEALTH_CRITICAL);
}

/* End the process with a critical result after some seconds. A registrar that
 * hangs can block connect, send and receive. @return false: no memory. */
static bool
set_alarm(unsigned timeout_s, bool is_json)
{
	FILE *out = open_memstream(&late_text, &late_len);

	if (out == NULL)
		return false;
	(void)print_reply(out,
	    make_outage("e164d does not answer in time",
		"see whether its disk hangs, and restart it"),
	    is_json);
	if (fclose(out) != 0)
		return false;
	signal(SIGALRM, on_alarm);
	alarm(timeout_s);
	return true;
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
	static const struct option long_options[] = {
		{ "json", no_argument, NULL, 'j' },
		{ "timeout", required_argument, NULL, 't' },
		{ NULL, 0, NULL, 0 },
	};
	static const int codes[] = { EXIT_DONE, EXIT_WARNING, EXIT_CRITICAL };
	struct json_message *reply = NULL;
	struct reason reason = { "" };
	uint64_t timeout_s = TIMEOUT_S;
	bool is_json = false;
	int opt;

	while ((opt = tool_option(tool, long_options)) != -1) {
		is_json = is_json || opt == 'j';
		if (opt == '?' ||
		    (opt == 't' &&
			!tool_option_number(tool, "timeout", &timeout_s, 1,
			    3600)))
			return EXIT_USAGE;
	}
	if (!tool_is_over(tool))
		return EXIT_USAGE;
	if (!set_alarm((unsigned)timeout_s, is_json))
		return tool_fail(ERR_FULL, NULL);
	const uint64_t end_ms = clock_mono_ms() + 1000 * timeout_s;
	enum status status = tool_ask(tool, "check", &reply, &reason);
	alarm(0);
	if (status == OK) {
		add_queries(reply, tool->conf, end_ms);
	} else if (status == ERR_NOT_RUNNING || status == ERR_CLOSED) {
		reply = make_outage(reason.text, "start it, and read its log");
	} else {
		print_unknown(reason.text);
		return EXIT_REFUSED;
	}
	return codes[print_reply(stdout, reply, is_json)];
}

int
check_exit_code(int code)
{
	if (code == EXIT_DONE)
		return HEALTH_OK;
	if (code == EXIT_WARNING || code == EXIT_CRITICAL)
		return code == EXIT_WARNING ? HEALTH_WARNING : HEALTH_CRITICAL;
	if (!has_printed)
		print_unknown("the command line or the settings file is wrong: "
			      "run the command by hand");
	return LEVEL_UNKNOWN;
}

int
run_metrics(const struct tool *tool)
{
	struct json_message *reply = NULL;
	struct reason reason = { "" };

	if (!tool_is_plain(tool, NULL, NULL))
		return EXIT_USAGE;
	enum status status = tool_ask(tool, "metrics", &reply, &reason);
	if (status != OK)
		return tool_fail(status, &reason);
	const char *text = message_text(reply, "text");
	fputs(text != NULL ? text : "", stdout);
	message_destroy(reply);
	return EXIT_DONE;
}

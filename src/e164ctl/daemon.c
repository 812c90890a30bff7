/*
 * `status`, `wait`, `clock`, `reload`, `stop`: the registrar's state, and its
 * process.
 */
#include "e164ctl/tool.h"

#include "base/sys/clock.h"
#include "base/sys/duration.h"
#include "base/text.h"

#include <getopt.h>
#include <inttypes.h>
#include <stdbool.h>
#include <stdio.h>
#include <string.h>

enum {
	WAIT_STEP_MS = 50,
	WAIT_DEFAULT_S = 60,
	STOP_S = 60,
	MEET_S = 3, /* time for other registrars to answer after a start */
};

/* Print the warning that the log has as image-low. */
static void
print_image_warning(const struct json_message *reply)
{
	uint64_t used = 0;
	uint64_t max = 0;

	if (message_number(reply, "image_bytes", &used) &&
	    message_number(reply, "image_max", &max) && used > max - max / 10)
		fputs("e164ctl: warning: the registrar's memory for records is "
		      "nearly full; 'e164ctl explain image-low' tells what to "
		      "do\n",
		    stderr);
}

static void
print_status(const struct json_message *reply)
{
	static const char *const texts[] = { "registrar", "zone", "role",
		"leader", "backfill", "largest_carrier", "head", "tls_pin",
		"version", "problem" };
	static const char *const numbers[] = { "serial", "slot_chosen",
		"slot_applied", "slot_stored", "slot_first", "voters", "quorum",
		"numbers", "aging", "names", "records", "image_bytes",
		"image_max", "largest_memory", "largest_private", "uptime_s",
		"dnssec_oldest_age_s", "dnssec_expires_in_s",
		"dnssec_signatures_made", "dnssec_cache_entries" };

	for (size_t i = 0; i < sizeof texts / sizeof texts[0]; i++) {
		const char *text = message_text(reply, texts[i]);
		bool is_there = text != NULL && text[0] != '\0';
		printf("%-15s %s\n", texts[i], is_there ? text : "-");
	}
	for (size_t i = 0; i < sizeof numbers / sizeof numbers[0]; i++) {
		uint64_t number = 0;
		if (message_number(reply, numbers[i], &number))
			printf("%-15s %" PRIu64 "\n", numbers[i], number);
	}
	for (size_t i = 0; i < message_count(reply, "secondaries"); i++) {
		const struct json_message *one = message_member(reply,
		    "secondaries", i);
		const char *address = message_text(one, "address");
		const char *state = message_text(one, "state");
		uint64_t serial = 0;
		(void)message_number(one, "serial", &serial);
		printf("%-15s %s %s, serial %" PRIu64 "\n", "secondary",
		    address != NULL ? address : "-",
		    state != NULL ? state : "-", serial);
	}
	print_image_warning(reply);
}

int
run_status(const struct tool *tool)
{
	return tool_report(tool, "status", print_status);
}

/* Whether the registrar has heard from the others since its start. They may
 * tell it that its state is too old. If they are silent, it serves after
 * MEET_S. */
static bool
has_met_cluster(const struct json_message *reply)
{
	uint64_t uptime_s = 0;

	return message_flag(reply, "met") ||
	    (message_number(reply, "uptime_s", &uptime_s) &&
		uptime_s >= MEET_S);
}

/* Whether the registrar has a lasting problem. A service must not count as
 * failed because its disk is full: it answers queries. */
static bool
has_problem(const struct json_message *reply)
{
	const char *problem = message_text(reply, "problem");

	return problem != NULL && problem[0] != '\0' &&
	    !message_flag(reply, "paused");
}

static bool
is_ready(const struct json_message *reply, uint64_t slot)
{
	uint64_t chosen = 0;
	uint64_t applied = 0;
	const char *role = message_text(reply, "role");

	return role != NULL && has_met_cluster(reply) && !has_problem(reply) &&
	    !message_flag(reply, "expired") &&
	    (strcmp(role, "voter") == 0 || strcmp(role, "learner") == 0) &&
	    message_number(reply, "slot_chosen", &chosen) &&
	    message_number(reply, "slot_applied", &applied) &&
	    applied >= chosen && applied >= slot;
}

/* Explain why the registrar is not ready. */
static const char *
explain_not_ready(const struct json_message *reply)
{
	const char *role = message_text(reply, "role");
	const char *leader = message_text(reply, "leader");

	if (role != NULL && strcmp(role, "removed") == 0)
		return "was removed from its cluster";
	if (has_problem(reply))
		return "does not vote or takes no changes: see 'problem' in "
		       "'e164ctl status'";
	if (leader == NULL || leader[0] == '\0')
		return "does not hear a majority of its cluster";
	return "has not applied the slot yet";
}

/* Wait until the registrar is ready, or until the timeout. @return the exit
 * code. */
static int
wait_ready(const struct tool *tool, uint64_t slot, uint64_t until_ms)
{
	struct reason reason = { "" };

	for (;;) {
		struct json_message *reply = NULL;
		const char *why = NULL;
		enum status status = tool_ask(tool, "status", &reply, &reason);
		bool is_good = status == OK && is_ready(reply, slot);
		if (status == OK)
			why = explain_not_ready(reply);
		message_destroy(reply);
		if (is_good)
			return EXIT_DONE;
		if (status == ERR_REFUSED)
			return tool_fail(status, &reason);
		if (clock_mono_ms() < until_ms) {
			duration_sleep(WAIT_STEP_MS);
			continue;
		}
		if (status != OK) {
			(void)tool_fail(ERR_NOT_RUNNING, &reason);
			return EXIT_NOT_RUNNING;
		}
		fprintf(stderr, "e164ctl: the registrar is running, but %s\n",
		    why);
		return EXIT_NO_QUORUM;
	}
}

int
run_wait(const struct tool *tool)
{
	static const struct option long_options[] = {
		{ "slot", required_argument, NULL, 's' },
		{ "timeout", required_argument, NULL, 't' },
		{ NULL, 0, NULL, 0 },
	};
	uint64_t slot = 0;
	uint64_t timeout_s = WAIT_DEFAULT_S;
	int opt;

	while ((opt = tool_option(tool, long_options)) != -1) {
		if (opt == '?')
			return EXIT_USAGE;
		if (opt == 's' ? !tool_option_number(tool, "slot", &slot, 0,
				     UINT64_MAX) :
				 !tool_option_number(tool, "timeout",
				     &timeout_s, 0, UINT32_MAX))
			return EXIT_USAGE;
	}
	if (!tool_is_over(tool))
		return EXIT_USAGE;
	return wait_ready(tool, slot, clock_mono_ms() + timeout_s * 1000);
}

static void
print_clock(const struct json_message *reply)
{
	uint64_t time_ms = 0;
	uint64_t system_ms = 0;
	uint64_t probation_s = 0;
	char text[TIME_TEXT];

	(void)message_number(reply, "time_ms", &time_ms);
	(void)message_number(reply, "system_ms", &system_ms);
	(void)message_number(reply, "probation_s", &probation_s);
	printf("time in use   %s\n", time_format(text, time_ms));
	printf("system clock  %s\n", time_format(text, system_ms));
	if (system_ms != time_ms)
		puts("retention and aging wait: the system clock has jumped");
	else if (probation_s > 0)
		printf("retention and aging wait for %" PRIu64
		       " more minutes\n",
		    (probation_s + 59) / 60);
}

int
run_clock_status(const struct tool *tool)
{
	return tool_report(tool, "clock", print_clock);
}

int
run_clock_accept(const struct tool *tool)
{
	return tool_report(tool, "clock-accept", print_clock);
}

int
run_scrub(const struct tool *tool)
{
	enum { RESTART_MS = 300 * 1000 }; /* to rebuild a large store */
	struct json_message *reply = NULL;
	struct reason reason = { "" };
	uint64_t until_ms = 0;
	bool is_running = false;

	if (!tool_is_plain(tool, NULL, NULL))
		return EXIT_USAGE;
	/* A restart forgets the request, so repeat it then. */
	while (reply == NULL || !message_flag(reply, "done")) {
		struct json_message *call = message_create();
		message_set_text(call, "verb", "scrub");
		message_set_flag(call, "start", !is_running);
		message_destroy(reply);
		reply = NULL;
		enum status status = tool_call(tool, call, &reply, &reason);
		message_destroy(call);
		if (status == OK)
			until_ms = clock_mono_ms() + RESTART_MS;
		else if (clock_mono_ms() >= until_ms)
			return tool_fail(status, &reason);
		is_running = status == OK && message_flag(reply, "running");
		duration_sleep(WAIT_STEP_MS);
	}
	const char *text = message_text(reply, "text");
	const bool is_corrupt = message_flag(reply, "corrupt");
	puts(text != NULL && text[0] != '\0' ? text : "no damage found");
	message_destroy(reply);
	return is_corrupt ? EXIT_REFUSED : EXIT_DONE;
}

int
run_reload(const struct tool *tool)
{
	struct json_message *reply = NULL;
	struct reason reason = { "" };

	if (!tool_is_plain(tool, NULL, NULL))
		return EXIT_USAGE;
	enum status status = tool_ask(tool, "reload", &reply, &reason);
	if (status != OK)
		return tool_fail(status, &reason);
	const char *text = message_text(reply, "text");
	bool is_refused = message_flag(reply, "refused");
	fputs(text != NULL ? text : "", is_refused ? stderr : stdout);
	message_destroy(reply);
	return is_refused ? EXIT_REFUSED : EXIT_DONE;
}

int
run_stop(const struct tool *tool)
{
	struct json_message *call = NULL;
	struct json_message *reply = NULL;
	struct client *client = NULL;
	struct reason reason = { "" };

	if (!tool_is_plain(tool, NULL, NULL))
		return EXIT_USAGE;
	enum status status = tool_connect(tool, &client, &reason);
	if (status == OK) {
		call = message_create();
		message_set_text(call, "verb", "stop");
		status = client_call(client, call, &reply, &reason);
	}
	if (status == OK)
		status = client_wait_gone(client, STOP_S * 1000, &reason);
	message_destroy(call);
	message_destroy(reply);
	client_close(client);
	return status == OK ? EXIT_DONE : tool_fail(status, &reason);
}

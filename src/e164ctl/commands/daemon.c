/*
 * The commands that show or control the running registrar: `status`, `wait`, `clock`, `scrub`,
 * `reload`, `certificate reissue` and `stop`.
 */
#include "e164ctl/client/rest.h"

#include "base/sys/clock.h"
#include "base/sys/duration.h"
#include "base/text.h"
#include "e164ctl/output/layout.h"
#include "e164ctl/output/wording.h"

#include <inttypes.h>
#include <poll.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <unistd.h>

enum {
	POLL_MS = 50,
	WAIT_DEFAULT_S = 60,
	STOP_S = 60,
	/* How long after its start a registrar is given to hear from the other registrars. */
	HANDSHAKE_S = 3,
};

static const char *
summarize(const json_t *status)
{
	if (strcmp(rest_text(status, "role"), "removed") == 0)
		return "was removed from its cluster";
	if (rest_flag(status, "expired"))
		return "answers no queries until it has caught up";
	if (rest_text(status, "problem")[0] != '\0')
		return "needs attention";
	if (rest_text(status, "leader")[0] == '\0')
		return "accepts no changes: it cannot reach a quorum";
	if (rest_number(status, "slot_applied") < rest_number(status, "slot_chosen"))
		return "is catching up";
	return "answers queries and accepts changes";
}

/* Print a line of label and integer, if the status has that member. */
static void
print_figure(const char *label, const json_t *status, const char *member, const char *unit)
{
	struct reason text;

	if (json_object_get(status, member) == NULL)
		return;
	reason_set(&text, "%" PRIu64 "%s", rest_number(status, member), unit);
	layout_field(label, text.text);
}

static void
print_overview(const json_t *status)
{
	const json_t *secondaries = json_object_get(status, "secondaries");
	const uint64_t minutes = rest_number(status, "uptime_s") / 60;
	const char *leader = rest_text(status, "leader");
	struct reason text;

	layout_field("Problem", rest_text(status, "problem"));
	layout_field("Zone", rest_text(status, "zone"));
	print_figure("Serial", status, "serial", "");
	layout_field("Country", rest_text(status, "country"));
	print_figure("Numbers", status, "numbers", "");
	layout_field("Role", rest_text(status, "role"));
	layout_field("Leader", leader[0] != '\0' ? leader : "none");
	reason_set(&text, " (a change needs %" PRIu64 ")", rest_number(status, "quorum"));
	print_figure("Voters", status, "voters", text.text);
	for (size_t i = 0; i < json_array_size(secondaries); i++) {
		const json_t *item = json_array_get(secondaries, i);
		reason_set(&text, "%s %s, serial %" PRIu64, rest_text(item, "address"),
		    rest_text(item, "state"), rest_number(item, "serial"));
		layout_field("Secondary", text.text);
	}
	layout_field("Version", rest_text(status, "version"));
	reason_set(&text, "%" PRIu64 "d %" PRIu64 "h %" PRIu64 "m", minutes / 60 / 24,
	    minutes / 60 % 24, minutes % 60);
	layout_field("Uptime", text.text);
}

static void
print_internals(const struct tool *tool, const json_t *status)
{
	const char *largest = rest_text(status, "largest_carrier");

	layout_field("TLS pin", rest_text(status, "tls_pin"));
	layout_heading("Replication");
	print_figure("Chosen slot", status, "slot_chosen", "");
	print_figure("Applied slot", status, "slot_applied", "");
	print_figure("Stored slot", status, "slot_stored", "");
	print_figure("Oldest slot", status, "slot_first", "");
	layout_field("Head", rest_text(status, "head"));
	layout_heading("Storage");
	print_figure("Aging numbers", status, "aging", "");
	print_figure("Names", status, "names", "");
	print_figure("Records", status, "records", "");
	print_figure("Zone size", status, "image_bytes", " bytes");
	print_figure("Zone size limit", status, "image_max", " bytes");
	if (largest[0] != '\0') {
		json_t *carriers = json_object();
		layout_field("Largest carrier", wording_ocn(tool, carriers, largest));
		json_decref(carriers);
		print_figure("", status, "largest_memory", " bytes of public records");
		print_figure("", status, "largest_private", " bytes of whois data");
	}
	if (!rest_flag(status, "dnssec"))
		return;
	layout_heading("DNSSEC signatures");
	print_figure("Oldest", status, "dnssec_oldest_age_s", " s");
	print_figure("First expiry in", status, "dnssec_expires_in_s", " s");
	print_figure("Made", status, "dnssec_signatures_made", "");
	print_figure("Cached", status, "dnssec_cache_entries", "");
}

static void
print_status(const struct tool *tool, const json_t *reply)
{
	const uint64_t max = rest_number(reply, "image_max");
	struct layout line = { 0 };

	layout_put(&line, STYLE_TITLE, "%s %s", rest_text(reply, "registrar"), summarize(reply));
	layout_end(&line);
	putchar('\n');
	print_overview(reply);
	if (tool_flag(tool, "verbose"))
		print_internals(tool, reply);
	if (rest_number(reply, "image_bytes") > max - max / 10)
		fputs("e164ctl: warning: the registrar's memory for records is nearly full;\n"
		      "'e164ctl explain zone-nearly-full' says what to do\n",
		    stderr);
}

int
run_status(const struct tool *tool)
{
	json_t *status = NULL;

	if (!tool_expect(tool, 0, 0, ""))
		return EXIT_USAGE;
	const int code = rest_json(tool, &status, "GET", NULL, NULL, "/v1/status");
	if (code == EXIT_DONE && tool_flag(tool, "json"))
		rest_print(status);
	else if (code == EXIT_DONE)
		print_status(tool, status);
	json_decref(status);
	return code;
}

/* --- wait */

/* Whether the registrar has a lasting problem. A full disk does not count, because the registrar
 * still answers queries. */
static bool
has_problem(const json_t *status)
{
	return rest_text(status, "problem")[0] != '\0' && !rest_flag(status, "paused");
}

/*
 * Whether the registrar serves queries, and has applied the cluster's log of changes up to the
 * position `slot`. A registrar that has just started does not count until its handshake with the
 * others is done, because they may tell it that its state is too old. If they stay silent, it
 * counts after HANDSHAKE_S.
 */
static bool
is_serving(const json_t *status, uint64_t slot)
{
	const uint64_t applied = rest_number(status, "slot_applied");
	const char *role = rest_text(status, "role");

	return (rest_flag(status, "handshake_done") ||
		   rest_number(status, "uptime_s") >= HANDSHAKE_S) &&
	    !has_problem(status) && !rest_flag(status, "expired") &&
	    (strcmp(role, "voter") == 0 || strcmp(role, "learner") == 0) &&
	    applied >= rest_number(status, "slot_chosen") && applied >= slot;
}

static const char *
explain_not_ready(const json_t *status)
{
	if (strcmp(rest_text(status, "role"), "removed") == 0)
		return "was removed from its cluster";
	if (rest_text(status, "problem")[0] != '\0')
		return "does not vote or accepts no changes: see 'e164ctl status'";
	if (rest_text(status, "leader")[0] == '\0')
		return "cannot reach a quorum of its cluster: see 'e164ctl member list'";
	if (!rest_flag(status, "ready"))
		return "has not caught up with its leader: see 'e164ctl check'";
	return "has not applied the slot yet";
}

/* Poll /readyz, or /healthz with --serving, until it succeeds. These tell less than /v1/status, but
 * need no key.
 * @return the exit code. */
static int
wait_for_probe(const struct tool *tool, uint64_t until_ms)
{
	for (;; duration_sleep(POLL_MS)) {
		struct rest_call call = { .path =
					      tool_flag(tool, "serving") ? "/healthz" : "/readyz",
			.timeout_ms = 5000,
			.is_quiet = true };
		const int code = rest_run(tool, &call);
		json_decref(call.answer);
		if (code == EXIT_DONE)
			return code;
		if (clock_mono_ms() < until_ms)
			continue;
		fprintf(stderr, "e164ctl: %s\n", call.error);
		return call.status == 503 ? EXIT_NO_QUORUM : EXIT_NOT_RUNNING;
	}
}

int
run_wait(const struct tool *tool)
{
	uint64_t slot = 0;
	uint64_t timeout_s = WAIT_DEFAULT_S;

	if (!tool_expect(tool, 0, 0, "") || !tool_integer(tool, "slot", &slot, 0, UINT64_MAX) ||
	    !tool_integer(tool, "timeout", &timeout_s, 0, UINT32_MAX))
		return EXIT_USAGE;
	for (const uint64_t until_ms = clock_mono_ms() + timeout_s * 1000;;
	    duration_sleep(POLL_MS)) {
		struct rest_call call = {
			.path = "/v1/status", .timeout_ms = 5000, .is_quiet = true
		};
		const int code = rest_run(tool, &call);
		const bool is_ready = is_serving(call.answer, slot) &&
		    (rest_flag(call.answer, "ready") || tool_flag(tool, "serving"));
		const char *why = explain_not_ready(call.answer);
		const bool is_refused = call.status / 100 == 4;
		json_decref(call.answer);
		if (is_ready || (code != EXIT_DONE && call.error[0] == '\0'))
			return code;
		/* Fall back to a health probe if there is no status to read. A carrier's key may
		 * not read it (403), and a secondary has none (404). */
		if ((call.status == 403 || call.status == 404) && slot == 0)
			return wait_for_probe(tool, until_ms);
		if (!is_refused && clock_mono_ms() < until_ms)
			continue;
		if (code != EXIT_DONE) {
			fprintf(stderr, "e164ctl: %s\n", call.error);
			return is_refused ? code : EXIT_NOT_RUNNING;
		}
		fprintf(stderr, "e164ctl: the registrar is running, but %s\n", why);
		return EXIT_NO_QUORUM;
	}
}

/* --- clock */

static void
print_clock(const json_t *reply)
{
	const uint64_t time_ms = rest_number(reply, "time_ms");
	const uint64_t system_ms = rest_number(reply, "system_ms");
	const uint64_t probation_s = rest_number(reply, "probation_s");
	char text[TIME_TEXT];

	printf("time in use   %s\n", time_format(text, time_ms));
	printf("system clock  %s\n", time_format(text, system_ms));
	if (system_ms != time_ms)
		puts("retention and aging wait: the system clock has jumped");
	else if (probation_s > 0)
		printf("retention and aging wait for %" PRIu64 " more minutes\n",
		    (probation_s + 59) / 60);
}

int
run_clock_status(const struct tool *tool)
{
	return rest_show(tool, "GET", "/v1/clock", print_clock);
}

int
run_clock_accept(const struct tool *tool)
{
	return rest_show(tool, "POST", "/v1/clock/accept", print_clock);
}

/* --- scrub, reload, stop */

int
run_scrub(const struct tool *tool)
{
	struct rest_call call = { .path = "/v1/scrub" };

	if (!tool_expect(tool, 0, 0, ""))
		return EXIT_USAGE;
	while (!rest_flag(call.answer, "done")) {
		call.method = rest_flag(call.answer, "running") ? "GET" : "POST";
		json_decref(call.answer);
		const int code = rest_run(tool, &call);
		if (code != EXIT_DONE) {
			json_decref(call.answer);
			return code;
		}
		duration_sleep(POLL_MS);
	}
	const char *text = rest_text(call.answer, "text");
	const bool is_corrupt = rest_flag(call.answer, "corrupt");
	puts(text[0] != '\0' ? text : "no corruption found");
	json_decref(call.answer);
	return is_corrupt ? EXIT_REFUSED : EXIT_DONE;
}

int
run_reload(const struct tool *tool)
{
	struct rest_call call = { .method = "POST", .path = "/v1/reload", .is_quiet = true };

	if (!tool_expect(tool, 0, 0, ""))
		return EXIT_USAGE;
	const int code = rest_run(tool, &call);
	/* Print the detail as it is, because the errors of a configuration file take many lines. */
	if (call.status == 422 && tool->has_conf_errors)
		fputs("nothing changed: the registrar keeps its configuration\n", stderr);
	else if (code == EXIT_DONE || call.status == 422)
		fputs(rest_text(call.answer, "detail"), code == EXIT_DONE ? stdout : stderr);
	else if (call.error[0] != '\0')
		fprintf(stderr, "e164ctl: %s\n", call.error);
	json_decref(call.answer);
	return tool->has_conf_errors ? EXIT_REFUSED : code;
}

static void
print_reissue(const json_t *reply)
{
	if (rest_flag(reply, "reissued"))
		puts("reissued: restart e164d, and give its clients the new certificate");
	else
		puts("unchanged: the certificate has all addresses in use; if you have added "
		     "one, restart e164d first");
}

int
run_reissue(const struct tool *tool)
{
	return rest_show(tool, "POST", "/v1/certificate/reissue", print_reissue);
}

/* Get a pidfd for the process that listens on the control socket. @return -1 if there is none. */
static int
open_process(const struct tool *tool)
{
	struct ucred peer = { .pid = 0 };
	socklen_t len = sizeof peer;
	const int fd = tool_connect(tool);

	if (fd < 0)
		return -1;
	(void)getsockopt(fd, SOL_SOCKET, SO_PEERCRED, &peer, &len);
	close(fd);
	return peer.pid > 0 ? (int)syscall(SYS_pidfd_open, peer.pid, 0) : -1;
}

int
run_stop(const struct tool *tool)
{
	if (!tool_expect(tool, 0, 0, ""))
		return EXIT_USAGE;
	struct pollfd process = { .fd = open_process(tool), .events = POLLIN };
	int code = rest_json(tool, NULL, "POST", NULL, NULL, "/v1/stop");
	if (code == EXIT_DONE && (process.fd < 0 || poll(&process, 1, STOP_S * 1000) <= 0)) {
		fputs(process.fd < 0 ? "e164ctl: cannot find the process of e164d\n" :
				       "e164ctl: e164d is still running\n",
		    stderr);
		code = EXIT_REFUSED;
	}
	if (process.fd >= 0)
		close(process.fd);
	return code;
}

/*
 * `invite`, `join`, `peers`, `ns`, `remove`, `recover`: the members of the
 * cluster.
 */
#include "e164ctl/ns_option.h"
#include "e164ctl/progress.h"
#include "e164ctl/soa_probe.h"
#include "e164ctl/tool.h"

#include "base/sys/clock.h"
#include "base/sys/file.h"
#include "base/sys/duration.h"
#include "crypto/crypto.h"
#include "replica/setup/join.h"
#include "replica/setup/recover.h"
#include "storage/state_dir.h"

#include <getopt.h>
#include <inttypes.h>
#include <stdbool.h>
#include <stdio.h>
#include <string.h>

enum { SETTLE_MS = 10000, SETTLE_STEP_MS = 50 };

/* Make a call about one registrar. @param flag that the call may have; NULL:
 * none. @param reply out, if EXIT_DONE is returned. */
static int
call_about(const struct tool *tool, const char *verb, const char *flag,
    struct json_message **reply)
{
	struct reason reason = { "" };
	bool has_flag = false;

	const char *name = tool_argument(tool, flag, &has_flag,
	    "the name of one registrar");
	if (name == NULL)
		return EXIT_USAGE;
	struct json_message *call = message_create();
	if (has_flag)
		message_set_flag(call, flag, true);
	message_set_text(call, "verb", verb);
	message_set_text(call, "name", name);
	enum status status = tool_call(tool, call, reply, &reason);
	message_destroy(call);
	return status == OK ? EXIT_DONE : tool_fail(status, &reason);
}

int
run_invite(const struct tool *tool)
{
	struct json_message *reply = NULL;

	int code = call_about(tool, "invite", "learner", &reply);
	if (code != EXIT_DONE)
		return code;
	const char *invitation = message_text(reply, "invitation");
	puts(invitation != NULL ? invitation : "");
	message_destroy(reply);
	fputs("this invitation works once: run 'e164ctl join --invitation "
	      "...' on the new registrar\n",
	    stderr);
	return EXIT_DONE;
}

/* Wait until a majority knows of the change; then it cannot be lost. */
static int
wait_committed(const struct tool *tool)
{
	uint64_t until_ms = clock_mono_ms() + SETTLE_MS;
	struct reason reason = { "" };
	enum status status = OK;
	bool is_committed = false;

	while (status == OK && !is_committed && clock_mono_ms() < until_ms) {
		struct json_message *reply = NULL;
		status = tool_ask(tool, "status", &reply, &reason);
		is_committed = status == OK && message_flag(reply, "settled");
		message_destroy(reply);
		if (!is_committed)
			duration_sleep(SETTLE_STEP_MS);
	}
	if (is_committed)
		return EXIT_DONE;
	if (status != OK)
		return tool_fail(status, &reason);
	fputs("e164ctl: the registrar is removed, but a majority of the others "
	      "has not confirmed it yet; 'e164ctl peers' shows when they do\n",
	    stderr);
	return EXIT_NO_QUORUM;
}

int
run_remove(const struct tool *tool)
{
	struct json_message *reply = NULL;

	int code = call_about(tool, "remove", NULL, &reply);
	if (code == EXIT_DONE && message_text(reply, "zone_error") != NULL)
		fprintf(stderr,
		    "e164ctl: the registrar is removed, but its NS and address "
		    "records stay in the zone; delete them with nsupdate: %s\n",
		    message_text(reply, "zone_error"));
	if (code == EXIT_DONE && message_flag(reply, "dnssec"))
		fprintf(stderr,
		    "note: a registrar that has joined keeps the key of the "
		    "zone: run 'e164ctl dnssec roll'\n");
	message_destroy(reply);
	return code == EXIT_DONE ? wait_committed(tool) : code;
}

int
run_name_server(const struct tool *tool)
{
	const char *text = tool_argument(tool, NULL, NULL, "NAME=ADDRESS");
	char address[NET_ADDRESS_TEXT];
	char name[NAME_TEXT_MAX];
	struct reason reason = { "" };
	struct json_message *reply = NULL;
	struct init_ns ns;
	struct dname zone;
	uint32_t serial;

	if (text == NULL)
		return EXIT_USAGE;
	enum status status = tool_zone(tool, &zone, &serial, &reason);
	if (status != OK)
		return tool_fail(status, &reason);
	int code = ns_option_parse(tool, text, &zone, &ns);
	if (code != EXIT_DONE)
		return code;
	struct json_message *call = message_create();
	message_set_text(call, "verb", "name-server");
	message_set_text(call, "name",
	    dname_format(name, sizeof name, &ns.name));
	message_set_text(call, "address",
	    net_address_format(address, sizeof address, &ns.address));
	status = tool_call(tool, call, &reply, &reason);
	message_destroy(call);
	message_destroy(reply);
	if (status != OK)
		return tool_fail(status, &reason);
	fprintf(stderr, "%s is the name server %s; tell the parent zone\n",
	    tool->conf->registrar, name);
	return EXIT_DONE;
}

int
run_fence(const struct tool *tool)
{
	struct json_message *reply = NULL;

	int code = call_about(tool, "fence", "undo", &reply);
	message_destroy(reply);
	return code;
}

int
run_transfer_leadership(const struct tool *tool)
{
	static const struct option none[] = { { NULL, 0, NULL, 0 } };
	struct json_message *reply = NULL;
	struct reason reason = { "" };
	int n = 0;

	if (tool_option(tool, none) != -1)
		return EXIT_USAGE;
	char **names = tool_rest(tool, &n);
	if (n > 1)
		return tool_usage(tool,
		    "expected the name of one voter, or none");
	struct json_message *call = message_create();
	message_set_text(call, "verb", "transfer-leadership");
	if (n == 1)
		message_set_text(call, "name", names[0]);
	enum status status = tool_call(tool, call, &reply, &reason);
	message_destroy(call);
	if (status != OK)
		return tool_fail(status, &reason);
	const char *leader = message_text(reply, "leader");
	printf("%s leads\n", leader != NULL ? leader : "");
	message_destroy(reply);
	return EXIT_DONE;
}

static void
print_peer(const struct json_message *peer)
{
	const char *name = message_text(peer, "name");
	const char *state = message_text(peer, "state");
	uint64_t id = 0;
	uint64_t slot = 0;
	uint64_t lag = 0;

	(void)message_number(peer, "id", &id);
	(void)message_number(peer, "slot_applied", &slot);
	(void)message_number(peer, "lag", &lag);
	printf("%-16s %4" PRIu64 "  %-8s ", name != NULL ? name : "", id,
	    state != NULL ? state : "");
	if (state != NULL && strcmp(state, "invited") == 0) {
		puts("has not joined yet");
		return;
	}
	const char *address = message_text(peer, "address");
	printf("%-22s ", address != NULL ? address : "-");
	const char *version = message_text(peer, "version");
	printf("%-8s ", version == NULL ? "-" : version);
	printf("%-8s",
	    message_flag(peer, "fenced")        ? "fenced" :
		message_flag(peer, "leader")    ? "leads" :
		message_flag(peer, "connected") ? "in reach" :
						  "away");
	if (!message_flag(peer, "current"))
		printf(" slot unknown (ask the leader)");
	else if (lag > 0)
		printf(" slot %" PRIu64 ", %" PRIu64 " behind", slot, lag);
	else
		printf(" slot %" PRIu64, slot);
	putchar('\n');
}

/* Tell the registrar where another one is. @param text NAME=ADDRESS@PORT. */
static int
locate_peer(const struct tool *tool, const char *text)
{
	struct json_message *reply = NULL;
	struct reason reason = { "" };
	struct net_address address;
	char name[REGISTRAR_NAME_MAX + 1];
	const char *equals = strchr(text, '=');

	if (equals == NULL || equals == text ||
	    (size_t)(equals - text) >= sizeof name)
		return tool_usage(tool,
		    "'%.100s': expected NAME=ADDRESS@PORT, such as "
		    "r2=192.0.2.2@7300",
		    text);
	if (net_address_parse(&address, equals + 1, &reason) != OK)
		return tool_usage(tool, "%s", reason.text);
	snprintf(name, sizeof name, "%.*s", (int)(equals - text), text);
	struct json_message *call = message_create();
	message_set_text(call, "verb", "locate");
	message_set_text(call, "name", name);
	message_set_text(call, "address", equals + 1);
	enum status status = tool_call(tool, call, &reply, &reason);
	message_destroy(call);
	message_destroy(reply);
	if (status == OK)
		return EXIT_DONE;
	struct reason with_name = { "" };
	reason_set(&with_name, "%s: %s", name, reason.text);
	return tool_fail(status, &with_name);
}

int
run_peers(const struct tool *tool)
{
	static const struct option long_options[] = {
		{ "json", no_argument, NULL, 'j' },
		{ NULL, 0, NULL, 0 },
	};
	struct json_message *reply = NULL;
	struct reason reason = { "" };
	bool is_json = false;
	int n = 0;
	int opt;

	while ((opt = tool_option(tool, long_options)) != -1) {
		if (opt == '?')
			return EXIT_USAGE;
		is_json = true;
	}
	char **addresses = tool_rest(tool, &n);
	for (int i = 0; i < n; i++) {
		int code = locate_peer(tool, addresses[i]);
		if (code != EXIT_DONE)
			return code;
	}
	enum status status = tool_ask(tool, "peers", &reply, &reason);
	if (status != OK)
		return tool_fail(status, &reason);
	if (is_json)
		message_print(reply, stdout);
	for (size_t i = 0; !is_json && i < message_count(reply, "peers"); i++)
		print_peer(message_member(reply, "peers", i));
	message_destroy(reply);
	return EXIT_DONE;
}

/* --- recover */

/* Check that there is a state directory, and that no process uses it. */
static enum status
check_state(const struct conf *conf, struct reason *reason)
{
	struct state_dir dir;

	enum status status = file_check_owner(conf->state, reason);
	if (status == OK)
		status = state_dir_open(&dir, conf->state, conf->registrar,
		    reason);
	if (status == OK)
		state_dir_close(&dir);
	if (status == ERR_LOCKED)
		reason_set(reason,
		    "%.300s is in use: stop e164d, then run this again",
		    conf->state);
	return status;
}

/* Let the operator type the zone's name, as a sign that they have read the
 * warning. */
static int
confirm_zone(const struct tool *tool, struct dname *out)
{
	char line[NAME_TEXT_MAX + 2];

	fprintf(stderr,
	    "%s will leave its cluster and continue alone. All other "
	    "registrars are removed,\neven if they come back, and changes "
	    "that only they have are lost.\n"
	    "Type the name of the zone to continue: ",
	    tool->conf->registrar);
	if (fgets(line, sizeof line, stdin) == NULL)
		line[0] = '\0';
	line[strcspn(line, "\n")] = '\0';
	if (line[0] != '\0' && dname_parse(out, line, strlen(line), NULL) == OK)
		return EXIT_DONE;
	fputs("e164ctl: nothing was changed\n", stderr);
	return EXIT_REFUSED;
}

int
run_recover(const struct tool *tool)
{
	struct reason reason = { "" };
	struct dname zone;
	struct recovery done;
	bool is_sure = false;

	if (!tool_is_plain(tool, "as-only-member", &is_sure))
		return EXIT_USAGE;
	if (!is_sure)
		return tool_usage(tool,
		    "--as-only-member is missing; it is the only way to "
		    "recover");
	enum status status = check_state(tool->conf, &reason);
	if (status != OK)
		return tool_fail(status, &reason);
	int code = confirm_zone(tool, &zone);
	if (code != EXIT_DONE)
		return code;
	struct known_serials known;
	soa_probe_secondaries(&known, tool->conf, &zone);
	status = recover_alone(tool->conf, &zone, &known, &done, &reason);
	if (done.dropped_slot > 0)
		fprintf(stderr,
		    "warning: the journal is damaged, so the changes "
		    "up to slot %" PRIu64 " are no longer available to "
		    "'changes' and 'undo'. Numbers and events are not "
		    "affected.\n",
		    done.dropped_slot);
	if (status != OK)
		return tool_fail(status, &reason);
	fprintf(stderr,
	    "%s is a cluster of one now; other registrars removed: %u. "
	    "Retained "
	    "changes begin at slot %" PRIu64 ".\n"
	    "Start e164d, then invite new registrars.\n",
	    tool->conf->registrar, done.n_removed, done.first_slot);
	return EXIT_DONE;
}

/* --- join */

/* Progress and messages while a registrar joins. */
struct join_view {
	struct progress progress;
	bool has_begun;
};

static void
on_progress(void *arg, uint64_t n, uint64_t of)
{
	struct join_view *join_view = arg;

	if (!join_view->has_begun && n > 0)
		progress_skip(&join_view->progress, n, n, n);
	join_view->has_begun = true;
	progress_show(&join_view->progress, n, n, of);
}

static void
on_message(void *arg, const char *what)
{
	struct join_view *join_view = arg;

	progress_clear(&join_view->progress);
	fprintf(stderr, "e164ctl: %s\n", what);
}

static int
join(const struct tool *tool, struct join_options *options)
{
	struct join_view join_view = { .has_begun = false };
	struct reason reason = { "" };
	char zone[NAME_TEXT_MAX];

	dname_format(zone, sizeof zone, &options->invitation.zone);
	progress_start(&join_view.progress, "names");
	options->progress = on_progress;
	options->on_step = on_message;
	options->arg = &join_view;
	enum status status = file_check_owner(tool->conf->state, &reason);
	if (status == OK)
		status = join_cluster(tool->conf, options, &reason);
	progress_clear(&join_view.progress);
	sec_wipe(&options->invitation, sizeof options->invitation);
	if (status != OK)
		return tool_fail(status, &reason);
	fprintf(stderr,
	    "%s is a member of the cluster of %s; start e164d now\n",
	    tool->conf->registrar, zone);
	return EXIT_DONE;
}

int
run_join(const struct tool *tool)
{
	static const struct option long_options[] = {
		{ "invitation", required_argument, NULL, 'i' },
		{ "ns", required_argument, NULL, 'n' },
		{ "learner", no_argument, NULL, 'm' },
		{ NULL, 0, NULL, 0 },
	};
	static struct join_options options;
	struct init_ns ns;
	const char *invitation = NULL;
	const char *server = NULL;
	struct reason reason = { "" };
	int opt;

	while ((opt = tool_option(tool, long_options)) != -1) {
		if (opt == '?')
			return EXIT_USAGE;
		if (opt == 'i')
			invitation = optarg;
		else if (opt == 'n')
			server = optarg;
		else
			options.is_learner = true;
	}
	if (!tool_is_over(tool))
		return EXIT_USAGE;
	if (invitation == NULL)
		return tool_usage(tool,
		    "--invitation is missing: run 'e164ctl invite NAME' on a "
		    "member of the cluster to get one");
	if (invitation_parse(&options.invitation, invitation, &reason) != OK)
		return tool_usage(tool, "--invitation: %s", reason.text);
	if (server != NULL) {
		int code = ns_option_parse(tool, server,
		    &options.invitation.zone, &ns);
		if (code != EXIT_DONE)
			return code;
		options.server_name = ns.name;
		options.server = ns.address;
	}
	return join(tool, &options);
}

/*
 * The commands that manage the registrars of a cluster: `member ...`, `join`, `ns`,
 * `transfer-leadership`, `upgrade` and `recover`.
 */
#include "e164ctl/client/rest.h"
#include "e164ctl/client/soa_probe.h"
#include "e164ctl/output/ended_ports.h"
#include "e164ctl/output/progress.h"
#include "e164ctl/output/secret_output.h"
#include "e164ctl/output/table.h"

#include "base/sys/clock.h"
#include "base/sys/duration.h"
#include "crypto/crypto.h"
#include "net/resolver.h"
#include "replica/setup/init.h"
#include "replica/setup/join.h"
#include "replica/setup/recover.h"
#include "storage/state_dir.h"
#include "storage/state_owner.h"

#include <inttypes.h>
#include <stdbool.h>
#include <stdio.h>
#include <string.h>

enum { COMMIT_MS = 10000, POLL_MS = 50 };

int
run_invite(const struct tool *tool)
{
	json_t *reply = NULL;

	if (!tool_expect(tool, 1, 1, "the name of one registrar"))
		return EXIT_USAGE;
	if (!secret_output_protect())
		return EXIT_REFUSED;
	const int code = rest_json(tool, &reply, "POST", NULL,
	    json_pack("{ss,sb}", "name", tool->args[0], "learner", tool_flag(tool, "learner")),
	    "/v1/members");
	if (code != EXIT_DONE)
		return code;
	puts(rest_text(reply, "invitation"));
	json_decref(reply);
	fprintf(stderr,
	    "this invitation works once, within %d hours: run 'e164ctl join --invitation ...' "
	    "on the new registrar\n",
	    INVITATION_LIFETIME_H);
	return EXIT_DONE;
}

/* Wait until a quorum knows of the change in membership, so that it cannot be lost. */
static int
wait_committed(const struct tool *tool)
{
	const uint64_t until_ms = clock_mono_ms() + COMMIT_MS;

	for (; clock_mono_ms() < until_ms; duration_sleep(POLL_MS)) {
		json_t *status = NULL;
		const int code = rest_json(tool, &status, "GET", NULL, NULL, "/v1/status");
		const bool is_done = rest_flag(status, "membership_committed");
		json_decref(status);
		if (code != EXIT_DONE || is_done)
			return code;
	}
	fputs("e164ctl: the registrar is removed, but a quorum of the others has not confirmed it "
	      "yet; 'e164ctl member list' shows when they do\n",
	    stderr);
	return EXIT_NO_QUORUM;
}

int
run_remove(const struct tool *tool)
{
	json_t *reply = NULL;

	if (!tool_expect(tool, 1, 1, "the name of one registrar"))
		return EXIT_USAGE;
	const int code =
	    rest_json(tool, &reply, "DELETE", NULL, NULL, "/v1/members/%s", tool->args[0]);
	if (json_object_get(reply, "zone_error") != NULL)
		fprintf(stderr,
		    "e164ctl: the registrar is removed, but its NS and address records stay in the "
		    "zone; delete them with nsupdate: %s\n",
		    rest_text(reply, "zone_error"));
	if (json_object_get(reply, "roll_from") != NULL)
		fprintf(stderr,
		    "note: if the removed registrar had joined, it still has both keys of the "
		    "rollover that is under way: finish it as 'e164ctl dnssec status' says, and "
		    "then run 'e164ctl dnssec roll', which is possible at %s at the earliest\n",
		    rest_text(reply, "roll_from"));
	else if (rest_flag(reply, "dnssec"))
		fprintf(stderr,
		    "note: if the removed registrar had joined, it still has the zone's key: run "
		    "'e164ctl dnssec roll'\n");
	json_decref(reply);
	return code == EXIT_DONE ? wait_committed(tool) : code;
}

int
run_name_server(const struct tool *tool)
{
	const char *text = tool->args[0];
	const char *equals = tool->n_args == 1 ? strchr(text, '=') : NULL;

	if (equals == NULL || equals == text)
		return tool_usage(tool, "expected NAME=ADDRESS");
	const int code = rest_json(tool, NULL, "PUT", NULL,
	    json_pack("{ss%,ss}", "name", text, (size_t)(equals - text), "address", equals + 1),
	    "/v1/name-server");
	if (code == EXIT_DONE)
		fprintf(stderr, "the registrar is now the name server %.*s; tell the parent zone\n",
		    (int)(equals - text), text);
	return code;
}

int
run_fence(const struct tool *tool)
{
	if (!tool_expect(tool, 1, 1, "the name of one registrar"))
		return EXIT_USAGE;
	return rest_json(tool, NULL, tool_flag(tool, "undo") ? "DELETE" : "PUT", NULL, NULL,
	    "/v1/members/%s/fence", tool->args[0]);
}

int
run_transfer_leadership(const struct tool *tool)
{
	json_t *reply = NULL;

	if (!tool_expect(tool, 0, 1, ""))
		return EXIT_USAGE;
	const int code = rest_json(
	    tool, &reply, "PUT", NULL, json_pack("{ss*}", "name", tool->args[0]), "/v1/leader");
	if (code == EXIT_DONE)
		printf("%s is the leader\n", rest_text(reply, "name"));
	json_decref(reply);
	return code;
}

/* --- peers */

static const char *
peer_status(const json_t *peer)
{
	if (rest_flag(peer, "fenced"))
		return "fenced";
	if (rest_flag(peer, "leader"))
		return "leader";
	return rest_flag(peer, "connected") ? "up" : "down";
}

static void
print_peers(const struct tool *tool, const json_t *items)
{
	json_t *peer;
	size_t i;

	json_array_foreach(items, i, peer)
	{
		if (strcmp(rest_text(peer, "state"), "invited") != 0)
			json_object_set_new(peer, "status", json_string(peer_status(peer)));
		if (!rest_flag(peer, "current")) {
			json_object_del(peer, "slot_applied");
			json_object_del(peer, "lag");
		}
	}
	(table_wants_csv(tool) ? table_print_csv : table_print)(
	    "NAME=name,?ID=id,ROLE=state,ADDRESS=address,?VERSION=version,STATUS=status,"
	    "SLOT=slot_applied,LAG (slots)=lag",
	    items);
}

/* Tell the registrar the address of another registrar. @param text NAME=HOST:PORT. */
static int
locate_peer(const struct tool *tool, const char *text)
{
	struct reason reason = { "" };
	struct endpoint address;
	const char *equals = strchr(text, '=');

	if (equals == NULL || equals == text)
		return tool_usage(
		    tool, "'%.100s': expected NAME=HOST:PORT, such as r2=192.0.2.2:7300", text);
	if (endpoint_parse(&address, equals + 1, &reason) != OK)
		return tool_usage(tool, "%s", reason.text);
	return rest_json(tool, NULL, "PATCH", NULL, json_pack("{ss}", "address", equals + 1),
	    "/v1/members/%.*s", (int)(equals - text), text);
}

int
run_locate(const struct tool *tool)
{
	int code = EXIT_DONE;

	if (!tool_expect(tool, 1, SIZE_MAX, "NAME=HOST:PORT"))
		return EXIT_USAGE;
	for (size_t i = 0; i < tool->n_args && code == EXIT_DONE; i++)
		code = locate_peer(tool, tool->args[i]);
	return code;
}

int
run_peers(const struct tool *tool)
{
	json_t *reply = NULL;

	if (!tool_expect(tool, 0, 0, ""))
		return EXIT_USAGE;
	const int code = rest_json(tool, &reply, "GET", NULL, NULL, "/v1/members");
	if (code == EXIT_DONE && tool_flag(tool, "json"))
		rest_print(reply);
	else if (code == EXIT_DONE)
		print_peers(tool, json_object_get(reply, "items"));
	json_decref(reply);
	return code;
}

/* --- upgrade */

static void
print_upgrade(const json_t *reply, bool is_finalizing)
{
	const json_int_t version = json_integer_value(json_object_get(reply, "cluster_version"));

	if (!is_finalizing) {
		printf("cluster version %lld\n\n", version);
		table_print("NAME=name,ROLE=state,RELEASE=version,MIN VERSION=min_cluster_version,"
			    "MAX VERSION=max_cluster_version",
		    json_object_get(reply, "items"));
	} else if (rest_flag(reply, "changed")) {
		printf("the upgrade is finalized: the cluster version is %lld\n", version);
	} else {
		printf("nothing to finalize: the cluster version is %lld, and no connected "
		       "registrar supports a newer one\n",
		    version);
	}
}

int
run_upgrade(const struct tool *tool)
{
	const bool is_finalizing = tool_flag(tool, "finalize");
	json_t *reply = NULL;
	int code;

	if (!tool_expect(tool, 0, 0, ""))
		return EXIT_USAGE;
	if (is_finalizing)
		code = rest_json(tool, &reply, "POST", NULL, NULL, "/v1/upgrade/finalize");
	else
		code = rest_json(tool, &reply, "GET", NULL, NULL, "/v1/members");
	if (is_finalizing && code == EXIT_NO_QUORUM)
		fputs("e164ctl: the upgrade may still be finalized: keep the new release on all "
		      "registrars, and repeat this command\n",
		    stderr);
	if (code == EXIT_DONE && tool_flag(tool, "json"))
		rest_print(reply);
	else if (code == EXIT_DONE)
		print_upgrade(reply, is_finalizing);
	json_decref(reply);
	return code;
}

/* --- recover */

/* Check that there is a state directory, and that no process uses it. */
static enum status
check_state(const struct conf *conf, struct reason *reason)
{
	struct state_dir dir;

	enum status status = state_owner_claim(conf->state, reason);
	if (status == OK)
		status = state_dir_open(&dir, conf->state, conf->registrar, reason);
	if (status == OK)
		state_dir_close(&dir);
	if (status == ERR_LOCKED)
		reason_set(
		    reason, "%.300s is in use: stop e164d, then run this again", conf->state);
	return status;
}

/* Let the operator type the zone's name, as a sign that they have read the
 * warning. */
static int
confirm_zone(const struct tool *tool, struct dname *out)
{
	char line[NAME_TEXT_MAX + 2];

	fprintf(stderr,
	    "%s will leave its cluster and continue alone. All other registrars are removed,\n"
	    "and changes that only they have are lost. Clients must no longer reach them.\n"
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

	if (!tool_expect(tool, 0, 0, ""))
		return EXIT_USAGE;
	if (!tool_flag(tool, "as-only-member"))
		return tool_usage(tool,
		    "--as-only-member is required: it confirms that this registrar will "
		    "continue alone");
	enum status status = check_state(tool->conf, &reason);
	if (status != OK)
		return tool_fail(status, &reason);
	int code = confirm_zone(tool, &zone);
	if (code != EXIT_DONE)
		return code;
	struct known_serials known;
	soa_probe_secondaries(&known, tool->conf, &zone);
	status = recover_alone(tool->conf, &zone, &known, &done, &reason);
	if (done.lost.text[0] != '\0')
		fprintf(
		    stderr, "The store has replaced the corrupt journal: %s.\n", done.lost.text);
	if (status == OK)
		ended_ports_print(&done.ended);
	arena_fini(&done.ended.arena);
	if (status != OK)
		return tool_fail(status, &reason);
	fprintf(stderr,
	    "%s is a cluster of one now; other registrars removed: %u. Retained changes begin at "
	    "slot %" PRIu64 ".\n"
	    "A key that a lost change revoked or rotated works again with its old secret.\n"
	    "Check the keys and PINs before you let e164d serve others.\n"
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
	enum status status = state_owner_claim(tool->conf->state, &reason);
	if (status == OK)
		status = join_cluster(tool->conf, options, &reason);
	progress_clear(&join_view.progress);
	sec_wipe(&options->invitation, sizeof options->invitation);
	if (status != OK)
		return tool_fail(status, &reason);
	fprintf(stderr, "%s is a member of the cluster of %s; start e164d now\n",
	    tool->conf->registrar, zone);
	return EXIT_DONE;
}

int
run_join(const struct tool *tool)
{
	static struct join_options options;
	const char *invitation = tool_value(tool, "invitation");
	const char *server = tool_value(tool, "ns");
	struct reason reason = { "" };
	char line[INVITATION_TEXT] = "";
	struct init_ns ns;

	options.is_learner = tool_flag(tool, "learner");
	if (!tool_expect(tool, 0, 0, ""))
		return EXIT_USAGE;
	if (invitation == NULL)
		return tool_usage(tool,
		    "--invitation is missing: run 'e164ctl member invite NAME' on a member of "
		    "the cluster to get one");
	if (strcmp(invitation, "-") == 0 && fgets(line, sizeof line, stdin) != NULL) {
		line[strcspn(line, "\r\n")] = '\0';
		invitation = line;
	}
	const enum status parsed = invitation_parse(&options.invitation, invitation, &reason);
	sec_wipe(line, sizeof line);
	if (parsed == ERR_NEWER)
		return tool_fail(parsed, &reason);
	if (parsed != OK)
		return tool_usage(tool, "--invitation: %s", reason.text);
	if (server != NULL) {
		if (init_ns_parse(&ns, server, &options.invitation.zone, &reason) != OK)
			return tool_usage(tool, "--ns: %s", reason.text);
		options.server_name = ns.name;
		options.server = ns.address;
	}
	return join(tool, &options);
}

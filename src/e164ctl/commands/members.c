/*
 * The commands that manage the registrars of a cluster: `member ...`, `ns`,
 * `transfer-leadership` and `upgrade`.
 */
#include "e164ctl/client/rest.h"
#include "e164ctl/output/secret_output.h"
#include "e164ctl/output/table.h"

#include "base/sys/clock.h"
#include "base/sys/duration.h"
#include "model/registrar.h"
#include "net/resolver.h"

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
		if (is_done)
			return EXIT_DONE;
		if (code != EXIT_DONE)
			break;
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

/*
 * Lists the registrars (the servers of the cluster), invites and removes them, and finalizes an
 * upgrade. A request that changes a registrar is built from the present state of the cluster, and
 * has prerequisites that make the leader refuse it if that state has changed meanwhile. The secret
 * of an invitation is sent in one reply and is stored nowhere.
 */
#include "api/routes.h"

#include "api/operations/status.h"
#include "base/text.h"
#include "cluster/wire/join.h"
#include "crypto/crypto.h"
#include "dns/rdata.h"
#include "model/bootstrap.h"
#include "model/registrar.h"
#include "model/rollover_schedule.h"
#include "model/version.h"
#include "net/resolver.h"
#include "replica/service/service.h"
#include "storage/members.h"

#include <string.h>

/* Get the present state of the cluster, in the call's arena. */
static const struct engine_cluster *
read_cluster(struct http_call *call)
{
	struct engine_cluster *cluster = arena_alloc(&call->arena, sizeof *cluster);

	engine_thread_cluster(call->service->engine_thread, cluster);
	return cluster;
}

/* Find a registrar by name. If there is none, refuse the call and return NULL. */
static const struct registrar *
find_member(struct http_call *call, const struct engine_cluster *cluster, const char *name)
{
	const struct registrar *row = registrar_find(&cluster->members, name);

	if (row == NULL)
		http_refuse(call, 404, ERROR_CODE_NOT_FOUND, NULL,
		    "%.63s: the cluster has no registrar of that name", name);
	return row;
}

static bool
is_self(const struct http_call *call, const struct registrar *row)
{
	return strcmp(row->name, call->serving->conf->registrar) == 0;
}

static struct software
software_of(const struct http_call *call, const struct registrar *row)
{
	if (is_self(call, row))
		return software_own;
	return cluster_software(call->service->cluster, row->record.id);
}

static json_t *
describe_member(struct http_call *call, const struct registrar *row, const struct engine_peer *peer)
{
	struct cluster *cluster = call->service->cluster;
	const uint32_t id = row->record.id;
	const struct software software = software_of(call, row);
	const char *version = software.version;
	char text[ENDPOINT_TEXT];
	struct endpoint address = row->record.peer;

	/* The address at which we connect to the member may differ from the one in its record. */
	(void)cluster_address(cluster, id, &address);
	json_t *member = json_pack("{ss,sI,ss,ss*,so*,sb,sb,sb,sb,sI,sI}", "name", row->name, "id",
	    JSON_INT(id), "state", registrar_state_name(row->record.state), "address",
	    endpoint_is_set(&address) ? endpoint_format(text, &address) : NULL, "version",
	    version[0] != '\0' ? status_text_of(version) : NULL, "leader", peer->is_leader,
	    "connected", peer->is_connected, "fenced", cluster_is_fenced(cluster, id), "current",
	    peer->is_current, "slot_applied", JSON_INT(peer->applied_slot), "lag",
	    JSON_INT(peer->lag));
	if (software.range.max > 0) {
		json_object_set_new(
		    member, "min_cluster_version", json_integer(software.range.min));
		json_object_set_new(
		    member, "max_cluster_version", json_integer(software.range.max));
	}
	return member;
}

void
http_list_members(struct http_call *call)
{
	const struct engine_cluster *cluster = read_cluster(call);
	json_t *items = json_array();

	for (unsigned i = 0; i < cluster->members.n; i++)
		json_array_append_new(
		    items, describe_member(call, &cluster->members.rows[i], &cluster->peers[i]));
	http_reply(
	    call, 200, json_pack("{si,so}", "cluster_version", cluster->version, "items", items));
}

static void
reply_status(struct http_call *call, enum status status, const struct reason *reason)
{
	if (status == OK)
		http_reply(call, 204, NULL);
	else
		http_fail(call, status, reason);
}

/* --- connections and leadership */

void
http_locate_member(struct http_call *call)
{
	const struct registrar *row = find_member(call, read_cluster(call), call->args[0]);
	struct reason reason = { "" };
	struct endpoint address;
	const char *text = NULL;

	if (row == NULL || !http_unpack(call, "{ss}", "address", &text))
		return;
	if (endpoint_parse(&address, text, &reason) != OK) {
		http_fail(call, ERR_BAD_VALUE, &reason);
		return;
	}
	reason_set(&reason,
	    "%s: this registrar does not connect to that one; give names of other registrars that "
	    "have joined",
	    row->name);
	reply_status(
	    call, cluster_locate(call->service->cluster, row->record.id, &address), &reason);
}

static void
set_fence(struct http_call *call, bool is_fenced)
{
	const struct registrar *row = find_member(call, read_cluster(call), call->args[0]);
	struct reason reason = { "that is this registrar: run the command on the others" };

	if (row == NULL)
		return;
	enum status status = ERR_BAD_VALUE;
	if (!is_self(call, row))
		status = cluster_fence(call->service->cluster, row->record.id, is_fenced, &reason);
	reply_status(call, status, &reason);
}

void
http_fence_member(struct http_call *call)
{
	set_fence(call, true);
}

void
http_unfence_member(struct http_call *call)
{
	set_fence(call, false);
}

void
http_transfer_leadership(struct http_call *call)
{
	const struct engine_cluster *cluster = read_cluster(call);
	const struct registrar *row = NULL;
	char leader[REGISTRAR_NAME_MAX + 1];
	struct reason reason = { "" };
	const char *name = NULL;

	if (!http_unpack(call, "{s?s}", "name", &name) ||
	    (name != NULL && (row = find_member(call, cluster, name)) == NULL))
		return;
	const enum status status = cluster_transfer(
	    call->service, &cluster->members, row == NULL ? 0 : row->record.id, leader, &reason);
	if (status == OK)
		http_reply(call, 200, json_pack("{ss}", "name", leader));
	else
		http_fail(call, status, &reason);
}

/* --- changes of the membership */

/*
 * Build the request that changes the record of a registrar.
 * @param step describes the change. The caller sets its members `name`, `now` and `table`, and this
 * function adds `apex` and `before`.
 * @return false if the call has been refused.
 */
static bool
prepare_step(struct http_call *call, struct registrar_step step)
{
	struct submission *submission = http_change_create(call, CHANGE_INTERNAL);
	struct owner owner;
	struct node before;

	step.apex = &call->serving->apex;
	enum status status = registrar_owner(&owner, step.name);
	if (status == OK)
		status =
		    service_get(call->service, owner_blob(&owner), &submission->arena, &before);
	if (status == OK) {
		step.before = before.rrsets;
		status = registrar_request(&submission->arena, &submission->request, &step);
	}
	sec_random(&submission->request.id, HASH_LEN);
	return status == OK || http_fail(call, status, NULL);
}

/* Build and submit the request of prepare_step, and wait for the decision.
 * @return false if the call has been refused. */
static bool
take_step(struct http_call *call, struct registrar_step step)
{
	return prepare_step(call, step) && (http_submit(call) || http_change_refuse(call));
}

/*
 * Return the reason why a new registrar cannot be invited, or NULL if it can.
 * @param own this registrar, which the new one will contact.
 * @param is_learner true if the new registrar will not vote.
 */
static const char *
invite_error(const struct registrar_table *members, const struct registrar *own, const char *name,
    bool is_learner)
{
	const struct registrar *old = registrar_find(members, name);

	if (own == NULL || !endpoint_is_set(&own->record.peer))
		return "other registrars cannot reach this one: set listen.peer, restart, and try "
		       "again";
	/* A name that is only invited may be used again: the new invitation replaces the old
	 * one. */
	if (old != NULL && old->record.state != REGISTRAR_INVITED)
		return "a registrar of that name exists; remove it first, or choose another name";
	/* Each open invitation counts as a voter, except the one that the new invitation
	 * replaces. */
	unsigned n_voters = registrar_count(members, REGISTRAR_VOTER) +
	    registrar_count(members, REGISTRAR_JOINING) +
	    registrar_count(members, REGISTRAR_INVITED) - (old != NULL);
	if (!is_learner && n_voters >= REGISTRAR_VOTERS_MAX)
		return "a cluster has at most 20 voters, invitations included: remove a voter "
		       "or an unused invitation ('e164ctl member list' lists them), or invite "
		       "with --learner";
	return NULL;
}

void
http_invite_member(struct http_call *call)
{
	const struct engine_cluster *cluster = read_cluster(call);
	const struct registrar *own =
	    registrar_find(&cluster->members, call->serving->conf->registrar);
	struct registrar_record now = { .state = REGISTRAR_INVITED,
		.id = cluster->members.last_id + 1 };
	struct invitation invitation = { .version = cluster->version, .id = now.id };
	char text[INVITATION_TEXT];
	struct engine_status status;
	struct owner owner;
	const char *name = NULL;
	int is_learner = false;

	if (!http_unpack(call, "{ss,s?b}", "name", &name, "learner", &is_learner))
		return;
	const char *error = registrar_owner(&owner, name) != OK ?
	    "expected a name of 1 to 63 characters" :
	    invite_error(&cluster->members, own, name, is_learner);
	if (error != NULL) {
		http_refuse(call, 409, ERROR_CODE_MEMBERSHIP, NULL, "%s", error);
		return;
	}
	service_status(call->service, &status);
	memcpy(invitation.cluster, status.cluster, PEER_CLUSTER_LEN);
	invitation.key = own->record.key;
	invitation.address = own->record.peer;
	invitation.zone = status.apex;
	snprintf(invitation.name, sizeof invitation.name, "%s", name);
	sec_random(invitation.secret, sizeof invitation.secret);
	invitation_set_terms(&invitation,
	    (struct invitation_terms){
		.is_learner = is_learner, .is_closed = !http_is_registry_open(call) });
	hash_ops_sodium.blake2b(&now.key, invitation.secret, sizeof invitation.secret);
	if (take_step(call,
		(struct registrar_step){ .table = &cluster->members, .name = name, .now = &now }))
		http_reply(call, 201,
		    json_pack("{ss}", "invitation", invitation_format(text, &invitation)));
	sec_wipe(text, sizeof text);
	sec_wipe(&invitation, sizeof invitation);
}

/* Read the name and address of a name server from the body.
 * @return false if the call has been refused. */
static bool
read_server(struct http_call *call, struct bootstrap_server *out)
{
	struct reason reason = { "" };
	struct net_address address;
	const char *name = NULL;
	const char *text = NULL;

	if (!http_unpack(call, "{ss,ss}", "name", &name, "address", &text))
		return false;
	if (dname_parse(&out->name, name, strlen(name), &call->serving->apex) != OK ||
	    (!net_address_parse_host(&address, text, strlen(text)) &&
		net_address_parse(&address, text, &reason) != OK) ||
	    !registrar_address_is_specified(&address) ||
	    registrar_address_pack(&out->address, &address) != OK)
		return http_refuse(call, 422, ERROR_CODE_INVALID_VALUE, NULL,
		    "expected a name, and an address that others can reach");
	out->address.port = 0;
	return bootstrap_check_server(&call->serving->apex, out, &reason) == OK ||
	    http_fail(call, ERR_BAD_VALUE, &reason);
}

void
http_set_name_server(struct http_call *call)
{
	const struct engine_cluster *cluster = read_cluster(call);
	const struct registrar *own = find_member(call, cluster, call->serving->conf->registrar);
	struct bootstrap_server server;

	if (own == NULL || !read_server(call, &server))
		return;
	struct registrar_record now = own->record;
	now.server_name = server.name;
	now.server = server.address;
	if (take_step(call,
		(struct registrar_step){
		    .table = &cluster->members, .name = own->name, .now = &now }))
		http_reply(call, 204, NULL);
}

/* Tell the client what remains to be done after a removal, such as rolling the DNSSEC key.
 * @param zone_error why the registrar's name server records were left in the zone, or NULL. */
static void
reply_removed(struct http_call *call, const char *zone_error)
{
	struct engine_dnssec dnssec;
	const struct signing *signing = &dnssec.signing;
	char text[TIME_TEXT];
	const char *roll_from = NULL;

	service_dnssec(call->service, &dnssec);
	const bool must_roll = signing->n_keys > 0 && !signing->is_going_insecure;
	if (must_roll && signing->n_keys == 2)
		roll_from = time_format(
		    text, (uint64_t)rollover_earliest_end(signing) * SIGNING_TICK_S * 1000);
	http_reply(call, 200,
	    json_pack("{sb,ss*,so*}", "dnssec", must_roll, "roll_from", roll_from, "zone_error",
		zone_error != NULL ? status_text_of(zone_error) : NULL));
}

/* A stolen registrar must be removable even if the rules refuse to delete its name server
 * records. So if the first request is refused, a second one removes the registrar but leaves
 * those records. */
void
http_remove_member(struct http_call *call)
{
	const struct engine_cluster *cluster = read_cluster(call);

	/* If this registrar is cut off, it may not have heard that the member was invited. It must
	 * not then claim that there is no such member. */
	if (registrar_find(&cluster->members, call->args[0]) == NULL && !status_check_ready(call))
		return;
	const struct registrar *row = find_member(call, cluster, call->args[0]);
	if (row == NULL)
		return;
	struct registrar_record now = row->record;
	now.state = REGISTRAR_REMOVED;
	struct registrar_step step = { .table = &cluster->members, .name = row->name, .now = &now };
	if (!prepare_step(call, step))
		return;
	step.is_record_only = !http_submit(call);
	const struct reason why = call->change->submission.outcome.reason;
	if (call->change->submission.status != OK)
		http_change_refuse(call);
	else if (!step.is_record_only || take_step(call, step))
		reply_removed(call, step.is_record_only ? why.text : NULL);
}

/* --- upgrades */

/* Whether there is no upgrade to finalize: neither this registrar nor any connected one supports a
 * higher cluster version (model/version.h) than the one in use. */
static bool
is_finalized(const struct http_call *call, const struct engine_cluster *cluster)
{
	for (unsigned i = 0; i < cluster->members.n; i++) {
		if (software_of(call, &cluster->members.rows[i]).range.max > cluster->version)
			return false;
	}
	return true;
}

void
http_finalize_upgrade(struct http_call *call)
{
	const struct engine_cluster *cluster = read_cluster(call);

	if (is_finalized(call, cluster)) {
		http_reply(call, 200,
		    json_pack("{si,sb}", "cluster_version", cluster->version, "changed", false));
		return;
	}
	const uint8_t version = (uint8_t)(cluster->version + 1);
	http_change_create(call, CHANGE_INTERNAL);
	http_change_delete(call, version_owner, TYPE_CLUSTER_VERSION);
	http_change_add(call, SECTION_UPDATE, version_change(&call->arena, version));
	http_submit(call);
	http_change_reply(
	    call, 200, json_pack("{si,sb}", "cluster_version", version, "changed", true));
}

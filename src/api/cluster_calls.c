/*
 * Lists the registrars of the cluster, invites and removes them. A request is
 * made from the present state of the cluster. Its prerequisites make the leader
 * refuse it if that state has changed meanwhile. The secret of an invitation is
 * sent in one reply and is stored nowhere.
 */
#include "api/cluster_calls.h"

#include "api/dnssec_calls.h"
#include "api/internal.h"
#include "base/xalloc.h"
#include "cluster/wire/join.h"
#include "crypto/crypto.h"
#include "model/bootstrap.h"
#include "model/registrar.h"
#include "storage/members.h"

#include <stdlib.h>
#include <string.h>

/* Get the present state of the cluster. The caller frees it. */
static struct engine_cluster *
read_cluster(const struct session *session)
{
	struct service *service = session->control->service;
	struct engine_cluster *cluster = xcalloc(1, sizeof *cluster);

	engine_thread_cluster(service->engine_thread, cluster);
	return cluster;
}

/* Add the version that a registrar runs, if it is known. */
static void
set_version(struct json_message *item, struct service *service,
    const struct registrar *row, const char *self)
{
	if (strcmp(row->name, self) == 0) {
		message_set_text(item, "version", PACKAGE_VERSION);
		return;
	}
	const struct software software = cluster_software(service->cluster,
	    row->record.id);
	if (software.version[0] != '\0')
		message_set_text(item, "version", software.version);
}

void
call_peers(struct session *session, const struct json_message *message)
{
	struct service *service = session->control->service;
	struct engine_cluster *cluster = read_cluster(session);
	struct json_message *out = message_create();

	(void)message;
	message_set_list(out, "peers");
	for (unsigned i = 0; i < cluster->members.n; i++) {
		const struct registrar *row = &cluster->members.rows[i];
		const struct engine_peer *peer = &cluster->peers[i];
		struct json_message *item = message_append(out, "peers");
		message_set_text(item, "name", row->name);
		message_set_number(item, "id", row->record.id);
		message_set_text(item, "state",
		    registrar_state_name(row->record.state));
		if (row->record.peer.len > 0) {
			struct net_address address;
			char text[NET_ADDRESS_TEXT];
			registrar_address_unpack(&address, &row->record.peer);
			/* another registrar may have moved since */
			(void)cluster_address(service->cluster, row->record.id,
			    &address);
			message_set_text(item, "address",
			    net_address_format(text, sizeof text, &address));
		}
		set_version(item, service, row,
		    session->control->conf->registrar);
		message_set_flag(item, "leader", peer->is_leader);
		message_set_flag(item, "connected", peer->is_connected);
		message_set_flag(item, "fenced",

		    cluster_is_fenced(service->cluster, row->record.id));
		message_set_flag(item, "current", peer->is_current);
		message_set_number(item, "slot_applied", peer->applied_slot);
		message_set_number(item, "lag", peer->lag);
	}
	session_reply(session, FRAME_REPLY, out);
	message_destroy(out);
	free(cluster);
}

void
call_locate(struct session *session, const struct json_message *message)
{
	struct service *service = session->control->service;
	const char *name = message_text(message, "name");
	const char *text = message_text(message, "address");
	struct engine_cluster *cluster = read_cluster(session);
	struct net_address address;
	struct reason reason = { "" };

	const struct registrar *row = name == NULL ?
	    NULL :
	    registrar_find(&cluster->members, name);
	if (text == NULL || net_address_parse(&address, text, &reason) != OK) {
		session_refuse(session, ERR_BAD_VALUE,
		    text == NULL ? "expected an address" : reason.text);
	} else if (row == NULL) {
		session_refuse(session, ERR_NOT_FOUND,
		    "the cluster has no registrar of that name");
	} else if (cluster_locate(service->cluster, row->record.id, &address) !=
	    OK) {
		session_refuse(session, ERR_NOT_FOUND,
		    "this registrar does not connect to that one; give names "
		    "of other registrars that have joined");
	} else {
		struct json_message *out = message_create();
		session_reply(session, FRAME_REPLY, out);
		message_destroy(out);
	}
	free(cluster);
}

void
call_fence(struct session *session, const struct json_message *message)
{
	struct service *service = session->control->service;
	const char *name = message_text(message, "name");
	struct engine_cluster *cluster = read_cluster(session);
	struct reason reason = { "" };

	const struct registrar *row = name == NULL ?
	    NULL :
	    registrar_find(&cluster->members, name);
	if (row == NULL) {
		session_refuse(session, ERR_NOT_FOUND,
		    "the cluster has no registrar of that name");
	} else if (strcmp(name, session->control->conf->registrar) == 0) {
		session_refuse(session, ERR_BAD_VALUE,
		    "that is this registrar: run the command on the others");
	} else {
		enum status status = cluster_fence(service->cluster,
		    row->record.id, !message_flag(message, "undo"), &reason);
		struct json_message *out = message_create();
		if (status != OK)
			message_set_error(out, status, reason.text);
		session_reply(session, FRAME_REPLY, out);
		message_destroy(out);
	}
	free(cluster);
}

void
call_transfer_leadership(struct session *session,
    const struct json_message *message)
{
	const char *name = message_text(message, "name");
	struct engine_cluster *cluster = read_cluster(session);
	struct json_message *out = message_create();
	char leader[REGISTRAR_NAME_MAX + 1];
	struct reason reason = { "the cluster has no registrar of that name" };
	enum status status = ERR_NOT_FOUND;

	const struct registrar *row = name == NULL ?
	    NULL :
	    registrar_find(&cluster->members, name);
	if (name == NULL || row != NULL)
		status = cluster_transfer(session->control->service,
		    &cluster->members, row == NULL ? 0 : row->record.id, leader,
		    &reason);
	if (status == OK)
		message_set_text(out, "leader", leader);
	else
		message_set_error(out, status, reason.text);
	session_reply(session, FRAME_REPLY, out);
	message_destroy(out);
	free(cluster);
}

/*
 * Change the record of a registrar.
 * @param now its new record. @param is_record_only see struct registrar_step.
 * @param out gets the result, as for session_decide.
 * @return true if the change was made.
 */
static bool
change_registrar(struct session *session, const struct engine_cluster *cluster,
    const char *name, const struct registrar_record *now, bool is_record_only,
    struct json_message *out)
{
	struct service *service = session->control->service;
	struct pending *pending = pending_create();
	struct arena *arena = &pending->submission.arena;
	struct engine_status status_now;
	struct owner owner;
	struct node before;

	service_status(service, &status_now);
	struct registrar_step step = { .apex = &status_now.apex,
		.table = &cluster->members,
		.name = name,
		.now = now,
		.is_record_only = is_record_only };
	enum status status = registrar_owner(&owner, name);
	if (status == OK)
		status = service_get(service, owner_blob(&owner), arena,
		    &before);
	if (status == OK) {
		step.before = before.rrsets;
		status = registrar_request(arena, &pending->submission.request,
		    &step);
	}
	sec_random(&pending->submission.request.id, HASH_LEN);
	if (status != OK)
		message_set_error(out, status, status_text(status));
	bool is_made = status == OK && session_decide(session, pending, out);
	pending_destroy(pending);
	return is_made;
}

/* --- invite */

/*
 * Reason to refuse an invitation, or NULL.
 * @param own this registrar, which the new one will contact.
 * @param is_learner the new one will not vote.
 */
static const char *
invite_error(const struct registrar_table *members, const struct registrar *own,
    const char *name, bool is_learner)
{
	const struct registrar *old = registrar_find(members, name);

	if (own == NULL || own->record.peer.len == 0)
		return "other registrars cannot reach this one: set "
		       "listen.peer, restart, and try again";
	/* a new invitation replaces one that was lost or not used */
	if (old != NULL && old->record.state != REGISTRAR_INVITED)
		return "a registrar of that name exists; remove it first, or "
		       "choose another name";
	/* any other open invitation may still become a voter */
	unsigned n_voters = registrar_count(members, REGISTRAR_VOTER) +
	    registrar_count(members, REGISTRAR_JOINING) +
	    registrar_count(members, REGISTRAR_INVITED) - (old != NULL);
	if (!is_learner && n_voters >= REGISTRAR_VOTERS_MAX)
		return "a cluster has at most 20 voters, open invitations "
		       "included: remove a voter or an unused invitation "
		       "('e164ctl peers' lists them), or invite and join with "
		       "--learner";
	return NULL;
}

void
call_invite(struct session *session, const struct json_message *message)
{
	struct service *service = session->control->service;
	const char *name = message_text(message, "name");
	struct engine_cluster *cluster = read_cluster(session);
	struct registrar_record now = { .state = REGISTRAR_INVITED,
		.id = cluster->members.last_id + 1 };
	struct invitation invitation = { .id = now.id };
	struct json_message *out = message_create();
	char text[INVITATION_TEXT];
	struct engine_status status;
	struct owner owner;

	const struct registrar *own = registrar_find(&cluster->members,
	    session->control->conf->registrar);
	const char *error = name == NULL ||
		registrar_owner(&owner, name) != OK ?
	    "expected a name of 1 to 63 characters" :
	    invite_error(&cluster->members, own, name,
		message_flag(message, "learner"));
	if (error != NULL) {
		message_set_error(out, ERR_BAD_VALUE, error);
	} else {
		service_status(service, &status);
		memcpy(invitation.cluster, status.cluster, PEER_CLUSTER_LEN);
		invitation.key = own->record.key;
		invitation.address = own->record.peer;
		invitation.zone = status.apex;
		snprintf(invitation.name, sizeof invitation.name, "%s", name);
		sec_random(invitation.secret, sizeof invitation.secret);
		hash_ops_sodium.blake2b(&now.key, invitation.secret,
		    sizeof invitation.secret);
		if (change_registrar(session, cluster, name, &now, false, out))
			message_set_text(out, "invitation",
			    invitation_format(text, &invitation));
	}
	session_reply(session, FRAME_REPLY, out);
	message_destroy(out);
	sec_wipe(text, sizeof text);
	sec_wipe(&invitation, sizeof invitation);
	free(cluster);
}

/* --- name server */

static enum status
read_server(struct bootstrap_server *out, const struct session *session,
    const struct json_message *message, struct reason *reason)
{
	struct service *service = session->control->service;
	const char *name = message_text(message, "name");
	const char *text = message_text(message, "address");
	struct engine_status now;
	struct net_address address;

	service_status(service, &now);
	if (name == NULL || text == NULL ||
	    dname_parse(&out->name, name, strlen(name), &now.apex) != OK ||
	    net_address_parse(&address, text, reason) != OK ||
	    !registrar_address_is_specified(&address) ||
	    registrar_address_pack(&out->address, &address) != OK) {
		reason_set(reason,
		    "expected a name, and an address that others can reach");
		return ERR_BAD_VALUE;
	}
	out->address.port = 0;
	return bootstrap_check_server(&now.apex, out, reason);
}

void
call_name_server(struct session *session, const struct json_message *message)
{
	struct engine_cluster *cluster = read_cluster(session);
	const struct registrar *own = registrar_find(&cluster->members,
	    session->control->conf->registrar);
	struct bootstrap_server server;
	struct reason reason = { "" };

	if (own == NULL) {
		session_refuse(session, ERR_REFUSED,
		    "this registrar is not in the cluster");
	} else if (read_server(&server, session, message, &reason) != OK) {
		session_refuse(session, ERR_BAD_VALUE, reason.text);
	} else {
		struct registrar_record now = own->record;
		now.server_name = server.name;
		now.server = server.address;
		struct json_message *out = message_create();
		(void)change_registrar(session, cluster, own->name, &now, false,
		    out);
		session_reply(session, FRAME_REPLY, out);
		message_destroy(out);
	}
	free(cluster);
}

/* --- remove */

/* Whether the judge has refused the request. */
static bool
is_refused(const struct json_message *out)
{
	uint64_t status = 0;

	return message_number(out, "status", &status) &&
	    status == (uint64_t) - (int)ERR_REFUSED;
}

void
call_remove(struct session *session, const struct json_message *message)
{
	const char *name = message_text(message, "name");
	struct engine_cluster *cluster = read_cluster(session);
	const struct registrar *row = name == NULL ?
	    NULL :
	    registrar_find(&cluster->members, name);

	if (row == NULL) {
		session_refuse(session, ERR_NOT_FOUND,
		    "the cluster has no registrar of that name");
	} else {
		struct registrar_record now = row->record;
		now.state = REGISTRAR_REMOVED;
		struct json_message *out = message_create();
		if (!change_registrar(session, cluster, row->name, &now, false,
			out) &&
		    is_refused(out)) {
			struct json_message *first = out;
			out = message_create();
			if (change_registrar(session, cluster, row->name, &now,
				true, out))
				message_set_text(out, "zone_error",
				    message_text(first, "error"));
			message_destroy(first);
		}
		dnssec_set_stats(out, session->control->service);
		session_reply(session, FRAME_REPLY, out);
		message_destroy(out);
	}
	free(cluster);
}

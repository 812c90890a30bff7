/*
 * Renews the cluster's secrets (model/secrets.h), which encrypt ("seal") the stored keys and go
 * into the hashes of PINs. Each renewal adds a new version of the secrets.
 *
 * The first request gives the new secrets to all members of the cluster at once. Later requests
 * seal the TSIG and DNSSEC keys again with those secrets. Every member can still decrypt what older
 * versions sealed, so an interrupted renewal breaks nothing, and the next renewal completes the
 * work.
 *
 * Each function here that returns bool returns false if it has refused the call.
 */
#include "api/routes.h"
#include "crypto/crypto.h"
#include "crypto/renewal.h"
#include "model/key.h"
#include "model/signing.h"
#include "replica/service/service.h"

#include <string.h>

enum { KEYS_PER_REQUEST = 1000 }; /* the most keys that one request seals again */

struct renewal {
	struct http_call *call;
	struct service *service;
	const struct cluster_secrets *known;
	uint32_t version;
	json_t *registrars; /* the names of the members that get the new secrets */
	uint64_t n_keys;    /* how many keys have been sealed again */
};

/* Submit the call's request, and wait for the decision. */
static bool
decide(struct http_call *call)
{
	call->change->is_bulk = true;
	return http_submit(call) || http_change_refuse(call);
}

/* Add one copy of the new seal key to the request for each member, encrypted to that member's
 * wrapping key. Skip a registrar that is only invited: it has no wrapping key yet, and gets its
 * copy when it joins. */
static bool
put_wrapped_keys(struct renewal *renewal, const struct registrar_table *members,
    const struct cluster_secrets *fresh)
{
	struct submission *submission = &renewal->call->change->submission;
	uint8_t wrapped[WRAPPED_KEY_LEN];

	for (unsigned i = 0; i < members->n; i++) {
		const struct registrar *row = &members->rows[i];
		if (row->record.state == REGISTRAR_INVITED)
			continue;
		if (!renewal_wrap(wrapped, fresh, row->record.wrapping_key))
			return http_refuse(renewal->call, 409, ERROR_CODE_FAILED, NULL,
			    "registrar %s has no usable key: remove it first", row->name);
		secrets_put_wrapped_key(
		    &submission->arena, &submission->request, row->name, wrapped);
		json_array_append_new(renewal->registrars, json_string(row->name));
	}
	return true;
}

/*
 * Check that this registrar still has the private key with which it joined. Without that key, it
 * cannot decrypt renewed versions of the secrets, and would omit them from the new list of
 * versions. The PINs that were hashed with those versions could then never be verified again.
 */
static bool
check_own_key(struct renewal *renewal, const struct registrar_table *members)
{
	const struct engine *engine = renewal->service->engine;
	const struct registrar *own = registrar_by_id(members, engine_identity(engine)->id);

	if (own != NULL &&
	    memcmp(own->record.wrapping_key, engine_wrapping_key(engine), WRAPPING_KEY_LEN) == 0)
		return true;
	return http_refuse(renewal->call, 409, ERROR_CODE_FAILED, NULL,
	    "tls.pem is not the file with which this registrar joined: stop e164d, put that file "
	    "back, and start e164d; or replace the registrar");
}

static bool
distribute_secrets(struct renewal *renewal)
{
	struct submission *submission = http_change_create(renewal->call, CHANGE_INTERNAL);
	struct arena *arena = &submission->arena;
	struct engine_cluster *cluster = arena_alloc(arena, sizeof *cluster);
	struct secrets_record record;
	struct cluster_secrets fresh;
	struct node node;

	enum status status = service_get(renewal->service, secrets_owner, arena, &node);
	if (status == OK && !secrets_read(&record, node.rrsets))
		status = ERR_CORRUPT;
	if (status != OK)
		return http_fail(renewal->call, status, NULL);
	engine_thread_cluster(renewal->service->engine_thread, cluster);
	if (!check_own_key(renewal, &cluster->members))
		return false;
	secrets_generate(&fresh);
	fresh.version = ++record.version;
	record.members_slot = cluster->members.slot;
	record.list = renewal_list(arena, renewal->known, &fresh);
	secrets_put_record(arena, &submission->request, &record);
	bool is_made = put_wrapped_keys(renewal, &cluster->members, &fresh);
	sec_wipe(&fresh, sizeof fresh);
	renewal->version = record.version;
	if (!is_made || !decide(renewal->call))
		return false;
	return secrets_find(renewal->known, record.version) != NULL ||
	    http_refuse(renewal->call, 500, ERROR_CODE_FAILED, NULL,
		"this registrar cannot read the new secrets: see 'e164ctl explain "
		"secrets-unreadable'");
}

/* If a TSIG key was sealed with an older version of the secrets, add changes to the request that
 * seal it with the newest.
 * @return OK; ERR_CLOSED if the request is now full; or an error of key_replace_request. */
static enum status
on_key(void *arg, struct blob owner, const struct node *node)
{
	struct renewal *renewal = arg;
	struct submission *submission = &renewal->call->change->submission;
	uint8_t sealed[KEY_SEALED_MAX];
	struct key_record key;
	struct request replacement;
	struct dname name;

	if (!key_name(&name, owner) || key_read(&key, node->rrsets) != OK ||
	    !secret_reseal(sealed, key.sealed, renewal->known))
		return OK;
	key.sealed.data = sealed;
	enum status status =
	    key_replace_request(&submission->arena, &replacement, &name, &key, node->rrsets);
	if (status != OK)
		return status;
	http_change_add(renewal->call, SECTION_PREREQ, replacement.prereqs[0]);
	http_change_add(renewal->call, SECTION_UPDATE, replacement.changes[0]);
	http_change_add(renewal->call, SECTION_UPDATE, replacement.changes[1]);
	return submission->request.n_prereqs < KEYS_PER_REQUEST ? OK : ERR_CLOSED;
}

static bool
reseal_tsig_keys(struct renewal *renewal)
{
	enum status status = ERR_CLOSED;
	struct reason reason = { "" };

	while (status == ERR_CLOSED) {
		struct request *request =
		    &http_change_create(renewal->call, CHANGE_INTERNAL)->request;
		status = service_walk(renewal->service, key_subtree(), on_key, renewal, &reason);
		if (status != OK && request->n_prereqs < KEYS_PER_REQUEST)
			return http_fail(renewal->call, status, NULL);
		if (request->n_prereqs == 0)
			break;
		renewal->n_keys += request->n_prereqs;
		if (!decide(renewal->call))
			return false;
	}
	return true;
}

static bool
reseal_dnssec_keys(struct renewal *renewal)
{
	struct engine_dnssec now;

	service_dnssec(renewal->service, &now);
	for (unsigned i = 0; i < now.signing.n_keys; i++) {
		const struct signing_key *key = &now.signing.keys[i];
		struct signing_command command = { .verb = SIGNING_RESEAL, .key = *key };
		if (!secret_reseal(command.key.sealed,
			(struct blob){ key->sealed, sizeof key->sealed }, renewal->known))
			continue;
		struct submission *submission = http_change_create(renewal->call, CHANGE_INTERNAL);
		signing_request(&submission->arena, &submission->request, &command);
		renewal->n_keys++;
		if (!decide(renewal->call))
			return false;
	}
	return true;
}

void
http_renew_secrets(struct http_call *call)
{
	struct renewal renewal = { .call = call,
		.service = call->service,
		.known = call->serving->secrets,
		.registrars = json_array() };

	if (distribute_secrets(&renewal) && reseal_tsig_keys(&renewal) &&
	    reseal_dnssec_keys(&renewal))
		http_reply(call, 200,
		    json_pack("{sI,sO,sI}", "version", (json_int_t)renewal.version, "registrars",
			renewal.registrars, "keys", (json_int_t)renewal.n_keys));
	json_decref(renewal.registrars);
}

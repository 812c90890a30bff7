/*
 * One slot gives all members the new secrets. Later slots seal the keys again.
 * Every registrar still opens what older versions sealed, so a renewal that is
 * interrupted breaks nothing, and the next one completes the work.
 */
#include "api/secrets_call.h"

#include "api/internal.h"
#include "base/xalloc.h"
#include "crypto/crypto.h"
#include "crypto/renewal.h"
#include "model/key.h"
#include "model/signing.h"

#include <stdlib.h>
#include <string.h>

enum { KEYS_AT_ONCE = 1000 }; /* in one request */

struct renewal {
	struct session *session;
	struct service *service;
	const struct cluster_secrets *known;
	struct json_message *out;
	struct pending *pending; /* the next request */
	struct request_rr prereqs[KEYS_AT_ONCE];
	struct request_rr changes[2 * KEYS_AT_ONCE];
	uint64_t n_keys; /* sealed again */
};

/* Put an error into the reply. @return false. */
static bool
fail(struct renewal *renewal, enum status status, const char *text)
{
	message_set_error(renewal->out, status, text);
	return false;
}

/* Have the request decided, and begin the next one. @return false: the reply
 * has an error. So it is for all steps below. */
static bool
decide(struct renewal *renewal)
{
	struct request *request = &renewal->pending->submission.request;

	sec_random(&request->id, sizeof request->id);
	bool is_done = session_decide(renewal->session, renewal->pending,
	    renewal->out);
	pending_destroy(renewal->pending);
	renewal->pending = pending_create();
	return is_done;
}

/* An invited registrar has no key yet. It gets its wrapped key when it
 * joins. */
static bool
put_wrapped_keys(struct renewal *renewal, const struct registrar_table *members,
    const struct cluster_secrets *fresh)
{
	struct submission *submission = &renewal->pending->submission;
	uint8_t wrapped[WRAPPED_KEY_LEN];
	struct reason reason;

	for (unsigned i = 0; i < members->n; i++) {
		const struct registrar *row = &members->rows[i];
		if (row->record.state == REGISTRAR_INVITED)
			continue;
		if (!renewal_wrap(wrapped, fresh, row->record.wrapping_key)) {
			reason_set(&reason,
			    "registrar %s has no usable key: remove it first",
			    row->name);
			return fail(renewal, ERR_REFUSED, reason.text);
		}
		secrets_put_wrapped_key(&submission->arena,
		    &submission->request, row->name, wrapped);
		message_append_text(renewal->out, "registrars", row->name);
	}
	return true;
}

/* A registrar that cannot open its wrapped keys would leave the versions that
 * it lacks out of the list, and the PINs with those peppers would be lost. */
static bool
check_own_key(struct renewal *renewal, const struct registrar_table *members)
{
	const struct engine *engine = renewal->service->engine;
	const struct registrar *own = registrar_by_id(members,
	    engine_identity(engine)->id);

	if (own != NULL &&
	    memcmp(own->record.wrapping_key, engine_wrapping_key(engine),
		WRAPPING_KEY_LEN) == 0)
		return true;
	return fail(renewal, ERR_REFUSED,
	    "tls.pem is not the file with which this registrar joined: "
	    "put that file back, or replace the registrar");
}

static bool
hand_out(struct renewal *renewal)
{
	struct submission *submission = &renewal->pending->submission;
	struct arena *arena = &submission->arena;
	struct engine_cluster *cluster = arena_alloc(arena, sizeof *cluster);
	struct secrets_record record;
	struct cluster_secrets fresh;
	struct node node;

	enum status status = service_get(renewal->service, secrets_owner, arena,
	    &node);
	if (status == OK && !secrets_read(&record, node.rrsets))
		status = ERR_CORRUPT;
	if (status != OK)
		return fail(renewal, status, status_text(status));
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
	message_set_number(renewal->out, "version", record.version);
	if (!is_made || !decide(renewal))
		return false;
	return secrets_find(renewal->known, record.version) != NULL ||
	    fail(renewal, ERR_CORRUPT,
		"this registrar cannot read the new secrets: see 'e164ctl "
		"explain secrets-unreadable'");
}

/* Add a key to the request, if older secrets sealed it.
 * @return OK; ERR_CLOSED: the request is full. */
static enum status
on_key(void *arg, struct blob owner, const struct node *node)
{
	struct renewal *renewal = arg;
	struct submission *submission = &renewal->pending->submission;
	struct request *request = &submission->request;
	uint8_t sealed[KEY_SEALED_MAX];
	struct key_record key;
	struct request one;
	struct dname name;

	if (!key_name(&name, owner) || key_read(&key, node->rrsets) != OK ||
	    !secret_reseal(sealed, key.sealed, renewal->known))
		return OK;
	key.sealed.data = sealed;
	enum status status = key_replace_request(&submission->arena, &one,
	    &name, &key, node->rrsets);
	if (status != OK)
		return status;
	renewal->prereqs[request->n_prereqs++] = one.prereqs[0];
	renewal->changes[request->n_changes++] = one.changes[0];
	renewal->changes[request->n_changes++] = one.changes[1];
	return request->n_prereqs < KEYS_AT_ONCE ? OK : ERR_CLOSED;
}

static bool
reseal_tsig_keys(struct renewal *renewal)
{
	enum status status = ERR_CLOSED;
	struct reason reason = { "" };

	while (status == ERR_CLOSED) {
		struct request *request = &renewal->pending->submission.request;
		status = service_walk(renewal->service, key_subtree(), on_key,
		    renewal, &reason);
		if (status != OK && request->n_prereqs < KEYS_AT_ONCE)
			return fail(renewal, status, status_text(status));
		if (request->n_prereqs == 0)
			break;
		request->prereqs = renewal->prereqs;
		request->changes = renewal->changes;
		renewal->n_keys += request->n_prereqs;
		if (!decide(renewal))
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
		struct submission *submission = &renewal->pending->submission;
		const struct signing_key *key = &now.signing.keys[i];
		struct signing_command order = { .verb = SIGNING_RESEAL,
			.key = *key };
		if (!secret_reseal(order.key.sealed,
			(struct blob){ key->sealed, sizeof key->sealed },
			renewal->known))
			continue;
		signing_request(&submission->arena, &submission->request,
		    &order);
		renewal->n_keys++;
		if (!decide(renewal))
			return false;
	}
	return true;
}

void
call_secrets_renew(struct session *session, const struct json_message *message)
{
	struct renewal *renewal = xcalloc(1, sizeof *renewal);
	struct reason reason;

	(void)message;
	renewal->session = session;
	renewal->service = session->control->service;
	renewal->known = engine_secrets(renewal->service->engine);
	renewal->out = message_create();
	renewal->pending = pending_create();
	if (hand_out(renewal) &&
	    !(reseal_tsig_keys(renewal) && reseal_dnssec_keys(renewal))) {
		reason_set(&reason,
		    "the secrets are new, but not all keys are sealed with "
		    "them: %.300s; run the command again",
		    message_text(renewal->out, "error"));
		message_set_text(renewal->out, "error", reason.text);
	}
	message_set_number(renewal->out, "keys", renewal->n_keys);
	session_reply(session, FRAME_REPLY, renewal->out);
	pending_destroy(renewal->pending);
	message_destroy(renewal->out);
	free(renewal);
}

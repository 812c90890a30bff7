/*
 * Admits a new registrar that presents an invitation. An invitation is bound to the first TLS key
 * that uses it, and a registrar with that key may retry until it has received the snapshot. Runs on
 * the stream's thread.
 */
#include "replica/service/cluster_internal.h"

#include "cluster/wire/join.h"
#include "crypto/crypto.h"
#include "crypto/renewal.h"
#include "model/registrar.h"

#include <string.h>

/* --- checks */

/* The current membership, and the records of the joining registrar. */
struct present_state {
	struct registrar_table table;
	const struct registrar *row; /* the joining registrar's row in `table`, or NULL */
	struct node node;            /* the records at that registrar's name */
};

static enum status
read_state(
    struct service *service, struct present_state *now, const char *name, struct arena *arena)
{
	struct engine_cluster *cluster = arena_alloc(arena, sizeof *cluster);
	struct owner owner;

	engine_thread_cluster(service->engine_thread, cluster);
	now->table = cluster->members;
	now->row = registrar_find(&now->table, name);
	enum status status = registrar_owner(&owner, name);
	if (status != OK)
		return status;
	return service_get(service, owner_blob(&owner), arena, &now->node);
}

/* Whether the registrar was already admitted, and is retrying because the answer or the snapshot
 * was lost. If so, its record holds the key with which it is asking now. */
static bool
was_admitted(const struct registrar *row, const struct join *join)
{
	return row != NULL && row->record.id == join->record.id &&
	    row->record.state != REGISTRAR_INVITED &&
	    memcmp(&row->record.key, &join->record.key, sizeof row->record.key) == 0;
}

/*
 * Return the reason to refuse a registrar that was admitted before, or NULL. A registrar that has
 * already voted may not rejoin, because it has lost the state directory that held its Paxos
 * promises.
 */
static const char *
rejoin_error(const struct registrar_record *was, const struct join *join)
{
	const struct registrar_record *now = &join->record;

	if (was->state != REGISTRAR_JOINING && was->state != REGISTRAR_SYNCING)
		return "this registrar has joined already and has run; if its state is lost, "
		       "remove it from the cluster and invite it again";
	if (was->state != now->state)
		return was->state == REGISTRAR_SYNCING ?
		    "this join was started as a learner: use --learner again" :
		    "this join was started as a voter: leave out --learner";
	if (!dname_equal(&was->server_name, &now->server_name) ||
	    !registrar_address_equal(&was->server, &now->server))
		return "this join was started with a different --ns: use the original one";
	return NULL;
}

/*
 * Return the reason to refuse a registrar, or NULL.
 * @param row the member with the same name, or NULL if there is none.
 */
static const char *
join_error(const struct registrar *row, const struct join *join, const struct peer_rpc *rpc)
{
	struct hash secret;

	hash_ops_sodium.blake2b(&secret, join->secret, sizeof join->secret);
	if (memcmp(&join->record.key, &rpc->key, sizeof rpc->key) != 0)
		return "the key in the request is not the key of the connection";
	if (row == NULL || row->record.id != join->record.id)
		return "the invitation is not valid any more, because the registrar was removed or "
		       "invited again; invite it again";
	if (was_admitted(row, join))
		return rejoin_error(&row->record, join);
	if (row->record.state != REGISTRAR_INVITED)
		return "the invitation was used already, by another machine or with a state "
		       "directory that is gone; remove the registrar from the cluster and invite "
		       "it again";
	if (!sec_equal(&secret, &row->record.key, sizeof secret))
		return "the secret of the invitation is wrong";
	return NULL;
}

/* --- admission */

struct join_request {
	struct submission submission; /* first member */
	sem_t is_done;
};

static void
on_decided(struct submission *submission)
{
	sem_post(&((struct join_request *)submission)->is_done);
}

/*
 * If the cluster's secrets have been rotated, add the newest key to the request that admits the
 * registrar. The key is "wrapped", which means encrypted for that registrar. Doing both in one
 * request ensures that the registrar is never a member without its wrapped key.
 */
static enum status
add_wrapped_key(struct service *service, const struct join *join, struct submission *submission)
{
	struct arena *arena = &submission->arena;
	struct secrets_record record;
	uint8_t wrapped[WRAPPED_KEY_LEN];
	struct node node;

	enum status status = service_get(service, secrets_owner, arena, &node);
	if (status != OK)
		return status;
	if (!secrets_read(&record, node.rrsets))
		return ERR_CORRUPT;
	secrets_require(arena, &submission->request, node.rrsets);
	if (record.version == 0)
		return OK;
	const struct cluster_secrets *newest =
	    secrets_find(engine_secrets(service->engine), record.version);
	if (newest == NULL) {
		reason_set(&submission->outcome.reason,
		    "the inviting registrar lacks the newest secrets; try again, or get an "
		    "invitation from another registrar");
		return ERR_BUSY;
	}
	if (!renewal_wrap(wrapped, newest, join->record.wrapping_key))
		return ERR_MALFORMED;
	secrets_put_wrapped_key(arena, &submission->request, join->name, wrapped);
	return OK;
}

/* Put the registrar into the cluster, and wait for the decision. */
static enum status
decide_join(struct cluster *cluster, const struct join *join, const struct present_state *now,
    struct join_request *pending)
{
	struct service *service = cluster->service;
	struct submission *submission = &pending->submission;
	struct request *request = &submission->request;
	struct registrar_record record = join->record;
	const struct registrar_step step = {
		.apex = &engine_identity(cluster->service->engine)->zone,
		.table = &now->table,
		.name = join->name,
		.before = now->node.rrsets,
		.now = &record,
	};

	record.id = now->row->record.id;
	enum status status = registrar_request(&submission->arena, request, &step);
	if (status == OK)
		status = add_wrapped_key(service, join, submission);
	if (status != OK)
		return status;
	request->channel = CHANNEL_CONTROL;
	request->actor = (struct actor){ .role = ROLE_REGISTRAR };
	sec_random(&request->id, sizeof request->id);
	sem_init(&pending->is_done, 0, 0);
	submission->done = on_decided;
	engine_thread_submit(service->engine_thread, submission);
	cluster_wait(&pending->is_done);
	return submission->status;
}

/* Try once to admit a registrar, from the present state of the cluster.
 * @param slot out: the position (slot) in the cluster's log at which the registrar joined. */
static enum status
admit(struct cluster *cluster, const struct join *join, const struct peer_rpc *rpc, uint64_t *slot,
    struct reason *reason)
{
	struct join_request pending = { .submission.status = OK };
	struct submission *submission = &pending.submission;
	struct present_state now = { .row = NULL };
	const char *error = NULL;

	arena_init(&submission->arena);
	enum status status = read_state(cluster->service, &now, join->name, &submission->arena);
	if (status == OK)
		error = join_error(now.row, join, rpc);
	if (status == OK && error == NULL && was_admitted(now.row, join)) {
		*slot = now.row->record.slot;
	} else if (status == OK && error == NULL) {
		status = decide_join(cluster, join, &now, &pending);
		*slot = submission->slot;
		*reason = submission->outcome.reason;
	}
	if (error != NULL)
		reason_set(reason, "%s", error);
	if (error != NULL || submission->outcome.rcode != 0)
		status = ERR_REFUSED;
	arena_fini(&submission->arena);
	return status;
}

/* Send the WELCOME frame with the cluster's original secrets (version 0). The registrar gets newer
 * versions through add_wrapped_key. */
static enum status
send_welcome(const struct cluster *cluster, struct stream *stream, uint64_t slot)
{
	const struct cluster_secrets *secrets = engine_secrets(cluster->service->engine);
	struct welcome welcome = { .slot = slot };
	uint8_t body[WELCOME_LEN];
	struct writer w = writer_make(body, sizeof body);

	memcpy(welcome.secrets, secrets->seal_key, SEAL_KEY_LEN);
	memcpy(welcome.secrets + SEAL_KEY_LEN, secrets->pepper, PEPPER_LEN);
	welcome_write(&w, &welcome);
	enum status status =
	    stream_send(stream, PEER_WELCOME, (struct blob){ body, writer_len(&w) });
	sec_wipe(&welcome, sizeof welcome);
	sec_wipe(body, sizeof body);
	return status;
}

enum status
cluster_admit(struct cluster *cluster, struct stream *stream, const struct peer_rpc *rpc)
{
	struct reason reason = { "" };
	struct join join;
	uint64_t slot = 0;

	enum status status = join_read(&join, rpc->request);
	if (status != OK)
		return status;
	status = admit(cluster, &join, rpc, &slot, &reason);
	/* An earlier attempt by the same registrar may have been decided in the
	 * meantime, in which case a retry succeeds. */
	if (status == ERR_REFUSED)
		status = admit(cluster, &join, rpc, &slot, &reason);
	if (status == OK)
		return send_welcome(cluster, stream, slot);
	enum status sent = cluster_send_end(stream, status, 0, reason.text);
	return sent == OK ? ERR_REFUSED : sent;
}

/*
 * Passes messages between the engine and the peers. Messages that wait for the
 * engine thread are bounded: above WAITING_MAX a new one is dropped, as if it
 * had been lost on the network.
 */
#include "service/group.h"

#include "base/xalloc.h"
#include "peer/forward.h"
#include "peer/paxos_body.h"
#include "sec/sec.h"
#include "sec/tls.h"
#include "service/group_internal.h"
#include "state/members.h"
#include "sys/clock.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum {
	WAITING_MAX = 64 * 1024 * 1024, /* bytes of messages */
	REMOVED_MS = 10000, /* that a removed registrar stays connected */
};

struct peer_message *
peer_message_create(struct group *group, uint32_t from, enum peer_frame type,
    struct blob body)
{
	struct peer_message *message = xmalloc(sizeof *message + body.len);

	*message = (struct peer_message){
		.group = group, .from = from, .type = type, .len = body.len
	};
	if (body.len > 0)
		memcpy(message->body, body.data, body.len);
	return message;
}

/* --- requests that other registrars forward to this one, as the leader */

struct forwarded_request {
	struct submission submission; /* first member */
	struct group *group;
	uint32_t from;
	uint64_t tag;
};

/* Send the result back. Runs on the engine thread. */
static void
on_forwarded_decided(struct submission *submission)
{
	struct forwarded_request *forwarded = (struct forwarded_request *)
	    submission;
	struct forward_result *result = arena_alloc(&submission->arena,
	    sizeof *result);
	uint8_t *body = arena_alloc(&submission->arena, FORWARD_RESULT_MAX);
	struct writer w = writer_make(body, FORWARD_RESULT_MAX);

	*result = (struct forward_result){
		.tag = forwarded->tag,
		.status = submission->status,
		.slot = submission->slot,
		.n_changed = (uint32_t)submission->n_changed,
		.outcome = submission->outcome,
	};
	forward_result_write(&w, result);
	/* if the result is lost, the peer forwards the request again, and its
	 * receipt gives the same result */
	(void)!peers_send(forwarded->group->peers, forwarded->from, PEER_RESULT,
	    (struct blob){ body, writer_len(&w) }, PEER_ONCE);
	arena_fini(&submission->arena);
	free(forwarded);
}

static enum status
on_forwarded_request(const struct peer_message *message, struct engine *engine)
{
	struct forwarded_request *forwarded = xcalloc(1, sizeof *forwarded);
	struct reason reason = { "" };

	struct submission *submission = &forwarded->submission;
	struct arena *arena = &submission->arena;
	arena_init(arena);
	forwarded->group = message->group;
	forwarded->from = message->from;
	submission->done = on_forwarded_decided;
	submission->is_forwarded = true;
	const struct blob body = {
		arena_copy(arena, message->body, message->len), message->len
	};
	enum status status = forward_read(arena, &forwarded->tag,
	    &submission->request, body, &reason);
	/* only `e164ctl init` makes the request that begins a group */
	if (status == OK && submission->request.channel == CHANNEL_GENESIS)
		status = ERR_REFUSED;
	if (status != OK) {
		arena_fini(arena);
		free(forwarded);
	} else if (engine_waiting(engine) >= ENGINE_QUEUE_MAX) {
		submission->status = ERR_BUSY;
		on_forwarded_decided(submission);
	} else {
		engine_submit(engine, submission);
	}
	return status;
}

/* --- other messages */

/* The leader sends the result of a request that this registrar forwarded. */
static enum status
on_result(const struct peer_message *message, struct engine *engine)
{
	struct submission *result = xcalloc(1, sizeof *result);
	struct forward_result *read = xcalloc(1, sizeof *read);

	enum status status = forward_result_read(read,
	    (struct blob){ message->body, message->len });
	if (status == OK) {
		result->status = read->status;
		result->slot = read->slot;
		result->n_changed = read->n_changed;
		result->outcome = read->outcome;
		engine_on_result(engine, read->tag, result);
	}
	free(result);
	free(read);
	return status;
}

static enum status
on_paxos_message(const struct peer_message *message, struct engine *engine)
{
	struct paxos_message paxos;

	enum status status = consensus_read(&paxos, message->from,
	    (struct blob){ message->body, message->len }, &hash_ops_sodium);
	return status == OK ? engine_on_message(engine, &paxos) : status;
}

static enum status
on_disk(const struct peer_message *message, struct engine *engine)
{
	struct reader r = reader_make(message->body, message->len);
	const uint64_t free_bytes = read_u64(&r);

	if (!reader_done(&r))
		return ERR_MALFORMED;
	engine_on_disk(engine, message->from, free_bytes);
	return OK;
}

/* Process a message on the engine thread. A peer that sends nonsense is cut
 * off. @param engine NULL: the thread has ended, so only free the message. */
static void
on_message(struct engine_task *task, struct engine *engine)
{
	struct peer_message *message = (struct peer_message *)task;
	struct group *group = message->group;
	enum status status = OK;

	if (engine != NULL && message->type == PEER_PAXOS)
		status = on_paxos_message(message, engine);
	else if (engine != NULL && message->type == PEER_REQUEST)
		status = on_forwarded_request(message, engine);
	else if (engine != NULL && message->type == PEER_RESULT)
		status = on_result(message, engine);
	else if (engine != NULL && message->type == PEER_DISK)
		status = on_disk(message, engine);
	if (status != OK)
		peers_cut(group->peers, message->from, status_text(status));
	pthread_mutex_lock(&group->mutex);
	group->message_bytes -= sizeof *message + message->len;
	pthread_mutex_unlock(&group->mutex);
	free(message);
}

/* --- what the peers call, on their thread */

static void
on_receive(void *arg, uint32_t from, enum peer_frame type, struct blob body)
{
	struct group *group = arg;
	size_t len = sizeof(struct peer_message) + body.len;

	pthread_mutex_lock(&group->mutex);
	bool has_space = group->message_bytes + len <= WAITING_MAX;
	if (has_space)
		group->message_bytes += len;
	pthread_mutex_unlock(&group->mutex);
	if (!has_space)
		return;
	struct peer_message *message = peer_message_create(group, from, type,
	    body);
	message->task.run = on_message;
	engine_thread_post(group->service->writer, &message->task);
}

struct peer_event {
	struct engine_task task; /* first member */
	void (*handler)(struct engine *engine, uint32_t registrar);
	uint32_t registrar;
};

static void
run_event(struct engine_task *task, struct engine *engine)
{
	struct peer_event *event = (struct peer_event *)task;

	if (engine != NULL)
		event->handler(engine, event->registrar);
	free(event);
}

/* Call handler(engine, registrar) on the engine thread, if it still runs. */
static void
post_event(struct group *group, uint32_t registrar,
    void (*handler)(struct engine *engine, uint32_t registrar))
{
	struct peer_event *event = xcalloc(1, sizeof *event);

	*event = (struct peer_event){ { .run = run_event }, handler,
		registrar };
	engine_thread_post(group->service->writer, &event->task);
}

static void
on_up(void *arg, uint32_t registrar)
{
	post_event(arg, registrar, engine_on_connect);
}

static void
on_down(void *arg, uint32_t registrar)
{
	post_event(arg, registrar, engine_on_disconnect);
}

static void
on_part(void *arg, uint32_t registrar)
{
	post_event(arg, registrar, engine_on_partial_message);
}

static void
on_removed(void *arg, uint32_t by)
{
	post_event(arg, by, engine_on_removed);
}

/* Tell whether a registrar was removed from the group. Ids are never used
 * again, so one that was given out and is not in the table was removed. */
static bool
is_removed(void *arg, uint32_t registrar)
{
	struct group *group = arg;

	pthread_mutex_lock(&group->mutex);
	bool is_gone = registrar != 0 && registrar <= group->members.last_id &&
	    registrar_by_id(&group->members, registrar) == NULL;
	pthread_mutex_unlock(&group->mutex);
	return is_gone;
}

/* --- what the engine calls, on the engine thread */

void
group_send(struct group *group, uint32_t to,
    const struct paxos_message *message)
{
	size_t len = consensus_len(message);
	bool is_steady = message->kind == PAXOS_HEARTBEAT ||
	    message->kind == PAXOS_HEARD;

	if (group == NULL)
		return;
	uint8_t *body = xmalloc(len);
	struct writer w = writer_make(body, len);
	consensus_write(&w, message);
	/* Paxos repeats a lost message if it still matters */
	(void)!peers_send(group->peers, to, PEER_PAXOS,
	    (struct blob){ body, writer_len(&w) },
	    is_steady ? PEER_STEADY : PEER_ONCE);
	free(body);
}

void
group_send_disk(struct group *group, uint64_t free_bytes)
{
	uint8_t body[sizeof free_bytes];

	if (group == NULL)
		return;
	put_u64(body, free_bytes);
	/* only this thread changes the members */
	for (unsigned i = 0; i < group->members.n; i++)
		(void)!peers_send(group->peers,
		    group->members.rows[i].record.id, PEER_DISK,
		    (struct blob){ body, sizeof body }, PEER_STEADY);
}

enum status
group_forward(struct group *group, uint32_t to, uint64_t tag,
    const struct request *request)
{
	struct arena arena;
	struct blob body;

	if (group == NULL)
		return ERR_NOT_FOUND;
	arena_init(&arena);
	enum status status = forward_write(&arena, &body, tag, request);
	if (status == OK)
		status = peers_send(group->peers, to, PEER_REQUEST, body,
		    PEER_ONCE);
	arena_fini(&arena);
	return status;
}

/* Note which registrars are not in the new table any more, and forget those
 * that were removed REMOVED_MS ago. */
static void
note_removed(struct group *group, const struct registrar_table *members)
{
	uint64_t now_ms = clock_mono_ms();
	unsigned n = 0;

	for (unsigned i = 0; i < group->n_removed; i++) {
		if (group->removed[i].until_ms > now_ms)
			group->removed[n++] = group->removed[i];
	}
	for (unsigned i = 0; i < group->members.n; i++) {
		const struct registrar *row = &group->members.rows[i];
		if (registrar_by_id(members, row->record.id) == NULL &&
		    n < REMOVED_MAX)
			group->removed[n++] = (struct removed_peer){ *row,
				now_ms + REMOVED_MS };
	}
	group->n_removed = n;
}

/* Fill in the entry of a registrar that can be connected. @return 1, or 0 if it
 * has no address yet or is cut off. */
static size_t
add_entry(const struct group *group, struct peer_entry *entry,
    const struct registrar *row)
{
	if (row->record.state == REGISTRAR_INVITED ||
	    row->record.peer.len == 0 ||
	    cut_list_has(&group->cut, row->record.id))
		return 0;
	*entry = (struct peer_entry){ .registrar = row->record.id };
	entry->target.key = row->record.key;
	registrar_address_unpack(&entry->target.address, &row->record.peer);
	snprintf(entry->name, sizeof entry->name, "%s", row->name);
	return 1;
}

/* Have the peers connect to the members that are not cut off. The caller holds
 * the mutex. */
static void
follow(struct group *group)
{
	struct peer_entry entries[REGISTRARS_MAX + REMOVED_MAX];
	const struct registrar_table *members = &group->members;
	size_t n = 0;

	for (unsigned i = 0; i < members->n; i++)
		n += add_entry(group, &entries[n], &members->rows[i]);
	for (unsigned i = 0; i < group->n_removed; i++)
		n += add_entry(group, &entries[n],
		    &group->removed[i].registrar);
	peers_follow(group->peers, entries, n);
}

void
group_set_members(struct group *group, const struct registrar_table *members)
{
	if (group == NULL)
		return;
	pthread_mutex_lock(&group->mutex);
	if (group->members.slot != members->slot ||
	    group->members.n != members->n || group->n_removed != 0) {
		note_removed(group, members);
		group->members = *members;
		follow(group);
	}
	pthread_mutex_unlock(&group->mutex);
}

/* --- start and stop */

/* Serve a stream that another registrar has opened: it fetches changesets or
 * the whole state, joins the group, or asks for another leader. Runs on the
 * thread of the stream. */
static void
serve(void *arg, struct stream *stream, const struct peer_call *call)
{
	struct group *group = arg;
	enum peer_frame type = call->type;
	struct blob request = call->request;
	enum status status = OK;

	if (type == PEER_TRANSFER)
		status = group_serve_transfer(group, stream, request);
	if (type == PEER_JOIN) {
		status = group_admit(group, stream, call);
		/* an admitted registrar goes on by fetching the state */
		if (status == OK)
			status = stream_receive(stream, &type, &request);
	}
	while (status == OK && type == PEER_PULL) {
		status = group_serve_pull(group, stream, request);
		if (status == OK)
			status = stream_receive(stream, &type, &request);
	}
}

static enum status
open_peers(struct group *group, struct reason *reason)
{
	const struct settings *settings = group->service->settings;
	const struct identity *identity = engine_identity(group->service
							      ->engine);
	const struct peers_service service = {
		.arg = group,
		.receive = on_receive,
		.up = on_up,
		.down = on_down,
		.part = on_part,
		.serve = serve,
		.is_removed = is_removed,
		.removed = on_removed,
	};
	struct peer_self self = { .tls = &group->tls,
		.registrar = identity->id,
		.settings = settings_fingerprint(settings) };
	char path[SETTINGS_PATH_MAX + 16];

	snprintf(path, sizeof path, "%s/tls.pem", settings->state);
	/* No other registrar knows the key of one that is alone. */
	enum status status = engine_members(group->service->engine)->n == 1 ?
	    tls_file_make(path, settings->registrar, reason) :
	    OK;
	if (status == OK)
		status = tls_open(&group->tls, path, TLS_FOR_PEERS, reason);
	if (status != OK)
		return status;
	memcpy(self.group, identity->group, sizeof self.group);
	status = peers_open(&group->peers, &settings->peer, &self, &service,
	    reason);
	if (status != OK) {
		tls_close(&group->tls);
		return status;
	}
	const struct hash key = tls_own_key(&group->tls);
	const struct net_address bound = peers_bound(group->peers);
	struct registrar_address address;
	status = registrar_address_pack(&address,
	    settings->has_advertise ? &settings->advertise : &bound);
	if (status == OK)
		engine_set_address(group->service->engine, &address, &key);
	return OK;
}

static void
destroy(struct group *group)
{
	pthread_cond_destroy(&group->drained);
	pthread_mutex_destroy(&group->cutting);
	pthread_mutex_destroy(&group->mutex);
	free(group);
}

enum status
group_open(struct group **out, struct service *service, struct reason *reason)
{
	*out = NULL;
	if (!service->settings->has_peer &&
	    engine_members(service->engine)->n > 1) {
		reason_set(reason,
		    "the group has other registrars, but the setting "
		    "listen.peer is missing: set the address where they reach "
		    "this one");
		return ERR_BAD_VALUE;
	}
	if (!service->settings->has_peer)
		return OK;
	if (!registrar_address_is_specified(
		settings_advertised(service->settings))) {
		reason_set(reason,
		    "other registrars cannot reach this one at 0.0.0.0 or ::; "
		    "set listen.peer to another address, or set advertise");
		return ERR_BAD_VALUE;
	}
	struct group *group = xcalloc(1, sizeof *group);
	group->service = service;
	pthread_mutex_init(&group->mutex, NULL);
	pthread_mutex_init(&group->cutting, NULL);
	pthread_cond_init(&group->drained, NULL);
	enum status status = cut_list_load(&group->cut,
	    service->settings->state, reason);
	if (status == OK)
		status = open_peers(group, reason);
	if (status != OK) {
		destroy(group);
		return status;
	}
	group_set_members(group, engine_members(service->engine));
	*out = group;
	return OK;
}

void
group_close(struct group *group)
{
	if (group == NULL)
		return;
	work_queue_destroy(group->backfill.queue);
	peers_close(group->peers);
	tls_close(&group->tls);
	destroy(group);
}

enum status
group_locate(struct group *group, uint32_t registrar,
    const struct net_address *address)
{
	return group == NULL ? ERR_NOT_FOUND :
			       peers_locate(group->peers, registrar, address);
}

bool
group_address(struct group *group, uint32_t registrar, struct net_address *out)
{
	return group != NULL && peers_whereabouts(group->peers, registrar, out);
}

struct software
group_software(struct group *group, uint32_t registrar)
{
	return group == NULL ? (struct software){ .version = "" } :
			       peers_software(group->peers, registrar);
}

enum status
group_cut(struct group *group, uint32_t registrar, bool is_cut,
    struct reason *reason)
{
	if (group == NULL)
		return ERR_NOT_FOUND;
	pthread_mutex_lock(&group->cutting);
	pthread_mutex_lock(&group->mutex);
	cut_list_set(&group->cut, registrar, is_cut, &group->members);
	const struct cut_list list = group->cut;
	follow(group);
	pthread_mutex_unlock(&group->mutex);
	enum status status = cut_list_save(&list,
	    group->service->settings->state, reason);
	pthread_mutex_unlock(&group->cutting);
	return status;
}

bool
group_is_cut(struct group *group, uint32_t registrar)
{
	if (group == NULL)
		return false;
	pthread_mutex_lock(&group->mutex);
	bool is_cut = cut_list_has(&group->cut, registrar);
	pthread_mutex_unlock(&group->mutex);
	return is_cut;
}

struct peers_counters
group_counters(const struct group *group)
{
	return group == NULL ? (struct peers_counters){ 0 } :
			       peers_counters(group->peers);
}

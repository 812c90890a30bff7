/*
 * Long replies. The version of the zone that a reply reads cannot be freed
 * meanwhile, so a client that reads too slowly is disconnected.
 */
#include "api/long_reply.h"

#include "api/internal.h"
#include "api/number_search.h"
#include "base/sys/clock.h"
#include "base/sys/duration.h"
#include "base/xalloc.h"
#include "dns/rdata.h"
#include "dns/tn.h"
#include "model/attribute.h"
#include "model/scope.h"
#include "storage/identity.h"
#include "zone/walk.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>

enum {
	BLOCK_BYTES = 256 * 1024,  /* of a DATA frame */
	PROGRESS_NODES = 20000,    /* between two PROGRESS frames */
	READ_RATE_MIN = 256 << 10, /* bytes/s that a client must read on
	                            * average, after the first STALL_S */
	AWAIT_MS = 50,             /* between two looks for a slot */
	AWAIT_ATTEMPTS = 20,
};

struct long_reply {
	struct session *session;
	const struct image_version *version;
	bool is_counted; /* in n_exports */
	struct arena arena;
	uint64_t started_ms;    /* monotonic */
	uint64_t n_sent;        /* bytes */
	struct owner subtree;   /* public names are sent at and below it */
	struct image_walk walk; /* at the next one to send */
	bool has_begun;
	bool has_next; /* the walk has not ended */
	uint64_t n_nodes;
	uint64_t n_nodes_total; /* 0: not known */
	uint8_t *block;         /* the next DATA frame */
	size_t used;            /* bytes of it */
	struct reason reason;
};

/* --- output */

/* Tell whether the client is gone or e164d stops. */
static bool
is_over(void *arg)
{
	const struct session *session = ((struct long_reply *)arg)->session;
	char byte;

	return session->is_closed || session->control->is_stopping ||
	    recv(session->fd, &byte, 1, MSG_PEEK | MSG_DONTWAIT) == 0;
}

/* @return OK; ERR_CLOSED if the client is gone or too slow. */
static enum status
send_frame(struct long_reply *reply, enum frame_kind kind, const void *payload,
    size_t len)
{
	session_send(reply->session, kind, payload, len);
	reply->n_sent += len;
	uint64_t allowed_ms = 1000 * (STALL_S + reply->n_sent / READ_RATE_MIN);
	bool is_slow = clock_mono_ms() - reply->started_ms > allowed_ms;
	return is_over(reply) || is_slow ? ERR_CLOSED : OK;
}

static enum status
flush_block(struct long_reply *reply)
{
	size_t used = reply->used;

	reply->used = 0;
	return used == 0 ? OK :
			   send_frame(reply, FRAME_DATA, reply->block, used);
}

static enum status
send_progress(struct long_reply *reply)
{
	uint8_t payload[16];
	struct writer w = writer_make(payload, sizeof payload);

	write_u64(&w, reply->n_nodes);
	write_u64(&w, reply->n_nodes_total);
	return send_frame(reply, FRAME_PROGRESS, payload, sizeof payload);
}

/* Add a node to the block. One that is longer than a block gets a frame of its
 * own. */
static enum status
put_node(struct long_reply *reply, struct blob owner, const struct node *node)
{
	size_t len = node_served_len(owner, node);
	enum status status = OK;

	if (len >= FRAME_MAX) {
		reason_set(&reply->reason,
		    "the records of one name are too long to be sent");
		return ERR_TOO_LONG;
	}
	if (len > BLOCK_BYTES - reply->used)
		status = flush_block(reply);
	if (status == OK && len > BLOCK_BYTES) {
		struct writer w = writer_make(arena_alloc(&reply->arena, len),
		    len);
		node_served_write(&w, owner, node);
		status = send_frame(reply, FRAME_DATA, w.start, len);
	} else if (status == OK) {
		struct writer w = writer_make(reply->block + reply->used,
		    BLOCK_BYTES - reply->used);
		node_served_write(&w, owner, node);
		reply->used += writer_len(&w);
	}
	/* the total does not count derived names */
	if (status == OK && node->rrsets.len > 0 &&
	    ++reply->n_nodes % PROGRESS_NODES == 0)
		status = send_progress(reply);
	return status;
}

/* --- public names */

static enum status
put_public_name(struct long_reply *reply, struct blob owner)
{
	struct node node = { 0 };

	arena_reset(&reply->arena);
	image_get_served(reply->version, owner, &reply->arena, &node);
	return node.rrsets.len + node.inherited.len == 0 ?
	    OK :
	    put_node(reply, owner, &node);
}

/* Send public names in order, from where the last call ended up to and
 * including limit, or to the end if limit is NULL. */
static enum status
put_public_names(struct long_reply *reply, const struct blob *limit)
{
	const struct blob subtree = owner_blob(&reply->subtree);
	struct image_walk *walk = &reply->walk;
	enum status status = OK;
	struct node node;

	if (!reply->has_begun) {
		reply->has_begun = true;
		image_walk_begin(walk, reply->version, WALK_SERVED, subtree,
		    subtree);
		reply->has_next = image_walk_next(walk);
		status = put_public_name(reply, subtree);
	}
	while (status == OK && reply->has_next &&
	    (limit == NULL ||
		owner_compare(owner_blob(&walk->owner), *limit) <= 0)) {
		arena_reset(&reply->arena);
		image_node_read(&walk->node, &reply->arena, &node);
		status = put_node(reply, owner_blob(&walk->owner), &node);
		reply->has_next = image_walk_next(walk);
	}
	return status;
}

/* Send the whois data of a number, after all public names up to the number. */
static enum status
put_whois_name(void *arg, struct blob owner, const struct node *node)
{
	struct long_reply *reply = arg;

	if (owner.len <= whois_subtree.len)
		return OK;
	const struct blob number = { owner.data + whois_subtree.len,
		owner.len - whois_subtree.len };
	enum status status = put_public_names(reply, &number);
	if (status != OK)
		return status;
	arena_reset(&reply->arena);
	return put_node(reply, owner, node);
}

/* --- begin and end */

/* Source of a reply. Old data cannot be freed while a version is pinned, so
 * the replies that read one for long are limited in number. */
enum reply_source { FROM_VERSION, FROM_STORE };

/* Pin a version and send the REPLY that describes it. Call end() after it,
 * whatever it returns. */
static enum status
begin(struct long_reply *reply, struct session *session,
    enum reply_source source, bool is_export)
{
	struct control *control = session->control;
	struct service *service = control->service;
	char digits[APEX_DIGITS_CAP];
	char zone[NAME_TEXT_MAX];
	char registry[16 + 1];
	struct engine_status now = { .serial = 0 };

	*reply = (struct long_reply){ .session = session,
		.started_ms = clock_mono_ms(),
		.block = xmalloc(BLOCK_BYTES) };
	arena_init(&reply->arena);
	if (source == FROM_VERSION) {
		pthread_mutex_lock(&control->mutex);
		reply->is_counted = control->n_exports < EXPORTS_MAX;
		control->n_exports += reply->is_counted;
		pthread_mutex_unlock(&control->mutex);
	}
	if (source == FROM_VERSION && !reply->is_counted)
		reason_set(&reply->reason,
		    "too many exports run at the same time; try again later");
	else
		reply->version = publish_acquire_shared(service->publish);
	if (reply->version == NULL)
		return ERR_BUSY;
	service_status(service, &now);
	reply->n_nodes_total = is_export ? now.usage.names : 0;
	struct json_message *out = message_create();
	message_set_text(out, "zone",
	    dname_format(zone, sizeof zone, &now.apex));
	message_set_text(out, "prefix", apex_digits(digits, &now.apex));
	message_set_number(out, "serial", image_serial(reply->version));
	message_set_number(out, "slot", image_slot(reply->version));
	message_set_number(out, "names", reply->n_nodes_total);
	message_set_number(out, "slot_first", now.slot_first);
	snprintf(registry, sizeof registry, "%016" PRIx64,
	    identity_registry(now.cluster));
	message_set_text(out, "registry", registry);
	message_set_number(out, "clock_ms", clock_wall_ms());
	session_reply(session, FRAME_REPLY, out);
	message_destroy(out);
	if (source != FROM_VERSION) {
		publish_release_shared(service->publish, reply->version);
		reply->version = NULL;
	}
	return OK;
}

/* Refuse a position beyond the last slot. A client that comes from another
 * registrar may be ahead for a moment, so wait a little first. */
static enum status
await_slot(struct long_reply *reply, uint64_t slot)
{
	struct service *service = reply->session->control->service;

	for (unsigned n = 0;; n++, duration_sleep(AWAIT_MS)) {
		const uint64_t last = service_history_last(service);
		if (slot <= last)
			return OK;
		if (n < AWAIT_ATTEMPTS)
			continue;
		reason_set(&reply->reason,
		    "slot %llu is beyond the last slot, %llu: try again if "
		    "this registrar lags; otherwise the position is not from "
		    "this registry's history",
		    (unsigned long long)slot, (unsigned long long)last);
		return ERR_BUSY;
	}
}

/* Send the END that reports status, and release everything. */
static void
end(struct long_reply *reply, enum status status)
{
	struct control *control = reply->session->control;
	struct service *service = control->service;
	struct json_message *out = message_create();

	if (status == OK)
		status = flush_block(reply);
	if (status == OK)
		message_set_number(out, "names", reply->n_nodes);
	else
		message_set_error(out, status,
		    reply->reason.text[0] != '\0' ? reply->reason.text :
						    status_text(status));
	if (status == ERR_CLOSED)
		reply->session->is_closed = true;
	session_reply(reply->session, FRAME_END, out);
	message_destroy(out);
	if (reply->version != NULL)
		publish_release_shared(service->publish, reply->version);
	pthread_mutex_lock(&control->mutex);
	control->n_exports -= reply->is_counted;
	pthread_mutex_unlock(&control->mutex);
	arena_fini(&reply->arena);
	free(reply->block);
}

/* --- the replies */

void
reply_walk(struct session *session, const struct owner *subtree)
{
	struct long_reply reply;

	enum status status = begin(&reply, session, FROM_VERSION, false);
	reply.subtree = *subtree;
	end(&reply, status == OK ? put_public_names(&reply, NULL) : status);
}

void
reply_export(struct session *session, struct tn prefix, bool with_whois)
{
	struct service *service = session->control->service;
	struct long_reply reply;
	struct owner whois;

	enum status status = begin(&reply, session, FROM_VERSION,
	    tn_count(prefix) == 0);
	reply.subtree.len = (uint8_t)e164_name_write(reply.subtree.bytes,
	    prefix);
	owner_set(&whois, whois_subtree);
	whois.len += (uint8_t)e164_name_write(whois.bytes + whois.len, prefix);
	if (status == OK && with_whois)
		status = service_walk(service, owner_blob(&whois),
		    put_whois_name, &reply, &reply.reason);
	end(&reply, status == OK ? put_public_names(&reply, NULL) : status);
}

void
reply_available_numbers(struct session *session,
    const struct available_numbers_query *order)
{
	struct json_message *found = message_create();
	struct long_reply reply;

	enum status status = begin(&reply, session, FROM_VERSION, false);
	if (status == OK)
		status = number_search(found, reply.version, order, is_over,
		    &reply, &reply.reason);
	if (status == OK)
		session_reply(session, FRAME_DATA, found);
	message_destroy(found);
	end(&reply, status);
}

static enum status
put_usage(void *arg, const struct utilization_row *row)
{
	struct long_reply *reply = arg;
	struct writer w = writer_make(reply->block + reply->used,
	    UTILIZATION_ROW_LEN);

	if (reply->n_nodes++ == 0) /* the client had nothing to read so far */
		reply->started_ms = clock_mono_ms();
	utilization_row_write(&w, row);
	reply->used += UTILIZATION_ROW_LEN;
	return reply->used + UTILIZATION_ROW_LEN > BLOCK_BYTES ?
	    flush_block(reply) :
	    OK;
}

void
reply_report(struct session *session, const struct utilization_query *order)
{
	struct service *service = session->control->service;
	struct long_reply reply;
	const struct utilization_sink sink = {
		.arg = &reply, .put = put_usage, .is_over = is_over
	};

	enum status status = begin(&reply, session, FROM_VERSION, false);
	if (status == OK)
		status = await_slot(&reply, order->after_slot);
	if (status == OK)
		status = utilization_report(service, reply.version, order,
		    &sink, &reply.reason);
	end(&reply, status);
}


/*
 * Puts names, events, changesets and receipts into frames. Any thread may call
 * it.
 */
#include "state/snapshot_send.h"

#include "base/check.h"
#include "base/xalloc.h"
#include "peer/pull.h"
#include "peer/whole.h"
#include "record/node.h"
#include "state/receipts.h"
#include "state/snapshot_file.h"
#include "sys/clock.h"

#include <stdlib.h>

enum {
	FRAME_LEN = 256 *
	    1024, /* bytes of a frame, give or take a name or a slot */
	NAMES_MAX = PEER_BODY_MAX - WHOLE_HEAD_MAX,
};

struct copying {
	const struct snapshot_source *source;
	snapshot_put_fn *put;
	void *arg;
	struct reason *reason;
	uint8_t *room;            /* of a frame: PEER_BODY_MAX bytes */
	size_t len;               /* bytes of names or events in it */
	struct owner last;        /* the last name in it */
	struct store_position at; /* that these names show */
	uint64_t first_slot;      /* of the first names; 0: none yet */
};

static enum status
put_state(struct copying *copying)
{
	const struct store_position *at = &copying->at;
	const struct pull_state state = {
		.slot = at->slot,
		.hash = at->hash,
		.digest = digest_hash(&at->digest),
		.time_ms = at->time_ms,
		.serial = at->serial,
		.n_nodes = copying->source->n_nodes,
	};
	uint8_t body[PULL_STATE_LEN];
	struct writer w = writer_make(body, sizeof body);

	pull_state_write(&w, &state);
	return copying->put(copying->arg, PEER_STATE,
	    (struct blob){ body, writer_len(&w) }, copying->reason);
}

/* --- names */

/* Put the frame of names. @param last the frame has all names up to this one;
 * NULL: it has the rest of them. */
static enum status
put_names(struct copying *copying, const struct owner *last)
{
	uint8_t *names = copying->room + WHOLE_HEAD_MAX;
	uint8_t *body = whole_head_write(names, copying->at.slot, last);
	size_t len = (size_t)(names - body) + copying->len;

	copying->len = 0;
	return copying->put(copying->arg, PEER_NODES,
	    (struct blob){ body, len }, copying->reason);
}

/* The names that follow show another slot. */
static enum status
on_piece(void *arg, const struct store_position *at)
{
	struct copying *copying = arg;
	enum status status = OK;

	if (copying->len > 0)
		status = put_names(copying, &copying->last);
	if (copying->source->renumbered != NULL)
		at = copying->source->renumbered;
	copying->at = *at;
	if (status != OK || copying->first_slot != 0)
		return status;
	copying->first_slot = at->slot;
	return put_state(copying);
}

static enum status
on_node(void *arg, struct blob owner, const struct node *node)
{
	struct copying *copying = arg;
	size_t len = node_len(owner, node);
	enum status status = OK;

	if (len > NAMES_MAX) {
		reason_set(copying->reason,
		    "a name has more records than fit into a message");
		return ERR_TOO_LONG;
	}
	if (copying->len > 0 && copying->len + len > FRAME_LEN)
		status = put_names(copying, &copying->last);
	struct writer w = writer_make(copying->room + WHOLE_HEAD_MAX +
		copying->len,
	    NAMES_MAX - copying->len);
	node_write(&w, owner, node);
	ensure(!w.bad);
	copying->len += len;
	owner_set(&copying->last, owner);
	return status;
}

/* Put all names, or those after the last one that was fetched before. */
static enum status
put_all_names(struct copying *copying)
{
	const struct snapshot_source *source = copying->source;
	const struct pull *wanted = &source->wanted;
	const struct store_copy copy = {
		.after = wanted->names == PULL_NAMES_TO ? &wanted->last : NULL,
		.piece = on_piece,
		.each = on_node,
		.arg = copying,
	};

	enum status status = store_copy(source->store, &copy, copying->reason);
	return status == OK ? put_names(copying, NULL) : status;
}

/* --- events */

_Static_assert(FRAME_LEN + CHANGESET_MAX <= PEER_BODY_MAX,
    "the events of a slot are shorter than its changeset, and fit behind a "
    "frame");

struct event_copying {
	struct copying *copying;
	struct arena arena;
	uint64_t slot; /* of the last part in the frame */
	enum status status;
};

static void
put_events(struct event_copying *events)
{
	struct copying *copying = events->copying;

	events->status = copying->put(copying->arg, PEER_EVENTS,
	    (struct blob){ copying->room, copying->len }, copying->reason);
	copying->len = 0;
}

static bool
on_part(void *arg, const struct history_entry *entry)
{
	struct event_copying *events = arg;
	struct copying *copying = events->copying;

	if (entry->slot > copying->first_slot)
		return false;
	if (copying->len >= FRAME_LEN && entry->slot > events->slot)
		put_events(events);
	struct writer w = writer_make(copying->room + copying->len,
	    PEER_BODY_MAX - copying->len);
	const struct blob encoded = history_entry_encode(&events->arena, entry);
	if (WHOLE_EVENT_HEAD_LEN + encoded.len > PEER_BODY_MAX - copying->len) {
		reason_set(copying->reason,
		    "slot %llu has more events than fit into a message",
		    (unsigned long long)entry->slot);
		events->status = ERR_TOO_LONG;
		return false;
	}
	whole_event_write(&w, entry, encoded);
	arena_reset(&events->arena);
	copying->len += writer_len(&w);
	events->slot = entry->slot;
	return events->status == OK;
}

/* Put the events that no changeset of the snapshot has. */
static enum status
put_all_events(struct copying *copying)
{
	const struct snapshot_source *source = copying->source;
	struct event_copying events = { .copying = copying };

	arena_init(&events.arena);
	enum status status = store_events_after(source->store,
	    source->wanted.events_slot, on_part, &events);
	arena_fini(&events.arena);
	if (status != OK) {
		reason_set(copying->reason,
		    "the events cannot be read from the store: %s",
		    status_text(status));
		return status;
	}
	if (events.status == OK && copying->len > 0)
		put_events(&events);
	return events.status;
}

/* --- changesets */

static enum status
read_changeset(const struct copying *copying, uint64_t slot,
    struct arena *arena, struct blob *out)
{
	const struct xfr_source *history = copying->source->history;

	enum status status = history->changeset(history->arg, slot, arena, out);
	if (status != OK)
		reason_set(copying->reason,
		    "the changes of slot %llu cannot be read: %s",
		    (unsigned long long)slot, status_text(status));
	return status;
}

/* Put the changesets of the slots that were applied while names were read. */
static enum status
put_changesets(struct copying *copying)
{
	struct arena arena;
	enum status status = OK;

	arena_init(&arena);
	for (uint64_t slot = copying->first_slot + 1;
	     slot <= copying->at.slot && status == OK; slot++) {
		struct blob value;
		status = read_changeset(copying, slot, &arena, &value);
		if (status == OK)
			status = copying->put(copying->arg, PEER_CHANGESET,
			    value, copying->reason);
		arena_reset(&arena);
	}
	arena_fini(&arena);
	return status;
}

/* --- receipts */

/* Call this when the last slot is fixed: receipts that are added later belong
 * to later slots. */
static enum status
put_receipts(struct copying *copying)
{
	const size_t most = FRAME_LEN / WHOLE_RECEIPT_LEN * WHOLE_RECEIPT_LEN;
	const struct snapshot_source *source = copying->source;
	enum status status = OK;
	struct arena arena;
	unsigned at = 0;

	if (source->receipts == NULL)
		return OK;
	arena_init(&arena);
	while (status == OK && at < RECEIPT_SECONDS) {
		struct blob rest;
		status = source->receipts(source->arg, &at, &arena, &rest);
		while (status == OK && rest.len > 0) {
			size_t len = rest.len < most ? rest.len : most;
			status = copying->put(copying->arg, PEER_RECEIPTS,
			    (struct blob){ rest.data, len }, copying->reason);
			rest.data += len;
			rest.len -= len;
		}
		arena_reset(&arena);
	}
	arena_fini(&arena);
	return status;
}

/* Check that this registrar can continue the copy that another attempt has
 * begun, before any name is sent. */
static enum status
check_wanted(const struct copying *copying)
{
	const struct snapshot_source *source = copying->source;
	struct arena arena;
	struct blob value;

	if (source->wanted.last_slot > source->slot) {
		reason_set(copying->reason,
		    "this registrar has not applied that slot yet");
		return ERR_BUSY;
	}
	if (source->wanted.value == 0 || source->wanted.value == source->slot)
		return OK;
	arena_init(&arena);
	enum status status = read_changeset(copying, source->wanted.value + 1,
	    &arena, &value);
	arena_fini(&arena);
	return status;
}

enum status
snapshot_send(const struct snapshot_source *source, snapshot_put_fn *put,
    void *arg, struct reason *reason)
{
	struct copying copying = { .source = source,
		.put = put,
		.arg = arg,
		.reason = reason,
		.first_slot = source->wanted.value };

	enum status status = check_wanted(&copying);
	if (status != OK)
		return status;
	status = store_wait_briefly(source->store, source->slot);
	if (status != OK) {
		reason_set(reason, "the disk is full or has failed");
		return status;
	}
	copying.room = xmalloc(PEER_BODY_MAX);
	if (source->wanted.names == PULL_ALL_NAMES)
		copying.at = store_position(source->store);
	else
		status = put_all_names(&copying);
	if (status == OK)
		status = put_all_events(&copying);
	free(copying.room);
	if (status == OK)
		status = put_changesets(&copying);
	if (status == OK)
		status = put_receipts(&copying);
	return status == OK ? put_state(&copying) : status;
}

struct saving {
	struct snapshot_file *file;
	bool (*must_end)(void *arg);
	void *arg;
};

static enum status
save_frame(void *arg, enum peer_frame type, struct blob body,
    struct reason *reason)
{
	const struct saving *saving = arg;

	return saving->must_end != NULL && saving->must_end(saving->arg) ?
	    ERR_CLOSED :
	    snapshot_file_put(saving->file, type, body, reason);
}

enum status
snapshot_save(const struct snapshot_source *source, const char *path,
    bool (*must_end)(void *arg), void *arg, struct reason *reason)
{
	struct saving saving = { .must_end = must_end, .arg = arg };

	enum status status = snapshot_file_create(&saving.file, path, reason);
	if (status != OK)
		return status;
	status = snapshot_send(source, save_frame, &saving, reason);
	if (status == OK)
		return snapshot_file_finish(saving.file, clock_wall_ms() / 1000,
		    reason);
	snapshot_file_discard(saving.file);
	return status;
}

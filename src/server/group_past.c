/*
 * Registrars pass the events of earlier slots on to those that have joined
 * later, and to those whose past was damaged (PULL_PAST in peer/pull.h).
 */
#include "server/group_internal.h"

#include "base/check.h"
#include "peer/pull.h"

#include <stdlib.h>
#include <string.h>

enum {
	FRAME_LEN = 256 * 1024,   /* bytes of a frame, or one part */
	ROW_HEAD_LEN = 8 + 2 + 4, /* slot, place, length */
	FIRST_LEN = 8,            /* first slot, at the start of a frame */
};

/* --- sending */

struct sending {
	struct stream *stream;
	struct past_span span;
	struct arena arena;
	uint8_t *room; /* PEER_BODY_MAX bytes */
	struct writer w;
	enum status status;
};

static void
begin_frame(struct sending *sending)
{
	sending->w = writer_make(sending->room, PEER_BODY_MAX);
	write_u64(&sending->w, sending->span.first);
}

static void
send_frame(struct sending *sending)
{
	sending->status = stream_send(sending->stream, PEER_PAST,
	    (struct blob){ sending->room, writer_len(&sending->w) });
	begin_frame(sending);
}

static bool
send_part(void *arg, const struct past_part *part)
{
	struct sending *sending = arg;
	struct writer *w = &sending->w;

	if (part->slot > sending->span.last)
		return false;
	struct blob row = past_part_encode(&sending->arena, part);
	if (writer_len(w) > FIRST_LEN &&
	    writer_len(w) + ROW_HEAD_LEN + row.len > FRAME_LEN)
		send_frame(sending);
	write_u64(w, part->slot);
	write_u16(w, part->at);
	write_u32(w, (uint32_t)row.len);
	write_bytes(w, row.data, row.len);
	ensure(!w->bad); /* a part is shorter than a changeset */
	arena_reset(&sending->arena);
	return sending->status == OK;
}

enum status
group_send_past(struct group *group, struct stream *stream, uint64_t after_slot)
{
	struct past *past = group->env.past;
	struct sending sending = { .stream = stream, .span = past_span(past) };

	if (sending.span.last <= after_slot)
		return group_send_end(stream, ERR_BUSY, 0,
		    "this registrar lacks these events, too");
	sending.room = malloc(PEER_BODY_MAX);
	if (sending.room == NULL)
		check_fail("memory", "past", __FILE__, __LINE__);
	arena_init(&sending.arena);
	begin_frame(&sending);
	enum status status = past_after(past, after_slot, send_part, &sending);
	if (status == OK && sending.status == OK)
		send_frame(&sending);
	arena_fini(&sending.arena);
	free(sending.room);
	return sending.status != OK ?
	    sending.status :
	    group_send_end(stream, status, sending.span.last,
		status == OK ? "" : "this registrar cannot read its past");
}

/* --- fetching */

struct fetching {
	struct past *past;
	struct past_span span; /* that it will cover */
	enum status status;
	struct reason reason;
	bool is_lacking; /* the other registrar says that it lacks them, too */
	sem_t is_done;
};

/* Read the rows of a frame. @return how many; *parts to be freed. */
static size_t
read_rows(struct past_part **parts, struct reader *r)
{
	size_t cap = reader_left(r) / ROW_HEAD_LEN;
	size_t n = 0;

	*parts = calloc(cap + 1, sizeof **parts);
	if (*parts == NULL)
		check_fail("memory", "past", __FILE__, __LINE__);
	while (reader_left(r) > 0) {
		struct past_part *part = &(*parts)[n++];
		uint64_t slot = read_u64(r);
		uint16_t at = read_u16(r);
		struct blob row = { .len = read_u32(r) };
		row.data = reader_take(r, row.len);
		if (row.data == NULL || !past_part_decode(part, row)) {
			r->bad = true;
			break;
		}
		part->slot = slot;
		part->at = at;
	}
	return n;
}

/* Add the events of a frame. Its last slot may go on in the next one. */
static enum status
take_frame(struct fetching *fetching, struct blob body)
{
	struct reader r = reader_make(body.data, body.len);
	struct past_span *span = &fetching->span;
	uint64_t first = read_u64(&r);
	struct past_part *parts = NULL;

	size_t n = read_rows(&parts, &r);
	enum status status = r.bad || first == 0 ? ERR_MALFORMED : OK;
	if (span->first == 0)
		span->first = first;
	for (size_t i = 0; i < n && status == OK; i++) {
		if (parts[i].slot <= span->last ||
		    parts[i].at >= CHANGESET_PARTS_MAX)
			status = ERR_MALFORMED;
	}
	if (status == OK && n > 0)
		span->last = parts[n - 1].slot - 1;
	if (status == OK)
		status = past_add(fetching->past, parts, n, span,
		    &fetching->reason);
	free(parts);
	return status;
}

static enum status
take_end(struct fetching *fetching, struct blob body)
{
	struct pull_end end;

	enum status status = pull_end_read(&end, body);
	if (status != OK || end.status != OK) {
		fetching->is_lacking = status == OK && end.status == ERR_BUSY;
		fetching->reason = end.reason;
		return status != OK ? status : end.status;
	}
	if (end.chosen_slot < fetching->span.last || fetching->span.first == 0)
		return ERR_MALFORMED;
	fetching->span.last = end.chosen_slot;
	return past_add(fetching->past, NULL, 0, &fetching->span,
	    &fetching->reason);
}

/* Runs on the thread of the stream. */
static void
receive_past(void *arg, enum status status, struct stream *stream,
    const struct reason *reason)
{
	struct fetching *fetching = arg;
	enum peer_frame type = PEER_PAST;
	struct blob body;

	if (status != OK)
		fetching->reason = *reason;
	while (status == OK && type == PEER_PAST) {
		status = stream_receive(stream, &type, &body);
		if (status == OK && type == PEER_PAST)
			status = take_frame(fetching, body);
		else if (status == OK)
			status = type == PEER_END ? take_end(fetching, body) :
						    ERR_MALFORMED;
	}
	fetching->status = status;
	sem_post(&fetching->is_done);
}

static enum status
fetch_from(struct group *group, uint32_t registrar, struct fetching *fetching)
{
	const struct pull pull = { .kind = PULL_PAST,
		.value = fetching->span.last };
	uint8_t body[PULL_MAX];
	struct writer w = writer_make(body, sizeof body);

	pull_write(&w, &pull);
	sem_init(&fetching->is_done, 0, 0);
	enum status status = peers_call(group->peers, registrar, PEER_PULL,
	    (struct blob){ body, writer_len(&w) }, receive_past, fetching);
	if (status != OK) {
		sem_destroy(&fetching->is_done);
		return status;
	}
	group_wait(&fetching->is_done);
	return fetching->status;
}

enum status
group_fetch_past(struct group *group, struct past *past, struct reason *reason)
{
	enum status status = ERR_NOT_FOUND;
	bool is_asked = false;
	bool may_have = false;

	reason_set(reason, "there is no other registrar");
	if (group == NULL)
		return ERR_NOT_FOUND;
	pthread_mutex_lock(&group->mutex);
	struct registrar_table members = group->members;
	pthread_mutex_unlock(&group->mutex);
	for (unsigned i = 0; i < members.n && status != OK; i++) {
		const struct registrar *row = &members.rows[i];
		struct fetching fetching = { .past = past,
			.span = past_span(past) };
		if (row->record.id == engine_identity(group->env.engine)->id ||
		    row->record.state == REGISTRAR_INVITED)
			continue;
		status = fetch_from(group, row->record.id, &fetching);
		is_asked = true;
		may_have = may_have || !fetching.is_lacking;
		if (status != OK)
			reason_set(reason, "registrar %s: %s", row->name,
			    fetching.reason.text[0] != '\0' ?
				fetching.reason.text :
				status_text(status));
	}
	if (status == OK || !is_asked)
		return status;
	return may_have ? ERR_TIMED_OUT : ERR_STALE;
}

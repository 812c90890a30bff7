/*
 * Registrars pass the events of earlier slots on to those that have joined
 * later, and to those whose past was damaged (PULL_PAST in peer/pull.h).
 */
#include "service/group_internal.h"

#include "peer/pull.h"
#include "state/past_frames.h"

/* --- sending */

static enum status
put_frame(void *arg, enum peer_frame type, struct blob body,
    struct reason *reason)
{
	(void)reason;
	return stream_send(arg, type, body);
}

enum status
group_send_past(struct group *group, struct stream *stream, uint64_t after_slot)
{
	struct past *past = group->service->past;
	const struct past_span span = past_span(past);
	struct reason reason = { "" };

	if (span.last <= after_slot)
		return group_send_end(stream, ERR_BUSY, 0,
		    "this registrar lacks these events, too");
	enum status status = past_frames_send(past, after_slot, &span,
	    put_frame, stream, &reason);
	return group_send_end(stream, status, span.last, reason.text);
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

/* Add the events of a frame. Its last slot may go on in the next one. */
static enum status
take_frame(struct fetching *fetching, struct blob body)
{
	struct reader r = reader_make(body.data, body.len);
	struct past_span *span = &fetching->span;
	uint64_t first = read_u64(&r);
	struct past_part *parts = NULL;
	struct arena arena;

	arena_init(&arena);
	size_t n = past_frame_read(&parts, &arena, &r);
	enum status status = r.bad || first == 0 ? ERR_MALFORMED : OK;
	if (span->first == 0)
		span->first = first;
	for (size_t i = 0; i < n && status == OK; i++) {
		if (parts[i].slot <= span->last)
			status = ERR_MALFORMED;
	}
	if (status == OK && n > 0)
		span->last = parts[n - 1].slot - 1;
	if (status == OK)
		status = past_add(fetching->past, parts, n, span,
		    &fetching->reason);
	arena_fini(&arena);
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
		if (row->record.id ==
			engine_identity(group->service->engine)->id ||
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

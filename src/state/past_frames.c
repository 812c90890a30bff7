/* Puts events into frames. Any thread may call it. */
#include "state/past_frames.h"

#include "base/check.h"
#include "base/xalloc.h"

#include <stdlib.h>

enum {
	FRAME_LEN = 256 * 1024, /* bytes of a frame, or one part */
	FIRST_LEN = 8,          /* first slot, at the start of a frame */
};

struct sending {
	const struct past_span *span;
	copy_put_fn *put;
	void *arg;
	struct reason *reason;
	struct arena arena;
	uint8_t *room; /* PEER_BODY_MAX bytes */
	struct writer w;
	enum status status;
};

static void
begin_frame(struct sending *sending)
{
	sending->w = writer_make(sending->room, PEER_BODY_MAX);
	write_u64(&sending->w, sending->span->first);
}

static void
send_frame(struct sending *sending)
{
	sending->status = sending->put(sending->arg, PEER_PAST,
	    (struct blob){ sending->room, writer_len(&sending->w) },
	    sending->reason);
	begin_frame(sending);
}

static bool
send_part(void *arg, const struct past_part *part)
{
	struct sending *sending = arg;
	struct writer *w = &sending->w;

	if (part->slot > sending->span->last)
		return false;
	struct blob row = past_part_encode(&sending->arena, part);
	if (writer_len(w) > FIRST_LEN &&
	    writer_len(w) + PAST_ROW_HEAD_LEN + row.len > FRAME_LEN)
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
past_frames_send(struct past *past, uint64_t after_slot,
    const struct past_span *span, copy_put_fn *put, void *arg,
    struct reason *reason)
{
	struct sending sending = { .span = span,
		.put = put,
		.arg = arg,
		.reason = reason,
		.room = xmalloc(PEER_BODY_MAX) };

	arena_init(&sending.arena);
	begin_frame(&sending);
	enum status status = past_after(past, after_slot, send_part, &sending);
	if (status != OK)
		reason_set(reason, "this registrar cannot read its past");
	else if (sending.status == OK)
		send_frame(&sending);
	arena_fini(&sending.arena);
	free(sending.room);
	return sending.status != OK ? sending.status : status;
}

size_t
past_frame_read(struct past_part **parts, struct arena *arena, struct reader *r)
{
	const size_t cap = reader_left(r) / PAST_ROW_HEAD_LEN;
	size_t n = 0;

	*parts = arena_alloc(arena, (cap + 1) * sizeof **parts);
	while (reader_left(r) > 0) {
		struct past_part *part = &(*parts)[n++];
		uint64_t slot = read_u64(r);
		uint16_t at = read_u16(r);
		struct blob row = { .len = read_u32(r) };
		row.data = reader_take(r, row.len);
		if (row.data == NULL || at >= CHANGESET_PARTS_MAX ||
		    !past_part_decode(part, row)) {
			r->bad = true;
			break;
		}
		part->slot = slot;
		part->at = at;
	}
	return n;
}

/* Collects events into frames. */
#include "api/events_read.h"

#include "base/check.h"
#include "base/xalloc.h"
#include "nameserver/history.h"

#include <stdlib.h>

enum {
	FRAME_BYTES = 64 * 1024, /* one event more than fits is no frame */
};

struct sending {
	const struct changes_sink *sink;
	uint8_t *space;
	struct writer w;
	struct history_reader reader;
	enum status status;
};

static void
flush(struct sending *sending)
{
	size_t len = writer_len(&sending->w);

	if (len > 0 && sending->status == OK)
		sending->status = sending->sink->put(sending->sink->arg,
		    (struct blob){ sending->space, len });
	sending->w = writer_make(sending->space, FRAME_BYTES);
}

static void
send_txt(struct sending *sending, const uint8_t *txt, size_t len)
{
	if (writer_len(&sending->w) + 2 + len > FRAME_BYTES)
		flush(sending);
	write_u16(&sending->w, (uint16_t)len);
	write_bytes(&sending->w, txt, len);
	ensure(!sending->w.bad);
}

static bool
send_entry(void *arg, const struct history_entry *entry)
{
	struct sending *sending = arg;
	struct event_reader events;
	struct history_event event;
	uint8_t txt[EVENT_TXT_MAX];

	events_begin(&events, entry->events);
	while (events_next(&events, &event)) {
		if (event.kind < EVENT_KINDS)
			send_txt(sending, txt,
			    history_event_txt(txt, entry, &event,
				&sending->reader));
	}
	return sending->status == OK &&
	    !sending->sink->is_over(sending->sink->arg);
}

static enum status
send_history(struct service *service, const struct name_class *name,
    struct sending *sending)
{
	const struct history_source source = service_history(service);
	struct blob *txts = NULL;
	struct arena arena;
	size_t n = 0;

	arena_init(&arena);
	enum status status = history_list(&arena, &txts, &n, &source, name,
	    &sending->reader);
	for (size_t i = 0; i < n && status == OK; i++)
		send_txt(sending, txts[i].data, txts[i].len);
	arena_fini(&arena);
	return status;
}

/* Send all events after a slot. */
static enum status
send_since(struct service *service, const struct events_order *order,
    struct sending *sending)
{
	const struct changes_sink *sink = sending->sink;

	enum status status = service_events_after(service, order->after_slot,
	    send_entry, sending);
	return sink->is_over(sink->arg) ? ERR_CLOSED : status;
}

enum status
events_read(struct service *service, const struct events_order *order,
    const struct changes_sink *sink, struct reason *reason)
{
	struct sending sending = { .sink = sink,
		.reader = { .is_authority = true,
		    .wants_holder = order->wants_holder } };
	enum status status;

	sending.space = xmalloc(FRAME_BYTES);
	sending.w = writer_make(sending.space, FRAME_BYTES);
	if (tn_count(order->name.tn) > 0)
		status = send_history(service, &order->name, &sending);
	else
		status = send_since(service, order, &sending);
	flush(&sending);
	free(sending.space);
	if (status == ERR_IO || status == ERR_CORRUPT)
		reason_set(reason,
		    "this registrar cannot read its store: ask another one");
	return status != OK ? status : sending.status;
}

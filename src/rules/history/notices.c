/* Copies the contacts of the numbers in a transaction's events into it. */
#include "rules/history/notices.h"

#include "model/event.h"
#include "model/port_order.h"
#include "model/recipients.h"

/* Hidden recipients are charged to nobody, so they get little space. */
enum { HIDDEN_BYTES = 4096, HIDDEN_BYTES_PER_EVENT = 128 };

static bool
is_notified(const struct history_event *event)
{
	if (event->is_block)
		return false;
	switch (event->kind) {
	case EVENT_CHANGED:
		return history_event_names(event, "contact");
	case EVENT_RELEASED:
	case EVENT_PIN_SET:
	case EVENT_PORT_CODE_ISSUED:
	case EVENT_LOCKED:
	case EVENT_UNLOCKED:
	case EVENT_FROZEN:
	case EVENT_UNFROZEN:
	case EVENT_PIN_WRONG:
		return true;
	default:
		return history_event_is_port_news(event->kind);
	}
}

/* The name stays out of the write set, whose size counts as work. */
static enum status
get_before(struct node *out, const struct write_set *write_set, struct blob owner)
{
	const struct write_set_name *name = write_set_peek(write_set, owner);
	const struct view *view = write_set->view;

	if (name == NULL)
		return view->get(view->arg, owner, write_set->arena, out);
	*out = name->before;
	return OK;
}

static enum status
find_recipients(struct recipients *out, const struct write_set *write_set,
    const struct transaction *transaction, const struct history_event *event)
{
	const struct subject number = { .tn = event->number };
	const struct owner whois = subject_owner(number, "", "w");
	struct node log = { .rrsets.len = 0 };
	struct node before;

	enum status status = get_before(&before, write_set, owner_blob(&whois));
	if (status == OK && history_event_is_port_news(event->kind)) {
		const struct owner owner = contact_log_owner(event->number);
		status = get_before(&log, write_set, owner_blob(&owner));
	}
	if (status != OK)
		return status;
	/* A first contact is told only of an open order, whose warning it has missed. */
	if (event->kind == EVENT_CHANGED &&
	    !attribute_in(before.rrsets, ATTRIBUTE_CONTACT, &(struct blob){ .len = 0 })) {
		const struct owner index = order_index_owner(event->number);
		struct node order;
		out->n = 0;
		status = get_before(&order, write_set, owner_blob(&index));
		if (status != OK || order.rrsets.len == 0)
			return status;
	}
	const struct name_change *change = transaction_change_of(transaction, owner_blob(&whois));
	struct blob after = before.rrsets;
	if (change != NULL)
		status = rrsets_patch(
		    write_set->arena, &after, before.rrsets, change->removed, change->added);
	if (status == OK)
		recipients_read(out, log.rrsets, before.rrsets, after);
	return status;
}

enum status
notices_address(struct transaction *transaction, bool *is_hidden, const struct write_set *write_set)
{
	struct arena *arena = write_set->arena;
	struct number_recipients *list = NULL;
	struct number_recipients **end = &list;
	size_t hidden_cap = HIDDEN_BYTES;
	struct event_reader reader;
	struct history_event event;
	struct recipients found;

	*is_hidden = false;
	transaction->recipients = (struct blob){ .len = 0 };
	if (transaction->events.len == 0)
		return OK;
	uint8_t *events = arena_copy(arena, transaction->events.data, transaction->events.len);
	events_begin(&reader, transaction->events);
	while (events_next(&reader, &event)) {
		if (!is_notified(&event))
			continue;
		*is_hidden |=
		    event.kind == EVENT_PIN_WRONG || history_event_is_port_news(event.kind);
		const enum status status = find_recipients(&found, write_set, transaction, &event);
		if (status != OK)
			return status;
		if (found.n == 0)
			continue;
		events_mark_recipients(&reader, events);
		hidden_cap += HIDDEN_BYTES_PER_EVENT;
		const size_t len = found.n * sizeof found.at[0];
		const struct number_recipients one = { NULL, event.number,
			arena_copy(arena, found.at, len), found.n };
		*end = arena_copy(arena, &one, sizeof one);
		end = &(*end)->next;
	}
	if (list == NULL)
		return OK;
	size_t cap = transaction_recipients_cap(transaction);
	if (*is_hidden && cap > hidden_cap)
		cap = hidden_cap;
	transaction->events.data = events;
	transaction->recipients = recipients_encode(arena, list, cap);
	return OK;
}

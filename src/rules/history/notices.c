/* Looks up whom to notify of each event of a transaction, and stores those contacts in the
 * transaction. */
#include "rules/history/notices.h"

#include "model/event.h"
#include "model/port_order.h"
#include "model/recipients.h"

/* Recipients are "hidden" if the sender of the request may not read them, as in a port. They count
 * against nobody's quota, so they get little space: a fixed amount, plus some for each event. */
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

/* Find whom to notify of one event. The names that this reads are not added to the write set,
 * because the size of the write set counts as the request's work.
 * @param scratch holds the records that `out` points into. */
static enum status
find_recipients(struct recipients *out, const struct write_set *write_set,
    const struct transaction *transaction, const struct history_event *event, struct arena *scratch)
{
	const struct subject number = { .tn = event->number };
	const struct owner whois = subject_owner(number, "", "w");
	struct node log = { .rrsets.len = 0 };
	struct write_set_name *loaded;
	struct node before;

	enum status status =
	    write_set_read(&loaded, &before, write_set, owner_blob(&whois), scratch);
	if (status == OK && history_event_is_port_news(event->kind)) {
		const struct owner owner = contact_log_owner(event->number);
		status = write_set_read(&loaded, &log, write_set, owner_blob(&owner), scratch);
	}
	if (status != OK)
		return status;
	/* When a number gets its first contact, send a notice only if a port order is open for the
	 * number. The new contact has then missed the warning about that order. */
	if (event->kind == EVENT_CHANGED &&
	    !attribute_in(before.rrsets, ATTRIBUTE_CONTACT, &(struct blob){ .len = 0 })) {
		const struct owner index = order_index_owner(event->number);
		struct node order;
		out->n = 0;
		status = write_set_read(&loaded, &order, write_set, owner_blob(&index), scratch);
		if (status != OK || order.rrsets.len == 0)
			return status;
	}
	const struct name_change *change = transaction_change_of(transaction, owner_blob(&whois));
	struct blob after = before.rrsets;
	if (change != NULL)
		status =
		    rrsets_patch(scratch, &after, before.rrsets, change->removed, change->added);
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
	struct arena *scratch = arena_create_child(arena);
	events_begin(&reader, transaction->events);
	while (events_next(&reader, &event)) {
		if (!is_notified(&event))
			continue;
		*is_hidden |=
		    event.kind == EVENT_PIN_WRONG || history_event_is_port_news(event.kind);
		arena_reset(scratch);
		const enum status status =
		    find_recipients(&found, write_set, transaction, &event, scratch);
		if (status != OK)
			return status;
		if (found.n == 0)
			continue;
		events_mark_recipients(&reader, events);
		hidden_cap += HIDDEN_BYTES_PER_EVENT;
		for (size_t i = 0; i < found.n; i++) {
			struct blob *address = &found.at[i].contact.address;
			*address = arena_copy_blob(arena, *address);
		}
		const size_t len = found.n * sizeof found.at[0];
		const struct number_recipients recipients = { NULL, event.number,
			arena_copy(arena, found.at, len), found.n };
		*end = arena_copy(arena, &recipients, sizeof recipients);
		end = &(*end)->next;
	}
	arena_fini(scratch);
	if (list == NULL)
		return OK;
	size_t cap = transaction_recipients_cap(transaction);
	if (*is_hidden && cap > hidden_cap)
		cap = hidden_cap;
	transaction->events.data = events;
	transaction->recipients = recipients_encode(arena, list, cap);
	return OK;
}

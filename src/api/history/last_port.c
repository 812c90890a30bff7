/*
 * Reads a number's events from the newest on, until one says how its holder got it. An undone
 * port is passed over because it led to another carrier, and the undo's own events do not count.
 *
 * A carrier can make the history of its numbers as long as it likes. So only one page of events is
 * read, whose work is bounded, and a port that lies further back is unknown.
 */
#include "api/history/last_port.h"

#include "api/history/history_page.h"

#include <stdlib.h>
#include <string.h>

enum { EVENTS_MAX = 100 };

static bool
is_relevant(void *arg, const struct history_entry *entry, const struct history_event *event)
{
	(void)arg;
	(void)entry;
	return !event->is_block && !event->is_undo;
}

/* An import records a port that took place earlier. Unless its row said when, the day is unknown:
 * otherwise the first load would make a whole country look ported today.
 * @param next the event that follows the port, or NULL. */
static void
date_port(char out[DATE_TEXT], const struct event_item *port, const struct event_item *next)
{
	if (port->event.order.len > 0)
		date_format(out, port->entry.time_ms);
	else if (next != NULL && next->event.kind == EVENT_BACKDATED &&
	    next->entry.slot == port->entry.slot && next->entry.at == port->entry.at &&
	    date_is_valid(next->event.detail))
		memcpy(out, next->detail, DATE_TEXT);
}

/* @param page the newest event first. */
static void
search(char out[DATE_TEXT], const struct history_page *page, struct blob holder)
{
	for (size_t i = 0; i < page->n; i++) {
		const struct history_event *event = &page->items[i].event;
		if (!blob_equal(blob_of_text(event->to), holder))
			continue;
		if (event->kind == EVENT_ALLOCATED || event->kind == EVENT_ASSIGNED)
			return;
		if (event->kind == EVENT_RELABELED)
			holder = blob_of_text(event->from);
		if (event->kind == EVENT_PORTED) {
			date_port(out, &page->items[i], i > 0 ? &page->items[i - 1] : NULL);
			return;
		}
	}
}

enum status
last_port_find(
    char out[DATE_TEXT], struct service *service, const struct number_state *state, uint64_t slot)
{
	const struct event_query query = { .is_authority = true,
		.number = { .tn = state->assignment },
		.kinds = EVENT_BIT(EVENT_PORTED) | EVENT_BIT(EVENT_BACKDATED) |
		    EVENT_BIT(EVENT_RELABELED) | EVENT_BIT(EVENT_ALLOCATED) |
		    EVENT_BIT(EVENT_ASSIGNED),
		.select = is_relevant,
		.is_newest_first = true,
		.cursor.slot = UINT64_MAX,
		.last = slot,
		.limit = EVENTS_MAX };
	struct history_page page;

	out[0] = '\0';
	if (state->status != NUMBER_ASSIGNED || tn_count(state->assignment) == 0)
		return OK;
	const enum status status = history_page_read(&page, service, &query);
	if (status == OK)
		search(out, &page, state->holder);
	free(page.items);
	return status;
}

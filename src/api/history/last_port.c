/*
 * Finds the date of a number's last port. The search reads the events, newest first, until an event
 * shows how the holder got the number. Undo events are skipped, and so are the ports and
 * relabelings that were undone.
 *
 * A carrier can make a number's history arbitrarily long. To bound the work, the search reads at
 * most EVENTS_MAX events. If the port is older than those, its date remains unknown.
 */
#include "api/history/last_port.h"

#include "api/history/history_page.h"
#include "base/check.h"
#include "replica/service/service.h"

#include <stdlib.h>
#include <string.h>

enum { EVENTS_MAX = 100 };

/* Get the date of a port. A port without an order was imported, and took place before the import.
 * Its date is known only if the imported row had a `since`, such as 2019-03-01. Using the date of
 * the import instead would make all of a country's ports look as if they had happened on that day.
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

static bool
is_move(const struct history_event *event)
{
	return event->kind == EVENT_PORTED || event->kind == EVENT_RELABELED;
}

static bool
reverses(const struct history_event *undo, const struct history_event *event)
{
	return is_move(event) && strcmp(undo->from, event->to) == 0 &&
	    strcmp(undo->to, event->from) == 0;
}

/*
 * Find the port that brought a number to `holder`. An undo that matches no port or relabeling has
 * reversed another undo. For example, after a port from 1510 to 5678, an undo, and an undo of that
 * undo, the original port counts again.
 * @param page the events, newest first.
 * @return the index of the port, or page->n if there is none.
 */
static size_t
search(const struct history_page *page, struct blob holder)
{
	/* A stack of the undos that have not been matched with an older event yet. */
	const struct history_event *undos[EVENTS_MAX];
	size_t n_undos = 0;
	size_t redone = page->n;

	require(page->n <= EVENTS_MAX);
	for (size_t i = 0; i < page->n; i++) {
		const struct history_event *event = &page->items[i].event;
		const bool is_to_holder = blob_is(holder, event->to);
		if (event->is_undo) {
			if (is_move(event))
				undos[n_undos++] = event;
		} else if (n_undos > 0 && reverses(undos[n_undos - 1], event)) {
			if (--n_undos == 0)
				redone = page->n;
			else if (is_to_holder && event->kind == EVENT_PORTED && redone == page->n)
				redone = i;
		} else if (is_to_holder && event->kind == EVENT_RELABELED) {
			holder = blob_of_text(event->from);
		} else if (is_to_holder && event->kind != EVENT_BACKDATED) {
			return event->kind == EVENT_PORTED && i < redone ? i : redone;
		}
	}
	return redone;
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
		.omits_blocks = true,
		.is_newest_first = true,
		.cursor.slot = UINT64_MAX,
		.last = slot,
		.limit = EVENTS_MAX };
	struct history_page page;

	out[0] = '\0';
	if (state->status != NUMBER_ASSIGNED || tn_count(state->assignment) == 0)
		return OK;
	const enum status status = history_page_read(&page, service, &query);
	if (status == OK) {
		const size_t i = search(&page, state->holder);
		if (i < page.n)
			date_port(out, &page.items[i], i > 0 ? &page.items[i - 1] : NULL);
	}
	free(page.items);
	return status;
}

static bool
is_of_subject(void *arg, const struct history_entry *entry, const struct history_event *event)
{
	const struct subject *subject = arg;

	(void)entry;
	return subject_compare(*subject, (struct subject){ event->number, event->is_block }) == 0;
}

uint64_t
last_move_ms(struct service *service, struct subject subject)
{
	const struct event_query query = { .is_authority = true,
		.number = subject,
		.kinds = EVENT_BIT(EVENT_PORTED) | EVENT_BIT(EVENT_TRANSFERRED) |
		    EVENT_BIT(EVENT_RELABELED) | EVENT_BIT(EVENT_ALLOCATED) |
		    EVENT_BIT(EVENT_ASSIGNED),
		.select = is_of_subject,
		.select_arg = &subject,
		.is_newest_first = true,
		.cursor.slot = UINT64_MAX,
		.last = service_history_last(service),
		.limit = 1 };
	struct history_page page;
	uint64_t time_ms = 0;

	if (history_page_read(&page, service, &query) == OK && page.n > 0)
		time_ms = page.items[0].entry.time_ms;
	free(page.items);
	return time_ms;
}

/* Reads the names of an action from its events, which outlast its changesets. */
#include "api/history/undo_names.h"

#include "base/xalloc.h"
#include "model/event.h"

#include <stdlib.h>

struct listing {
	const struct action *action;
	uint64_t slot;
	struct subject *names;
	size_t n;
	size_t cap;
};

static bool
changes_number(const struct history_event *event)
{
	return tn_count(event->number) > 0 && event->kind != EVENT_PIN_WRONG &&
	    event->kind != EVENT_BACKDATED && !history_event_is_order_step(event->kind) &&
	    event->kind != EVENT_POOL_LOW;
}

uint32_t
undo_names_count(const struct history_entry *entry)
{
	struct event_reader reader;
	struct history_event event;
	uint64_t last = 0;
	uint32_t n = 0;

	events_begin(&reader, entry->events);
	while (events_next(&reader, &event)) {
		if (!changes_number(&event))
			continue;
		n += event.number.packed != last;
		last = event.number.packed;
	}
	return n;
}

static bool
add_names(void *arg, const struct history_entry *entry)
{
	struct listing *listing = arg;
	struct event_reader reader;
	struct history_event event;

	if (entry->slot > listing->slot)
		return false;
	if (!action_equal(&entry->action, listing->action))
		return true;
	events_begin(&reader, entry->events);
	while (events_next(&reader, &event)) {
		if (!changes_number(&event))
			continue;
		if (listing->n == listing->cap) {
			listing->cap = 2 * listing->cap + 1;
			listing->names =
			    xrealloc(listing->names, listing->cap * sizeof *listing->names);
		}
		listing->names[listing->n++] = (struct subject){ event.number, event.is_block };
	}
	return true;
}

static int
compare_names(const void *a, const void *b)
{
	return subject_compare(*(const struct subject *)a, *(const struct subject *)b);
}

enum status
undo_names_list(struct subject **out, size_t *n, struct service *service,
    const struct action *action, uint64_t slot)
{
	struct listing listing = { .action = action, .slot = slot };
	const enum status status = service_events_after(service, slot - 1, add_names, &listing);
	struct subject *names = listing.names;

	if (listing.n > 1)
		qsort(names, listing.n, sizeof *names, compare_names);
	*out = names;
	*n = 0;
	for (size_t i = 0; i < listing.n; i++) {
		if (*n == 0 || subject_compare(names[*n - 1], names[i]) != 0)
			names[(*n)++] = names[i];
	}
	return status;
}

/* Searches the changes of a carrier's record, newest first, for the one that added the carrier. */
#include "storage/code_reuse.h"

#include <stdlib.h>
#include <string.h>

enum { SLOTS_MAX = 10000 };

struct search {
	const char *ocn;
	struct code_reuse at; /* the slot that was read last */
	bool is_added;        /* that slot added the carrier */
};

static bool
on_entry(void *arg, const struct history_entry *entry)
{
	struct search *search = arg;
	struct event_reader reader;
	struct history_event event;

	if (entry->slot != search->at.slot)
		return false;
	search->at.time_ms = entry->time_ms;
	for (events_begin(&reader, entry->events); events_next(&reader, &event);
	    events_skip_run(&reader))
		search->is_added |= event.kind == EVENT_CARRIER_CHANGED && event.was_unassigned &&
		    strcmp(event.to, search->ocn) == 0;
	return true;
}

enum status
code_reuse_find(struct code_reuse *out, struct store *store, const char *ocn, uint64_t after)
{
	struct topic_query query = { .ocn = ocn,
		.topics = EVENT_BIT(EVENT_CARRIER_CHANGED),
		.low = after + 1,
		.high = store_last_slot(store),
		.wants_last = true };
	struct search search = { .ocn = ocn };
	struct slots slots = { .n = TOPIC_SLOTS };
	enum status status = OK;
	size_t n_read = 0;

	*out = (struct code_reuse){ .slot = 0 };
	while (status == OK && slots.n == TOPIC_SLOTS && !search.is_added && n_read < SLOTS_MAX) {
		status = store_slots_of_topics(store, &slots, &query);
		for (size_t i = slots.n; i > 0 && status == OK && !search.is_added; i--, n_read++) {
			search.at.slot = slots.at[i - 1];
			query.high = search.at.slot - 1;
			status = store_events_after(store, query.high, on_entry, &search);
		}
		free(slots.at);
	}
	if (status != OK || (!search.is_added && n_read < SLOTS_MAX))
		return status;
	/* The first carrier with a code has no predecessor. Earlier events are its own, as when the
	 * authority has forced an allocation before adding the carrier. */
	query.low = 1;
	status = store_slots_of_topics(store, &slots, &query);
	if (slots.n > 0)
		*out = search.at;
	free(slots.at);
	return status;
}

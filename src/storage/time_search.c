/* Finds slots (positions in the cluster's log) by their time. This searches the history's events,
 * which are kept forever, rather than the changesets, which expire. */
#include "storage/time_search.h"

#include "base/check.h"

#include <stdlib.h>

struct probe {
	uint64_t slot; /* UINT64_MAX if there is no further entry */
	uint64_t time_ms;
};

static bool
note_entry(void *arg, const struct history_entry *entry)
{
	*(struct probe *)arg = (struct probe){ entry->slot, entry->time_ms };
	return false;
}

/* Read the first history entry at or after a slot. */
static enum status
probe_at(struct probe *out, struct time_search *search, struct store *store, uint64_t slot)
{
	*out = (struct probe){ .slot = UINT64_MAX };
	search->n_reads++;
	return store_events_after(store, slot - 1, note_entry, out);
}

/* In a run of slots whose times never go back, find the slot after the last event that is dated
 * before time_ms. */
static enum status
bisect(uint64_t *out, struct time_search *search, struct store *store, struct time_run run,
    uint64_t time_ms)
{
	enum status status = OK;
	struct probe probe;

	while (run.low <= run.high && status == OK) {
		const uint64_t middle = run.low + (run.high - run.low) / 2;
		status = probe_at(&probe, search, store, middle);
		if (probe.slot <= run.high && probe.time_ms < time_ms)
			run.low = probe.slot + 1;
		else
			run.high = middle - 1;
	}
	*out = run.low;
	return status;
}

/* Remove from the search the next run of slots in which time never goes back, and return it in
 * `out`. The run reaches to the nearest rewind, a slot at which the clock was set back. */
static enum status
take_monotonic_run(struct time_run *out, struct time_search *search, struct store *store)
{
	const struct topic_query query = { .ocn = "",
		.topics = EVENT_BIT(TOPIC_REWIND),
		.low = search->low + 1,
		.high = search->high,
		.wants_last = search->wants_last };
	struct slots rewinds;

	search->n_reads++;
	const enum status status = store_slots_of_topics(store, &rewinds, &query);
	*out = (struct time_run){ .low = search->low, .high = search->high };
	if (search->wants_last) {
		if (rewinds.n > 0)
			out->low = rewinds.at[rewinds.n - 1];
		search->high = out->low - 1;
	} else {
		if (rewinds.n > 0)
			out->high = rewinds.at[0] - 1;
		search->low = out->high + 1;
	}
	free(rewinds.at);
	return status;
}

enum status
time_search_next(struct time_run *out, struct time_search *search, struct store *store)
{
	require(search->low > 0);
	*out = (struct time_run){ .low = search->low };
	while (search->low <= search->high) {
		struct probe first;
		enum status status = take_monotonic_run(out, search, store);
		if (status == OK && search->until_ms != 0) {
			status = bisect(&out->high, search, store, *out, search->until_ms);
			out->high--;
		}
		if (status == OK && search->since_ms != 0)
			status = bisect(&out->low, search, store, *out, search->since_ms);
		if (status == OK)
			status = probe_at(&first, search, store, out->low);
		if (status != OK)
			return status;
		if (first.slot <= out->high) {
			out->first = first.slot;
			out->first_ms = first.time_ms;
			break;
		}
	}
	return OK;
}

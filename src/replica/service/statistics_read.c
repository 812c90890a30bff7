/*
 * The counters of the whole zone are kept in the store. Those of a prefix, or of another time zone
 * than UTC, are recounted from the history's events. The history is ordered by slot (the position
 * in the cluster's log), and its index tells which slots have relevant events, so that the others
 * can be skipped.
 */
#include "replica/service/statistics_read.h"

#include "base/text.h"
#include "base/xalloc.h"
#include "model/aging.h"
#include "storage/time_search.h"

#include <stdlib.h>

enum {
	/* If a prefix has more index rows than this, or a carrier more slots, there is little to
	 * skip, so all slots are read. */
	INDEX_ROWS_MAX = 4096,
	CARRIER_SLOTS_MAX = 65536,
	/* Skip only gaps of more than this many slots. Slots that are closer together are probably
	 * stored in the same database row. */
	SKIP_MIN = 4,
};

struct recount {
	const struct statistics_sink *sink;
	const struct time_zone *zone;
	struct statistics statistics;
	bool reads_all;  /* read all slots, not only those in `slots` */
	uint64_t *slots; /* the slots still to be read, descending */
	size_t n_slots;
	size_t cap_slots;
	bool has_skipped; /* the last read stopped early, in order to skip slots */
};

static bool
note_slot(void *arg, uint64_t slot)
{
	struct recount *recount = arg;

	recount->slots =
	    xgrow(recount->slots, &recount->cap_slots, recount->n_slots + 1, sizeof slot);
	recount->slots[recount->n_slots++] = slot;
	return true;
}

static bool
count_entry(void *arg, const struct history_entry *entry)
{
	struct recount *recount = arg;
	size_t *n = &recount->n_slots;

	while (*n > 0 && recount->slots[*n - 1] < entry->slot)
		--*n;
	if (!recount->reads_all && (*n == 0 || recount->slots[*n - 1] - entry->slot > SKIP_MIN)) {
		recount->has_skipped = true;
		return false;
	}
	struct history_entry local = *entry;
	local.time_ms = time_zone_local_ms(recount->zone, entry->time_ms);
	statistics_add(&recount->statistics, &local);
	return !recount->sink->is_canceled(recount->sink->arg);
}

/* Note the slots with a carrier's events. @return as store_find_slots. */
static enum status
find_carrier_slots(struct recount *recount, struct store *store, uint64_t after)
{
	struct topic_query query = { .ocn = recount->statistics.query->subject,
		.topics = EVENT_ALL_KINDS,
		.low = after + 1,
		.high = store_last_slot(store),
		.wants_last = true };
	struct slots found;

	while (recount->n_slots < CARRIER_SLOTS_MAX) {
		enum status status = store_slots_of_topics(store, &found, &query);
		for (size_t i = found.n; i-- > 0;)
			(void)note_slot(recount, found.at[i]);
		free(found.at);
		if (status != OK || found.n < TOPIC_SLOTS)
			return status;
		query.high = recount->slots[recount->n_slots - 1] - 1;
	}
	return ERR_TOO_LONG;
}

static enum status
count_history(struct recount *recount, struct store *store)
{
	const struct statistics_query *query = recount->statistics.query;
	struct history_query search = { .numbers = &recount->statistics.prefix,
		.n_numbers = 1,
		.with_longer = true,
		.rows_max = INDEX_ROWS_MAX,
		.visit = note_slot,
		.arg = recount };
	/* East of Greenwich, the first day begins on the day before in UTC. */
	const uint32_t margin = query->first_day > 0 && !time_zone_is_utc(recount->zone);
	struct time_search period = { .since_ms = (uint64_t)(query->first_day - margin) * DAY_MS,
		.low = 1,
		.high = store_last_slot(store) };
	struct time_run run;

	enum status status = time_search_next(&run, &period, store);
	if (status != OK)
		return status;
	search.after = run.low - 1;
	/* For a carrier, find the slots by the carrier and not by the prefix. Otherwise the
	 * response time would tell the carrier what other carriers did with a number. */
	if (query->subject[0] != '\0' && query->table != STATISTICS_GROWTH)
		status = find_carrier_slots(recount, store, search.after);
	else if (tn_count(recount->statistics.prefix) > 0)
		status = store_find_slots(store, &search);
	else
		status = ERR_TOO_LONG;
	recount->reads_all = status == ERR_TOO_LONG;
	if (recount->reads_all)
		return store_events_after(store, search.after, count_entry, recount);
	while (status == OK && recount->n_slots > 0) {
		recount->has_skipped = false;
		status = store_events_after(
		    store, recount->slots[recount->n_slots - 1] - 1, count_entry, recount);
		if (!recount->has_skipped)
			break;
	}
	return status;
}

static enum status
count_name(void *arg, struct blob owner, const struct node *node)
{
	struct recount *recount = arg;

	statistics_add_name(&recount->statistics, owner, node->rrsets, 1);
	return recount->sink->is_canceled(recount->sink->arg) ? ERR_CLOSED : OK;
}

enum status
statistics_read(struct service *service, const struct statistics_query *query, struct tn prefix,
    const struct time_zone *zone, const struct statistics_sink *sink)
{
	struct store *store = engine_store(service->engine);
	struct recount recount = {
		.sink = sink, .zone = zone, .statistics = { .prefix = prefix, .query = query }
	};
	struct reason unused;
	enum status status;

	/* Aging has no days, and a trend does not depend on when its days begin. */
	if (tn_count(prefix) == 0 &&
	    (time_zone_is_utc(zone) || query->table == STATISTICS_AGING ||
		query->table == STATISTICS_GROWTH))
		return store_statistics(store, query, sink->visit, sink->arg);
	if (query->table == STATISTICS_AGING)
		status = store_walk(store, aging_subtree, count_name, &recount, &unused);
	else
		status = count_history(&recount, store);
	if (sink->is_canceled(sink->arg))
		status = ERR_CLOSED;
	statistics_drain(&recount.statistics, status == OK ? sink->visit : NULL, sink->arg);
	free(recount.slots);
	return status;
}

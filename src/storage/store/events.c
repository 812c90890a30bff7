/*
 * Stores the history. A history entry has the events of one request, and is identified by its slot
 * (position in the cluster's log) and its index in that slot. Events are queued in the same batch
 * as their changes, and written in the same database transaction. A reader continues in the batches
 * where the database ends, so it never waits for the writer.
 *
 *   events.db   slot, index in it -> history entries (history_rows.h)
 *   index.db    number, carrier, topic -> slots (history_index.h)
 *   meta.db     "events" -> 8 last slot with events
 */
#include "storage/store/internal.h"

#include "base/xalloc.h"

#include <errno.h>
#include <stdlib.h>

enum {
	HEAD_LEN = 8,
	EVENT_EXTRA = 64, /* memory overhead per entry, bytes */
};

static char head_name[] = "events";

/* --- reading */

/* Append a batch's history entries to `row`, starting at index `at` of a slot. The caller holds
 * store->lock. */
static int
read_pending(struct history_row *row, struct arena *arena, const struct batch *batch, uint64_t slot,
    uint16_t at)
{
	size_t low = 0;
	size_t high = batch != NULL ? batch->n_events : 0;
	const size_t end = high;

	while (low < high) {
		const size_t middle = low + (high - low) / 2;
		const struct history_encoded *encoded = &batch->events[middle];
		if (encoded->slot < slot || (encoded->slot == slot && encoded->at < at))
			low = middle + 1;
		else
			high = middle;
	}
	for (size_t len = 0; low < end && row->n < HISTORY_ROW_ENTRIES && len < STORE_PAGE; low++) {
		const struct history_encoded *encoded = &batch->events[low];
		struct history_entry *entry = &row->entries[row->n++];
		if (!history_entry_decode(entry, arena_copy_blob(arena, encoded->bytes)))
			return DB_VERIFY_BAD;
		entry->slot = encoded->slot;
		entry->at = encoded->at;
		len += encoded->bytes.len;
	}
	return row->n > 0 ? 0 : DB_NOTFOUND;
}

/* Like history_rows_read, but go on in the pending batches where the database ends. No entry can be
 * missed: a batch is emptied only once the database has all its events, and the writer cannot add
 * any there while this holds `pages`. */
static int
read_row(
    struct history_row *row, struct arena *arena, struct store *store, uint64_t slot, uint16_t at)
{
	pthread_rwlock_rdlock(&store->pages);
	int error = history_rows_read(row, arena, store->events, slot, at);
	if (error == DB_NOTFOUND) {
		pthread_mutex_lock(&store->lock);
		error = read_pending(row, arena, store->writing, slot, at);
		if (error == DB_NOTFOUND)
			error = read_pending(row, arena, store->filling, slot, at);
		pthread_mutex_unlock(&store->lock);
	}
	pthread_rwlock_unlock(&store->pages);
	return error;
}

/* Read the entries of the slots from first to last. `visit` runs without a
 * lock, so it may be slow. */
static int
read_slots(struct store *store, uint64_t first, uint64_t last, history_visit_fn *visit, void *arg)
{
	struct history_row *row = xmalloc(sizeof *row);
	uint64_t slot = first;
	uint16_t at = 0;
	struct arena arena;
	int error = 0;

	arena_init(&arena);
	while (error == 0 && slot <= last && !store->has_failed) {
		arena_reset(&arena);
		error = read_row(row, &arena, store, slot, at);
		for (unsigned i = 0; error == 0 && i < row->n; i++) {
			slot = row->entries[i].slot;
			at = (uint16_t)(row->entries[i].at + 1);
			if (slot > last || !visit(arg, &row->entries[i]))
				error = DB_NOTFOUND;
		}
	}
	arena_fini(&arena);
	free(row);
	return error == DB_NOTFOUND ? 0 : error;
}

static enum status
read_status(struct store *store, int error, struct reason *reason)
{
	return env_read_status(store, error, "read events", reason);
}

enum status
store_statistics(struct store *store, const struct statistics_query *query,
    statistics_visit_fn *visit, void *arg)
{
	struct reason unused;

	return read_status(store, counters_read(store, query, visit, arg), &unused);
}

uint64_t
store_last_slot(struct store *store)
{
	pthread_mutex_lock(&store->lock);
	const uint64_t slot = store->submitted.slot;
	pthread_mutex_unlock(&store->lock);
	return slot;
}

enum status
store_events_after(struct store *store, uint64_t slot, history_visit_fn *visit, void *arg)
{
	const uint64_t last = store_last_slot(store);
	struct reason unused;

	return read_status(
	    store, slot < last ? read_slots(store, slot + 1, last, visit, arg) : 0, &unused);
}

enum status
store_slots_of_number(struct store *store, struct slots *out, const struct slots_query *query)
{
	struct reason unused;

	const int error = history_index_find_events(store, out, query);
	return read_status(store, error, &unused);
}

enum status
store_slots_of_topics(struct store *store, struct slots *out, const struct topic_query *query)
{
	struct reason unused;

	const int error = history_index_find_topics(store, out, query);
	return read_status(store, error, &unused);
}

enum status
store_find_action(struct store *store, const struct action *action, struct arena *arena,
    uint64_t **slots, size_t *n)
{
	struct slots found;

	enum status status = store_slots_of_number(
	    store, &found, &(struct slots_query){ .action = action, .ocn = "" });
	*n = found.n;
	*slots = arena_copy(arena, found.at, found.n * sizeof *found.at);
	free(found.at);
	return status;
}

static enum status
find_slots_of_any(struct store *store, const struct history_query *query)
{
	struct topic_query all = { .ocn = "",
		.topics = EVENT_ALL_KINDS | EVENT_BIT(TOPIC_NO_EVENT),
		.low = query->after + 1,
		.high = store_last_slot(store),
		.wants_last = true };
	enum status status = OK;

	for (bool should_continue = true; should_continue;) {
		struct slots found;
		status = store_slots_of_topics(store, &found, &all);
		should_continue = status == OK && found.n > 0;
		while (should_continue && found.n > 0) {
			all.high = found.at[--found.n] - 1;
			should_continue = query->visit(query->arg, all.high + 1);
		}
		free(found.at);
	}
	return status;
}

enum status
store_find_slots(struct store *store, const struct history_query *query)
{
	struct slots found;
	struct reason unused;

	if (query->n_numbers == 0)
		return find_slots_of_any(store, query);
	const int error = history_index_find_changes(store, &found, query);
	enum status status = ERR_TOO_LONG;
	if (error != E2BIG)
		status = read_status(store, error, &unused);
	while (status == OK && found.n > 0 && query->visit(query->arg, found.at[found.n - 1]))
		found.n--;
	free(found.at);
	return status;
}

/* --- writing */

void
batch_add_events(struct store *store, struct batch *batch, const struct history_entry *entry)
{
	batch->events =
	    xgrow(batch->events, &batch->cap_events, batch->n_events + 1, sizeof *batch->events);
	const struct blob bytes = history_entry_encode(&batch->arena, entry);
	batch->events[batch->n_events++] =
	    (struct history_encoded){ entry->slot, entry->at, bytes };
	batch->len += bytes.len + EVENT_EXTRA;
	store->submitted.events_sum += history_entry_sum(entry, bytes);
	history_index_note(&batch->index, entry);
	if (entry->time_ms < store->last_event_ms)
		history_index_note_rewind(&batch->index, entry->slot);
	store->last_event_ms = entry->time_ms;
}

static int
put_head(struct store *store, DB_TXN *txn, uint64_t last_slot)
{
	uint8_t data[HEAD_LEN];
	DBT key = { .data = head_name, .size = sizeof head_name - 1 };
	DBT value = { .data = data, .size = sizeof data };

	put_u64(data, last_slot);
	pthread_rwlock_wrlock(&store->pages);
	int error = store->meta->put(store->meta, txn, &key, &value, 0);
	pthread_rwlock_unlock(&store->pages);
	return error;
}

int
events_write(struct store *store, DB_TXN *txn, const struct batch *batch)
{
	int error = 0;

	if (batch->n_events == 0)
		return 0;
	for (size_t i = 0; i < batch->n_events && error == 0;) {
		size_t n = 0;
		size_t len = 0;
		while (i + n < batch->n_events && len < 4 * STORE_PAGE)
			len += batch->events[i + n++].bytes.len;
		space_wait(store);
		pthread_rwlock_wrlock(&store->pages);
		error = history_rows_append(store->events, txn, batch->events + i, n);
		pthread_rwlock_unlock(&store->pages);
		i += n;
	}
	const uint64_t last_slot = batch->events[batch->n_events - 1].slot;
	return error != 0 ? error : put_head(store, txn, last_slot);
}

/* --- opening and checking */

static bool
note_time(void *time_ms, const struct history_entry *entry)
{
	*(uint64_t *)time_ms = entry->time_ms;
	return false;
}

int
events_open(struct store *store)
{
	uint8_t data[HEAD_LEN] = { 0 };
	DBT key = { .data = head_name, .size = sizeof head_name - 1 };
	DBT value = { .data = data, .ulen = sizeof data, .flags = DB_DBT_USERMEM };
	uint64_t last_slot = 0;

	int error = store->meta->get(store->meta, NULL, &key, &value, 0);
	if (error == DB_BUFFER_SMALL || (error == 0 && value.size != HEAD_LEN))
		return DB_VERIFY_BAD;
	if (error == 0 || error == DB_NOTFOUND)
		error = history_rows_last(store->events, &last_slot);
	if (error != 0)
		return error;
	/* Detect two faults. If events.db is outdated or from another store, it ends at another
	 * slot than meta.db says. If filling the store from a snapshot was interrupted, there are
	 * events but no position. */
	struct reader r = reader_make(data, sizeof data);
	if (read_u64(&r) != last_slot || last_slot > store->applied.slot)
		return DB_VERIFY_BAD;
	if (last_slot > 0)
		error = read_slots(store, last_slot, last_slot, note_time, &store->last_event_ms);
	return error != 0 ? error : history_index_check(store);
}

struct summation {
	uint64_t sum;
	struct arena arena;
	bool (*should_stop)(void *arg);
	void *arg;
	bool is_stopped;
};

static bool
add_to_sum(void *arg, const struct history_entry *entry)
{
	struct summation *summation = arg;

	summation->sum += history_entry_sum(entry, history_entry_encode(&summation->arena, entry));
	arena_reset(&summation->arena);
	summation->is_stopped =
	    summation->should_stop != NULL && summation->should_stop(summation->arg);
	return !summation->is_stopped;
}

int
events_verify(struct store *store, bool (*should_stop)(void *arg), void *arg)
{
	struct summation summation = { .should_stop = should_stop, .arg = arg };

	pthread_mutex_lock(&store->lock);
	const struct store_position at = store->applied;
	pthread_mutex_unlock(&store->lock);
	arena_init(&summation.arena);
	const int error = read_slots(store, 1, at.slot, add_to_sum, &summation);
	arena_fini(&summation.arena);
	if (error != 0)
		return error;
	if (summation.is_stopped)
		return ECANCELED;
	return summation.sum == at.events_sum ? 0 : DB_VERIFY_BAD;
}

/* Read every page of a database, which makes Berkeley DB verify the checksums. */
static int
check_pages(struct store *store, DB *db)
{
	DB_MPOOLFILE *file = db->get_mpf(db);
	int error = 0;

	for (db_pgno_t i = 0; error == 0 && !store->has_failed; i++) {
		db_pgno_t number = i;
		void *page = NULL;
		pthread_rwlock_rdlock(&store->pages);
		error = file->get(file, &number, NULL, 0, &page);
		if (error == 0)
			error = file->put(file, page, DB_PRIORITY_VERY_LOW, 0);
		pthread_rwlock_unlock(&store->pages);
	}
	return error == DB_PAGE_NOTFOUND ? 0 : error;
}

enum status
events_check_pages(struct store *store, struct reason *reason)
{
	int error = check_pages(store, store->events);

	if (error == 0)
		error = check_pages(store, store->meta);
	return read_status(store, error != 0 ? error : check_pages(store, store->index), reason);
}

/*
 * Builds and searches the sorted runs of index.db, which map numbers to the
 * slots of their events. The layout is in history_index.h.
 */
#include "storage/store/history_index.h"

#include "base/bytes.h"
#include "base/xalloc.h"

#include <stdlib.h>
#include <string.h>

enum {
	KEY_LEN = 4 + 8 + 4 + 8,
	ROW_LEN = 480, /* bytes: eight rows fill a page of 4 KiB */
	MARKS = 4,     /* of a slot */
};

static uint64_t
number_of(struct tn tn)
{
	unsigned n = tn_count(tn);

	return (uint64_t)n << 60 |
	    (tn.packed << 4 >> 4) >> 4 * (TN_DIGITS_MAX - n);
}

static uint64_t
number_of_action(const struct action *action)
{
	struct reader r = reader_make(action->bytes, ACTION_LEN);

	return read_u64(&r) >> 4;
}

static void
append(struct history_index_entries *list, struct history_index_entry item)
{
	if (list->n == list->cap) {
		list->cap = list->cap == 0 ? 64 : 2 * list->cap;
		list->at = xrealloc(list->at, list->cap * sizeof *list->at);
	}
	list->at[list->n++] = item;
}

static int
compare(const void *left, const void *right)
{
	const struct history_index_entry *a = left;
	const struct history_index_entry *b = right;

	if (a->number != b->number)
		return a->number < b->number ? -1 : 1;
	if (a->carrier != b->carrier)
		return a->carrier < b->carrier ? -1 : 1;
	return (a->mark > b->mark) - (a->mark < b->mark);
}

/* Sort entries and remove duplicates. */
static void
sort(struct history_index_entries *list)
{
	size_t n = 1;

	if (list->n == 0)
		return;
	qsort(list->at, list->n, sizeof *list->at, compare);
	for (size_t i = 1; i < list->n; i++) {
		if (compare(&list->at[n - 1], &list->at[i]) != 0)
			list->at[n++] = list->at[i];
	}
	list->n = n;
}

static DBT
make_key(uint8_t buffer[KEY_LEN], uint32_t run, struct history_index_entry item)
{
	put_u32(buffer, run);
	put_u64(buffer + 4, item.number);
	put_u32(buffer + 12, item.carrier);
	put_u64(buffer + 16, item.mark);
	return (DBT){ .data = buffer,
		.size = KEY_LEN,
		.ulen = KEY_LEN,
		.flags = DB_DBT_USERMEM };
}

/* --- writing */

static void
note_action(struct history_index *index, const struct action *action,
    uint64_t slot)
{
	append(&index->numbers,
	    (struct history_index_entry){ .number = number_of_action(action),
		.mark = slot * MARKS + WEIGHT_HOLDER });
}

/* A block that includes its prefix is also found by that number. */
static void
note_event(struct history_index *index, const struct history_event *event,
    struct history_index_entry item)
{
	if (event->is_block)
		append(&index->blocks, item);
	if (!event->is_block || event->has_prefix)
		append(&index->numbers, item);
}

void
history_index_note(struct history_index *index,
    const struct history_entry *entry)
{
	struct action last = entry->action;
	struct event_reader events;
	struct history_event event;

	note_action(index, &last, entry->slot);
	events_begin(&events, entry->events);
	while (events_next(&events, &event)) {
		const uint32_t from = ocn_hash(event.from);
		struct history_index_entry item = {
			.number = number_of(event.number),
			.carrier = ocn_hash(event.to),
			.mark = entry->slot * MARKS +
			    history_event_weight(event.kind)
		};
		if (event.order.len > 0 &&
		    memcmp(event.order.data, last.bytes, ACTION_LEN) != 0) {
			memcpy(last.bytes, event.order.data, ACTION_LEN);
			note_action(index, &last, entry->slot);
		}
		if (tn_count(event.number) == 0)
			continue;
		/* the authority also reads events that concern no carrier */
		if (item.carrier != 0 || from == 0)
			note_event(index, &event, item);
		if (from != 0 && from != item.carrier) {
			item.carrier = from;
			note_event(index, &event, item);
		}
	}
}

static void
append_all(struct history_index_entries *list,
    const struct history_index_entries *more)
{
	for (size_t i = 0; i < more->n; i++)
		append(list, more->at[i]);
}

void
history_index_add(struct history_index *index, const struct history_index *more)
{
	append_all(&index->numbers, &more->numbers);
	append_all(&index->blocks, &more->blocks);
}

/* Sort a copy, because readers search the list concurrently. */
static int
write_run(const struct history_index_entries *waiting, uint32_t run, DB *db,
    DB_TXN *txn, pthread_rwlock_t *lock)
{
	struct history_index_entries list = { .n = 0 };
	uint8_t buffer[KEY_LEN];
	uint8_t row[ROW_LEN];
	int error = 0;

	append_all(&list, waiting);
	sort(&list);
	for (size_t i = 0; i < list.n && error == 0;) {
		struct writer w = writer_make(row, sizeof row);
		struct history_index_entry last = { 0 };
		do {
			write_varint(&w, list.at[i].number - last.number);
			write_varint(&w, list.at[i].carrier ^ last.carrier);
			write_varint(&w, list.at[i].mark);
			last = list.at[i++];
		} while (run > 0 && i < list.n &&
		    writer_len(&w) + 3 * VARINT_MAX <= sizeof row);
		DBT key = make_key(buffer, run, last);
		DBT value = { .data = row, .size = (uint32_t)writer_len(&w) };
		pthread_rwlock_wrlock(lock);
		error = db->put(db, txn, &key, &value, 0);
		pthread_rwlock_unlock(lock);
	}
	free(list.at);
	return error;
}

int
history_index_write(struct history_index *index, uint64_t last_slot, DB *db,
    DB_TXN *txn, pthread_rwlock_t *lock)
{
	int error = write_run(&index->blocks, 0, db, txn, lock);

	if (error == 0)
		error = write_run(&index->numbers, index->n_runs + 1, db, txn,
		    lock);
	if (error != 0)
		return error;
	pthread_rwlock_wrlock(lock);
	index->n_runs += index->numbers.n > 0;
	index->last_slot = last_slot;
	history_index_clear(index);
	pthread_rwlock_unlock(lock);
	return 0;
}

void
history_index_clear(struct history_index *index)
{
	free(index->numbers.at);
	free(index->blocks.at);
	index->numbers = index->blocks = (struct history_index_entries){
		.n = 0
	};
}

/* --- reading */

int
history_index_check(const struct history_index *index, DB *db)
{
	uint8_t buffer[KEY_LEN];
	DBT key = make_key(buffer, 0, (struct history_index_entry){ 0 });
	DBT nothing = { .flags = DB_DBT_USERMEM | DB_DBT_PARTIAL };
	DBC *cursor;

	int error = db->cursor(db, NULL, &cursor, 0);
	if (error != 0)
		return error;
	error = cursor->get(cursor, &key, &nothing, DB_LAST);
	(void)cursor->close(cursor);
	if (error == DB_NOTFOUND)
		return index->last_slot == 0 ? 0 : DB_VERIFY_BAD;
	return error == 0 && get_u32(buffer) != index->n_runs ? DB_VERIFY_BAD :
								error;
}

/* Add an entry if it has the wanted number and carrier; carrier 0: any. */
static void
collect(struct history_index_entries *found, struct history_index_entry item,
    struct history_index_entry wanted)
{
	if (item.number != wanted.number ||
	    (wanted.carrier != 0 && item.carrier != wanted.carrier))
		return;
	append(found, (struct history_index_entry){ .mark = item.mark });
}

/* Decode the entry that follows `item` in a row. */
static void
read_entry(struct reader *r, struct history_index_entry *item)
{
	item->number += read_varint(r);
	item->carrier ^= (uint32_t)read_varint(r);
	item->mark = read_varint(r);
}

static int
find_in_run(struct history_index_entries *found, DBC *cursor, uint32_t run,
    struct history_index_entry wanted)
{
	uint8_t buffer[KEY_LEN];
	uint8_t row[ROW_LEN];
	DBT key = make_key(buffer, run, wanted);
	DBT value = {
		.data = row, .ulen = sizeof row, .flags = DB_DBT_USERMEM
	};

	int error = cursor->get(cursor, &key, &value, DB_SET_RANGE);
	while (error == 0 && get_u32(buffer) == run) {
		struct reader r = reader_make(row, value.size);
		struct history_index_entry item = { 0 };
		while (reader_left(&r) > 0) {
			read_entry(&r, &item);
			if (r.bad)
				return DB_VERIFY_BAD;
			if (item.number > wanted.number ||
			    (item.number == wanted.number &&
				wanted.carrier != 0 &&
				item.carrier > wanted.carrier))
				return 0;
			collect(found, item, wanted);
		}
		error = cursor->get(cursor, &key, &value, DB_NEXT);
	}
	return error == DB_NOTFOUND ? 0 : error;
}

/* The entry for the first n digits of a query's number. */
static struct history_index_entry
wanted_by(const struct slots_query *query, unsigned n)
{
	const uint64_t number = query->action != NULL ?
	    number_of_action(query->action) :
	    number_of(tn_prefix(query->number, n));

	return (struct history_index_entry){ .number = number,
		.carrier = ocn_hash(query->ocn) };
}

int
history_search_runs(struct history_search *search,
    const struct history_index *index, DB *db)
{
	const struct slots_query *query = search->query;
	const unsigned n = tn_count(query->number);
	DBC *cursor = NULL;

	int error = db->cursor(db, NULL, &cursor, 0);
	for (unsigned i = 1; i < n + query->is_block && error == 0; i++)
		error = find_in_run(&search->found, cursor, 0,
		    wanted_by(query, i));
	for (uint32_t run = 1;
	     !query->is_block && run <= index->n_runs && error == 0; run++)
		error = find_in_run(&search->found, cursor, run,
		    wanted_by(query, n));
	if (cursor != NULL)
		(void)cursor->close(cursor);
	return error;
}

void
history_search_pending(struct history_search *search,
    const struct history_index *index)
{
	const struct slots_query *query = search->query;
	const unsigned n = tn_count(query->number);
	const struct history_index_entry wanted = wanted_by(query, n);

	for (size_t i = 0; i < index->blocks.n; i++) {
		const unsigned len = (unsigned)(index->blocks.at[i].number >>
		    60);
		if (len < n + query->is_block)
			collect(&search->found, index->blocks.at[i],
			    wanted_by(query, len));
	}
	for (size_t i = 0; !query->is_block && i < index->numbers.n; i++) {
		if (index->numbers.at[i].number == wanted.number)
			collect(&search->found, index->numbers.at[i], wanted);
	}
}

struct slots
history_search_end(struct history_search *search)
{
	struct history_index_entries *found = &search->found;
	struct slots slots = { xcalloc(found->n + 1, sizeof *slots.at), 0 };

	sort(found);
	for (size_t i = 0; i < found->n; i++) {
		const uint64_t slot = found->at[i].mark / MARKS;
		if (found->at[i].mark % MARKS >= search->query->lightest &&
		    (slots.n == 0 || slots.at[slots.n - 1] != slot))
			slots.at[slots.n++] = slot;
	}
	free(found->at);
	return slots;
}

/* --- reading for an undo */

static int
compare_ranges(const void *left, const void *right)
{
	const struct history_range *a = left;
	const struct history_range *b = right;

	return (a->low > b->low) - (a->low < b->low);
}

void
history_scan_begin(struct history_scan *scan, const struct history_query *query)
{
	struct history_range *ranges = xcalloc(query->n_numbers *
		    TN_DIGITS_MAX +
		1,
	    sizeof *ranges);
	size_t n = 0;

	for (size_t i = 0; i < query->n_numbers; i++) {
		const struct tn tn = query->numbers[i];
		struct history_range range = { 0 };
		for (unsigned len = 1; len <= TN_DIGITS_MAX; len++) {
			if (len <= tn_count(tn)) {
				range.low = number_of(tn_prefix(tn, len));
				range.high = range.low;
			} else if (query->with_longer) {
				const unsigned bits = 4 * (len - tn_count(tn));
				range.low = (uint64_t)len << 60 |
				    tn_nibbles(tn, tn_count(tn)) << bits;
				range.high = range.low + (UINT64_C(1) << bits) -
				    1;
			} else {
				break;
			}
			ranges[n++] = range;
		}
	}
	qsort(ranges, n, sizeof *ranges, compare_ranges);
	*scan = (struct history_scan){ .ranges = ranges,
		.after = query->after,
		.unknown = UINT64_MAX,
		.reported = UINT64_MAX,
		.rows_max = query->rows_max };
	for (size_t i = 0; i < n; i++) { /* merge those that overlap */
		const size_t end = scan->n_ranges;
		if (end == 0 || ranges[end - 1].high < ranges[i].low)
			ranges[scan->n_ranges++] = ranges[i];
		else if (ranges[end - 1].high < ranges[i].high)
			ranges[end - 1].high = ranges[i].high;
	}
}

void
history_scan_end(struct history_scan *scan)
{
	free(scan->ranges);
	free(scan->found.at);
}

/* Keep the slot of an entry if it is wanted.
 * @return the first range that does not end before the entry, or n_ranges. */
static size_t
scan_entry(struct history_scan *scan, struct history_index_entry item)
{
	struct history_index_entries *found = &scan->found;
	const uint64_t slot = item.mark / MARKS;
	size_t low = 0;

	for (size_t high = scan->n_ranges; low < high;) {
		const size_t middle = low + (high - low) / 2;
		if (scan->ranges[middle].high < item.number)
			low = middle + 1;
		else
			high = middle;
	}
	if (low < scan->n_ranges && scan->ranges[low].low <= item.number &&
	    slot > scan->after &&
	    (found->n == 0 || found->at[found->n - 1].mark != slot))
		append(found, (struct history_index_entry){ .mark = slot });
	return low;
}

void
history_scan_pending(struct history_scan *scan,
    const struct history_index *index)
{
	const struct history_index_entries *lists[] = { &index->numbers,
		&index->blocks };
	const uint64_t first_mark = (scan->after + 1) * MARKS;
	/* bounds for each number length, to reject most entries quickly */
	struct history_range spans[TN_DIGITS_MAX + 1] = { { 0, 0 } };

	for (size_t i = 0; i < scan->n_ranges; i++) {
		struct history_range *span = &spans[scan->ranges[i].low >> 60];
		if (span->low == 0)
			span->low = scan->ranges[i].low;
		span->high = scan->ranges[i].high;
	}
	for (size_t i = 0; i < 2; i++) {
		const struct history_index_entry *at = lists[i]->at;
		/* they are in the order of their slots */
		for (size_t k = lists[i]->n;
		     k-- > 0 && at[k].mark >= first_mark;) {
			const struct history_range
			    *span = &spans[at[k].number >> 60];
			if (at[k].number >= span->low &&
			    at[k].number <= span->high)
				(void)scan_entry(scan, at[k]);
		}
	}
}

int
history_scan_run(struct history_scan *scan, DB *db, uint32_t run)
{
	uint8_t buffer[KEY_LEN];
	uint8_t row[ROW_LEN];
	DBT value = {
		.data = row, .ulen = sizeof row, .flags = DB_DBT_USERMEM
	};
	struct history_index_entry item = { 0 };
	DBC *cursor = NULL;
	size_t at = 0;

	int error = db->cursor(db, NULL, &cursor, 0);
	while (error == 0 && at < scan->n_ranges &&
	    ++scan->n_rows <= scan->rows_max) {
		const uint64_t low = scan->ranges[at].low;
		DBT key = make_key(buffer, run,
		    (struct history_index_entry){ .number = low });
		error = cursor->get(cursor, &key, &value,
		    item.number < low ? DB_SET_RANGE : DB_NEXT);
		if (error != 0 || get_u32(buffer) != run)
			break;
		struct reader r = reader_make(row, value.size);
		item = (struct history_index_entry){ 0 };
		while (reader_left(&r) > 0 && !r.bad) {
			read_entry(&r, &item);
			at = scan_entry(scan, item);
			/* older runs end before each slot of this one */
			if (run > 0 && item.mark / MARKS <= scan->unknown)
				scan->unknown = item.mark / MARKS - 1;
		}
		error = r.bad ? DB_VERIFY_BAD : 0;
	}
	if (cursor != NULL)
		(void)cursor->close(cursor);
	return error == DB_NOTFOUND ? 0 : error;
}

bool
history_scan_report(struct history_scan *scan,
    const struct history_query *query)
{
	struct history_index_entries *found = &scan->found;

	sort(found);
	while (found->n > 0 && found->at[found->n - 1].mark > scan->unknown) {
		const uint64_t slot = found->at[--found->n].mark;
		/* a batch that is being written may be in a run already */
		if (slot >= scan->reported)
			continue;
		scan->reported = slot;
		if (!query->visit(query->arg, slot))
			return false;
	}
	return true;
}

/*
 * Stores the counters of the reports (statistics.h). The writer counts the events of each batch,
 * and adds the result in the batch's transaction. A snapshot has no counters: filling a store
 * counts its history again.
 *
 * The rows share meta.db with the position, so they cannot be older than it. A query names a
 * subject (a carrier or a prefix), or "" for all rows. So that each query reads one range of keys,
 * a row is stored once for every subject that selects it. For example, a row about ports from
 * carrier A to B is stored under "", A and B. Rows of STATISTICS_GROWTH are stored only under their
 * prefix.
 *
 *	key    1  table; all other keys of the file begin with a letter
 *	       1  length of the query's subject, then that subject
 *	       4  day
 *	          subject, gaining carrier and reason, each after its length
 *	       1  outcome
 *	       1  who ended it
 *	      12  id, only in STATISTICS_SEEN
 *	value     a varint (base/bytes.h) for each of the 7 columns
 *
 * Each batch of a country's import has ports between thousands of pairs of carriers, mostly the
 * same pairs as the batch before. Updating their rows every time would cost a fifth of the import.
 * So such a batch stores them together in one "bundle", and the batch that ends the bulk work adds
 * all bundles to the rows.
 *
 *	key       "unsorted", then 1 byte that numbers the bundles from 0
 *	value     for each row, its key after the length, and its value
 */
#include "storage/store/internal.h"

#include "base/check.h"
#include "base/xalloc.h"

#include <stdlib.h>
#include <string.h>

enum {
	KEY_MAX = OCN_TEXT + sizeof(struct statistics_key), /* bytes */
	VALUE_MAX = STATISTICS_COLUMNS * VARINT_MAX,
	ROWS_AT_ONCE = 64, /* read per hold of `pages` */
	BUNDLES_MAX = 128,
	BUNDLE_KEY_LEN = sizeof "unsorted",
	BUNDLED_ROW_MAX = 1 + KEY_MAX + VALUE_MAX,
};

struct update {
	struct store *store;
	DB_TXN *txn;
	size_t n_rows;
	int error; /* the first Berkeley DB error, or 0 */
	struct writer bundle;
};

/* Read a text that follows its length byte. `out` must be zeroed, and have space for `max`
 * characters and a NUL. */
static void
read_text(struct reader *r, char *out, size_t max)
{
	const size_t len = read_u8(r);

	if (len > max)
		r->bad = true;
	else
		read_bytes(r, out, len);
}

static DBT
make_key(uint8_t buffer[KEY_MAX], const char *subject, const struct statistics_key *key)
{
	struct writer w = writer_make(buffer, KEY_MAX);

	write_u8(&w, key->table);
	write_short_blob(&w, blob_of_text(subject));
	write_u32(&w, key->day);
	write_short_blob(&w, blob_of_text(key->subject));
	write_short_blob(&w, blob_of_text(key->gaining));
	write_short_blob(&w, blob_of_text(key->reason));
	write_u8(&w, key->outcome);
	write_u8(&w, key->ended_by);
	if (key->table == STATISTICS_SEEN)
		write_bytes(&w, key->id.bytes, ACTION_LEN);
	ensure(!w.bad);
	return (DBT){ .data = buffer,
		.size = (uint32_t)writer_len(&w),
		.ulen = KEY_MAX,
		.flags = DB_DBT_USERMEM };
}

/* Decode the key of a row.
 * @return 0; DB_NOTFOUND if it belongs to another table or subject than the query;
 * DB_VERIFY_BAD. */
static int
read_key(struct statistics_key *out, const DBT *key, const struct statistics_query *query)
{
	struct reader r = reader_make(key->data, key->size);
	char subject[OCN_TEXT] = "";

	*out = (struct statistics_key){ .table = read_u8(&r) };
	read_text(&r, subject, OCN_MAX);
	if (out->table != query->table || strcmp(subject, query->subject) != 0)
		return DB_NOTFOUND;
	out->day = read_u32(&r);
	read_text(&r, out->subject, OCN_MAX);
	read_text(&r, out->gaining, OCN_MAX);
	read_text(&r, out->reason, ORDER_REASON_MAX);
	out->outcome = read_u8(&r);
	out->ended_by = read_u8(&r);
	if (!reader_done(&r) || out->outcome > STATISTICS_UNDONE || out->ended_by >= ORDER_PARTIES)
		return DB_VERIFY_BAD;
	return 0;
}

static void
read_columns(uint64_t out[STATISTICS_COLUMNS], struct reader *r)
{
	for (size_t i = 0; i < STATISTICS_COLUMNS; i++)
		out[i] = read_varint(r);
}

static int
read_counts(uint64_t out[STATISTICS_COLUMNS], const DBT *value)
{
	struct reader r = reader_make(value->data, value->size);

	read_columns(out, &r);
	return reader_done(&r) ? 0 : DB_VERIFY_BAD;
}

/* --- writing */

/* Read the stored counts of a row. If there is no such row, `out` is left unchanged. */
static void
get_counts(uint64_t out[STATISTICS_COLUMNS], struct update *update, DBT key)
{
	struct store *store = update->store;
	uint8_t data[VALUE_MAX];
	DBT value = { .data = data, .ulen = sizeof data, .flags = DB_DBT_USERMEM };

	if (update->error != 0)
		return;
	pthread_rwlock_rdlock(&store->pages);
	const int error = store->meta->get(store->meta, update->txn, &key, &value, 0);
	pthread_rwlock_unlock(&store->pages);
	if (error != DB_NOTFOUND)
		update->error = error != 0 ? error : read_counts(out, &value);
}

static uint64_t
recall(void *update, const struct statistics_key *key)
{
	uint64_t counts[STATISTICS_COLUMNS] = { 0 };
	uint8_t buffer[KEY_MAX];

	get_counts(counts, update, make_key(buffer, "", key));
	return counts[0];
}

static void
put(struct update *update, DBT key, DBT value)
{
	struct store *store = update->store;

	if (update->n_rows++ % PUTS_AT_ONCE == 0)
		space_wait(store);
	pthread_rwlock_wrlock(&store->pages);
	update->error = store->meta->put(store->meta, update->txn, &key, &value, 0);
	pthread_rwlock_unlock(&store->pages);
}

static void
put_copy(struct update *update, const char *subject, const struct statistics_row *row)
{
	uint64_t counts[STATISTICS_COLUMNS] = { 0 };
	uint8_t buffer[KEY_MAX];
	uint8_t data[VALUE_MAX];
	struct writer w = writer_make(data, sizeof data);
	DBT key = make_key(buffer, subject, &row->key);

	if (row->key.table != STATISTICS_SEEN)
		get_counts(counts, update, key);
	if (update->error != 0)
		return;
	for (size_t i = 0; i < STATISTICS_COLUMNS; i++)
		write_varint(&w, counts[i] + row->counts[i]);
	put(update, key, (DBT){ .data = data, .size = (uint32_t)writer_len(&w) });
}

static bool
put_row(void *update, const struct statistics_row *row)
{
	const struct statistics_key *key = &row->key;

	if (key->table != STATISTICS_GROWTH)
		put_copy(update, "", row);
	if (key->table == STATISTICS_SEEN)
		return true;
	if (key->subject[0] != '\0')
		put_copy(update, key->subject, row);
	if (key->gaining[0] != '\0' && strcmp(key->gaining, key->subject) != 0)
		put_copy(update, key->gaining, row);
	return true;
}

static DBT
bundle_key(char buffer[BUNDLE_KEY_LEN], unsigned index)
{
	memcpy(buffer, "unsorted", BUNDLE_KEY_LEN);
	buffer[BUNDLE_KEY_LEN - 1] = (char)index;
	return (DBT){ .data = buffer, .size = BUNDLE_KEY_LEN };
}

static unsigned
count_bundles(struct update *update)
{
	struct store *store = update->store;
	char buffer[BUNDLE_KEY_LEN];
	unsigned n = 0;
	int error = 0;

	pthread_rwlock_rdlock(&store->pages);
	while (error == 0 && n < BUNDLES_MAX) {
		DBT key = bundle_key(buffer, n);
		error = store->meta->exists(store->meta, update->txn, &key, 0);
		n += error == 0;
	}
	pthread_rwlock_unlock(&store->pages);
	if (update->error == 0 && error != DB_NOTFOUND)
		update->error = error;
	return n;
}

/* Add a row of ports without an order to the bundle, and store any other row. */
static bool
bundle_row(void *arg, const struct statistics_row *row)
{
	struct update *update = arg;
	uint8_t buffer[KEY_MAX];

	if (row->key.table != STATISTICS_PORTS || row->key.ended_by != PARTY_NONE ||
	    row->counts[PORTS_ORDERS] != 0)
		return put_row(update, row);
	const DBT key = make_key(buffer, "", &row->key);
	write_short_blob(&update->bundle, (struct blob){ key.data, key.size });
	for (size_t i = 0; i < STATISTICS_COLUMNS; i++)
		write_varint(&update->bundle, row->counts[i]);
	return true;
}

static void
put_bundle(struct update *update, unsigned index)
{
	const size_t cap = (update->store->counted.n + 1) * BUNDLED_ROW_MAX;
	uint8_t *data = xmalloc(cap);
	char buffer[BUNDLE_KEY_LEN];

	update->bundle = writer_make(data, cap);
	statistics_drain(&update->store->counted, bundle_row, update);
	const DBT value = { .data = data, .size = (uint32_t)writer_len(&update->bundle) };
	ensure(!update->bundle.bad);
	if (update->error == 0 && value.size > 0)
		put(update, bundle_key(buffer, index), value);
	free(data);
}

/* Delete a bundle, and add its rows to store->counted. */
static int
take_bundle(struct store *store, DB_TXN *txn, unsigned index)
{
	static const struct statistics_query ports = { .table = STATISTICS_PORTS, .subject = "" };
	char buffer[BUNDLE_KEY_LEN];
	DBT key = bundle_key(buffer, index);
	DBT value = { .flags = DB_DBT_MALLOC };

	space_wait(store);
	pthread_rwlock_wrlock(&store->pages);
	int error = store->meta->get(store->meta, txn, &key, &value, 0);
	if (error == 0)
		error = store->meta->del(store->meta, txn, &key, 0);
	pthread_rwlock_unlock(&store->pages);
	struct reader r = reader_make(value.data, value.size);
	while (error == 0 && reader_left(&r) > 0) {
		struct statistics_row row;
		uint8_t bytes[UINT8_MAX];
		const DBT row_key = { .data = bytes, .size = read_u8(&r) };
		read_bytes(&r, bytes, row_key.size);
		read_columns(row.counts, &r);
		if (r.bad || read_key(&row.key, &row_key, &ports) != 0)
			error = DB_VERIFY_BAD;
		else
			statistics_add_row(&store->counted, &row);
	}
	free(value.data);
	return error;
}

int
counters_write(struct store *store, DB_TXN *txn, const struct batch *batch, bool is_bulk_ahead)
{
	struct update update = { .store = store, .txn = txn };
	struct history_entry entry;

	store->counted.recall = recall;
	store->counted.arg = &update;
	for (size_t i = 0; i < batch->n_events; i++) {
		if (history_entry_decode(&entry, batch->events[i].bytes))
			statistics_add(&store->counted, &entry);
	}
	const unsigned n_bundles = count_bundles(&update);
	if (is_bulk_ahead && n_bundles < BUNDLES_MAX) {
		put_bundle(&update, n_bundles);
		return update.error;
	}
	for (unsigned i = 0; i < n_bundles && update.error == 0; i++)
		update.error = take_bundle(store, txn, i);
	statistics_drain(&store->counted, put_row, &update);
	return update.error;
}

/* --- reading */

/* Read up to ROWS_AT_ONCE + 1 rows of a query, starting at a key. The caller holds `pages`.
 * @return 0 if that many were read; DB_NOTFOUND if the query's rows ended first; or another
 * error. */
static int
read_rows(
    struct statistics_row *rows, size_t *n, DB *db, DBT *key, const struct statistics_query *query)
{
	uint8_t data[VALUE_MAX + POSITION_LEN]; /* any value of the file fits */
	DBT value = { .data = data, .ulen = sizeof data, .flags = DB_DBT_USERMEM };
	DBC *cursor;

	int error = db->cursor(db, NULL, &cursor, 0);
	if (error != 0)
		return error;
	while (error == 0 && *n <= ROWS_AT_ONCE) {
		error = cursor->get(cursor, key, &value, *n == 0 ? DB_SET_RANGE : DB_NEXT);
		if (error == 0)
			error = read_key(&rows[*n].key, key, query);
		if (error == 0)
			error = read_counts(rows[*n].counts, &value);
		*n += error == 0;
	}
	(void)cursor->close(cursor);
	return error == DB_BUFFER_SMALL ? DB_VERIFY_BAD : error;
}

int
counters_read(struct store *store, const struct statistics_query *query, statistics_visit_fn *visit,
    void *arg)
{
	const struct statistics_key first = { .table = (uint8_t)query->table,
		.day = query->first_day };
	struct statistics_row rows[ROWS_AT_ONCE + 1];
	uint8_t buffer[KEY_MAX];
	DBT key = make_key(buffer, query->subject, &first);
	int error = 0;

	require(query->table != STATISTICS_SEEN);
	while (error == 0 && !store->has_failed) {
		size_t n = 0;
		pthread_rwlock_rdlock(&store->pages);
		error = read_rows(rows, &n, store->meta, &key, query);
		pthread_rwlock_unlock(&store->pages);
		/* Do not visit the extra row yet: the next round begins with it. */
		for (size_t i = 0; i < n && i < ROWS_AT_ONCE; i++) {
			if (!visit(arg, &rows[i]))
				return 0;
		}
	}
	return error == DB_NOTFOUND ? 0 : error;
}

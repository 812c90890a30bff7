/*
 * Encodes and decodes the prefix-compressed rows of events.db, which keep the
 * history small. The layout is in history_rows.h.
 */
#include "storage/store/history_rows.h"

#include "base/bytes.h"

#include <stdlib.h>
#include <string.h>

enum {
	LAYOUT_LONG = 0,
	LAYOUT_PACKED = 1,
	ROW_LEN = 980,    /* bytes: four rows fill a page of 4 KiB */
	ENTRY_LEN = 900,  /* bytes: a longer entry gets its own row */
	TIME_LEN = 8,     /* bytes at the start of an encoded entry */
	COMPARED_MAX = 8, /* earlier entries tried for a shared prefix */
};

/* A row with its entries decoded. */
struct row {
	uint8_t key[HISTORY_KEY_LEN];
	unsigned n;
	struct item {
		uint64_t slot;
		uint16_t at;
		uint64_t time_ms;
		struct blob bytes; /* encoded as in model/history_entry.h */
	} items[HISTORY_ROW_ENTRIES];
	size_t len; /* bytes used in `packed`; ROW_LEN if nothing can be added */
	uint8_t packed[ROW_LEN];
};

static void
write_key(uint8_t out[HISTORY_KEY_LEN], uint64_t slot, uint16_t at)
{
	put_u64(out, slot);
	put_u16(out + 8, at);
}

static bool
is_before(const struct item *item, uint64_t slot, uint16_t at)
{
	return item->slot < slot || (item->slot == slot && item->at < at);
}

/* The last entry of a row; zeros if it is empty. */
static struct item
last_of(const struct row *row)
{
	return row->n > 0 ? row->items[row->n - 1] : (struct item){ .slot = 0 };
}

/* --- reading */

static bool
unpack_entry(struct row *row, struct arena *arena, struct reader *r)
{
	struct item item = last_of(row);

	item.slot += read_varint(r);
	item.time_ms += read_varint(r);
	item.at = (uint16_t)read_varint(r);
	uint64_t back = read_varint(r);
	uint64_t n_shared = read_varint(r);
	uint64_t n_own = read_varint(r);
	if (r->bad || row->n == HISTORY_ROW_ENTRIES || back > row->n || n_own > reader_left(r))
		return false;
	const struct blob *earlier = back > 0 ? &row->items[row->n - back].bytes : NULL;
	if (n_shared > (earlier != NULL ? earlier->len - TIME_LEN : 0))
		return false;
	item.bytes.len = TIME_LEN + n_shared + n_own;
	uint8_t *bytes = arena_alloc(arena, item.bytes.len);
	put_u64(bytes, item.time_ms);
	if (earlier != NULL)
		memcpy(bytes + TIME_LEN, earlier->data + TIME_LEN, n_shared);
	read_bytes(r, bytes + TIME_LEN + n_shared, n_own);
	item.bytes.data = bytes;
	row->items[row->n++] = item;
	return true;
}

static bool
unpack(struct row *row, struct arena *arena, struct blob value)
{
	struct reader key = reader_make(row->key, sizeof row->key);
	struct reader r = reader_make(value.data, value.len);
	struct item item = { .slot = read_u64(&key) };

	const uint8_t layout = read_u8(&r);
	if (!r.bad && layout == LAYOUT_LONG) {
		item.at = read_u16(&key);
		item.bytes = arena_copy_blob(arena, (struct blob){ r.pos, reader_left(&r) });
		row->items[row->n++] = item;
		return true;
	}
	if (layout != LAYOUT_PACKED || value.len > ROW_LEN)
		return false;
	row->len = value.len;
	memcpy(row->packed, value.data, value.len);
	while (reader_left(&r) > 0) {
		if (!unpack_entry(row, arena, &r))
			return false;
	}
	return true;
}

/* Move a cursor, and unpack the row there. */
static int
get_row(struct row *row, struct arena *arena, DBC *cursor, uint32_t step)
{
	DBT key = { .data = row->key, .ulen = sizeof row->key, .flags = DB_DBT_USERMEM };
	DBT value = { .flags = DB_DBT_MALLOC };

	row->n = 0;
	row->len = ROW_LEN;
	int error = cursor->get(cursor, &key, &value, step);
	if (error == 0 &&
	    (key.size != sizeof row->key ||
		!unpack(row, arena, (struct blob){ value.data, value.size })))
		error = DB_VERIFY_BAD;
	free(value.data);
	return error;
}

/* Get the first row with an entry at or after this position. */
static int
seek_row(struct row *row, struct arena *arena, DBC *cursor, uint64_t slot, uint16_t at)
{
	DBT key = { .data = row->key,
		.size = sizeof row->key,
		.ulen = sizeof row->key,
		.flags = DB_DBT_USERMEM };
	DBT nothing = { .flags = DB_DBT_USERMEM | DB_DBT_PARTIAL };

	write_key(row->key, slot, (uint16_t)(at + 1));
	int error = cursor->get(cursor, &key, &nothing, DB_SET_RANGE);
	if (error == 0 || error == DB_NOTFOUND)
		error = get_row(row, arena, cursor, error == 0 ? DB_PREV : DB_LAST);
	if (error == DB_NOTFOUND) /* every row starts after the requested entry */
		error = get_row(row, arena, cursor, DB_FIRST);
	while (error == 0 && (row->n == 0 || is_before(&row->items[row->n - 1], slot, at)))
		error = get_row(row, arena, cursor, DB_NEXT);
	return error;
}

int
history_rows_read(struct history_row *out, struct arena *arena, DB *db, uint64_t slot, uint16_t at)
{
	struct row row;
	DBC *cursor;

	out->n = 0;
	int error = db->cursor(db, NULL, &cursor, 0);
	if (error != 0)
		return error;
	error = seek_row(&row, arena, cursor, slot, at);
	(void)cursor->close(cursor);
	for (unsigned i = 0; error == 0 && i < row.n; i++) {
		struct history_entry *entry = &out->entries[out->n];
		if (is_before(&row.items[i], slot, at))
			continue;
		if (!history_entry_decode(entry, row.items[i].bytes))
			return DB_VERIFY_BAD;
		entry->slot = row.items[i].slot;
		entry->at = row.items[i].at;
		out->n++;
	}
	return error;
}

int
history_rows_last(DB *db, uint64_t *slot)
{
	struct arena arena;
	struct row row;
	DBC *cursor;

	int error = db->cursor(db, NULL, &cursor, 0);
	if (error != 0)
		return error;
	arena_init(&arena);
	error = get_row(&row, &arena, cursor, DB_LAST);
	(void)cursor->close(cursor);
	*slot = last_of(&row).slot;
	arena_fini(&arena);
	return error == DB_NOTFOUND ? 0 : error;
}

/* --- writing */

static size_t
count_shared(struct blob a, struct blob b)
{
	size_t i = TIME_LEN;

	while (i < a.len && i < b.len && a.data[i] == b.data[i])
		i++;
	return i - TIME_LEN;
}

/* Add an entry to a row, or return false if it does not fit. */
static bool
pack_entry(struct row *row, const struct item *item)
{
	struct writer w = writer_make(row->packed + row->len, ROW_LEN - row->len);
	const struct item last = last_of(row);
	size_t n_shared = 0;
	unsigned back = 0;

	for (unsigned i = 1; i <= row->n && i <= COMPARED_MAX; i++) {
		size_t n = count_shared(row->items[row->n - i].bytes, item->bytes);
		if (n > n_shared) {
			n_shared = n;
			back = i;
		}
	}
	size_t n_own = item->bytes.len - TIME_LEN - n_shared;
	write_varint(&w, item->slot - last.slot);
	write_varint(&w, item->time_ms - last.time_ms);
	write_varint(&w, item->at);
	write_varint(&w, back);
	write_varint(&w, n_shared);
	write_varint(&w, n_own);
	write_bytes(&w, item->bytes.data + TIME_LEN + n_shared, n_own);
	if (w.bad || row->n == HISTORY_ROW_ENTRIES || item->bytes.len > ENTRY_LEN)
		return false;
	row->len += writer_len(&w);
	row->items[row->n++] = *item;
	return true;
}

static int
put_row(DB *db, DB_TXN *txn, struct row *row, struct arena *arena)
{
	const struct blob first = row->items[0].bytes;
	DBT key = { .data = row->key, .size = sizeof row->key };
	DBT value = { .data = row->packed, .size = (uint32_t)row->len };

	if (first.len > ENTRY_LEN) {
		uint8_t *bytes = arena_alloc(arena, 1 + first.len);
		bytes[0] = LAYOUT_LONG;
		memcpy(bytes + 1, first.data, first.len);
		value = (DBT){ .data = bytes, .size = (uint32_t)first.len + 1 };
	}
	return db->put(db, txn, &key, &value, 0);
}

static void
begin_row(struct row *row, const struct item *first)
{
	write_key(row->key, first->slot, first->at);
	row->n = 0;
	row->packed[0] = LAYOUT_PACKED;
	row->len = 1;
	if (pack_entry(row, first))
		return;
	row->items[row->n++] = *first;
	row->len = ROW_LEN;
}

/* Fill up the last row before starting another, so that entries which arrive one at a time are
 * packed as tightly as those of a large batch. */
int
history_rows_append(DB *db, DB_TXN *txn, const struct history_encoded *entries, size_t n)
{
	bool is_changed = false;
	struct arena arena;
	struct row row;
	DBC *cursor;

	int error = db->cursor(db, txn, &cursor, 0);
	if (error != 0)
		return error;
	arena_init(&arena);
	error = get_row(&row, &arena, cursor, DB_LAST);
	(void)cursor->close(cursor);
	if (error == DB_NOTFOUND)
		error = 0;
	for (size_t i = 0; i < n && error == 0; i++) {
		struct reader r = reader_make(entries[i].bytes.data, TIME_LEN);
		const struct item item = { entries[i].slot, entries[i].at, read_u64(&r),
			entries[i].bytes };
		if (!pack_entry(&row, &item)) {
			if (is_changed)
				error = put_row(db, txn, &row, &arena);
			begin_row(&row, &item);
		}
		is_changed = true;
	}
	if (error == 0 && is_changed)
		error = put_row(db, txn, &row, &arena);
	arena_fini(&arena);
	return error;
}

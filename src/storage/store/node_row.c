/*
 * Reads and writes the rows of records.db.
 */
#include "storage/store/node_row.h"

#include "base/check.h"
#include "storage/store/cipher.h"

#include <string.h>

enum {
	/* The most bytes that the four length fields of an entry take. The varint needs at most 3,
	 * because a value is shorter than 2 MiB. */
	ENTRY_HEAD_MAX = 3 + 3,
	/* A row that is too long is split into rows of about this length, which leaves them space
	 * to grow. */
	SPLIT_LEN = NODE_ROW_LEN * 3 / 4,
};

/* --- reading */

void
node_row_init(struct node_row *row, struct blob key, void *data, size_t len)
{
	*row = (struct node_row){ .rest = reader_make(data, len) };
	if (key.len > OWNER_MAX || len == 0)
		row->rest.bad = true;
	else
		owner_set(&row->key, key);
}

int
node_row_find(struct node_row *out, DBC *cursor, struct blob owner, struct arena *arena)
{
	struct owner last;

	owner_set(&last, owner);
	DBT key = { .data = last.bytes,
		.size = last.len,
		.ulen = sizeof last.bytes,
		.flags = DB_DBT_USERMEM };
	DBT value = { .data = arena_alloc(arena, NODE_ROW_LEN + 1),
		.ulen = NODE_ROW_LEN + 1,
		.dlen = NODE_ROW_LEN + 1,
		.flags = DB_DBT_USERMEM | DB_DBT_PARTIAL };
	int error = cursor->get(cursor, &key, &value, DB_SET_RANGE);
	*out =
	    (struct node_row){ .is_end = error == DB_NOTFOUND, .rest = reader_make(value.data, 0) };
	if (error == DB_BUFFER_SMALL)
		return DB_VERIFY_BAD;
	if (error != 0)
		return out->is_end ? 0 : error;
	last.len = (uint8_t)key.size;
	const int order = owner_compare(owner_blob(&last), owner);
	if (order < 0)
		return DB_VERIFY_BAD;
	if (value.size > NODE_ROW_LEN && order > 0) {
		out->key = last;
		return 0;
	}
	if (value.size > NODE_ROW_LEN) {
		value.flags = DB_DBT_USERMEM;
		error = cursor->get(cursor, &key, &value, DB_CURRENT);
	}
	if (error == DB_BUFFER_SMALL) {
		value.ulen = value.size;
		value.data = arena_alloc(arena, value.ulen);
		error = cursor->get(cursor, &key, &value, DB_CURRENT);
	}
	if (error == 0)
		node_row_init(out, owner_blob(&last), value.data, value.size);
	return error;
}

int
node_row_previous_key(struct owner *out, DBC *cursor, bool is_end)
{
	DBT key = { .data = out->bytes, .ulen = sizeof out->bytes, .flags = DB_DBT_USERMEM };
	DBT value = { .flags = DB_DBT_USERMEM | DB_DBT_PARTIAL };

	const int error = cursor->get(cursor, &key, &value, is_end ? DB_LAST : DB_PREV);
	out->len = error == 0 ? (uint8_t)key.size : 0;
	if (error == DB_BUFFER_SMALL)
		return DB_VERIFY_BAD;
	return error == DB_NOTFOUND ? 0 : error;
}

bool
node_row_next(struct node_row *row)
{
	struct reader *r = &row->rest;

	if (r->bad || reader_left(r) == 0)
		return false;
	const size_t kept = read_u8(r);
	const size_t n = read_u8(r);
	const uint8_t *labels = reader_advance(r, n);
	const size_t shared = read_u8(r);
	const size_t len = (size_t)read_varint(r);
	const uint8_t *value = reader_advance(r, len);
	if (kept > row->owner.len || kept + n > OWNER_MAX || shared > row->len ||
	    shared + len == 0 ||
	    (shared > 0 && (shared + len > sizeof row->joined || row->value[0] >= CIPHER_TAG_MIN)))
		r->bad = true;
	if (r->bad)
		return false;
	memcpy(row->owner.bytes + kept, labels, n);
	row->owner.len = (uint8_t)(kept + n);
	row->len = shared + len;
	if (shared > 0) {
		row->value = memmove(row->joined, row->value, shared);
		memcpy(row->joined + shared, value, len);
	} else {
		row->value = (uint8_t *)(uintptr_t)value; /* the row's data is writable */
	}
	r->bad = reader_left(r) == 0 && !blob_equal(owner_blob(&row->owner), owner_blob(&row->key));
	return !r->bad;
}

bool
node_row_seek(struct node_row *row, struct blob owner, struct owner *skipped)
{
	skipped->len = 0;
	while (node_row_next(row)) {
		if (owner_compare(owner_blob(&row->owner), owner) >= 0)
			return true;
		owner_set(skipped, owner_blob(&row->owner));
	}
	return false;
}

/* --- writing */

void
node_entries_add(
    struct node_entries *entries, struct arena *arena, struct blob owner, struct blob value)
{
	entries->at =
	    arena_grow(arena, entries->at, &entries->cap, entries->n + 1, sizeof *entries->at);
	entries->at[entries->n++] = (struct node_entry){ owner, value };
}

/* How many leading bytes of its owner and of its value an entry shares with the previous entry. */
struct shared {
	size_t owner;
	size_t value;
};

static struct shared
find_shared(const struct node_entry *before, const struct node_entry *entry)
{
	struct shared out = { blob_common_len(before->owner, entry->owner), 0 };

	if (entry->value.data[0] < CIPHER_TAG_MIN && entry->value.len <= NODE_ROW_SHARING_MAX)
		out.value = blob_common_len(before->value, entry->value);
	return out;
}

/* An upper bound of the bytes that write_entry appends. */
static size_t
entry_len(const struct node_entry *entry, struct shared shared)
{
	return ENTRY_HEAD_MAX + entry->owner.len - shared.owner + entry->value.len - shared.value;
}

static void
write_entry(struct writer *w, const struct node_entry *entry, struct shared shared)
{
	const size_t n = entry->owner.len - shared.owner;
	const size_t len = entry->value.len - shared.value;

	write_u8(w, (uint8_t)shared.owner);
	write_u8(w, (uint8_t)n);
	if (n > 0)
		write_bytes(w, entry->owner.data + shared.owner, n);
	write_u8(w, (uint8_t)shared.value);
	write_varint(w, len);
	write_bytes(w, entry->value.data + shared.value, len);
	ensure(!w->bad);
}

/* Pack the entries into rows. In the result, each `owner` is the key of a row, and `value` is its
 * data. */
static struct node_entries
make_rows(const struct node_entries *entries, struct arena *arena)
{
	const struct node_entry *at = entries->at;
	struct shared *shared = arena_alloc(arena, entries->n * sizeof *shared);
	struct node_entries rows = { .n = 0 };
	size_t total = 0;

	for (size_t i = 0; i < entries->n; i++) {
		shared[i] = (struct shared){ 0, 0 };
		if (i > 0)
			shared[i] = find_shared(&at[i - 1], &at[i]);
		total += entry_len(&at[i], shared[i]);
	}
	const size_t n_rows = total <= NODE_ROW_LEN ? 1 : total / SPLIT_LEN + 1;
	for (size_t i = 0; i < entries->n;) {
		shared[i] = (struct shared){ 0, 0 };
		size_t cap = entry_len(&at[i], shared[i]);
		if (cap < NODE_ROW_LEN)
			cap = NODE_ROW_LEN;
		struct writer w = writer_make(arena_alloc(arena, cap), cap);
		do {
			write_entry(&w, &at[i], shared[i]);
		} while (++i < entries->n && writer_len(&w) * n_rows < total &&
		    writer_len(&w) + entry_len(&at[i], shared[i]) <= NODE_ROW_LEN);
		node_entries_add(
		    &rows, arena, at[i - 1].owner, (struct blob){ w.start, writer_len(&w) });
	}
	return rows;
}

/* Wrap a blob in a DBT. Casting away const is safe, because Berkeley DB does not modify its
 * input. */
static DBT
input_of(struct blob blob)
{
	return (DBT){ .data = (void *)(uintptr_t)blob.data, .size = (uint32_t)blob.len };
}

/*
 * Except at the end of the tree, Berkeley DB splits a full page in half, and with ascending inserts
 * the lower half never fills again. To fill those halves, write the rows in two passes: first rows
 * 0, 2 and 4 of every five, and then rows 1 and 3.
 */
int
node_entries_put(const struct node_entries *entries, DBC *cursor, bool is_end, struct arena *arena)
{
	const struct node_entries rows = make_rows(entries, arena);
	int error = 0;

	for (size_t pass = 0; pass < 2; pass++) {
		for (size_t i = 0; i < rows.n && error == 0; i++) {
			DBT key = input_of(rows.at[i].owner);
			DBT value = input_of(rows.at[i].value);
			if (pass == (is_end ? 0 : i % 5 % 2))
				error = cursor->put(cursor, &key, &value, DB_KEYLAST);
		}
	}
	return error;
}

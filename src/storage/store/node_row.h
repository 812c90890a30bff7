/*
 * The rows of records.db. Berkeley DB's cost for a key, in time and in log, is
 * several times that of a ported number, so a row holds adjacent nodes. Its key
 * is the owner of the last one. Its value has an entry for each, in order:
 *
 *	1       bytes that the owner shares with the previous one
 *	1       length of its remainder, then that
 *	1       bytes that the value (node_value.c) shares with the previous one
 *	varint  length of its remainder, then that
 *
 * Encrypted values share nothing, so they can be re-encrypted in place. A row
 * that is longer than NODE_ROW_LEN has only one entry.
 *
 * Functions with a cursor run under `pages`, and return 0 or a Berkeley DB
 * error.
 */
#ifndef STORAGE_STORE_NODE_ROW_H
#define STORAGE_STORE_NODE_ROW_H

#include "base/arena.h"
#include "dns/name.h"

#include <db.h>

enum {
	NODE_ROW_LEN = 768, /* bytes */
	/* A value longer than this many bytes shares no prefix with the previous one. */
	NODE_ROW_SHARING_MAX = 128,
};

/* An iterator over the entries of a row. It must not be copied. */
struct node_row {
	struct owner key;
	bool is_end;        /* there is no row, and no key */
	struct reader rest; /* `bad` if the row is corrupt */
	struct owner owner; /* of the current entry */
	uint8_t *value;     /* in the row's data, or in `joined` */
	size_t len;
	uint8_t joined[NODE_ROW_SHARING_MAX];
};

/* Entries to write, in the order of their owners. Zero-initialize it. */
struct node_entries {
	struct node_entry {
		struct blob owner;
		struct blob value;
	} *at;
	size_t n;
	size_t cap;
};

/* Position an iterator before the first entry. @param data is not copied. */
void node_row_init(struct node_row *row, struct blob key, void *data, size_t len);

/*
 * Read the row in which an owner belongs: the first whose key is not less. If that row is longer
 * than NODE_ROW_LEN and its one entry is for another owner, it is not read, and appears to have no
 * entries.
 * @param arena receives its data.
 */
int node_row_find(struct node_row *out, DBC *cursor, struct blob owner, struct arena *arena);

/* After node_row_find, move the cursor to the previous row, and read only its key.
 * @param out has length 0 if there is no earlier row.
 * @param is_end the field of that name in the row that node_row_find returned. */
int node_row_previous_key(struct owner *out, DBC *cursor, bool is_end);

/* Go to the next entry. @return false: there is none, or rest.bad is set. */
bool node_row_next(struct node_row *row);

/* Go on to the first entry at or after an owner.
 * @param skipped out: the owner of the last entry that was passed over; len 0: none.
 * @return as node_row_next. */
bool node_row_seek(struct node_row *row, struct blob owner, struct owner *skipped);

/* Append an entry. @param owner, value are not copied. */
void node_entries_add(
    struct node_entries *entries, struct arena *arena, struct blob owner, struct blob value);

/* Write entries as rows of about equal length. No other row may have names
 * between them. @param is_end no row follows them. */
int node_entries_put(
    const struct node_entries *entries, DBC *cursor, bool is_end, struct arena *arena);

#endif

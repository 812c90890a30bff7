/*
 * The rows (key and value pairs) of records.db. A node is all the records of one name. Berkeley
 * DB's overhead for each row, in time and in log space, is several times the cost of a ported
 * number's data, so one row holds several adjacent nodes. The row's key is the owner of its last
 * node. Its value has one entry for each node, in order:
 *
 *	1       bytes that the owner shares with the previous one
 *	1       length of its remainder, then that
 *	1       bytes that the value (node_value.c) shares with the previous one
 *	varint  length of its remainder, then that
 *
 * Encrypted values share nothing, so they can be re-encrypted in place. A row that is longer than
 * NODE_ROW_LEN has only one entry.
 *
 * The functions that take a cursor need the store's lock `pages` to be held. They return 0 or a
 * Berkeley DB error.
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
	/* The owner that node_row_find searched for comes after the last row, so this row is empty
	 * and has no key. */
	bool is_end;
	struct reader rest; /* the unread bytes; rest.bad is set if the row is corrupt */
	struct owner owner; /* of the current entry */
	/* The value of the current entry. It points into the row's data, or to `joined` if a prefix
	 * that it shares with the previous value had to be prepended. */
	uint8_t *value;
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

/* Go to the next entry. Return false at the end of the row, or if the row is corrupt. In the latter
 * case, rest.bad is set. */
bool node_row_next(struct node_row *row);

/* Go on to the first entry at or after an owner.
 * @param skipped out: the owner of the last entry that was passed over, or empty if there was none.
 * @return as node_row_next. */
bool node_row_seek(struct node_row *row, struct blob owner, struct owner *skipped);

/* Append an entry. @param owner, value are not copied. */
void node_entries_add(
    struct node_entries *entries, struct arena *arena, struct blob owner, struct blob value);

/* Write entries as rows of about equal length. No other row in the database may have a name that
 * sorts between two of these entries.
 * @param is_end whether the new rows will be the last ones in the database. */
int node_entries_put(
    const struct node_entries *entries, DBC *cursor, bool is_end, struct arena *arena);

#endif

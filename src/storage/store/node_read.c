/*
 * Reads single nodes as of the last submitted slot.
 *
 * Every port looks up the number's PIN, failed attempts and whois data, which
 * few numbers have. store_get therefore keeps a negative cache of the last gaps
 * that it found between such names. Gaps are added under the read lock of
 * `pages` and invalidated under its write lock, so they always agree with the
 * database. The batches are searched regardless.
 */
#include "storage/store/internal.h"

#include "base/xalloc.h"
#include "model/scope.h"

#include <stdlib.h>

enum { GET_LEN = 512 }; /* initial buffer size for a node */

int
cursor_get(const struct store *store, DBC *cursor, struct blob owner,
    struct arena *arena, struct node *out)
{
	DBT key = { .data = (void *)(uintptr_t)owner.data,
		.size = (uint32_t)owner.len };
	DBT value = { .ulen = GET_LEN, .flags = DB_DBT_USERMEM };

	*out = (struct node){ 0 };
	value.data = arena_alloc(arena, value.ulen);
	int error = cursor->get(cursor, &key, &value, DB_SET);
	if (error == DB_BUFFER_SMALL) {
		value.ulen = value.size;
		value.data = arena_alloc(arena, value.ulen);
		error = cursor->get(cursor, &key, &value, DB_SET);
	}
	if (error == DB_NOTFOUND)
		return 0;
	if (error != 0)
		return error;
	return value_decode(&store->cipher, owner, value.data, value.size,
	    arena, out);
}

/* Apply the changes of a name that the database does not have yet, oldest
 * first. Under lock. */
static enum status
add_pending(struct store *store, struct blob owner, struct arena *arena,
    struct node *node)
{
	struct pending_name *name = NULL;
	enum status status = OK;

	if (store->writing != NULL)
		name = batch_find(store->writing, owner, store->seed);
	if (name != NULL && !name->is_put)
		status = pending_apply(name, arena, node);
	name = batch_find(store->filling, owner, store->seed);
	if (name != NULL && status == OK)
		status = pending_apply(name, arena, node);
	/* the result may point into a batch, which will be emptied */
	if (node->rrsets.len > 0)
		node->rrsets.data = arena_copy(arena, node->rrsets.data,
		    node->rrsets.len);
	return status;
}

/* --- several nodes, one by one */

struct store_reader {
	struct store *store;
	DBC *cursor;
};

enum status
store_read_begin(struct store_reader **out, struct store *store)
{
	struct store_reader *reader = xcalloc(1, sizeof *reader);
	struct reason reason;

	reader->store = store;
	/* this stops changes from moving from a batch to the databases */
	pthread_rwlock_rdlock(&store->pages);
	int error = store->records->cursor(store->records, NULL,
	    &reader->cursor, DB_CURSOR_BULK);
	enum status status = env_status(store, error, "read names", &reason);
	if (status == OK) {
		*out = reader;
		return OK;
	}
	store_read_end(reader);
	return status;
}

enum status
store_read(struct store_reader *reader, struct blob owner, struct arena *arena,
    struct node *out)
{
	struct store *store = reader->store;
	struct node node = { 0 };
	struct reason reason;

	int error = cursor_get(store, reader->cursor, owner, arena, &node);
	enum status status = env_read_status(store, error, "read a name",
	    &reason);
	if (status != OK)
		return status;
	pthread_mutex_lock(&store->lock);
	status = add_pending(store, owner, arena, &node);
	pthread_mutex_unlock(&store->lock);
	if (status != OK)
		return ERR_CORRUPT;
	*out = node;
	return OK;
}

void
store_read_end(struct store_reader *reader)
{
	if (reader->cursor != NULL)
		(void)reader->cursor->close(reader->cursor);
	pthread_rwlock_unlock(&reader->store->pages);
	free(reader);
}

/* --- one node */

void
gaps_invalidate(struct store *store)
{
	pthread_mutex_lock(&store->lock);
	store->n_gaps = 0;
	pthread_mutex_unlock(&store->lock);
}

static bool
gap_has(const struct gap *gap, struct blob owner)
{
	return owner_compare(owner, owner_blob(&gap->from)) >= 0 &&
	    (gap->to.len == 0 ||
		owner_compare(owner, owner_blob(&gap->to)) < 0);
}

/* Whether a batch changes a whois or private name. Under lock.
 * @param batch may be NULL. */
static bool
is_pending(const struct store *store, const struct batch *batch,
    struct blob owner)
{
	return batch != NULL && batch->has_private &&
	    batch_find(batch, owner, store->seed) != NULL;
}

/* Whether a name lies in a cached gap and has no pending changes. */
static bool
is_known_absent(struct store *store, struct blob owner)
{
	bool is_absent = false;

	pthread_mutex_lock(&store->lock);
	for (unsigned i = 0; i < store->n_gaps && !is_absent; i++)
		is_absent = gap_has(&store->gaps[i], owner);
	is_absent = is_absent && !store->has_failed &&
	    !is_pending(store, store->filling, owner) &&
	    !is_pending(store, store->writing, owner);
	pthread_mutex_unlock(&store->lock);
	return is_absent;
}

/* If the database lacks a name, cache the gap from there to the next name. This
 * leaves the cursor on the name's page. Errors are left to store_read. */
static void
cache_gap(struct store_reader *reader, struct blob owner)
{
	struct store *store = reader->store;
	struct gap gap;

	owner_set(&gap.from, owner);
	gap.to = gap.from;
	DBT key = { .data = gap.to.bytes,
		.size = gap.to.len,
		.ulen = sizeof gap.to.bytes,
		.flags = DB_DBT_USERMEM };
	DBT none = { .flags = DB_DBT_USERMEM | DB_DBT_PARTIAL };
	int error = reader->cursor->get(reader->cursor, &key, &none,
	    DB_SET_RANGE);
	gap.to.len = error == 0 ? (uint8_t)key.size : 0;
	if ((error != 0 && error != DB_NOTFOUND) || !gap_has(&gap, owner))
		return;
	pthread_mutex_lock(&store->lock);
	unsigned i = 0;
	while (i < store->n_gaps &&
	    !blob_equal(owner_blob(&store->gaps[i].to), owner_blob(&gap.to)))
		i++;
	if (i == GAPS_MAX)
		i = store->n_gaps = 0; /* full: start again */
	if (i == store->n_gaps)
		store->gaps[store->n_gaps++] = gap;
	else if (!gap_has(&store->gaps[i], owner))
		store->gaps[i] = gap; /* extend the same gap downward */
	pthread_mutex_unlock(&store->lock);
}

enum status
store_get(struct store *store, struct blob owner, struct arena *arena,
    struct node *out)
{
	const bool is_private = owner_scope(owner) != SCOPE_PUBLIC;
	struct store_reader *reader = NULL;

	*out = (struct node){ 0 };
	if (is_private && is_known_absent(store, owner))
		return OK;
	enum status status = store_read_begin(&reader, store);
	if (status != OK)
		return status;
	if (is_private)
		cache_gap(reader, owner);
	if (!is_private || !is_known_absent(store, owner))
		status = store_read(reader, owner, arena, out);
	store_read_end(reader);
	return status;
}

/*
 * Reads single nodes (the records of one name), including the changes that are still pending in the
 * writer's batches.
 *
 * Every port looks up the number's PIN, failed attempts and whois data, which few numbers have.
 * store_get therefore keeps a negative cache of the last gaps that it found between such names.
 * Gaps are added under the read lock of `pages` and invalidated under its write lock, so they
 * always agree with the database. A gap says nothing about pending changes, so the batches are
 * searched even for a name in a gap.
 */
#include "model/private_records.h"
#include "storage/store/internal.h"

#include "base/xalloc.h"
#include "model/scope.h"
#include "storage/store/node_row.h"

#include <stdlib.h>

/*
 * Read the node of a name from the database.
 * @param out in `arena`; left as it is if the name has no records.
 * @param gap out: `to` is the first stored name at or after the owner. `from` is the last one
 * before the owner if that is in the same row, and empty otherwise.
 * @return 0 or a Berkeley DB error.
 */
static int
cursor_get(const struct store *store, DBC *cursor, struct blob owner, struct arena *arena,
    struct node *out, struct gap *gap)
{
	struct node_row row;

	const int error = node_row_find(&row, cursor, owner, arena);
	if (error != 0)
		return error;
	const bool has_entry = node_row_seek(&row, owner, &gap->from);
	gap->to = has_entry ? row.owner : row.key;
	if (has_entry && blob_equal(owner_blob(&gap->to), owner))
		return value_decode(&store->cipher, owner, row.value, row.len, arena, out);
	return row.rest.bad ? DB_VERIFY_BAD : 0;
}

enum status
pending_add(struct store *store, struct blob owner, struct arena *arena, struct node *node)
{
	struct pending_name *name = NULL;
	enum status status = OK;

	if (store->writing != NULL)
		name = batch_find(store->writing, owner, store->seed);
	if (name != NULL && !name->is_put)
		status = pending_resume(store->writing, name, arena, node);
	name = batch_find(store->filling, owner, store->seed);
	if (name != NULL && status == OK)
		status = pending_resume(store->filling, name, arena, node);
	/* Copy the result, because it may point into a batch, which will be emptied. */
	if (node->rrsets.len > 0)
		node->rrsets.data = arena_copy(arena, node->rrsets.data, node->rrsets.len);
	return status;
}

/* --- several nodes, one by one */

struct store_reader {
	struct store *store;
	DBC *cursor;
	struct gap gap; /* the stored names around the last name read; see cursor_get */
};

enum status
store_read_begin(struct store_reader **out, struct store *store)
{
	struct store_reader *reader = xcalloc(1, sizeof *reader);
	struct reason reason;

	reader->store = store;
	/* This lock stops changes from moving from a batch to the databases. */
	pthread_rwlock_rdlock(&store->pages);
	int error = store->records->cursor(store->records, NULL, &reader->cursor, DB_CURSOR_BULK);
	enum status status = env_status(store, error, "read names", &reason);
	if (status == OK) {
		*out = reader;
		return OK;
	}
	store_read_end(reader);
	return status;
}

enum status
store_read(struct store_reader *reader, struct blob owner, struct arena *arena, struct node *out)
{
	struct store *store = reader->store;
	struct node node = { 0 };
	struct reason reason;

	int error = cursor_get(store, reader->cursor, owner, arena, &node, &reader->gap);
	enum status status = env_read_status(store, error, "read a name", &reason);
	if (status != OK)
		return status;
	pthread_mutex_lock(&store->lock);
	status = pending_add(store, owner, arena, &node);
	pthread_mutex_unlock(&store->lock);
	if (status != OK)
		return ERR_CORRUPT;
	if (owner_scope(owner) == SCOPE_PRIVATE &&
	    !private_records_are_readable(owner, node.rrsets))
		return ERR_UNREADABLE;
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
	store->n_private_writes++;
	pthread_mutex_unlock(&store->lock);
}

static bool
gap_has(const struct gap *gap, struct blob owner)
{
	return owner_compare(owner, owner_blob(&gap->from)) > 0 &&
	    (gap->to.len == 0 || owner_compare(owner, owner_blob(&gap->to)) < 0);
}

/* The caller holds store->lock. */
static bool
is_in_cached_gap(const struct store *store, struct blob owner)
{
	for (unsigned i = 0; i < store->n_gaps; i++) {
		if (gap_has(&store->gaps[i], owner))
			return true;
	}
	return false;
}

/* Whether a batch changes `owner`, which must be a whois or private name. The caller holds
 * store->lock.
 * @param batch may be NULL. */
static bool
is_pending(const struct store *store, const struct batch *batch, struct blob owner)
{
	return batch != NULL && batch->has_private && batch_find(batch, owner, store->seed) != NULL;
}

/* Whether a name lies in a cached gap and has no pending changes. */
static bool
is_known_absent(struct store *store, struct blob owner)
{
	pthread_mutex_lock(&store->lock);
	const bool is_absent = is_in_cached_gap(store, owner) && !store->has_failed &&
	    !is_pending(store, store->filling, owner) && !is_pending(store, store->writing, owner);
	pthread_mutex_unlock(&store->lock);
	return is_absent;
}

/* If the database lacks the name that was just read, cache the gap around that name. The gap must
 * extend to both sides of the name, because the numbers of a request may be looked up in ascending
 * or descending order. */
static enum status
cache_gap(struct store_reader *reader, struct blob owner)
{
	struct store *store = reader->store;
	struct gap *gap = &reader->gap;
	struct reason reason;

	if (!gap_has(gap, owner))
		return OK;
	if (gap->from.len == 0) {
		const int error =
		    node_row_previous_key(&gap->from, reader->cursor, gap->to.len == 0);
		if (error != 0)
			return env_read_status(store, error, "read a name", &reason);
	}
	pthread_mutex_lock(&store->lock);
	if (!is_in_cached_gap(store, owner)) {
		if (store->n_gaps == GAPS_MAX)
			store->n_gaps = 0; /* full: start again */
		store->gaps[store->n_gaps++] = *gap;
	}
	pthread_mutex_unlock(&store->lock);
	return OK;
}

enum status
store_get(struct store *store, struct blob owner, struct arena *arena, struct node *out)
{
	const bool is_private = owner_scope(owner) != SCOPE_PUBLIC;
	struct store_reader *reader = NULL;

	*out = (struct node){ 0 };
	if (is_private && is_known_absent(store, owner))
		return OK;
	enum status status = store_read_begin(&reader, store);
	if (status != OK)
		return status;
	status = store_read(reader, owner, arena, out);
	if (status == OK && is_private)
		status = cache_gap(reader, owner);
	store_read_end(reader);
	return status;
}

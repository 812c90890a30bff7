/*
 * Iterates over the nodes (the records of each name) in owner order, for walks, dumps and
 * verification. The lock `pages` is held for one bulk read at a time, so the writer proceeds in
 * between.
 */
#include "storage/store/walk.h"

#include "base/xalloc.h"
#include "model/private_records.h"
#include "storage/store/node_row.h"

#include <stdlib.h>
#include <string.h>

enum {
	/* A walk of a subtree starts with a buffer of only this many bytes, which is enough for
	 * many walks. */
	BULK_FIRST = 16 * 1024,
	BULK_LEN = 256 * 1024,       /* bytes of a bulk read */
	BULK_MAX = 64 * 1024 * 1024, /* bytes; no node is that long */
};

static void
resize_buffer(struct walk *walk, uint32_t len)
{
	free(walk->buffer);
	walk->buffer = xmalloc(len);
	walk->buffer_len = len;
}

/* Read nodes from walk->next on. */
static int
read_bulk(struct walk *walk, DBT *value)
{
	DB *db = walk->store->records;
	uint8_t key_data[OWNER_MAX + 1] = { 0 };
	DBC *cursor = NULL;

	if (walk->next.len > 0)
		memcpy(key_data, walk->next.bytes, walk->next.len);
	DBT key = {
		.data = key_data,
		.size = walk->next.len + (uint32_t)walk->next_extra,
		.ulen = sizeof key_data,
		.flags = DB_DBT_USERMEM,
	};
	*value = (DBT){
		.data = walk->buffer,
		.ulen = walk->buffer_len,
		.flags = DB_DBT_USERMEM,
	};
	int error = db->cursor(db, NULL, &cursor, DB_CURSOR_BULK);
	if (error != 0)
		return error;
	error = cursor->get(cursor, &key, value, DB_SET_RANGE | DB_MULTIPLE_KEY);
	int closed = cursor->close(cursor);
	return error != 0 ? error : closed;
}

/* Decode the nodes of a row from walk->next on.
 * @param end in, out: the end of the list walk->found. */
static int
decode_row(struct walk *walk, struct node_row *row, struct found ***end)
{
	while (node_row_next(row)) {
		const struct blob owner = owner_blob(&row->owner);
		if (owner_compare(owner, owner_blob(&walk->next)) < walk->next_extra)
			continue;
		walk->is_over = !owner_is_at_or_below(owner, walk->subtree);
		if (walk->is_over)
			break;
		struct found *found = arena_alloc(&walk->arena, sizeof *found);
		*found = (struct found){ .owner = arena_copy_blob(&walk->arena, owner) };
		int error = 0;
		if (!walk->skips_values)
			error = value_decode(&walk->store->cipher, owner, row->value, row->len,
			    &walk->arena, &found->node);
		if (error != 0)
			return error;
		**end = found;
		*end = &found->next;
		owner_set(&walk->next, owner);
		walk->next_extra = 1;
	}
	return row->rest.bad ? DB_VERIFY_BAD : 0;
}

/* Decode the nodes of a bulk read into walk->found. */
static int
decode_bulk(struct walk *walk, DBT *value)
{
	struct found **end = &walk->found;
	void *at = NULL;

	DB_MULTIPLE_INIT(at, value);
	while (!walk->is_over) {
		struct node_row row;
		uint8_t *key = NULL;
		uint8_t *data = NULL;
		size_t key_len = 0;
		size_t data_len = 0;
		DB_MULTIPLE_KEY_NEXT(at, value, key, key_len, data, data_len);
		if (at == NULL)
			break;
		node_row_init(&row, (struct blob){ key, key_len }, data, data_len);
		const int error = decode_row(walk, &row, &end);
		if (error != 0)
			return error;
	}
	return 0;
}

/* For store_load, add the nodes just read to its checksum, and at the end compare that with the
 * store's. The caller still holds `pages`, so the writer cannot have changed those nodes. */
static void
load_piece(struct walk *walk, int error)
{
	struct load *load = walk->load;

	if (error == DB_NOTFOUND)
		load->is_valid = load->sum == walk->store->sum;
	if (error != 0)
		return;
	for (const struct found *at = walk->found; at != NULL; at = at->next)
		load->sum += node_sum(at->owner, &at->node);
	load->last = walk->next;
	walk->store->load = load;
}

int
walk_read_piece(struct walk *walk, struct store_position *at)
{
	struct store *store = walk->store;
	DBT value;

	arena_reset(&walk->arena);
	walk->found = NULL;
	if (walk->piece != NULL)
		writer_pause(store, at);
	pthread_rwlock_rdlock(&store->pages);
	int error = read_bulk(walk, &value);
	if (error == 0)
		error = decode_bulk(walk, &value);
	if (walk->load != NULL)
		load_piece(walk, error);
	pthread_rwlock_unlock(&store->pages);
	if (walk->piece != NULL)
		writer_resume(store);
	return error;
}

static enum status
walk_all(struct walk *walk, store_walk_fn *each, void *arg, struct reason *reason)
{
	struct store *store = walk->store;
	enum status status = OK;

	arena_init(&walk->arena);
	resize_buffer(walk, walk->subtree.len > 0 ? BULK_FIRST : BULK_LEN);
	while (status == OK && !walk->is_over) {
		struct store_position at;
		int error = walk_read_piece(walk, &at);
		if (error == DB_BUFFER_SMALL && walk->buffer_len < BULK_MAX) {
			resize_buffer(walk, walk->buffer_len * 2);
			continue;
		}
		if (error == DB_NOTFOUND && !store->has_failed)
			walk->is_over = true;
		else
			status = env_read_status(store, error, "read all names", reason);
		if (status == OK && walk->piece != NULL)
			status = walk->piece(arg, &at);
		for (const struct found *found = walk->found; found != NULL && status == OK;
		    found = found->next) {
			/* A walk of the whole store only copies or counts records, so it need not
			 * be able to interpret them. */
			if (walk->subtree.len == 0 ||
			    private_records_are_readable(found->owner, found->node.rrsets)) {
				status = each(arg, found->owner, &found->node);
			} else {
				status = ERR_UNREADABLE;
				reason_set(reason, "%s", status_text(status));
			}
		}
		if (!walk->is_over && walk->buffer_len < BULK_LEN)
			resize_buffer(walk, walk->buffer_len * 2);
	}
	arena_fini(&walk->arena);
	free(walk->buffer);
	return status;
}

enum status
walk_after(
    struct walk *walk, struct blob after, store_walk_fn *each, void *arg, struct reason *reason)
{
	walk->next_extra = after.len > 0 && owner_compare(after, walk->subtree) >= 0;
	owner_set(&walk->next, walk->next_extra ? after : walk->subtree);
	return walk_all(walk, each, arg, reason);
}

enum status
store_walk(
    struct store *store, struct blob subtree, store_walk_fn *each, void *arg, struct reason *reason)
{
	return store_walk_after(store, subtree, (struct blob){ .len = 0 }, each, arg, reason);
}

enum status
store_walk_after(struct store *store, struct blob subtree, struct blob after, store_walk_fn *each,
    void *arg, struct reason *reason)
{
	struct walk walk = { .store = store, .subtree = subtree };

	return walk_after(&walk, after, each, arg, reason);
}

size_t
store_pending_below(
    struct store *store, struct blob subtree, struct arena *arena, struct blob **out)
{
	pthread_mutex_lock(&store->lock);
	const struct batch *writing = store->writing;
	const struct batch *filling = store->filling;
	size_t max = filling->n_names + (writing == NULL ? 0 : writing->n_names);
	/* This array has space for all pending names. Keep it out of the arena, because one request
	 * may call this for thousands of blocks. */
	struct blob *names = xmalloc((max + 1) * sizeof *names);
	size_t n = batch_list(filling, subtree, arena, names);
	if (writing != NULL)
		n += batch_list(writing, subtree, arena, names + n);
	pthread_mutex_unlock(&store->lock);
	*out = arena_alloc(arena, n * sizeof *names);
	for (size_t i = 0; i < n; i++)
		(*out)[i] = names[i];
	free(names);
	return n;
}

struct owner_walk {
	enum status (*each)(void *arg, struct blob owner);
	void *arg;
};

static enum status
visit_owner(void *arg, struct blob owner, const struct node *node)
{
	const struct owner_walk *walk = arg;

	(void)node; /* a pending change may replace it */
	return walk->each(walk->arg, owner);
}

enum status
store_walk_owners(struct store *store, struct blob subtree,
    enum status (*each)(void *arg, struct blob owner), void *arg)
{
	struct owner_walk walk = { each, arg };
	struct blob *pending = NULL;
	struct reason unused;
	struct arena arena;

	arena_init(&arena);
	const size_t n = store_pending_below(store, subtree, &arena, &pending);
	enum status status = store_walk(store, subtree, visit_owner, &walk, &unused);
	for (size_t i = 0; i < n && status == OK; i++)
		status = each(arg, pending[i]);
	arena_fini(&arena);
	return status;
}

enum status
store_dump(struct store *store, const struct store_dump *dump, struct reason *reason)
{
	struct walk walk = { .store = store, .piece = dump->piece };

	if (dump->after != NULL) {
		walk.next = *dump->after;
		walk.next_extra = 1;
	}
	writer_count_dump(store, 1);
	enum status status = walk_all(&walk, dump->each, dump->arg, reason);
	writer_count_dump(store, -1);
	return status;
}

enum status
store_load(struct store *store, store_walk_fn *each, void *arg, struct reason *reason)
{
	struct load load = { .sum = 0 };
	struct walk walk = { .store = store, .load = &load };

	enum status status = walk_all(&walk, each, arg, reason);
	pthread_rwlock_rdlock(&store->pages);
	store->load = NULL;
	pthread_rwlock_unlock(&store->pages);
	if (status == OK && !load.is_valid) {
		reason_set(reason, "store %.300s: records.db and meta.db do not belong together",
		    store->directory);
		status = ERR_CORRUPT;
	}
	if (status == ERR_CORRUPT)
		store_invalidate(store);
	if (status == OK)
		status = events_check_pages(store, reason);
	if (status == OK && !store->is_complete) {
		store->is_complete = true;
		running_marker_create(store);
	}
	return status;
}

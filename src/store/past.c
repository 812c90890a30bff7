/*
 * Two B-trees in an environment of their own. So damage here cannot spread to
 * the store, nor the other way round.
 */
#include "store/past.h"

#include "base/check.h"
#include "store/internal.h"
#include "sys/span.h"

#include <dirent.h>
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <unistd.h>

enum {
	PART_KEY_LEN = 8 + 2,       /* slot, place */
	NUMBER_KEY_LEN = 8 + 1 + 8, /* number, is it a block, slot */
	SPAN_LEN = 8 + 8,
	PAST_CACHE = 8 * 1024 * 1024,    /* bytes */
	PAST_LOG_FILE = 4 * 1024 * 1024, /* bytes */
	PAST_CHECKPOINT_KB = 16 * 1024,  /* of log between two checkpoints */
	PAST_ROOM = 16 * 1024 * 1024,    /* free bytes that a write needs */
	PARTS_AT_ONCE = 64,              /* read while the writer waits */
	BYTES_AT_ONCE = 256 * 1024,      /* the same */
	FILE_PATH_CAP = STORE_PATH_CAP + 64,
};

struct past {
	char directory[STORE_PATH_CAP];
	DB_ENV *env;
	DB *parts;
	DB *numbers;
	/* many readers, or the writer alone, as in the store */
	pthread_rwlock_t pages;
	pthread_mutex_t lock;
	pthread_cond_t added;
	/* under the lock: */
	struct past_span span;
	bool is_open;
};

/* --- keys */

static void
write_part_key(uint8_t out[PART_KEY_LEN], uint64_t slot, uint16_t at)
{
	put_u64(out, slot);
	put_u16(out + 8, at);
}

/* Keys sort by the digits, so that all numbers of a prefix stand together. */
static void
write_number_key(uint8_t out[NUMBER_KEY_LEN], struct tn number, bool is_block,
    uint64_t slot)
{
	put_u64(out, number.packed << 4 | tn_count(number));
	out[8] = is_block;
	put_u64(out + 9, slot);
}

static uint64_t
get_u64(const uint8_t *data)
{
	struct reader r = reader_make(data, 8);

	return read_u64(&r);
}

static uint16_t
place_of(const uint8_t part_key[PART_KEY_LEN])
{
	return (uint16_t)(part_key[8] << 8 | part_key[9]);
}

static const uint8_t span_key[PART_KEY_LEN] = { 0 }; /* there is no slot 0 */

/* --- opening */

static int
open_database(struct past *past, DB **out, const char *name)
{
	int error = db_create(out, past->env, 0);

	if (error != 0)
		return error;
	error = (*out)->set_flags(*out, DB_CHKSUM);
	return error != 0 ? error :
			    (*out)->open(*out, NULL, name, NULL, DB_BTREE,
				DB_CREATE | DB_AUTO_COMMIT | DB_THREAD, 0600);
}

static int
read_span(struct past *past)
{
	uint8_t key_data[PART_KEY_LEN];
	uint8_t data[SPAN_LEN];
	DBT key = { .data = key_data, .size = sizeof key_data };
	DBT value = {
		.data = data, .ulen = sizeof data, .flags = DB_DBT_USERMEM
	};

	memcpy(key_data, span_key, sizeof key_data);
	int error = past->parts->get(past->parts, NULL, &key, &value, 0);
	if (error == DB_NOTFOUND)
		return 0;
	if (error != 0 || value.size != sizeof data)
		return error != 0 ? error : DB_VERIFY_BAD;
	past->span = (struct past_span){ get_u64(data), get_u64(data + 8) };
	return 0;
}

static int
open_all(struct past *past)
{
	const uint32_t flags = DB_CREATE | DB_INIT_LOG | DB_INIT_MPOOL |
	    DB_INIT_TXN | DB_THREAD | DB_PRIVATE | DB_RECOVER;

	int error = room_init();
	if (error == 0)
		error = db_env_create(&past->env, 0);
	if (error != 0)
		return error;
	past->env->set_errcall(past->env, NULL);
	error = past->env->set_cachesize(past->env, 0, PAST_CACHE, 1);
	if (error == 0)
		error = past->env->set_lg_max(past->env, PAST_LOG_FILE);
	if (error == 0)
		error = past->env->log_set_config(past->env, DB_LOG_AUTO_REMOVE,
		    1);
	if (error == 0)
		error = past->env->set_flags(past->env, DB_TXN_WRITE_NOSYNC, 1);
	if (error == 0)
		error = past->env->open(past->env, past->directory, flags,
		    0600);
	if (error == 0)
		error = open_database(past, &past->parts, "past.db");
	if (error == 0)
		error = open_database(past, &past->numbers, "number.db");
	return error == 0 ? read_span(past) : error;
}

/* Whether the disk has room. Without this check a write would wait for it
 * (store/room.c), and so would the start or the end of the registrar. */
static bool
has_room(const struct past *past)
{
	struct statvfs disk;

	/* a file system that has no limit says that it has 0 blocks */
	return statvfs(past->directory, &disk) != 0 || disk.f_blocks == 0 ||
	    (uint64_t)disk.f_bavail * disk.f_frsize >= PAST_ROOM;
}

static int
open_if_room(struct past *past)
{
	if (mkdir(past->directory, 0700) != 0 && errno != EEXIST)
		return errno;
	if (!has_room(past))
		return ENOSPC;
	int error = open_all(past);
	pthread_mutex_lock(&past->lock);
	past->is_open = error == 0;
	pthread_mutex_unlock(&past->lock);
	return error;
}

static bool
is_open(struct past *past)
{
	pthread_mutex_lock(&past->lock);
	bool result = past->is_open;
	pthread_mutex_unlock(&past->lock);
	return result;
}

static void
close_all(struct past *past)
{
	/* what is not written now is in the log */
	uint32_t flags = has_room(past) ? 0 : DB_NOSYNC;

	if (past->numbers != NULL)
		(void)past->numbers->close(past->numbers, flags);
	if (past->parts != NULL)
		(void)past->parts->close(past->parts, flags);
	if (past->env != NULL)
		(void)past->env->close(past->env, 0);
	past->numbers = past->parts = NULL;
	past->env = NULL;
	past->span = (struct past_span){ 0 };
}

/* Remove the databases and their logs. */
static void
remove_all(const struct past *past)
{
	char path[FILE_PATH_CAP];
	DIR *directory = opendir(past->directory);

	if (directory == NULL)
		return;
	for (struct dirent *e = readdir(directory); e != NULL;
	     e = readdir(directory)) {
		size_t len = strlen(e->d_name);
		bool is_database = len > 3 &&
		    strcmp(e->d_name + len - 3, ".db") == 0;
		if (!is_database && strncmp(e->d_name, "log.", 4) != 0 &&
		    strncmp(e->d_name, "__db.", 5) != 0)
			continue;
		snprintf(path, sizeof path, "%s/%.60s", past->directory,
		    e->d_name);
		(void)unlink(path);
	}
	closedir(directory);
}

static enum status
explain(const struct past *past, int error, const char *doing,
    struct reason *reason)
{
	if (error == 0)
		return OK;
	reason_set(reason, "%.300s: cannot %s: %s", past->directory, doing,
	    db_strerror(error));
	if (error == ENOSPC || error == EDQUOT)
		return ERR_FULL;
	return error < 0 || error == EINVAL || error == ENOENT ? ERR_DAMAGED :
								 ERR_IO;
}

static enum status
open_or_remake(struct past *past, struct reason *reason)
{
	enum status status = explain(past, open_if_room(past), "open it",
	    reason);

	if (status == ERR_DAMAGED) {
		close_all(past);
		remove_all(past);
		status = explain(past, open_if_room(past), "open it", reason);
	}
	if (status != OK)
		close_all(past);
	return status;
}

enum status
past_open(struct past **out, const char *directory, struct reason *reason)
{
	struct past *past = calloc(1, sizeof *past);

	if (past == NULL)
		check_fail("memory", "past", __FILE__, __LINE__);
	snprintf(past->directory, sizeof past->directory, "%s", directory);
	pthread_rwlock_init(&past->pages, NULL);
	pthread_mutex_init(&past->lock, NULL);
	span_cond_init(&past->added);
	enum status status = open_or_remake(past, reason);
	if (status != OK && status != ERR_FULL) {
		past_close(past);
		return status;
	}
	*out = past;
	return OK;
}

void
past_close(struct past *past)
{
	if (past == NULL)
		return;
	if (past->parts != NULL && has_room(past))
		(void)past->env->txn_checkpoint(past->env, 0, 0, 0);
	close_all(past);
	pthread_cond_destroy(&past->added);
	pthread_mutex_destroy(&past->lock);
	pthread_rwlock_destroy(&past->pages);
	free(past);
}

/* --- adding */

struct past_span
past_span(struct past *past)
{
	pthread_mutex_lock(&past->lock);
	struct past_span span = past->span;
	pthread_mutex_unlock(&past->lock);
	return span;
}

static int
put(DB *db, DB_TXN *txn, uint8_t *key_data, size_t key_len, struct blob data)
{
	DBT key = { .data = key_data, .size = (uint32_t)key_len };
	DBT value = { .data = (void *)(uintptr_t)data.data,
		.size = (uint32_t)data.len };

	return db->put(db, txn, &key, &value, 0);
}

/* Put the numbers of a part into their index. */
static int
put_numbers(struct past *past, DB_TXN *txn, const struct past_part *part)
{
	const struct blob nothing = { (const uint8_t *)"", 0 };
	uint8_t key[NUMBER_KEY_LEN];
	struct event_reader events;
	struct past_event event;
	int error = 0;

	events_begin(&events, part->events);
	while (error == 0 && events_next(&events, &event)) {
		if (tn_count(event.number) == 0)
			continue;
		write_number_key(key, event.number, event.is_block, part->slot);
		error = put(past->numbers, txn, key, sizeof key, nothing);
	}
	return error;
}

static int
put_part(struct past *past, DB_TXN *txn, const struct past_part *part,
    struct arena *arena)
{
	uint8_t key[PART_KEY_LEN];

	write_part_key(key, part->slot, part->at);
	pthread_rwlock_wrlock(&past->pages);
	int error = put(past->parts, txn, key, sizeof key,
	    past_part_encode(arena, part));
	if (error == 0)
		error = put_numbers(past, txn, part);
	pthread_rwlock_unlock(&past->pages);
	arena_reset(arena);
	return error;
}

static int
put_span(struct past *past, DB_TXN *txn, const struct past_span *span)
{
	uint8_t data[SPAN_LEN];
	uint8_t key[PART_KEY_LEN];

	memcpy(key, span_key, sizeof key);
	put_u64(data, span->first);
	put_u64(data + 8, span->last);
	pthread_rwlock_wrlock(&past->pages);
	int error = put(past->parts, txn, key, sizeof key,
	    (struct blob){ data, sizeof data });
	pthread_rwlock_unlock(&past->pages);
	return error;
}

enum status
past_add(struct past *past, const struct past_part *parts, size_t n,
    const struct past_span *span, struct reason *reason)
{
	DB_TXN *txn = NULL;
	struct arena arena;

	if (!is_open(past)) {
		enum status status = open_or_remake(past, reason);
		return status == OK ? ERR_BUSY : status;
	}
	if (!has_room(past))
		return explain(past, ENOSPC, "add events", reason);
	arena_init(&arena);
	int error = past->env->txn_begin(past->env, NULL, &txn, 0);
	for (size_t i = 0; i < n && error == 0; i++)
		error = put_part(past, txn, &parts[i], &arena);
	if (error == 0)
		error = put_span(past, txn, span);
	if (error == 0)
		error = txn->commit(txn, 0);
	else if (txn != NULL)
		(void)txn->abort(txn);
	if (error == 0)
		error = past->env->txn_checkpoint(past->env, PAST_CHECKPOINT_KB,
		    0, 0);
	arena_fini(&arena);
	if (error != 0)
		return explain(past, error, "add events", reason);
	pthread_mutex_lock(&past->lock);
	past->span = *span;
	pthread_cond_broadcast(&past->added);
	pthread_mutex_unlock(&past->lock);
	return OK;
}

bool
past_wait(struct past *past, uint64_t slot, unsigned ms)
{
	const struct timespec until = span_end(ms);
	int error = 0;

	pthread_mutex_lock(&past->lock);
	while (past->span.last < slot && error == 0)
		error = pthread_cond_timedwait(&past->added, &past->lock,
		    &until);
	bool has_slot = past->span.last >= slot;
	pthread_mutex_unlock(&past->lock);
	return has_slot;
}

/* --- reading */

/* A cursor, and memory that Berkeley DB makes longer when it must. */
struct reading {
	DBC *cursor;
	uint8_t key_data[NUMBER_KEY_LEN];
	DBT key;
	DBT value;
};

static int
reading_begin(struct reading *reading, DB *db, size_t key_len)
{
	reading->key = (DBT){ .data = reading->key_data,
		.size = (uint32_t)key_len,
		.ulen = sizeof reading->key_data,
		.flags = DB_DBT_USERMEM };
	reading->value.flags = DB_DBT_REALLOC;
	return db->cursor(db, NULL, &reading->cursor, 0);
}

static void
reading_end(struct reading *reading)
{
	if (reading->cursor != NULL)
		(void)reading->cursor->close(reading->cursor);
	reading->cursor = NULL;
}

/* Some parts, copied out of the database. */
struct copied {
	struct arena arena;
	struct past_part parts[PARTS_AT_ONCE];
	unsigned n;
	int error; /* why there are no more; 0: there may be */
};

static int
copy_part(struct copied *copied, const struct reading *reading)
{
	struct past_part *part = &copied->parts[copied->n];
	const size_t len = reading->value.size;

	if (reading->key.size != PART_KEY_LEN ||
	    !past_part_decode(part,
		(struct blob){
		    arena_copy(&copied->arena, reading->value.data, len),
		    len }))
		return DB_VERIFY_BAD;
	part->slot = get_u64(reading->key_data);
	part->at = place_of(reading->key_data);
	copied->n++;
	return 0;
}

/* Copy some parts from the key on, and leave the key behind the last one.
 * @param last_slot stop behind it. */
static void
copy_parts(struct past *past, struct copied *copied, struct reading *reading,
    uint64_t last_slot)
{
	uint32_t step = DB_SET_RANGE;

	pthread_rwlock_rdlock(&past->pages);
	int error = reading_begin(reading, past->parts, PART_KEY_LEN);
	while (error == 0 && copied->n < PARTS_AT_ONCE &&
	    copied->arena.total < BYTES_AT_ONCE) {
		error = reading->cursor->get(reading->cursor, &reading->key,
		    &reading->value, step);
		if (error == 0 && get_u64(reading->key_data) > last_slot)
			error = DB_NOTFOUND;
		if (error == 0)
			error = copy_part(copied, reading);
		step = DB_NEXT;
	}
	reading_end(reading);
	pthread_rwlock_unlock(&past->pages);
	if (error == 0)
		write_part_key(reading->key_data, get_u64(reading->key_data),
		    (uint16_t)(place_of(reading->key_data) + 1));
	copied->error = error;
}

/* Read the parts of slots from first to last. `take` may be slow: nothing waits
 * for it. */
static int
read_slots(struct past *past, uint64_t first, uint64_t last, past_take_fn *take,
    void *arg)
{
	struct reading reading = { .cursor = NULL };
	struct copied *copied = calloc(1, sizeof *copied);

	if (copied == NULL)
		check_fail("memory", "past", __FILE__, __LINE__);
	arena_init(&copied->arena);
	write_part_key(reading.key_data, first, 0);
	while (copied->error == 0) {
		copied->n = 0;
		arena_reset(&copied->arena);
		copy_parts(past, copied, &reading, last);
		for (unsigned i = 0; i < copied->n; i++) {
			if (take(arg, &copied->parts[i]))
				continue;
			copied->error = DB_NOTFOUND;
			break;
		}
	}
	int error = copied->error;
	arena_fini(&copied->arena);
	free(copied);
	free(reading.value.data);
	return error == DB_NOTFOUND ? 0 : error;
}

enum status
past_after(struct past *past, uint64_t slot, past_take_fn *take, void *arg)
{
	struct reason unused;

	if (!is_open(past))
		return ERR_BUSY;
	/* a later slot may be there in part */
	return explain(past,
	    read_slots(past, slot + 1, past_span(past).last, take, arg),
	    "read events", &unused);
}

/* Find the first slot after this one in which something happened to a number.
 * @param slot in, out. */
static int
next_slot(struct past *past, struct tn number, bool is_block, uint64_t *slot)
{
	struct reading reading = { .cursor = NULL };
	uint8_t first[NUMBER_KEY_LEN];

	write_number_key(first, number, is_block, *slot + 1);
	memcpy(reading.key_data, first, sizeof first);
	pthread_rwlock_rdlock(&past->pages);
	int error = reading_begin(&reading, past->numbers, NUMBER_KEY_LEN);
	if (error == 0)
		error = reading.cursor->get(reading.cursor, &reading.key,
		    &reading.value, DB_SET_RANGE);
	reading_end(&reading);
	pthread_rwlock_unlock(&past->pages);
	free(reading.value.data);
	if (error != 0)
		return error;
	if (memcmp(reading.key_data, first, NUMBER_KEY_LEN - 8) != 0)
		return DB_NOTFOUND;
	*slot = get_u64(reading.key_data + 9);
	return 0;
}

enum status
past_of_number(struct past *past, struct tn number, bool is_block,
    past_take_fn *take, void *arg)
{
	struct reason unused;
	uint64_t slot = 0;

	if (!is_open(past))
		return ERR_BUSY;
	int error = next_slot(past, number, is_block, &slot);
	while (error == 0) {
		error = read_slots(past, slot, slot, take, arg);
		if (error == 0)
			error = next_slot(past, number, is_block, &slot);
	}
	return explain(past, error == DB_NOTFOUND ? 0 : error, "read events",
	    &unused);
}

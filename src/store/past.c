/*
 * Two B-trees in an environment of their own. So damage here cannot spread to
 * the store, nor the other way round.
 */
#include "store/past.h"

#include "base/xalloc.h"
#include "store/internal.h"
#include "store/past_index.h"
#include "store/past_rows.h"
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
	HEAD_LEN = 8 + 8 + 8 + 4, /* the span; last slot and run of the index */
	PAST_CACHE = 8 * 1024 * 1024,    /* bytes */
	PAST_LOG_FILE = 4 * 1024 * 1024, /* bytes */
	PAST_CHECKPOINT_KB = 4 * 1024,   /* of log between two checkpoints */
	PAST_ROOM = 16 * 1024 * 1024,    /* free bytes that a write needs */
	FILE_PATH_CAP = STORE_PATH_CAP + 64,
};

struct past {
	char directory[STORE_PATH_CAP];
	DB_ENV *env;
	DB *parts;
	DB *numbers;
	atomic_int disk_error; /* since the last opening began; 0: none */
	/* many readers, or the writer alone, as in the store */
	pthread_rwlock_t pages;
	struct past_index index; /* under `pages` */
	pthread_mutex_t lock;
	pthread_cond_t added;
	/* under the lock: */
	struct past_span span;
	bool is_open;
};

static const uint8_t head_key[PAST_KEY_LEN] = { 0 }; /* there is no slot 0 */

/* Read the parts of slots from first to last. `take` may be slow: nothing waits
 * for it. */
static int
read_slots(struct past *past, uint64_t first, uint64_t last, past_take_fn *take,
    void *arg)
{
	struct past_row *row = xcalloc(1, sizeof *row);
	uint64_t slot = first;
	uint16_t at = 0;
	struct arena arena;
	int error = 0;

	arena_init(&arena);
	while (error == 0 && slot <= last) {
		arena_reset(&arena);
		pthread_rwlock_rdlock(&past->pages);
		error = past_rows_read(row, &arena, past->parts, slot, at);
		pthread_rwlock_unlock(&past->pages);
		for (unsigned i = 0; i < row->n && error == 0; i++) {
			slot = row->parts[i].slot;
			at = (uint16_t)(row->parts[i].at + 1);
			if (slot > last || !take(arg, &row->parts[i]))
				error = DB_NOTFOUND;
		}
	}
	arena_fini(&arena);
	free(row);
	return error == DB_NOTFOUND ? 0 : error;
}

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

static bool
note_part(void *arg, const struct past_part *part)
{
	past_index_note(arg, part);
	return true;
}

/* Read the span, and note the events that the index has in no run. */
static int
read_head(struct past *past)
{
	uint8_t key_data[PAST_KEY_LEN];
	uint8_t data[HEAD_LEN] = { 0 };
	DBT key = { .data = key_data, .size = sizeof key_data };
	DBT value = {
		.data = data, .ulen = sizeof data, .flags = DB_DBT_USERMEM
	};

	memcpy(key_data, head_key, sizeof key_data);
	int error = past->parts->get(past->parts, NULL, &key, &value, 0);
	if (error == DB_NOTFOUND)
		return 0;
	if (error != 0 || value.size != HEAD_LEN)
		return error != 0 ? error : DB_VERIFY_BAD;
	struct reader r = reader_make(data, sizeof data);
	past->span.first = read_u64(&r);
	past->span.last = read_u64(&r);
	past->index.last_slot = read_u64(&r);
	past->index.n_runs = read_u32(&r);
	error = past_index_check(&past->index, past->numbers);
	if (error != 0)
		return error;
	return read_slots(past, past->index.last_slot + 1, past->span.last,
	    note_part, &past->index);
}

/* Berkeley DB would write this to stderr, and wait for the log's reader. */
static void
drop_message(const DB_ENV *env, const char *prefix, const char *text)
{
	(void)env;
	(void)prefix;
	(void)text;
}

/* If the disk fails during recovery, Berkeley DB returns the same error as for
 * damage. Note the real one, or sound databases would be removed. */
static void
on_event(DB_ENV *env, uint32_t event, void *info)
{
	struct past *past = env->app_private;
	int error = event == DB_EVENT_PANIC && info != NULL ? *(int *)info : 0;

	if (error > 0)
		past->disk_error = error;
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
	past->disk_error = 0;
	past->env->app_private = past;
	past->env->set_errcall(past->env, drop_message);
	error = past->env->set_event_notify(past->env, on_event);
	if (error == 0)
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
		error = open_database(past, &past->numbers, "index.db");
	return error == 0 ? read_head(past) : error;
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
	past_index_clear(&past->index);
	past->index = (struct past_index){ .n_runs = 0 };
	past->span = (struct past_span){ 0 };
}

/* Move the databases and their logs to damaged/: they may have the only copy of
 * old events. If that has earlier ones, remove these instead. */
static void
set_aside(const struct past *past)
{
	char path[FILE_PATH_CAP];
	DIR *directory = opendir(past->directory);

	if (directory == NULL)
		return;
	const int fd = dirfd(directory);
	const bool is_first = mkdirat(fd, "damaged", 0700) == 0 ||
	    errno != EEXIST;
	for (struct dirent *e = readdir(directory); e != NULL;
	     e = readdir(directory)) {
		size_t len = strlen(e->d_name);
		bool is_database = len > 3 &&
		    strcmp(e->d_name + len - 3, ".db") == 0;
		if (!is_database && strncmp(e->d_name, "log.", 4) != 0 &&
		    strncmp(e->d_name, "__db.", 5) != 0)
			continue;
		snprintf(path, sizeof path, "damaged/%.60s", e->d_name);
		if (is_first)
			(void)renameat(fd, e->d_name, fd, path);
		else
			(void)unlinkat(fd, e->d_name, 0);
	}
	closedir(directory);
}

static enum status
explain(const struct past *past, int error, const char *doing,
    struct reason *reason)
{
	if (error == 0)
		return OK;
	if (error == DB_RUNRECOVERY && past->disk_error != 0)
		error = past->disk_error;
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
		/* perhaps only the index is, which read_head makes again */
		char path[FILE_PATH_CAP];
		close_all(past);
		snprintf(path, sizeof path, "%s/index.db", past->directory);
		(void)unlink(path);
		status = explain(past, open_if_room(past), "open it", reason);
	}
	if (status == ERR_DAMAGED) {
		close_all(past);
		set_aside(past);
		status = explain(past, open_if_room(past), "open it", reason);
	}
	if (status != OK)
		close_all(past);
	return status;
}

struct past *
past_open(const char *directory)
{
	struct past *past = xcalloc(1, sizeof *past);
	struct reason unused;

	snprintf(past->directory, sizeof past->directory, "%s", directory);
	pthread_rwlock_init(&past->pages, NULL);
	pthread_mutex_init(&past->lock, NULL);
	span_cond_init(&past->added);
	room_set_impatient(true);
	(void)open_or_remake(past, &unused);
	room_set_impatient(false);
	return past;
}

void
past_close(struct past *past)
{
	if (past == NULL)
		return;
	/* Closing writes the cache, even with DB_NOSYNC. If that fails, the
	 * next opening recovers it from the log. */
	room_set_impatient(true);
	if (past->parts != NULL && has_room(past))
		(void)past->env->txn_checkpoint(past->env, 0, 0, 0);
	close_all(past);
	room_set_impatient(false);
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

/* Write the head and commit; after an error, abort. */
static int
end_writing(struct past *past, DB_TXN *txn, int error,
    const struct past_span *span, const struct past_index *index)
{
	uint8_t key_data[PAST_KEY_LEN];
	uint8_t data[HEAD_LEN];
	struct writer w = writer_make(data, sizeof data);
	DBT key = { .data = key_data, .size = sizeof key_data };
	DBT value = { .data = data, .size = sizeof data };

	memcpy(key_data, head_key, sizeof key_data);
	write_u64(&w, span->first);
	write_u64(&w, span->last);
	write_u64(&w, index->last_slot);
	write_u32(&w, index->n_runs);
	if (error == 0)
		error = past->parts->put(past->parts, txn, &key, &value, 0);
	if (error == 0)
		return txn->commit(txn, 0);
	if (txn != NULL)
		(void)txn->abort(txn);
	return error;
}

static int
write_parts(struct past *past, const struct past_part *parts, size_t n,
    const struct past_span *span)
{
	DB_TXN *txn = NULL;

	int error = past->env->txn_begin(past->env, NULL, &txn, 0);
	if (error == 0 && n > 0)
		error = past_rows_append(past->parts, txn, parts, n);
	return end_writing(past, txn, error, span, &past->index);
}

static int
write_run(struct past *past, const struct past_span *span)
{
	const struct past_index next = { .n_runs = past->index.n_runs + 1,
		.last_slot = span->last };
	DB_TXN *txn = NULL;

	int error = past->env->txn_begin(past->env, NULL, &txn, 0);
	if (error == 0)
		error = past_index_write(&past->index, past->numbers, txn);
	error = end_writing(past, txn, error, span, &next);
	if (error == 0) {
		past_index_clear(&past->index);
		past->index = next;
	}
	return error;
}

enum status
past_add(struct past *past, const struct past_part *parts, size_t n,
    const struct past_span *span, struct reason *reason)
{
	if (!is_open(past)) {
		enum status status = open_or_remake(past, reason);
		return status == OK ? ERR_BUSY : status;
	}
	if (!has_room(past))
		return explain(past, ENOSPC, "add events", reason);
	pthread_rwlock_wrlock(&past->pages);
	int error = write_parts(past, parts, n, span);
	/* after the commit, so that the index names no slot that is missing */
	for (size_t i = 0; i < n && error == 0; i++)
		past_index_note(&past->index, &parts[i]);
	if (error == 0 &&
	    past->index.numbers.n + past->index.blocks.n >= PAST_RUN)
		error = write_run(past, span);
	pthread_rwlock_unlock(&past->pages);
	if (error == 0)
		error = past->env->txn_checkpoint(past->env, PAST_CHECKPOINT_KB,
		    0, 0);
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

enum status
past_of_number(struct past *past, struct tn number, bool is_block,
    const char *ocn, past_take_fn *take, void *arg)
{
	struct reason unused;
	uint64_t *slots;
	size_t n;

	if (!is_open(past))
		return ERR_BUSY;
	pthread_rwlock_rdlock(&past->pages);
	int error = past_index_find(&slots, &n, &past->index, past->numbers,
	    number, is_block, ocn);
	pthread_rwlock_unlock(&past->pages);
	for (size_t i = 0; i < n && error == 0; i++)
		error = read_slots(past, slots[i], slots[i], take, arg);
	free(slots);
	return explain(past, error, "read events", &unused);
}

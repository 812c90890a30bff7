/*
 * Declarations shared by the files of the store. Changes go through two
 * batches: one is filled while the other is written. A reader adds the changes
 * that wait to what the databases have.
 *
 *	store_submit -> filling  --swap-->  writing -> Berkeley DB
 *	                   |                   |            |
 *	store_get   <------+-------------------+------------+
 *
 * Locks are taken in this order: `pages`, then `lock`. `pages` guards the
 * databases: many readers, or the writer alone for a few names at a time. It
 * replaces the lock subsystem of Berkeley DB, whose table of locks would limit
 * how many pages a transaction can touch.
 */
#ifndef STORAGE_STORE_INTERNAL_H
#define STORAGE_STORE_INTERNAL_H

#include "base/sys/work_queue.h"
#include "storage/store/history_index.h"
#include "storage/store/history_rows.h"
#include "storage/store/store.h"

#include <db.h>
#include <pthread.h>
#include <stdatomic.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

enum {
	STORE_PATH_CAP = 1100, /* bytes with NUL */
	STORE_FORMAT = 5,
	STORE_CACHE = 48 * 1024 * 1024,  /* bytes */
	STORE_LAG = 64 * 1024 * 1024,    /* bytes */
	STORE_BEHIND = 48 * 1024 * 1024, /* bytes; see store_is_behind */
	STORE_BULK = 40 * 1024 * 1024,   /* bytes; see store_has_bulk_waiting */
	BATCH_DENSE = 16 * 1024,         /* changes of dense parts in a batch */
	STORE_PAGE = 8192,               /* bytes of a page of records */
	INDEX_PAGE = 4096, /* bytes of a page of meta and indices */
	STORE_LOG_FILE = 8 * 1024 * 1024, /* bytes of a log file */
	STORE_LOG_BUFFER = 1024 * 1024,   /* bytes */
	CHECKPOINT_KB = 64 * 1024,        /* of log between two checkpoints */
	CHECKPOINT_MIN = 1,               /* minutes, if anything was written */
	TRICKLE_PERCENT = 20,             /* of the cache to keep clean */
	CHECKPOINTER_MS = 500, /* between two rounds of the checkpointer */
	PUTS_AT_ONCE = 32,     /* names written while readers wait */
	COPY_MS = 200,   /* pause for copies between two batches, at most */
	GAPS_MAX = 8,    /* see node_read.c */
	ERROR_CAP = 256, /* bytes with NUL */
};

/* A change of a name that waits to be written. */
struct pending_change {
	struct name_change change; /* blobs in the batch's arena */
	struct pending_change *next;
};

/* A name with such changes, in the order of slots. */
struct pending_name {
	struct blob owner;
	uint64_t hash;
	struct pending_name *chain; /* next in the same bucket */
	struct pending_change *first;
	struct pending_change *last;
	/* the databases have these changes already; under `pages` */
	bool is_put;
};

/* A slot that waits to be written. */
struct pending_slot {
	uint64_t slot;
	uint64_t time_ms;
	uint32_t serial;
	bool is_new_serial;
	bool is_rewind; /* dated before the previous slot */
};

/* Changes that wait, or are being written. */
struct batch {
	struct arena arena;
	struct pending_name **buckets; /* n_buckets, a power of two */
	size_t n_buckets;
	struct pending_name **names; /* in order of arrival */
	size_t n_names;
	size_t cap_names;
	bool has_private; /* one of them is a whois or private name */
	struct pending_slot *slots;
	size_t n_slots;
	size_t cap_slots;
	struct history_encoded *events; /* bytes in the arena */
	size_t n_events;
	size_t cap_events;
	struct history_index index; /* waiting entries of these events */
	size_t len;                 /* bytes of the changes */
	size_t n_dense;             /* changes of dense parts (write_batch.c) */
	struct store_position position; /* after its last slot */
};

/* The sum over the nodes that store_load has read. */
struct load {
	uint64_t sum;      /* of these nodes as they are now */
	struct owner last; /* name of the last one */
	bool is_right;     /* at the end it was that of the store */
};

/* A range of owners in which records.db has no whois or private name. */
struct gap {
	struct owner from;
	struct owner to; /* exclusive; len 0: the range has no end */
};

struct checkpointer {
	struct work_queue *queue;
	struct work_item job;
	uint64_t slot;    /* applied at the last round */
	unsigned n_quiet; /* rounds since it has changed */
};

struct store {
	struct store_config config;
	char directory[STORE_PATH_CAP];
	int lock_fd;
	DB_ENV *env;
	DB *records;                /* owner -> RRsets */
	DB *meta;                   /* "position" -> struct store_position */
	DB *times;                  /* time, slot -> nothing */
	DB *serials;                /* serial -> slot */
	DB *events;                 /* events.c */
	DB *runs;                   /* of the index of events */
	struct history_index index; /* under `pages` */
	uint64_t sum;      /* of all nodes; opening, then the writer's */
	struct load *load; /* of a running store_load, or NULL; under `pages` */
	bool is_whole;     /* as store_is_complete returns */
	bool is_open;      /* errors are fatal from here on */
	pthread_rwlock_t pages;

	pthread_mutex_t lock;
	pthread_cond_t changed; /* submitted, applied or stopping */
	struct batch *filling;
	struct batch *writing; /* NULL: none */
	struct batch *idle;    /* empty; NULL while `writing` is not */
	bool is_stopping;
	struct store_position submitted;
	struct store_position applied;
	uint64_t wanted_slot; /* a thread waits until it is applied */
	unsigned n_copies;    /* copies that are being made */
	unsigned n_pauses;    /* pieces that are being read: do not write */
	bool is_due;          /* the writer wants to begin: no new pieces */
	uint64_t seed;        /* for the hashes of names */
	struct gap gaps[GAPS_MAX];
	unsigned n_gaps;
	pthread_t writer;
	struct checkpointer checkpointer;

	atomic_bool outlives_disk; /* since store_outlive_disk */
	atomic_bool has_failed;    /* set under `lock`, and for good */
	struct reason failure;     /* does not change after has_failed */

	pthread_mutex_t error_lock;
	char error[ERROR_CAP]; /* first message of Berkeley DB; "": none */
};

/* --- directory.c */

/*
 * Make the directory, or check that it is a store, and lock it.
 * @return OK; ERR_FOREIGN, ERR_NEWER, ERR_LOCKED, ERR_IO, ERR_FULL with reason:
 * nothing was changed.
 */
MUST_CHECK enum status directory_open(struct store *store,
    struct reason *reason);

/* Note that a write failed, so the content of the files is not known. */
void directory_mark_broken(const struct store *store);

/* Remove that note. @return OK; ERR_IO with reason. */
MUST_CHECK enum status directory_unmark_broken(const struct store *store,
    struct reason *reason);

/*
 * Remove all databases, if config.remove returns OK.
 * @param why they cannot be used. @return OK; ERR_IO; what config.remove
 * returned; with reason.
 */
MUST_CHECK enum status directory_reset(struct store *store, const char *why,
    struct reason *reason);

/* The same if an earlier process noted a failed write; otherwise OK. */
MUST_CHECK enum status directory_reset_broken(struct store *store,
    struct reason *reason);

/*
 * Note that the databases are complete and closed. If this note cannot be
 * written, the next process reads them from end to end before it relies on
 * them.
 */
void directory_mark_closed(const struct store *store);

/*
 * Remove that note, before the databases are opened.
 * @param is_whole out: there was one, and it describes these very files.
 * @return OK; ERR_IO with reason.
 */
MUST_CHECK enum status directory_unmark_closed(bool *is_whole,
    const struct store *store, struct reason *reason);

/* Unlock the directory. */
void directory_release(struct store *store);

/* --- env.c */

/* Open the environment and the databases. @return as store_open. */
MUST_CHECK enum status env_open(struct store *store, struct reason *reason);

/* Close them. @return 0 or an error of Berkeley DB. */
int env_close(struct store *store);

/* Translate an error of Berkeley DB. @param doing what failed, "read a name".
 * @return its meaning, with reason. ERR_IO once the store has failed, also for
 * error 0: the files may lack pages then. */
enum status env_status(struct store *store, int error, const char *doing,
    struct reason *reason);

/* A write has failed. End the process, or only set has_failed, as
 * store_outlive_disk says. Parameters as env_status. Not under `lock`. */
void env_fail(struct store *store, int error, const char *doing);

/* As env_status, after a read. An error of the disk ends the store: a registrar
 * that cannot read its records cannot check a change. Not under `lock`. */
enum status env_read_status(struct store *store, int error, const char *doing,
    struct reason *reason);

/* --- events.c */

/* Check that the databases of events belong to meta.db, and load the part of
 * the index that is in no run. @return 0 or an error of Berkeley DB. */
int events_open(struct store *store);

/* Add the events of a entry to a batch. @param entry copied. */
void batch_add_events(struct batch *batch, const struct history_entry *entry);

/* Write the events of a batch, which has whole slots. Not under `pages`.
 * @return 0 or an error of Berkeley DB. */
int events_write(struct store *store, DB_TXN *txn, const struct batch *batch);

/* Read all pages of both databases. @return as store_walk. */
MUST_CHECK enum status events_check_pages(struct store *store,
    struct reason *reason);

/* --- write_batch.c */

/* batch_clear empties a batch for further use. */
struct batch *batch_create(void);
void batch_destroy(struct batch *batch);
void batch_clear(struct batch *batch);

/* Add the changes of a part. @param part copied; what the changes of a cluster
 * share, only once. @param seed for the hashes of names. */
void batch_add(struct batch *batch, const struct transaction *transaction,
    uint64_t seed);

/* Whether it should be written now because of its size. Under lock. */
bool batch_is_large(const struct store *store, const struct batch *batch);

/* Add a slot. */
void batch_add_slot(struct batch *batch, const struct pending_slot *slot);

/* Find the changes of a name. @return NULL: there are none. */
struct pending_name *batch_find(const struct batch *batch, struct blob owner,
    uint64_t seed);

/* Copy the names at or below `top`. Under lock. @param out space for all
 * names of the batch. @return how many. */
size_t batch_list(const struct batch *batch, struct blob top,
    struct arena *arena, struct blob *out);

/* Sort the names into the order in which they are written best. */
void batch_sort(struct batch *batch);

/*
 * Apply the changes of a name to its node.
 * @return OK; ERR_DIVERGED, ERR_FULL: they do not fit the node.
 */
MUST_CHECK enum status pending_apply(const struct pending_name *name,
    struct arena *arena, struct node *node);

/* --- writer.c */

/* Start the writer's thread. @return 0 or errno. */
int writer_start(struct store *store);

/* Write a batch in one transaction. @return 0 or an error of Berkeley DB. */
int writer_write(struct store *store, struct batch *batch);

/* Add to the number of running copies. The writer pauses between batches while
 * there are any. @param more 1 or -1. */
void writer_count_copy(struct store *store, int more);

/* Wait until no batch is being written, and let none begin until writer_resume.
 * @param at out: the position of the databases. */
void writer_pause(struct store *store, struct store_position *at);
void writer_resume(struct store *store);

/* --- checkpointer.c */

/* Start the periodic job that makes checkpoints. */
void checkpointer_start(struct store *store);

/* --- node_read.c */

/*
 * Read the node of a name from the database. Under `pages`.
 * @param cursor a bulk cursor, which first looks at the page where it stands.
 * @param out in `arena`; rrsets.len 0: no records.
 * @return 0 or an error of Berkeley DB.
 */
int cursor_get(DBC *cursor, struct blob owner, struct arena *arena,
    struct node *out);

/* Forget the cached gaps, because a whois or private name is being written.
 * The caller holds `pages` for writing, but not `lock`. */
void gaps_forget(struct store *store);

/* --- node_value.c */

/* Encode a node that has records. @return its value, in `arena`. */
struct blob value_make(const struct node *node, struct arena *arena);

/* Decode a value. @param out points into the value, or into `arena`.
 * @return 0 or DB_VERIFY_BAD. */
int value_decode(struct blob value, struct arena *arena, struct node *out);

/* --- space.c */

/* Give Berkeley DB functions that can wait for space on the disk. Call this
 * before an environment is made. @return 0 or an error of Berkeley DB. */
int space_init(void);

/* Let writes wait, or not any more. Each store counts by itself; while none
 * lets them wait, a lack of space is an error. */
void space_let_wait(bool may_wait);

/* Wait until the disk has space for a few names. The writer calls this before
 * it locks `pages`: if it waited for space under the lock, readers would wait,
 * too.
 */
void space_wait(const struct store *store);

/* Whether a write waits. */
bool space_is_lacking(void);

/* Whether the disk has space for everything in the cache. */
bool space_is_enough(const struct store *store);

/* --- directory.c */

/* Whether a killed process has left the databases complete. Call this before
 * they are opened. */
bool running_is_marked(const struct store *store);

/* Note that the open databases are complete, and stay so if this process is
 * killed. */
void running_mark(const struct store *store);

/* Remove that note. Any thread. */
void running_unmark(const struct store *store);

/* Call these before and after each write of Berkeley DB. They keep errno. Any
 * thread. @param len its bytes. @param is_complete all of them were written. */
void running_begin_write(size_t len);
void running_end_write(size_t len, bool is_complete);

/* --- slots.c */

/* Add a slot to the indices of times and serials. Under `pages`. @return 0
 * or an error of Berkeley DB. */
int slot_put(struct store *store, DB_TXN *txn, const struct pending_slot *slot);

/* --- position.c */

enum { POSITION_LEN = 8 + 8 + 4 + 32 + 32 + 8 }; /* bytes */

/* Encode the position record. @param sum over all nodes. */
void position_encode(uint8_t out[POSITION_LEN],
    const struct store_position *position, uint64_t sum);

/* @return false: these bytes are no position record. */
bool position_decode(struct store_position *out, uint64_t *sum,
    const void *data, size_t len);

/* --- position.c */

/* The part of one node in the sum over all nodes. 0 if it has no records. */
uint64_t node_sum(struct blob owner, const struct node *node);

/* Tell a running store_load that the sum over the nodes has grown by `more` at
 * this name. Under `pages`. */
void sum_note_change(struct store *store, struct blob owner, uint64_t more);

#endif

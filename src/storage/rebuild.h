/*
 * Opens the store, and makes it again if it is missing, broken, or older than
 * the journal: first from the snapshot, if there is one, then from the journal.
 * The process may end after any step: the next start then finds the files as
 * they were before the step, or as they are after it. Used only while the
 * engine opens.
 */
#ifndef STORAGE_REBUILD_H
#define STORAGE_REBUILD_H

#include "base/reason.h"
#include "base/status.h"
#include "storage/journal/journal.h"

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

struct replica;
struct state_dir;
struct store;

/* The damage that an opening has found. */
struct corruption {
	struct reason store; /* why it was rebuilt; "": it was not */
	bool needs_peer;     /* the opening has failed; see storage/repair.h */
	bool is_rolled_back; /* the store is ahead of journal and mark */
};

/* The store keeps a pointer to it, and calls `fatal`. */
struct rebuild {
	const struct state_dir *dir;
	struct replica *replica; /* gets the store and its position */
	size_t cache_bytes;      /* of Berkeley DB; 0: its default */
	size_t segment_len;      /* of the journal; 0: its default */
	uint64_t low_disk_bytes; /* with less free, the ballast is removed */
	/* Reports the step under way, for a log line. */
	void (*progress)(void *arg, const char *what);
	/* The store has failed: must not return. */
	void (*fatal)(void *arg, const char *why);
	void *arg;                     /* of both */
	struct corruption *corruption; /* gets what is found */
	bool is_superseded; /* a fetched state has taken the store's place */
};

/* The configuration of the journal in the state directory. */
struct journal_config rebuild_journal(const struct rebuild *rebuild);

/* Note whether a result of reading journal or snapshot calls for a repair from
 * a peer. @return status. */
enum status rebuild_note(const struct rebuild *rebuild, enum status status);

/*
 * Open the store, and make sure that the journal has all slots after it. The
 * caller then replays these slots.
 * @return OK; as journal_check, store_open; ERR_CORRUPT, ERR_IO, ERR_FULL: the
 * store cannot be made again, and nothing was changed; with reason.
 */
MUST_CHECK enum status rebuild_store(struct rebuild *rebuild,
    struct reason *reason);

struct envelope_key;

/*
 * Fill an empty store from a snapshot or a backup.
 * @param key of the backup; NULL: the file is a snapshot.
 * @return OK; as backup_file_read: close the store; the next store_open
 * empties it.
 */
MUST_CHECK enum status rebuild_fill(struct store *store, const char *path,
    const struct envelope_key *key, struct reason *reason);

#endif

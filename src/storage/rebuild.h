/*
 * Opens the store, and rebuilds it if it is missing, corrupt, of another format, or older than the
 * start of the journal: first from the snapshot, if there is one, then from the
 * journal. Each step is atomic, so a crash at any point is safe. Used only
 * while the engine opens.
 */
#ifndef STORAGE_REBUILD_H
#define STORAGE_REBUILD_H

#include "base/reason.h"
#include "base/status.h"
#include "storage/journal/journal.h"

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

struct state_machine;
struct state_dir;
struct store;

/* The corruption found at startup. */
struct corruption {
	struct reason store; /* why it was rebuilt; "": it was not */
	bool needs_peer;     /* startup failed; see storage/repair.h */
	bool is_rolled_back; /* the store is ahead of journal and mark */
};

/* The store keeps a pointer to this struct in order to call `fatal`, so the struct must outlive the
 * store. */
struct rebuild {
	const struct state_dir *dir;
	struct state_machine *machine; /* gets the store and its position */
	size_t cache_bytes;            /* Berkeley DB's cache; 0 for the default */
	size_t segment_len;            /* bytes per journal segment; 0 for the default */
	uint64_t low_disk_bytes;       /* below this, delete the ballast */
	/* Reports the current step, for the log. */
	void (*progress)(void *arg, const char *what);
	/* Called if the store fails during the start. It must not return. */
	void (*fatal)(void *arg, const char *why);
	void *arg;                     /* passed to both callbacks */
	struct corruption *corruption; /* out */
	bool is_superseded;            /* a newer snapshot replaces the store */
};

/* The configuration of the journal in the state directory. */
struct journal_config rebuild_journal(const struct rebuild *rebuild);

/* Set needs_peer from the result of reading the journal or snapshot. @return
 * status. */
enum status rebuild_note(const struct rebuild *rebuild, enum status status);

/*
 * Open the store, and make sure that the journal has all later slots. The
 * caller then replays them.
 * @return OK; as journal_check, store_open; ERR_CORRUPT, ERR_IO, ERR_FULL: the
 * store cannot be rebuilt, and nothing was changed; with reason.
 */
MUST_CHECK enum status rebuild_store(struct rebuild *rebuild, struct reason *reason);

struct envelope_key;

/*
 * Fill an empty store from a snapshot or a backup.
 * @param key of the backup; NULL: the file is a snapshot.
 * @return OK, or an error of backup_file_read. After an error, close the store; the next store_open
 * empties it.
 */
MUST_CHECK enum status rebuild_fill(
    struct store *store, const char *path, const struct envelope_key *key, struct reason *reason);

#endif

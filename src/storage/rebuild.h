/*
 * Opens the store, the registrar's on-disk database. The store is rebuilt if it is missing,
 * corrupt, of another format, or older than the start of the journal (the write-ahead log). A
 * rebuild loads the snapshot, if there is one, and then replays the later changesets ("slots") from
 * the journal. Each step is atomic, so a crash at any point is safe. Used only while the engine
 * opens.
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
	/* Why the store was rebuilt, or "" if no corruption made that necessary. */
	struct reason store;
	/* The start has failed, and the state must be repaired from a peer (storage/repair.h). */
	bool needs_peer;
	/* The store has slots that both the journal and its high-water mark file lack, as happens
	 * if those two were replaced by older copies. */
	bool is_rolled_back;
};

/* The store keeps a pointer to this struct in order to call `fatal`, so the struct must outlive the
 * store. */
struct rebuild {
	const struct state_dir *dir;
	struct state_machine *machine; /* gets the store and its position */
	size_t cache_bytes;            /* Berkeley DB's cache; 0 for the default */
	size_t segment_len;            /* bytes per journal segment; 0 for the default */
	/* If less disk space than this is free, the ballast (a file that only reserves space) is
	 * deleted before the store is opened. */
	uint64_t low_disk_bytes;
	/* Reports the current step, for the log. */
	void (*progress)(void *arg, const char *what);
	/* Called if the store fails during the start. It must not return. */
	void (*fatal)(void *arg, const char *why);
	void *arg;                     /* passed to both callbacks */
	struct corruption *corruption; /* receives what was found */
	/* Set by rebuild.c when it discards the store in favor of a newer snapshot. */
	bool is_superseded;
};

/* The configuration of the journal in the state directory. */
struct journal_config rebuild_journal(const struct rebuild *rebuild);

/* Set corruption->needs_peer to whether `status`, the result of reading the journal or the
 * snapshot, means that data is corrupt or missing.
 * @return `status`, unchanged. */
enum status rebuild_note(const struct rebuild *rebuild, enum status status);

/*
 * Open the store, and make sure that the journal has all slots after the store's last one. The
 * caller then replays them.
 * @return OK; an error of journal_check or store_open; ERR_CORRUPT, ERR_IO or ERR_FULL if the store
 * cannot be rebuilt, in which case nothing was changed. Errors set `reason`.
 */
enum status rebuild_store(struct rebuild *rebuild, struct reason *reason);

struct envelope_key;

/*
 * Fill an empty store from a snapshot or a backup.
 * @param key the private key that decrypts the backup, or NULL if the file is a snapshot.
 * @return OK, or an error of backup_file_read. After an error, close the store; the next store_open
 * empties it.
 */
enum status rebuild_fill(
    struct store *store, const char *path, const struct envelope_key *key, struct reason *reason);

#endif

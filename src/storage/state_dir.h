/*
 * The state directory: its identity, its lock, and its free disk space.
 *
 * doc/internals/disk-format.md lists its files. The process that uses it holds a lock on
 * the directory itself. Until init, join or restore has finished, the file
 * `identity` is named `identity.new`.
 *
 * A directory that is foreign, in use, corrupt, or too new for this build is
 * refused with a reason and left unchanged. Single-threaded.
 */
#ifndef STORAGE_STATE_DIR_H
#define STORAGE_STATE_DIR_H

#include "base/hash.h"
#include "base/reason.h"
#include "base/status.h"
#include "storage/identity.h"

#include <stdbool.h>
#include <stdint.h>

enum {
	STATE_PATH_MAX = 1024,      /* bytes of the directory's path, with NUL */
	STATE_FILE_MAX = 1024 + 64, /* bytes of the path of a file in it */
};

struct state_dir {
	char path[STATE_PATH_MAX];
	int lock_fd;
	struct identity identity;
};

/*
 * Create a state directory, mode 0700, and lock it. An existing directory must
 * be empty, or hold only the leftovers of an unfinished init, which are
 * removed. The directory counts as unfinished until state_dir_finish.
 * @return OK; ERR_EXISTS if the directory holds a registrar's state; ERR_NOT_OURS if it holds
 * something else; ERR_LOCKED, ERR_IO, ERR_FULL. Errors set `reason`.
 */
enum status state_dir_create(struct state_dir *out, const char *path,
    const struct identity *identity, struct reason *reason);

/*
 * Lock an unfinished directory that was made for this identity, in order to continue an interrupted
 * join.
 * @param kept the names of the files to keep, ending with NULL. All others are removed.
 * @return OK; ERR_NOT_FOUND if there is no such directory, in which case nothing was changed;
 * ERR_EXISTS if another command has just finished it; ERR_LOCKED, ERR_IO. Errors set `reason`.
 */
enum status state_dir_resume(struct state_dir *out, const char *path,
    const struct identity *identity, const char *const *kept, struct reason *reason);

/* Mark the directory as finished. The caller must have synced everything in it.
 * @return OK, ERR_IO with reason. */
enum status state_dir_finish(const struct state_dir *dir, struct reason *reason);

/* Replace the identity of a finished directory, atomically.
 * @return OK; ERR_IO, ERR_FULL with reason. */
enum status state_dir_set_identity(
    struct state_dir *dir, const struct identity *identity, struct reason *reason);

/* Remove the files of an unfinished directory, and unlock it. */
void state_dir_discard(struct state_dir *dir);

/*
 * Open and lock an existing directory.
 * @param registrar the configured name; must match the identity.
 * @return OK; ERR_NOT_FOUND if the directory is empty; ERR_NOT_OURS if it belongs to another
 * program or registrar; ERR_NEWER; ERR_CORRUPT, also if init did not finish; ERR_LOCKED if another
 * process uses it; ERR_IO. Errors set `reason`, which for ERR_LOCKED names that process.
 */
enum status state_dir_open(
    struct state_dir *out, const char *path, const char *registrar, struct reason *reason);

/* The file in a secondary's state directory that holds its copy of the zone
 * (secondary/copy_file.h). */
#define STATE_SECONDARY_FILE "copy"

/*
 * Lock the state directory of a secondary, and create it if it is missing. Such a directory has no
 * identity file. If it already holds a saved copy of the zone, it need not be writable.
 * @return OK; ERR_NOT_OURS if it is a registrar's directory; ERR_LOCKED, ERR_IO, ERR_FULL; with
 * reason.
 */
enum status state_dir_open_secondary(
    struct state_dir *out, const char *path, struct reason *reason);

/* Release the lock on the directory. */
void state_dir_close(struct state_dir *dir);

/*
 * Record permanently in the identity that this registrar has lost Paxos promises and must not vote.
 * A failed write is ignored, because the other registrars still know of the loss (E8 in
 * doc/internals/invariants.md).
 */
void state_dir_mark_lost(struct state_dir *dir, const char *why);

/*
 * Derive a secret that only this registrar has, from tls.pem and the cluster id. The secret is the
 * same at each start, so the registrar can use it to recognize its own earlier messages (paxos.h).
 * @return OK; as tls_open.
 */
enum status state_dir_secret(struct hash *out, const struct state_dir *dir, struct reason *reason);

struct wrapping_key;

/*
 * Derive from tls.pem the key with which this registrar decrypts new versions of the cluster's
 * secrets (model/secrets.h). It does not depend on the cluster id, so it survives a restore or
 * recovery.
 * @return as state_dir_secret.
 */
enum status state_dir_wrapping_key(
    struct wrapping_key *out, const struct state_dir *dir, struct reason *reason);

/* Derive the key of state_dir_wrapping_key from `own`, the result of tls_file_secret. */
void state_dir_derive_wrapping_key(struct wrapping_key *out, const struct hash *own);

/* Whether a directory entry counts as content. The entries of a new file system (".", ".." and
 * "lost+found") do not. */
bool state_dir_is_content(const char *name);

/* Whether init, join or restore has finished in this directory. */
bool state_dir_is_finished(const char *state);

/* Block until no process has the directory locked. */
void state_dir_wait_unlocked(const char *path);

/* The path of a file in the directory. @return out, STATE_FILE_MAX bytes. */
char *state_dir_file(char out[STATE_FILE_MAX], const struct state_dir *dir, const char *name);

/* Whether the journal of an open directory was removed or moved. Writes to its
 * open files would still succeed, but be lost at the next start. */
bool state_dir_is_gone(const struct state_dir *dir);

/* Return the free disk space that this process can use, in bytes, or DISK_SPACE_UNKNOWN. */
uint64_t state_dir_free(const struct state_dir *dir);

/* Create the ballast, a file that reserves `len` bytes of disk space for when the disk fills up.
 * Nothing is created if `len` is 0, or if less than twice `len` is free. Nothing is created either
 * if the free space is unknown, because nobody would notice when to release the ballast.
 * @return whether a ballast of that length now exists. */
bool state_dir_make_ballast(const struct state_dir *dir, uint64_t len);

/*
 * If less than len bytes are free, truncate the ballast to half of len, so that the database can
 * still write the changes that were already accepted. Whatever is filling the disk may consume that
 * space, so the other half stays reserved for the next start.
 */
void state_dir_halve_ballast(const struct state_dir *dir, uint64_t len);

/* Remove the ballast file, so that recovery has space. */
void state_dir_drop_ballast(const struct state_dir *dir);

#endif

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
 * @return OK; ERR_EXISTS: it holds a registrar's state; ERR_NOT_OURS: it holds
 * something else; ERR_LOCKED, ERR_IO, ERR_FULL; with reason.
 */
MUST_CHECK enum status state_dir_create(struct state_dir *out, const char *path,
    const struct identity *identity, struct reason *reason);

/*
 * Lock an unfinished directory that was made for this identity.
 * @param kept names of the files to keep, ending with NULL; others are removed.
 * @return OK; ERR_NOT_FOUND: there is no such directory, and nothing was
 * changed; ERR_EXISTS: another command has just finished it; ERR_LOCKED,
 * ERR_IO; with reason.
 */
MUST_CHECK enum status state_dir_resume(struct state_dir *out, const char *path,
    const struct identity *identity, const char *const *kept, struct reason *reason);

/* Mark the directory as finished. Everything in it must be durable.
 * @return OK, ERR_IO with reason. */
MUST_CHECK enum status state_dir_finish(const struct state_dir *dir, struct reason *reason);

/* Replace the identity of a finished directory, atomically.
 * @return OK; ERR_IO, ERR_FULL with reason. */
MUST_CHECK enum status state_dir_set_identity(
    struct state_dir *dir, const struct identity *identity, struct reason *reason);

/* Remove the files of an unfinished directory, and unlock it. */
void state_dir_discard(struct state_dir *dir);

/*
 * Open and lock an existing directory.
 * @param registrar the configured name; must match the identity.
 * @return OK; ERR_NOT_FOUND: it is empty; ERR_NOT_OURS: it belongs to another
 * program or registrar; ERR_NEWER; ERR_CORRUPT, also if init did not finish;
 * ERR_LOCKED, with the process that uses it; ERR_IO; with reason.
 */
MUST_CHECK enum status state_dir_open(
    struct state_dir *out, const char *path, const char *registrar, struct reason *reason);

/* The saved copy in the state directory of a secondary (secondary/copy_file.h). */
#define STATE_SECONDARY_FILE "copy"

/*
 * Lock the state directory of a secondary, and create it if it is missing. It has no identity.
 * If it has a saved copy, it need not be writable.
 * @return OK; ERR_NOT_OURS: it is a registrar's; ERR_LOCKED, ERR_IO, ERR_FULL; with reason.
 */
MUST_CHECK enum status state_dir_open_secondary(
    struct state_dir *out, const char *path, struct reason *reason);

/* Unlock. */
void state_dir_close(struct state_dir *dir);

/*
 * Record permanently in the identity that this registrar has lost promises and
 * must not vote. Best effort: if the write fails, the other registrars still
 * know. Invariant: E8.
 */
void state_dir_mark_lost(struct state_dir *dir, const char *why);

/*
 * A secret that only this registrar has, the same at each start in one cluster:
 * with it the registrar recognizes its own earlier messages (paxos.h). It is
 * derived from tls.pem.
 * @return OK; as tls_open.
 */
MUST_CHECK enum status state_dir_secret(
    struct hash *out, const struct state_dir *dir, struct reason *reason);

struct wrapping_key;

/* The key that opens renewed secrets. It is derived from tls.pem too, and
 * survives a restore or recovery. @return as state_dir_secret. */
MUST_CHECK enum status state_dir_wrapping_key(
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

/* Bytes that this process can still write; UINT64_MAX if not known. */
uint64_t state_dir_free(const struct state_dir *dir);

/* Create the ballast, a file that reserves disk space, if len is not 0 and
 * twice as much is free.
 * @return whether the file exists. */
bool state_dir_make_ballast(const struct state_dir *dir, uint64_t len);

/*
 * If less than len bytes are free, truncate the ballast to half of len, so that
 * the store can write what was accepted. Whatever is filling the disk may
 * consume that space, so the other half stays reserved for the next start.
 */
void state_dir_halve_ballast(const struct state_dir *dir, uint64_t len);

/* Remove the ballast file, so that recovery has space. */
void state_dir_drop_ballast(const struct state_dir *dir);

#endif

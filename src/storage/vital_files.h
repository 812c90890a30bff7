/*
 * The files that a registrar cannot rebuild from its other files: identity, secrets and tls.pem. It
 * keeps them in memory while it runs, so that it can rewrite them if they are damaged, and so that
 * a backup never includes a damaged file. Any thread.
 */
#ifndef STORAGE_VITAL_FILES_H
#define STORAGE_VITAL_FILES_H

#include "crypto/seal.h"
#include "crypto/tls.h"
#include "storage/state_dir.h"

#include <pthread.h>

enum { VITAL_FILE_MAX = TLS_FILE_MAX }; /* bytes, with NUL */

struct vital_files {
	pthread_mutex_t mutex;
	/* A private copy of the caller's struct. Its identity is the correct content of that file,
	 * and is updated when the registrar loses its vote or the cluster version rises. */
	struct state_dir dir;
	const struct cluster_secrets *secrets;
	char tls[TLS_FILE_MAX]; /* the content of tls.pem; "" until it is loaded */
};

/* Initialize `files`. Until vital_files_fini, `secrets` must stay valid, and `dir` must stay
 * locked. */
void vital_files_init(
    struct vital_files *files, const struct state_dir *dir, const struct cluster_secrets *secrets);

/* Wipe the copy of tls.pem from memory, and destroy the mutex. */
void vital_files_fini(struct vital_files *files);

/*
 * Read tls.pem into memory. Call this only after init, join or restore has finished the directory.
 * A corrupt certificate is reissued.
 * @param names as in tls_file_certify.
 * @return as tls_file_certify. After an error, the earlier copy stays.
 */
enum status vital_files_load(
    struct vital_files *files, struct tls_names *names, struct reason *reason);

/* Record in the identity that this registrar must not vote (state_dir_mark_lost). A later
 * vital_files_repair keeps that mark. */
void vital_files_mark_lost(struct vital_files *files, const char *why);

/*
 * Record the cluster version in the identity, so that a build that is too old stops before it
 * touches a file. If the write fails, the next vital_files_repair repeats it. Does nothing before
 * vital_files_load.
 */
void vital_files_set_version(struct vital_files *files, uint8_t version);

/* Get the correct content of "identity", "secrets" or "tls.pem" from memory. The caller must wipe
 * `out` after use.
 * @return the length of the content. */
size_t vital_files_get(struct vital_files *files, const char *name, char out[VITAL_FILE_MAX]);

/*
 * Rewrite each file that is missing, unreadable or changed. Does nothing before vital_files_load.
 * @param damage out: says what was wrong with a file. It is untouched if all files were intact.
 * @return OK; ERR_NOT_FOUND: the directory is gone; ERR_BUSY, ERR_FULL, ERR_IO; with reason.
 */
enum status vital_files_repair(
    struct vital_files *files, struct reason *damage, struct reason *reason);

struct store;

/*
 * Whether this registrar's identity and tls.pem are the wrong ones for its database. That shows
 * when the database has a renewed version of the cluster's secrets (model/secrets.h) that the
 * registrar could not decrypt with them. Only then is `reason` set.
 * @param known the versions that the registrar has decrypted.
 */
bool vital_files_are_wrong(
    struct store *store, const struct cluster_secrets *known, struct reason *reason);

#endif

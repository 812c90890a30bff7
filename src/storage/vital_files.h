/*
 * The files that a registrar cannot rebuild from its other files: identity,
 * secrets and tls.pem. It keeps them in memory while it runs, so that it can
 * rewrite them, and so that no damage reaches a backup. Any thread.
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
	struct state_dir dir; /* a copy, whose identity records a lost vote */
	const struct cluster_secrets *secrets;
	char tls[TLS_FILE_MAX]; /* the content of tls.pem; "" until it is loaded */
};

/* Initialize. @param secrets must outlive `files`, as must the lock of `dir`. */
void vital_files_init(
    struct vital_files *files, const struct state_dir *dir, const struct cluster_secrets *secrets);

/* Wipe the copies. */
void vital_files_fini(struct vital_files *files);

/*
 * Read tls.pem, once the directory is finished. A corrupt certificate is reissued.
 * @param names as in tls_file_certify.
 * @return as tls_file_certify. After an error, the earlier copy stays.
 */
MUST_CHECK enum status vital_files_load(
    struct vital_files *files, struct tls_names *names, struct reason *reason);

/* Record in the identity that this registrar must not vote (state_dir_mark_lost). A later
 * vital_files_repair keeps that mark. */
void vital_files_mark_lost(struct vital_files *files, const char *why);

/*
 * Record the cluster version in the identity, so that a build that is too old
 * stops before it touches a file. If the write fails, the next repair repeats
 * it. Does nothing before vital_files_load.
 */
void vital_files_set_version(struct vital_files *files, uint8_t version);

/* Get the correct content of one of snapshot_files. Wipe it after use. @return its length. */
size_t vital_files_get(struct vital_files *files, const char *name, char out[VITAL_FILE_MAX]);

/*
 * Rewrite each file that is missing, unreadable or changed. Does nothing before vital_files_load.
 * @param damage set if there was such a file.
 * @return OK; ERR_NOT_FOUND: the directory is gone; ERR_BUSY, ERR_FULL, ERR_IO; with reason.
 */
MUST_CHECK enum status vital_files_repair(
    struct vital_files *files, struct reason *damage, struct reason *reason);

struct store;

/* Whether the store holds a renewed version of the cluster's secrets that this registrar could not
 * open with its identity and tls.pem. Only then is `reason` set.
 * @param known the versions that it has opened. */
bool vital_files_are_wrong(
    struct store *store, const struct cluster_secrets *known, struct reason *reason);

#endif

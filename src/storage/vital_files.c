/*
 * Compares the files identity, secrets and tls.pem with their copies in memory, and rewrites them
 * if they differ. The mutex protects the copies, and also serializes the writes to the files. Any
 * thread may call these functions.
 */
#include "storage/vital_files.h"

#include "base/sys/file.h"
#include "crypto/crypto.h"
#include "crypto/key_file.h"
#include "model/secrets.h"
#include "storage/snapshot_file.h"
#include "storage/store/store.h"

#include <stdio.h>
#include <string.h>
#include <sys/stat.h>

_Static_assert(
    (int)IDENTITY_CAP <= (int)VITAL_FILE_MAX && (int)SECRETS_FILE_MAX <= (int)VITAL_FILE_MAX,
    "each file fits");

void
vital_files_init(
    struct vital_files *files, const struct state_dir *dir, const struct cluster_secrets *secrets)
{
	*files = (struct vital_files){ .dir = *dir, .secrets = secrets };
	pthread_mutex_init(&files->mutex, NULL);
}

void
vital_files_fini(struct vital_files *files)
{
	pthread_mutex_destroy(&files->mutex);
	sec_wipe(files->tls, sizeof files->tls);
}

enum status
vital_files_load(struct vital_files *files, struct tls_names *names, struct reason *reason)
{
	char path[STATE_FILE_MAX];
	char text[TLS_FILE_MAX];

	pthread_mutex_lock(&files->mutex);
	enum status status = tls_file_certify(text, state_dir_file(path, &files->dir, "tls.pem"),
	    files->dir.identity.registrar, names, reason);
	if (status == OK)
		snprintf(files->tls, sizeof files->tls, "%s", text);
	pthread_mutex_unlock(&files->mutex);
	sec_wipe(text, sizeof text);
	return status;
}

void
vital_files_mark_lost(struct vital_files *files, const char *why)
{
	pthread_mutex_lock(&files->mutex);
	state_dir_mark_lost(&files->dir, why);
	pthread_mutex_unlock(&files->mutex);
}

void
vital_files_set_version(struct vital_files *files, uint8_t version)
{
	struct identity *identity = &files->dir.identity;
	struct reason unused;

	pthread_mutex_lock(&files->mutex);
	if (files->tls[0] != '\0' && identity->version < version) {
		identity->version = version;
		(void)!state_dir_set_identity(&files->dir, identity, &unused);
	}
	pthread_mutex_unlock(&files->mutex);
}

static size_t
format_file(const struct vital_files *files, const char *name, char out[VITAL_FILE_MAX])
{
	if (strcmp(name, "identity") == 0)
		return identity_write(out, &files->dir.identity);
	if (strcmp(name, "secrets") == 0)
		return secrets_write(out, files->secrets);
	return (size_t)snprintf(out, VITAL_FILE_MAX, "%s", files->tls);
}

size_t
vital_files_get(struct vital_files *files, const char *name, char out[VITAL_FILE_MAX])
{
	pthread_mutex_lock(&files->mutex);
	const size_t len = format_file(files, name, out);
	pthread_mutex_unlock(&files->mutex);
	return len;
}

bool
vital_files_are_wrong(
    struct store *store, const struct cluster_secrets *known, struct reason *reason)
{
	struct secrets_record record;
	struct arena arena;
	struct node node;

	arena_init(&arena);
	const bool are_wrong = store_get(store, secrets_owner, &arena, &node) == OK &&
	    secrets_read(&record, node.rrsets) && secrets_find(known, record.version) == NULL;
	arena_fini(&arena);
	if (are_wrong)
		reason_set(reason,
		    "tls.pem does not open the cluster's secrets: see 'e164ctl explain "
		    "secrets-unreadable'. If this is the only registrar, stop e164d, restore a "
		    "backup made since it last joined into another directory (--state), and copy "
		    "tls.pem from there");
	return are_wrong;
}

/* Whether the path still leads to the state that we have locked. */
static bool
is_in_place(const struct state_dir *dir)
{
	struct stat locked;
	struct stat named;

	return !state_dir_is_gone(dir) && fstat(dir->lock_fd, &locked) == 0 &&
	    stat(dir->path, &named) == 0 && locked.st_dev == named.st_dev &&
	    locked.st_ino == named.st_ino;
}

static enum status
repair_file(
    const struct vital_files *files, const char *name, struct reason *damage, struct reason *reason)
{
	char expected[VITAL_FILE_MAX];
	char found[VITAL_FILE_MAX];
	char path[STATE_FILE_MAX];
	size_t found_len = 0;

	const size_t len = format_file(files, name, expected);
	enum status status = file_load(
	    state_dir_file(path, &files->dir, name), found, sizeof found, &found_len, reason);
	if (status == OK && (found_len != len || !sec_equal(found, expected, len))) {
		reason_set(reason, "%.300s is corrupt", path);
		status = ERR_CORRUPT;
	}
	if (status == OK && strcmp(name, "identity") != 0 &&
	    private_file_check(path, reason) != OK) {
		reason_set(reason, "other users had access to %.300s (replace the keys)", path);
		status = ERR_CORRUPT;
	}
	if (status != OK && status != ERR_BUSY) {
		*damage = *reason;
		/* If the file is missing, first create an empty one, because file_replace writes
		 * NAME.new. If a crash left identity.new without `identity`, the directory would
		 * look like that of an interrupted init, and the next init would empty it. */
		if (status == ERR_NOT_FOUND && mknod(path, S_IFREG | 0600, 0) != 0)
			status = file_error(reason, "make", path);
		else
			status = file_replace(&file_ops_system, path, expected, len, reason);
	}
	sec_wipe(expected, sizeof expected);
	sec_wipe(found, sizeof found);
	return status;
}

enum status
vital_files_repair(struct vital_files *files, struct reason *damage, struct reason *reason)
{
	enum status status = OK;

	pthread_mutex_lock(&files->mutex);
	if (!is_in_place(&files->dir)) {
		reason_set(reason, "the state in %.200s was removed or moved", files->dir.path);
		status = ERR_NOT_FOUND;
	} else if (files->tls[0] != '\0') {
		for (const char *const *name = snapshot_files; *name != NULL && status == OK;
		    name++)
			status = repair_file(files, *name, damage, reason);
	}
	pthread_mutex_unlock(&files->mutex);
	return status;
}

/*
 * Manages the store's directory and the marker files that tell the next process whether it can
 * trust the databases. A store is only created in an empty directory, and one without FORMAT is
 * never touched. The process that uses the store locks the directory.
 *
 *   FORMAT   "e164d store N\n"; unless N is STORE_FORMAT, the store is rebuilt.
 *            N is 0 while such a store is being emptied, or a store is filled from a snapshot.
 *   KEYS     See cipher.h.
 *   BROKEN   Empty; the databases must be rebuilt. They are corrupt or partly
 *            removed, or a write has failed, after which pages may be torn
 *            or exist only in memory.
 *   CLOSED   The databases are complete and on disk. It records which files
 *            they are and when they last changed, and is removed before
 *            they are opened.
 *   RUNNING  Like CLOSED, but for a process that is killed; see below.
 */
#include "storage/store/internal.h"

#include "base/check.h"
#include "base/sys/file.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

static const char format_prefix[] = "e164d store ";
static const char format_name[] = "FORMAT";
static const char broken_name[] = "BROKEN";
static const char closed_name[] = "CLOSED";

enum {
	FORMAT_CAP = 64,                               /* bytes of the file, with NUL */
	CLOSED_CAP = 256,                              /* bytes of the file, with NUL */
	FILE_PATH_CAP = STORE_PATH_CAP + NAME_MAX + 2, /* bytes with NUL */
};

static char *
file_path(char out[FILE_PATH_CAP], const struct store *store, const char *name)
{
	snprintf(out, FILE_PATH_CAP, "%s/%s", store->directory, name);
	return out;
}

/* Check that the directory is empty, apart from the leftovers of an interrupted
 * directory_open. */
static enum status
check_empty(const struct store *store, struct reason *reason)
{
	enum status status = OK;
	DIR *directory = opendir(store->directory);

	if (directory == NULL) {
		reason_set(reason, "cannot open %s: %s", store->directory, strerror(errno));
		return errno == ENOTDIR ? ERR_NOT_OURS : ERR_IO;
	}
	for (struct dirent *entry = readdir(directory); entry != NULL && status == OK;
	    entry = readdir(directory)) {
		if (strcmp(entry->d_name, ".") == 0 || strcmp(entry->d_name, "..") == 0 ||
		    strcmp(entry->d_name, "FORMAT.new") == 0)
			continue;
		reason_set(reason, "%s has a file %s, but no file FORMAT", store->directory,
		    entry->d_name);
		status = ERR_NOT_OURS;
	}
	closedir(directory);
	return status;
}

static enum status
parse_format(unsigned long *out, const char *path, const char *text, struct reason *reason)
{
	char *end = NULL;
	size_t prefix = sizeof format_prefix - 1;

	if (strncmp(text, format_prefix, prefix) != 0) {
		reason_set(reason, "%s is corrupt, or belongs to another program", path);
		return ERR_NOT_OURS;
	}
	*out = strtoul(text + prefix, &end, 10);
	if (end == text + prefix || strcmp(end, "\n") != 0) {
		reason_set(reason, "%s is corrupt", path);
		return ERR_CORRUPT;
	}
	return OK;
}

enum status
directory_set_format(const struct store *store, unsigned format, struct reason *reason)
{
	char path[FILE_PATH_CAP];
	char text[FORMAT_CAP];

	running_marker_remove(store);
	/* Sync the directory first, so that the new FORMAT cannot reach the disk before the
	 * creations and removals of files that preceded it. */
	enum status status = file_sync_directory(&file_ops_system, store->directory, reason);
	if (status != OK)
		return status;
	snprintf(text, sizeof text, "%s%u\n", format_prefix, format);
	return file_replace(
	    &file_ops_system, file_path(path, store, format_name), text, strlen(text), reason);
}

/* Create BROKEN, durably. @return OK; as file_error. */
static enum status
directory_mark_broken(const struct store *store, struct reason *reason)
{
	char path[FILE_PATH_CAP];

	running_marker_remove(store);
	/* Use O_EXCL rather than open an existing marker, which may belong to root if the operator
	 * created it. */
	int fd = open(
	    file_path(path, store, broken_name), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600);
	if (fd >= 0)
		close(fd);
	else if (errno != EEXIST)
		return file_error(reason, "create", path);
	return file_sync_directory(&file_ops_system, store->directory, reason);
}

static enum status
unmark_broken(const struct store *store, struct reason *reason)
{
	char path[FILE_PATH_CAP];

	/* Sync the directory first, so that BROKEN cannot vanish from the disk before the removal
	 * of the databases is durable. */
	enum status status = file_sync_directory(&file_ops_system, store->directory, reason);
	if (status != OK)
		return status;
	if (unlink(file_path(path, store, broken_name)) != 0 && errno != ENOENT)
		return file_error(reason, "remove", path);
	return file_sync_directory(&file_ops_system, store->directory, reason);
}

void
store_invalidate(struct store *store)
{
	struct reason unused;

	/* If this fails, the next run finds the corruption again. */
	(void)!directory_mark_broken(store, &unused);
	store->is_invalid = true;
}

bool
store_is_invalid(const struct store *store)
{
	return store->is_invalid;
}

/* Format the content of CLOSED. Return false if stat fails on a database. */
static bool
describe_closed(char out[CLOSED_CAP], const struct store *store)
{
	static const char *const names[] = { "records.db", "meta.db" };
	char path[FILE_PATH_CAP];
	size_t len = 0;

	for (size_t i = 0; i < sizeof names / sizeof names[0]; i++) {
		struct stat info;
		if (stat(file_path(path, store, names[i]), &info) != 0)
			return false;
		len += (size_t)snprintf(out + len, CLOSED_CAP - len, "%s %ju %jd %jd.%09ld\n",
		    names[i], (uintmax_t)info.st_ino, (intmax_t)info.st_size,
		    (intmax_t)info.st_ctim.tv_sec, info.st_ctim.tv_nsec);
		ensure(len < CLOSED_CAP);
	}
	return true;
}

void
directory_mark_closed(const struct store *store)
{
	char path[FILE_PATH_CAP];
	char text[CLOSED_CAP];
	struct reason unused;

	if (describe_closed(text, store) &&
	    file_replace(&file_ops_system, file_path(path, store, closed_name), text, strlen(text),
		&unused) != OK)
		(void)unlink(path);
}

enum status
directory_unmark_closed(bool *is_complete, const struct store *store, struct reason *reason)
{
	char path[FILE_PATH_CAP];
	char text[CLOSED_CAP] = "";
	char expected[CLOSED_CAP];
	size_t len = 0;

	enum status status =
	    file_load(file_path(path, store, closed_name), text, sizeof text - 1, &len, reason);
	*is_complete =
	    status == OK && describe_closed(expected, store) && strcmp(text, expected) == 0;
	if (status == ERR_NOT_FOUND)
		return OK;
	/* Remove CLOSED, because the databases are about to be opened. If it could not be read, it
	 * may not exist at all, so ENOENT is no error. */
	if (unlink(path) != 0)
		return errno == ENOENT ? OK : file_error(reason, "remove", path);
	return file_sync_directory(&file_ops_system, store->directory, reason);
}

/* Whether a file is a database, a log file of Berkeley DB, or the file with the encryption keys. */
static bool
is_database(const char *name)
{
	const char *dot = strrchr(name, '.');

	return (dot != NULL && strcmp(dot, ".db") == 0) || text_begins_with(name, "log.") ||
	    strcmp(name, CIPHER_FILE) == 0;
}

/* Whether a file may belong to a store of another format. We cannot know which file names that
 * format uses, so almost any file may. */
static bool
may_be_store_file(const char *name)
{
	return name[0] != '.' && strcmp(name, "lost+found") != 0 && strcmp(name, format_name) != 0;
}

static enum status
remove_files(struct store *store, bool (*is_selected)(const char *name), struct reason *reason)
{
	char path[FILE_PATH_CAP];
	enum status status = OK;

	store->is_complete = false;
	DIR *directory = opendir(store->directory);
	if (directory == NULL)
		return file_error(reason, "open", store->directory);
	for (const struct dirent *entry; status == OK && (entry = readdir(directory)) != NULL;) {
		if (is_selected(entry->d_name) &&
		    file_remove_tree(file_path(path, store, entry->d_name)) != 0)
			status = file_error(reason, "remove", path);
	}
	closedir(directory);
	return status;
}

enum status
directory_reset(struct store *store, const char *why, struct reason *reason)
{
	struct reason message;

	reason_set(&message, "%s", why);
	enum status status = store->config.remove(store->config.arg, true, message.text, reason);
	if (status != OK)
		return status;
	/* Create BROKEN first, so that the next store_open finishes an interrupted removal. */
	status = directory_mark_broken(store, reason);
	if (status == OK)
		status = remove_files(store, is_database, reason);
	return status == OK ? unmark_broken(store, reason) : status;
}

enum status
directory_reset_broken(struct store *store, struct reason *reason)
{
	char path[FILE_PATH_CAP];

	if (file_is_missing(file_path(path, store, broken_name)))
		return OK;
	return directory_reset(store,
	    "store/BROKEN marks the store as corrupt (if you created that file, remove it to keep "
	    "the store)",
	    reason);
}

/* Empty a store of another format, if config.remove returns OK. */
static enum status
reset_format(struct store *store, unsigned long format, struct reason *reason)
{
	struct reason why = { "the last rebuild of the store was interrupted" };

	if (format != STORE_UNFINISHED)
		reason_set(&why, "another version of e164d wrote the store (format %lu, not %d)",
		    format, STORE_FORMAT);
	enum status status = store->config.remove(store->config.arg, false, why.text, reason);
	/* This store may be the only intact copy, and only the release that wrote it can read
	 * it. */
	if (status != OK && format != STORE_UNFINISHED) {
		why = *reason;
		reason_set(reason,
		    "first go back to the release that last ran here, and run 'e164ctl scrub' or "
		    "follow its advice, because %.400s",
		    why.text);
	}
	/* Mark the store as unfinished first, so that no version uses what an interrupted removal
	 * leaves. */
	if (status == OK)
		status = directory_set_format(store, STORE_UNFINISHED, reason);
	if (status == OK)
		status = remove_files(store, may_be_store_file, reason);
	return status == OK ? directory_set_format(store, STORE_FORMAT, reason) : status;
}

/* Read FORMAT, or create it in an empty directory. */
static enum status
open_format(unsigned long *out, const struct store *store, struct reason *reason)
{
	char path[FILE_PATH_CAP];
	char text[FORMAT_CAP] = "";
	size_t len = 0;

	*out = STORE_FORMAT;
	enum status status =
	    file_load(file_path(path, store, format_name), text, sizeof text - 1, &len, reason);
	if (status == ERR_NOT_FOUND) {
		status = check_empty(store, reason);
		return status == OK ? directory_set_format(store, STORE_FORMAT, reason) : status;
	}
	if (status != OK)
		return status == ERR_TOO_LONG ? ERR_NOT_OURS : status;
	return parse_format(out, path, text, reason);
}

enum status
directory_open(struct store *store, struct reason *reason)
{
	unsigned long format;

	if (mkdir(store->directory, 0700) != 0 && errno != EEXIST)
		return file_error(reason, "make", store->directory);
	store->lock_fd = open(store->directory, O_RDONLY | O_CLOEXEC);
	if (store->lock_fd < 0)
		return file_error(reason, "open", store->directory);
	if (flock(store->lock_fd, LOCK_EX | LOCK_NB) != 0) {
		reason_set(reason, "%s is in use by another process", store->directory);
		return errno == EWOULDBLOCK ? ERR_LOCKED : ERR_IO;
	}
	enum status status = open_format(&format, store, reason);
	/* The files may be another program's, so only the operator removes them. */
	if (status == ERR_NOT_OURS || status == ERR_CORRUPT) {
		const struct reason why = *reason;
		reason_set(reason,
		    "%.220s: move the files in %.200s elsewhere, and the next start rebuilds the "
		    "store",
		    why.text, store->directory);
	}
	if (status != OK || format == STORE_FORMAT)
		return status;
	return reset_format(store, format, reason);
}

void
directory_release(struct store *store)
{
	if (store->lock_fd >= 0)
		close(store->lock_fd);
	store->lock_fd = -1;
}

/*
 * --- RUNNING
 *
 * This file declares the databases complete until the next reboot. The writes
 * of a killed process survive in the page cache, so its successor need not
 * verify the entire store before the first change. The file is valid only if:
 *
 * - The system has not rebooted, which could have lost writes.
 * - The databases are the same files, unmodified since the last write by
 *   Berkeley DB. Each write updates the mtime of RUNNING.
 * - No write was in progress. The kernel copies 4 KiB at a time, so a kill can
 *   tear a page. During a write, the mtime of RUNNING is set to 1970, before
 *   any change to the databases. Pages are written one by one, so a longer
 *   write must be to the log. A kill there is harmless, because recovery
 *   truncates a torn log record.
 *
 * The file is never synced and errors are ignored: without it, the next start
 * is merely slower.
 */

enum {
	BOOT_CAP = 64,  /* bytes of the boot id, with NUL */
	TEXT_CAP = 256, /* bytes of the file, with NUL */
};

static const char running_name[] = "RUNNING";
static const char boot_path[] = "/proc/sys/kernel/random/boot_id";

/* Berkeley DB's I/O hooks are process-wide, so only one store at a time has a
 * RUNNING file. */
static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
static const struct store *marked_store;
static int marker_fd;
static unsigned n_writes; /* writes of up to STORE_PAGE bytes that are in progress */

/* Whether a file has changed after a time. */
static bool
is_changed_after(const struct stat *info, const struct timespec *time)
{
	if (info->st_ctim.tv_sec != time->tv_sec)
		return info->st_ctim.tv_sec > time->tv_sec;
	return info->st_ctim.tv_nsec > time->tv_nsec;
}

/* Format the content of RUNNING.
 * @param written the time of Berkeley DB's last write, or NULL to skip the check against it.
 * @return false if a database has changed after that time, or if stat or reading the boot id
 * fails. */
static bool
describe_running(char out[TEXT_CAP], const struct store *store, const struct timespec *written)
{
	char path[FILE_PATH_CAP];
	char boot[BOOT_CAP] = "";
	struct stat records;
	struct stat meta;
	struct reason unused;
	size_t len = 0;

	if (stat(file_path(path, store, "records.db"), &records) != 0 ||
	    stat(file_path(path, store, "meta.db"), &meta) != 0 ||
	    file_load(boot_path, boot, sizeof boot - 1, &len, &unused) != OK || len == 0)
		return false;
	snprintf(out, TEXT_CAP, "%ju %ju %ju %s", (uintmax_t)records.st_dev,
	    (uintmax_t)records.st_ino, (uintmax_t)meta.st_ino, boot);
	return written == NULL ||
	    !(is_changed_after(&records, written) || is_changed_after(&meta, written));
}

bool
running_marker_is_valid(const struct store *store)
{
	char path[FILE_PATH_CAP];
	char text[TEXT_CAP] = "";
	char expected[TEXT_CAP];
	struct stat info;
	struct reason unused;
	size_t len = 0;

	file_path(path, store, running_name);
	return stat(path, &info) == 0 &&
	    file_load(path, text, sizeof text - 1, &len, &unused) == OK &&
	    describe_running(expected, store, &info.st_mtim) && strcmp(text, expected) == 0;
}

/* Set the mtime of RUNNING to 1970 if a write is in progress, and otherwise to the present. Under
 * lock. @return false if that failed. */
static bool
set_time(void)
{
	static const struct timespec long_ago[2] = { { .tv_sec = 0 } };

	return futimens(marker_fd, n_writes > 0 ? long_ago : NULL) == 0;
}

void
running_marker_create(const struct store *store)
{
	char path[FILE_PATH_CAP];
	char final[FILE_PATH_CAP];
	char text[TEXT_CAP];

	if (!describe_running(text, store, NULL))
		return;
	file_path(path, store, "RUNNING.new");
	file_path(final, store, running_name);
	pthread_mutex_lock(&lock);
	if (marked_store == NULL) {
		marker_fd = open(path, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC | O_NOFOLLOW, 0600);
		if (marker_fd >= 0 && write(marker_fd, text, strlen(text)) > 0 && set_time() &&
		    rename(path, final) == 0)
			marked_store = store;
		else if (marker_fd >= 0)
			(void)close(marker_fd);
	}
	pthread_mutex_unlock(&lock);
}

void
running_marker_remove(const struct store *store)
{
	char path[FILE_PATH_CAP];

	pthread_mutex_lock(&lock);
	if (marked_store == store) {
		(void)close(marker_fd);
		marked_store = NULL;
	}
	(void)unlink(file_path(path, store, running_name));
	pthread_mutex_unlock(&lock);
}

/* Adjust the count of writes in progress, and update RUNNING.
 * @param delta 1, 0 or -1.
 * @param is_valid if false, invalidate RUNNING by truncating it. */
static void
count_write(int delta, bool is_valid)
{
	const int error = errno;

	pthread_mutex_lock(&lock);
	n_writes += (unsigned)delta;
	if (marked_store != NULL && !(is_valid && set_time()))
		(void)!ftruncate(marker_fd, 0);
	pthread_mutex_unlock(&lock);
	errno = error;
}

void
running_marker_begin_write(size_t len)
{
	if (len <= STORE_PAGE)
		count_write(1, true);
}

void
running_marker_end_write(size_t len, bool is_complete)
{
	count_write(len <= STORE_PAGE ? -1 : 0, is_complete);
}
